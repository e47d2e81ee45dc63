package main

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"golang.org/x/sys/unix"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/api"
)

// This file is 'make bench-shop'. It plays the table of requests, and the rows below, in a usual and in a large shop.

var (
	speedPrograms = flag.String("speed-programs", "", "folders with custody and custodyd for TestShopSpeed: a build, and after a comma the build to compare it with")
	speedPieces   = flag.Int("speed-pieces", 20_000, "pieces of the large shop; the usual shop has a tenth")
	speedRounds   = flag.Int("speed-rounds", 1, "how often TestShopSpeed plays each row; the least time counts")
	speedOnly     = flag.String("speed-only", "", "regular expression for the rows to play; the table of requests is one story, which plays if it matches 'requests'")
)

// In a shop with ten times the goods and history, a request may take so many times as long.
const (
	oneItemGrowthMax  = 1.3
	allGoodsGrowthMax = 11
)

// speedRow is a request, a list or a page. A form or api that begins with "GET " only reads.
type speedRow struct {
	requestRow
	readsAll bool // it is about all goods, or prints an item's history
}

func onOneItem(name, command, form, api string) speedRow {
	return speedRow{requestRow{name: name, command: command, form: form, api: api}, false}
}

func onAllGoods(name, command, form, api string) speedRow {
	return speedRow{requestRow{name: name, command: command, form: form, api: api}, true}
}

// speedRows use the goods of stockUp: the pieces X-1 and so on, the lot LOT, and X-2 with its documents.
var speedRows = []speedRow{
	onAllGoods("screen the stock", "screen --stock --policy=us", "GET screening", ""),
	onAllGoods("declare all", "declare --all --for=US --out=all", "GET declare", `/declarations {"all": true, "destination": "US"}`),
	onAllGoods("verify that", "verify all", "", ""),
	onAllGoods("list", "list", "GET stock", "GET /items"),
	onAllGoods("search", "find X-77", "GET stock?q=X-77", "GET /items?search=X-77"),
	onAllGoods("today", "inbox", "GET ", "GET /events"),
	onAllGoods("gaps", "gaps", "GET suppliers", "GET /gaps"),
	onAllGoods("origins", "origins", "origins", "GET /origins"),
	onAllGoods("sales", "sales", "GET sales", "GET /sales"),
	onAllGoods("purchases", "purchases", "GET purchases", ""),
	onAllGoods("shipments", "shipment list", "GET shipments", "GET /shipments"),
	onAllGoods("proposals", "proposals", "", "GET /proposals"),
	onAllGoods("customers' requests", "reply", "", "GET /customer-requests"),
	onAllGoods("recent actions", "undo", "GET undo", ""),
	onAllGoods("stock count", "stock-take result", "GET stock-take/result", ""),
	onOneItem("tag", "paper tags X-1 --html=tags.html", "GET tags?item=<X-1>", ""),
	onAllGoods("backup's state", "book status", "GET backup", ""),
	onAllGoods("computers", "computer list", "GET computers", ""),
	onAllGoods("history of a lot", "history LOT", "", ""),
	onAllGoods("item with documents", "show X-2", "GET item/<X-2>", "GET /items/X-2"),
	onAllGoods("lot", "show LOT", "GET item/<LOT>", "GET /items/LOT"),
	onOneItem("item", "show X-1", "GET item/<X-1>", "GET /items/X-1"),
	onOneItem("item's values", "", "GET do/fix?item=<X-1>", "GET /items/X-1/values"),
	onOneItem("certificate", "paper certificate X-1 --html=certificate.html", "certificate?item=<X-1>", ""),
	onOneItem("sell from an old lot", "sell LOT --yes --part=1 --price=100USD", "sell?item=<LOT>&price=100USD", `/sales {"item": "LOT", "price": "100USD"}`),
	onOneItem("one more document", "attest X-2 --yes --kind=assay --file=report.txt --claims=fineness --issuer=Example --number=1",
		"document?item=<X-2>&kind=assay&file=@report.txt&claims=fineness&issuer=Example&number=1",
		`/documents {"item": "X-2", "kind": "assay", "file": "@report.txt", "claims": ["fineness"], "issuer": "Example", "number": "1"}`),
	onAllGoods("300 order lines", "orders more-orders.csv --yes", "orders?file=@more-orders.csv", ""),
}

