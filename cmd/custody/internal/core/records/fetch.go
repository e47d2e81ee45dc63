package records

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Record is an item as the ledger has it, without the book's corrections.
type Record struct {
	book.Copy
	History []client.Entry
	Parts   []*Record // the items that are set in this item
	sealed  *string   // the private description that Goods includes; nil if the ledger describes the goods
}

// Items returns the item and all that is set in it.
func (f *Record) Items() []ledger.ItemID {
	items := []ledger.ItemID{f.ID}
	for _, part := range f.Parts {
		items = append(items, part.Items()...)
	}
	return items
}

// Fetch reads an item and its parts from a node. view may be nil; passing it saves a request. depth is the item's
// nesting level, which is 0 unless the item is fetched as a part.
func (s *Reader) Fetch(ctx context.Context, id ledger.ItemID, view *custodyv1.ItemView, depth int) (*Record, error) {
	return s.FetchListed(ctx, id, view, depth, Known{})
}

// Known is what a sync knows before it fetches items.
type Known struct {
	Views    map[ledger.ItemID]*custodyv1.ItemView
	Unsealed bool // the book has no private descriptions to add; see HasSealed
}

// FetchListed is like Fetch, but skips the requests whose answers are in listed.
func (s *Reader) FetchListed(
	ctx context.Context, id ledger.ItemID, view *custodyv1.ItemView, depth int, listed Known,
) (f *Record, err error) {
	if view == nil {
		response, err := s.Client.GetItem(ctx, id, client.Linearizable)
		if err != nil {
			return nil, err
		}
		view = response.Item
	}
	f = &Record{Copy: book.Copy{ID: id, Entry: view.LastIndex, Contested: IsContested(view), View: view}}
	if f.Goods, f.History, err = book.CurrentGoods(ctx, s.Client, view); err != nil {
		return nil, err
	}
	if err := s.unseal(f, listed.Unsealed); err != nil {
		return nil, err
	}
	for _, child := range view.Matter.GetChildren() {
		if depth == wire.NestingMax {
			break
		}
		known := listed.Views[wire.ItemID(child)]
		if wire.ItemID(known.GetWithin()) != id { // the part was set in the piece after its view was listed
			known = nil
		}
		part, err := s.FetchListed(ctx, wire.ItemID(child), known, depth+1, listed)
		if wire.RefusedFor(err, contract.ReasonNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		f.Parts = append(f.Parts, part)
		f.Contested = f.Contested || part.Contested
	}
	f.Place = s.placeOf(f)
	f.describe()
	return f, nil
}

// FetchWhole is like Fetch, but for a set stone it returns the outermost piece that the node shows. The piece's record
// includes the stone.
func (s *Reader) FetchWhole(ctx context.Context, id ledger.ItemID, view *custodyv1.ItemView) (*Record, error) {
	f, err := s.Fetch(ctx, id, view, 0)
	if err != nil {
		return nil, err
	}
	for depth := 0; len(f.View.Within) > 0 && depth < wire.NestingMax; depth++ {
		piece, err := s.Fetch(ctx, wire.ItemID(f.View.Within), nil, 0)
		if wire.RefusedFor(err, contract.ReasonNotFound) {
			break
		}
		if err != nil {
			return nil, err
		}
		f = piece
	}
	return f, nil
}

// placeOf returns where the book lists an item.
func (s *Reader) placeOf(f *Record) book.Place {
	v := f.View
	isAtHand := s.Holds(v) && s.Owns(v) && len(v.OpenOffers) == 0
	switch {
	case v.Status != custodyv1.ItemStatus_ITEM_STATUS_LIVE || len(v.Within) > 0:
		return book.Gone
	case isAtHand && len(ViewConcerns(f.Copy)) == 0:
		return book.Shelf
	case s.Holds(v) || s.Owns(v) || s.LendingTerm(v) != nil:
		return book.Busy
	case slices.ContainsFunc(v.OpenOffers, func(o *custodyv1.OpenOffer) bool { return s.IsMe(o.To) }):
		return book.Offered
	}
	return book.Gone
}

// describe sets the record's description, weight, report numbers and search keywords. Its parts must be described
// already.
func (f *Record) describe() {
	g := f.Goods
	var parts, reports []string
	keywords := []string{words.Of(g.Material), words.Of(g.Nature), g.Description.GetCut()}
	for _, origin := range g.Origin {
		for _, code := range origin.Countries {
			keywords = append(keywords, telling.Country(code))
		}
		keywords = append(keywords, origin.Mine, origin.Producer)
	}
	for _, entry := range f.History {
		if document, ok := entry.Event.Body.(*custodyv1.Attest); ok && document.Number != "" {
			keywords = append(keywords, document.Issuer, document.Number)
		}
	}
	for _, id := range g.OutsideIds {
		if !slices.Contains(reports, NumberText(id)) { // report and inscription are often the same
			reports = append(reports, NumberText(id))
		}
	}
	for _, part := range f.Parts {
		parts = append(parts, part.Stone)
		keywords = append(keywords, part.Keywords)
		if part.Report != "" {
			reports = append(reports, part.Report)
		}
	}
	parts = append(parts, lineNames(g, telling.Tag{})...)
	if telling.IsStone(g.Material) {
		f.Micrograms = g.Mass.GetMicrograms()
	}
	keywords = append(keywords, parts...)
	f.Stone = withParts(format.Name(g), parts)
	f.Report = words.OneLine(strings.Join(reports, ", "))
	f.Keywords = words.OneLine(strings.Join(keywords, " "))
}

// NumberText returns an outside number with its issuer, such as "GIA 2141438171".
func NumberText(id *custodyv1.OutsideId) string { return words.Join(" ", id.Issuer, id.Number) }

// FetchEach calls fetch for each id, up to ParallelRequests at a time. The records are in the order of ids.
func FetchEach(
	ctx context.Context, ids []ledger.ItemID, fetch func(context.Context, ledger.ItemID) (*Record, error),
) ([]*Record, error) {
	found := make([]*Record, len(ids))
	askers, ctx := errgroup.WithContext(ctx)
	step := meter.Begin(ctx, "Reading goods from the ledger", len(ids))
	defer step.End()
	var taken atomic.Int64
	for range min(ParallelRequests, len(ids)) { // a goroutine for each item would grow its stack anew
		askers.Go(func() (err error) {
			for err == nil {
				i := int(taken.Add(1)) - 1
				if i >= len(ids) {
					break
				}
				found[i], err = fetch(ctx, ids[i])
				step.Add(1)
			}
			return err
		})
	}
	return found, askers.Wait()
}

// lineNames describes each line of a piece's bill of materials.
func lineNames(g *custodyv1.ItemRegister, tag telling.Tag) (names []string) {
	tag.Terse = g.Mass.GetMicrograms() == 0 // the piece's own name already says that the weight is unknown
	for _, line := range g.Bill {
		names = append(names, format.NameIn(line, tag))
	}
	return names
}

// withParts names all parts of an ordinary piece, so that an invoice hides no laboratory-grown stones behind a count.
func withParts(name string, parts []string) string {
	const namedMax = 8
	if len(parts) > namedMax {
		parts = append(parts[:namedMax:namedMax], telling.Count(len(parts)-namedMax, "more part"))
	}
	return words.OneLine(name + words.After(" with ", telling.List(parts, "and")))
}

// NameIn returns the item's description, like the field Stone, with weights written as tag specifies.
func (f *Record) NameIn(tag telling.Tag) string {
	return f.NameWith(tag, func(rules.Matter) string { return "" })
}

// NameWith is NameIn with other names for some items and lines of a bill. rename returns "" for what keeps its name.
func (f *Record) NameWith(tag telling.Tag, rename func(line rules.Matter) string) string {
	var parts []string
	for _, part := range f.Parts {
		parts = append(parts, part.NameWith(tag, rename))
	}
	for i, name := range lineNames(f.Goods, tag) {
		parts = append(parts, cmp.Or(rename(telling.MatterOf(f.Goods.Bill[i])), name))
	}
	return withParts(cmp.Or(rename(telling.MatterOf(f.Goods)), format.NameIn(f.Goods, tag)), parts)
}

// WithParts returns the record of an item with the parts that the book has. It asks no node. With an error, the
// record lacks some parts.
func (s *Reader) WithParts(item book.Copy, depth int) (*Record, error) {
	f := &Record{Copy: item}
	var ids []ledger.ItemID
	for _, child := range item.View.GetMatter().GetChildren() {
		ids = append(ids, wire.ItemID(child))
	}
	if len(ids) == 0 || depth == wire.NestingMax {
		return f, nil
	}
	rows, err := s.Book.Rows(book.WithID(ids...))
	if err != nil {
		return f, err
	}
	slices.SortFunc(rows, func(a, b *book.Row) int { return slices.Index(ids, a.ID) - slices.Index(ids, b.ID) })
	for _, row := range rows {
		part, err := s.WithParts(row.Copy, depth+1)
		if err != nil {
			return f, err
		}
		f.Parts = append(f.Parts, part)
	}
	return f, nil
}

// Unregistered describes goods that the ledger does not have yet.
func Unregistered(goods *custodyv1.ItemRegister) book.Copy {
	f := &Record{Copy: book.Copy{Goods: goods}}
	f.describe()
	return f.Copy
}

// ParallelRequests is the number of requests to a node that are open at a time.
const ParallelRequests = 16

// Everywhere selects a brief row of every item in the book.
var Everywhere = book.In(book.Shelf, book.Busy, book.Offered, book.Gone).Brief()
