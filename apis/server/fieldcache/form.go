package fieldcache

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v6/schema"
)

// class is how values of a Go type are compared.
type class int

const (
	unknown class = iota // not here
	scalar
	binary  // []byte, a string in JSON
	encoded // by its own JSON: times, quantities
	pointer
	record
	dictionary
	list
)

// form is a Go type with what the schema of its kind says of it.
type form struct {
	class  class
	fields []member // of a record
	elem   *form    // of a pointer, dictionary or list
	// keys lead to the fields by which a list's elements are named in managed fields; an empty
	// one stands for the element itself. A list that is owned as a whole has none.
	keys [][]int
	// comparable tells that == may be asked of encoded values.
	comparable bool
}

// member is a field of a record, or of one that is inlined in it.
type member struct {
	name  string
	index []int
	form  *form
	// omitZero is set for a record that is there only if any of its fields is.
	omitZero bool
}

// forms makes them, once for each type of record.
type forms struct {
	schema  *schema.Schema
	records map[reflect.Type]*form
}

func (fs forms) of(t reflect.Type, ref schema.TypeRef) *form {
	atom, _ := fs.schema.Resolve(ref)
	switch kind, marshaler := t.Kind(), reflect.TypeFor[json.Marshaler](); {
	case kind == reflect.Pointer:
		return &form{class: pointer, elem: fs.of(t.Elem(), ref)}
	case kind == reflect.Struct && t.Implements(marshaler):
		return &form{class: encoded, comparable: t.Comparable()}
	case reflect.PointerTo(t).Implements(marshaler):
		return &form{}
	case kind == reflect.String, kind == reflect.Bool, kind == reflect.Int32, kind == reflect.Int64:
		return &form{class: scalar}
	case kind == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		return &form{class: binary}
	case kind == reflect.Slice && atom.List != nil:
		return listOf(fs.of(t.Elem(), atom.List.ElementType), atom.List)
	case kind == reflect.Map && t.Key().Kind() == reflect.String && atom.Map != nil:
		return &form{class: dictionary, elem: fs.of(t.Elem(), atom.Map.ElementType)}
	case kind == reflect.Struct && atom.Map != nil:
		f := fs.records[t]
		if f == nil {
			f = &form{class: record}
			fs.records[t] = f
			f.fields = fs.members(t, nil, atom.Map)
		}
		return f
	}
	return &form{}
}

func (fs forms) members(t reflect.Type, at []int, m *schema.Map) (out []member) {
	for field := range t.Fields() {
		name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		index := slices.Concat(at, field.Index)
		if name == "" && field.Type.Kind() == reflect.Struct {
			out = append(out, fs.members(field.Type, index, m)...)
			continue
		}
		f := &form{}
		if known, ok := m.FindField(name); ok {
			f = fs.of(field.Type, known.Type)
		}
		out = append(out, member{name, index, f, f.class == record && strings.Contains(options, "omitzero")})
	}
	return out
}

func listOf(elem *form, l *schema.List) *form {
	f := &form{class: list, elem: elem}
	if l.ElementRelationship == schema.Atomic {
		return f
	}
	if elem.class == scalar {
		f.keys = [][]int{nil}
		return f
	}
	for _, m := range elem.fields {
		if slices.Contains(l.Keys, m.name) && (m.form.class == scalar || m.form.class == pointer && m.form.elem.class == scalar) {
			f.keys = append(f.keys, m.index)
		}
	}
	if len(f.keys) == 0 || len(f.keys) != len(l.Keys) {
		return &form{}
	}
	return f
}

// formOf is that of a kind's objects without their own managed fields, which are not compared.
func formOf(t reflect.Type, s *schema.Schema, ref schema.TypeRef) *form {
	f := forms{s, map[reflect.Type]*form{}}.of(t, ref)
	for i, m := range f.fields {
		if t.FieldByIndex(m.index).Type == reflect.TypeFor[metav1.ObjectMeta]() {
			own := *m.form // templates have metadata, too
			own.fields = slices.DeleteFunc(slices.Clone(own.fields), func(m member) bool { return m.name == "managedFields" })
			f.fields[i].form = &own
		}
	}
	return f
}