// requestsOnAllGoods are the rows of requestTable that compare or search all goods.
var requestsOnAllGoods = regexp.MustCompile(`^(import|merge suppliers|ask a|record kept|correct misread|.* a standing answer|open a customer|.* sanctions list|choose screening)`)

func (row requestRow) isOfferedBy(by frontEnd) bool {
	return map[frontEnd]string{byCommand: row.command, byApp: row.form, byAPI: row.api}[by] != ""
}

// speedCell is where a row was measured.
type speedCell struct {
	row      string
	by       frontEnd
	programs string
	pieces   int
}

// speedTable has the least cost of each cell. A cell that failed is missing.
type speedTable struct {
	costs    map[speedCell]cost
	readsAll map[string]bool // by row
}

// TestShopSpeed measures. It asserts only that the first build carries out each request.
func TestShopSpeed(t *testing.T) {
	if *speedPrograms == "" {
		t.Skip("measures for some minutes; run 'make bench-shop'")
	}
	sure(0, unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)) // a shop on its own leaves its node behind
	builds := strings.Split(*speedPrograms, ",")
	table := speedTable{map[speedCell]cost{}, map[string]bool{}}
	for _, pieces := range []int{*speedPieces / 10, *speedPieces} {
		for i, programs := range builds {
			t.Run(fmt.Sprint(pieces, " pieces, build ", i+1), func(t *testing.T) {
				realPrograms = programs
				run := speedRun{speedTable: table, programs: programs, pieces: pieces, mayFail: i > 0}
				run.asMember(t)
				run.onItsOwn(t)
			})
		}
	}
	table.print(builds[0], builds[len(builds)-1])
}

// speedRun measures one build in one size of shop.
type speedRun struct {
	speedTable
	programs string
	pieces   int
	mayFail  bool // an earlier release lacks some requests
}

func (r speedRun) asMember(t *testing.T) {
	files := filesOfOutsideShop(t)
	maps.Copy(files, requestFiles)
	files["pieces.csv"] = madeUpPieces(r.pieces)
	files["old-orders.csv"], files["more-orders.csv"] = madeUpOrders(r.pieces, r.pieces/20), madeUpOrders(r.pieces/2, min(300, r.pieces/4))
	shop := newEqualShop(t, byCommand, files)
	shop.isEarlierRelease = r.mayFail
	r.stockUp(shop)

	// Each front end begins with a copy of that shop, and with a node that has just started.
	node, copies := shop.net.Nodes()[0], t.TempDir()
	folders := []string{node.Dir(), shop.home, shop.partner.home}
	sure(0, node.Stop(t.Context()))
	for i, folder := range folders {
		sure(exec.Command("cp", "-a", folder, fmt.Sprint(copies, "/", i)).Output())
	}
	for _, by := range slices.Repeat([]frontEnd{byCommand, byApp, byAPI}, *speedRounds) {
		t.Run(string(by), func(t *testing.T) {
			for i, folder := range folders {
				sure(0, os.RemoveAll(folder))
				sure(exec.Command("cp", "-a", fmt.Sprint(copies, "/", i), folder).Output())
			}
			sure(0, os.RemoveAll(filepath.Join(shop.home, "../shipment.zip"))) // a row writes it
			sure(0, node.Start())
			sure(0, node.WaitReady(t.Context()))
			t.Cleanup(node.Kill)
			r.playAll(shop.servedBy(t, by))
		})
	}
}

