package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/contract/sigqueue"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Stated is an item's state at a final checkpoint, signed by a quorum of the associations.
type Stated struct {
	Statement ledger.Statement
	Note      *checkpoint.Note
	Policy    ledger.Policy // in force at the note
	// By has the names of the associations that signed.
	By   []string
	Item *custodyv1.ItemView
	// Summary is set only for confidential goods, and is then all that the associations signed. Statement has only
	// the values that follow from the summary. One node supplies the holder, owners and offers in Item, without
	// proof.
	Summary *signed.Summary
	// MayBeRestated means that the item has later entries, and that the nodes gave no summary of it. The description in
	// Item is then the first one, which an owner may have changed.
	MayBeRestated bool
}

// FinalItem returns an item's state at a final checkpoint, without trusting any one node. It verifies the
// checkpoint, a quorum's signatures of the state, and the event that made the item, and derives the view from them.
// For confidential goods, see [Stated.Summary].
//
// If the record was amended or corrected, the description in the view is that of the item's signed summary. It then
// lacks the places of processing, customs origin and export; [Client.Summaries] has the route.
func (c *Client) FinalItem(ctx context.Context, item ledger.ItemID) (*Stated, error) {
	var stated *Stated
	seen := c.FinalSeen()
	_, err := c.with(ctx, reading, func(ctx context.Context, n *node) error {
		return n.checked.recent(ctx, func(ctx context.Context) (size uint64, err error) {
			if stated, err = c.finalItem(ctx, n, item, seen); err != nil {
				return 0, err
			}
			return stated.Note.Size, nil
		})
	})
	if errors.Is(err, &Refused{Reason: ReasonConfidential}) {
		if from, _ := c.Confidential(ctx); from != 0 { // or one node could choose the weaker answer
			return c.finalSummarized(ctx, item)
		}
	}
	if err == nil && stated.Statement.LastIndex > stated.Statement.Registered {
		err = c.describeAsOfNow(ctx, stated)
	}
	return keep(stated, err)
}

func (c *Client) finalItem(ctx context.Context, n *node, item ledger.ItemID, seen uint64) (stated *Stated, err error) {
	request := &custodyv1.GetItemRequest{
		Item: item[:], Consistency: &custodyv1.Consistency{Level: &custodyv1.Consistency_Final{Final: true}}, WithoutView: true,
	}
	response, err := n.ledger.GetItem(ctx, request)
	if err != nil {
		return nil, err
	}
	if stated, err = c.checkStated(ctx, n, item, response.Final, seen); err != nil {
		return nil, err
	}
	// The stated id is a hash of this event, which ItemOf checks, so its signature adds nothing.
	registration, err := c.decodeUnsigned(n, response.Registration)
	if err != nil {
		return nil, err
	}
	if registration.Index != stated.Statement.Registered {
		return nil, n.tamperedAt(registration.Index, "the registration of the item is stated to be entry %d", stated.Statement.Registered)
	}
	if stated.Item, err = ItemOf(stated.Statement, registration.Event, registration.RecordedAt); err != nil {
		return nil, n.tamperedAt(registration.Index, "the item's first entry").because(err)
	}
	if response.Item != nil && !proto.Equal(stated.Item, response.Item) {
		return nil, n.tampered("the item is shown otherwise than the associations state")
	}
	return stated, nil
}

// checkStated verifies a statement about an item under the policy in force.
func (c *Client) checkStated(ctx context.Context, n *node, item ledger.ItemID, final *custodyv1.FinalStatement, seen uint64) (*Stated, error) {
	statement, err := ledger.ParseStatement(final.GetPayload())
	if err != nil {
		return nil, n.tampered("the statement").because(err)
	}
	note, policy, by, err := c.checkFinal(ctx, n, sign.StatementPayloadType, final, seen)
	if err != nil {
		return nil, err
	}
	switch {
	case statement.Ledger != c.id || statement.Item != item:
		return nil, n.tampered("a statement on item %s of ledger %s", statement.Item, statement.Ledger)
	case statement.Size != note.Size || statement.Root != note.Root:
		return nil, n.tampered("a statement on another size or root than the checkpoint's")
	}
	return &Stated{Statement: statement, Note: note, Policy: policy, By: by}, nil
}

// checkFinal verifies a checkpoint and the signatures of what is stated with it.
// Where they do not hold under a policy that this client trusts, another one may
// have been handed over to.
func (c *Client) checkFinal(ctx context.Context, n *node, payloadType string, final *custodyv1.FinalStatement, seen uint64) (*checkpoint.Note, ledger.Policy, []string, error) {
	var note *checkpoint.Note
	var policy ledger.Policy
	var by []string
	err := c.learning(ctx, n, func() (err error) {
		note, policy, by, err = c.verifyTrusted(payloadType, final)
		return err
	})
	if err == nil && note.Size >= seen { // noOlder refuses the others
		err = c.checkFork(ctx, n, note)
	}
	if err != nil {
		return note, policy, by, n.report(ledger.NoLink, "what the associations are said to state", err)
	}
	return note, policy, by, c.noOlder(note.Size, seen)
}

