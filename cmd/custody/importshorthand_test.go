package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// shopWords is what the made-up shop means by its shorthand. Its other words are names.
var shopWords = map[string]string{
	"SS": "sterling silver", "SAPP": "sapphire", "AMY": "amethyst", "BT": "blue topaz", "FWP": "freshwater pearl", "GARN": "garnet",
	"CR": "laboratory-grown", "EMER": "emerald", "AQ": "aquamarine", "KZ": "kunzite", "MORG": "morganite",
}

// shorthandList returns a made-up list, the words that each row's bill must have, and the edits that some rows need.
func shorthandList(count int) (list string, bills map[string][]string, edits map[string]string) {
	random := rand.New(rand.NewPCG(7, 7))
	pick := func(choices ...string) (listed, recorded string) { // the first are the commonest
		listed, recorded, _ = strings.Cut(choices[min(random.IntN(len(choices)), random.IntN(len(choices)+3))], "=")
		return listed, recorded
	}
	list, bills, edits = "Stock #,Description,Qty,Retail,Date In\n", map[string][]string{}, map[string]string{}
	for n := range count {
		stock := fmt.Sprint("J-", 1000+n)
		metal, alloy := pick("14KY=gold 585", "14KW=gold 585", "SS=silver 925", "S/S=silver 925", "10KY=gold 417", "14KTT=gold 585", "18KW=gold 750", "PLAT=platinum")
		carats := fmt.Sprintf(".%02d", 10+random.IntN(90))
		stones, gems := pick(carats+"TW DIA=natural diamond 0"+carats+" ct", "=", "CZ=imitation", "SAPP=natural sapphire", "LG DIA 1.00CTW=laboratory-grown diamond 1.00 ct",
			"AMY=natural amethyst", "BT=natural topaz", "FWP=cultured freshwater", "RUBY & DIA "+carats+"TDW=natural ruby;natural diamond 0"+carats+" ct", "GARN=natural garnet",
			"CR SAPP=laboratory-grown sapphire", "EMER=natural emerald", "DIA HALO=natural diamond", "AQ=natural aquamarine", "MORG=natural morganite", "KZ=natural kunzite")
		style, _ := pick("", "", "", "HEART", "BYPASS", "AURORA", "MILANO", "BELLA", "KIMMY", "SAVOY", "TUXEDO")
		article, _ := pick("RING", "PEND", "ER", "BRAC", "BAND", "NECK", "STUDS", "ENG RING", "HOOPS")
		if n%160 == 80 {
			stones, gems = "SAPP/DIA 1.20/.35", "natural sapphire 1.20 ct;natural diamond 0.35 ct"
			edits[stock] = alloy + "; sapphire 1.20 ct; diamond 0.35 ct"
		}
		bills[stock] = slices.DeleteFunc(strings.Split(alloy+";"+gems, ";"), func(part string) bool { return part == "" })
		list += fmt.Sprintf("%s,%s,1,$%d,2026-03-02\n", stock, strings.Join(strings.Fields(metal+" "+stones+" "+style+" "+article), " "), 50+random.IntN(3000))
	}
	return list, bills, edits
}

