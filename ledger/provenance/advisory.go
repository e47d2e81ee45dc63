package provenance

import (
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// advice is an item's verified list, and what it adds to the entries.
type advice struct {
	list advisory.List
	news func() []Warning // advisories that the entries do not show
}

func (i *Item) takeList(list advisory.List) {
	i.advice = &advice{list, sync.OnceValue(i.findNews)}
}

// takeLists attaches lists to their items, and discredits the documents that they name.
func (g *Graph) takeLists(lists advisory.Lists) {
	for id, signed := range lists {
		item := g.items[id]
		if item == nil {
			continue
		}
		item.takeList(signed.List)
		for _, a := range signed.Advisories {
			if document := g.attestations[a.Document]; document != nil {
				document.heed(a)
			}
		}
	}
}

// takeAdvice gives every item its list. Only the list of a document's own goods discredits it.
func (g *Graph) takeAdvice(advise func(ledger.ItemID, uint64) []advisory.Advisory) {
	for _, item := range g.Items {
		item.takeList(advisory.List{
			Version: advisory.Version, Ledger: g.Ledger, Item: item.ID, CutOff: item.LastIndex, Size: g.Size, At: g.Time,
		})
		cutOff := item.LastIndex
		for _, document := range item.Attestations { // those of a set part are filed on its piece
			cutOff = max(cutOff, document.Index)
		}
		item.advice.list.Advisories = advise(item.ID, cutOff)
		for _, a := range item.advice.list.Advisories {
			if document := g.attestations[a.Document]; document != nil && document.About == item {
				document.heed(a)
			}
		}
	}
}

// heed keeps the first advisory that discredits the document.
func (a *Attestation) heed(news advisory.Advisory) {
	if discredits(news) && (a.Advised == nil || advisory.Compare(news, *a.Advised) < 0) {
		a.Advised = &news
	}
}

func discredits(a advisory.Advisory) bool {
	return a.Red() && slices.Contains([]advisory.Kind{advisory.Withdrawn, advisory.Denied, advisory.IssuerRevoked, advisory.Reused}, a.Kind)
}

// findNews returns the advisories of the item's list that no warning of the entries says already.
func (i *Item) findNews() (news []Warning) {
	if len(i.advice.list.Advisories) == 0 {
		return nil
	}
	var shown []Warning
	for _, part := range i.Parts() {
		for _, c := range part.Components {
			o, _ := c.recorded()
			shown = append(shown, o.Warnings...)
		}
	}
	for _, a := range i.advice.list.Advisories {
		isShown := func(w Warning) bool {
			sameDocument := w.Document != nil && w.Document.ID == a.Document && a.Kind != advisory.Recalled
			return w.Code == codeOf(a) && (sameDocument || a.Handle == advisory.HandleOf(i.ID, w.Event.ID))
		}
		if a.Red() && slices.ContainsFunc(shown, isShown) {
			continue
		}
		w := Warning{Code: codeOf(a), Event: i.Events[len(i.Events)-1], Document: i.graph.attestations[a.Document], Advisory: &a}
		if w.Document != nil {
			w.Event = w.Document.Event
		}
		news = append(news, w)
	}
	return news
}

func codeOf(a advisory.Advisory) WarningCode { return WarningCode(a.Kind.String()) }

// nearestAdvice returns that of the item or else of the innermost piece around it that has a list; nil if none has.
func (i *Item) nearestAdvice() *advice {
	for ; i != nil; i = i.Piece {
		if i.advice != nil {
			return i.advice
		}
	}
	return nil
}

// advise applies the lists about a component of an item, which has these documents in its history.
func (o *Origin) advise(item *Item, documents []*Attestation) {
	nearest := item.nearestAdvice()
	if nearest == nil {
		return
	}
	if outermost := item.Outermost(); outermost.advice != nil {
		o.lift(slices.Concat(nearest.list.Advisories, outermost.advice.list.Advisories))
	}
	for _, w := range nearest.news() {
		switch {
		case !w.Advisory.Red():
			o.Notices = append(o.Notices, w)
		case w.Document == nil || slices.Contains(documents, w.Document) || slices.Contains(o.Unconfirmed, w.Document):
			o.Warnings = append(o.Warnings, w)
			if nearest == item.advice && item.Matter.Form != custodyv1.Form_FORM_PIECE {
				o.hearFinding(*w.Advisory)
			}
		}
	}
	o.Warnings, o.Notices = sortWarnings(o.Warnings), sortWarnings(o.Notices)
}

// lift removes the warnings of a kind of which the lists have no red advisory: they were dismissed since, or are
// behind a melt. Unless an advisory of that kind stands in for them, they stay as notices.
func (o *Origin) lift(listed []advisory.Advisory) {
	o.Warnings = slices.DeleteFunc(o.Warnings, func(w Warning) bool {
		ofKind := func(a advisory.Advisory) bool { return codeOf(a) == w.Code }
		if !w.listable() || slices.ContainsFunc(listed, func(a advisory.Advisory) bool { return ofKind(a) && a.Red() }) {
			return false
		}
		if !slices.ContainsFunc(listed, ofKind) {
			o.Notices = append(o.Notices, w)
		}
		return true
	})
}

// hearFinding adds what a contrary document names to all that was ever stated.
func (o *Origin) hearFinding(a advisory.Advisory) {
	if a.Kind != advisory.Contrary || a.Finding == advisory.Nature {
		return
	}
	o.Disputed = true
	o.Ever = o.Ever.without(Mentions{}) // a copy
	if a.Finding == advisory.Producer {
		o.Ever.add(rules.Source{Producer: a.Detail})
	}
	o.Ever.add(rules.Source{Countries: strings.Join(FoundCountries(a), " ")})
	o.Ever.sort()
}

// FoundCountries returns the mining countries that an advisory of a contrary finding names.
func FoundCountries(a advisory.Advisory) []string {
	if a.Kind != advisory.Contrary || a.Finding != advisory.Origin || a.Detail != strings.ToUpper(a.Detail) {
		return nil
	}
	return strings.Fields(a.Detail)
}

// listable reports whether a list would name the warning while it counts against the goods.
func (w Warning) listable() bool {
	switch w.Code {
	case WarningContrary:
		return w.Document.FindsOtherNature() || w.Document.Contradicts()
	case WarningCorrected, WarningDowngraded:
		return false
	}
	return true
}

// Advisories returns the verified list of the item, or of the piece that it is set in; ok is false without one.
func (i *Item) Advisories() (list advisory.List, ok bool) {
	if d := i.nearestAdvice(); d != nil {
		return d.list, true
	}
	return advisory.List{}, false
}

// ClaimedFirst reports whether a list shows that another's use of a number does not count against the item.
func (i *Item) ClaimedFirst() bool {
	list, ok := i.Advisories()
	return ok && !slices.ContainsFunc(list.Advisories, func(a advisory.Advisory) bool {
		return a.Red() && (a.Kind == advisory.Reused || a.Kind == advisory.StolenNumber)
	})
}

// UpstreamChecked reports whether the graph has all that was said later of the item, its parts and its ancestors:
// by a list, by statements for all of them, or by being the whole log.
func (i *Item) UpstreamChecked() bool {
	return i.graph != nil && i.graph.Whole || i.nearestAdvice() != nil || !slices.ContainsFunc(Upstream(i), func(up *Item) bool { return !up.Stated })
}

// Warnings returns all that counts against the item: the warnings of its parts, and the red advisories of its list
// that fit no part.
func (i *Item) Warnings() []Warning {
	warnings, _ := i.WarningsAndNotices(Origins(i))
	return warnings
}

// Notices returns what a reader should know of the item, though it does not count against it.
func (i *Item) Notices() []Warning {
	_, notices := i.WarningsAndNotices(Origins(i))
	return notices
}

// WarningsAndNotices returns both, for a caller that has the item's origins.
func (i *Item) WarningsAndNotices(parts []PartOrigin) (warnings, notices []Warning) {
	notices = i.news(false)
	for _, part := range parts {
		for _, o := range part.Origins {
			notices = append(notices, o.Notices...)
		}
	}
	return sortWarnings(append(Warnings(parts...), i.news(true)...)), sortWarnings(slices.Compact(notices))
}

func (i *Item) news(red bool) []Warning {
	if i.advice == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(i.advice.news()), func(w Warning) bool { return w.Advisory.Red() != red })
}
