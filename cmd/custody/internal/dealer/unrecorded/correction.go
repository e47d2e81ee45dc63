package unrecorded

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// misreadItemsSetting has how far the imported items were searched for misread origins, and those that have one.
const misreadItemsSetting book.Setting = "misread items"

// OriginsMisread is the code of the warning that goods have an origin that their list did not state.
const OriginsMisread fault.Code = "origins-misread"

// corrections is what the book says against the records of goods that still exist, by item.
type corrections struct {
	misread  map[ledger.ItemID][]stocklist.Misreading // and not yet settled by the owner, or amendable after all
	concerns map[ledger.ItemID]summary.Concerns       // of those, and of the corrections that the book keeps
	Figures  map[ledger.ItemID][]book.Figure
}

// Misreadings returns the misread origins that the owner has neither corrected nor confirmed, and those that only
// the book corrects although the record can now be amended. It asks no node, and the result is shared.
func (s *Finder) Misreadings() (map[ledger.ItemID][]stocklist.Misreading, error) {
	found, err := s.Corrections()
	return found.misread, err
}

// BookCorrections returns the concerns summary.OriginMisread and summary.CorrectedInBook, like Misreadings.
func (s *Finder) BookCorrections() (map[ledger.ItemID]summary.Concerns, error) {
	found, err := s.Corrections()
	return found.concerns, err
}

func (s *Finder) Corrections() (corrections, error) {
	now, err := s.snapshot()
	if err != nil {
		return corrections{}, err
	}
	return now.corrections()
}

// findCorrections follows kept corrections and misread origins to the goods that have the value today.
func (s *Finder) findCorrections() (found corrections, err error) {
	kept, keptErr := s.Book.Corrections()
	misread, err := s.searchImports()
	if err := cmp.Or(keptErr, err); err != nil {
		return found, err
	}
	if err := s.correctOffered(kept); err != nil || len(kept)+len(misread) == 0 {
		return found, err
	}
	heirs, heirsErr := s.lineage.HeirsOf(slices.AppendSeq(slices.Collect(maps.Keys(kept)), maps.Keys(misread)))
	summaries, summariesErr := s.records.Summaries(slices.Concat(slices.Collect(maps.Values(heirs))...)...)
	rows, rowsErr := s.Book.RowsByID(slices.Collect(maps.Keys(summaries)))
	earlier, err := s.Book.WrongGoods()
	if err := cmp.Or(heirsErr, summariesErr, rowsErr, err); err != nil {
		return found, err
	}
	having := func(source ledger.ItemID, c summary.Change) []ledger.ItemID {
		return slices.DeleteFunc(slices.Clone(heirs[source]), func(item ledger.ItemID) bool {
			return IsFigure(c) || summaries[item] == nil || !restsOn(summaries[item], c, heirs[source])
		})
	}
	found = corrections{map[ledger.ItemID][]stocklist.Misreading{}, map[ledger.ItemID]summary.Concerns{}, map[ledger.ItemID][]book.Figure{}}
	maps.DeleteFunc(summaries, func(item ledger.ItemID, _ *records.Summary) bool {
		return rows[item] == nil || rows[item].View.GetStatus() != custodyv1.ItemStatus_ITEM_STATUS_LIVE
	})
	if err := s.addFigures(found, figureFinder{kept: kept, heirs: heirs}, summaries); err != nil {
		return found, err
	}
	add := func(item ledger.ItemID, c summary.Concern) {
		found.concerns[item] = summary.List(append(found.concerns[item], c)...)
	}
	type value struct {
		item    ledger.ItemID
		of, was string
		field   summary.Field
	}
	settled := map[value]bool{} // true if corrected, false if confirmed
	for source, list := range kept {
		for _, c := range list {
			items := having(source, c.Change)
			if slices.Contains(items, source) { // a part of a lot that was split off by its sale has no row
				items = append(items, slices.DeleteFunc(slices.Clone(heirs[source]), func(item ledger.ItemID) bool { return rows[item] != nil })...)
			}
			for _, item := range items {
				isSame := func(own book.Correction) bool { return own.Of == c.Of && own.Field == c.Field && own.Was == c.Was }
				if item != source && slices.ContainsFunc(kept[item], isSame) { // the word on the item overrides that on its lot
					continue
				}
				settled[value{item, c.Of, c.Was, c.Field}] = c.Now != c.Was
				if c.Now != c.Was {
					add(item, summary.Concern{Code: summary.CorrectedInBook, Changes: summary.Changes{c.Change}, Cause: summary.Cause{Index: c.Size}})
				}
			}
		}
	}
	for source, list := range misread {
		for _, m := range list {
			lacked := func(g *custodyv1.ItemRegister) bool { return LinesWith(g, m.Change) == nil }
			for _, item := range having(source, m.Change) {
				isSame := func(other stocklist.Misreading) bool { return other.Change == m.Change }
				switch corrected, isSettled := settled[value{item, m.Of, m.Was, m.Field}]; {
				case slices.ContainsFunc(earlier[item], lacked), slices.Contains(found.misread[item], m): // lacked: a person set it
				case !isSettled:
					found.misread[item] = append(found.misread[item], m)
					add(item, summary.Concern{Code: summary.OriginMisread, Changes: summary.Changes{m.Change}})
				case corrected && !slices.ContainsFunc(found.misread[item], isSame) && s.IsAmendable(rows[item].Copy, m.Change) &&
					s.Client.Members().RulesVersion() >= ledger.RulesVersion4:
					found.misread[item] = append(found.misread[item], stocklist.Misreading{Change: m.Change, Text: m.Text})
				}
			}
		}
	}
	return found, nil
}

