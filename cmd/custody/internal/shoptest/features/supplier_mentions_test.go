package features

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
)

const countryColumn = "Country of mining"

// saidOf returns what the certificate of an item warns of.
func (b *bench) saidOf(item ledger.ItemID) string {
	c := store{b.Shop, b.market, b.t}.certificate(item)
	return strings.Join(c.Warnings, " ") + c.Listed.String()
}

func (b *bench) wantRefused(table RequestTable) {
	b.t.Helper()
	WantEqual(b.t, "refusal", fault.CodeOf(b.Supplier.CommitAnswer(b.t.Context(), Must(b.PlanTable(table)), false)), origin.AnswerHasErrors)
}

func TestBadNewsOutsideTheColumnsOfOriginIsKept(t *testing.T) {
	b := newBench(t)
	buyer := b.join("Corner Shop")
	for i, c := range []struct{ country, column, text, want string }{
		{"Canada", "Remarks", "Some may be Russian.", "Russia is named in a remark"},
		{"", "Remarks", "rough bought from PJSC Alrosa", "Alrosa is named in a remark"},
		{"Canada", "Remarks", "We cannot confirm that none is from Russia", "Russia is named in a remark"},
		{"Canada", "Earlier owners", "Alrosa; cutter in India", "Alrosa is named among the earlier owners"},
		{"Canada", "Remarks", "Mined in Yakutia, Mirny", "Russia is named in a remark"},
		{"Canada", "Goods", "diamond from Alrosa", "Alrosa is named in a remark"},
		{"Canada", "Also for later deliveries", "no, those are Russian", "Russia is named in a remark"},
		{"Canada", "Mining company", "a mine in Siberia", "Russia is named in a remark"},
		{"see letter", "Earlier owners", "dealer in Russia", "Russia is named among the earlier owners"},
	} {
		supplier := fmt.Sprint("Supplier ", i)
		stone := b.buy(fmt.Sprint("D-", i), supplier, unknownStone).Item
		b.wantRefused(b.Ask(supplier).Set(1, countryColumn, c.country).Set(1, c.column, c.text))
		WantText(t, b.saidOf(stone), c.want)
		WantEqual(t, c.text+": a country of mining", b.contraryCountries(stone), "[[]]")
		WantEqual(t, c.text+": proof files refused", len(Must(b.Papers.WithoutProofFile(t.Context(), stone))), 1)
		if i == 0 {
			buyer.AcceptAll(b.offer(shipping.SaleShipment, buyer, stone))
			WantText(t, buyer.saidOf(stone), c.want)
		}
	}
}

func TestRemarkThatDeniesOrRepeatsIsNoBadNews(t *testing.T) {
	b := newBench(t)
	for i, row := range [][2]string{
		{"Canada", "No Russian goods."}, {"Canada", "We confirm that these stones are not from Russia or Belarus; cut in India"},
		{"Canada", "Russia-free"}, {"Russia", "mined in Russia in 2019"},
	} {
		b.buy(fmt.Sprint("D-", i), Castings, unknownStone)
		a := b.RecordAnswer(b.PlanTable(b.Ask(Castings).Set(1, countryColumn, row[0]).Set(1, "Remarks", row[1])))
		WantEqual(t, row[1], a.Recorded, 1)
	}
}

func TestRemarkEndsOnlyOnceItIsOnTheRecordOrUndone(t *testing.T) {
	b := newBench(t)
	stone := b.buy("D-1", Castings, unknownStone).Item
	table := b.Ask(Castings).Set(1, "Remarks", "Russia, I think")
	b.wantRefused(table)
	b.undoLastAnswer()
	b.wantClean(stone)

	b.wantRefused(table)
	corrected := b.RecordAnswer(b.planAnswer(Castings, inquiry.Reply{Countries: "Canada"}))
	WantText(t, fmt.Sprint(corrected.Remarks), "the warning that Russia is named in a remark stays. If it is mistaken, undo that answer")
	WantText(t, b.saidOf(stone), "Russia is named in a remark")
	b.undoLastAnswer()
	b.RecordAnswer(b.planAnswer(Castings, russia))
	WantEqual(t, "statements left", len(Must(book.SupplierStatements.All(b.Book))), 0)
}

