package agreement

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/report"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// lateNews reads the outputs that join entries with a signed summary, and those that must say that they lack one.
func lateNews(t *testing.T, b *company, all []*goods) {
	all = filter(all, func(g *goods) bool { return g.lateNews })
	lacks := func(output string) bool { return strings.Contains(output, `"lacks_late_news": true`) }
	each(t, all, func(g *goods, id string) {
		folder := b.path("")
		b.types("declare", id, "--out", folder)
		screened := b.json("screen", folder, policy)
		if lacks(screened + b.json("verify", folder) + b.json("show", id) + b.json("screen", id, policy)) {
			t.Errorf("%s: an output says that it lacks late news", g)
		}
		type verdicts struct{ Totals map[string]int }
		want := map[string]string{"mined-in-russia": "flagged"}[g.against]
		if got := decode[verdicts](screened).Totals; isDiamond(g) && got["clear"] > 0 || want != "" && got[want]+got["worse_while_loose"] == 0 {
			t.Errorf("screen declaration: %s: %v", g, got)
		}
		for _, m := range decode[declaration.Declaration](read(folder, "declaration.json")).Items[0].Materials {
			if m.ReportedOn != "" && !strings.Contains(m.WhoSays, telling.Recorder) {
				t.Errorf("declaration.json: %s: according to %s", g, m.WhoSays)
			}
		}
		lateEntries(t, b, g)
		if hasEntries(g) {
			file := b.bundle(g)
			if lacks(b.json("verify", file) + b.json("screen", "--bundle", file, policy)) {
				t.Errorf("%s: a reader of a bundle and its summary says that it lacks late news", g)
			}
			must(0, os.Remove(proof.SummariesPath(file)))
			if !lacks(b.json("verify", file)) || !lacks(b.json("screen", "--bundle", file, policy)) {
				t.Errorf("%s: a reader of a bundle alone does not say that it lacks late news", g)
			}
		}
	})
	for _, to := range []string{"US", "EU"} {
		folder, diamonds := b.path(""), filter(all, isDiamond)
		b.types(withIDs(diamonds, "declare", "--for", to, "--out", folder)...)
		statements := decode[declaration.Declaration](read(folder, "declaration.json")).Statements
		for _, g := range diamonds {
			var got []string
			for _, s := range statements {
				for _, c := range s.Warnings.Adverse() {
					if slices.Contains(c.Items, g.label) {
						got = append(got, c.Rank.String()+" "+c.Code)
					}
				}
			}
			if to == "US" || g.placement == loose || g.placement == ancestor { // the EU's statement is about loose stones
				checkFiled(t, "declare for "+to, g, got)
			}
		}
	}
	t.Run("late declaration on the check page", func(t *testing.T) {
		folder, browser := b.path(""), browsertest.New(t)
		b.types(withIDs(all, "declare", "--out", folder)...)
		browser.Open(b.link(all[0]))
		browser.Inspect("late-origin")
		browser.Open(b.link(all[len(all)-1]))
		browser.Inspect("late-sorted")
		browser.Open(strings.TrimPrefix(b.siteFlag(), "--site=") + ledger.ShareLinkPath)
		browser.Choose("Proof file", "proof.zip", []byte(read(folder, "proof.zip")))
		browser.Shows("Signed declaration", "Russia", "Stop")
		browser.Hides(telling.LacksLateNews)
		browser.Inspect("late-declaration")
	})
}

func lateEntries(t *testing.T, b *company, g *goods) {
	id, pattern := g.item.String(), regexp.MustCompile(g.origin)
	r := decode[report.Report](b.json("report", id))
	check(t, "report JSON", details, inJSON(b.json("report", id)), g)
	known := slices.ContainsFunc(r.Items[0].Parts, func(p report.Part) bool {
		return slices.ContainsFunc(p.Components, func(c report.Component) bool { return !c.Unknown && pattern.MatchString(c.Text) })
	})
	if known == g.unknown {
		t.Errorf("report: %s: has the origin: %t", g, known)
	}
	lineage := b.json("lineage", id)
	if l := decode[report.Lineage](lineage); (l.Notice != "") != (len(l.Nodes) > 1 || !hasEntries(g)) {
		t.Errorf("lineage: %s: %d items, notice %q", g, len(l.Nodes), l.Notice)
	}
	if !pattern.MatchString(lineage) {
		t.Errorf("lineage: %s: does not give the origin", g)
	}
}

func TestAssociationHearsOfFindingOnSoldPart(t *testing.T) {
	suitetest.NeedLong(t)
	w := newWorldOf(t, true)
	g := &goods{world: w, seller: w.vendor, placement: loose, row: &row{
		is: steps{parcel}, early: steps{halved}, late: steps{foundGrown},
	}}
	g.play(func(g *goods) { w.vendor.pass(g.item, w.owner, sale) })
	b := w.guild
	w.equip(b)
	b.types("login")
	cases := decode[struct {
		Cases []struct{ Kind, Item, Lot string } `json:"lot_findings"`
	}](b.json("inbox")).Cases
	if id := g.item.String(); len(cases) != 1 || cases[0].Item != id || !strings.Contains(b.types("inbox"), id) {
		t.Fatalf("inbox: %+v", cases)
	}
	if lot := cases[0].Lot; lot == "" || lot == cases[0].Item || !strings.Contains(b.types("inbox"), "custody recall "+lot) {
		t.Errorf("the inbox does not name the lot: %+v", cases)
	}
	b.openPage(t)
	if page := b.page("cases"); !strings.Contains(page, g.item.String()) || !strings.Contains(page, `href="do/recall?goods=`+cases[0].Lot) {
		t.Error("the page lacks the case or its next step")
	}
}
