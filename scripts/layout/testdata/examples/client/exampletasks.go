package examples

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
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
