package agreement

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestOutputsAgree(t *testing.T) {
	suitetest.NeedLong(t)
	cases := placedRows(t)
	for name, confidential := range map[string]bool{"open": false, "confidential": true} {
		if shoptest.IsConfidential(0) == confidential || shoptest.IsConfidential(1) == confidential {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				outputsAgree(t, newWorldOf(t, confidential), cases)
			})
			t.Run("generated "+name, func(t *testing.T) {
				t.Parallel()
				historiesAgree(t, newWorldOf(t, confidential))
			})
		}
	}
}

// hasEntries reports whether the seller gets a bundle of the goods, and the bundle's files have their news.
func hasEntries(g *goods) bool {
	return !g.ownWord && !(g.confidential && (g.registrant != g.seller || g.boughtBack || g.buyer != nil))
}

func outputsAgree(t *testing.T, w *world, cases []placedRow) {
	stay := func(*goods) {}
	movable := func(g *goods) bool { return !g.away && !g.unadvised }
	stock := w.playAll(cases, w.owner, func(g *goods) bool { return !g.unadvised }, stay)
	w.owner.label(stock)
	unadvised := w.playAll(cases, w.vendor, func(g *goods) bool { return g.unadvised }, stay)
	stones := w.playAll(cases, w.vendor, func(g *goods) bool { return movable(g) && (g.featured || g.placement == loose) }, stay)
	onRecord := func(g *goods) bool { return movable(g) && !g.ownWord }
	offered := w.playAll(cases, w.vendor, onRecord, func(g *goods) { w.vendor.do(w.offer(g.item, w.prospect, sale)) })
	lent := w.playAll(cases, w.vendor, onRecord, func(g *goods) { w.vendor.pass(g.item, w.holder, memo) })

	// Each business has its own book, so they can look at the same time. The outputs of one run in order.
	type output func(*testing.T, *company, []*goods)
	view := func(name string, b *company, all []*goods, outputs ...output) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, o := range outputs {
				try(t, name, func() { o(t, b, all) })
			}
		})
	}
	view("owner and customer", w.owner, stock,
		declarations, calmDeclaration, forms, lists, gaps, screening, proofs, lateNews, contraryAnswers, webShop,
		pages, webAPI, shipments, sales, certificates,
		summaryFiles, checkPages)
	view("maker", w.vendor, stones, assemblies, func(t *testing.T, b *company, _ []*goods) { proofs(t, b, unadvised) })
	view("prospect", w.prospect, offered, offers)
	view("memo holder", w.holder, lent, memos)
	laboratoryReports(t, w)
	othersFindings(t, w)
	correctedGoods(t, w)
	disclosures(t, w)
}

// try reports a refused event or command, and lets the other cells go on.
func try(t *testing.T, what any, f func()) {
	if err := recovered(f); err != nil {
		t.Errorf("%s: %v", what, err)
	}
}

func recovered(f func()) (err any) {
	defer func() { err = recover() }()
	f()
	return nil
}

// outputSlices is odd, so that the rows of a slice differ in their placements.
const outputSlices = 9

// placedRow is a case of TestOutputsAgree.
type placedRow struct {
	index     int // of rows
	placement placement
	featured  bool
}

// placedRows returns the cases that this run plays, in the order of the rows.
func placedRows(t *testing.T) []placedRow {
	var always, others []placedRow
	for i, r := range rows {
		possible := slices.DeleteFunc(slices.Clone(placements), func(p placement) bool { return r.impossible[p] != "" })
		for k, p := range possible {
			c := placedRow{index: i, placement: p, featured: k == i/2%len(possible)}
			if r.lateNews && c.featured { // lateNews reads these goods together, in one declaration
				always = append(always, c)
			} else {
				others = append(others, c)
			}
		}
	}
	cases := slices.Concat(always, suitetest.Slice(t, outputSlices, others))
	slices.SortStableFunc(cases, func(a, b placedRow) int { return a.index - b.index })
	return cases
}

