package features

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file tests what a later import does after the shop has changed an answer.

func TestLaterAnswerAboutAColumnIsADifference(t *testing.T) {
	s := newStore(t)
	const list = "SKU,Name,Metal,Stone,Carat,Origin\nO-1,Ruby ring,14K gold,Natural ruby,1.0,Mozambique\n"
	answered := func(key, value string) *stockimport.Import {
		i := s.plan(list)
		Must(0, i.Apply(readout.Remedy{Key: key, Value: value}))
		return Must(i, s.Intake.PlanImport(t.Context(), i, stockimport.ImportOptions{}))
	}
	s.imports(list)
	WantEqual(t, "the same answers", s.differences(list), "")
	WantEqual(t, "a treatment for the new rows of a list", len(answered(dialog.KeyListTreatment, "heated").Plan.Changed), 0)
	WantEqual(t, "an answer about a cell that the row lacks", len(answered("origin:Ceylon", "Sri Lanka").Plan.Changed), 0)
	changed := answered(dialog.KeyOrigin, "mined").Plan.Changed
	WantEqual(t, "changed rows", len(changed), 1)
	WantEqual(t, "a correction is offered", slices.Contains(changed[0].Choices, stockimport.Correction), true)
}

func TestLaterAnswerWithdrawsAClaim(t *testing.T) {
	suitetest.NeedLong(t)
	const list = "SKU,Name,Metal,Stone,Carat,Origin,Treatment,Qty\nC-1,Ruby ring,14K gold,Natural ruby,1.0,Mozambique,None,20\n"
	for value, withdrawal := range map[string]readout.Remedy{
		"2.origin":     {Key: dialog.KeyOrigin, Value: "made-in"},
		"2.treatments": {Key: "treatment:None", Value: "unknown"},
	} {
		t.Run(value, func(t *testing.T) {
			s := newStore(t, ledgertest.OnVersion5)
			imports := func(remedies []readout.Remedy, choices ...stockimport.Choice) (changed int) {
				i := s.plan(list)
				for _, remedy := range remedies {
					Must(0, i.Apply(remedy))
				}
				Must(0, s.Intake.PlanImport(t.Context(), i, stockimport.ImportOptions{}))
				i.Plan.ChooseForAll(choices...)
				Must(s.Intake.PlanCorrections(t.Context(), i))
				Must(s.Intake.CommitImport(t.Context(), i, stockimport.ImportOptions{}))
				s.Fresh()
				return len(i.Plan.Changed)
			}
			recorded := func() string { return typedgoods.ValuesOf(s.item("C-1").Raw().Goods)[value] }
			claims := []readout.Remedy{{Key: dialog.KeyOrigin, Value: "mined"}, {Key: "treatment:None", Value: "untreated"}}
			imports(claims)
			WantEqual(t, "the claim is recorded", recorded() != "", true)
			s.order(1, 3)

			later := append(claims, withdrawal)
			WantEqual(t, "changed rows, left as they are", imports(later), 1)
			WantEqual(t, "changed rows, corrected", imports(later, stockimport.Correction), 1)
			WantEqual(t, "the claim afterward", recorded(), "")
			correction := Must(s.Undo.Recent(1))[0].ID
			WantEqual(t, "changed rows afterward", imports(later), 0)

			undone := Must(s.Undo.Plan(t.Context(), correction))
			Must(0, cmp.Or(s.Undo.Commit(t.Context(), undone, true), undone.Err()))
			s.Fresh()
			WantEqual(t, "the claim is back after an undo", recorded() != "", true)
			WantEqual(t, "changed rows after an undo", imports(later, stockimport.Correction), 1)
			WantEqual(t, "the claim after a second correction", recorded(), "")
		})
	}
}

// importsWith imports a list with some answers, takes every usual correction, and returns the plan's import.
func (s store) importsWith(list string, answers dialog.Answers) *stockimport.Import {
	i := s.planWith(list, answers)
	i.Plan.ChooseForAll(stockimport.Correction)
	Must(s.Intake.PlanCorrections(s.t.Context(), i))
	Must(s.Intake.CommitImport(s.t.Context(), i, stockimport.ImportOptions{}))
	s.Fresh()
	return i
}

