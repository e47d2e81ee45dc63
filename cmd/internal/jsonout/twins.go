package jsonout

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger/audit"
)

// Released fields have some ids as arrays of numbers, and some times as RFC 3339 text. Books and signed mail store the
// same types, so their encoding cannot change. Instead, output gets a twin after each such field:
//
//	"item": [240, 145, …]   "item_id": "Y28S0D…"
//	"items": [[240, …]]     "item_ids": ["Y28S0D…"]
//	"at": "2027-01-31T…"    "at_ms": 1801353600000

var (
	timeType     = reflect.TypeFor[time.Time]()
	cosignedType = reflect.TypeFor[audit.CosignedReport]() // its time is in seconds
)

// withTwins returns the compact encoding of v with the twins added.
func withTwins(encoded []byte, v reflect.Value) ([]byte, error) {
	v = indirect(v)
	isObject := encoded[0] == '{'
	if !v.IsValid() || !isObject && encoded[0] != '[' || isID(v.Type()) || !mayHaveTwins(v.Type()) {
		return encoded, nil
	}
	d := json.NewDecoder(bytes.NewReader(encoded))
	_, _ = d.Token() // the bracket
	var out []byte
	copied := 0
	for i := 0; d.More(); i++ {
		var name string
		var member reflect.Value
		if isObject {
			token, _ := d.Token() // Decode reports an error
			name, _ = token.(string)
			member = indirect(memberNamed(v, name))
		} else if (v.Kind() == reflect.Slice || v.Kind() == reflect.Array) && i < v.Len() {
			member = v.Index(i)
		}
		var raw json.RawMessage
		if err := d.Decode(&raw); err != nil {
			return nil, err
		}
		inner, err := withTwins(raw, member)
		if err != nil {
			return nil, err
		}
		end := int(d.InputOffset())
		out = append(append(out, encoded[copied:end-len(raw)]...), inner...)
		copied = end
		if twin, value := twinOf(v, name, member, raw); twin != "" && !memberNamed(v, twin).IsValid() {
			text, _ := json.Marshal(value) // strings or a number
			out = fmt.Appendf(out, ",%q:%s", twin, text)
		}
	}
	return append(out, encoded[copied:]...), nil
}

// twinOf returns the twin of a struct's field, or no name. A zero id or time has none.
func twinOf(parent reflect.Value, name string, field reflect.Value, encoded []byte) (twin string, value any) {
	switch {
	case parent.Kind() != reflect.Struct || !field.IsValid() || field.IsZero():
	case field.Type() == timeType:
		if at := field.Interface().(time.Time); !at.IsZero() {
			return name + "_ms", at.UnixMilli()
		}
	case parent.Type() == cosignedType && name == "at":
		return "at_ms", field.Uint() * 1000
	case encoded[0] != '[' || bytes.HasPrefix(encoded, []byte(`["`)): // text already
	case isID(field.Type()):
		return name + "_id", idText(field)
	case field.Kind() == reflect.Slice && isID(field.Type().Elem()):
		texts := make([]string, field.Len())
		for i := range texts {
			texts[i] = idText(field.Index(i))
		}
		return strings.TrimSuffix(name, "s") + "_ids", texts
	}
	return "", nil
}

func isID(t reflect.Type) bool { return t.Kind() == reflect.Array && t.Elem().Kind() == reflect.Uint8 }

func idText(id reflect.Value) string {
	if s, ok := id.Interface().(fmt.Stringer); ok {
		return s.String()
	}
	return fmt.Sprintf("%x", id.Interface())
}

func indirect(v reflect.Value) reflect.Value {
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		v = v.Elem()
	}
	return v
}

// memberNamed returns the value that an object's member was encoded from, or the zero Value.
func memberNamed(v reflect.Value, name string) (member reflect.Value) {
	switch {
	case v.Kind() == reflect.Map && v.Type().Key().Kind() == reflect.String:
		member = v.MapIndex(reflect.ValueOf(name).Convert(v.Type().Key()))
	case v.Kind() == reflect.Struct:
		if f, ok := encodedFields(v.Type())[name]; ok {
			member, _ = v.FieldByIndexErr(f.Index) // zero behind a nil pointer
		}
	}
	return member
}

var fieldCache, twinCache sync.Map // by reflect.Type

// encodedFields returns a struct's fields by their names in JSON. Of two with one name, the less embedded counts.
func encodedFields(t reflect.Type) map[string]reflect.StructField {
	if cached, ok := fieldCache.Load(t); ok {
		return cached.(map[string]reflect.StructField)
	}
	fields := map[string]reflect.StructField{}
	for f := range t.Fields() {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		inner := f.Type
		if inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		if f.Anonymous && name == "" && inner.Kind() == reflect.Struct {
			for name, promoted := range encodedFields(inner) {
				promoted.Index = slices.Concat(f.Index, promoted.Index)
				if other, taken := fields[name]; !taken || len(promoted.Index) < len(other.Index) {
					fields[name] = promoted
				}
			}
		} else if f.IsExported() && name != "-" {
			fields[cmp.Or(name, f.Name)] = f
		}
	}
	fieldCache.Store(t, fields)
	return fields
}

// mayHaveTwins reports whether the values of a type need to be looked at.
func mayHaveTwins(t reflect.Type) bool {
	may, ok := twinCache.Load(t)
	if !ok {
		may, _ = twinCache.LoadOrStore(t, reachesTwin(t, map[reflect.Type]bool{}))
	}
	return may.(bool)
}

func reachesTwin(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return isID(t) || reachesTwin(t.Elem(), seen)
	case reflect.Struct:
		for _, f := range encodedFields(t) {
			if reachesTwin(f.Type, seen) {
				return true
			}
		}
	}
	return t == timeType || t == cosignedType || t.Kind() == reflect.Interface
}
