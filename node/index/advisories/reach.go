package advisories

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// noteReach records the events that affect the summaries of items which they do not name.
func (s *step) noteReach() {
	var decides bool
	switch body := s.Event.Body.(type) {
	case *custodyv1.Dismiss:
		decides = true
	case *custodyv1.Recall:
		decides = len(body.Item) == 0
	case *custodyv1.AccreditRevoke:
		decides = body.ForCause
	case *custodyv1.Amend, *custodyv1.Correct, *custodyv1.Downgrade:
		if revisionOf(s.Event) != nil {
			return // see revise
		}
		lot := s.lotOf(s.Changes.Items[0].ID)
		s.fail(s.Set(key(keyCorrection, lot[:], s.Index), nil))
	}
	if decides {
		s.fail(s.Set(key(keyDecision, nil, s.Index), nil))
	}
}

// lotOf returns the registered item that goods were split off.
func (t *tables) lotOf(item ledger.ItemID) ledger.ItemID {
	for b := t.birth(item); b.Index != 0; b = t.birth(item) {
		inputs := t.change(b.Index).Inputs
		if t.err != nil {
			break
		}
		item = inputs[0]
	}
	return item
}

// Decisions returns the entries of all dismissals, revocations for cause, and recalls that name no item.
func (v *View) Decisions() []uint64 { return v.indexes([]byte{keyDecision}) }

// LotCorrections returns the entries that amended, corrected or downgraded any item of a lot.
func (v *View) LotCorrections(registered ledger.ItemID) []uint64 {
	return v.indexes(key(keyCorrection, registered[:]))
}

func (t *tables) indexes(prefix []byte) (list []uint64) {
	t.scan(prefix, func(index uint64, _, _ []byte) bool {
		list = append(list, index)
		return true
	})
	return list
}

// Refiled reports whether the document at an entry has the file of an earlier copy that another issuer denied.
// Lists of version 1 leave that out. A confirmation by its own issuer, or a dismissal, clears it.
func (v *View) Refiled(about ledger.ItemID, index uint64) bool {
	if !v.flagged(about) {
		return false
	}
	r := v.reviewed(index)
	if r.denial != nil || len(v.vouchers(r)) > 0 {
		return false
	}
	all := v.discredits.get(fileTopic(r.Hash[:]), func(about topic) []discredit { return v.discreditsOf(about, rivalsMax) })
	return slices.ContainsFunc(all, func(e discredit) bool {
		if e.Kind != denied || e.Filing >= index || !r.Own && namesIssuer(r.Issuer, e.Issuer) {
			return false
		}
		denial := v.reviewed(e.Filing).denial
		return denial != nil && denial.Index == e.Index && !v.dismissed(e.Event, 0) && !v.dismissed(r.Event, e.Index)
	})
}