// correctsEachRow takes every correction that is offered, as naming each row does.
func (s store) correctsEachRow(list string, answers dialog.Answers) {
	i := s.planWith(list, answers)
	for _, c := range i.Plan.Choosable() {
		c.Choose(stockimport.Correction)
	}
	Must(s.Intake.PlanCorrections(s.t.Context(), i))
	Must(s.Intake.CommitImport(s.t.Context(), i, stockimport.ImportOptions{}))
}

// forgetAnswers makes the book's listings what release 0.6.0 wrote.
func (s store) forgetAnswers() {
	listings := book.Bind[map[string]any](book.ListedRow)
	for key, listing := range Must(listings.All(s.Book)) {
		delete(listing, "read")
		Must(0, listings.Set(s.Book, key, listing))
	}
}

func rowsThatKeepAClaim(i *stockimport.Import) (numbers string) {
	for _, w := range i.List.Preview.Warnings {
		for _, example := range w.Examples {
			if w.Code == stockimport.ClaimKept {
				numbers += example.Found
			}
		}
	}
	return numbers
}

// A claim that the shop's answers no longer support is never passed over in silence.
func TestImportNamesTheClaimsThatItKeeps(t *testing.T) {
	suitetest.NeedLong(t)
	const (
		stones = "SKU,Stone,Carat,Origin,Treatment\nC-1,Natural ruby,1.0,SL,None\nC-2,Natural ruby,1.5,Kenya,Heated\n"
		rings  = "SKU,Name,Metal,Stone,Carat,Origin,Treatment\nC-1,Ruby ring,14K gold,Natural ruby,1.0,Mozambique,None\nC-2,Band,14K gold,,,,\n"
	)
	claims := dialog.Answers{"origin:SL": "Sri Lanka", dialog.KeyOrigin: "mined", "treatment:None": "untreated"}
	for name, c := range map[string]struct{ list, key, answer, want string }{
		"a stone's origin":          {stones, "origin:SL", "unknown", "C-1"},
		"a stone's treatment":       {stones, "treatment:None", "unknown", "C-1"},
		"a column that is a note":   {stones, "column:origin", "note", "C-1C-2"},
		"an ignored column":         {stones, "column:treatment", dialog.LeftOut, "C-1C-2"},
		"an older ring's origin":    {rings, dialog.KeyOrigin, "made-in", "C-1"},
		"an older ring's treatment": {rings, "treatment:None", "unknown", "C-1"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStore(t, ledgertest.OnVersion5)
			s.importsWith(c.list, claims)
			WantEqual(t, "warned of with the same answers", rowsThatKeepAClaim(s.importsWith(c.list, claims)), "")
			s.forgetAnswers()
			registered := typedgoods.ValuesOf(s.item("C-1").Raw().Goods)

			later := maps.Clone(claims)
			later[c.key] = c.answer
			for range 2 {
				WantEqual(t, "warned of", rowsThatKeepAClaim(s.importsWith(c.list, later)), c.want)
			}
			recorded := typedgoods.ValuesOf(s.item("C-1").Raw().Goods)
			for _, name := range []string{"origin", "treatments", "2.origin", "2.treatments"} {
				WantEqual(t, name, recorded[name], registered[name])
			}
		})
	}
}

func TestEmptyCellKeepsAClaimWithoutWarning(t *testing.T) {
	s := newStore(t, ledgertest.OnVersion5)
	const list = "SKU,Stone,Carat,Origin\nC-1,Natural ruby,1.0,%s\nC-2,Natural ruby,1.5,Kenya\n"
	s.importsWith(fmt.Sprintf(list, "Kenya"), nil)
	WantEqual(t, "warned of", rowsThatKeepAClaim(s.importsWith(fmt.Sprintf(list, ""), nil)), "")
}

