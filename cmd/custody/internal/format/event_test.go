package format

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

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
