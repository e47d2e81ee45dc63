package outbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// draftCallTimeout bounds the wait for one answer of one node.
	draftCallTimeout = 5 * time.Second
	// draftPagesMax bounds the pages of a list of drafts, in case a node never ends the list.
	draftPagesMax = 400
)

// nodesOf returns the nodes of the associations among the parties, and of the others' sponsors.
func (s *Drafts) nodesOf(ctx context.Context, parties ...ledger.PartyID) ([]ledger.PolicyNode, error) {
	members := s.core.Client.Members()
	var names []string
	for _, party := range parties {
		if a, ok := members.Association(party.String()); ok {
			names = append(names, a.Name)
			continue
		}
		response, err := s.core.Client.GetParty(ctx, party, client.Linearizable)
		if err != nil {
			return nil, err
		}
		for _, m := range response.Party.GetMemberships() {
			names = append(names, members.Name(wire.PartyID(m.Association)))
		}
	}
	return slices.DeleteFunc(slices.Clone(members.InForce.Nodes), func(n ledger.PolicyNode) bool {
		return !slices.Contains(names, n.Association)
	}), nil
}

// nodeAnswer is what one node says of drafts.
type nodeAnswer struct {
	node   ledger.PolicyNode
	drafts []*custodyv1.DraftStatus
	err    error
}

// askNodes calls all nodes concurrently, so that a node that is down does not delay the others.
func askNodes(nodes []ledger.PolicyNode, ask func(node string) ([]*custodyv1.DraftStatus, error)) []nodeAnswer {
	answers := make([]nodeAnswer, len(nodes))
	var running sync.WaitGroup
	for i, n := range nodes {
		running.Go(func() {
			drafts, err := ask(n.ID)
			answers[i] = nodeAnswer{n, drafts, err}
		})
	}
	running.Wait()
	return answers
}

func (s *Drafts) callDrafts(
	ctx context.Context, node string, op func(context.Context, custodyv1.MailServiceClient) error,
) error {
	return s.core.Client.CallMail(ctx, node, func(ctx context.Context, c custodyv1.MailServiceClient) error {
		ctx, cancel := context.WithTimeout(ctx, draftCallTimeout)
		defer cancel()
		return op(ctx, c)
	})
}

func (s *Drafts) listDrafts(ctx context.Context, node string) (drafts []*custodyv1.DraftStatus, err error) {
	request := &custodyv1.ListDraftsRequest{}
	for range draftPagesMax {
		var page *custodyv1.ListDraftsResponse
		err = s.callDrafts(ctx, node, func(ctx context.Context, c custodyv1.MailServiceClient) (err error) {
			page, err = c.ListDrafts(ctx, request)
			return err
		})
		drafts = append(drafts, page.GetDrafts()...)
		request.After = page.GetNext()
		if request.After == "" {
			return drafts, err
		}
	}
	return drafts, errors.New("its list of drafts does not end")
}

func (s *Drafts) postTo(ctx context.Context, nodes []ledger.PolicyNode, d *custodyv1.PostedDraft) []nodeAnswer {
	return askNodes(nodes, func(node string) ([]*custodyv1.DraftStatus, error) {
		var response *custodyv1.PostDraftResponse
		err := s.callDrafts(ctx, node, func(ctx context.Context, c custodyv1.MailServiceClient) (err error) {
			response, err = c.PostDraft(ctx, &custodyv1.PostDraftRequest{Draft: d})
			return err
		})
		if err != nil {
			return nil, err
		}
		return []*custodyv1.DraftStatus{response.Status}, nil
	})
}

// trouble says why a node gave no answer. It is Routine if the node keeps no drafts at all.
func (a nodeAnswer) trouble() business.Warning {
	w := business.Warning{Code: DraftNodeMissed, Message: "The node of " + a.node.Association}
	switch refused, ok := errors.AsType[*client.Refused](a.err); {
	case ok && refused.Reason == client.ReasonMethodClosed:
		w.Message += " keeps no drafts: its mailbox is off."
		w.Routine = true
	case ok:
		w.Message += fmt.Sprintf(" refused: %s.", refused.Message)
	default:
		w.Message += " did not answer."
	}
	return w
}

