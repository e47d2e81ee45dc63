package signed

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/ledger/summary"
	summaryv1 "github.com/custodyledger/custodyledger/proto/custody/summary/v1"
)

// The body is a summaryv1.Summary. Each of its fields maps to the Go field of the same name, so the proto file alone
// decides what nodes sign: a Go field that it lacks is never disclosed.

// layout ties a message to a struct. Its bindings ascend by number.
type layout struct{ bindings []binding }

// binding ties a field of a message to one of a struct.
type binding struct {
	name         protoreflect.Name
	number       protowire.Number
	kind         protoreflect.Kind
	list, packed bool
	values       protoreflect.EnumValueDescriptors // of an enum
	message      *layout
	index        int
}

var bodyLayout = sync.OnceValue(func() *layout {
	return layoutOf(reflect.TypeFor[summary.Summary](), new(summaryv1.Summary).ProtoReflect().Descriptor(), map[reflect.Type]*layout{})
})

// layoutOf adds to known, because an origin contains former origins.
func layoutOf(t reflect.Type, message protoreflect.MessageDescriptor, known map[reflect.Type]*layout) *layout {
	for t.Kind() != reflect.Struct {
		t = t.Elem()
	}
	if known[t] != nil {
		return known[t]
	}
	l := &layout{}
	known[t] = l
	for i := range message.Fields().Len() {
		field := message.Fields().Get(i)
		match, ok := t.FieldByNameFunc(func(name string) bool { return strings.EqualFold(name, field.JSONName()) })
		if !ok || len(match.Index) != 1 {
			panic(fmt.Sprintf("signed: %v has no field for %s", t, field.FullName()))
		}
		b := binding{name: field.Name(), number: field.Number(), kind: field.Kind(), list: field.IsList(), packed: field.IsPacked(), index: match.Index[0]}
		if field.Message() != nil {
			b.message = layoutOf(match.Type, field.Message(), known)
		} else if field.Enum() != nil {
			b.values = field.Enum().Values()
		}
		l.bindings = append(l.bindings, b)
	}
	slices.SortFunc(l.bindings, func(a, b binding) int { return cmp.Compare(a.number, b.number) })
	return l
}

func (b *binding) wireType() protowire.Type {
	if b.packed || b.message != nil || b.kind == protoreflect.StringKind || b.kind == protoreflect.BytesKind {
		return protowire.BytesType
	}
	return protowire.VarintType
}

// append appends the canonical encoding of a struct. Package proto does not promise to keep its own.
func (l *layout) append(out []byte, from reflect.Value) []byte {
	from = reflect.Indirect(from)
	for i := range l.bindings {
		b := &l.bindings[i]
		switch value := from.Field(b.index); {
		case isEmpty(value):
		case b.packed:
			var packed []byte
			for i := range value.Len() {
				packed = protowire.AppendVarint(packed, number(value.Index(i)))
			}
			out = protowire.AppendBytes(protowire.AppendTag(out, b.number, protowire.BytesType), packed)
		case b.list:
			for i := range value.Len() {
				out = b.append(out, value.Index(i))
			}
		default:
			out = b.append(out, value)
		}
	}
	return out
}

// isEmpty is false for a struct, whose fields would be walked twice; binding.append omits an empty one.
func isEmpty(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Slice, reflect.String:
		return v.Len() == 0
	case reflect.Struct:
		return false
	}
	return v.IsZero()
}

func (b *binding) append(out []byte, v reflect.Value) []byte {
	before := len(out)
	out = protowire.AppendTag(out, b.number, b.wireType())
	switch b.kind {
	case protoreflect.MessageKind:
		start := len(out)
		if out = b.message.append(out, v); len(out) == start && !b.list {
			return out[:before]
		}
		return slices.Insert(out, start, protowire.AppendVarint(make([]byte, 0, 10), uint64(len(out)-start))...)
	case protoreflect.StringKind:
		return protowire.AppendString(out, v.String())
	case protoreflect.BytesKind:
		return protowire.AppendBytes(out, v.Bytes())
	case protoreflect.BoolKind:
		return protowire.AppendVarint(out, protowire.EncodeBool(v.Bool()))
	}
	return protowire.AppendVarint(out, number(v))
}

