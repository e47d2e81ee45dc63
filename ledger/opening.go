package ledger

import (
	"encoding/binary"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Commitment is a private field of an event, hidden behind a salt.
type Commitment struct {
	Field custodyv1.PrivateField
	Hash  [32]byte
}

// Opening shows what a commitment hides. It is never hashed into an entry, and may
// be erased without harm to any proof.
type Opening struct {
	Field custodyv1.PrivateField
	Salt  [32]byte
	Value string // UTF-8, 1 to OpeningValueBytesMax bytes
}

// Commit gives the commitment that the opening opens in an event about a
// subject, see Event.Subject. The subject is hashed too: a commitment copied into
// another party's event opens to nothing.
func (o Opening) Commit(subject PartyID) Commitment {
	field := binary.BigEndian.AppendUint32(nil, uint32(o.Field))
	return Commitment{Field: o.Field, Hash: sign.TagCommitment.Sum(field, subject[:], o.Salt[:], []byte(o.Value))}
}

// DecodeOpenings checks the openings that came with an event: each fits one of
// its commitments, none stands twice. The result is ascending by field.
func DecodeOpenings(event *Event, messages []*custodyv1.Opening) ([]Opening, *Rejection) {
	if len(messages) > CommitmentsMax {
		return nil, RejectField(TooLarge, "openings", "%d openings, at most %d", len(messages), CommitmentsMax)
	}
	var openings []Opening
	for _, m := range messages {
		if clientOnly(m.GetField()) {
			return nil, RejectField(InvalidField, "openings.field", "the issuer and number of a private document stay with who filed it; leave their openings out")
		}
		opening, rejection := DecodeOpening(event, m)
		if rejection != nil {
			return nil, rejection
		}
		openings = append(openings, opening)
	}
	slices.SortFunc(openings, func(a, b Opening) int { return int(a.Field) - int(b.Field) })
	for i := 1; i < len(openings); i++ {
		if openings[i].Field == openings[i-1].Field {
			return nil, RejectField(RepeatedField, "openings", "field %d is opened twice", openings[i].Field)
		}
	}
	return openings, nil
}

// DecodeOpening checks that one opening fits a commitment of an event. Unlike DecodeOpenings,
// it accepts the fields that are clientOnly.
func DecodeOpening(event *Event, m *custodyv1.Opening) (Opening, *Rejection) {
	if len(m.GetSalt()) != 32 {
		return Opening{}, RejectField(InvalidField, "openings.salt", "%d bytes, expected 32", len(m.GetSalt()))
	}
	if len(m.GetValue()) == 0 || len(m.GetValue()) > OpeningValueBytesMax {
		return Opening{}, RejectField(InvalidField, "openings.value", "%d bytes, expected 1 to %d", len(m.GetValue()), OpeningValueBytesMax)
	}
	if rejection := checkString([]byte(m.Value), properName); rejection != nil {
		rejection.Field = "openings.value"
		return Opening{}, rejection
	}
	opening := Opening{Field: m.Field, Salt: [32]byte(m.Salt), Value: m.Value}
	hash, ok := event.Commitment(m.Field)
	if !ok || hash != opening.Commit(event.Subject()).Hash {
		return Opening{}, RejectField(OpeningMismatch, "openings", "the opening of field %d fits no commitment of the event; open with the salt and value that were committed to", m.Field)
	}
	return opening, nil
}

// SharedOpenings returns the openings that nodes may store: those of a legal name. A node needs no other
// private value, so clients send no other opening, and the receiving node drops any other.
func SharedOpenings(openings []Opening) (shared []Opening) {
	for _, o := range openings {
		if o.Field == custodyv1.PrivateField_PRIVATE_FIELD_LEGAL_NAME {
			shared = append(shared, o)
		}
	}
	return shared
}

// clientOnly reports whether nodes refuse the openings of a field.
func clientOnly(field custodyv1.PrivateField) bool {
	return field == custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_ISSUER || field == custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_NUMBER
}
