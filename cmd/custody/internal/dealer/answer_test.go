package dealer

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// All goods and names are made up.
const (
	castings     = "Example Castings"
	unknownMelee = "material=diamond nature=natural stage=polished count=8 mass=1ct"
)

var letter = book.File{Name: "letter.txt", Data: []byte("A made-up letter from Example Castings.")}

// buyRings registers rings of gold and diamonds as PREFIX-1 and so on.
func (s *Service) buyRings(supplier, prefix string, count int) (items []ledger.ItemID) {
	ctx := context.Background()
	var plans []*Plan
	for n := range count {
		r := must(ParseRegistration(stocklist.Fields{"is": "form=piece", "acquired": "produced"}, "gold 18k 4g", unknownMelee))
		r.Label.Stock = fmt.Sprintf("%s-%d", prefix, n+1)
		plans = append(plans, must(s.PlanRegistration(ctx, r)))
	}
	for _, result := range must(s.commit(ctx, "", plans...)) {
		items = append(items, result.Item)
	}
	must(0, s.fresh().SetBought(items, Bought{Supplier: supplier, Invoice: "4411"}))
	return items
}

// requestTable is a supplier's table, with the header first. Rows of diamonds come before those of gold.
type requestTable [][]string

func (s *Service) ask(supplier string) (table requestTable) {
	q := must(s.PlanInquiry(must(s.fresh().GapsOf(supplier)), ""))
	must(0, s.KeepInquiries(q))
	for row := range must(sheet.Read(q.Workbook, sheet.Format{}, nil))[0].Rows {
		if len(row.Cells) > 1 {
			table = append(table, slices.Clone(row.Cells))
		}
	}
	return table
}

func (r requestTable) set(row int, header, text string) requestTable {
	r[row][slices.Index(r[0], header)] = text
	return r
}

func (s *Service) planTable(r requestTable) (*Answer, error) {
	var columns []sheet.Column
	for _, header := range r[0] {
		columns = append(columns, sheet.Column{Header: header})
	}
	var content bytes.Buffer
	must(0, sheet.Write(&content, sheet.Format{}, columns, r[1:]))
	return s.fresh().PlanReturned(must(ReadReturned(book.File{Name: "answer.csv", Data: content.Bytes()})))
}

func (s *Service) record(a *Answer, err error) *Answer {
	return must(a, s.CommitAnswer(context.Background(), must(a, err), false))
}

func (s *Service) gapsCount() (count int) {
	for _, g := range must(s.fresh().Gaps("")) {
		count += len(g.Gaps)
	}
	return count
}

func newShop(t *testing.T) (market, *Service) {
	m := newMarket(t, ledgertest.OnVersion3)
	return m, m.open(m.Dealer())
}

func TestLargeAnswerIsRecordedOnceInGroups(t *testing.T) {
	t.Parallel()
	_, s := newShop(t)
	const count = 200
	items := s.buyRings(castings, "R", count)
	table := s.ask(castings).set(1, "Country of mining", "Botswana").set(count+2, "Source", "recycled").set(2, "Source", "unknown")
	answers := []*Answer{must(s.planTable(table)), must(s.planTable(table))}
	commits := 0
	s.afterStep = func(step string) {
		if step == "signed" {
			commits++
		}
	}
	var importers sync.WaitGroup
	for _, a := range answers {
		importers.Go(func() { s.record(a, nil) })
	}
	importers.Wait()
	if recorded := answers[0].Recorded + answers[1].Recorded; recorded != 2*count-1 || commits != 2 || s.gapsCount() != 1 {
		t.Errorf("%d recorded in %d commits, %d gaps left", recorded, commits, s.gapsCount())
	}
	file := must(s.Files.List(items[1]))[0]
	for entry, err := range s.Client.History(t.Context(), items[1], client.Linearizable) {
		body, ok := must(entry, err).Event.Body.(*custodyv1.Attest)
		if _, hidden := entry.Event.Commitment(custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_ISSUER); ok &&
			(!hidden || strings.Contains(body.String(), "Castings") || fmt.Sprintf("%x", body.DocumentSha256) != file.SHA256) {
			t.Errorf("filed as %v", body)
		}
	}
}

func TestLongestAnswersFitAGroup(t *testing.T) {
	t.Parallel()
	_, s := newShop(t)
	s.buyRings(castings, "R", answerBatch)
	name := strings.Repeat("n", ledger.StringBytesMax)
	countries := slices.DeleteFunc(slices.Clone(ledger.Countries()), func(code string) bool {
		_, err := inquiry.Reply{Countries: code}.Parse()
		return err != nil
	})
	reply := inquiry.Reply{Countries: strings.Join(countries[:ledger.CountriesMax], "/"), Producer: name, Refiner: name, RefinerID: "CID000000"}
	if a := s.record(s.PlanTypedAnswer(TypedAnswer{Supplier: castings, Material: "gold", Reply: reply, File: letter})); a.Recorded != answerBatch {
		t.Errorf("%d recorded", a.Recorded)
	}
}

