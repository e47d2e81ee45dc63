package signed

import (
	"fmt"
	"reflect"
	"strings"
	"sync"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// The body is a summaryv1.Summary. Each of its fields maps to the Go field of the same name, so the proto file alone
// decides what nodes sign: a Go field that it lacks is never disclosed.

// binding ties a field of a message to one of a struct.
type binding struct {
	protoreflect.FieldDescriptor
	index int
}

var bindings sync.Map // reflect.Type to []binding

func bindingsOf(t reflect.Type, message protoreflect.MessageDescriptor) []binding {
	if list, ok := bindings.Load(t); ok {
		return list.([]binding)
	}
	list := make([]binding, message.Fields().Len())
	for i := range list {
		field := message.Fields().Get(i)
		match, ok := t.FieldByNameFunc(func(name string) bool { return strings.EqualFold(name, field.JSONName()) })
		if !ok || len(match.Index) != 1 {
			panic(fmt.Sprintf("signed: %v has no field for %s", t, field.FullName()))
		}
		list[i] = binding{field, match.Index[0]}
	}
	bindings.Store(t, list)
	return list
}

// fill copies a struct into an empty message, and reports whether it set any field.
func fill(m protoreflect.Message, from reflect.Value) (set bool) {
	from = reflect.Indirect(from)
	for _, b := range bindingsOf(from.Type(), m.Descriptor()) {
		field, value := b.FieldDescriptor, from.Field(b.index)
		switch {
		case value.IsZero():
		case field.IsList():
			list := m.Mutable(field).List()
			for i := range value.Len() {
				if field.Message() != nil {
					fill(list.AppendMutable().Message(), value.Index(i))
				} else {
					list.Append(scalar(field, value.Index(i)))
				}
			}
		case field.Message() == nil:
			m.Set(field, scalar(field, value))
		case !fill(m.Mutable(field).Message(), value):
			m.Clear(field)
		}
		set = set || m.Has(field)
	}
	return set
}

func scalar(field protoreflect.FieldDescriptor, v reflect.Value) protoreflect.Value {
	switch field.Kind() {
	case protoreflect.BoolKind:
		return protoreflect.ValueOfBool(v.Bool())
	case protoreflect.StringKind:
		return protoreflect.ValueOfString(v.String())
	case protoreflect.BytesKind:
		return protoreflect.ValueOfBytes(v.Bytes())
	case protoreflect.EnumKind:
		return protoreflect.ValueOfEnum(protoreflect.EnumNumber(number(v)))
	case protoreflect.Uint32Kind:
		return protoreflect.ValueOfUint32(uint32(number(v)))
	}
	return protoreflect.ValueOfUint64(number(v))
}

func number(v reflect.Value) uint64 {
	if v.CanInt() {
		return uint64(v.Int())
	}
	return v.Uint()
}

// extract is the inverse of fill. It rejects unknown values of enums, and text with control characters.
func extract(m protoreflect.Message, to reflect.Value) error {
	if to.Kind() == reflect.Pointer {
		to.Set(reflect.New(to.Type().Elem()))
		to = to.Elem()
	}
	for _, b := range bindingsOf(to.Type(), m.Descriptor()) {
		field, target := b.FieldDescriptor, to.Field(b.index)
		var err error
		switch {
		case !m.Has(field):
		case field.IsList():
			list := m.Get(field).List()
			target.Set(reflect.MakeSlice(target.Type(), list.Len(), list.Len()))
			for i := 0; i < list.Len() && err == nil; i++ {
				err = extractValue(field, list.Get(i), target.Index(i))
			}
		default:
			err = extractValue(field, m.Get(field), target)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func extractValue(field protoreflect.FieldDescriptor, v protoreflect.Value, to reflect.Value) error {
	switch {
	case field.Message() != nil:
		return extract(v.Message(), to)
	case field.Enum() != nil && field.Enum().Values().ByNumber(v.Enum()) == nil:
		return fmt.Errorf("%s has the unknown value %d", field.Name(), v.Enum())
	case field.Kind() == protoreflect.StringKind && strings.ContainsFunc(v.String(), isControl):
		return fmt.Errorf("%s has a control character", field.Name())
	}
	to.Set(reflect.ValueOf(v.Interface()).Convert(to.Type()))
	return nil
}

func isControl(r rune) bool { return r < 0x20 || r >= 0x7f && r <= 0x9f }

var canonical = proto.MarshalOptions{Deterministic: true}
