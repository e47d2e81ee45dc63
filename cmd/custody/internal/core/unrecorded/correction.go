package unrecorded

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/recheck"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// corrections is what the book says against the records of goods that still exist, by item.
type corrections struct {
	misread  map[ledger.ItemID][]recheck.Misreading // see Finder.Misreadings
	concerns map[ledger.ItemID]summary.Concerns     // of the misread origins and of the book's corrections
	Figures  map[ledger.ItemID][]book.Figure        // the corrected finenesses and weights
}

func (c corrections) addConcern(item ledger.ItemID, concern summary.Concern) {
	c.concerns[item] = summary.List(append(c.concerns[item], concern)...)
}

// BookCorrections returns the concerns summary.OriginMisread and summary.CorrectedInBook, by item. It asks no node, and
// the result is shared.
func (s *Finder) BookCorrections() (map[ledger.ItemID]summary.Concerns, error) {
	found, err := s.Corrections()
	return found.concerns, err
}

// Corrections returns all that the book corrects in the records. It asks no node, and the result is shared.
func (s *Finder) Corrections() (corrections, error) {
	now, err := s.snapshot()
	if err != nil {
		return corrections{}, err
	}
	return now.corrections()
}

// findCorrections follows the book's corrections and the misread origins to the goods that have the wrong value today.
func (s *Finder) findCorrections() (corrections, error) {
	// 1. Read the corrections and the misreadings. Each is noted on one item, its source.
	kept, err := s.Book.Corrections()
	if err != nil {
		return corrections{}, err
	}
	misread, err := s.searchImports()
	if err != nil {
		return corrections{}, err
	}
	if err := s.correctOffered(kept); err != nil {
		return corrections{}, err
	}
	if len(kept)+len(misread) == 0 {
		return corrections{}, nil
	}

	// 2. Read the goods that were split off the sources or made of them.
	goods, err := s.readHeirs(slices.AppendSeq(slices.Collect(maps.Keys(kept)), maps.Keys(misread)))
	if err != nil {
		return corrections{}, err
	}

	// 3. Pass the corrections on to these goods, and then the misreadings that no correction has settled.
	found := corrections{
		misread:  map[ledger.ItemID][]recheck.Misreading{},
		concerns: map[ledger.ItemID]summary.Concerns{},
		Figures:  map[ledger.ItemID][]book.Figure{},
	}
	if err := s.addFigures(found, figureFinder{kept: kept, heirs: goods.heirs}, goods.summaries); err != nil {
		return corrections{}, err
	}
	settled := addCorrections(found, kept, goods)
	if err := s.addMisreadings(found, misread, goods, settled); err != nil {
		return corrections{}, err
	}
	return found, nil
}

// heirGoods are the goods that may have inherited a wrong value from a source item.
type heirGoods struct {
	heirs     map[ledger.ItemID][]ledger.ItemID  // by source; see lineage.Tracer.HeirsOf
	rows      map[ledger.ItemID]*book.Row        // of the heirs that the book has
	summaries map[ledger.ItemID]*records.Summary // of the heirs that still exist
}

func (s *Finder) readHeirs(sources []ledger.ItemID) (heirGoods, error) {
	heirs, err := s.lineage.HeirsOf(sources)
	if err != nil {
		return heirGoods{}, err
	}
	summaries, err := s.records.Summaries(slices.Concat(slices.Collect(maps.Values(heirs))...)...)
	if err != nil {
		return heirGoods{}, err
	}
	rows, err := s.Book.RowsByID(slices.Collect(maps.Keys(summaries)))
	if err != nil {
		return heirGoods{}, err
	}
	maps.DeleteFunc(summaries, func(item ledger.ItemID, _ *records.Summary) bool {
		return rows[item] == nil || rows[item].View.GetStatus() != custodyv1.ItemStatus_ITEM_STATUS_LIVE
	})
	return heirGoods{heirs: heirs, rows: rows, summaries: summaries}, nil
}

// having returns the existing heirs of a source whose record has the old value of a change. It returns no heirs for
// a fineness or weight, which figureFinder handles.
func (g heirGoods) having(source ledger.ItemID, c summary.Change) []ledger.ItemID {
	return slices.DeleteFunc(slices.Clone(g.heirs[source]), func(item ledger.ItemID) bool {
		return IsFigure(c) || g.summaries[item] == nil || !restsOn(g.summaries[item], c, g.heirs[source])
	})
}

// recordedValue identifies the recorded value of one field of one material in an item.
type recordedValue struct {
	item    ledger.ItemID
	of, was string
	field   summary.Field
}

// settledValues are the values that the owner has corrected or confirmed.
type settledValues map[recordedValue]bool

// addCorrections adds the concerns of all corrections except figures, and returns the values that they settle.
func addCorrections(to corrections, kept map[ledger.ItemID][]book.Correction, goods heirGoods) settledValues {
	settled := settledValues{}
	hasRow := func(item ledger.ItemID) bool { return goods.rows[item] != nil }
	for source, list := range kept {
		for _, c := range list {
			items := goods.having(source, c.Change)
			// A part of a lot that was split off by its sale has no row. It is affected if its source is.
			if slices.Contains(items, source) {
				items = append(items, slices.DeleteFunc(slices.Clone(goods.heirs[source]), hasRow)...)
			}
			isSame := func(own book.Correction) bool { return own.Of == c.Of && own.Field == c.Field && own.Was == c.Was }
			for _, item := range items {
				if item != source && slices.ContainsFunc(kept[item], isSame) {
					continue // the item's own correction overrides the correction of its source
				}
				settled[recordedValue{item, c.Of, c.Was, c.Field}] = true
				if c.Now != c.Was {
					to.addConcern(item, concernOfCorrection(c))
				}
			}
		}
	}
	return settled
}