func (w *world) playAll(cases []placedRow, seller *company, wanted func(*goods) bool, move step) (all []*goods) {
	for _, c := range cases {
		r := rows[c.index]
		g := &goods{world: w, row: r, placement: c.placement, seller: seller, featured: c.featured}
		if wanted(g) && (r.lateNews || r.ownWord || shoptest.IsConfidential(c.index) == w.confidential) {
			try(w.t, g, func() {
				g.play(move)
				all = append(all, g)
			})
		}
	}
	return all
}

func filter(all []*goods, keep func(*goods) bool) []*goods {
	return slices.DeleteFunc(slices.Clone(all), func(g *goods) bool { return !keep(g) })
}

func forSale(g *goods) bool { return !g.refused && !g.away }

// each is for outputs of one item at a time. Two run at once, since much of their time is spent waiting.
func each(t *testing.T, all []*goods, f func(g *goods, id string)) {
	var workers sync.WaitGroup
	for half := range slices.Chunk(all, len(all)/2+1) {
		workers.Go(func() {
			for _, g := range half {
				try(t, g, func() { f(g, g.item.String()) })
			}
		})
	}
	workers.Wait()
}

func withIDs(all []*goods, args ...string) []string {
	for _, g := range all {
		args = append(args, g.item.String())
	}
	return args
}

func decode[T any](text string) (value T) {
	must(0, json.Unmarshal([]byte(text), &value))
	return value
}

func declarations(t *testing.T, b *company, all []*goods) {
	if b.confidential { // signed summaries lack these notes, which are about an offer or another item
		all = filter(all, func(g *goods) bool { return g.want != "note in-transit" && g.want != "note claimed-first" })
	}
	folder := b.path("")
	check(t, "declare JSON", private|details|newsOnly, inJSON(b.json("declare", "--all", "--out", folder)), all...)
	check(t, "declare", private|describes|statement, inGroupedText(b.types("declare", "--all", "--out", b.path(""))), all...)
	facts := filter(all, func(g *goods) bool { return !g.ownWord }) // contraryAnswers reads the declarant's word
	check(t, "declaration.json", details|describes, inJSON(read(folder, "declaration.json")), facts...)
	check(t, "declaration.html", details|describes|origins|statement, inHTML(read(folder, "declaration.html"), "item"), all...)
	workbook := must(excelize.OpenFile(filepath.Join(folder, "declaration.xlsx")))
	defer workbook.Close()
	var lines strings.Builder
	for _, cells := range must(workbook.GetRows("Materials")) {
		fmt.Fprintf(&lines, "%q\n", cells)
	}
	check(t, "declaration.xlsx", describes|origins, inLines(lines.String()), all...)
	if b.confidential {
		history := b.path("")
		b.auditor.types("bundle", "--declaration", folder, "-o", history)
		b.types("verify", folder, "--history", history)
	}
	verified := b.json("verify", folder)
	check(t, "verify declaration JSON", details|describes, inJSON(verified), facts...)
	start, _, _ := strings.Cut(b.types("verify", folder), "The declaration verifies")
	check(t, "verify declaration", describes|statement, inGroupedText(start), all...)

	statements := decode[declaration.Declaration](verified).Statements
	for _, g := range filter(facts, isDiamond) {
		var forms, points int
		for _, s := range statements {
			if slices.Contains(s.Items, g.label) {
				forms++
			}
			for _, c := range s.Warnings.Adverse() {
				if slices.Contains(c.Items, g.label) && slices.Contains(g.filed(), c.Rank.String()+" "+c.Code) &&
					strings.Contains(start, c.Text) {
					points++
				}
			}
		}
		if forms != 2 || points < forms*len(g.filed()) {
			t.Errorf("declared statements: %s: %d forms with %d points, want two with %q", g, forms, points, g.filed())
		}
	}
}

func isDiamond(g *goods) bool { return g.record.Material == custodyv1.Material_MATERIAL_DIAMOND }

// filed returns what a statement on diamonds must print.
func (g *goods) filed() []string {
	switch {
	case g.private:
		return nil
	case g.against != "":
		return append(g.adverse(), "warning "+g.against)
	}
	return g.adverse()
}

