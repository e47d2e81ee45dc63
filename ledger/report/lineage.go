package report

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// LineageFormat names the form of a lineage.
const LineageFormat = "custody-lineage/v1"

// Lineage is an item and everything that it was made of.
type Lineage struct {
	Format string `json:"format"`
	Ledger string `json:"ledger"`
	Size   uint64 `json:"size"`
	Time   uint64 `json:"time_ms"`
	Item   string `json:"item"`
	Nodes  []Node `json:"nodes"` // by their first entry
	Edges  []Edge `json:"edges"` // from what went in to what came out

	Concerns []telling.Concern `json:"concerns"` // of Item
	// Notice says which nodes lack late news, if any do.
	Notice string `json:"notice,omitempty"`
}

// Node is one item of a lineage.
type Node struct {
	Item      string   `json:"item"`
	What      string   `json:"what"`
	Mass      Mass     `json:"mass"`
	Status    string   `json:"status"`
	Made      string   `json:"made"` // how it came into being
	Index     uint64   `json:"index"`
	Time      uint64   `json:"time_ms"`
	Party     string   `json:"party"` // who made it
	Holder    string   `json:"held_by,omitempty"`
	Evidence  string   `json:"evidence"` // level of its weakest component
	Origins   []string `json:"origins"`
	Unknown   bool     `json:"unknown,omitempty"` // some of it is of unknown origin
	Withdrawn int      `json:"withdrawn_papers,omitempty"`
	Findings  int      `json:"findings,omitempty"`

	name    string // with details, what a drawing says
	details []string
	inputs  []int // places in Lineage.Nodes
	outputs []int
}

// Edge is one step.
type Edge struct {
	From  string `json:"from"`
	To    string `json:"to"`
	How   string `json:"how"`
	Index uint64 `json:"index"`
	// TakenOut tells that what was set in a piece is in it no longer.
	TakenOut bool `json:"taken_out,omitempty"`
}

// NewLineage makes the lineage of an item.
func NewLineage(g *provenance.Graph, item *provenance.Item, names map[ledger.PartyID]string) *Lineage {
	return NewLineageOf(g, item, summary.Of(item), names)
}

// NewLineageOf is NewLineage for a caller that has the item's summary.
func NewLineageOf(g *provenance.Graph, item *provenance.Item, s *summary.Summary, names map[ledger.PartyID]string) *Lineage {
	b := &builder{graph: g, names: telling.Names{Parties: names, Graph: g}, named: map[ledger.PartyID]bool{}, late: lateOrigins{}}
	b.late.take(item.Parts(), s)
	l := &Lineage{Format: LineageFormat, Ledger: g.Ledger.String(), Size: g.Size, Time: g.Time, Item: item.ID.String()}
	l.Concerns = telling.ConcernsIn(s, s.Concerns.Public())
	items := provenance.Upstream(item)
	if s.LacksLateNews() {
		l.Notice = "This record is not complete. " + telling.LacksLateNews
	} else if len(items) > 1 {
		l.Notice = telling.AncestorsLackLateNews
	}
	place := make(map[*provenance.Item]int, len(items))
	l.Nodes = slices.Grow(l.Nodes, len(items))
	for n, i := range items {
		place[i] = n
		l.Nodes = append(l.Nodes, b.node(i))
		if i != item && i.Piece == nil && len(i.Amendments) == 0 && i.Matter.Form != custodyv1.Form_FORM_PIECE { // as it was before parts were taken from it
			l.Nodes[n].name = telling.PartName(provenance.Part{Item: i, Matter: i.Created})
		}
	}
	for n, i := range items {
		for _, in := range i.Inputs {
			from := place[in.Item]
			if slices.Contains(l.Nodes[n].inputs, from) {
				continue // taken out and set in again
			}
			l.Nodes[n].inputs = append(l.Nodes[n].inputs, from)
			l.Nodes[from].outputs = append(l.Nodes[from].outputs, n)
			l.Edges = append(l.Edges, Edge{
				From: l.Nodes[from].Item, To: l.Nodes[n].Item, How: telling.Event(in.By), Index: in.By.Index,
				TakenOut: i.Matter.Form == custodyv1.Form_FORM_PIECE && !slices.Contains(i.Children, in.Item) && in.Item.Status != rules.Consumed,
			})
		}
	}
	return l
}