func number(v reflect.Value) uint64 {
	if v.CanInt() {
		return uint64(v.Int())
	}
	return v.Uint()
}

var (
	errNotCanonical = errors.New("it is not in canonical form")
	errCutShort     = errors.New("a field is cut short")
)

// decode reads a message into a struct. It rejects unknown values of enums, and text with control characters. It accepts
// some encodings that are not canonical.
func (l *layout) decode(in []byte, to reflect.Value, depth int) error {
	if depth > protowire.DefaultRecursionLimit {
		return errors.New("it is nested too deeply")
	}
	if to.Kind() == reflect.Pointer {
		to.Set(reflect.New(to.Type().Elem()))
		to = to.Elem()
	}
	for next := 0; len(in) > 0; next++ {
		number, wireType, tagBytes := protowire.ConsumeTag(in)
		for next < len(l.bindings) && l.bindings[next].number < number {
			next++
		}
		if tagBytes < 0 || next == len(l.bindings) || l.bindings[next].number != number || l.bindings[next].wireType() != wireType {
			return errNotCanonical
		}
		var err error
		if in, err = l.bindings[next].decode(in, tagBytes, to.Field(l.bindings[next].index), depth); err != nil {
			return err
		}
	}
	return nil
}

// decode reads a field, with all that follow under the same tag if it is a list.
func (b *binding) decode(in []byte, tagBytes int, to reflect.Value, depth int) (rest []byte, err error) {
	if !b.list {
		return b.decodeValue(in[tagBytes:], to, depth)
	}
	count := 0
	if b.packed {
		values, n := protowire.ConsumeBytes(in[tagBytes:])
		if n < 0 || len(values) == 0 || values[len(values)-1] >= 0x80 {
			return nil, errCutShort
		}
		for _, c := range values {
			count += 1 - int(c>>7)
		}
		in, rest, tagBytes = values, in[tagBytes+n:], 0
	} else {
		for rest = in; bytes.HasPrefix(rest, in[:tagBytes]); count++ {
			n := protowire.ConsumeFieldValue(b.number, b.wireType(), rest[tagBytes:])
			if n < 0 {
				return nil, errCutShort
			}
			rest = rest[tagBytes+n:]
		}
	}
	to.Grow(count)
	to.SetLen(count)
	to.SetCap(count)
	for i := 0; i < count && err == nil; i++ {
		in, err = b.decodeValue(in[tagBytes:], to.Index(i), depth)
	}
	return rest, err
}

func (b *binding) decodeValue(in []byte, to reflect.Value, depth int) (rest []byte, err error) {
	if b.packed || b.wireType() == protowire.VarintType {
		v, n := protowire.ConsumeVarint(in)
		if n < 0 {
			return nil, errCutShort
		}
		return in[n:], b.setNumber(v, to)
	}
	content, n := protowire.ConsumeBytes(in)
	switch {
	case n < 0:
		return nil, errCutShort
	case b.message != nil:
		err = b.message.decode(content, to, depth+1)
	case b.kind == protoreflect.BytesKind:
		to.SetBytes(bytes.Clone(content))
	case !utf8.Valid(content):
		err = fmt.Errorf("%s is not UTF-8", b.name)
	case bytes.ContainsFunc(content, isControl):
		err = fmt.Errorf("%s has a control character", b.name)
	default:
		to.SetString(string(content))
	}
	return in[n:], err
}

// setNumber cuts a value to the width of its field, so that one that is too wide encodes differently.
func (b *binding) setNumber(v uint64, to reflect.Value) error {
	switch b.kind {
	case protoreflect.BoolKind:
		to.SetBool(v != 0)
		return nil
	case protoreflect.Uint32Kind:
		v = uint64(uint32(v))
	case protoreflect.EnumKind, protoreflect.Int32Kind:
		if v = uint64(int32(v)); b.values != nil && b.values.ByNumber(protoreflect.EnumNumber(v)) == nil {
			return fmt.Errorf("%s has the unknown value %d", b.name, int32(v))
		}
	}
	if to.CanInt() {
		to.SetInt(int64(v))
	} else {
		to.SetUint(v)
	}
	return nil
}

func isControl(r rune) bool { return r < 0x20 || r >= 0x7f && r <= 0x9f }
