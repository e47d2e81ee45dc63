package client_test

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"log"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The examples follow one made-up stone. A program gets a Dealer from client.Open.
var (
	now                 = time.Now
	wholesaler, jeweler *client.Dealer
	stoneID, ringID     ledger.ItemID
	answerID            ledger.EventID
	ringSummary         *summary.Summary
	summaryFile         []byte
	summaryReport       *signed.Report
)

// Register a stone of unknown origin under its stock number.
func ExampleAuthor_Register() {
	goods := must(wholesaler.NaturalDiamond("D-101", "1.00"))
	goods.Acquisition = custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER
	goods.Description = &custodyv1.Description{Shape: "round", Colour: "G", Clarity: "VS1"}
	event := must(wholesaler.Register(goods))
	must(wholesaler.Append(context.Background(), event))
	stoneID = client.RegisteredItem(event)
}

// Record a supplier's answer on the origin, and keep the supplier's name off the ledger.
func ExampleAuthor_Attest() {
	letter := sha256.Sum256([]byte("the content of the supplier's letter"))
	// Store this value: it is the only way to disclose the name later.
	supplier := must(wholesaler.Private(custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_ISSUER, "Example Supplies"))
	event := must(wholesaler.Attest(stoneID, &custodyv1.Attest{
		Kind:           custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION,
		DocumentSha256: letter[:],
		Countries:      []string{"BW"},
		Claims:         []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_ORIGIN, Level: custodyv1.Evidence_EVIDENCE_STATED}},
	}, supplier))
	must(wholesaler.Append(context.Background(), event))
	answerID = event.ID()
}

// Take back an answer that was filed by mistake.
func ExampleAuthor_AttestWithdraw() {
	event := must(wholesaler.AttestWithdraw(stoneID, answerID, custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE))
	must(wholesaler.Append(context.Background(), event))
}

// Sell a stone to another member. For a memo, set Mode and Until in the terms.
func ExampleAuthor_Offer() {
	ctx := context.Background()
	view := must(wholesaler.GetItem(ctx, stoneID, client.Linearizable)).Item
	terms := client.OfferTerms{To: jeweler.Party(), Mode: custodyv1.Mode_MODE_SALE, ExpiresAt: now().AddDate(0, 0, 7)}
	must(wholesaler.Append(ctx, must(wholesaler.Offer(client.RefOf(view), terms))))
}

// Accept a stone that has arrived.
func ExampleAuthor_Accept() {
	ctx := context.Background()
	view := must(jeweler.GetItem(ctx, stoneID, client.Linearizable)).Item
	for _, offer := range view.OpenOffers {
		if ledger.PartyID(offer.To) == jeweler.Party() {
			event := must(jeweler.Accept(client.RefOf(view), ledger.EventID(offer.EventId), ledger.PartyID(offer.From)))
			must(jeweler.Append(ctx, event))
		}
	}
}

// Set a stone of 1 ct in 4 g of 18K gold.
func ExampleAuthor_Transform() {
	ctx := context.Background()
	weighed := func(micrograms uint64) *custodyv1.Mass {
		return &custodyv1.Mass{Micrograms: micrograms, Basis: custodyv1.MassBasis_MASS_BASIS_WEIGHED}
	}
	view := must(jeweler.GetItem(ctx, stoneID, client.Linearizable)).Item
	event := must(jeweler.Transform([]ledger.ItemRef{client.RefOf(view)}, &custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_ASSEMBLE,
		Country: "US",
		Additions: []*custodyv1.BillLine{{
			Material: custodyv1.Material_MATERIAL_METAL,
			Form:     custodyv1.Form_FORM_PART,
			Mass:     weighed(4_000_000),
			Composition: []*custodyv1.Constituent{
				{Metal: custodyv1.Metal_METAL_GOLD, Micrograms: 3_000_000},
				{Metal: custodyv1.Metal_METAL_OTHER, Micrograms: 1_000_000},
			},
		}},
		Outputs: []*custodyv1.Output{{Form: custodyv1.Form_FORM_PIECE, Mass: weighed(4_200_000)}},
	}))
	must(jeweler.Append(ctx, event))
	ringID = client.OutputRef(event, 0).Item
}

