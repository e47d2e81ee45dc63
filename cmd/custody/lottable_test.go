//go:build unix

package main

import (
	"cmp"
	"crypto/rand"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

var updateLots = flag.Bool("update-lots", false, "rewrite testdata/lots")

const (
	sellThree  = "sell L --part 3 --to Customer --price 30EUR --yes"
	offerThree = "shipment send L=30EUR --part L=3 --to Corner --number I-1 --yes"
	acceptIt   = "buyer: shipment accept I-1 --yes"
)

// lotHistories are what has happened to twelve chains under the number L.
var lotHistories = map[string][]string{
	"whole":         {},
	"part-sold":     {sellThree},
	"sold-out":      {sellThree, "sell L --to Other --price 90EUR --paid card --yes"},
	"taken-out":     {"transform split L --take 3 --yes"},
	"offered":       {offerThree},
	"withdrawn":     {offerThree, "shipment withdraw I-1 --yes"},
	"voided":        {sellThree, "undo --sale L.1 --never-left --yes"},
	"taken-back":    {sellThree, "take-in L.1 --yes"},
	"only-returned": {sellThree, "sell L --to Other --price 90EUR --yes", "undo --sale L.1 --never-left --yes"},
	"memo-ended": {
		"shipment send L --part L=3 --to Outsider --non-member --kind memo --until 30d --number M-1 --yes",
		"shipment settle M-1 --return rest --yes",
	},
	"credited":  {offerThree, acceptIt, "buyer: shipment return I-1 --part line:1=2 --number R-1 --yes", "shipment accept R-1 --yes"},
	"restocked": {deliveryOf(5, 2) + " --delivery", sellThree},
}

// lotCommands take a stock number. None changes the ledger, and only the last ones change the book.
var lotCommands = []string{
	"show L", "show L.1", "history L", "lineage L", "report L", "advisories L", "files L", "screen L --rules us", "trace L",
	"paper certificate L", "paper tags L --html tags.html", "share-link L", "declare L --out declaration",
	"sell L --dry-run", "sell L --part 2 --dry-run", "sell L --part 11 --dry-run", "sell L.1 --dry-run",
	"release L --to Outsider --country FR --reason sold --dry-run",
	"send L --to Corner --mode sale --dry-run", "memo L --to Corner --until 5d --dry-run",
	"shipment send L --to Corner --dry-run", "shipment send L --part L=11 --to Corner --dry-run",
	"shipment send L --part L=11 --to Outsider --non-member --dry-run", "withdraw L --dry-run",
	"take-in L --dry-run", "reenter L --identity examined --dry-run", "repair L --dry-run",
	"incident L stolen --dry-run", "reweigh L --mass 27g --dry-run", "border L --from BE --to FR --dry-run",
	"attest L --kind assay --claims fineness --file passphrase --dry-run", "correct L --set 1.origin=PE --dry-run", "void L --dry-run",
	"transform split L --take 1 --dry-run", "answer West L --material silver --countries PE --by-phone --dry-run",
	"undo --sale L --dry-run", "undo --sale L.1 --dry-run",
	"label L --name chain", "bought L --supplier West", "sales --edit L --invoice 9", "pay L cash 1EUR", "pay L cash 1EUR --undo",
}

// lotRoutes take a stock number. Each write is a dry run.
var lotRoutes = []struct{ path, body string }{
	{"/items/L", ""},
	{"/items/L/values", ""},
	{"/sales", `"item":"L","count":11`},
	{"/sales", `"item":"L","all":true`},
	{"/returns", `"item":"L"`},
	{"/shipments", `"kind":"sale","to":"Corner Shop","lines":[{"item":"L","part":"11"}]`},
	{"/shipments", `"kind":"sale","to":"Corner Shop","lines":[{"item":"L"}]`},
	{"/transformations", `"process":"split","inputs":[{"item":"L","part":"1"}]`},
	{"/corrections", `"item":"L","values":{"1.origin":"PE"}`},
	{"/documents", `"item":"L","kind":"assay","claims":["fineness"],"file":{"name":"made-up.txt","content":"bWFkZSB1cA=="}`},
	{"/declarations", `"items":["L"]`},
}

// TestWhatAStockNumberMeans records, for each history of a lot, which items the commands, routes and forms choose for
// its number, and with which refusal or warning. Scripts rely on that, so a change belongs on the upgrade page.
func TestWhatAStockNumberMeans(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, name := range slices.Sorted(maps.Keys(lotHistories)) {
		t.Run(name, func(t *testing.T) {
			table := &lotTable{lotShop: newLotShop(t), numbers: map[string]string{}}
			table.play(append([]string{deliveryOf(12, 1)}, lotHistories[name]...))
			table.recordCommands()
			table.recordRoutes()
			table.recordForms()

			path := filepath.Join("testdata", "lots", name+".txt")
			got := []byte(table.rows.String())
			if *updateLots {
				sure(0, os.WriteFile(path, got, 0o644))
			}
			if changes := diff.Diff(path, sure(os.ReadFile(path)), "now", got); changes != nil {
				t.Errorf("if these changes are meant, run this test with -update-lots:\n%s", changes)
			}
		})
	}
}

// lotTable collects the outcomes for one history.
type lotTable struct {
	*lotShop
	numbers map[string]string // the stock numbers of all items, by id
	rows    strings.Builder
}

func (l *lotTable) play(lines []string) {
	for _, line := range lines {
		l.must(line)
		for _, item := range jsonDocuments[struct{ Items []listedLot }](l.must("find L -o json"))[0].Items {
			l.numbers[item.Item] = fmt.Sprintf("%s:%d", item.Stock, max(item.Pieces, 1))
		}
	}
}

var (
	anyItemID    = regexp.MustCompile(`\b[0-9A-Z]{33}\b`)
	chosenItem   = regexp.MustCompile(`"(?:item|item_id)": ?"\w+"`)
	otherPieces  = regexp.MustCompile(`"other_pieces": \[[^\]]*\]`)
	refusalCode  = regexp.MustCompile(`"code": ?"([\w-]+)"`)
	salePieces   = regexp.MustCompile(`How many, of[^<]*`)
	goodsInWords = regexp.MustCompile(`(?:Sell|Send|Release|Noted|Removed)[^(]*?((?:\d+ of )?L[.\d]*) \(`)
)

// add writes a row: the refusal, or else the items that the output names, and whether it warns of other pieces.
func (l *lotTable) add(request, output string, failed bool) {
	var facts []string
	if code := refusalCode.FindStringSubmatch(output); failed && code != nil {
		facts = []string{"refused", code[1]}
	} else if failed {
		facts = []string{"refused"}
	} else {
		result := otherPieces.ReplaceAllString(output, "")
		ids := anyItemID.FindAllString(strings.Join(chosenItem.FindAllString(result, -1), " "), -1)
		if ids == nil {
			ids = anyItemID.FindAllString(result, -1)
		}
		for _, id := range ids {
			facts = append(facts, l.numbers[id])
		}
		for _, goods := range goodsInWords.FindAllStringSubmatch(output, -1) {
			facts = append(facts, "("+goods[1]+")")
		}
		slices.Sort(facts)
		facts = slices.Compact(facts)
	}
	if strings.Contains(output, "other-pieces") || strings.Contains(output, "other_pieces") || strings.Contains(output, "Other pieces") {
		facts = append(facts, "+ other pieces")
	}
	fmt.Fprintf(&l.rows, "%s → %s\n", request, cmp.Or(strings.TrimSpace(strings.Join(facts, " ")), "done"))
}

func (l *lotTable) recordCommands() {
	for _, line := range lotCommands {
		out := l.run(line + " -o json")
		l.add(line, out.stdout+out.stderr, out.failed && out.stdout == "")
	}
	out := l.run("incident L stolen --dry-run")
	l.add("incident L stolen --dry-run, as text", out.stdout+out.stderr, out.failed)
}

func (l *lotTable) recordRoutes() {
	api := serve(l.t, func(args ...string) invocation { return l.invocation(l.seller, args...) })
	for _, route := range lotRoutes {
		request, body := "GET "+route.path, any(nil)
		if route.body != "" {
			request = "POST " + route.path + " " + route.body
			body = jsonDocuments[object](`{"dry_run":true,` + route.body + "}")[0]
		}
		status, answer := api.try(api.token, route.path, body)
		l.add(request, string(answer), status != http.StatusOK)
	}
}

// recordForms opens the item that the stock list shows as L. Forms name goods by their id, but a seller sees the number.
func (l *lotTable) recordForms() {
	items := l.inStock()
	at := slices.IndexFunc(items, func(item listedLot) bool { return item.Stock == lotNumber })
	if at < 0 {
		return
	}
	if slices.ContainsFunc(items[at+1:], func(item listedLot) bool { return item.Stock == lotNumber }) {
		at = slices.Index(items, slices.MaxFunc(items, func(a, b listedLot) int { return a.Pieces - b.Pieces }))
	}
	id := items[at].Item
	l.seller.openWith(l.invocation(l.seller, "open", "--no-browser", "--lan=127.0.0.1", "-o", "json"))
	onlyWarning := func(page string) string { return regexp.MustCompile("Other pieces").FindString(page) }

	_, page := pageGet(l.seller.Address + "item/" + id)
	l.add("page of L", onlyWarning(page), false)
	_, page = pageGet(l.seller.Address + "do/sell?item=" + id)
	fmt.Fprintf(&l.rows, "form sell → %s\n", salePieces.FindString(page))
	_, page = l.seller.post("do/missing", "what=stolen&item="+id+"&request-id="+rand.Text())
	l.add("form missing", onlyWarning(page), false)
}

func TestFormTakesBackSomePieces(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	s := newLotShop(t)
	s.must(deliveryOf(12, 1))
	s.must(sellThree)
	sold := s.salesByCustomer()["Customer"].Sales[0].Item
	s.seller.open("--passphrase-file=passphrase")
	s.seller.signs("take-back", "pieces=1&identity=examined&item="+sold)

	pieces := 0
	for _, item := range s.inStock() {
		pieces += item.Pieces
	}
	if pieces != 10 {
		t.Errorf("%d pieces are in stock, want the 9 that were never sold and the 1 that came back", pieces)
	}

	// Only the pieces that the customer kept say so.
	saysKept := func(item string) bool {
		_, page := pageGet(s.seller.Address + "item/" + item)
		onPage, inJSON := strings.Contains(page, `id="kept"`), strings.Contains(s.seller.types("show", item, "-o", "json"), `"kept_in_return": true`)
		if onPage != inJSON {
			t.Errorf("of item %s, the page says %t and show says %t", item, onPage, inJSON)
		}
		return onPage
	}
	for _, sale := range s.salesByCustomer()["Customer"].Sales {
		if isKept := sale.Item != sold; saysKept(sale.Item) != isKept {
			t.Errorf("item %s: expected kept to be %t", sale.Item, isKept)
		}
	}
	if len(s.salesByCustomer()["Customer"].Sales) != 2 {
		t.Error("expected the first sale and that of the kept pieces")
	}
}