// originsMax bounds the origins that a node names.
const originsMax = 8

func (b *builder) node(i *provenance.Item) Node {
	n := Node{
		Item: i.ID.String(), What: telling.Goods(i.Matter), Mass: precision{}.mass(i.Matter.Mass, i.Matter.Material), Status: status(i),
		Made: telling.Event(i.MadeBy), Index: i.MadeBy.Index, Time: i.MadeBy.RecordedAt, Party: b.names.Party(i.MadeBy.Party),
	}
	if i.Status == rules.Live && !i.Set() {
		n.Holder = b.names.Holder(i.Custody)
	}
	for _, a := range i.Attestations {
		switch {
		case a.Unconfirmed:
		case a.Withdrawn != nil:
			n.Withdrawn++
		case a.FindsOtherNature():
			n.Findings++
		}
	}
	parts := []provenance.Part{{Item: i, Matter: i.Matter, Components: i.Origin}}
	if i.Matter.Form == custodyv1.Form_FORM_PIECE {
		// What is set in it has nodes of its own.
		parts = slices.DeleteFunc(i.Parts(), func(p provenance.Part) bool { return p.Item != i })
	}
	n.name, n.details = telling.Name(i, ""), b.details(i, parts)
	weakest := custodyv1.Evidence_EVIDENCE_SOURCE_MATCHED
	for at, known := range b.late.apply(parts) {
		p := parts[at]
		weakest = min(weakest, provenance.Weakest([]provenance.Part{known}))
		for k, c := range p.Components {
			n.Unknown = n.Unknown || known.Components[k].Said().Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN
			text := originText(b.names.For(p.Matter.Material), c, b.late.of(p, k))
			if c.Metal != 0 {
				text = telling.Substance(0, c.Metal) + " " + text
			}
			if len(n.Origins) < originsMax && !slices.Contains(n.Origins, text) {
				n.Origins = append(n.Origins, text)
			}
		}
		n.Unknown = n.Unknown || len(p.Components) == 0
	}
	n.Evidence = telling.Level(weakest)
	if len(parts) == 0 {
		n.Evidence = "" // that of what is set in it
	}
	return n
}

// howMade is telling.Event without particulars.
func howMade(e *provenance.Event) string {
	switch body := e.Body.(type) {
	case *custodyv1.ItemRegister:
		return "registered"
	case *custodyv1.Transform:
		return vocabulary.Word(body.Process)
	}
	return telling.Event(e)
}

// details says in words how an item came to be and, where the record begins or late news adds to it, its origin.
func (b *builder) details(i *provenance.Item, parts []provenance.Part) []string {
	names := b.names
	names.InWords = true
	details := []string{howMade(i.MadeBy) + ", " + telling.Date(i.MadeBy.RecordedAt), names.Parties[i.MadeBy.Party]}
	for _, p := range parts {
		for k, c := range p.Components {
			late := b.late.of(p, k)
			text := originText(names.For(p.Matter.Material), c, late)
			if level := max(c.Level, late.Level); level > 0 {
				text += " (" + telling.Level(level) + ")"
			}
			if (i.Begins() && c.Level > 0 || late.HasLateNews()) && len(details) <= originsMax && !slices.Contains(details, text) {
				details = append(details, text)
			}
		}
	}
	return details
}

// NamePieces has the drawing call pieces what the reader does, such as "ring".
func (l *Lineage) NamePieces(g *provenance.Graph, pieces map[ledger.ItemID]string) {
	for id, own := range pieces {
		text := id.String()
		if at := slices.IndexFunc(l.Nodes, func(n Node) bool { return n.Item == text }); at >= 0 {
			l.Nodes[at].name = telling.Name(g.Item(id), own)
		}
	}
}

func (l *Lineage) adverse() []telling.Concern {
	return slices.DeleteFunc(slices.Clone(l.Concerns), func(c telling.Concern) bool { return c.Rank < summary.Warning })
}

func (l *Lineage) subject() int {
	return slices.IndexFunc(l.Nodes, func(n Node) bool { return n.Item == l.Item })
}
