package format

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"io"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// EventFields writes everything that an event says, a field a line, with ids as people
// write them: nobody can compare base64 with a party id before signing it. What the
// envelope has for machines only, signers and nonce, is left out.
func EventFields(w io.Writer, event *custodyv1.Event) {
	said := event.ProtoReflect()
	saidFields(w, said, "  ", func(f protoreflect.FieldDescriptor) bool {
		return f.Name() != "signers" && f.Name() != "nonce" && f.ContainingOneof() == nil
	})
	if body := said.WhichOneof(said.Descriptor().Oneofs().ByName("body")); body != nil {
		fmt.Fprintf(w, "  %s\n", strings.ReplaceAll(string(body.Name()), "_", " "))
		saidFields(w, said.Get(body).Message(), "    ", func(protoreflect.FieldDescriptor) bool { return true })
	}
}

// saidFields writes the fields of a message that are there, in the order of their
// numbers.
func saidFields(w io.Writer, m protoreflect.Message, indent string, shown func(protoreflect.FieldDescriptor) bool) {
	eachValue(m, func(f protoreflect.FieldDescriptor, v protoreflect.Value) {
		if shown(f) {
			saidValue(w, f, v, indent)
		}
	})
}

func saidValue(w io.Writer, f protoreflect.FieldDescriptor, v protoreflect.Value, indent string) {
	name := fieldName(f)
	if f.Kind() == protoreflect.MessageKind {
		fmt.Fprintf(w, "%s%s\n", indent, name)
		saidFields(w, v.Message(), indent+"  ", func(protoreflect.FieldDescriptor) bool { return true })
		return
	}
	fmt.Fprintf(w, "%s%-14s %s\n", indent, name, valueText(f, v))
}

func fieldName(f protoreflect.FieldDescriptor) string {
	return strings.ReplaceAll(strings.TrimSuffix(string(f.Name()), "_ms"), "_", " ")
}

// valueText writes a value that is not a message.
func valueText(f protoreflect.FieldDescriptor, v protoreflect.Value) (text string) {
	switch f.Kind() {
	case protoreflect.EnumKind:
		text = vocabulary.InFull(words.OfNumber(f.Enum(), v.Enum()))
	case protoreflect.BytesKind:
		text = idText(f.Name(), v.Bytes())
	case protoreflect.Uint64Kind:
		if text = v.String(); strings.HasSuffix(string(f.Name()), "_ms") {
			text = telling.Moment(v.Uint())
		}
	default:
		text = v.String()
	}
	return text
}

// fieldLabels replace the names of fields that do not explain themselves.
var fieldLabels = map[protoreflect.Name]string{
	"ledger_id": "ledger", "occurred_at_ms": "dated", "not_after_ms": "to be signed by", "second": "second association",
	"party": "member", "name": "public name", "kinds": "document", "item": "goods", "event": "entry", "outside_id": "number",
	"document_sha256": "document's SHA-256", "order_sha256": "order's SHA-256",
}

// EventFacts calls add with a label and a value for each field that EventFields writes.
func EventFacts(event *custodyv1.Event, add func(label, value string)) {
	eachValue(event.ProtoReflect(), func(f protoreflect.FieldDescriptor, v protoreflect.Value) {
		switch {
		case f.Name() == "signers" || f.Name() == "nonce":
		case f.Name() == "party":
			add("Proposed by", valueText(f, v))
		case f.ContainingOneof() != nil && f.Kind() == protoreflect.MessageKind:
			add("Decision", fieldName(f))
			eachValue(v.Message(), func(f protoreflect.FieldDescriptor, v protoreflect.Value) { addFact("", f, v, add) })
		default:
			addFact("", f, v, add)
		}
	})
}

func addFact(within string, f protoreflect.FieldDescriptor, v protoreflect.Value, add func(label, value string)) {
	label := words.Join(", ", within, cmp.Or(fieldLabels[f.Name()], fieldName(f)))
	if f.Kind() != protoreflect.MessageKind {
		add(telling.Capital(label), valueText(f, v))
		return
	}
	eachValue(v.Message(), func(f protoreflect.FieldDescriptor, v protoreflect.Value) { addFact(label, f, v, add) })
}

// eachValue visits the fields that are set, in their declared order, and each element of a list.
func eachValue(m protoreflect.Message, visit func(protoreflect.FieldDescriptor, protoreflect.Value)) {
	fields := m.Descriptor().Fields()
	for i := range fields.Len() {
		switch f := fields.Get(i); {
		case !m.Has(f):
		case f.IsList():
			for n, list := 0, m.Get(f).List(); n < list.Len(); n++ {
				visit(f, list.Get(n))
			}
		default:
			visit(f, m.Get(f))
		}
	}
}

// idText writes bytes as the id that they are: of 20 bytes an item's or a party's,
// else hexadecimal.
func idText(field protoreflect.Name, b []byte) string {
	switch {
	case len(b) == len(ledger.ItemID{}) && (field == "item" || field == "part" || field == "earlier_item"):
		return ledger.ItemID(b).String()
	case len(b) == len(sign.KeyID{}) && field == "revoke":
		return ledger.KeyIDText(sign.KeyID(b))
	case len(b) == len(ledger.PartyID{}):
		return ledger.PartyID(b).String()
	}
	return hex.EncodeToString(b)
}