func calmDeclaration(t *testing.T, b *company, all []*goods) {
	folder := b.path("")
	honest := filter(all, func(g *goods) bool { return len(g.adverse()) == 0 && g.against == "" })
	text := b.types(withIDs(honest, "declare", "--out", folder)...) + b.types("verify", folder)
	red := regexp.MustCompile(`class="[^"]*(bad|warnings).*`)
	if found := alarm.FindString(text) + red.FindString(read(folder, "declaration.html")); found != "" {
		t.Errorf("declaration of honest goods: %s", found)
	}
}

func lists(t *testing.T, b *company, all []*goods) {
	check(t, "list JSON", private, inJSON(b.json("list")), all...)
	check(t, "list", private, inLines(b.types("list", "--limit=1000")), all...)
	export := b.run("list", "--csv")
	check(t, "list CSV", 0, inLines(export.stdout), all...)
	check(t, "exporting a list", private, inLines(export.stderr), filter(all, func(g *goods) bool { return g.private && !g.corrected })...)
	for _, g := range filter(all, func(g *goods) bool { return g.corrected }) {
		if row := linesWith(g.item.String(), export.stdout); !strings.Contains(row, "corrects the record") {
			t.Errorf("list CSV: %s: lacks the correction: %s", g, row)
		}
	}
	check(t, "inbox JSON", private|newsOnly, inJSON(b.json("inbox")), all...)
	inbox := b.types("inbox")
	check(t, "inbox", private|newsOnly, inLines(inbox), filter(all, func(g *goods) bool { return !g.corrected })...)
	for _, g := range filter(all, func(g *goods) bool { return g.corrected }) { // the seller's own word is a task, and no news
		task := linesWith("custody correct --kept", inbox)
		if namesSetPart := g.placement == setStone && strings.Contains(task, "14K (recorded: 24K)"); !g.isIn(task) && !namesSetPart {
			t.Errorf("inbox: %s: has no task to sign the correction:\n%s", g, inbox)
		}
	}
	each(t, all, func(g *goods, id string) {
		check(t, "show JSON", private|details|describes, inJSON(b.json("show", id)), g)
		check(t, "show", private|details|describes|origins, inText(b.types("show", g.label)), g)
	})
}

func gaps(t *testing.T, b *company, all []*goods) {
	output := b.json("gaps")
	find := inJSON(output)
	check(t, "gaps JSON", private|partial, find, all...)
	check(t, "gaps", private, inGroupedText(b.types("gaps")), filter(all, func(g *goods) bool { return find(g).listed })...)

	// The gold of a piece is always unknown, and that of the subject never.
	type material struct {
		item string
		gold bool
	}
	asked, undeclared := map[material]bool{}, map[material]bool{}
	type supplier struct {
		Gaps []struct {
			Item     ledger.ItemID
			Material string
		}
	}
	for _, s := range decode[struct{ Suppliers []supplier }](output).Suppliers {
		for _, gap := range s.Gaps {
			asked[material{gap.Item.String(), gap.Material == "gold"}] = true
		}
	}
	folder := b.path("")
	b.types("declare", "--all", "--out", folder)
	for _, item := range decode[declaration.Declaration](read(folder, "declaration.json")).Items {
		for _, m := range item.Materials {
			if m.Unknown() && !m.Alloying {
				undeclared[material{item.ID, strings.HasPrefix(m.Code, "metal/gold")}] = true
			}
		}
	}
	for _, g := range all {
		for gold, want := range map[bool]bool{false: g.unknown, true: g.placement == billLine || g.placement == setStone} {
			if m := (material{g.item.String(), gold}); asked[m] != want || undeclared[m] != want {
				t.Errorf("unknown origin: %s: gold %t: gaps says %t and declare %t, want %t", g, gold, asked[m], undeclared[m], want)
			}
		}
	}
}

const policy = "--policy=us-russian-diamonds"

func screening(t *testing.T, b *company, all []*goods) {
	checkScreening(t, b, all, "--stock", private|describes)
}

