package format

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestEveryBodyHasWords(t *testing.T) {
	event := new(custodyv1.Event).ProtoReflect()
	bodies := event.Descriptor().Oneofs().ByName("body").Fields()
	for i := range bodies.Len() {
		body := event.NewField(bodies.Get(i)).Message()
		for n, fields := 0, body.Descriptor().Fields(); n < fields.Len(); n++ {
			if f := fields.Get(n); f.Kind() == protoreflect.BytesKind && !f.IsList() {
				body.Set(f, protoreflect.ValueOfBytes(make([]byte, 32)))
			}
		}
		if text := EventText(body.Interface()); text == "" || strings.Contains(text, "no words") {
			t.Errorf("%s: %q", body.Descriptor().Name(), text)
		}
	}
}

func TestHistoryShowsOldValues(t *testing.T) {
	w := provenancetest.NewVersion4(t)
	ring, _ := w.PutRight()
	g := w.Graph()
	lines := []Line{{Event: g.Item(ring).Amendments[0].Event.ID.String()}}
	AddChanges(lines, g)
	for _, value := range []string{"Russia", "Botswana", "1.00 ct", "2.00 ct"} {
		if !strings.Contains(lines[0].Changes, value) {
			t.Errorf("%q lacks %s", lines[0].Changes, value)
		}
	}
}