func TestRecordFollowsTheLatestAnswer(t *testing.T) {
	suitetest.NeedLong(t)
	const list = "SKU,Name,Metal,Stone,Carat,Origin\nC-1,Ruby ring,14K gold,Natural ruby,1.0,Mozambique\n"
	want := map[string][2]string{"mined": {"Mozambique", ""}, "made-in": {"", "Mozambique"}, "unknown": {}}
	for _, answers := range []string{
		"mined made-in mined", "made-in mined made-in unknown", "made-in unknown made-in", "mined mined unknown unknown mined",
		// Release 0.6.0 made the first import of these. A claim of its own can go once a later import has seen that claim.
		"0.6.0 unknown mined unknown", "0.6.0 mined mined made-in", "0.6.0 made-in made-in mined made-in",
	} {
		t.Run(answers, func(t *testing.T) {
			s := newStore(t, ledgertest.OnVersion5)
			answers, isOld := strings.CutPrefix(answers, "0.6.0 ")
			for n, answer := range strings.Fields(answers) {
				i := s.importsWith(list, dialog.Answers{dialog.KeyOrigin: answer})
				if n == 0 && isOld {
					s.forgetAnswers()
				}
				values := typedgoods.ValuesOf(s.item("C-1").Raw().Goods)
				WantEqual(t, fmt.Sprint("mined and made in, after import ", n+1), [2]string{values["2.origin"], values["customs-origin"]}, want[answer])
				WantEqual(t, "warned of", rowsThatKeepAClaim(i), "")
			}
		})
	}
}

func TestAnswersDoNotUndoAFixByHand(t *testing.T) {
	suitetest.NeedLong(t)
	const list = "SKU,Name,Metal,Stone,Carat,Origin,Treatment\nC-1,Ruby ring,14K gold,Ruby,1.0,SL,None\n"
	first := dialog.Answers{dialog.KeyOrigin: "mined", "origin:SL": "Sri Lanka", "treatment:None": "untreated"}
	for name, c := range map[string]struct {
		fixed, key, answer string
		want               string // the origins of gold and ruby, and the ruby's treatment
	}{
		"the same answers":      {"2.origin", "origin:SL", "Sri Lanka", "/Kenya/untreated"},
		"another country":       {"2.origin", "origin:SL", "Sierra Leone", "/Kenya/untreated"},
		"no origin":             {"2.origin", dialog.KeyOrigin, "unknown", "/Kenya/untreated"},
		"another claim":         {"2.origin", "treatment:None", "unknown", "/Kenya/"},
		"another material":      {"1.origin", dialog.KeyOrigin, "unknown", "Kenya//untreated"},
		"stones that are grown": {"2.origin", dialog.KeyNature, "laboratory-grown", "//"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStore(t, ledgertest.OnVersion5)
			s.importsWith(list, first)
			Must(fix(s.Shop, stock.Target{Item: s.item("C-1").ID}, registry.Fix{Values: typedgoods.Values{c.fixed: "Kenya"}}))
			later := maps.Clone(first)
			later[c.key] = c.answer
			for n := range 2 {
				i := s.importsWith(list, later)
				values := typedgoods.ValuesOf(s.item("C-1").Raw().Goods)
				WantEqual(t, "the record", values["1.origin"]+"/"+values["2.origin"]+"/"+values["2.treatments"], c.want)
				WantEqual(t, "warned of", rowsThatKeepAClaim(i), "")
				if n == 0 && !strings.Contains(c.want, "Kenya") {
					isOfKenya := func(d stockimport.Difference) bool { return d.Was == "Kenya" && !d.Fixed }
					WantEqual(t, "the loss is shown", slices.ContainsFunc(i.Plan.Changed[0].Differences, isOfKenya), true)
				}
			}
		})
	}
}

func TestImportSaysThatItWouldReplaceAFixOfAStone(t *testing.T) {
	s := newStore(t, ledgertest.OnVersion5)
	const list = "SKU,Stone,Carat,Origin\nC-1,Natural ruby,1.0,SL\nC-2,Natural ruby,1.5,SL\n"
	s.importsWith(list, dialog.Answers{"origin:SL": "Sri Lanka"})
	Must(fix(s.Shop, stock.Target{Item: s.item("C-1").ID}, registry.Fix{Values: typedgoods.Values{"origin": "Kenya"}}))
	i := s.planWith(list, dialog.Answers{"origin:SL": "Sierra Leone"})
	changed, warning := i.Plan.Changed, i.List.Preview.Warnings[0]
	WantEqual(t, "the warning", fmt.Sprint(warning.Code, " ", warning.Count), "replaces-fix 1")
	WantEqual(t, "changed rows", len(changed), 2)
	for _, c := range changed {
		WantEqual(t, c.Stock, c.Differences[0].ReplacesFix, c.Stock == "C-1")
	}
}

