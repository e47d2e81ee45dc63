package origin

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// legalForms end the names of companies.
var legalForms = strings.Fields("inc incorporated llc llp lp ltd limited co company corp corporation plc gmbh ag nv bv bvba sa srl spa pvt pte and")

// businessKey is parse.Key without a leading "the" and the legal form.
func businessKey(name string) string {
	all := parse.Words(strings.ReplaceAll(name, ".", ""))
	for len(all) > 1 && slices.Contains(legalForms, all[len(all)-1]) {
		all = all[:len(all)-1]
	}
	if len(all) > 1 && all[0] == "the" {
		all = all[1:]
	}
	return strings.Join(all, "")
}

// MayBeSame reports whether two names differ at most in spelling and legal form.
func MayBeSame(a, b string) bool { return businessKey(a) == businessKey(b) }

// Namesake is a supplier's name that may be another spelling of the one with more purchases.
type Namesake struct {
	Name string `json:"name"`
	Of   string `json:"of"`
}

// Namesakes returns those among the suppliers that are no members. SetBought merges them.
func (s *Purchases) Namesakes() (all []Namesake, _ error) {
	sellers, err := s.book.Counterparts(book.Suppliers)
	if err != nil {
		return nil, err
	}
	groups := map[string][]string{}
	for _, seller := range sellers {
		groups[businessKey(seller.Name)] = words.AppendOnce(groups[businessKey(seller.Name)], parse.Key(seller.Name))
	}
	purchases, _, err := s.purchasesFrom(func(name string) bool { return len(groups[businessKey(name)]) > 1 })
	counts, shown := map[string]int{}, map[string]string{}
	for item, p := range purchases {
		if key := parse.Key(p.Name); p.Item == item && !p.WithMember() {
			counts[key], shown[key] = counts[key]+1, max(shown[key], p.Name)
		}
	}
	for _, group := range groups {
		slices.SortFunc(group, func(a, b string) int { return cmp.Or(counts[b]-counts[a], strings.Compare(a, b)) })
		for _, key := range group[1:] {
			if counts[key] > 0 {
				all = append(all, Namesake{shown[key], shown[group[0]]})
			}
		}
	}
	slices.SortFunc(all, func(a, b Namesake) int { return strings.Compare(a.Name, b.Name) })
	return all, err
}

// mergeNotes returns the notes that give a supplier the requests, address and standing answers of its other spellings.
func (s *Purchases) mergeNotes(replaced []string, supplier string) (notes []book.Note, _ error) {
	replaced = slices.DeleteFunc(replaced, func(name string) bool { return equalNames(name, supplier) || !MayBeSame(name, supplier) })
	if len(replaced) == 0 || supplier == "" {
		return nil, nil
	}
	requests, requestsErr := requestNote.All(s.book)
	standing, standingErr := s.standingAnswers()
	emails, err := emailNote.All(s.book)
	for _, name := range replaced {
		for id, r := range requests {
			if equalNames(r.Supplier, name) {
				r.Supplier = supplier
				notes = append(notes, requestNote.Note(id, r))
			}
		}
		for key, a := range standing {
			if _, has := standing[standingKey(supplier, a.Material)]; equalNames(a.Supplier, name) && !has {
				a.Supplier = supplier
				notes = append(notes, StandingAnswerNote.Deletion(key),
					StandingAnswerNote.Note(standingKey(supplier, a.Material), a))
			}
		}
		if address := emails[book.SupplierID(name)].Address; address != "" && emails[book.SupplierID(supplier)].Address == "" {
			notes = append(notes, EmailNote(supplier, address))
		}
	}
	return notes, cmp.Or(requestsErr, standingErr, err)
}

// Purchased is an item that the business registered, with the supplier's numbers for it.
type Purchased struct {
	*book.Row
	Supplier, Invoice, SupplierStock string
}

// PurchasedFrom returns the goods from a business that is no member, under any of its spellings, in the order of the ledger.
func (s *Purchases) PurchasedFrom(supplier string) (all []Purchased, _ error) {
	trades, err := s.book.TradesWith(book.Suppliers, func(seller book.Counterpart) bool {
		return seller.Partner == ledger.PartyID{} && MayBeSame(seller.Name, supplier)
	})
	items := book.ItemsOf(trades)
	rows, rowsErr := s.book.RowsByID(items)
	numbers, numbersErr := s.book.SupplierNumbers(items)
	for _, p := range trades {
		row := rows[p.Item]
		if row != nil && row.View.GetRegistration() != nil && row.View.Status != custodyv1.ItemStatus_ITEM_STATUS_VOID && !isTradeIn(row) {
			all = append(all, Purchased{row, words.OneLine(p.Name), words.OneLine(p.Invoice), words.OneLine(numbers.Of(p.Item, p))})
		}
	}
	return all, cmp.Or(err, rowsErr, numbersErr)
}