func concernOfCorrection(c book.Correction) summary.Concern {
	return summary.Concern{
		Code: summary.CorrectedInBook, Changes: summary.Changes{c.Change}, Cause: summary.Cause{Index: c.Size},
	}
}

// addMisreadings adds the misread origins that still need the owner's attention.
func (s *Finder) addMisreadings(
	to corrections, misread map[ledger.ItemID][]recheck.Misreading, goods heirGoods, settled settledValues,
) error {
	earlier, err := s.Book.WrongGoods()
	if err != nil {
		return err
	}
	proposed, err := s.soldWithProposedOrigin()
	if err != nil {
		return err
	}
	for source, list := range misread {
		for _, m := range list {
			lacksCountry := func(g *custodyv1.ItemRegister) bool { return LinesWith(g, m.Change) == nil }
			for _, item := range goods.having(source, m.Change) {
				// If an earlier version of the item lacked the country, a person has entered the country since.
				isSetByPerson := slices.ContainsFunc(earlier[item], lacksCountry)
				if isSetByPerson || slices.Contains(to.misread[item], m) {
					continue
				}
				if !settled[recordedValue{item, m.Of, m.Was, m.Field}] {
					if !proposed[item] { // otherwise it is for the buyer to decide
						to.misread[item] = append(to.misread[item], m)
					}
					to.addConcern(item, summary.Concern{Code: summary.OriginMisread, Changes: summary.Changes{m.Change}})
				}
			}
		}
	}
	return nil
}

// soldWithProposedOrigin returns the items that a member has bought whole, and for which the business has proposed
// another origin.
func (s *Finder) soldWithProposedOrigin() (map[ledger.ItemID]bool, error) {
	outgoing, err := OutgoingProposals.All(s.Book)
	if err != nil {
		return nil, err
	}
	items := map[ledger.ItemID]bool{}
	for _, o := range outgoing {
		for _, c := range o.Changes {
			if _, hasOrigin := c.Now["origin"]; !hasOrigin || o.IsPart || o.To == (ledger.PartyID{}) {
				continue
			}
			item := cmp.Or(c.Item, o.Item)
			_, outermost, err := s.LastRecord(item)
			if err != nil {
				return nil, err
			}
			items[item] = outermost != nil && outermost.Place == book.Gone
		}
	}
	return items, nil
}

// restsOn reports whether a part that comes from one of the items has the old value of a change, with no document to
// support that value. A change of any field but the countries holds for every part of its material.
func restsOn(s *records.Summary, c summary.Change, items []ledger.ItemID) bool {
	isUndocumented := func(o summary.Origin) bool { return o.Countries == c.Was && o.Papers == nil }
	for i, p := range s.Parts {
		if summary.MaterialOf(p.Matter) != c.Of {
			continue
		}
		isFromItems := i < len(s.Places) && slices.Contains(items, s.Places[i].Item)
		hasOldValue := c.Field != summary.FieldCountries || slices.ContainsFunc(p.Origins, isUndocumented)
		if isFromItems && hasOldValue {
			return true
		}
	}
	return false
}

// LinesWith returns the numbers of the lines that have the old countries of a change; 0 stands for loose goods.
func LinesWith(g *custodyv1.ItemRegister, c summary.Change) (numbers []int) {
	for n, l := range append([]*custodyv1.BillLine{typedgoods.AsLine(g)}, g.Bill...) {
		hasOldCountries := len(l.Origin) == 1 && strings.Join(l.Origin[0].Countries, " ") == c.Was
		if hasOldCountries && summary.MaterialOf(telling.MatterOf(l)) == c.Of {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

// ApplyCorrections gives the summary in a supplier's stored declaration the values that the supplier corrects, so that
// they can be registered. It changes only countries and figures, and alters no slice that others may share.
func ApplyCorrections(s *summary.Summary, corrections summary.Concerns) {
	var absent []int
	for _, concern := range corrections {
		c := concern.Changes[0]
		s.Parts = slices.Clone(s.Parts)
		if part := max(concern.Part, 1) - 1; IsFigure(c) && applyFigure(s, c, part) {
			absent = append(absent, part)
		}
		if c.Field == summary.FieldCountries {
			applyCountries(s.Parts, c)
		}
	}
	for _, part := range slices.Backward(absent) { // concerns are in the order of their parts
		s.Parts = slices.Delete(s.Parts, part, part+1)
	}
}

// applyCountries replaces the old countries of a change in all parts of its material, except where a document supports
// them. Without new countries, the origin becomes unknown.
func applyCountries(parts []summary.Part, c summary.Change) {
	for i, p := range parts {
		if summary.MaterialOf(p.Matter) != c.Of {
			continue
		}
		parts[i].Origins = slices.Clone(p.Origins)
		for n, o := range p.Origins {
			switch {
			case o.Countries != c.Was || o.Papers != nil:
			case c.Now != "":
				parts[i].Origins[n].Countries = c.Now
			default:
				unknown := rules.Source{Metal: o.Metal, Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN}
				parts[i].Origins[n] = summary.Origin{Source: unknown, Micrograms: o.Micrograms, Earlier: o.Earlier, Slips: o.Slips}
			}
		}
	}
}