func checkScreening(t *testing.T, b *company, all []*goods, choice string, d duty) {
	output := b.json("screen", choice, policy)
	verdicts := map[string]string{}
	for _, item := range decode[struct {
		Items []struct{ Item, Verdict string }
	}](output).Items {
		verdicts[item.Item] = strings.ToLower(item.Verdict)
	}
	// A screening gives its own result as the verdict, and not as a concern.
	isResult := func(g *goods) bool { return d&private != 0 && g.want == screeningFlagged }
	for _, g := range all {
		verdict := verdicts[g.item.String()]
		if verdict == "clear" && (g.blocked || g.lateNews && isDiamond(g) || strings.HasPrefix(g.want, "stop")) || isResult(g) && verdict != "flagged" {
			t.Errorf("screen verdict: %s: %s", g, verdict)
		}
	}
	all = filter(all, func(g *goods) bool { return !isResult(g) })
	d |= screened
	check(t, "screen JSON", d, inJSON(output), all...)
	check(t, "screen", d&^describes, inGroupedText(b.types("screen", choice, policy)), all...)
}

func (b *company) bundle(all ...*goods) string {
	file := b.path("")
	b.types(withIDs(all, "bundle", "--record-only", "-o", file+".custody")...)
	if all[0].unadvised {
		must(0, os.Remove(file+advisory.Extension))
		must(0, os.Remove(file+signed.Extension))
	}
	return file + ".custody"
}

// proofs reads what a buyer gets from a bundle.
func proofs(t *testing.T, b *company, all []*goods) {
	all = filter(all, hasEntries)
	for some := range slices.Chunk(all, 50) { // set stones count toward the limit of 100
		file := b.bundle(some...)
		check(t, "verify JSON", describes, inJSON(b.json("verify", file)), some...)
		check(t, "report JSON", details|describes, inJSON(b.json("report", "--bundle", file)), some...)
		check(t, "report", describes, inGroupedText(b.types("report", "--bundle", file)), some...)
		check(t, "EPCIS", details|describes, inJSON(b.types("epcis", "--bundle", file)), some...)
		if !some[0].unadvised {
			checkScreening(t, b, filter(some, func(g *goods) bool { return !g.private }), "--bundle="+file, describes)
		}
		for _, form := range []string{"us-loose", "us-jewelry", "eu-origin"} {
			filed := map[string][]string{}
			points := decode[tradeform.Document](b.json("paper", form, "--bundle", file))
			for _, p := range points.Filed() {
				filed[p.Item] = append(filed[p.Item], name(p.Concern))
			}
			for _, g := range some {
				checkFiled(t, form+" JSON", g, filed[g.item.String()])
			}
		}
	}
	each(t, all, func(g *goods, _ string) {
		file, page := b.bundle(g), b.path(".html")
		check(t, "verify", describes, inVerified(b.types("verify", file)), g)
		b.types("paper", "us-jewelry", "--bundle", file, "--html", page)
		checkFiled(t, "us-jewelry", g, inHTML(read(page), "body")(g).adverse())
	})
}

// forms reads the statements that a seller fills without a file.
func forms(t *testing.T, b *company, all []*goods) {
	each(t, all, func(g *goods, id string) {
		form := []string{"us-loose", "us-jewelry", "eu-origin"}[len(g.news)%3]
		var filed []string
		for _, p := range decode[*tradeform.Document](b.json("paper", form, id)).Filed() {
			filed = append(filed, name(p.Concern))
		}
		checkFiled(t, form, g, filed)
	})
}

func checkFiled(t *testing.T, form string, g *goods, got []string) {
	isMissing := func(c string) bool { return !slices.Contains(got, c) }
	if want := g.filed(); slices.ContainsFunc(want, isMissing) || len(want) == 0 && len(got) > 0 {
		t.Errorf("%s: %s: has %q, want %q", form, g, got, want)
	}
}

func (w *world) siteFlag() string { return "--site=http://" + w.net.Nodes()[0].HTTPAddress }

