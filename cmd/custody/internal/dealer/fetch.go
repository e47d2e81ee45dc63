package dealer

import (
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
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Fetched is an item as a node has just shown it.
type Fetched struct {
	book.Copy
	History []client.Entry
	Parts   []*Fetched // set in it
}

// Items returns the item and all that is set in it.
func (f *Fetched) Items() []ledger.ItemID {
	items := []ledger.ItemID{f.ID}
	for _, part := range f.Parts {
		items = append(items, part.Items()...)
	}
	return items
}

// Fetch asks for an item, unless its view is given, and for what is set in it.
func (s *Service) Fetch(ctx context.Context, id ledger.ItemID, view *custodyv1.ItemView, depth int) (*Fetched, error) {
	return s.fetchListed(ctx, id, view, depth, listed{})
}

// listed is what a sync knows before it fetches items.
type listed struct {
	views    map[ledger.ItemID]*custodyv1.ItemView
	unsealed bool // the book has nothing to add to any goods
}

// fetchListed is like Fetch, but does not ask for what is known.
func (s *Service) fetchListed(ctx context.Context, id ledger.ItemID, view *custodyv1.ItemView, depth int, listed listed) (f *Fetched, err error) {
	if view == nil {
		response, err := s.Client.GetItem(ctx, id, client.Linearizable)
		if err != nil {
			return nil, err
		}
		view = response.Item
	}
	f = &Fetched{Copy: book.Copy{ID: id, Entry: view.LastIndex, Contested: IsContested(view), View: view}}
	if f.Goods, f.History, err = book.CurrentGoods(ctx, s.Client, view); err != nil {
		return nil, err
	}
	if !listed.unsealed {
		if err := s.unseal(id, f.Goods); err != nil {
			return nil, err
		}
	}
	for _, child := range view.Matter.GetChildren() {
		if depth == wire.NestingMax {
			break
		}
		known := listed.views[wire.ItemID(child)]
		if wire.ItemID(known.GetWithin()) != id { // it was set in after it was listed
			known = nil
		}
		part, err := s.fetchListed(ctx, wire.ItemID(child), known, depth+1, listed)
		if wire.RefusedFor(err, contract.ReasonNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		f.Parts, f.Contested = append(f.Parts, part), f.Contested || part.Contested
	}
	f.Place = s.placeOf(f)
	f.describe()
	return f, nil
}

// FetchWhole gives, for a set stone, the piece: its line describes the stone too.
func (s *Service) FetchWhole(ctx context.Context, id ledger.ItemID, view *custodyv1.ItemView) (*Fetched, error) {
	f, err := s.Fetch(ctx, id, view, 0)
	for depth := 0; err == nil && len(f.View.Within) > 0 && depth < wire.NestingMax; depth++ {
		piece, pieceErr := s.Fetch(ctx, wire.ItemID(f.View.Within), nil, 0)
		if wire.RefusedFor(pieceErr, contract.ReasonNotFound) {
			break
		}
		f, err = piece, pieceErr
	}
	return f, err
}

func (s *Service) placeOf(f *Fetched) book.Place {
	v := f.View
	switch {
	case v.Status != custodyv1.ItemStatus_ITEM_STATUS_LIVE || len(v.Within) > 0:
		return book.Gone
	case s.Holds(v) && s.Owns(v) && len(v.OpenOffers) == 0 && len(viewConcerns(f.Copy)) == 0:
		return book.Shelf
	case s.Holds(v) || s.Owns(v) || s.lent(v) != nil:
		return book.Busy
	case slices.ContainsFunc(v.OpenOffers, func(o *custodyv1.OpenOffer) bool { return s.IsMe(o.To) }):
		return book.Offered
	}
	return book.Gone
}

// describe fills in the words, of a piece from those of its parts.
func (f *Fetched) describe() {
	g := f.Goods
	var parts, reports []string
	keywords := []string{words.Of(g.Material), words.Of(g.Nature), g.Description.GetCut()}
	for _, origin := range g.Origin {
		for _, code := range origin.Countries {
			keywords = append(keywords, telling.Country(code))
		}
		keywords = append(keywords, origin.Mine, origin.Producer)
	}
	for _, id := range g.OutsideIds {
		if !slices.Contains(reports, numberText(id)) { // report and inscription are often the same
			reports = append(reports, numberText(id))
		}
	}
	for _, part := range f.Parts {
		parts, keywords = append(parts, part.Stone), append(keywords, part.Keywords)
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

func numberText(id *custodyv1.OutsideId) string { return words.Join(" ", id.Issuer, id.Number) }

// fetchEach fetches several items at a time.
func fetchEach(ctx context.Context, ids []ledger.ItemID, fetch func(context.Context, ledger.ItemID) (*Fetched, error)) ([]*Fetched, error) {
	found := make([]*Fetched, len(ids))
	askers, ctx := errgroup.WithContext(ctx)
	step := meter.Begin(ctx, "Reading goods from the ledger", len(ids))
	defer step.End()
	var taken atomic.Int64
	for range min(askersCount, len(ids)) { // a goroutine for each item would grow its stack anew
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

func lineNames(g *custodyv1.ItemRegister, tag telling.Tag) (names []string) {
	tag.Terse = g.Mass.GetMicrograms() == 0 // the piece's own name says so once
	for _, line := range g.Bill {
		names = append(names, format.NameIn(line, tag))
	}
	return names
}

func withParts(name string, parts []string) string {
	return words.OneLine(name + words.After(" with ", words.Some(parts, 3, "and")))
}

// nameIn returns Stone with the weights of a tag.
func (f *Fetched) nameIn(tag telling.Tag) string {
	var parts []string
	for _, part := range f.Parts {
		parts = append(parts, part.nameIn(tag))
	}
	return withParts(format.NameIn(f.Goods, tag), append(parts, lineNames(f.Goods, tag)...))
}

// WithParts returns an item with what is set in it, as far as the book has that.
func (s *Service) WithParts(item book.Copy, depth int) *Fetched {
	f := &Fetched{Copy: item}
	var ids []ledger.ItemID
	for _, child := range item.View.GetMatter().GetChildren() {
		ids = append(ids, wire.ItemID(child))
	}
	if len(ids) == 0 || depth == wire.NestingMax {
		return f
	}
	rows, _ := s.Book.Rows(book.WithID(ids...)) // a plan fetches them again
	slices.SortFunc(rows, func(a, b *book.Row) int { return slices.Index(ids, a.ID) - slices.Index(ids, b.ID) })
	for _, row := range rows {
		f.Parts = append(f.Parts, s.WithParts(row.Copy, depth+1))
	}
	return f
}

// Unregistered describes goods that the ledger does not have yet.
func Unregistered(goods *custodyv1.ItemRegister) book.Copy {
	f := &Fetched{Copy: book.Copy{Goods: goods}}
	f.describe()
	return f.Copy
}

// ReadableRows reads the rows of items in one batch. It omits those that the book lacks or cannot read.
func (s *Service) ReadableRows(ids []ledger.ItemID) map[ledger.ItemID]*book.Row {
	if len(ids) == 0 {
		return nil
	}
	if rows, err := s.Book.RowsByID(ids); err == nil {
		return rows
	}
	// One damaged row must not hide the others.
	rows := map[ledger.ItemID]*book.Row{}
	for _, id := range ids {
		if one, err := s.Book.Rows(book.WithID(id)); err == nil && len(one) == 1 {
			rows[id] = one[0]
		}
	}
	return rows
}

// askersCount is the number of requests to a node that are open at a time.
const askersCount = 16
