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
	// OriginNotes has what the fixes in the record mean for the origin and the earlier owners of Item.
	OriginNotes telling.OriginNotes `json:"origin_notes,omitempty"`
	// Notice says what the lineage lacks, if anything.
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

	summary *summary.Summary // nil for an ancestor that has only entries
	name    string           // with details, what a drawing says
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
	b, l := newLineage(g, item.ID, s, names)
	subject := goodsOfEntries(item, s)
	l.OriginNotes = telling.OriginNotesOf(subject.facts)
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
		l.Nodes = append(l.Nodes, b.node(i, subject))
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

func newLineage(g *provenance.Graph, item ledger.ItemID, s *summary.Summary, names map[ledger.PartyID]string) (*builder, *Lineage) {
	b := &builder{graph: g, names: telling.Names{Parties: names, Graph: g}, named: map[ledger.PartyID]bool{}}
	return b, &Lineage{
		Format: LineageFormat, Ledger: g.Ledger.String(), Size: g.Size, Time: g.Time, Item: item.String(),
		Concerns: telling.ConcernsIn(s, s.Concerns.Public()), OriginNotes: telling.OriginNotesOf(s),
	}
}

// originsMax bounds the origins that a node names.
const originsMax = 8

// node describes an item of the subject's lineage. The subject and its set parts have the origins of its summary.
func (b *builder) node(i *provenance.Item, subject goods) Node {
	n := Node{
		Item: i.ID.String(), What: telling.Goods(i.Matter), Mass: precision{}.mass(i.Matter.Mass, i.Matter.Material), Status: status(i.Status, i.Within),
		Made: telling.Event(i.MadeBy), Index: i.MadeBy.Index, Time: i.MadeBy.RecordedAt, Party: b.names.Party(i.MadeBy.Party),
		name: telling.Name(i, ""), details: []string{howMade(i.MadeBy) + ", " + telling.Date(i.MadeBy.RecordedAt), b.names.Parties[i.MadeBy.Party]},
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
	if i.ID == subject.id {
		n.describe(subject.facts)
	}
	if !b.addSummarizedOrigins(&n, subject, i.ID, i.Begins()) && i.ID != subject.id {
		b.addRecordedOrigins(&n, i)
	}
	return n
}

// describe names a node by the summary of its item.
func (n *Node) describe(s *summary.Summary) {
	n.summary = s
	n.What, n.Mass, n.name = telling.Goods(s.Matter), precision{}.mass(s.Matter.Mass, s.Matter.Material), telling.NameOf(s, "")
}

// nodeOrigin is one origin of a node.
type nodeOrigin struct {
	metal       custodyv1.Metal
	level       custodyv1.Evidence
	isUnknown   bool
	text        string
	textInWords string // for the drawing; "" if the node's inputs show the origin
}

// addSummarizedOrigins gives a node the origins of those parts of the goods that belong to its item, and reports whether
// there are any. The drawing has them where the record begins, and wherever they say more than the node's inputs do.
func (b *builder) addSummarizedOrigins(n *Node, g goods, item ledger.ItemID, begins bool) bool {
	inWords := b.names
	inWords.InWords = true
	var parts []summary.Part
	for index, part := range g.facts.Parts {
		if g.itemOfPart(index) != item {
			continue
		}
		parts = append(parts, part)
		n.Unknown = n.Unknown || len(part.Origins) == 0
		for position, o := range part.Origins {
			origin := nodeOrigin{metal: o.Metal, level: o.Level, isUnknown: o.Unknown(), text: originText(b.names, g, index, position)}
			if begins && o.Level > 0 || o.HasLateNews() || o.Recorded != nil || len(o.AlsoNamed().Countries) > 0 {
				origin.textInWords = originText(inWords, g, index, position)
			}
			n.add(origin)
		}
	}
	if len(parts) > 0 { // or else it has the levels of what is set in it
		n.Evidence = weakest(parts)
	}
	return len(parts) > 0
}

// addRecordedOrigins gives the node of an ancestor, which has no summary, the origins of its entries.
func (b *builder) addRecordedOrigins(n *Node, i *provenance.Item) {
	inWords := b.names
	inWords.InWords = true
	parts := []provenance.Part{{Item: i, Matter: i.Matter, Components: i.Origin}}
	if i.Matter.Form == custodyv1.Form_FORM_PIECE { // what is set in it has nodes of its own
		parts = slices.DeleteFunc(i.Parts(), func(p provenance.Part) bool { return p.Item != i })
	}
	for _, p := range parts {
		n.Unknown = n.Unknown || len(p.Components) == 0
		for _, c := range p.Components {
			isUnknown := c.Said().Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN
			origin := nodeOrigin{metal: c.Metal, level: c.Level, isUnknown: isUnknown, text: b.names.For(p.Matter.Material).Origin(c)}
			if i.Begins() && c.Level > 0 {
				origin.textInWords = inWords.For(p.Matter.Material).Origin(c)
			}
			n.add(origin)
		}
	}
	if len(parts) > 0 {
		n.Evidence = telling.Level(provenance.Weakest(parts))
	}
}

func (n *Node) add(o nodeOrigin) {
	n.Unknown = n.Unknown || o.isUnknown
	if o.metal != 0 {
		o.text = telling.Substance(0, o.metal) + " " + o.text
	}
	if len(n.Origins) < originsMax && !slices.Contains(n.Origins, o.text) {
		n.Origins = append(n.Origins, o.text)
	}
	if o.textInWords == "" {
		return
	}
	if o.level > 0 {
		o.textInWords += " (" + telling.Level(o.level) + ")"
	}
	if len(n.details) <= originsMax && !slices.Contains(n.details, o.textInWords) {
		n.details = append(n.details, o.textInWords)
	}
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

// NamePieces has the drawing call pieces what the reader does, such as "ring".
func (l *Lineage) NamePieces(g *provenance.Graph, pieces map[ledger.ItemID]string) {
	for id, own := range pieces {
		text := id.String()
		switch at := slices.IndexFunc(l.Nodes, func(n Node) bool { return n.Item == text }); {
		case at < 0:
		case l.Nodes[at].summary != nil:
			l.Nodes[at].name = telling.NameOf(l.Nodes[at].summary, own)
		default:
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