func TestBadNewsOfARowThatFitsNoGoodsIsKept(t *testing.T) {
	b := newBench(t)
	stones := []ledger.ItemID{b.buy("D-1", Castings, unknownStone).Item, b.buy("D-2", Castings, unknownStone).Item}
	const want = "Russia is named in a row that fits no goods"
	fill := func() RequestTable {
		return b.Ask(Castings).Set(2, countryColumn, "Russia").Set(4, countryColumn, "Canada")
	}

	b.wantRefused(fill().Set(2, "Request row", ""))
	WantText(t, b.saidOf(stones[0]), want)
	b.wantClean(stones[1]) // the row still has the other stone's number
	b.undoLastAnswer()

	b.wantRefused(fill().Set(2, "Material", "ruby"))
	for _, stone := range stones {
		WantText(t, b.saidOf(stone), want)
	}
	b.RecordAnswer(b.PlanTable(fill()))
	b.wantClean(stones[1])
}

func TestRemarkDoesNotExceptGoodsFromBadNewsOnTheirInvoice(t *testing.T) {
	b := newBench(t)
	stone := b.buy("D-1", Castings, unknownStone).Item
	b.RecordAnswer(b.PlanTable(b.Ask(Castings).Set(1, countryColumn, "Russia").Set(2, "Remarks", "see letter")))
	WantEqual(t, "in the book", b.contraryCountries(stone), "[[RU]]")
}

// planWorkbook asks a supplier, and plans the workbook with some cells filled in. Row 7 is that of the first invoice.
func (b *bench) planWorkbook(supplier string, cells map[string]string, edits ...func(*excelize.File) error) (*origin.Answer, error) {
	q := Must(b.Supplier.PlanInquiry(Must(b.Fresh().Supplier.GapsOf(supplier)), ""))
	Must(0, b.Supplier.KeepInquiries(q))
	w := Must(excelize.OpenReader(bytes.NewReader(q.Workbook)))
	defer w.Close()
	for place, text := range cells {
		sheet, cell, _ := strings.Cut(place, "!")
		Must(w.NewSheet(sheet))
		Must(0, w.SetCellStr(sheet, cell, strings.ReplaceAll(text, "OLD", Must(w.GetCellValue(sheet, cell)))))
	}
	for _, edit := range edits {
		Must(0, edit(w))
	}
	file := book.File{Name: "answer.xlsx", Data: Must(w.WriteToBuffer()).Bytes()}
	return b.Fresh().Supplier.PlanReturned(b.t.Context(), Must(origin.ReadReturned(file, "")))
}

func TestEveryCellOfAWorkbookIsChecked(t *testing.T) {
	b := newBench(t)
	const supplier, note = "Russian Gems Example", "OLD Note: all stones are from Russia"
	stone := b.buy("RU-1", supplier, unknownStone).Item
	for _, cells := range []map[string]string{
		{"Origin!A17": note}, {"Origin!R8": note}, {"Origin!A17": note, "Origin!I7": "Canada"},
		{"Origin!A17": "No Russian goods", "Origin!B17": "except this one"},
		{"Origin!A5": note, "Origin!I7": "Canada"}, {"Origin!A1": note, "Origin!I7": "Canada"},
		{"Origin!R6": note, "Origin!I7": "Canada"}, {"Origin!R6": "Russian?", "Origin!R7": "yes"},
		{"Letter!B2": note, "Origin!I7": "Canada"}, {"Countries!B2": note, "Origin!I7": "Canada"},
	} {
		err := b.Supplier.CommitAnswer(t.Context(), Must(b.planWorkbook(supplier, cells)), false)
		WantEqual(t, fmt.Sprint(cells), fault.CodeOf(err), origin.AnswerHasErrors)
		WantText(t, b.saidOf(stone), "Russia is named in a remark")
		b.undoLastAnswer()
	}
	_, err := b.planWorkbook(supplier, nil)
	WantEqual(t, "the blank request", fault.CodeOf(err), origin.EmptyAnswer)
	b.RecordAnswer(b.planWorkbook(supplier, map[string]string{"Origin!I7": "Canada", "Origin!R6": "Russian?", "Origin!R7": "no"}))
	b.wantClean(stone)
}