// IsAmendable reports whether rules version 4 lets the business amend the countries of a change, now or once a passing
// obstacle such as an offer is gone. Lost and stolen goods may never come back, so they do not count.
func (s *Finder) IsAmendable(goods book.Copy, c summary.Change) bool {
	v := goods.View
	return v.GetAmendable() && s.Owns(v) && !v.GetLost() && !v.GetStolen() && goods.Goods != nil && LinesWith(goods.Goods, c) != nil
}

// searchImports reads each imported item once, and after that only those with a misread origin.
func (s *Finder) searchImports() (map[ledger.ItemID][]stocklist.Misreading, error) {
	var last struct {
		Mark  int64
		Items []ledger.ItemID
	}
	text, _ := s.Book.Setting(misreadItemsSetting)
	_ = json.Unmarshal([]byte(text), &last) // without it, all are read
	found, mark, err := findMisreadings(s.Book, last.Mark, last.Items)
	if err == nil && mark != last.Mark {
		last.Mark, last.Items = mark, slices.Collect(maps.Keys(found))
		business.Remember(s.Book, misreadItemsSetting, book.JSONText(last))
	}
	return found, err
}

// restsOn reports whether a part that comes from one of the items has the old value of a change, on the business's
// word alone. A change of any field but the countries holds for every part of its material.
func restsOn(s *records.Summary, c summary.Change, items []ledger.ItemID) bool {
	for i, p := range s.Parts {
		isOwnWord := func(o summary.Origin) bool { return o.Countries == c.Was && o.Papers == nil }
		if summary.MaterialOf(p.Matter) == c.Of && i < len(s.Places) && slices.Contains(items, s.Places[i].Item) &&
			(c.Field != summary.FieldCountries || slices.ContainsFunc(p.Origins, isOwnWord)) {
			return true
		}
	}
	return false
}

// LinesWith returns the numbers of the lines that have the old countries of a change; 0 stands for loose goods.
func LinesWith(g *custodyv1.ItemRegister, c summary.Change) (numbers []int) {
	for n, l := range append([]*custodyv1.BillLine{typedgoods.AsLine(g)}, g.Bill...) {
		if len(l.Origin) == 1 && strings.Join(l.Origin[0].Countries, " ") == c.Was && summary.MaterialOf(telling.MatterOf(l)) == c.Of {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

// ApplyCorrections gives a summary the values of an item's BookCorrections. It alters no slice that others may share.
// Changes of other fields than countries and figures are only told in words. It returns the indexes of the parts that it removes.
func ApplyCorrections(s *summary.Summary, corrections summary.Concerns) (absent []int) {
	for _, concern := range corrections {
		c := concern.Changes[0]
		s.Parts = slices.Clone(s.Parts)
		if part := max(concern.Part, 1) - 1; IsFigure(c) && applyFigure(s, c, part) {
			absent = append(absent, part)
		}
		for i, p := range s.Parts {
			if c.Field != summary.FieldCountries || summary.MaterialOf(p.Matter) != c.Of {
				continue
			}
			s.Parts[i].Origins = slices.Clone(p.Origins)
			for n, o := range p.Origins {
				switch {
				case o.Countries != c.Was || o.Papers != nil:
				case c.Now != "":
					s.Parts[i].Origins[n].Countries = c.Now
				default:
					unknown := rules.Source{Metal: o.Metal, Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN}
					s.Parts[i].Origins[n] = summary.Origin{Source: unknown, Micrograms: o.Micrograms, Earlier: o.Earlier, Slips: o.Slips}
				}
			}
		}
	}
	for _, part := range slices.Backward(absent) { // concerns are in the order of their parts
		s.Parts = slices.Delete(s.Parts, part, part+1)
	}
	return absent
}

// MisreadWarnings returns a warning while any origin waits for the owner's word.
func (s *Finder) MisreadWarnings() ([]business.Warning, error) {
	misread, err := s.Misreadings()
	if len(misread) == 0 {
		return nil, err
	}
	return []business.Warning{{Code: OriginsMisread, Message: "An earlier version gave " + telling.Count(len(misread), "item") +
		` a mining country that your list does not state, such as India for "18 in".`}}, err
}