func webShop(t *testing.T, b *company, all []*goods) {
	all = filter(all, func(g *goods) bool { return !g.away })
	for extension, in := range map[string]func(string) reader{".json": inJSON, ".csv": inLines} {
		file := b.path(extension)
		r := b.run("origins", "--no-links", "--out", file)
		check(t, "web shop"+extension, describes, in(read(file)), all...)
		check(t, "origins", private, inGroupedText(r.stdout+r.stderr), filter(all, func(g *goods) bool { return g.private })...)
	}
}

func (b *company) stockPages(query string, count int) (pages string) {
	for from := 0; from < count+len(placements); from += 100 { // one row leaves the rests of its lots
		pages += b.page(fmt.Sprint("stock?from=", from, query))
	}
	return pages
}

func pages(t *testing.T, b *company, all []*goods) {
	t.Run("page", func(t *testing.T) {
		b.openPage(t)
		first := b.page("") // its sections are short, but it must not list anything as clean
		check(t, "first page", private|partial, inHTML(first, "li"), all...)
		check(t, "first page", private|partial, inHTML(first, "tr"), all...)
		check(t, "goods to check", private|newsOnly, inHTML(b.stockPages("&state=contested", len(all)), "tr"), all...)
		check(t, "stock page", private, inHTML(b.stockPages("", len(all)), "tr"), all...)
		check(t, "declare page", private|statement, inGroupedHTML(b.page("declare")), all...)
		check(t, "screening page", 0, inGroupedHTML(b.page("screening?stock=1")), filter(all, func(g *goods) bool { return !g.private })...)
		each(t, all, func(g *goods, id string) {
			page := b.page("item/" + id)
			check(t, "item page", private|details|describes|origins, inHTML(page, "body"), g)
			if !g.unknown && strings.Contains(page, "<dt>Origin</dt>") {
				t.Errorf("item page: %s: also gives the origin as it was registered", g)
			}
		})
	})
}

func shipments(t *testing.T, b *company, all []*goods) {
	send := []string{"shipment", "send", "--dry-run", "--price=100EUR", "--to", b.prospect.dealer.Party().String()}
	for some := range slices.Chunk(filter(all, forSale), 100) {
		check(t, "shipment JSON", private, inJSON(b.json(withIDs(some, send...)...)), some...)
		r := b.run(withIDs(some, send...)...)
		check(t, "shipment", private, inGroupedText(r.stdout+r.stderr), some...)
	}
	each(t, filter(all, func(g *goods) bool { return g.refused }), func(g *goods, id string) {
		if r := b.run(append(send, id)...); r.code == 0 {
			check(t, "shipment", private, inText(r.stdout+r.stderr), g)
		}
	})
}

// checkPlan runs a command that the rules refuse for blocked goods, and that must warn of all others.
func checkPlan(t *testing.T, b *company, g *goods, args ...string) {
	r := b.run(append(args, "--yes", "-o", "json")...)
	if (r.code != 0) != g.refused {
		t.Errorf("%s: %s: exit code %d: %.200s", args[0], g, r.code, r.stderr)
	}
	if r.code != 0 {
		return
	}
	told := reading{listed: true}
	for _, c := range decode[struct{ Concerns []summary.Concern }](r.stdout).Concerns {
		told.concerns = append(told.concerns, name(c))
		g.told = append(g.told, c)
	}
	check(t, args[0]+" JSON", private, func(*goods) reading { return told }, g)
	check(t, args[0], private|newsOnly, inText(r.stderr), g)
}

func sales(t *testing.T, b *company, all []*goods) {
	each(t, filter(all, func(g *goods) bool { return !g.away }), func(g *goods, id string) {
		checkPlan(t, b, g, "sell", id, "--to=Customer A", "--price=100EUR")
	})
}

func assemblies(t *testing.T, b *company, all []*goods) {
	check(t, "list JSON", private, inJSON(b.json("list")), all...)
	each(t, all, func(g *goods, id string) { checkPlan(t, b, g, "transform", "assemble", id, "--add=gold 18k 4g") })
}