func TestLaterAnswerFindsTheDeliveryOfItsRow(t *testing.T) {
	suitetest.NeedLong(t)
	const list = "SKU,Name,Metal,Stone,Carat,Origin,Qty,Supplier,Invoice\nC-1,Ruby ring,14K gold,Natural ruby,1.0,%s,%d,North,%s\n"
	for _, second := range []string{"", "Tanzania", "India"} {
		t.Run(second, func(t *testing.T) {
			s := newStore(t, ledgertest.OnVersion5)
			mined, first := dialog.Answers{dialog.KeyOrigin: "mined"}, fmt.Sprintf(list, "India", 200, "200")
			s.importsWith(first, mined)
			older := s.item("C-1").ID
			reorder := s.planWith(fmt.Sprintf(list, second, 100, "201"), mined)
			reorder.Plan.ChooseForAll(stockimport.Addition)
			WantEqual(t, "deliveries", Must(s.Intake.CommitImport(t.Context(), reorder, stockimport.ImportOptions{})).Delivered, 1)

			i := s.importsWith(first, dialog.Answers{dialog.KeyOrigin: "unknown"})
			WantEqual(t, "the older delivery's origin", typedgoods.ValuesOf(Must(s.Stock.Item(older)).Raw().Goods)["2.origin"], "")
			WantEqual(t, "the reorder keeps the same claim", rowsThatKeepAClaim(i) != "", second == "India")
		})
	}
}

// sellsToMember sells some pieces of C-1 to a new member, who accepts them.
func (s store) sellsToMember(count uint32) {
	buyer := s.m.Trader("North Gems")
	line := shipping.LineRequest{Item: s.item("C-1").ID, Part: &custodyv1.Portion{Count: count}, Price: money.Stored("9 USD")}
	accepted := shipping.ShipmentAnswer{Shipment: s.Ship(shipping.SaleShipment, buyer, line), Accept: []ledger.ItemID{line.Item}}
	buyer.CarryOut(buyer.Fresh().Receiving.PlanAnswer(s.t.Context(), accepted))
}

func TestFixReachesSoldPiecesAfterAnImportsCorrection(t *testing.T) {
	suitetest.NeedLong(t)
	const list = "SKU,Name,Metal,Stone,Carat,Origin,Qty\nC-1,Ruby ring,14K gold,Natural ruby,1.0,Mozambique,20\n"
	// The command repeats the values. The page sends none, and its box for the sold pieces may be empty or missing.
	for name, c := range map[string]struct {
		customers int
		hasMember bool
		fix       registry.Fix
	}{
		"command, both":      {2, true, registry.Fix{Values: typedgoods.Values{"2.origin": ""}, Sold: true}},
		"command, customers": {2, false, registry.Fix{Values: typedgoods.Values{"2.origin": ""}, Sold: true}},
		"page, both":         {1, true, registry.Fix{Values: typedgoods.Values{}, Sold: true}},
		"page, customer":     {1, false, registry.Fix{Values: typedgoods.Values{}, Sold: true}},
		"page, both, no box": {1, true, registry.Fix{Values: typedgoods.Values{}}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStore(t, ledgertest.OnVersion5)
			s.importsWith(list, dialog.Answers{dialog.KeyOrigin: "mined"})
			for n := range c.customers {
				s.order(n+1, 3)
			}
			if c.hasMember {
				s.sellsToMember(2)
			}
			WantEqual(t, "warned of", rowsThatKeepAClaim(s.importsWith(list, dialog.Answers{dialog.KeyOrigin: "unknown"})), "C-1")

			lot := stock.Target{Item: s.item("C-1").ID}
			Must(s.Outbox.Execute(t.Context(), outbox.Operation{
				Plan: func() (*planning.Batch, error) { return s.Proposals.PlanFix(t.Context(), lot, c.fix) }, Decide: outbox.AcceptAll,
			}))
			pieces := Must(s.Fresh().Registry.LotOf(lot.Item)).WithCustomers
			WantEqual(t, "the customers' pieces", len(pieces), 3*c.customers)
			for _, piece := range pieces {
				WantEqual(t, piece.Label, typedgoods.ValuesOf(piece.Raw().Goods)["2.origin"], "")
			}
			WantEqual(t, "proposals", len(Must(s.Unrecorded.ProposalsBySale())) > 0, c.hasMember)
			_, err := s.Proposals.PlanFix(t.Context(), lot, c.fix)
			WantEqual(t, "the same fix again", fault.CodeOf(err), registry.NothingToFix)
		})
	}
}

