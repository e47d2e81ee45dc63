package unrecorded

import (
	"bytes"
	"cmp"
	"hash/crc32"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/proposal"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Traced is a proposal with the goods that it concerns today.
type Traced struct {
	Received
	ID string
	// IsOwn marks the business's own proposal. It concerns its papers on the sold goods, and the goods if they come back.
	IsOwn bool
	Goods []Reached
	// Unplaced has the changes that cannot be applied, such as the weight of a parcel that was divided since.
	Unplaced []proposal.Change
}

// Reached is one change of a proposal on one item, which may be sold or used up.
type Reached struct {
	Change  proposal.Change // as it holds for that item
	Lacking proposal.Change // what the item's record lacks of it; without values if nothing
	// FillsGap says that the goods lack only a source, where they have none. IsHarmless adds that no rule lists that source.
	FillsGap, IsHarmless bool

	around []*bookItem // the item, and then the pieces that it is set in
	// isSuperseded says that the item is used up, and that the business's goods that came of it have the change.
	isSuperseded bool
}

// toWarnOf returns the values that the item's papers warn of. Nobody can fix a used-up lot, so the fix of its parts
// ends the warning. Disclosures stay, and so do totals, which no part has adopted.
func (r Reached) toWarnOf() proposal.Change {
	if r.IsHarmless {
		return proposal.Change{}
	}
	if !r.isSuperseded {
		return r.Lacking
	}
	ofParts := r.Lacking.ForPart()
	return r.Lacking.Only(func(name string) bool {
		_, isAdopted := ofParts.Now[name]
		return !isAdopted || proposal.IsDisclosure(name)
	})
}

// markSuperseded sets isSuperseded on the goods that one change has reached.
func (s *Finder) markSuperseded(goods []Reached) {
	hasChange := func(r Reached) bool { return len(r.Lacking.Now) == 0 }
	isUsedUp := func(r Reached) bool { return r.around[0].View.Status == custodyv1.ItemStatus_ITEM_STATUS_CONSUMED }
	needsFix := func(r Reached) bool { return !hasChange(r) && !isUsedUp(r) && !s.records.HasLeft(r.Outermost().Copy) }
	if !slices.ContainsFunc(goods, hasChange) || slices.ContainsFunc(goods, needsFix) {
		return
	}
	for i, r := range goods {
		goods[i].isSuperseded = isUsedUp(r)
	}
}

// Outermost returns the piece that the item is set in, or else the item.
func (r Reached) Outermost() *book.Row { return r.around[len(r.around)-1].Row }

// bookItem is the book's copy of an item.
type bookItem struct {
	*book.Row
	summary *records.Summary
	present *records.Summary // see Finder.presentSummary
}

// Proposals returns the book's proposals. It asks no node, and the result is shared.
func (s *Finder) Proposals() ([]*Traced, error) {
	now, err := s.snapshot()
	if err != nil || !now.hasProposals {
		return nil, err
	}
	return now.proposals()
}

// HasProposals reports whether the business has ever received or made a proposal.
func (s *Finder) HasProposals() (bool, error) {
	if has, err := ReceivedProposals.Any(s.Book); has || err != nil {
		return has, err
	}
	return OutgoingProposals.Any(s.Book)
}

func (s *Finder) readProposals() (all []*Traced, _ error) {
	received, err := ReceivedProposals.All(s.Book)
	if err != nil {
		return nil, err
	}
	for _, id := range slices.Sorted(maps.Keys(received)) {
		all = append(all, &Traced{Received: received[id], ID: id})
	}
	outgoing, err := OutgoingProposals.All(s.Book)
	if err != nil {
		return nil, err
	}
	for _, o := range outgoing {
		if o.Source != "" || o.IsPart || o.To == (ledger.PartyID{}) {
			continue
		}
		isFiled, err := s.IsFiled(o)
		if err != nil {
			return nil, err
		}
		if isFiled { // the ledger has it, although the book's copy of sold goods does not
			continue
		}
		for i, c := range o.Changes {
			o.Changes[i].Item = cmp.Or(c.Item, o.Item)
		}
		serial := int64(crc32.ChecksumIEEE([]byte(book.JSONText(o.Changes)))) + 1 // it only has to change with them
		own := Received{Item: o.Item, Bought: o.Entry, Serial: serial, Changes: o.Changes}
		all = append(all, &Traced{Received: own, ID: ProposalID(o.Sale), IsOwn: true})
	}
	return all, nil
}

// proposalTracer has what the book knows of the goods that proposals may concern.
type proposalTracer struct {
	screening        *records.Screening
	heirs, sources   map[ledger.ItemID][]ledger.ItemID
	items            bookItems
	splits, descents book.Splits
	numbers          book.LineNumbers
	beforeFixes      map[ledger.ItemID][]*custodyv1.ItemRegister
}

func (s *Finder) traceProposals() ([]*Traced, error) {
	all, err := s.readProposals()
	if err != nil {
		return nil, err
	}
	var named []ledger.ItemID
	for _, p := range all {
		for _, c := range p.Changes {
			named = append(named, c.Item)
		}
	}
	if named == nil {
		return all, nil
	}
	t, err := s.newProposalTracer(named)
	if err != nil {
		return nil, err
	}
	for _, p := range all {
		for _, c := range p.Changes {
			first := len(p.Goods)
			t.trace(p, c)
			s.markSuperseded(p.Goods[first:])
		}
		for i := range p.Goods {
			if err := t.weighGap(&p.Goods[i]); err != nil {
				return nil, err
			}
		}
	}
	return all, nil
}

func (s *Finder) newProposalTracer(named []ledger.ItemID) (t *proposalTracer, err error) {
	t = &proposalTracer{}
	if t.screening, err = s.records.Screening(); err != nil {
		return nil, err
	}
	if t.heirs, err = s.lineage.HeirsOf(named); err != nil {
		return nil, err
	}
	for item, heirs := range t.heirs {
		slices.SortFunc(heirs, func(a, b ledger.ItemID) int { return bytes.Compare(a[:], b[:]) })
		t.heirs[item] = slices.Compact(heirs)
	}
	heirs := slices.Concat(slices.Collect(maps.Values(t.heirs))...)
	if t.sources, err = s.Book.SourcesOf(heirs); err != nil {
		return nil, err
	}
	if t.items, err = s.readBookItems(heirs); err != nil {
		return nil, err
	}
	if t.splits, err = s.Book.Splits(); err != nil {
		return nil, err
	}
	if t.descents, err = s.Book.Descents(); err != nil {
		return nil, err
	}
	if t.numbers, err = s.Book.LineNumbers(); err != nil {
		return nil, err
	}
	t.beforeFixes, err = s.Book.WrongGoods()
	return t, err
}

// trace adds the goods that one change concerns.
func (t *proposalTracer) trace(p *Traced, c proposal.Change) {
	for _, item := range t.heirs[c.Item] {
		if t.items[item] == nil {
			continue
		}
		own := t.changeFor(item, c)
		if len(own.Now) == 0 {
			continue
		}
		own.Item = item
		p.Goods = append(p.Goods, Reached{Change: own, Lacking: t.lacking(own), around: t.items.around(item)})
	}

	bought := t.items[c.Item]
	if bought == nil || c.Reverts {
		return
	}
	lacking, isUnclear := c.Against(t.items.goods(c.Item))

	// A record that has adopted a replaced measure gets the new one by a reversal.
	isUnclear = isUnclear && !slices.ContainsFunc(p.Changes, func(back proposal.Change) bool {
		if !back.Reverts || back.Item != c.Item || back.Line != c.Line {
			return false
		}
		reverted, _ := back.Against(t.items.goods(c.Item))
		return len(reverted.Now) > 0
	})
	isUsedUp := bought.View.GetStatus() == custodyv1.ItemStatus_ITEM_STATUS_CONSUMED
	if isUnclear || isUsedUp && len(lacking.ForPart().Now) < len(lacking.Now) {
		p.Unplaced = append(p.Unplaced, c)
	}
}

func comesOf(links book.Splits, item, source ledger.ItemID) bool {
	return item == source || slices.ContainsFunc(links.Of(item), func(s book.Split) bool { return s.From == source })
}

// changeFor returns what a change says of an heir of its item. The result has no values if it says nothing.
func (t *proposalTracer) changeFor(heir ledger.ItemID, c proposal.Change) proposal.Change {
	goods := t.items[heir].Goods
	switch {
	case heir == c.Item:
		return c
	case comesOf(t.splits, heir, c.Item):
		return c.ForPart()
	case goods.Form == custodyv1.Form_FORM_PIECE: // the item that is set in it is an heir too
		return proposal.Change{}
	case c.Line > 0 && !t.hasLine(heir, c), !t.hasUnfixedInput(heir, c):
		return proposal.Change{}
	}
	isOther := func(source ledger.ItemID) bool {
		return !slices.Contains(t.heirs[c.Item], source) && !comesOf(t.splits, c.Item, source)
	}
	mayBeAlloyed := goods.Material == custodyv1.Material_MATERIAL_METAL && !comesOf(t.descents, heir, c.Item)
	product := c.ForProduct()
	product.Mixed = product.Mixed || mayBeAlloyed || slices.ContainsFunc(t.sources[heir], isOther)
	return product
}

// hasLine reports whether loose goods have material of the line that a change is about. The heirs of a piece also include
// its other lines, and the items that were ever set in it.
func (t *proposalTracer) hasLine(heir ledger.ItemID, c proposal.Change) bool {
	row := t.items[heir]
	if !c.IsAbout(typedgoods.ValuesOf(row.Goods)["material"]) {
		return false
	}
	wasTakenOut := false
	for _, source := range append([]ledger.ItemID{heir}, t.sources[heir]...) {
		if line := t.numbers.MadeOf(source); line != 0 && comesOf(t.descents, source, c.Item) {
			if c.Alike <= 1 || int(line) == c.Line {
				return true
			}
			wasTakenOut = true
		}
	}
	isSetInPiece := len(row.View.Within) > 0 && comesOf(t.splits, wire.ItemID(row.View.Within), c.Item)
	mayBeMelt := row.Goods.Material == custodyv1.Material_MATERIAL_METAL && row.View.Registration == nil && !isSetInPiece
	return mayBeMelt && !wasTakenOut
}

// hasUnfixedInput reports whether some of the lot went into a product before its record had the change.
func (t *proposalTracer) hasUnfixedInput(product ledger.ItemID, c proposal.Change) bool {
	inputs := slices.DeleteFunc(slices.Clone(t.sources[product]), func(source ledger.ItemID) bool {
		return !comesOf(t.splits, source, c.Item)
	})
	for _, input := range inputs {
		isSplitOff := func(other ledger.ItemID) bool { return other != input && comesOf(t.splits, other, input) }
		if slices.ContainsFunc(inputs, isSplitOff) { // only that part went in
			continue
		}
		// The book has no copy of a part that was split off and used at once. That part had the record of its parent.
		part := c.ForPart()
		part.Item = input
		for _, split := range t.splits.Of(input) {
			if t.items[part.Item] == nil {
				part.Item = split.From
			}
		}
		if t.items[part.Item] == nil || len(t.lacking(part).Now) > 0 {
			return true
		}
	}
	return len(inputs) == 0
}

// lacking returns what the record of a change's item lacks of it.
func (t *proposalTracer) lacking(c proposal.Change) proposal.Change {
	goods := t.items.goods(c.Item)
	lacking, _ := c.Against(goods)
	lacking = t.items.withoutArrived(lacking)
	if !c.Mixed {
		return lacking
	}
	// Only the owner can say what a mixture has become, so any fix of its material settles that value.
	wasRestated := slices.ContainsFunc(t.beforeFixes[c.Item], func(before *custodyv1.ItemRegister) bool {
		return typedgoods.ValuesOf(before)["material"] != typedgoods.ValuesOf(goods)["material"]
	})
	return lacking.Only(func(name string) bool {
		if !proposal.IsDisclosure(name) {
			return !wasRestated
		}
		isAmongRecorded := lacking.Now[name] != "" && strings.Contains(lacking.Was[name], lacking.Now[name])
		return !isAmongRecorded
	})
}

// bookItems has some items, and the pieces that they are set in.
type bookItems map[ledger.ItemID]*bookItem

func (s *Finder) readBookItems(ids []ledger.ItemID) (bookItems, error) {
	all := bookItems{}
	for len(ids) > 0 {
		rows, err := s.Book.Rows(book.WithID(ids...))
		if err != nil {
			return nil, err
		}
		rows = slices.DeleteFunc(rows, func(row *book.Row) bool { return row.Goods == nil || row.View == nil })
		summaries, err := s.records.SummariesOf(rows)
		if err != nil {
			return nil, err
		}
		ids = nil
		for _, row := range rows {
			present, err := s.presentSummary(row, summaries[row.ID])
			if err != nil {
				return nil, err
			}
			all[row.ID] = &bookItem{row, summaries[row.ID], present}
			if piece := wire.ItemID(row.View.Within); len(row.View.Within) > 0 && all[piece] == nil {
				ids = append(ids, piece)
			}
		}
	}
	return all, nil
}

func (all bookItems) around(id ledger.ItemID) (chain []*bookItem) {
	for item := all[id]; item != nil && len(chain) <= wire.NestingMax; item = all[wire.ItemID(item.View.Within)] {
		chain = append(chain, item)
	}
	return chain
}

// goods returns the record of an item with the grades of its lines, which only a summary has.
func (all bookItems) goods(id ledger.ItemID) *custodyv1.ItemRegister {
	goods := proto.CloneOf(all[id].Goods)
	if goods.Mass.GetMicrograms() == 0 {
		goods.Mass = nil
	}
	around := all.around(id)
	whole := around[len(around)-1].summary
	for i, place := range whole.Places {
		if place.Item != id || place.Line == 0 || int(place.Line) > len(goods.Bill) {
			continue
		}
		line, graded := goods.Bill[place.Line-1], whole.Parts[i].Description
		if graded != nil && graded.Species == line.Description.GetSpecies() { // the summary may be older than a fix
			line.Description = graded
		}
	}
	return goods
}

// LastRecord returns the book's last copy of an item's record, and the outermost piece around the item, or else the item.
// Both are nil if the book lacks the item.
func (s *Finder) LastRecord(id ledger.ItemID) (*custodyv1.ItemRegister, *book.Row, error) {
	items, err := s.readBookItems([]ledger.ItemID{id})
	if err != nil || items[id] == nil {
		return nil, nil, err
	}
	return items.goods(id), Reached{around: items.around(id)}.Outermost(), nil
}