// certificates are printed after the sale, where the rules allowed one.
func certificates(t *testing.T, b *company, all []*goods) {
	each(t, all, func(g *goods, id string) {
		file := b.path(".html")
		r := b.run("paper", "certificate", id, "--html", file, b.siteFlag())
		if r.code != 0 {
			panic("certificate: " + r.stderr)
		}
		check(t, "certificate", describes|origins, inHTML(read(file), "body"), g)
		if g.private {
			check(t, "printing a certificate", private, inText(r.stdout+r.stderr), g)
		}
	})
}

func (b *company) link(g *goods) string {
	return decode[struct{ Link string }](b.json("share-link", g.item.String(), b.siteFlag())).Link
}

// linkRefusal returns the code with which a link is refused because the book knows better than the record, or "".
func (g *goods) linkRefusal() fault.Code {
	switch {
	case g.ownWord:
		return papers.AnswerNotFiled
	case g.inBook && g.corrected:
		return papers.LinkOverstates
	}
	return ""
}

// summaryFiles reads the file that a customer downloads from a link.
func summaryFiles(t *testing.T, b *company, all []*goods) {
	each(t, filter(all, func(g *goods) bool { return g.featured }), func(g *goods, id string) {
		if code := g.linkRefusal(); code != "" {
			if r := b.run("share-link", id, b.siteFlag(), "-o", "json"); !strings.Contains(r.stderr, string(code)) {
				t.Errorf("%s: a link is made: %s", g, r.stdout)
			}
			return
		}
		response := must(http.Get(b.link(g) + ".summary?version=2"))
		defer response.Body.Close()
		file := b.file(".summary", string(must(io.ReadAll(response.Body))))
		check(t, "verify summary JSON", describes, inJSON(b.json("verify", file)), g)
		check(t, "verify summary", describes|origins, inVerified(b.types("verify", file)), g)
		check(t, "screen summary JSON", describes, inJSON(b.json("screen", file, policy)), g)
	})
}

// checkPages follows printed links. The page is calm exactly if there is no bad news.
func checkPages(t *testing.T, b *company, all []*goods) {
	t.Run("check page", func(t *testing.T) {
		browser := browsertest.New(t)
		for _, g := range filter(all, func(g *goods) bool { return g.featured && g.linkRefusal() == "" }) {
			browser.Open(b.link(g))
			browser.Shows("on this summary")
			page := browsertest.Eval[string](browser, `() => document.getElementById('result').innerHTML`)
			check(t, "check page", describes|origins, inHTML(page, "body"), g)
			tellsOfIt := strings.Contains(page, `class="concern `) || strings.Contains(page, "Corrected in the record")
			var isListed bool // a certificate warns of a listed country
			b.withShop(func(s *shop.Service) {
				isListed = len(builtin.Listings(must(s.FreshSummary(t.Context(), nil, g.item)).Summary)) > 0
			})
			if bad := len(g.adverse()) > 0 && !g.private || isListed; bad != tellsOfIt {
				t.Errorf("check page verdict: %s: has an alert: %t", g, !bad)
			}
		}
	})
}

func offers(t *testing.T, b *company, all []*goods) {
	checkScreening(t, b, all, "--incoming", describes)
	othersGoods(t, b, all)
}

func memos(t *testing.T, b *company, all []*goods) {
	b.label(all)
	check(t, "list JSON", 0, inJSON(b.json("list")), all...)
	checkScreening(t, b, all, "--stock", describes)
	othersGoods(t, b, all)
	check(t, "stock page", 0, inHTML(b.stockPages("", len(all)), "tr"), all...)
}

func othersGoods(t *testing.T, b *company, all []*goods) {
	check(t, "inbox JSON", 0, inJSON(b.json("inbox")), all...)
	check(t, "inbox", 0, inLines(b.types("inbox", "--ids")), all...)
	b.openPage(t)
	each(t, all, func(g *goods, id string) {
		if g.featured {
			check(t, "show JSON", describes, inJSON(b.json("show", id)), g)
		}
		check(t, "item page", describes, inHTML(b.page("item/"+id), "body"), g)
	})
}
