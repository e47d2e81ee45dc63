package origin

import (
	"cmp"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// Answerers knows which supplier gave each answer. The record says only that a supplier did, and the book may name
// another supplier for the goods today.
type Answerers struct {
	byItem map[ledger.ItemID][]givenAnswer
	former formerSuppliers
}

type givenAnswer struct {
	supplier  string
	line      uint32 // of the bill; 0 for the whole item
	hasOrigin bool   // it is filed, and gives more than a name
}

// Answerers reads the filed answers that are not withdrawn, and the contrary answers that the book keeps.
func (s *Suppliers) Answerers() (*Answerers, error) {
	filings, filingsErr := s.book.FiledAnswers()
	kept, keptErr := s.keptAnswers()
	former, err := book.FormerSuppliers.All(s.book)
	if err := cmp.Or(filingsErr, keptErr, err); err != nil {
		return nil, err
	}
	a := &Answerers{byItem: map[ledger.ItemID][]givenAnswer{}, former: formerSuppliers(former)}
	for _, f := range filings {
		if !f.Withdrawn && f.Supplier != book.OwnRecordsIssuer {
			item := cmp.Or(wire.ItemID(f.Attest.Part), wire.ItemID(f.Attest.Item))
			a.byItem[item] = append(a.byItem[item], givenAnswer{f.Supplier, f.Attest.BillLine, f.Attest.OriginKind != 0})
		}
	}
	if len(kept) == 0 {
		return a, nil
	}

	// A contrary answer counts for its whole lot.
	senders, sendersErr := s.senders()
	splits, err := s.book.Splits()
	for place, answers := range kept {
		lot := splits.LotOf(place.Item)
		for _, answer := range answers {
			if supplier := senders[answer.File]; supplier != "" {
				a.byItem[lot] = append(a.byItem[lot], givenAnswer{supplier: supplier, line: place.Line})
			}
		}
	}
	return a, cmp.Or(sendersErr, err)
}

// senders returns the supplier of each kept file, by hash. Only its file names the supplier of an answer in the book.
func (s *Suppliers) senders() (map[string]string, error) {
	files, err := s.book.Files()
	senders := map[string]string{}
	for _, f := range files {
		senders[f.SHA256] = f.Supplier
	}
	return senders, err
}

// formerSuppliers has the notes of book.FormerSuppliers.
type formerSuppliers map[string][]string

// isSame reports whether a name is another spelling or a former name of a supplier.
func (former formerSuppliers) isSame(name, supplier string) bool {
	return MayBeSame(name, supplier) || slices.Contains(former[book.SupplierID(supplier)], book.SupplierID(name))
}

// IsAnothers reports whether the origin of a material, or the only answer about it, comes from somebody other than
// a supplier. past has the material's item, and the items that it came from. Line 0 stands for any line.
func (a *Answerers) IsAnothers(supplier string, past []ledger.ItemID, line uint32) bool {
	var hasAnswered, gaveOrigin, otherHasAnswered, otherGaveOrigin bool
	for _, item := range past {
		for _, answer := range a.byItem[item] {
			switch {
			case line != 0 && answer.line != 0 && answer.line != line:
			case a.former.isSame(answer.supplier, supplier):
				hasAnswered = true
				gaveOrigin = gaveOrigin || answer.hasOrigin
			default:
				otherHasAnswered = true
				otherGaveOrigin = otherGaveOrigin || answer.hasOrigin
			}
		}
	}
	if otherGaveOrigin {
		return !gaveOrigin
	}
	return otherHasAnswered && !hasAnswered
}

// moved returns the purchases of those items that an edit takes from one supplier, and gives to another business.
func moved(items []ledger.ItemID, purchases map[ledger.ItemID]book.Trade, b Bought, renamed []string) map[ledger.ItemID]book.Trade {
	found := map[ledger.ItemID]book.Trade{}
	for _, item := range items {
		if p := purchases[item]; b.replaces(p.Name) && !slices.Contains(renamed, p.Name) && !MayBeSame(p.Name, b.Supplier) {
			found[item] = p
		}
	}
	return found
}

// warnOfEarlierAnswers names the moved goods that have an answer of the supplier that they are taken from.
func (s *Purchases) warnOfEarlierAnswers(moved map[ledger.ItemID]book.Trade) (warnings []business.Warning, _ error) {
	if len(moved) == 0 {
		return nil, nil
	}
	answerers, answerersErr := NewSuppliers(s.core, s).Answerers()
	splits, err := s.book.Splits()
	if err := cmp.Or(answerersErr, err); err != nil {
		return nil, err
	}
	labels := map[string][]string{} // by supplier
	for item, p := range moved {
		hasAnswer := func(split book.Split) bool {
			return slices.ContainsFunc(answerers.byItem[split.From], func(a givenAnswer) bool { return answerers.former.isSame(a.supplier, p.Name) })
		}
		if hasAnswer(book.Split{From: item}) || slices.ContainsFunc(splits.Of(item), hasAnswer) {
			labels[p.Name] = append(labels[p.Name], s.core.ItemName(item))
		}
	}
	for _, supplier := range slices.Sorted(maps.Keys(labels)) {
		slices.Sort(labels[supplier])
		warnings = append(warnings, business.Warning{Code: EarlierAnswer, Message: "The answer of " + supplier + " stays on " +
			words.Some(labels[supplier], labelsShown, "and") + ". If it does not hold for these goods, undo or withdraw it."})
	}
	return warnings, nil
}

// NotesOfEdit returns the notes that go with giving items a supplier: those of a rename, or those of a move.
// purchases has what the items had before the edit.
func (s *Purchases) NotesOfEdit(items []ledger.ItemID, purchases map[ledger.ItemID]book.Trade, b Bought) ([]book.Note, error) {
	renamed, renamedErr := s.renamed(items, purchases, b)
	notes, notesErr := s.mergeNotes(renamed, words.OneLine(b.Supplier))
	dropped, err := s.dropRemarks(moved(items, purchases, b, renamed))
	return append(notes, dropped...), cmp.Or(renamedErr, notesErr, err)
}

// dropRemarks returns the notes that forget that the earlier supplier of moved goods did not know an origin, or has
// passed the question on. The new supplier has said neither. An objection stays until a person settles it.
func (s *Purchases) dropRemarks(moved map[ledger.ItemID]book.Trade) (notes []book.Note, _ error) {
	if len(moved) == 0 {
		return nil, nil
	}
	said, saidErr := book.SupplierSaid.All(s.book)
	states, statesErr := book.SupplierState.All(s.book)
	splits, err := s.book.Splits()
	lots := map[ledger.ItemID]bool{}
	for _, p := range moved {
		lots[p.Item] = true
	}
	isMoved := func(subject string) bool {
		place, err := records.ParsePartPlace(subject)
		isOfLot := slices.ContainsFunc(splits.Of(place.Item), func(split book.Split) bool { return lots[split.From] })
		return err == nil && (lots[place.Item] || isOfLot)
	}
	for subject, remark := range said {
		if remark == book.SaidUnknown && isMoved(subject) {
			notes = append(notes, book.SupplierSaid.Deletion(subject))
		}
	}
	for subject := range states {
		if isMoved(subject) {
			notes = append(notes, book.SupplierState.Deletion(subject))
		}
	}
	return notes, cmp.Or(saidErr, statesErr, err)
}
