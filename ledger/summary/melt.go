package summary

import (
	"bytes"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// weighMelt keeps a stop that an item's list has behind a melt, unless a melt of several lots came first.
// Otherwise an owner could end a stop by melting the goods.
func (cache *Cache) weighMelt(c Concern, w provenance.Warning, item *provenance.Item) Concern {
	if c.Scope != BehindMelt || c.Code.Rank() != Stop {
		return c
	}
	if w.Document == nil && c.Code != Recalled && c.Code != StolenNumber {
		return c // the document may be that of related goods
	}
	list, _ := item.Advisories()
	g := item.Graph()
	causes := g.Events
	if c.Code == Recalled {
		causes = g.Recalls()
	}
	stop := stopAt{item: g.Item(list.Item), document: w.Document}
	for _, e := range causes {
		if advisory.HandleOf(list.Item, e.ID) == w.Advisory.Handle {
			stop.cause = e
		}
	}
	if m := cache.melts.fold(stop, stopAt.inputs, stopAt.outcome); m.reached || m.melted && !m.mixed {
		c.Scope = ""
	}
	return c
}

// stopAt is a stop on its way to an item. The cause and the document are nil if the entries lack them.
type stopAt struct {
	item     *provenance.Item
	cause    *provenance.Event
	document *provenance.Attestation
}

// meltOutcome says what lies between an item and the goods that a stop is about.
type meltOutcome struct {
	reached bool // those goods, through melts that keep the stop
	melted  bool // a melt that keeps it
	mixed   bool // a melt that ends it
}

// inputs leads back to the last melts.
func (s stopAt) inputs() (list []stopAt) {
	if isMelted(s.item) {
		if first := s.item.MadeBy.Made[0]; first != s.item {
			return []stopAt{{first, s.cause, s.document}}
		}
		return nil
	}
	for _, in := range s.item.Inputs {
		if in.Item.MadeBy.Index < s.item.MadeBy.Index { // a part that is set later may have been taken off this piece
			list = append(list, stopAt{in.Item, s.cause, s.document})
		}
	}
	return list
}

func (s stopAt) outcome(inputs []meltOutcome) (m meltOutcome) {
	if len(inputs) == 0 || !isMelted(s.item) && len(inputs) < len(s.item.Inputs) {
		return walkMelts(s.item, s.cause, s.document)
	}
	for _, in := range inputs {
		m = meltOutcome{m.reached || in.reached, m.melted || in.melted, m.mixed || in.mixed}
	}
	return m
}

// walkMelts walks back to the goods that a stop is about.
func walkMelts(item *provenance.Item, cause *provenance.Event, document *provenance.Attestation) meltOutcome {
	var melted, mixed bool
	seen := map[ledger.ItemID]bool{}
	for open := []*provenance.Item{item}; len(open) > 0; open = open[1:] {
		at := open[0]
		if seen[at.ID] {
			continue
		}
		seen[at.ID] = true
		if melted && (slices.Contains(at.Attestations, document) || recalls(cause, at)) {
			return meltOutcome{reached: true}
		}
		if isMelted(at) {
			if (cause == nil || cause.Index > at.MadeBy.Index) && hasSeveralLots(at) {
				mixed = true
				continue
			}
			melted = true
		}
		for _, in := range at.Inputs {
			open = append(open, in.Item)
		}
	}
	return meltOutcome{melted: melted, mixed: mixed}
}

// recalls reports whether an event, which may be nil, recalls an item, one of its documents or its producer.
func recalls(e *provenance.Event, item *provenance.Item) bool {
	if e == nil {
		return false
	}
	body, _ := e.Body.(*custodyv1.Recall)
	switch {
	case body.GetProducer() != "":
		return slices.ContainsFunc(item.Matter.Origin, func(c rules.Component) bool {
			return strings.EqualFold(c.Producer, body.Producer) || strings.EqualFold(c.Refiner, body.Producer)
		})
	case len(body.GetDocumentSha256()) > 0:
		return slices.ContainsFunc(item.Attestations, func(d *provenance.Attestation) bool {
			return bytes.Equal(d.Attest.DocumentSha256, body.DocumentSha256)
		})
	}
	return bytes.Equal(body.GetItem(), item.ID[:])
}

func isMelted(item *provenance.Item) bool {
	made, _ := item.MadeBy.Body.(*custodyv1.Transform)
	return made.GetProcess() == custodyv1.Process_PROCESS_MELT || made.GetProcess() == custodyv1.Process_PROCESS_REFINE
}

// hasSeveralLots reports whether more than one registration is behind an item.
func hasSeveralLots(item *provenance.Item) bool {
	return slices.ContainsFunc(item.Origin, provenance.Component.SeveralLots) || len(provenance.Begins(item)) > 1
}

// addMeltedStops keeps the stop of a forged or denied document through a melt. Version 1 cannot, since an advisory from
// behind a melt names no document.
func (a *assessment) addMeltedStops(part int, r record) {
	if !a.cache.lateNews || r.course.melted == 0 {
		return
	}
	for _, d := range r.history.Documents {
		if d.Advised == nil || d.Late() || d.About.MadeBy.Index >= r.course.melted {
			continue
		}
		list, _ := d.About.Advisories()
		for _, news := range list.Advisories {
			c := ofAdvisory(news)
			if news.Document == d.ID && (c.Code == DocumentForged || c.Code == DocumentDenied) && !r.meltEnds(d.About, raisedAt(d, news)) {
				c.Document = name(d.Attest.Kind)
				a.add(part, c, nil)
			}
		}
	}
}

// raisedAt returns the entry that raised an advisory against a document: its filing, withdrawal or review.
func raisedAt(d *provenance.Attestation, news advisory.Advisory) uint64 {
	for _, e := range d.Item.EventsFrom(d.Index) {
		if advisory.HandleOf(d.About.ID, e.ID) == news.Handle {
			return e.Index
		}
	}
	return d.Index
}

// way leads from an item back to the goods of a stop, which an entry raised.
type way struct {
	item, goods *provenance.Item
	raised      uint64
}

// meltEnds reports whether a melt of several lots came before a stop, on every way from its goods to the part.
func (r record) meltEnds(goods *provenance.Item, raised uint64) bool {
	if goods.MadeBy.Index >= r.course.melted {
		return false
	}
	inputs := func(w way) (list []way) {
		made := w.item.MadeBy
		if made.Index <= goods.MadeBy.Index ||
			isMelted(w.item) && made.Index < raised && r.cache.pooled.get(made, func(*provenance.Event) bool { return hasSeveralLots(w.item) }) {
			return nil
		}
		for _, in := range w.item.Inputs {
			if in.By == made {
				list = append(list, way{in.Item, goods, raised})
			}
		}
		return list
	}
	return !r.cache.ways.fold(way{r.Item.Graph().Item(r.Item.ID), goods, raised}, inputs, func(w way, open []bool) bool {
		wasInside := func(s provenance.Span) bool { return s.Within == goods.ID }
		return w.item == goods || slices.Contains(open, true) || slices.ContainsFunc(w.item.Spans, wasInside)
	})
}
