package shoplives

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// badNews comes at the end of every life. The search also mixes it in; that would change the steps of the fixed seeds.
var badNews = []action{
	{"trade goods with a forged report", 1, func(c *computer) { c.tradeStopped(summary.DocumentForged, c.forgeReport) }},
	{"trade goods with an upheld dispute", 1, func(c *computer) { c.tradeStopped(summary.DisputeUpheld, c.loseDispute) }},
	{"pass a question on, and take the replies in any order", 1, (*computer).relayQuestion},
}

func (c *computer) forgeReport(t stock.Target) {
	sum := sha256.Sum256(contentOf(fmt.Sprint("report ", c.next())))
	filed := c.commit(c.Documents.PlanDocument(c.ctx, t, origin.Document{
		Kind: custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE, SHA256: sum[:],
		Claims: []string{"origin"}, Countries: "BW", Issuer: "Example Issuer", Number: fmt.Sprint(c.serial),
	}))
	c.commit(c.Documents.PlanDocumentWithdrawal(c.ctx, t, origin.DocumentWithdrawal{
		Attestation: filed.Receipt.Event, Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_FORGED,
	}))
}

func (c *computer) loseDispute(t stock.Target) {
	opened := c.commit(c.Oversight.PlanDispute(c.ctx, t, oversight.Dispute{Ground: custodyv1.DisputeGround_DISPUTE_GROUND_ORIGIN}))
	c.uphold(t.Item, opened.Receipt.Event[:])
}

// uphold has the association rule on a dispute.
func (c *computer) uphold(item ledger.ItemID, dispute []byte) {
	clerk := c.host.clerk()
	defer clerk.Close()
	session := must(clerk.Session())
	must(session.Client.Append(c.ctx, must(session.Sign(&custodyv1.Ruling{
		Item: item[:], Dispute: dispute, Outcome: custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD,
	}))))
}

// ruleAgain has the association repeat its ruling on a lost dispute that the shop has recorded again. The shop cannot
// record the lost ruling itself, and the rules let nobody sell goods while their dispute is open.
func (c *computer) ruleAgain(item ledger.ItemID) {
	response, err := c.Client.GetItem(c.ctx, item, client.Linearizable)
	if errors.Is(err, client.ErrRefused) { // the entry was about no item that the shop may read
		return
	}
	for _, dispute := range must(response, err).GetItem().GetDisputes() {
		c.uphold(item, dispute)
		c.look()
	}
}

// tradeStopped splits, sets and sells goods that have a stop, which must stay before and after each sync.
func (c *computer) tradeStopped(stop summary.Code, raise func(stock.Target)) {
	buyer := c.partner()
	c.outgrowSeen()
	buyer.outgrowSeen()
	requireStop := func(at *computer, items ...ledger.ItemID) {
		for _, when := range []string{"before", "after"} {
			for _, item := range items {
				l := must(at.Stock.Item(item))
				require(l.Concerns.Has(stop), "%s a sync, %s has lost the stop %s: %s", when, l.Label, stop, l.Standing())
			}
			at.look()
		}
	}
	parcel := c.register(100)
	raise(stock.Target{Item: parcel})
	requireStop(c.look(), parcel)
	parts := c.commit(c.Workshop.PlanTake(c.ctx, parcel, &custodyv1.Portion{Count: 5}, c.newLabel())).Made()
	requireStop(c, parts...)
	ring := c.commit(c.Workshop.PlanTransform(c.ctx, workshop.Transformation{
		Process: custodyv1.Process_PROCESS_ASSEMBLE, Items: parts[1:], Add: []string{"gold 18k 4g"}, Label: c.newLabel(),
	})).Made()[0]
	requireStop(c, ring)
	c.ship(shipping.SaleShipment, buyer, ring)
	requireStop(buyer.look(), ring)
	buyer.acceptAll()
	buyer.sellBy(func(terms retail.Sale) {
		sold := buyer.commit(buyer.Retail.PlanSale(buyer.ctx, stock.Target{Item: ring}, terms))
		require(fault.CodeOf(buyer.Planner.Strict(sold.Concerns)) == planning.GoodsStopped, "the sale has the concerns %v", sold.Concerns)
	})
	requireStop(buyer, ring)
}

// checkSummaries compares the cached summaries of the shop's own goods with those of their records.
func (c *computer) checkSummaries() {
	if c.Client.FinalSeen() > c.host.running.Replica().Size() { // see outgrowSeen
		return
	}
	cached := map[ledger.ItemID]*stock.Item{}
	for _, l := range must(c.look().Stock.List(stock.Query{})).Items {
		if l.State == stock.InStock || l.State == stock.Out {
			noError(c.Stock.Describe(l))
			cached[l.ID] = l
		}
	}
	fresh, omitted, err := c.Records.FreshSummaries(c.ctx, nil, slices.Collect(maps.Keys(cached))...)
	for item, r := range fresh {
		l := cached[item]
		got, want := must(json.Marshal(l.RawSummary().Summary)), must(json.Marshal(r.Summary))
		require(bytes.Equal(got, want), "%s: the summary of %s (%s) is\n%s\nand not\n%s", c.name, l.Label, l.Standing(), got, want)
	}
	require(err == nil, "%s: %v", c.name, err)
	require(len(omitted) == 0, "%s leaves out %v", c.name, omitted)
}