func TestCorrectionOfAPieceKeepsAFixedWeight(t *testing.T) {
	s := newStore(t, ledgertest.OnVersion5)
	const list = "SKU,Name,Metal,Gross Wt (g),Stone,Carat,Origin\nC-1,Ring,14K gold,3,Natural ruby,1.0,%s\n"
	answers := dialog.Answers{dialog.KeyOrigin: "mined"}
	s.importsWith(fmt.Sprintf(list, "Kenya"), answers)
	Must(fix(s.Shop, stock.Target{Item: s.item("C-1").ID}, registry.Fix{Values: typedgoods.Values{"2.weight": "0.5 ct"}}))
	want := typedgoods.ValuesOf(s.item("C-1").Raw().Goods)
	want["2.origin"] = "Zambia"

	for range 3 {
		s.correctsEachRow(fmt.Sprintf(list, "Zambia"), answers)
	}
	for name, got := range typedgoods.ValuesOf(s.item("C-1").Raw().Goods) {
		WantEqual(t, name, got, want[name])
	}
}

func TestImportNamesSoldPiecesOfAnotherNature(t *testing.T) {
	s := newStore(t, ledgertest.OnVersion5)
	const list = "SKU,Name,Metal,Stone,Carat,Qty\nC-1,Ring,14K gold,Diamond,1.0,20\n"
	s.importsWith(list, nil)
	s.order(1, 3)
	for range 2 {
		WantEqual(t, "warned of", rowsThatKeepAClaim(s.importsWith(list, dialog.Answers{dialog.KeyNature: "laboratory-grown"})), "C-1")
	}
}

func TestInvoiceCountsThePiecesThatMembersTook(t *testing.T) {
	suitetest.NeedLong(t)
	for name, weights := range map[string]string{"weighed": "3,1.0", "only the stone": ",1.0", "not weighed": ","} {
		t.Run(name, func(t *testing.T) {
			s := newStore(t, ledgertest.OnVersion5)
			list := "SKU,Name,Metal,Stone,Gross Wt (g),Carat,Supplier,Invoice,Qty\nC-1,Ring,14K gold,Natural ruby," + weights + ",North,77,"
			s.importsWith(list+"250", nil)
			s.sellsToMember(30)
			// Nothing has synced the book since the member accepted.
			file := Must(stocklist.Open("made-up.csv", []byte(list+"260"), nil))
			answers := dialog.Answers{dialog.KeyConfirm: "all", dialog.KeyQuantity: "each", dialog.KeyNature: "natural"}
			i := Must(stockimport.ReadImport(s.Book, stockimport.ImportRequest{File: file, Answers: answers, Attended: true}))
			Must(0, s.Intake.PlanImport(t.Context(), i, stockimport.ImportOptions{}))
			corrected := i.Plan.Changed[0]
			WantEqual(t, "invoiced and further pieces", [2]uint32{corrected.Invoiced, corrected.Surplus}, [2]uint32{250, 10})
		})
	}
}

func TestCorrectedInvoiceCountsOnce(t *testing.T) {
	suitetest.NeedLong(t)
	for _, weight := range []string{"3", ""} {
		for _, buyer := range []string{"nobody", "a customer", "a member"} {
			for _, corrected := range []uint32{25, 18} {
				t.Run(fmt.Sprintf("%q g, %s, %d", weight, buyer, corrected), func(t *testing.T) {
					s := newStore(t, ledgertest.OnVersion5)
					list := "SKU,Name,Metal,Gross Wt (g),Supplier,Invoice,Qty\nC-1,Ring,14K gold," + weight + ",North,77,"
					s.importsWith(list+"20", nil)
					left := corrected - 4
					switch buyer {
					case "a customer":
						s.order(1, 4)
					case "a member":
						s.sellsToMember(4)
					default:
						left = corrected
					}
					for n := range 4 {
						s.correctsEachRow(fmt.Sprint(list, corrected), nil)
						WantEqual(t, fmt.Sprint("in stock after import ", n+1), s.item("C-1").Raw().Goods.Count, left)
					}
					for _, c := range s.plan(fmt.Sprint(list, corrected)).Plan.Choosable() {
						WantEqual(t, "a delivery is offered", slices.Contains(c.Choices, stockimport.Delivery), false)
					}
					WantEqual(t, "delivered afterward", s.imports(fmt.Sprint(list, corrected), stockimport.Delivery).Registered, 0)
				})
			}
		}
	}
}

