package registry

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file foretells how readers will show a restatement.

const (
	calmLook      = "A customer's certificate shows that warning as a calm line"
	prominentLook = "A customer's certificate shows that warning as a red banner"
)

// markSentence tells of the mark that a restatement leaves; see telling.IsRestated. It returns "" if readers will
// print none.
func (s *Service) markSentence(r *record) (string, error) {
	whole, err := r.outermostSummary(s)
	if err != nil {
		return "", err
	}
	mark := telling.RestatedText(cmp.Or(whole, r.Goods.RawSummary()).Summary, uint64(s.core.Now().UnixMilli()))
	if mark == "" {
		return "", nil
	}
	return "Papers on these goods will say: “" + mark + "”", nil
}

// outermostSummary returns the summary behind an item's papers, which are those of the outermost piece around it.
// It returns nil if the book has no current summary of that piece.
func (r *record) outermostSummary(s *Service) (*records.Summary, error) {
	if r.pieces == nil {
		return r.Goods.RawSummary(), nil
	}
	piece := wire.ItemID(r.outermost().Item)
	cached, err := s.core.Records.Summaries(piece)
	if err != nil || cached[piece] == nil || !cached[piece].Current {
		return nil, err
	}
	return cached[piece], nil
}

// onlyRecalculates reports whether the upgrades of a fix are only metal that follows from lighter stones, of which
// readers do not warn.
func (x *itemFix) onlyRecalculates() bool {
	upgrade := summary.Concern{Code: summary.Upgraded, Changes: x.changes.Upgrades()}
	note := summary.Concern{Code: summary.Amended, Ground: summary.ByOwner, Changes: x.changes}
	future := *x.Goods.RawSummary().Summary
	before := len(future.Concerns)
	future.Concerns = slices.Concat(future.Concerns, summary.Concerns{note, upgrade})
	return len(telling.WithoutRecalculations(&future).Concerns) == before+1
}

// endsAnOrigin reports whether a restatement ends the origin of some part, which leaves the mark.
func endsAnOrigin(preview *provenance.Amendment) bool {
	before := preview.Before.Matter
	if before.Form != custodyv1.Form_FORM_PIECE {
		return !preview.KeepsOriginOf(0)
	}
	for i := range before.Bill {
		if !preview.KeepsOriginOf(i + 1) {
			return true
		}
	}
	return false
}

// lookOfWarning asks telling.IsCalm about the warnings that a restatement will raise. It returns calmLook or
// prominentLook, or "" if the answer depends on something that only the signed summary will show.
func (s *Service) lookOfWarning(ctx context.Context, x *itemFix, preview *provenance.Amendment) (string, error) {
	changes := summary.ChangesOf(preview)
	var retractions summary.Concerns
	for _, change := range changes {
		if c, ok := retractionOf(change); ok {
			retractions = append(retractions, c)
		}
	}
	if len(retractions) == 0 && len(changes.Upgrades()) == 0 {
		return "", nil
	}

	whole, err := x.outermostSummary(s)
	if err != nil || whole == nil {
		return "", err
	}
	part := slices.Index(whole.Places, records.PartPlace{Item: x.Item}) + 1
	if x.public.Form == custodyv1.Form_FORM_PIECE {
		part = 0
	}
	isCalmAfter := func(ground string) bool { return areCalm(whole.Summary, part, changes, retractions, ground) }

	// The ground of an upgrade can only be a document while the goods were neither sold nor worked on.
	isCalm := isCalmAfter(summary.AfterSale)
	if isCalm != isCalmAfter(summary.AfterDocument) && x.Goods.Raw().View.Registration != nil && !s.core.SoldToCustomer(x.outermost()) {
		if isBought, err := s.hasEarlierOwner(ctx, x.record); err != nil || !isBought {
			return "", err
		}
	}
	switch {
	case isCalm && !x.mayRaiseMore(whole.Summary, changes):
		return calmLook, nil
	case !isCalm && (len(retractions) == 0 || !x.upgradesMayBeNote(preview, changes.Upgrades())):
		return prominentLook, nil
	}
	return "", nil
}

// areCalm adds the concerns of a restatement to a copy of a summary, and reports whether all its warnings are calm.
func areCalm(present *summary.Summary, part int, changes summary.Changes, retractions summary.Concerns, ground string) bool {
	warnings := slices.Clone(retractions)
	if upgrades := changes.Upgrades(); len(upgrades) > 0 {
		warnings = append(warnings, summary.Concern{Code: summary.Upgraded, Part: part, Ground: ground, Changes: upgrades})
	}
	note := summary.Concern{Code: summary.Amended, Part: part, Ground: summary.ByOwner, Changes: changes}
	future := *present
	future.Concerns = slices.Concat(present.Concerns, warnings, summary.Concerns{note})
	return !slices.ContainsFunc(warnings, func(c summary.Concern) bool { return !telling.IsCalm(&future, c) })
}

// retractionOf returns the warning of a change that takes back a country, or does what a downgrade does
// (SPEC.md, section 22.11).
func retractionOf(change summary.Change) (_ summary.Concern, ok bool) {
	was, now := strings.Fields(change.Was), strings.Fields(change.Now)
	added := without(now, append([]string{"N"}, was...))
	switch {
	case change.Field == summary.FieldCountries && change.Was != "":
		return summary.Concern{Code: summary.OriginCorrected, Was: summary.Finding{Countries: was}, Found: summary.Finding{Countries: now}}, true
	case change.Field == summary.FieldNature && change.Was == "natural":
		return summary.Concern{Code: summary.Downgraded, Found: summary.Finding{Nature: change.Now}}, true
	case change.Field == summary.FieldTreatments && len(added) > 0:
		return summary.Concern{Code: summary.Downgraded, Found: summary.Finding{Treatments: added}}, true
	}
	return summary.Concern{}, false
}

// mayRaiseMore reports whether a customer may get a prominent warning that the changes alone do not show.
func (x *itemFix) mayRaiseMore(present *summary.Summary, changes summary.Changes) bool {
	// A signed summary hides the weights of loose parcels, and an upgrade without values is prominent.
	isParcel := func(goods *custodyv1.ItemRegister) bool {
		return goods.Form != custodyv1.Form_FORM_SINGLE && goods.Form != custodyv1.Form_FORM_PIECE
	}
	hidesValues := len(changes.Upgrades()) > 0 && (isParcel(x.public) || isParcel(x.signed))

	// A value that is filled in is compared with the one that an earlier fix made unknown.
	mayRefill := present.Concerns.Has(summary.Amended) && slices.ContainsFunc(changes, func(c summary.Change) bool { return c.Was == "" })

	// Rough diamonds may have crossed a border as something else.
	isRough := slices.ContainsFunc(present.Parts, func(p summary.Part) bool { return p.Matter.Stage == custodyv1.Stage_STAGE_ROUGH }) ||
		slices.ContainsFunc(changes, func(c summary.Change) bool { return c.Field == summary.FieldStage })
	return hidesValues || mayRefill || isRough
}

// upgradesMayBeNote reports whether upgrades may leave only a note: the registrant corrects grades, or the fix may take
// back a sizing.
func (x *itemFix) upgradesMayBeNote(preview *provenance.Amendment, upgrades summary.Changes) bool {
	onlyGainsWeight := !slices.ContainsFunc(upgrades, func(c summary.Change) bool { return c.Field != summary.FieldWeight })
	return x.Goods.Raw().View.Amendable && preview.LeavesUnchanged(0) || onlyGainsWeight && x.public.Form == custodyv1.Form_FORM_PIECE
}
