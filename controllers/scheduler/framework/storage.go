package framework

import (
	"cmp"
	"slices"

	v1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/component-helpers/storage/volume"
	"k8s.io/utils/ptr"
)

// Storage is the scheduler's picture of volumes and of what makes them. What was decided here
// and is not in the API yet is assumed until the API tells anything newer of that object.
type Storage struct {
	version     uint64
	objects     map[storageKey]Object
	assumed     map[storageKey]Object
	byClass     map[string]map[string]bool // names of volumes
	capacities  map[types.NamespacedName]*storagev1.CSIStorageCapacity
	attachments map[string]map[string]*storagev1.VolumeAttachment // by node and name
	attached    map[string]int                                    // by volume: how many nodes have it, or will
	// drivers changes with what concerns pods of equal demands on all nodes: see Demand.
	drivers uint64
	// users are how many pods on each node have a claim, and usersVersion changes with them.
	users        map[types.NamespacedName]map[string]int
	usersVersion uint64
}

// Object is one of the API's.
type Object interface {
	metav1.Object
	runtime.Object
}

type storageKey struct {
	kind            storageKind
	namespace, name string
}

type storageKind uint8

const (
	claimKind storageKind = iota
	volumeKind
	classKind
	csiNodeKind
	csiDriverKind
	capacityKind
	attachmentKind
)

func newStorage() *Storage {
	return &Storage{
		objects: map[storageKey]Object{}, assumed: map[storageKey]Object{}, byClass: map[string]map[string]bool{},
		capacities: map[types.NamespacedName]*storagev1.CSIStorageCapacity{}, attachments: map[string]map[string]*storagev1.VolumeAttachment{},
		attached: map[string]int{},
		users:    map[types.NamespacedName]map[string]int{},
	}
}

func keyOf(o Object) storageKey {
	k := storageKey{namespace: o.GetNamespace(), name: o.GetName()}
	switch o.(type) {
	case *v1.PersistentVolumeClaim:
		k.kind = claimKind
	case *v1.PersistentVolume:
		k.kind = volumeKind
	case *storagev1.StorageClass:
		k.kind = classKind
	case *storagev1.CSINode:
		k.kind = csiNodeKind
	case *storagev1.CSIDriver:
		k.kind = csiDriverKind
	case *storagev1.CSIStorageCapacity:
		k.kind = capacityKind
	case *storagev1.VolumeAttachment:
		k.kind = attachmentKind
	}
	return k
}

// Set takes over an object that the API tells of, and returns it as it was, nil for a new one.
func (s *Storage) Set(o Object) (old Object) {
	k := keyOf(o)
	old = s.objects[k]
	s.forget(old)
	s.objects[k] = o
	delete(s.assumed, k)
	s.version++
	switch o := o.(type) {
	case *v1.PersistentVolume:
		class := volume.GetPersistentVolumeClass(o)
		if s.byClass[class] == nil {
			s.byClass[class] = map[string]bool{}
		}
		s.byClass[class][o.Name] = true
	case *storagev1.CSIStorageCapacity:
		s.capacities[types.NamespacedName{Namespace: o.Namespace, Name: o.Name}] = o
	case *storagev1.VolumeAttachment:
		if s.attachments[o.Spec.NodeName] == nil {
			s.attachments[o.Spec.NodeName] = map[string]*storagev1.VolumeAttachment{}
		}
		s.attachments[o.Spec.NodeName][o.Name] = o
		s.attached[ptr.Deref(o.Spec.Source.PersistentVolumeName, "")]++
	case *storagev1.CSIDriver:
		s.drivers++
	}
	return old
}

// Remove forgets an object that is gone.
func (s *Storage) Remove(o Object) {
	k := keyOf(o)
	s.forget(s.objects[k])
	delete(s.objects, k)
	delete(s.assumed, k)
	s.version++
	if k.kind == volumeKind { // a demand may have been learned from it
		s.drivers++
	}
}

// forget takes an object out of the indexes.
func (s *Storage) forget(o Object) {
	switch o := o.(type) {
	case *v1.PersistentVolume:
		delete(s.byClass[volume.GetPersistentVolumeClass(o)], o.Name)
		if o.Status.Phase == v1.VolumeBound {
			s.drivers++ // as in Remove
		}
	case *storagev1.CSIStorageCapacity:
		delete(s.capacities, types.NamespacedName{Namespace: o.Namespace, Name: o.Name})
	case *storagev1.VolumeAttachment:
		delete(s.attachments[o.Spec.NodeName], o.Name)
		name := ptr.Deref(o.Spec.Source.PersistentVolumeName, "")
		if s.attached[name]--; s.attached[name] <= 0 {
			delete(s.attached, name)
		}
	}
}

// Assume has an object changed before the API has.
func (s *Storage) Assume(o Object) {
	s.assumed[keyOf(o)] = o
	s.version++
}

// Release takes back what was assumed, unless the API has told something newer.
func (s *Storage) Release(o Object) {
	if k := keyOf(o); s.assumed[k] == o {
		delete(s.assumed, k)
		s.version++
	}
}

// Version changes with every object.
func (s *Storage) Version() uint64 { return s.version }

func (s *Storage) get(k storageKey) Object {
	if o := s.assumed[k]; o != nil {
		return o
	}
	return s.objects[k]
}

// Claim returns a claim, nil if there is none.
func (s *Storage) Claim(namespace, name string) *v1.PersistentVolumeClaim {
	o, _ := s.get(storageKey{claimKind, namespace, name}).(*v1.PersistentVolumeClaim)
	return o
}

