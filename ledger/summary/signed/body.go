package signed

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"

	"google.golang.org/protobuf/encoding/protowire"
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
	slices.SortFunc(list, func(a, b binding) int { return cmp.Compare(a.Number(), b.Number()) })
	bindings.Store(t, list)
	return list
}

// appendMessage appends the canonical encoding of a struct. Package proto does not promise to keep its own.
func appendMessage(out []byte, message protoreflect.MessageDescriptor, from reflect.Value) []byte {
	from = reflect.Indirect(from)
	for _, b := range bindingsOf(from.Type(), message) {
		switch value := from.Field(b.index); {
		case value.IsZero(), value.Kind() == reflect.Slice && value.Len() == 0:
		case b.IsPacked():
			var packed []byte
			for i := range value.Len() {
				packed = protowire.AppendVarint(packed, number(value.Index(i)))
			}
			out = protowire.AppendBytes(protowire.AppendTag(out, b.Number(), protowire.BytesType), packed)
		case b.IsList():
			for i := range value.Len() {
				out = appendField(out, b.FieldDescriptor, value.Index(i))
			}
		default:
			out = appendField(out, b.FieldDescriptor, value)
		}
	}
	return out
}

func appendField(out []byte, field protoreflect.FieldDescriptor, v reflect.Value) []byte {
	tag := func(t protowire.Type) []byte { return protowire.AppendTag(out, field.Number(), t) }
	switch field.Kind() {
	case protoreflect.MessageKind:
		inner := appendMessage(make([]byte, 0, 64), field.Message(), v)
		if len(inner) == 0 && !field.IsList() {
			return out
		}
		return protowire.AppendBytes(tag(protowire.BytesType), inner)
	case protoreflect.StringKind:
		return protowire.AppendString(tag(protowire.BytesType), v.String())
	case protoreflect.BytesKind:
		return protowire.AppendBytes(tag(protowire.BytesType), v.Bytes())
	case protoreflect.BoolKind:
		return protowire.AppendVarint(tag(protowire.VarintType), protowire.EncodeBool(v.Bool()))
	}
	return protowire.AppendVarint(tag(protowire.VarintType), number(v))
}

func number(v reflect.Value) uint64 {
	if v.CanInt() {
		return uint64(v.Int())
	}
	return v.Uint()
}

// extract copies a message into a struct. It rejects unknown values of enums, and text with control characters.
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