func TestFreeTextIsADoubtInAnyLanguage(t *testing.T) {
	b := newBench(t)
	b.buy("D-1", Castings, unknownStone)
	const finnish = "kivet ovat Venäjältä"
	for _, cell := range []string{"Origin!B8", "Origin!E8", "Origin!O7", "Origin!P7", "Origin!R8", "Origin!A17", "Origin!A1", "Sheet2!B2"} {
		doubts := Must(b.planWorkbook(Castings, map[string]string{"Origin!I7": "Canada", cell: "OLD " + finnish})).Doubts()
		WantEqual(t, cell+": doubts", len(doubts), 1)
		WantEqual(t, cell, doubts[0].Code, origin.UnreadText)
		WantText(t, doubts[0].Message, finnish)
	}
	_, err := b.planWorkbook(Castings, map[string]string{"Letter!B2": finnish})
	WantText(t, fmt.Sprint(err), finnish)

	for _, cell := range []string{"Origin!P7", "Origin!A17"} {
		const flag = "🇷🇺"
		WantText(t, fmt.Sprint(Must(b.planWorkbook(Castings, map[string]string{"Origin!I7": "Canada", cell: flag})).Unread), flag)
	}

	plain := Must(b.planWorkbook(Castings, map[string]string{"Origin!I7": "Canada", "Origin!O7": "yes", "Origin!B8": "1/2/2027"}))
	WantEqual(t, "doubts without free text", len(plain.Doubts()), 0)
}

func TestTextOutsideTheCellsIsRead(t *testing.T) {
	b := newBench(t)
	b.buy("D-1", Castings, unknownStone)
	const text = "Some are from Russia"
	canada, runs := map[string]string{"Origin!I7": "Canada"}, []excelize.RichTextRun{{Text: text}}
	footer := func(text string) func(*excelize.File) error {
		return func(w *excelize.File) error {
			return w.SetHeaderFooter("Origin", &excelize.HeaderFooterOptions{OddFooter: `&C&"Times New Roman,Regular"&12` + text})
		}
	}
	for place, edit := range map[string]func(*excelize.File) error{
		"comment": func(w *excelize.File) error {
			return w.AddComment("Origin", excelize.Comment{Cell: "I7", Paragraph: runs})
		},
		"text box": func(w *excelize.File) error {
			return w.AddShape("Origin", &excelize.Shape{Cell: "A12", Type: "rect", Paragraph: runs})
		},
		"footer": footer(text),
		"name of a sheet": func(w *excelize.File) error {
			_, err := w.NewSheet(text)
			return err
		},
	} {
		a := Must(b.planWorkbook(Castings, canada, edit))
		WantEqual(t, place, fault.CodeOf(a.Refusal()), origin.AnswerHasErrors)
		WantText(t, fmt.Sprint(a.Unread), text)
	}

	// LibreOffice adds both to every workbook.
	emptyDrawing := func(w *excelize.File) error {
		w.Pkg.Store("xl/drawings/drawing1.xml", []byte(`<xdr:wsDr xmlns:xdr="example"></xdr:wsDr>`))
		return nil
	}
	WantEqual(t, "doubts", len(Must(b.planWorkbook(Castings, canada, emptyDrawing, footer("Page &P"))).Doubts()), 0)
}