// stockUp gives a shop its pieces. It sells one in twenty, and pieces of a lot one by one, and files documents on X-2.
func (r speedRun) stockUp(s *equalShop) {
	r.measure(s.t, onAllGoods("import and the first list", "", "", ""), byCommand, func() (e effect) {
		s.types(importPieces...)
		s.types("list")
		return e
	})
	if sold := strings.Count(s.types("orders", "old-orders.csv", "--yes"), ": sold"); sold != r.pieces/20 {
		s.t.Fatalf("the orders have sold %d pieces", sold)
	}
	s.t.Run("history", func(t *testing.T) {
		server := s.servedBy(t, byAPI).api
		server.keys.Store(1 << 30) // a later server counts its keys from 0 again
		ask[api.Result](server, "/items", bands("LOT", r.pieces, nil))
		for range r.pieces * 3 / 100 {
			ask[api.Result](server, "/sales", object{"item": "LOT", "price": "100USD"})
		}
		for n := range r.pieces / 200 {
			file := api.Attachment{Name: "letter.txt", Content: fmt.Append(nil, "made-up letter ", n)}
			ask[api.Result](server, "/documents", object{
				"item": "X-2", "kind": "assay", "issuer": "Example", "number": fmt.Sprint(100 + n), "claims": []string{"fineness"}, "file": file,
			})
		}
		s.types("serve", "revoke", "all")
	})
	s.types("list")
	s.types("gaps")
}

var importPieces = []string{"import", "pieces.csv", "--nature=natural", "--currency=USD", "--confirm-materials", "--yes"}

func (r speedRun) playAll(s *equalShop) {
	only := regexp.MustCompile(*speedOnly)
	for _, row := range speedRows {
		if only.MatchString(row.name) && row.isOfferedBy(s.frontEnd) {
			r.measure(s.t, row, s.frontEnd, s.reading(row.requestRow))
		}
	}
	if !only.MatchString("requests") {
		return
	}
	for _, row := range requestTable {
		if err := s.prepare(row); err != nil {
			r.fail(s.t, row.name, err.Error())
			continue
		}
		s.types("inbox") // what the preparation has left for the next sync is not this request's work
		if row.isOfferedBy(s.frontEnd) {
			r.measure(s.t, speedRow{row, requestsOnAllGoods.MatchString(row.name)}, s.frontEnd, s.request(row))
		} else {
			s.request(row)() // later rows need it
		}
	}
}

// onItsOwn measures what only a shop on its own does: a backup of all its records after each change.
func (r speedRun) onItsOwn(t *testing.T) {
	row := onAllGoods("sell and back up, on its own", "", "", "")
	if !regexp.MustCompile(*speedOnly).MatchString(row.name) {
		return
	}
	d := newSelfKeptShop(t, "Example Gems")
	sure(0, os.WriteFile(filepath.Join(d.home, "pieces.csv"), madeUpPieces(r.pieces), 0o600))
	d.types(importPieces...)
	d.types("list")
	for round := range *speedRounds {
		r.measure(t, row, byCommand, func() (e effect) {
			d.types("sell", fmt.Sprint("X-", round+1), "--yes")
			return e
		})
	}
}

func (r speedRun) measure(t *testing.T, row speedRow, by frontEnd, request func() effect) {
	var e effect
	spent := costOf(func() { e = request() })
	if e.code != row.refusal {
		r.fail(t, row.name, fmt.Sprintf("%s: %.400s", e.code, strings.Join(strings.Fields(e.output), " ")))
		return
	}
	cell := speedCell{row.name, by, r.programs, r.pieces}
	if least, isKnown := r.costs[cell]; !isKnown || spent.time < least.time {
		r.costs[cell] = spent
	}
	r.readsAll[row.name] = row.readsAll
}

func (r speedRun) fail(t *testing.T, row, why string) {
	if !r.mayFail {
		t.Errorf("%s: %s", row, why)
	}
}

// reading is like request, and also takes a list or a page.
func (s *equalShop) reading(row requestRow) func() effect {
	path, isPage := strings.CutPrefix(map[frontEnd]string{byApp: row.form, byAPI: row.api}[s.frontEnd], "GET ")
	if !isPage {
		return s.request(row)
	}
	path = s.filledIn(path)
	return func() (e effect) {
		var status int
		if s.frontEnd == byApp {
			status, _ = pageGet(s.Address + path)
		} else {
			status, _ = s.api.try(s.api.token, path, nil)
		}
		if status != http.StatusOK {
			e.code, e.output = "no result", fmt.Sprint("status ", status)
		}
		return e
	}
}

