package wire

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ReplaceIDs replaces ids anywhere in a message, and collects its references to items.
func ReplaceIDs(m protoreflect.Message, ids map[string][]byte, refs *[]*custodyv1.ItemRef) {
	if ref, ok := m.Interface().(*custodyv1.ItemRef); ok {
		*refs = append(*refs, ref)
	}
	replace := func(value protoreflect.Value, set func(protoreflect.Value)) {
		switch content := value.Interface().(type) {
		case protoreflect.Message:
			ReplaceIDs(content, ids, refs)
		case []byte:
			if id, ok := ids[string(content)]; ok {
				set(protoreflect.ValueOfBytes(id))
			}
		}
	}
	m.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
		if !field.IsList() {
			replace(value, func(v protoreflect.Value) { m.Set(field, v) })
			return true
		}
		for i := range value.List().Len() {
			replace(value.List().Get(i), func(v protoreflect.Value) { value.List().Set(i, v) })
		}
		return true
	})
}

// MapIDs adds to ids an event that repeats an old one, and the items that its body makes.
func MapIDs(ids map[string][]byte, old, event ledger.EventID, body proto.Message) {
	ids[string(old[:])] = event[:]
	for i := range uint32(Outputs(body)) {
		was := ledger.NewItemID(old, i)
		is := ledger.NewItemID(event, i)
		ids[string(was[:])] = is[:]
	}
}