// noOlder refuses what was stated of a smaller size than was seen to be final when the
// call began: true signatures under an old state hold for ever. A node that is merely
// behind gets there, so that another one is asked, and then the same again.
func (c *Client) noOlder(size, seen uint64) error {
	if size < seen {
		return &answerError{answer{
			reason: ReasonMovedOn, retry: true, reached: true,
			message: fmt.Sprintf("its last final checkpoint has %d entries, and one of %d was seen before", size, seen),
		}}
	}
	for seen < size && !c.finalSeen.CompareAndSwap(seen, size) {
		seen = c.finalSeen.Load()
	}
	return nil
}

// FinalSeen returns the largest final size of the ledger at which the client has verified a signed statement. Save
// it for [Config.FinalSeen].
func (c *Client) FinalSeen() uint64 { return c.finalSeen.Load() }

// verifyTrusted verifies them under the newest policy that the client trusts and that
// both hold under.
func (c *Client) verifyTrusted(payloadType string, final *custodyv1.FinalStatement) (note *checkpoint.Note, policy ledger.Policy, by []string, err error) {
	j, err := c.judge(final.GetNote())
	if err != nil {
		return nil, ledger.Policy{}, nil, err
	}
	for _, verdict := range j.verdicts {
		if by, err = c.verifyStated(verdict.policy, payloadType, final); err == nil {
			return j.note, verdict.policy, by, nil
		}
	}
	return nil, ledger.Policy{}, nil, fmt.Errorf("%w: %w", checkpoint.ErrNoQuorum, err)
}

// statementSignatures is shared by all clients of a program, as its verifier is.
var statementSignatures = sigqueue.New(verifier)

// statementBatch collects the signatures of many statements, to verify them together.
type statementBatch []sigqueue.Claim

// add adds the signatures of one payload. Their node indexes must be valid in policy.
func (b *statementBatch) add(policy ledger.Policy, payloadType string, payload []byte, signatures []bundle.Signature) {
	message := sign.PAE(payloadType, payload)
	for _, s := range signatures {
		*b = append(*b, sigqueue.Claim{Key: policy.Nodes[s.Node].Statement, Message: message, Signature: s.Bytes[:]})
	}
}

// verify returns the error of the first invalid signature.
func (b *statementBatch) verify() error { return cmp.Or(statementSignatures.Verify(*b...)...) }

// verifyStated verifies the signatures of a payload under a policy and names the
// associations that made them.
func (c *Client) verifyStated(policy ledger.Policy, payloadType string, final *custodyv1.FinalStatement) (by []string, err error) {
	signed := sign.PAE(payloadType, final.Payload)
	var claims []sigqueue.Claim
	for _, s := range final.Signatures {
		signer, ok := policy.Node(s.NodeId)
		switch {
		case !ok:
			return nil, fmt.Errorf("node %.40q is not in the policy", s.NodeId)
		case slices.Contains(by, signer.Association):
			return nil, fmt.Errorf("%s signed twice", signer.Association)
		}
		claims = append(claims, sigqueue.Claim{Key: signer.Statement, Message: signed, Signature: s.Signature})
		by = append(by, signer.Association)
	}
	for i, err := range statementSignatures.Verify(claims...) {
		if err != nil {
			return nil, fmt.Errorf("the signature of %s: %w", by[i], err)
		}
	}
	if len(by) < int(policy.Quorum) {
		return nil, fmt.Errorf("%d associations signed it, the policy asks for %d", len(by), policy.Quorum)
	}
	return by, nil
}

// Absent returns a quorum's verified statement that an event is not in the ledger, both parsed and as signed. The
// statement is about a final checkpoint whose time is later than after, in Unix milliseconds; 0 accepts any time.
// If after is the event's not_after_ms, the statement proves that the event never will be recorded.
func (c *Client) Absent(ctx context.Context, event ledger.EventID, after uint64) (ledger.Absence, *custodyv1.FinalStatement, error) {
	seen := c.FinalSeen()
	var absence ledger.Absence
	var final *custodyv1.FinalStatement
	_, err := c.with(ctx, reading, func(ctx context.Context, n *node) error {
		response, err := n.ledger.GetAbsence(ctx, &custodyv1.GetAbsenceRequest{EventId: event[:], AfterMs: after})
		if err != nil {
			return err
		}
		final = response.Absence
		note, _, _, err := c.checkFinal(ctx, n, sign.AbsencePayloadType, final, seen)
		if err != nil {
			return err
		}
		absence, err = ledger.ParseAbsence(final.Payload)
		if err != nil || absence.Ledger != c.id || absence.Event != event || absence.At <= after || absence.Size != note.Size || absence.Root != note.Root {
			return n.tampered("a statement about something else").because(err)
		}
		return nil
	})
	return absence, final, err
}