// mergeAnswers returns each draft once, merging the nodes' copies of it. It drops copies that do not verify.
func (s *Drafts) mergeAnswers(answers []nodeAnswer) (drafts []*PostedDraft) {
	n := s.core.Namer()
	merged := map[ledger.EventID]*custodyv1.DraftStatus{}
	for _, a := range answers {
		for _, status := range a.drafts {
			_, event, err := contract.OpenDraft(status.GetDraft())
			if err != nil || len(status.Parties) != len(event.Signers) {
				continue
			}
			all := cmp.Or(merged[event.ID], proto.CloneOf(status))
			all.Draft = contract.MergeDrafts(all.Draft, status.Draft)
			all.Receipt = cmp.Or(all.Receipt, status.Receipt)
			all.Obstacle = cmp.Or(all.Obstacle, status.Obstacle)
			merged[event.ID] = all
		}
	}
	for _, status := range merged {
		if d, err := s.describeDraft(n, status); err == nil {
			drafts = append(drafts, d)
		}
	}
	slices.SortFunc(drafts, compareDrafts)
	return drafts
}

func (s *Drafts) nodesOfEvent(ctx context.Context, event *ledger.Event) ([]ledger.PolicyNode, error) {
	return s.nodesOf(ctx, append(event.Parties(), event.Party, s.core.Book.Party)...)
}

// deliver posts a draft to the nodes of its signers' associations. One node that takes it is enough.
func (s *Drafts) deliver(ctx context.Context, d *custodyv1.PostedDraft) (*Posting, error) {
	_, event, err := contract.OpenDraft(d)
	if err != nil {
		return nil, fault.New(DraftNotPosted, "", "the draft cannot be posted: %w", err)
	}
	nodes, err := s.nodesOfEvent(ctx, event)
	if err != nil {
		return nil, err
	}
	answers := s.postTo(ctx, nodes, d)
	posting := &Posting{}
	for _, a := range answers {
		if a.err != nil {
			posting.Warnings = append(posting.Warnings, a.trouble())
		}
	}
	drafts := s.mergeAnswers(answers)
	at := slices.IndexFunc(drafts, func(d *PostedDraft) bool { return d.ID == event.ID })
	if at < 0 {
		return nil, fault.New(DraftNotPosted, "", "no node has confirmed the draft. %s", messagesOf(posting.Warnings))
	}
	posting.Draft = drafts[at]
	if posting.Draft.State == DraftStale {
		return nil, fault.New(DraftRefused, "", "nothing was posted: %s", posting.Draft.Status)
	}
	for i := range posting.Warnings {
		posting.Warnings[i].Message += " The other associations still see the draft," +
			" and their inboxes pass it on when that node takes it." +
			" Until then that association's members do not see it."
	}
	return posting, nil
}

// PostedDrafts returns all drafts that name the party, those to sign first. A dealer asks the nodes of its sponsors.
// An association asks all nodes, and posts what one of them has missed. Warnings name the party's own nodes
// that gave no answer.
func (s *Drafts) PostedDrafts(ctx context.Context) (drafts []*PostedDraft, warnings []business.Warning, err error) {
	if _, err := s.core.Client.RecentMembers(ctx); err != nil {
		return nil, nil, err
	}
	own, err := s.nodesOf(ctx, s.core.Book.Party)
	if err != nil {
		return nil, nil, err
	}
	asked := own
	if s.core.MayPost() || len(own) == 0 {
		asked = s.core.Client.Members().InForce.Nodes
	}
	answers := askNodes(asked, func(node string) ([]*custodyv1.DraftStatus, error) { return s.listDrafts(ctx, node) })
	for _, a := range answers {
		if a.err != nil && hasNode(own, a.node) {
			w := a.trouble()
			w.Message += " Drafts that wait for your signature may be missing."
			warnings = append(warnings, w)
		}
	}
	drafts = s.mergeAnswers(answers)
	if s.core.MayPost() {
		s.repairDrafts(ctx, drafts, answers)
	}
	return drafts, warnings, ctx.Err()
}

func hasNode(nodes []ledger.PolicyNode, n ledger.PolicyNode) bool {
	return slices.ContainsFunc(nodes, func(other ledger.PolicyNode) bool { return other.ID == n.ID })
}

// repairDrafts posts each draft again to the nodes that should have it, but answered without its latest copy. After a
// failure, the next call of PostedDrafts tries again.
func (s *Drafts) repairDrafts(ctx context.Context, drafts []*PostedDraft, answers []nodeAnswer) {
	for _, d := range drafts {
		if d.State == DraftRecorded || d.State == DraftStale || s.core.Now().After(d.Expires) {
			continue
		}
		nodes, _ := s.nodesOfEvent(ctx, d.Received.Event)
		isLatest := func(status *custodyv1.DraftStatus) bool { return proto.Equal(status.Draft, d.posted) }
		var behind []ledger.PolicyNode
		for _, a := range answers {
			if a.err == nil && hasNode(nodes, a.node) && !slices.ContainsFunc(a.drafts, isLatest) {
				behind = append(behind, a.node)
			}
		}
		s.postTo(ctx, behind, d.posted)
	}
}
