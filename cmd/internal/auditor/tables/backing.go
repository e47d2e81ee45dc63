package tables

import (
	"iter"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// writeBacking notes each origin that begins to need a document, and each that gets one. Where only a summary could
// tell whether a document counts, the document does not count here.
func (w *rowWriter) writeBacking(entry string, applied provenance.Applied, state rules.View) {
	if document, ok := applied.Event.Body.(*custodyv1.Attest); ok {
		subject := subjectOf(document, state)
		if !bearsOut(document, subject) || !mayVouch(applied.Event.Party, document, state) {
			return
		}
		for line, part := range ownParts(subject[0]) {
			isLeftOut := func(c rules.Component) bool { return hasKind(c) && !speaksOf(document, c) }
			if !slices.ContainsFunc(part.Origin, isLeftOut) && !hasUnknownStones(part) {
				w.backing.add(entry, subject[0].Item.String(), number(max(line, document.BillLine)), flag(true))
			}
		}
		return
	}
	for _, matter := range applied.Changes.Matters {
		for line, part := range ownParts(matter) {
			if slices.ContainsFunc(part.Origin, hasKind) && (restartsOrigin(applied.Event, matter.Item) || hasUnknownStones(part)) {
				w.backing.add(entry, matter.Item.String(), number(line), flag(false))
			}
		}
	}
}

// ownParts yields loose goods as line 0, or the lines of a piece from 1.
func ownParts(matter rules.Matter) iter.Seq2[uint32, rules.Matter] {
	return func(yield func(uint32, rules.Matter) bool) {
		if matter.Form != custodyv1.Form_FORM_PIECE {
			yield(0, matter)
		}
		for i, line := range matter.Bill {
			if !yield(uint32(i+1), line) {
				return
			}
		}
	}
}

func hasKind(c rules.Component) bool { return c.Kind != custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN }

// hasUnknownStones reports whether any stone that is taken from the goods may be one of unknown origin.
func hasUnknownStones(part rules.Matter) bool {
	return part.Material != custodyv1.Material_MATERIAL_METAL && slices.ContainsFunc(part.Origin, func(c rules.Component) bool { return !hasKind(c) })
}

// restartsOrigin reports whether earlier documents may no longer count for an item after an event.
func restartsOrigin(event *ledger.Event, item ledger.ItemID) bool {
	switch body := event.Body.(type) {
	case *custodyv1.ItemRegister, *custodyv1.Specify, *custodyv1.Downgrade:
		return true
	case *custodyv1.Amend:
		return item == ledger.ItemID(body.Item.Item)
	case *custodyv1.Correct:
		return len(body.Origin) > 0
	case *custodyv1.Transform:
		isSorted := len(body.Outputs) > 0 && len(body.Outputs[0].Allocation) > 0
		mayRenumberLines := body.LineRemoval != nil && item == ledger.ItemID(body.Inputs[0].Item)
		return isSorted || mayRenumberLines
	}
	return false
}

// bearsOut reports whether a document confirms the recorded origin of all of its subject (SPEC.md, section 19.3).
func bearsOut(document *custodyv1.Attest, subject []rules.Matter) bool {
	var sources []rules.Source
	for _, goods := range subject {
		for _, part := range ownParts(goods) {
			for _, c := range part.Origin {
				sources = append(sources, c.Source)
			}
		}
	}
	namesKindOnly := len(document.Countries) == 0 && document.OriginKind != 0
	namesRecord := namesKindOnly || slices.Equal(document.Countries, provenance.MentionsOf(sources...).Countries)
	claimsOrigin := slices.ContainsFunc(document.Claims, func(c *custodyv1.ClaimMade) bool { return c.Claim == custodyv1.Claim_CLAIM_ORIGIN })
	covers := document.Drawn == nil || subject[0].Mass > 0 && document.Drawn.Micrograms >= subject[0].Mass
	agrees := namesRecord && provenance.Contradicted(document, subject...) == rules.Source{}
	return claimsOrigin && covers && agrees
}

func speaksOf(document *custodyv1.Attest, c rules.Component) bool {
	return (c.Countries == "") == (len(document.Countries) == 0) && (document.OriginKind == 0 || document.OriginKind == c.Kind)
}

// mayVouch reports whether a document is more than a business's own word or a stranger's copy.
func mayVouch(filer ledger.PartyID, document *custodyv1.Attest, state rules.View) bool {
	if party, _ := state.Party(filer); party.Accreditation.Covers(document.Kind) {
		return true
	}
	item, _ := state.Item(ledger.ItemID(document.Item))
	for item.Set() {
		item, _ = state.Item(item.Within)
	}
	isFilers := func(h rules.Holder) bool { return h.Outside == nil && h.Party == filer }
	return !document.Own && (isFilers(item.Custody) || slices.ContainsFunc(item.Title, func(s rules.Share) bool { return isFilers(s.Owner) }))
}