func TestUndoNamesTheWarningsOfARefusedAnswer(t *testing.T) {
	b := newBench(t)
	stone := b.buy("D-1", Castings, unknownStone).Item
	table := b.Ask(Castings).Set(1, "Remarks", "Russia, I think")
	b.wantRefused(table)
	const step = "a new answer gives that name as the origin"
	WantText(t, fmt.Sprint(b.Papers.CheckProofFile(t.Context(), stone)), step)
	WantText(t, format.NextStep(Must(b.Fresh().Stock.NewsForPapers(stone))[0]), step)

	refused := Must(b.Fresh().Undo.Answers())[0]
	WantText(t, refused.Text, "mentions Russia; refused")
	WantText(t, fmt.Sprint(Must(b.Undo.Plan(t.Context(), refused.ID)).Caveats()), "Russia is named in a remark")
}

func TestOutsideCustomerGetsTheMentionUntilItIsConfirmed(t *testing.T) {
	t.Parallel()
	seller, shop := alone(t, "Example Gems"), alone(t, "Corner Shop")
	stone := seller.buy("D-1", Castings, unknownStone).Item
	table := seller.Ask(Castings).Set(1, "Remarks", "rough from Alrosa, Russia")
	seller.sellOutside("Corner Shop", "K-560", stone)
	own := shop.takeReply(seller.declarationOf("K-560")).Lines[0].Item

	seller.wantRefused(table)
	shop.takeReply(seller.reply("Corner Shop"))
	WantText(t, shop.saidOf(own), "Russia is named in a remark")
	WantText(t, shop.saidOf(own), "Alrosa is named in a remark")
	taken := Must(shop.Fresh().Undo.Answers())[0]
	WantText(t, fmt.Sprint(Must(shop.Undo.Plan(t.Context(), taken.ID)).Caveats()), "Alrosa is named in a remark")

	seller.RecordAnswer(seller.planAnswer(Castings, inquiry.Reply{Countries: "Russia", Producer: "Alrosa"}, stone))
	line := shop.takeReply(seller.reply("Corner Shop")).Lines[0]
	WantEqual(t, fmt.Sprint("lifted, with ", line.Remarks), len(line.Lifted), 0)
	WantEqual(t, "the mention stays", strings.Contains(shop.saidOf(own), "is named"), false)
	WantText(t, shop.saidOf(own), "Russia")
}

func TestTransliteratedNameStaysPrivate(t *testing.T) {
	b := newBench(t)
	for i, names := range [][2]string{{"Zorbex Makers", "Зорбекс Мейкерс"}, {"Квикс Мейкерс", "Quix Makers"}} {
		stone := b.buy(fmt.Sprint("D-", i), names[0], unknownStone).Item
		a := b.RecordAnswer(b.planAnswer(names[0], inquiry.Reply{Countries: "Canada", Producer: names[1]}))
		WantEqual(t, names[1]+" on the record", b.summaryOf(stone).Parts[0].Origins[0].Producer, "")
		WantEqual(t, "reason", a.Withheld[0].Code, origin.SaysOwnName)
	}
}

func TestEarlierOwnerInAListedCountryIsNews(t *testing.T) {
	b := newBench(t)
	b.buy("D-1", Castings, unknownStone)
	a := b.RecordAnswer(b.planAnswer(Castings, inquiry.Reply{Countries: "Canada", Owners: "miner in Russia"}))
	WantText(t, fmt.Sprint(a.Remarks), "sanctions rules list Russia")
	WantEqual(t, "inbox", len(Must(b.Fresh().Stock.Inbox())), 1)
}

func TestCertificateWordsASimilarNameOnce(t *testing.T) {
	b := newBench(t)
	const office = "Prioksky Sales Office"
	gold := b.buy("G-1", office, unknownGold).Item
	b.RecordAnswer(b.planAnswer(office, inquiry.Reply{Source: "recycled", Refiner: office}))
	WantText(t, b.saidOf(gold), "A supplier gives a name like Prioksky as the refiner")
	WantText(t, b.saidOf(gold), "list Prioksky (or a name like it)")
}
