package agreement

import (
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// contraryAnswers reads the outputs of goods whose supplier contradicts the record. The other tests see to it that
// outputs have the concern. This one looks at the country, the verdicts, the links and the declarant's word.
func contraryAnswers(t *testing.T, b *company, all []*goods) {
	each(t, filter(all, func(g *goods) bool { return g.ownWord }), func(g *goods, id string) {
		saysRussia := g.origin != ""
		check(t, "show JSON", private|details, inJSON(b.json("show", id)), g)
		namesRussia := func(c summary.Concern) bool { return c.IsContraryAnswer() && slices.Contains(c.Found.Countries, "RU") }
		if slices.ContainsFunc(g.told, namesRussia) != saysRussia {
			t.Errorf("%s: the concerns are %+v", g, g.told)
		}

		// The declaration's facts follow the record, and every statement has the answer beside it.
		folder := b.path("")
		b.types("declare", id, "--for=US", "--out", folder)
		d := decode[declaration.Declaration](b.json("verify", folder))
		isAnswer := func(c *declaration.Cause) bool {
			return c.Code == string(summary.AnswerUnrecorded) && strings.Contains(c.Text, g.origin)
		}
		if len(d.Concerns) > 0 || !slices.ContainsFunc(d.Warnings, isAnswer) || len(d.Statements) == 0 {
			t.Errorf("%s: the declaration has concerns %v, warnings %v and %d statements", g, d.Concerns, d.Warnings, len(d.Statements))
		}
		for _, s := range d.Statements {
			if !slices.ContainsFunc(s.Warnings, isAnswer) {
				t.Errorf("%s: statement %s lacks the answer", g, s.Kind)
			}
		}

		// The seller and whoever gets the declaration reach the verdict that a filed finding would give.
		own := decode[struct{ Items []struct{ Verdict string } }](b.json("screen", id, policy)).Items[0].Verdict
		totals := decode[struct{ Totals map[string]int }](b.json("screen", folder, policy)).Totals
		isLoose := g.placement == loose || g.placement == ancestor
		if strings.EqualFold(own, "clear") || totals["clear"] > 0 {
			t.Errorf("%s: screening gives %s, and of the declaration %v", g, own, totals)
		}
		if saysRussia && isLoose && (!strings.EqualFold(own, "flagged") || totals["flagged"] != 1) {
			t.Errorf("%s: screening gives %s, and of the declaration %v; want flagged", g, own, totals)
		}

		// Nothing that is printed leads to the bare record.
		certificate, labels, products := b.path(".html"), b.path(".html"), b.path(".json")
		b.types("paper", "certificate", id, "--html", certificate, b.siteFlag())
		b.types("paper", "labels", id, "--html", labels, b.siteFlag())
		b.types("origins", g.label, "--out", products, b.siteFlag())
		if strings.Contains(read(certificate)+read(labels), ledger.ShareLinkPath) || decode[papers.OriginList](read(products)).Products[0].Link != "" {
			t.Errorf("%s: a paper has a link", g)
		}

		if !b.confidential {
			check(t, "report JSON", details, inJSON(b.json("report", id)), g)
			check(t, "EPCIS", details, inJSON(b.types("epcis", id)), g)
		}
	})
}