func TestInvoiceAndAnswerCorrectedTogether(t *testing.T) {
	suitetest.NeedLong(t)
	const list = "SKU,Name,Metal,Stone,Carat,Origin,Supplier,Invoice,Qty\nC-1,Ring,14K gold,Natural ruby,0.2,SL,North,77,"
	first := dialog.Answers{dialog.KeyOrigin: "mined", "origin:SL": "Sierra Leone"}
	later := dialog.Answers{dialog.KeyOrigin: "mined", "origin:SL": "Sri Lanka"}
	inStock := func(s store) (text string) {
		for _, item := range Must(s.Fresh().Stock.Items(book.In(book.Shelf))) {
			text += fmt.Sprint(item.Raw().Goods.Count, " ", typedgoods.ValuesOf(item.Raw().Goods)["2.origin"], ";")
		}
		return text
	}
	t.Run("fewer pieces", func(t *testing.T) {
		s := newStore(t, ledgertest.OnVersion5)
		s.importsWith(list+"300", first)
		s.sellsToMember(10)
		for range 4 {
			s.correctsEachRow(list+"296", later)
		}
		WantEqual(t, "in stock", inStock(s), "286 Sri Lanka;")
	})
	t.Run("a further delivery", func(t *testing.T) {
		s := newStore(t, ledgertest.OnVersion5)
		s.importsWith(list+"300", first)
		i := s.planWith(list+"305", first)
		i.Plan.Changed[0].Choose(stockimport.Delivery)
		Must(s.Intake.CommitImport(t.Context(), i, stockimport.ImportOptions{}))
		for _, want := range []string{"C-1", "", ""} {
			WantEqual(t, "warned of", rowsThatKeepAClaim(s.importsWith(list+"305", later)), want)
		}
		WantEqual(t, "deliveries from Sri Lanka", strings.Count(inStock(s), "Sri Lanka"), 2)
	})
}

func TestCorrectionOfAStoneKeepsOrShowsWhatWasFixed(t *testing.T) {
	s := newStore(t, ledgertest.OnVersion5)
	const list = "SKU,Stone,Carat,Shape,Origin,Treatment\nC-1,Ruby,1.0,Pear,SL,None\nC-2,Ruby,1.5,Oval,Kenya,Heated\n"
	answers := dialog.Answers{"origin:SL": "Sri Lanka", "treatment:None": "untreated"}
	s.importsWith(list, answers)
	byHand := typedgoods.Values{"treatments": "heated", "weight": "0.96 ct", "shape": "oval"}
	Must(fix(s.Shop, stock.Target{Item: s.item("C-1").ID}, registry.Fix{Values: byHand}))
	answers["origin:SL"] = "Sierra Leone"
	for range 3 {
		s.correctsEachRow(list, answers)
	}
	values := typedgoods.ValuesOf(s.item("C-1").Raw().Goods)
	WantEqual(t, "origin", values["origin"], "Sierra Leone")
	for name, want := range byHand {
		WantEqual(t, name, values[name], want)
	}

	answers[dialog.KeyNature] = "laboratory-grown"
	i := s.planWith(list, answers)
	WantEqual(t, "said to keep a claim", rowsThatKeepAClaim(i), "")
	losesOrigin := func(d stockimport.Difference) bool { return d.Field == "origin" && d.Now == "unknown" }
	for _, c := range i.Plan.Changes() {
		WantEqual(t, c.Stock+" shows that its origin goes", slices.ContainsFunc(c.Differences, losesOrigin), true)
	}
}

func TestImportNamesSoldGoodsThatKeepAClaim(t *testing.T) {
	suitetest.NeedLong(t)
	for name, list := range map[string]string{
		"a stone": "SKU,Stone,Carat,Treatment\nC-1,Natural ruby,1.0,None\nC-2,Natural ruby,1.5,Heated\n",
		"a ring":  "SKU,Name,Metal,Stone,Carat,Treatment\nC-1,Ruby ring,14K gold,Natural ruby,1.0,None\n",
	} {
		t.Run(name, func(t *testing.T) {
			s := newStore(t, ledgertest.OnVersion5)
			s.importsWith(list, dialog.Answers{"treatment:None": "untreated"})
			s.order(1, 1)
			WantEqual(t, "warned of", rowsThatKeepAClaim(s.importsWith(list, dialog.Answers{"treatment:None": "unknown"})), "C-1")
		})
	}
}