// TestShorthandListByClicks prints the number of decisions with -v.
func TestShorthandListByClicks(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	d := newPageDealer(t, pageLedger(t, 1), 0, "Corner Shop")
	b := &counter{Browser: browsertest.New(t), pageDealer: d}
	d.open("--passphrase-file=passphrase")
	list, bills, edits := shorthandList(150)
	upload := func(list string) {
		b.Open(d.Address + "do/import")
		b.Choose("Stock list", "made-up.csv", []byte(list))
		b.Click("Look at it")
	}

	// The first screen has the columns.
	upload(list)
	answerImport(b.Browser, "nature", "natural")
	decisions := 1
	if len(importKeys(b.Browser, "[data-due]")) > 0 {
		answerImport(b.Browser, "currency", "USD")
		decisions++
	}
	b.Inspect("shop-import-1-columns")
	b.Click("Continue")

	// The second has the shorthand and the doubtful rows. An answer may raise another question there.
	b.Inspect("shop-import-2-rows")
	for range 2 {
		for _, key := range importKeys(b.Browser, ".grid > .cause [data-key]") {
			answerImport(b.Browser, key, cmp.Or(usualAnswers[key], shopWords[strings.ToUpper(strings.TrimPrefix(key, "word:"))], "none"))
			decisions++
		}
		b.Click("Apply the answers")
	}
	b.Click("Back to the columns", "Continue") // every answer is still there
	marked := browsertest.Eval[[]string](b.Browser, `() => [...document.querySelectorAll('.entry:has(.said-in-list strong)')].map(e => e.ariaLabel)`)
	if len(marked) != len(edits) {
		t.Fatalf("rows %v are marked, want those of %v", marked, edits)
	}
	for _, stock := range marked {
		b.tick(stock)
		b.Fill("Materials for the selected", edits[stock])
		b.Click("Replace")
		decisions++
	}
	b.Click("Continue")

	// The third has the signature.
	b.Fill("How did the new goods", "already in stock")
	b.Inspect("shop-import-3-summary")
	b.Click("Yes, sign")
	b.Shows("Registered 150 lines")
	if decisions += 2; decisions > 20 {
		t.Errorf("took %d decisions, want at most 20", decisions)
	}
	t.Log(decisions, "decisions")

	// After an undo, the same list starts at the columns and needs no answer. Next month's needs only the last screen.
	var recent struct{ Actions []struct{ ID string } }
	sure(0, json.Unmarshal([]byte(d.types("undo", "-o", "json")), &recent))
	d.types("undo", recent.Actions[0].ID, "--yes")
	upload(list)
	b.Shows("was undone")
	b.Click("Continue", "Yes, sign")
	b.Shows("Registered 150 lines")
	if found := d.types("find", "J-1007"); strings.Count(found, "J-1007") != 1 {
		t.Errorf("want one record without its canceled copy, got %s", found)
	}
	upload(list + "J-2000,SS AMY PEND,1,$90,2026-04-02\nJ-2001,14KW CR SAPP BELLA RING,1,$400,2026-04-02\n")
	b.Fill("How did the new goods", "bought from a supplier")
	b.Click("Yes, sign")
	b.Shows("Registered 2 lines")

	d.file("made-up.csv", list)
	var again struct {
		Causes []any
		Rows   []struct {
			Stock string
			Goods struct{ Bill string }
		}
		Unchanged int
	}
	if err := json.Unmarshal([]byte(d.types("import", "made-up.csv", "--check", "--rows", "-o", "json")), &again); err != nil {
		t.Fatal(err)
	}
	if again.Causes != nil || len(again.Rows) != len(bills) || again.Unchanged != len(bills) {
		t.Errorf("the next import has %d causes, %d rows and %d unchanged ones", len(again.Causes), len(again.Rows), again.Unchanged)
	}
	for _, row := range again.Rows {
		got, want := strings.Split(row.Goods.Bill, ";"), bills[row.Stock]
		if !slices.EqualFunc(got, want, func(line, words string) bool { return strings.Contains(strings.ReplaceAll(line, ",", ""), words) }) {
			t.Errorf("%s is %q, want %q", row.Stock, got, want)
		}
	}

	b.Open(d.Address + "do/import")
	b.Click("Your own words")
	b.Inspect("shop-words")
	b.Fill("SS", "stainless steel")
	b.Fill("KZ", "")
	b.Fill("New word", "plated")
	b.Fill("It stands for", "14K gold")
	b.Click("Save")
	b.Shows("cannot be given a meaning")
	b.Fill("New word", "PKT")
	b.Fill("It stands for", "pink tourmaline")
	b.Click("Save")
	var kept struct {
		Words []struct{ Word, Meaning string }
	}
	if err := json.Unmarshal([]byte(d.types("book", "words", "BT=", "-o", "json")), &kept); err != nil {
		t.Fatal(err)
	}
	meanings := map[string]string{}
	for _, w := range kept.Words {
		meanings[w.Word] = w.Meaning
	}
	if meanings["ss"] != "stainless steel" || meanings["pkt"] != "pink tourmaline" || meanings["aurora"] != "none" || meanings["kz"]+meanings["bt"]+meanings["plated"] != "" {
		t.Errorf("the words are %v", meanings)
	}
}