// Verify the record of a ring, and look for stops and warnings before a sale.
func ExampleClient_Bundle() {
	ctx := context.Background()
	_, proved, err := jeweler.Bundle(ctx, ringID, stoneID) // a set stone has entries of its own
	if err != nil {
		log.Fatal(err)
	}
	_, lists, err := jeweler.BundleAdvisories(ctx, proved)
	if err != nil {
		log.Print(err) // the summary then has the warning summary.NotChecked
	}
	ringSummary = summary.Of(must(provenance.OfBundleAdvised(proved, lists, ringID)).Item(ringID))
	for _, concern := range ringSummary.Concerns.Adverse() {
		fmt.Println(concern.Rank, concern.Code, telling.Sentence(concern))
	}
}

// Get the proof of a ring as a file that anybody can verify. It works on a confidential ledger too.
func ExampleClient_SummaryFile() {
	file, report, err := jeweler.SummaryFile(context.Background(), ringID)
	if err != nil {
		log.Fatal(err)
	}
	summaryFile, summaryReport = file, report // save the file as ring.summary
}

// Sell a ring to a customer, whom the ledger does not name.
func ExampleAuthor_Release() {
	ctx := context.Background()
	view := must(jeweler.GetItem(ctx, ringID, client.Linearizable)).Item
	must(jeweler.Append(ctx, must(jeweler.Release(client.RefOf(view), custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, "US"))))
}

// exampleNode starts a node with closed reads, at which every write becomes final.
func exampleNode(w *apitest.World) *apitest.Server {
	return w.Serve(0, w.Finalizing(), func(c *api.Config) {
		c.Finality = w.Backend
		c.StatementSigner = apitest.StatementSigner{World: w, Nodes: []int{0, 1}}
	})
}

// exampleDealer admits a new dealer, and connects it to a node.
func exampleDealer(w *apitest.World, server *apitest.Server) *client.Dealer {
	author := w.Dealer()
	var config client.Config
	c := w.Client(func(c *client.Config) {
		c.Login = func(context.Context) (*tls.Certificate, error) { return w.Login(author.Party()), nil }
		config = *c
	}, server)
	d := must(client.NewDealer(config, keyfile.Key{Party: author.Party(), Private: w.KeyOf(author.Party()), ReferenceSecret: make([]byte, 32)}))
	d.Close()
	d.Client = c // these two have the world's clock
	d.Author = author
	return d
}

// startExamples gives the examples their clock and their two dealers, on a new ledger.
func startExamples(t *testing.T, rulesVersion func(*ledger.Genesis)) {
	w := apitest.New(t, rulesVersion)
	server := exampleNode(w)
	now = w.Now
	wholesaler = exampleDealer(w, server)
	jeweler = exampleDealer(w, server)
}

// TestExamples runs the examples in order against a node with closed reads.
func TestExamples(t *testing.T) {
	startExamples(t, ledgertest.OnVersion3)
	for _, example := range []func(){
		ExampleAuthor_Register, ExampleAuthor_Attest, ExampleAuthor_AttestWithdraw, ExampleAuthor_Attest, ExampleAuthor_Offer,
		ExampleAuthor_Accept, ExampleAuthor_Transform, ExampleClient_Bundle, ExampleClient_SummaryFile, ExampleAuthor_Release,
	} {
		example()
	}
	if parts := ringSummary.Parts; len(parts) != 2 || parts[1].Origins[0].Countries != "BW" || !ringSummary.Concerns.Has(summary.AnswerWithdrawn) {
		t.Errorf("the ring is %+v", ringSummary)
	}
	if !signed.IsFile(summaryFile) || len(summaryReport.Summaries) != 1 {
		t.Errorf("the ring's proof is %+v", summaryReport)
	}
	if view := must(jeweler.GetItem(t.Context(), ringID, client.Linearizable)).Item; view.Custody.GetOutside() == nil {
		t.Errorf("the ring is not sold: %v", view.Custody)
	}
}