// ToldClaim is the claim as the API has it.
func (s *Storage) ToldClaim(namespace, name string) *v1.PersistentVolumeClaim {
	o, _ := s.objects[storageKey{claimKind, namespace, name}].(*v1.PersistentVolumeClaim)
	return o
}

// Volume returns a volume, nil if there is none.
func (s *Storage) Volume(name string) *v1.PersistentVolume {
	o, _ := s.get(storageKey{kind: volumeKind, name: name}).(*v1.PersistentVolume)
	return o
}

// ToldVolume is the volume as the API has it.
func (s *Storage) ToldVolume(name string) *v1.PersistentVolume {
	o, _ := s.objects[storageKey{kind: volumeKind, name: name}].(*v1.PersistentVolume)
	return o
}

// VolumesFor are those of a class that a claim may get, in the order of their names.
func (s *Storage) VolumesFor(claim *v1.PersistentVolumeClaim, class string) []*v1.PersistentVolume {
	var out []*v1.PersistentVolume
	for name := range s.byClass[class] {
		v := s.Volume(name)
		if ref := v.Spec.ClaimRef; ref == nil || ref.Namespace == claim.Namespace && ref.Name == claim.Name {
			out = append(out, v)
		}
	}
	slices.SortFunc(out, func(a, b *v1.PersistentVolume) int { return cmp.Compare(a.Name, b.Name) })
	return out
}

// Class returns a StorageClass, nil if there is none.
func (s *Storage) Class(name string) *storagev1.StorageClass {
	o, _ := s.objects[storageKey{kind: classKind, name: name}].(*storagev1.StorageClass)
	return o
}

// DefaultClass is the name of the class that admission gives to claims without one: the newest of
// those that say so, empty if none does. It looks at every object.
func (s *Storage) DefaultClass() string {
	var best *storagev1.StorageClass
	for _, o := range s.objects {
		c, ok := o.(*storagev1.StorageClass)
		if !ok || c.Annotations["storageclass.kubernetes.io/is-default-class"] != "true" && c.Annotations["storageclass.beta.kubernetes.io/is-default-class"] != "true" {
			continue
		}
		if best == nil || cmp.Or(c.CreationTimestamp.Compare(best.CreationTimestamp.Time), cmp.Compare(best.Name, c.Name)) > 0 {
			best = c
		}
	}
	if best == nil {
		return ""
	}
	return best.Name
}

// CSINode returns what CSI drivers say of a node, nil if none does.
func (s *Storage) CSINode(name string) *storagev1.CSINode {
	o, _ := s.objects[storageKey{kind: csiNodeKind, name: name}].(*storagev1.CSINode)
	return o
}

// CSIDriver returns a driver, nil if there is none of that name.
func (s *Storage) CSIDriver(name string) *storagev1.CSIDriver {
	o, _ := s.objects[storageKey{kind: csiDriverKind, name: name}].(*storagev1.CSIDriver)
	return o
}

// Capacities calls visit for what each driver says that it has left, until that returns false.
func (s *Storage) Capacities(visit func(*storagev1.CSIStorageCapacity) bool) {
	for _, c := range s.capacities {
		if !visit(c) {
			return
		}
	}
}

// Attachments are those of a node, by name.
func (s *Storage) Attachments(node string) map[string]*storagev1.VolumeAttachment {
	return s.attachments[node]
}

// Demand says what a pod's claims ask of its node, if their volumes are bound and attached nowhere
// and nobody else has them: then it is in the same place as any other pod with the same demand.
func (s *Storage) Demand(p *Pod) (key Key, ok bool) {
	key = key.Int(int64(s.drivers))
	for _, name := range p.Claims {
		claim := s.Claim(p.Namespace, name)
		if claim == nil || claim.DeletionTimestamp != nil || claim.Status.Phase == v1.ClaimLost || !metav1.HasAnnotation(claim.ObjectMeta, volume.AnnBindCompleted) ||
			slices.Contains(claim.Spec.AccessModes, v1.ReadWriteOncePod) || len(s.users[types.NamespacedName{Namespace: p.Namespace, Name: name}]) > 0 {
			return nil, false
		}
		v := s.Volume(claim.Spec.VolumeName)
		if v == nil || v.Spec.CSI == nil || s.attached[v.Name] > 0 {
			return nil, false
		}
		key = key.String(v.Spec.CSI.Driver).JSON(v.Spec.NodeAffinity).Map(v.Labels)
	}
	return key, true
}

// use counts the pods that have claims.
func (s *Storage) use(p *Pod, node string, by int) {
	for _, name := range p.Claims {
		k := types.NamespacedName{Namespace: p.Namespace, Name: name}
		if s.users[k] == nil {
			s.users[k] = map[string]int{}
		}
		if s.users[k][node] += by; s.users[k][node] == 0 {
			delete(s.users[k], node)
		}
		if len(s.users[k]) == 0 {
			delete(s.users, k)
		}
		s.usersVersion++
	}
}

// UsedElsewhere tells whether a pod on another node has the claim.
func (s *Storage) UsedElsewhere(namespace, claim, node string) bool {
	for other := range s.users[types.NamespacedName{Namespace: namespace, Name: claim}] {
		if other != node {
			return true
		}
	}
	return false
}

// UsersVersion changes whenever a pod with claims comes to a node or goes.
func (s *Storage) UsersVersion() uint64 { return s.usersVersion }
