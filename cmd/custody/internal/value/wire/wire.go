// Package wire reads the ids, messages and refusals that nodes send.
package wire

import (
	"errors"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// PartyID reads a node's bytes, which may have any length.
func PartyID(b []byte) (id ledger.PartyID) {
	copy(id[:], b)
	return id
}

// ItemID is like PartyID for an item.
func ItemID(b []byte) ledger.ItemID { return ledger.ItemID(PartyID(b)) }

// EventID is like PartyID for an event.
func EventID(raw []byte) (id ledger.EventID) {
	copy(id[:], raw)
	return id
}

// NestingMax bounds how deep pieces within pieces are followed, whatever a node says.
const NestingMax = 4

// RefusedFor reports whether err is a refusal with the given reason.
func RefusedFor(err error, reason ledger.Reason) bool {
	return errors.Is(err, &client.Refused{Reason: reason})
}

// Body returns the body of an event, or nil.
func Body(event *custodyv1.Event) proto.Message {
	m := event.ProtoReflect()
	if field := m.WhichOneof(m.Descriptor().Oneofs().ByName("body")); field != nil {
		return m.Get(field).Message().Interface()
	}
	return nil
}

// Outputs counts the items that a body makes.
func Outputs(body proto.Message) int {
	switch body := body.(type) {
	case *custodyv1.ItemRegister:
		return 1
	case *custodyv1.Transform:
		return len(body.Outputs)
	}
	return 0
}

// MovesTitle reports whether an offer in that mode passes ownership.
func MovesTitle(mode custodyv1.Mode) bool { return rules.Offer{Mode: mode}.MovesTitle() }

// IsSale reports whether a release for that reason passes ownership.
func IsSale(reason custodyv1.OutsideReason) bool {
	return reason == custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER || reason == custodyv1.OutsideReason_OUTSIDE_REASON_SOLD
}

// LastTerm returns the term under which the holder has an item, or nil.
func LastTerm(view *custodyv1.ItemView) *custodyv1.Term {
	terms := view.GetTerms()
	if len(terms) == 0 {
		return nil
	}
	return terms[len(terms)-1]
}

// IsAlike reports whether each of several things weighs the same.
func IsAlike(m *custodyv1.MatterView) bool {
	return m.Count > 1 && (m.EqualPieces || m.Form == custodyv1.Form_FORM_PIECE || m.Form == custodyv1.Form_FORM_PART)
}

// SpeciesOnly returns what the rules need of a description, or nil.
func SpeciesOnly(d *custodyv1.Description) *custodyv1.Description {
	if d.GetSpecies() == "" {
		return nil
	}
	return &custodyv1.Description{Species: d.Species}
}

// IsUndo reports whether the body of an event takes back a restatement. Such an amendment has no goods.
func IsUndo(body any) bool {
	amend, _ := body.(*custodyv1.Amend)
	return amend.GetRevision().GetKind() == custodyv1.RevisionKind_REVISION_KIND_UNDO
}