func TestRequestShowsOnlyTheSuppliersGoods(t *testing.T) {
	t.Parallel()
	_, s := newShop(t)
	items := s.buyRings(castings, "R", 1)
	s.buyRings("Example Rival", "X", 1)
	must(0, s.Book.SetNote(book.SupplierStock, items[0].String(), "EC-77"))
	if text := fmt.Sprint(s.ask("example cast")); strings.Contains(text, "X-1") || !strings.Contains(text, "EC-77") {
		t.Error(text)
	}
	if open := must(s.Unanswered()); len(open) != 1 || open[0].Supplier != castings {
		t.Errorf("unanswered: %v", open)
	}
}

func TestBadRowsSignNothingWrong(t *testing.T) {
	t.Parallel()
	m, s := newShop(t)
	s.buyRings(castings, "R", 2)
	const country, reference = "Country of mining", "Request row"
	for want, spoil := range map[string]func(requestTable) requestTable{
		"is no country":      func(r requestTable) requestTable { return r.set(2, country, "Atlantis") },
		"has no refiner":     func(r requestTable) requestTable { return r.set(2, "Refiner", "Example Refinery") },
		"cannot be recorded": func(r requestTable) requestTable { return r.set(2, "Mining company", "Пример") },
		"names other goods":  func(r requestTable) requestTable { return r.set(2, country, "Russia").set(2, "Our number", "R-2") },
		"answered twice": func(r requestTable) requestTable {
			return append(r.set(2, country, "Russia"), slices.Clone(r[2])).set(len(r), country, "Canada")
		},
		"not a row of your request": func(r requestTable) requestTable {
			return r.set(2, country, "Russia").set(2, reference, r[2][slices.Index(r[0], reference)]+"00")
		},
	} {
		a := must(s.planTable(spoil(s.ask(castings).set(1, country, "Botswana"))))
		if err := s.CommitAnswer(t.Context(), a, false); fault.CodeOf(err) != AnswerHasErrors || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", want, err)
		}
		// Even if errors are skipped, R-1 must not take the answer of its invoice.
		if slices.ContainsFunc(a.Changes, func(st *Statement) bool { return st.Stock == "R-1" }) {
			t.Errorf("%s: would record %v", want, a.ChangeGroups())
		}
	}
	table := s.ask(castings).set(1, country, "Botswana")
	if _, err := m.open(m.Dealer()).planTable(table); fault.CodeOf(err) != ForeignAnswer {
		t.Errorf("another shop: %v", err)
	}
	if _, err := m.restartEmpty(s).planTable(table); fault.CodeOf(err) != UnknownRequest {
		t.Errorf("another computer: %v", err)
	}
	if s.gapsCount() != 4 {
		t.Errorf("%d gaps are left of 4", s.gapsCount())
	}
}

// restartEmpty returns the same business on another computer.
func (m market) restartEmpty(s *Service) *Service { return m.open(must(s.Signer()).Author) }

func TestRowsAddToOrDepartFromTheirInvoice(t *testing.T) {
	t.Parallel()
	_, s := newShop(t)
	s.buyRings(castings, "R", 3)
	table := s.ask(castings).set(5, "Source", "recycled").set(6, "Refiner", "Example Refinery").set(7, "Remarks", "not this one")
	const want = "[gold in 1 item (R-1): recycled, refiner Example Refinery gold in 1 item (R-3): recycled]"
	if a := must(s.planTable(table)); fmt.Sprint(a.ChangeGroups()) != want || len(a.Remarks) != 1 || a.Open != 4 {
		t.Errorf("%v; %s; remarks %q", a.ChangeGroups(), a.Counts(), a.Remarks)
	}
}

func TestSetStonesAndWithdrawnAnswers(t *testing.T) {
	t.Parallel()
	_, s := newShop(t)
	ruby := s.do(s.planGoods("material=gem species=ruby nature=natural stage=polished mass=1ct"))
	must(0, s.fresh().SetBought([]ledger.ItemID{ruby.Item}, Bought{Supplier: "Example Gems"}))
	ring := s.setInPiece(ruby, unweighedGold)
	if gaps := must(s.fresh().Gaps("")); len(gaps) != 2 || gaps[0].Gaps[0].Part != ruby.Item || gaps[1].Supplier != "" {
		t.Fatalf("gaps %+v", gaps)
	}
	s.record(s.planTable(s.ask("Example Gems").set(2, "Country of mining", "Mozambique")))
	if s.gapsCount() != 1 {
		t.Errorf("%d gaps, want only the gold", s.gapsCount())
	}
	filed := s.filingsAbout(t.Context(), must(s.fetch(t.Context(), ring.Item, nil, 0)))[0]
	withdrawal := DocumentWithdrawal{Attestation: filed.ID, Reason: custodyv1.AttestWithdrawReason(1)}
	s.do(s.PlanDocumentWithdrawal(t.Context(), ring, withdrawal))
	if s.gapsCount() != 2 {
		t.Errorf("%d gaps after the withdrawal, want 2", s.gapsCount())
	}
}

