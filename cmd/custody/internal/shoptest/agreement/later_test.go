package agreement

import (
	"os"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestNewsBeyondTheRecord covers readers whose entries lack a stop: sellers after the sale, and memo holders.
func TestNewsBeyondTheRecord(t *testing.T) {
	suitetest.NeedLong(t)
	w := newWorld(t)
	upheldLater := func(g *goods) {
		dispute := g.guild.do(&custodyv1.Dispute{Item: g.subject[:], Ground: custodyv1.DisputeGround_DISPUTE_GROUND_ORIGIN})
		g.guild.do(&custodyv1.Ruling{Item: g.subject[:], Dispute: dispute, Outcome: custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD})
	}
	play := func(seller *company, move step) []*goods {
		all := []*goods{
			{placement: loose, row: &row{news: "no news"}},
			{placement: loose, row: &row{news: "upheld", want: "stop dispute-upheld", late: steps{upheldLater}}},
			{placement: setStone, row: &row{news: "hold", want: "stop held", late: steps{held}}},
		}
		for _, g := range all {
			g.world = w
			g.seller = seller
			g.featured = true
			g.play(move)
		}
		return all
	}
	b := w.owner
	sold := play(b, func(g *goods) {
		b.types("sell", g.item.String(), "--to=Customer A", "--yes")
		b.types("inbox")
	})
	inbox := b.json("inbox")
	check(t, "inbox", newsOnly, inJSON(inbox), sold...)
	if calls := strings.Count(inbox, `"to-call"`); calls != 2 {
		t.Errorf("%d customers to call, want 2", calls)
	}
	certificates(t, b, sold)
	folder := b.path("")
	check(t, "declare", newsOnly, inJSON(b.json(withIDs(sold, "declare", "--out", folder)...)), sold...)
	id := sold[1].item.String()
	check(t, "verify declaration", newsOnly, inJSON(b.json("verify", folder)), sold...)
	bundle := b.bundle(sold[1])
	check(t, "verify with the summary", newsOnly, inJSON(b.json("verify", bundle)), sold[1])
	must(0, os.Remove(proof.SummariesPath(bundle)))
	if !strings.Contains(b.types("verify", bundle), telling.EndsAtSale) {
		t.Error("verify does not say that the record ends at the sale")
	}
	check(t, "EPCIS", 0, inJSON(b.types("epcis", id)), sold[1])
	for _, g := range sold {
		check(t, "show", 0, inJSON(b.json("show", g.item.String())), g)
		check(t, "screen", 0, inJSON(b.json("screen", g.item.String(), policy)), g)
	}
	checkPlan(t, b, sold[1], "take-in", id)
	checkPlan(t, b, sold[2], "repair", sold[2].item.String())

	passed := play(w.vendor, func(g *goods) { w.vendor.pass(g.item, w.prospect, sale) })
	reported(custodyv1.IncidentKind_INCIDENT_KIND_STOLEN)(&goods{world: w, row: &row{}, seller: w.prospect, item: passed[0].item})
	passed[0].want = "stop stolen"
	for _, g := range passed {
		check(t, "earlier owner's screen", 0, inJSON(w.vendor.json("screen", g.item.String(), policy)), g)
	}

	lent := play(w.vendor, func(g *goods) {
		w.vendor.pass(g.item, w.holder, memo)
		w.holder.types("inbox")
	})
	check(t, "holder's list", 0, inJSON(w.holder.json("list")), lent...)
	check(t, "holder's screen", 0, inJSON(w.holder.json("screen", "--stock", policy)), lent...)
}
