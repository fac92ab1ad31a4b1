package fieldcache

import (
	"bytes"
	encoding "encoding/binary"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// change describes which fields of an object a write adds, modifies and removes, but not to what:
// writes of one description touch the same set of fields. The reverse need not hold.
type change struct {
	text []byte
	// vague tells that the description is not to be relied on.
	vague bool
}

// What there is of a value, as far as JSON may tell it apart.
const (
	absent = iota // what it would be part of
	zero
	empty
	filled
)

func presence(v reflect.Value) byte {
	switch kind := v.Kind(); {
	case kind == reflect.Invalid:
		return absent
	case kind != reflect.Struct && v.IsZero():
		return zero
	case (kind == reflect.Slice || kind == reflect.Map) && v.Len() == 0:
		return empty
	}
	return filled
}

func (c *change) number(n int) { c.text = encoding.AppendUvarint(c.text, uint64(n)) }

func (c *change) word(s string) {
	c.number(len(s))
	c.text = append(c.text, s...)
}

func (c *change) fact(is bool) {
	if is {
		c.number(1)
	} else {
		c.number(0)
	}
}

// part describes how a value has changed, after its name, which begins at mark; if it has not,
// the name is taken back. Either value may be the zero Value.
func (c *change) part(mark int, f *form, was, is reflect.Value) (changed bool) {
	a, b := presence(was), presence(is)
	c.text = append(c.text, a<<2|b)
	if (a == filled || b == filled) && c.content(f, was, is, a == b) || a != b {
		c.number(0) // no name begins so
		return true
	}
	c.text = c.text[:mark]
	return false
}

// content compares values of which one at least is filled.
func (c *change) content(f *form, was, is reflect.Value, both bool) bool {
	switch f.class {
	case scalar:
		return both && !was.Equal(is)
	case binary:
		return both && !bytes.Equal(was.Bytes(), is.Bytes())
	case encoded:
		// The library compares their JSON, but in a list that is owned as a whole the Go values.
		if both && f.comparable && (was.Equal(is) || reflect.DeepEqual(was.Interface(), is.Interface())) {
			return false
		}
		c.fact(bytes.Equal(c.encode(was), c.encode(is)))
		return true
	case pointer:
		return c.part(len(c.text), f.elem, reflect.Indirect(was), reflect.Indirect(is))
	case record:
		return c.record(f, was, is)
	case dictionary:
		return c.dictionary(f, was, is)
	case list:
		return c.list(f, was, is)
	}
	c.vague = true
	return true
}

// encode is a value's own JSON, which must have no fields.
func (c *change) encode(v reflect.Value) []byte {
	if !v.IsValid() {
		return nil
	}
	text, err := v.Interface().(json.Marshaler).MarshalJSON()
	// Those that are not comparable hold JSON as somebody wrote it.
	c.vague = c.vague || err != nil || !v.IsZero() && !v.Type().Comparable() || bytes.ContainsAny(text, "{[")
	c.fact(string(text) == "null")
	return text
}

func (c *change) record(f *form, was, is reflect.Value) (changed bool) {
	for i := range f.fields {
		m, mark := &f.fields[i], len(c.text)
		a, b := field(was, m.index), field(is, m.index)
		c.number(i + 1)
		if m.omitZero {
			c.fact(a.IsValid() && a.IsZero())
			c.fact(b.IsValid() && b.IsZero())
		}
		changed = c.part(mark, m.form, a, b) || changed
	}
	return changed
}

func (c *change) dictionary(f *form, was, is reflect.Value) (changed bool) {
	var keys []reflect.Value
	for _, m := range []reflect.Value{was, is} {
		if m.IsValid() {
			keys = append(keys, m.MapKeys()...)
		}
	}
	slices.SortFunc(keys, func(a, b reflect.Value) int { return strings.Compare(a.String(), b.String()) })
	for _, key := range slices.CompactFunc(keys, reflect.Value.Equal) {
		mark := len(c.text)
		c.number(1)
		c.word(key.String())
		changed = c.part(mark, f.elem, entry(was, key), entry(is, key)) || changed
	}
	return changed
}

// list compares elements of the same place, which is right as long as none has moved.
func (c *change) list(f *form, was, is reflect.Value) (changed bool) {
	for i := 0; ; i++ {
		a, b := element(was, i), element(is, i)
		if !a.IsValid() && !b.IsValid() {
			return changed
		}
		c.number(1)
		for _, index := range f.keys {
			key, other := reflect.Indirect(field(a, index)), reflect.Indirect(field(b, index))
			c.vague = c.vague || a.IsValid() && b.IsValid() && !key.Equal(other)
			if !a.IsValid() {
				key = other
			}
			c.fact(key.IsValid())
			if key.Kind() == reflect.String {
				c.word(key.String())
			} else {
				c.word(fmt.Sprint(key))
			}
			// The library may give up on an element without a name, also on one that stays.
			changed = changed || presence(key) != filled
		}
		mark := len(c.text)
		c.number(2)
		changed = c.part(mark, f.elem, a, b) || changed
	}
}

func field(v reflect.Value, index []int) reflect.Value {
	if !v.IsValid() || len(index) == 0 {
		return v
	}
	return v.FieldByIndex(index)
}

func entry(v, key reflect.Value) reflect.Value {
	if !v.IsValid() {
		return v
	}
	return v.MapIndex(key)
}

func element(v reflect.Value, i int) reflect.Value {
	if !v.IsValid() || i >= v.Len() {
		return reflect.Value{}
	}
	return v.Index(i)
}