func TestRestOfALotKeepsItsCountryOfManufacture(t *testing.T) {
	s := newStore(t, ledgertest.OnVersion5)
	const list = "SKU,Name,Metal,Origin,Qty\nC-1,Chain,14K gold,Italy,20\n"
	s.importsWith(list, dialog.Answers{dialog.KeyOrigin: "made-in"})
	s.order(1, 3)
	for _, c := range [][2]string{{"made-in", ""}, {"unknown", "C-1"}} {
		i := s.importsWith(list, dialog.Answers{dialog.KeyOrigin: c[0]})
		WantEqual(t, "changed rows after the answer "+c[0], len(i.Plan.Changed), 0)
		WantEqual(t, "warned of after the answer "+c[0], rowsThatKeepAClaim(i), c[1])
	}
}

func TestLaterAnswerWithdrawsANature(t *testing.T) {
	s := newStore(t, ledgertest.OnVersion5)
	const list = "SKU,Name,Metal,Stone,Carat\nC-1,Ruby ring,14K gold,Ruby,1.0\n"
	for _, nature := range []string{"natural", "unknown", "natural"} {
		s.importsWith(list, dialog.Answers{dialog.KeyNature: nature})
		WantEqual(t, "the nature", cmp.Or(typedgoods.ValuesOf(s.item("C-1").Raw().Goods)["2.nature"], "unknown"), nature)
	}
}

// In any order of answers, refusals, sales and fixes, an import with corrections leaves each claim as the latest answers
// have it, unless a person has set that claim.
func TestRecordHasTheLatestWord(t *testing.T) {
	suitetest.NeedLong(t)
	const list = "SKU,Name,Metal,Stone,Carat,Origin,Treatment,Qty\nC-1,Ruby ring,14K gold,Natural ruby,1.0,Thailand,None,200\n"
	byHand := typedgoods.Values{"1.origin": "Peru", "2.origin": "Kenya", "2.treatments": "heated", "customs-origin": "Italy"}
	names := slices.Sorted(maps.Keys(byHand))
	for seed := range uint64(12) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			s, random := newStore(t, ledgertest.OnVersion5), rand.New(rand.NewPCG(seed, 0))
			fixed := typedgoods.Values{}
			var history []string
			for step := range 12 {
				origin, treatment := []string{"mined", "made-in", "unknown"}[random.IntN(3)], []string{"untreated", "unknown"}[random.IntN(2)]
				answers := dialog.Answers{dialog.KeyOrigin: origin, "treatment:None": treatment}
				switch name, action := names[random.IntN(len(names))], random.IntN(6); {
				case step > 0 && action == 0 && fixed[name] == "":
					fixed[name], history = byHand[name], append(history, "fix "+name)
					Must(fix(s.Shop, stock.Target{Item: s.item("C-1").ID}, registry.Fix{Values: typedgoods.Values{name: byHand[name]}}))
				case step > 0 && action == 1:
					history = append(history, "sell")
					s.order(step, 2)
				case step > 0 && action == 2:
					history = append(history, "decline "+origin+" "+treatment)
					Must(s.Intake.CommitImport(t.Context(), s.planWith(list, answers), stockimport.ImportOptions{}))
				default:
					history = append(history, "import "+origin+" "+treatment)
					s.importsWith(list, answers)
					want := typedgoods.Values{
						"2.origin":       map[string]string{"mined": "Thailand"}[origin],
						"customs-origin": map[string]string{"made-in": "Thailand"}[origin],
						"2.treatments":   map[string]string{"untreated": "untreated"}[treatment],
					}
					maps.Copy(want, fixed)
					got := typedgoods.ValuesOf(s.item("C-1").Raw().Goods)
					for _, name := range names {
						isInherited := name == "customs-origin" && slices.Contains(history, "sell")
						if got[name] != want[name] && !isInherited {
							t.Fatalf("after %q, %s is %q, want %q", history, name, got[name], want[name])
						}
					}
				}
				s.Fresh()
			}
		})
	}
}
