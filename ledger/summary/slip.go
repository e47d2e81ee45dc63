package summary

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// isSlip reports whether an amendment, correction or downgrade is the registrant's own, from before any sale or document.
// A restatement that was undone is a slip too.
func (cache *Cache) isSlip(event *provenance.Event) bool {
	if a := event.Amendment(); a.IsRevision() {
		return a.IsUndone() || cache.exposures.get(event, exposure) == ""
	}
	return len(event.Changes.Items) == 1 && event.Changes.Items[0].Amendable && cache.exposures.get(event, exposure) == ""
}

// mistakenDocuments returns the entries of the documents that were withdrawn as slips.
func (r record) mistakenDocuments() (entries []uint64) {
	for _, d := range r.history.Documents {
		if !isMistakenPaperwork(d) || d.Late() {
			continue
		}
		c := r.weighWithdrawal(Concern{Code: DocumentWithdrawn, Ground: string(advisory.Mistake)}, d)
		if c.Code == AnswerWithdrawn || c.Rank == Note {
			entries = append(entries, d.Index)
		}
	}
	return entries
}

type slipKey struct {
	history  provenance.Key
	mistaken string
}

// slips returns those of an origin's earlier countries and names that only slips stated.
func (r record) slips(o provenance.Origin, earlier provenance.Mentions, mistaken []uint64) provenance.Mentions {
	isDowngrade := func(w provenance.Warning) bool { return w.Code == provenance.WarningDowngraded }
	if !o.Corrected && len(r.history.Amendments)+len(mistaken) == 0 && !slices.ContainsFunc(o.Warnings, isDowngrade) {
		return provenance.Mentions{}
	}
	slips := r.cache.slips.get(slipKey{o.HistoryKey(), fmt.Sprint(mistaken)}, func(key slipKey) provenance.Mentions {
		cache := r.cache
		isSlip := func(e *provenance.Event) bool {
			if _, isDocument := e.Body.(*custodyv1.Attest); isDocument {
				return slices.Contains(mistaken, e.Index)
			}
			return cache.isSlip(e)
		}
		finder := cache.finders.get(key.mistaken, func(string) *provenance.SlipFinder { return &provenance.SlipFinder{IsSlip: isSlip} })
		return finder.Of(o.Component)
	})
	for _, w := range o.Warnings {
		if w.Advisory != nil {
			slips.Countries = without(slips.Countries, provenance.FoundCountries(*w.Advisory)...)
			slips.Producers = without(slips.Producers, w.Advisory.Detail)
		}
	}
	return mentionsWithout(slips, mentionsWithout(slips, earlier))
}

// onlyRestamps reports whether an amendment raises nothing but the fineness of goods whose documents claim only an origin.
func (cache *Cache) onlyRestamps(event *provenance.Event, upgrades Changes) bool {
	claimsMore := func(d *provenance.Attestation) bool {
		return slices.ContainsFunc(d.Attest.Claims, func(c *custodyv1.ClaimMade) bool {
			return c.Claim != custodyv1.Claim_CLAIM_ORIGIN && c.Claim != custodyv1.Claim_CLAIM_PRODUCER
		})
	}
	isOther := func(c Change) bool { return c.Field != FieldFineness }
	return cache.lateNews && !slices.ContainsFunc(upgrades, isOther) && exposureBy(event, claimsMore) == ""
}

// exposure returns why others may have relied on a lot before an event on one of its items:
// AfterSale, AfterDocument, AfterSplit or afterWork. It returns "" if nobody can have.
func exposure(event *provenance.Event) string {
	return exposureBy(event, func(*provenance.Attestation) bool { return true })
}

// exposureBy is like exposure, but counts only some documents.
func exposureBy(event *provenance.Event, counts func(*provenance.Attestation) bool) (ground string) {
	soldBefore := func(s provenance.Span) bool {
		return s.From.Index < event.Index && (len(s.Title) > 1 || !s.Title[0].Owner.Is(event.Party))
	}
	filedBefore := func(d *provenance.Attestation) bool {
		retracted := isMistakenPaperwork(d) && d.Withdrawn.Index < event.Index
		return d.Index < event.Index && !d.Unconfirmed && !retracted && counts(d)
	}
	if a := event.Amendment(); a.IsRevision() && !isAmendable(event) {
		return exposureOfItem(a, filedBefore)
	}
	seen := map[*provenance.Item]bool{}
	for open := []*provenance.Item{event.Named[0].Lot.Registered}; len(open) > 0; open = open[1:] {
		item := open[0]
		switch {
		case slices.ContainsFunc(item.Spans, soldBefore):
			return AfterSale
		case slices.ContainsFunc(item.Attestations, filedBefore):
			ground = AfterDocument
		case item.Partial() && item.EndedBy == nil && item.LastIndex < event.Index:
			ground = cmp.Or(ground, AfterSplit)
		}
		for _, out := range item.Outputs {
			if out.By.Index < event.Index && !seen[out.Item] {
				seen[out.Item] = true
				open = append(open, out.Item)
			}
		}
	}
	return ground
}

// isMistakenPaperwork reports whether a document is an invoice or a supplier's answer that was withdrawn as a mistake.
func isMistakenPaperwork(d *provenance.Attestation) bool {
	kind := d.Attest.Kind
	return d.Reason == custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE &&
		(kind == custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION || kind == custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE)
}