// Bundle fetches and verifies a bundle, which is one file with the signed history of 1 to 100 items and of what
// they were made of. It returns the file, which anybody can verify without a node, and the report of the
// verification. For confidential goods, use [Client.SummaryFile].
func (c *Client) Bundle(ctx context.Context, items ...ledger.ItemID) ([]byte, *bundle.Report, error) {
	request := &custodyv1.GetBundleRequest{}
	for _, id := range items {
		request.Items = append(request.Items, slices.Clone(id[:]))
	}
	file, report, err := c.bundle(ctx, request)
	if err != nil {
		return nil, nil, err
	}
	for _, id := range items {
		if !slices.ContainsFunc(report.Items, func(i bundle.Item) bool { return i.ID == id }) {
			return nil, nil, &Tampered{Index: ledger.NoLink, What: fmt.Sprintf("item %s is not in the bundle", id)}
		}
	}
	return file, report, nil
}

// OfferBundle is like [Client.Bundle], for the item of an offer. If the offer is in a group, the bundle has the
// items of all offers in that group.
func (c *Client) OfferBundle(ctx context.Context, offer ledger.EventID) ([]byte, *bundle.Report, error) {
	file, report, err := c.bundle(ctx, &custodyv1.GetBundleRequest{Offer: offer[:]})
	if err != nil {
		return nil, nil, err
	}
	for _, i := range report.Items {
		if slices.ContainsFunc(i.Events, func(e bundle.Event) bool { return e.ID == offer }) {
			return file, report, nil
		}
	}
	return nil, nil, &Tampered{Index: ledger.NoLink, What: fmt.Sprintf("offer %s is not in the bundle", offer)}
}

// bundle is bundleOnce, which an Issuance may repeat.
func (c *Client) bundle(ctx context.Context, request *custodyv1.GetBundleRequest) ([]byte, *bundle.Report, error) {
	issuance := c.issuanceOf(ctx)
	proved, err := untilWitnessed(ctx, issuance, func() (verifiedBundle, *checkpoint.Note, error) {
		file, report, err := c.bundleOnce(ctx, request)
		if err != nil {
			return verifiedBundle{}, nil, err
		}
		return verifiedBundle{file, report}, report.Note, nil
	})
	if err == nil && issuance != nil {
		issuance.noteMissing(proved.report.Note)
	}
	return proved.file, proved.report, err
}

// verifiedBundle is a bundle and the report of its verification.
type verifiedBundle struct {
	file   []byte
	report *bundle.Report
}

func (c *Client) bundleOnce(ctx context.Context, request *custodyv1.GetBundleRequest) (file []byte, report *bundle.Report, err error) {
	_, err = c.with(ctx, reading, func(ctx context.Context, n *node) (err error) {
		return n.checked.recent(ctx, func(ctx context.Context) (size uint64, err error) {
			if file, err = c.bundleFrom(ctx, n, request); err != nil {
				return 0, err
			}
			if file, report, err = c.verifyBundle(ctx, n, file); err != nil {
				return 0, err
			}
			unstated := slices.ContainsFunc(report.Items, func(i bundle.Item) bool { return i.Stated == nil })
			if unstated && n.checked.needsCheck() && !n.checked.passedOver(ctx) {
				return 0, errors.New("a bundle without statements may end early") // so a node is asked
			}
			return report.Checkpoint.Size, nil
		})
	})
	return file, report, err
}

func (c *Client) bundleFrom(ctx context.Context, n *node, request *custodyv1.GetBundleRequest) ([]byte, error) {
	stream, err := n.ledger.GetBundle(ctx, request)
	if err != nil {
		return nil, err
	}
	return wholeBundle(n, stream.Recv)
}

// wholeBundle puts a bundle together from what a node streams.
func wholeBundle[R interface{ GetChunk() []byte }](n *node, receive func() (R, error)) ([]byte, error) {
	var file []byte
	for {
		response, err := receive()
		if errors.Is(err, io.EOF) {
			return file, nil
		}
		if err != nil {
			return nil, err
		}
		if file = append(file, response.GetChunk()...); len(file) > bundle.BytesMax {
			return nil, n.tampered("a bundle of more than %d bytes", bundle.BytesMax)
		}
	}
}

// verifyBundle verifies a node's bundle, and compares its checkpoint with the newest one that the client has verified.
func (c *Client) verifyBundle(ctx context.Context, n *node, file []byte) ([]byte, *bundle.Report, error) {
	report, err := c.readBundle(ctx, n, file)
	if err == nil {
		err = c.checkFork(ctx, n, report.Note)
	}
	if err != nil {
		return nil, nil, err
	}
	return file, report, nil
}

// readBundle verifies a node's bundle against the genesis and the known members.
func (c *Client) readBundle(ctx context.Context, n *node, file []byte) (*bundle.Report, error) {
	if err := c.checkMember(ctx, n); err != nil {
		return nil, err
	}
	report, err := bundle.Verify(file, c.trust)
	if err == nil {
		err = c.checkHistory(file, report)
	}
	if err != nil {
		return nil, n.tampered("a bundle").because(err)
	}
	return report, nil
}