func TestWhatIsWithheld(t *testing.T) {
	t.Parallel()
	_, s := newShop(t)
	s.buyRings(castings, "R", 1)
	table := s.ask(castings).set(1, "Source", "laboratory-grown").set(3, "Source", "recycled").set(3, "Refiner", castings+" Ltd")
	a := s.record(s.planTable(table))
	if len(a.Withheld) != 2 || a.Withheld[0].Code != SaysGrown || a.Withheld[1].Code != SaysOwnName || a.Changes[0].Origin != "recycled" {
		t.Errorf("withheld %v, recorded %v", a.WithheldGroups(), a.ChangeGroups())
	}
	if a := must(s.planTable(table.set(3, "Source", "").set(3, "Country of mining", "Peru"))); len(a.Changes) > 0 || a.Withheld[1].Code != SaysContrary {
		t.Errorf("another answer would record %v", a.ChangeGroups())
	}
	general := TypedAnswer{Supplier: castings, Material: "diamonds", Reply: inquiry.Reply{Countries: "Canada"}, File: letter}
	if a := must(s.PlanTypedAnswer(general)); len(a.Changes) > 0 {
		t.Errorf("a general answer covers stones that were called laboratory-grown: %v", a.ChangeGroups())
	}
}

func TestStandingAnswerCoversOnlyLaterPurchases(t *testing.T) {
	t.Parallel()
	_, s := newShop(t)
	earlier := s.buyRings(castings, "R", 2)
	typed := TypedAnswer{Supplier: castings, Material: "gold", Items: earlier[:1], Reply: inquiry.Reply{Source: "recycled"}, File: letter, Standing: true}
	s.record(s.PlanTypedAnswer(typed))
	later := s.buyRings(castings, "S", 2)
	must(0, s.SetBought(later[1:], Bought{Day: "2001-02-03"}))
	if s.gapsCount() != 7 || must(s.Proposals())[0].Proposed() != 1 {
		t.Errorf("%d gaps, proposals %v", s.gapsCount(), must(s.Proposals()))
	}
	if a := s.record(s.PlanStanding(castings)); a.Recorded != 1 || a.Changes[0].Item != later[0] {
		t.Errorf("recorded %v", a.ChangeGroups())
	}
}

func TestSuppliersAreMergedAndForgotten(t *testing.T) {
	t.Parallel()
	m, s := newShop(t)
	items := s.buyRings(castings, "R", 1)
	must(0, s.SetBought(items, Bought{Day: "2001-02-03", Files: []book.File{letter}}))
	table := s.ask(castings).set(1, "Country of mining", "Canada").set(1, "Also for later deliveries", "yes")
	secret := book.Shared(make([]byte, 32))
	merge := func(from, to *Service) {
		var copied bytes.Buffer
		must(0, from.Book.WriteCopy(&copied, secret))
		must(0, to.Book.Restore(&copied, secret))
	}
	other := m.restartEmpty(s)
	merge(s, other)
	other.record(other.planTable(table))
	merge(other, s)
	purchase := must(s.Book.Trades(book.Purchases))[0]
	if purchase.Name != castings || format.ISODay(purchase.At) != "2001-02-03" || len(must(s.Files.List(items[0]))) != 2 || s.gapsCount() != 1 {
		t.Errorf("after the merge: %+v, files %v", purchase, must(s.Files.List(items[0])))
	}

	must(0, s.Book.Forget(must(s.Book.Mentions(castings))))
	merge(other, s)
	merge(s, other)
	for _, computer := range []*Service{s, other} {
		if left := must(computer.Book.Mentions(castings)); len(left) > 0 || bytes.Contains(must(os.ReadFile(computer.Book.Path)), []byte(castings)) {
			t.Errorf("the name is still in the book: %v", left)
		}
	}
}

func BenchmarkGaps(b *testing.B) {
	m := newMarket(b, ledgertest.OnVersion3)
	s := m.open(m.Dealer())
	for n := range 10 {
		s.buyRings(fmt.Sprint("Example ", n), fmt.Sprint("R", n), 500)
	}
	for b.Loop() {
		must(s.Gaps(""))
	}
}
