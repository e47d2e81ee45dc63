package jsonout

import (
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	summaryv1 "github.com/custodyledger/custodyledger/proto/custody/summary/v1"
)

// SummaryBody is a signed summary as programs read it. Its JSON has the field names of summary.proto, enums as words
// and bytes in hexadecimal. Empty values are left out, and same_countries is replaced by the countries.
type SummaryBody struct{ signed *signed.Summary }

// BodyOf returns the body of a parsed summary.
func BodyOf(s *signed.Summary) SummaryBody { return SummaryBody{s} }

// MarshalJSON implements json.Marshaler.
func (b SummaryBody) MarshalJSON() ([]byte, error) {
	if b.signed == nil {
		return []byte("null"), nil
	}
	body := &summaryv1.Summary{}
	if err := proto.Unmarshal(b.signed.Payload[binary.Size(b.signed.Head):], body); err != nil {
		return nil, fmt.Errorf("read the summary of item %s: %w", b.signed.Item, err)
	}
	parsed := b.signed.WithBody().Body
	for n, part := range body.Parts {
		for i, origin := range part.Origins {
			if !origin.SameCountries {
				continue
			}
			if origin.Earlier == nil {
				origin.Earlier = &summaryv1.Mentions{}
			}
			origin.Earlier.Countries = parsed.Parts[n].Origins[i].Earlier.Countries
			origin.SameCountries = false
		}
	}
	return json.Marshal(jsonObject(body.ProtoReflect()))
}

// jsonObject differs from package protojson, which quotes 64-bit numbers and writes enums as constants.
func jsonObject(m protoreflect.Message) map[string]any {
	object := map[string]any{}
	for field, value := range m.Range {
		if !field.IsList() {
			object[string(field.Name())] = jsonValue(field, value)
			continue
		}
		list := make([]any, value.List().Len())
		for i := range list {
			list[i] = jsonValue(field, value.List().Get(i))
		}
		object[string(field.Name())] = list
	}
	return object
}

func jsonValue(f protoreflect.FieldDescriptor, v protoreflect.Value) any {
	switch f.Kind() {
	case protoreflect.MessageKind:
		return jsonObject(v.Message())
	case protoreflect.EnumKind:
		if known := f.Enum().Values().ByNumber(v.Enum()); known != nil {
			return vocabulary.Name(known)
		}
		return fmt.Sprint(v.Enum())
	case protoreflect.BytesKind:
		return hex.EncodeToString(v.Bytes())
	}
	return v.Interface()
}