// print writes the rows of a build, beginning with the one whose growth is farthest above its target.
func (table speedTable) print(programs, beside string) {
	type line struct {
		excess float64
		text   string
	}
	var lines []line
	for cell, large := range table.costs {
		usual := table.costs[speedCell{cell.row, cell.by, programs, *speedPieces / 10}]
		if cell.programs != programs || cell.pieces != *speedPieces || usual.time == 0 {
			continue
		}
		growth, target := large.time.Seconds()/usual.time.Seconds(), oneItemGrowthMax
		if table.readsAll[cell.row] {
			target = allGoodsGrowthMax
		}
		text := fmt.Sprintf("%s\t%s\t%d\t%d\t%.2f\t%g\t%d", cell.row, strings.TrimPrefix(string(cell.by), "the "),
			usual.time.Milliseconds(), large.time.Milliseconds(), growth, target, large.bytes>>20)
		if other, isKnown := table.costs[speedCell{cell.row, cell.by, beside, *speedPieces}]; isKnown && beside != programs {
			otherUsual := table.costs[speedCell{cell.row, cell.by, beside, *speedPieces / 10}]
			text += fmt.Sprintf("\t%d\t%d\t%d\t%.2f", otherUsual.time.Milliseconds(), other.time.Milliseconds(), other.bytes>>20,
				large.time.Seconds()/other.time.Seconds())
		}
		lines = append(lines, line{growth / target, text})
	}
	slices.SortFunc(lines, func(a, b line) int { return cmp.Compare(b.excess, a.excess) })
	out := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(out, "request\tby\tusual ms\tlarge ms\tgrowth\ttarget\tMiB\tother: usual ms\tlarge ms\tMiB\tlarge over the other's")
	for _, l := range lines {
		fmt.Fprintln(out, l.text)
	}
	sure(0, out.Flush())
}

// madeUpPieces returns a stock list of 40 suppliers. Each piece has four materials, most of them with a stated origin.
func madeUpPieces(count int) []byte {
	list := []byte("SKU,Name,Metal,Gross Wt (g),Gold Origin,Dia Wt,Dia Pcs,Stone 1,Stone 1 Wt,Stone 1 Pcs,Stone 1 Origin," +
		"Stone 2,Stone 2 Wt,Stone 2 Pcs,Stone 2 Origin,Supplier,Invoice No,Purchase Date,Price\n")
	of := func(n int, choices ...string) string { return choices[n%len(choices)] }
	for n := 1; n <= count; n++ {
		invoice := n / 25
		list = fmt.Appendf(list, "X-%d,%s,%s,%d.%02d,%s,0.%d,%d,ruby,0.%d,%d,%s,sapphire,0.%d,%d,Sri Lanka,Maker %02d,N-%d,2025-%02d-%02d,%d\n",
			n, of(n, "Ring", "Pendant", "Bracelet", "Brooch"), of(n, "18K white gold", "14K yellow gold"), 3+n%700/100, n%100,
			of(n/4, "Canada", "Peru", "", "Australia"), 10+n%83, 4+n%19, 20+n%61, 1+n%3, of(n, "Mozambique", "", "Thailand"), 15+n%47, 1+n%4,
			invoice%40, invoice, 1+invoice%9, 1+invoice%28, 400+n%3000)
	}
	return list
}

// madeUpOrders returns a till's file that sells some pieces of madeUpPieces, from the last one down.
func madeUpOrders(last, count int) []byte {
	file := []byte("Receipt,Date,SKU,Quantity,Price,Payment,Customer\n")
	for n := last; n > last-count; n-- {
		file = fmt.Appendf(file, "R%d,%s,X-%[1]d,1,450 USD,card,Customer %[3]d\n", n, time.Now().Format(time.DateOnly), n%500)
	}
	return file
}
