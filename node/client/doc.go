// Package client signs events for a custody ledger, sends them to its nodes over gRPC, and verifies the answers.
//
// The ledger records who holds and who owns each item, such as a stone or a ring. A business, called a party, changes
// an item by signing an event. A transfer takes two events: the sender's offer and the receiver's acceptance.
// This is a whole program:
//
//	// Registers a stone, offers it to a buyer, and verifies the receipt.
//	package main
//
//	import (
//		"context"
//		"fmt"
//		"log"
//		"os"
//
//		"github.com/custodyledger/custodyledger/ledger"
//		"github.com/custodyledger/custodyledger/node/client"
//		custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
//	)
//
//	func main() {
//		if len(os.Args) != 6 {
//			log.Fatal("expected the arguments GENESIS KEY BUYER STOCK-NUMBER CARATS")
//		}
//		seller := must(client.Open(os.Args[1], os.Args[2]))
//		defer seller.Close()
//		sale := client.Sale(must(ledger.ParsePartyID(os.Args[3])))
//		diamond := must(seller.NaturalDiamond(os.Args[4], os.Args[5]))
//		diamond.Acquisition = custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER // how the stone came to you
//
//		stone := must(seller.Register(diamond))          // signs on this computer
//		must(seller.Append(context.Background(), stone)) // returns when a majority has stored it
//		offer := must(seller.Offer(client.RegisteredRef(stone), sale))
//		proof := must(seller.Record(context.Background(), offer)) // also verifies the nodes' signatures
//		fmt.Println("item", client.RegisteredItem(stone), "is sent: entry", proof.Index, "is final")
//	}
//
//	func must[T any](value T, err error) T {
//		if err != nil {
//			log.Fatal(err)
//		}
//		return value
//	}
//
// # The ten calls that most programs need
//
//  1. [Open] reads the ledger's genesis file and your key, and returns a [Dealer], which has the other nine calls.
//  2. [Author.Register] signs an event that puts new goods on the ledger.
//  3. [Author.Offer] signs an offer of an item to another party.
//  4. [Author.Accept] signs the acceptance of an offer to you.
//  5. [Client.Append] sends a signed event, and returns when it is recorded.
//  6. [Dealer.Record] sends a signed event, and returns a verified proof when it is final.
//  7. [Dealer.GetItem] returns an item's holder, owner, open offers and stops.
//  8. [Dealer.ListItems] lists your stock, or the items that are offered to you.
//  9. [Dealer.WatchChanges] follows the changes of your goods, such as new offers and recalls.
//  10. [Client.SummaryFile] returns a proof of an item's origin, which anybody can verify.
//
// A Dealer embeds an [Author], which only signs, and a [Client], which talks to the nodes. Signing sends nothing.
//
// # Writes and errors
//
// The ledger records a signed event at most once, however often you send it. After a timeout or a crash, send the same
// bytes again instead of signing a new event. An [Outbox] does that for you, for single events and for groups.
// Each call already retries at the other nodes, until its context ends or [Config.Patience] has passed.
// It gives up sooner if it cannot connect to any node.
//
// Use errors.Is or errors.As to tell the kinds of failure apart. Test them in this order, because the first kind
// wraps the error that caused it:
//
//   - [*OutcomeUnknown]: the event may be recorded. Send the same event again, or ask [Client.Receipt].
//   - [*Refused]: a node rejected the request, and [Refused.Reason] says why. The event is not recorded,
//     but see [Refused.EarlierSendUnknown]. A [*Stopped] is the Dealer's own refusal of goods with a stop.
//   - [*Unreachable]: no node could serve the call, and the call recorded nothing. Try again later.
//   - [*Tampered]: a node's answer failed verification. Tell the association that runs the node.
//
// [Dealer.Record] can also return [ErrNotFinal], which means that the event is recorded but has no proof yet.
//
// # What is verified
//
// The genesis file names the nodes and their TLS keys, so the client needs no certificate authority.
// The client checks the signatures in every [Entry] that it returns, and every proof against its checkpoint.
//
// An event is recorded once a majority of the nodes has it on disk. It is final once a quorum of the associations,
// which run the nodes, has signed a checkpoint that includes it. A receipt from [Client.Append], and the results of
// [Client.GetItem] and [Client.ListItems], are supplied by one node without proof. Where you must not rely on one node,
// use [Dealer.Record], [Client.FinalItem] and [Client.Summaries].
//
// While it runs, a client remembers the newest final checkpoint that it has verified, and has the nodes prove that
// each other checkpoint is on the same history. That takes one more call for each new checkpoint. A proven
// contradiction is a [*Tampered] that wraps a [*Fork]. A verified recovery of the ledger resets the memory.
// Saved proofs are not compared, and neither are the checkpoints of a shop that keeps its own ledger.
//
// # All calls by task
//
// For a business's daily trade:
//
//   - Connect: [Open], [NewDealer], [New], [Dial], [FetchGenesis], [Client.Close], [Client.Status], [Client.StatusAt],
//     [Client.Genesis], [Client.LedgerID], [Client.Addresses], [Client.ServerCertificate], [Client.Confidential].
//   - Register goods: [Author.Register], [Dealer.NaturalDiamond], [Carats], [StockReference].
//   - Name an item in its next event: [RefOf], [RegisteredRef], [RegisteredItem], [OutputRef].
//   - Transfer goods: [Author.Offer], [Sale], [Author.Accept], [Author.AcceptPart], [Author.Decline],
//     [Author.Withdraw].
//   - Trade with customers and other non-members: [Author.Release], [Author.Reenter], [Author.VoidRelease].
//   - Cut, melt or assemble goods: [Author.Transform].
//   - File documents: [Author.Attest], [Author.AttestWithdraw].
//   - Correct a mistake: [Author.Void], [Author.Amend], [Author.Restate], [Author.UndoRestatement].
//   - Build any event: [Author.Draft], [Author.Private], [Author.In], [NewGroup], [CheckEvent].
//   - Send events once, whatever crashes: [Dealer.OpenOutbox], [Outbox.Record], [Outbox.RecordGroup].
//   - Send events: [Client.Append], [Dealer.Record], [Client.AppendFinal], [Client.AppendReceived],
//     [Client.AppendGroup], [Client.AppendGroupFinal], [Client.Stream].
//   - Find out what became of an event: [Client.Receipt], [Client.ReceiptState], [Client.VerifyProof],
//     [Client.VerifyReceipt], [Client.Absent], [Client.DisputeEnd].
//   - Read items and parties: [Client.GetItem], [Client.ListItems], [Client.History], [Client.ProveItem],
//     [Client.FinalItem], [Client.GetParty], [Client.GetPartyAt], [PartyOf].
//   - Follow changes: [Dealer.WatchChanges], [Client.WatchMine], [Client.Watch], [Client.ListChanged],
//     [Client.ListChangedSummaries].
//   - Prove origin with a summary: [Client.SummaryFile], [Client.Summaries],
//     [Client.SummariesAsOf], [Client.PartSummaries], [Client.LinkedSummary], [Client.BeginIssuance],
//     [Client.Endorse].
//   - Prove an item's whole history: [Client.Bundle], [Client.OfferBundle],
//     [Client.BundleAdvisories].
//   - Look for recalls, thefts and bans: [Dealer.GetItem], [Dealer.ListItems], [Dealer.FinalItem], [StopsOf],
//     [Dealer.RecordDespite], [Client.Advisories], [Client.ListAdvisories], [Client.ItemNotice], [Client.Trace],
//     [Client.FindClaim], [Client.FindLinked].
//   - Manage keys: [Author.Party], [Author.Key], [Author.KeyAdd], [Author.KeyRevoke].
//   - Exchange encrypted mail: [Client.CallMail].
//   - Carry what the client has learned over to the next run: [Client.Members], [Client.RefreshMembers],
//     [Client.MembersAsked], [Client.Answered], [Client.Learned], [Client.FinalSeen], [Client.SummaryVersion],
//     [Client.RequireSummaryVersion].
//
// For auditors, accredited issuers and associations:
//
//   - Audit the log: [Client.Entries], [Client.Entry], [Client.Final], [Client.SignedHeads],
//     [Client.TreeHead], [Client.Inclusion], [Client.Consistency], [Client.ReportLoss].
//   - Verify who runs the ledger: [Client.AskMembers], [Client.RecentMembers], [Client.TrustMembers],
//     [Client.PolicyBundle], [Client.TrustPolicy].
//   - Review documents that were filed in your name: [Client.Copies].
//   - Admit and look after businesses: [JoinNode], [NewAdmission], [Author.PartyAdmit], [Author.PartySponsor],
//     [Author.PartySuspend], [Client.ListParties], [Client.ListCases].
//   - Govern the ledger: [Client.GetPolicy], [Client.Progress], [Client.SubmitResolution].
//
// Of the other folders of node, it may import contract and keyfile.
package client
