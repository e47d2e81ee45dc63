package api

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"google.golang.org/grpc"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/api/share"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// changedSummariesMax bounds the items of one ListChangedSummariesResponse.
const changedSummariesMax = 100_000

// SummarySigner gathers summaries that a quorum has signed.
type SummarySigner interface {
	// Summaries returns one summary for each subject, at one final size.
	Summaries(context.Context, *custodyv1.GatherSummariesRequest) (*custodyv1.GatherSummariesResponse, error)
	// Endorsement returns one run of an endorsement, with its note.
	Endorsement(context.Context, *custodyv1.GatherEndorsementRequest) (*custodyv1.FinalStatement, error)
}

// summaryService is SummaryService and SummaryFollowerService.
type summaryService struct {
	custodyv1.UnimplementedSummaryServiceServer
	custodyv1.UnimplementedSummaryFollowerServiceServer
	node *ledgerService
}

// GetSummaries streams the signed summaries of those items that the caller may see.
func (s summaryService) GetSummaries(request *custodyv1.GetSummariesRequest, stream grpc.ServerStreamingServer[custodyv1.GetSummariesResponse]) error {
	items, f := summaryItems(request)
	if f != nil {
		return f
	}
	ctx, cancel := context.WithTimeout(stream.Context(), s.node.config.CallTimeMax)
	defer cancel()
	asked := &custodyv1.GatherSummariesRequest{Version: request.Version}
	err := s.node.with(ctx, nil, func(snapshot *store.Snapshot) (err error) {
		asked.AtLeastSize = snapshot.Size()
		if request.Link == "" {
			asked.Subjects, err = summarySubjects(ctx, snapshot, items, request)
			return err
		}
		subject, err := s.node.tokenSubject(snapshot, request.Link)
		asked.Subjects = append(asked.Subjects, subject)
		return err
	})
	if err == nil {
		err = readTurn(ctx, s.node.config.Shares, false, float64(len(items))*share.EntryCost)
	}
	if err != nil || len(asked.Subjects) == 0 {
		return err
	}
	began := time.Now()
	gathered, err := s.node.gatherSummaries(ctx, asked)
	work := time.Duration(gathered.GetWorkMs()) * time.Millisecond
	if f, _ := errors.AsType[*fault](err); ctx.Err() != nil || f != nil && f.reason == ledger.TooLarge {
		work = time.Since(began) // giving up is not free
	}
	if s.charge(ctx, work); err != nil {
		return err
	}
	var shown []*custodyv1.FinalStatement
	for i, stated := range gathered.Summaries {
		if !slices.ContainsFunc(gathered.Withheld, func(item []byte) bool { return bytes.Equal(item, asked.Subjects[i].Item) }) {
			shown = append(shown, stated)
		}
	}
	if len(shown) == 0 {
		return nil
	}
	return inResponses(shown, func(list []*custodyv1.FinalStatement) error {
		return stream.Send(&custodyv1.GetSummariesResponse{Note: gathered.Note, Summaries: list})
	})
}

// charge makes the caller's next reads wait for work that was done for it.
func (s summaryService) charge(ctx context.Context, work time.Duration) {
	if shares := s.node.config.Shares; shares != nil {
		shares.Charge(clientOf(ctx, callerOf(ctx).party, false), work)
	}
}

// ListChangedSummaries returns the party's goods, and those offered to it, that late news may have reached.
func (s summaryService) ListChangedSummaries(
	ctx context.Context, request *custodyv1.ListChangedSummariesRequest,
) (*custodyv1.ListChangedSummariesResponse, error) {
	if f := mayList(callerOf(ctx), "party", request.Party); f != nil {
		return nil, f
	}
	ctx, cancel := context.WithTimeout(ctx, s.node.config.CallTimeMax)
	defer cancel()
	if err := readTurn(ctx, s.node.config.Shares, false, share.ItemCost); err != nil {
		return nil, err
	}
	party, response := ledger.PartyID(request.Party), &custodyv1.ListChangedSummariesResponse{}
	return answer(response, s.node.with(ctx, nil, func(snapshot *store.Snapshot) error {
		if response.Size = snapshot.Size(); request.Since >= response.Size {
			return nil
		}
		var changed []ledger.ItemID
		err := s.node.config.Advisories.Read(ctx, snapshot, response.Size, func(view *advisories.View) (err error) {
			defer func(began time.Time) { s.charge(ctx, time.Since(began)) }(time.Now())
			offers, err := offersTo(snapshot, party)
			if err == nil {
				changed, err = view.Changed(party, request.Since, offers...)
			}
			return err
		})
		if response.All = errors.Is(err, advisories.ErrTooWide) || len(changed) > changedSummariesMax; response.All {
			return nil
		}
		for _, id := range changed {
			if item, ok := snapshot.Item(id); ok && item.Status == rules.Live && access.Concerns(snapshot, party, item) {
				response.Items = append(response.Items, id[:])
			}
		}
		return err
	}))
}

// offersTo returns the open offers to a party.
func offersTo(snapshot *store.Snapshot, party ledger.PartyID) (offers []advisories.Offer, err error) {
	for after := (ledger.ItemID{}); ; {
		ids, err := snapshot.Items(store.ByOffered, party, after, store.PageMax)
		if err != nil || len(ids) == 0 {
			return offers, retryIfFilling(err)
		}
		for _, id := range ids {
			item, _ := snapshot.Item(id)
			for _, offer := range item.Offers {
				isToParty := offer.To == party || offer.Agent == party
				if isToParty && !offer.Lapsed(snapshot.Head().RecordedAt) {
					offers = append(offers, advisories.Offer{Item: id, Index: offer.Index})
				}
			}
		}
		after = ids[len(ids)-1]
	}
}

// GatherSummaries streams signed summaries without asking whom they are for.
func (s summaryService) GatherSummaries(
	request *custodyv1.GatherSummariesRequest, stream grpc.ServerStreamingServer[custodyv1.GatherSummariesResponse],
) error {
	ctx, cancel := context.WithTimeout(stream.Context(), s.node.config.CallTimeMax)
	defer cancel()
	gathered, err := s.node.gatherSummaries(ctx, request)
	if err != nil {
		return err
	}
	return inResponses(gathered.Summaries, func(list []*custodyv1.FinalStatement) error {
		return stream.Send(&custodyv1.GatherSummariesResponse{Note: gathered.Note, Summaries: list, WorkMs: gathered.WorkMs, Withheld: gathered.Withheld})
	})
}

func (s *ledgerService) gatherSummaries(ctx context.Context, request *custodyv1.GatherSummariesRequest) (*custodyv1.GatherSummariesResponse, error) {
	if s.config.SummarySigner == nil {
		return nil, contract.ErrNoSummaries
	}
	gathered, err := s.config.SummarySigner.Summaries(ctx, request)
	s.guard.calls.observeSummaries(len(request.Subjects), gathered)
	return gathered, tooLarge(err)
}

func summaryItems(request *custodyv1.GetSummariesRequest) (items []ledger.ItemID, f *fault) {
	switch {
	case request.Version == 0:
		return nil, invalid(ledger.MissingField, "version", "name the version of the summaries")
	case request.Link != "" && len(request.Items) > 0:
		return nil, invalid(contract.ReasonInvalidArgument, "link", "name items or a link, not both")
	case request.Link == "" && len(request.Items) == 0:
		return nil, invalid(ledger.MissingField, "items", fmt.Sprintf("name 1 to %d items", contract.SummarySubjectsMax))
	case len(request.Offers) > 0 && len(request.Offers) != len(request.Items):
		return nil, invalid(contract.ReasonInvalidArgument, "offers", "name one entry for each item, or none")
	case len(request.CutOffs) > 0 && len(request.CutOffs) != len(request.Items):
		return nil, invalid(contract.ReasonInvalidArgument, "cut_offs", "name one entry for each item, or none")
	case len(request.CutOffs) > 0 && len(request.Offers) > 0:
		return nil, invalid(contract.ReasonInvalidArgument, "cut_offs", "name offers or cut-offs, not both")
	case len(request.Items) > contract.SummarySubjectsMax:
		return nil, invalid(ledger.TooLarge, "items", fmt.Sprintf("%d items, at most %d", len(request.Items), contract.SummarySubjectsMax))
	}
	for _, id := range request.Items {
		if f := fixed(id, len(ledger.ItemID{}), "items", "an item id"); f != nil {
			return nil, f
		}
		items = append(items, ledger.ItemID(id))
	}
	return items, nil
}

// summarySubjects returns the items that the caller may have summarized, each as of the cut-off that it names, or
// else as of the last entry that it sees.
func summarySubjects(
	ctx context.Context, snapshot *store.Snapshot, items []ledger.ItemID, request *custodyv1.GetSummariesRequest,
) (subjects []*custodyv1.SummarySubject, err error) {
	if ctx, err = withAncestors(ctx, snapshot, items); err != nil {
		return nil, err
	}
	c := callerOf(ctx)
	past := c.cache.Past(snapshot)
	for i, id := range items {
		var offer, cutOff uint64
		if len(request.Offers) > 0 {
			offer = request.Offers[i]
		}
		if len(request.CutOffs) > 0 {
			cutOff = request.CutOffs[i]
		}
		item, sight, err := itemFor(ctx, snapshot, id[:], "items")
		if c.association && (err != nil || !sight.Advised()) { // it gets the item's advisories too
			item, sight, err = itemFor(withOversight(ctx), snapshot, id[:], "items")
		}
		if f, _ := errors.AsType[*fault](err); err != nil && (f == nil || f.reason != contract.ReasonNotFound) {
			return nil, err
		}
		advised := err == nil && sight.Advised()
		switch part, open := access.OpenPart(item, offer, snapshot.Head().RecordedAt); {
		case cutOff != 0:
			item, exists := snapshot.Item(id)
			if exists && cutOff < snapshot.Size() && past.AllowsCutOff(c.kind, c.party, item, sight, cutOff) {
				subjects = append(subjects, &custodyv1.SummarySubject{Item: id[:], CutOff: cutOff})
			}
		case advised && open && (part.From == c.party || part.To == c.party):
			subjects = append(subjects, &custodyv1.SummarySubject{Item: id[:], CutOff: offer, Portion: true})
		case advised && (offer == 0 || access.Has(snapshot, c.party, item)):
			subjects = append(subjects, access.SummarySubject(snapshot, c.party, item, sight))
		case offer != 0 && c.kind != access.Suspended: // as for any former owner
			if sold, ok := snapshot.Item(id); ok && past.PartedFrom(c.party, sold) {
				subjects = append(subjects, &custodyv1.SummarySubject{Item: id[:], CutOff: sold.Registered})
			}
		}
	}
	return subjects, past.Err()
}

// summaryFile returns a verified file with one summary, of the given version and at least the given size.
func (s *ledgerService) summaryFile(ctx context.Context, subject *custodyv1.SummarySubject, size uint64, version uint32) ([]byte, error) {
	asked := &custodyv1.GatherSummariesRequest{Version: version, Subjects: []*custodyv1.SummarySubject{subject}, AtLeastSize: size}
	gathered, err := s.gatherSummaries(ctx, asked)
	if err != nil {
		return nil, err
	}
	if len(gathered.Withheld) > 0 {
		return nil, access.ErrLateNews
	}
	members, err := reader{s.backend}.proveMembers(ctx, s.trust, gathered.Note)
	if err != nil {
		return nil, err
	}
	report, err := bundle.Verify(members, s.trust)
	if err != nil {
		return nil, err
	}
	one, err := contract.SignedSummary(report.Policy, gathered.Summaries[0])
	if err == nil {
		_, err = signed.Check(bundle.Statement{Payload: one.Payload, Signatures: one.Signatures}, report)
	}
	if err != nil {
		return nil, err
	}
	return signed.EncodeFile(members, []*signed.Summary{one})
}

// GetEndorsement has a quorum endorse one run of the caller's declaration.
func (s summaryService) GetEndorsement(ctx context.Context, request *custodyv1.GetEndorsementRequest) (*custodyv1.GetEndorsementResponse, error) {
	if f := mayList(callerOf(ctx), "declaration.party", request.Declaration.GetParty()); f != nil {
		return nil, f
	}
	if err := readTurn(ctx, s.node.config.Shares, false, float64(len(request.Declaration.Goods))*share.ItemCost); err != nil {
		return nil, err
	}
	if follower, ok := s.node.backend.(copied); ok && request.Size != 0 {
		// The nodes signed the first run, possibly at a size that this copy has not reached yet.
		if err := follower.Reach(ctx, request.Size); err != nil {
			return nil, err
		}
	}
	asked := &custodyv1.GatherEndorsementRequest{Declaration: request.Declaration, Size: request.Size}
	err := s.node.with(ctx, nil, func(snapshot *store.Snapshot) error {
		if request.Size != 0 && (request.Declaration.First == 0 || request.Size > snapshot.Size()) {
			return invalid(contract.ReasonInvalidArgument, "size", "only a run after the first names a size, which is that of the first run")
		}
		asked.AtLeastSize = snapshot.Size()
		return nil
	})
	if err != nil {
		return nil, err
	}
	gathered, err := s.GatherEndorsement(ctx, asked)
	return answer(&custodyv1.GetEndorsementResponse{Endorsement: gathered.GetEndorsement()}, err)
}

// GatherEndorsement has a quorum endorse one run of any party's declaration.
func (s summaryService) GatherEndorsement(ctx context.Context, request *custodyv1.GatherEndorsementRequest) (*custodyv1.GatherEndorsementResponse, error) {
	if _, err := contract.RunOf(request.Declaration); err != nil {
		return nil, invalid(contract.ReasonInvalidArgument, "declaration", err.Error())
	}
	if s.node.config.SummarySigner == nil {
		return nil, contract.ErrNoSummaries
	}
	endorsement, err := s.node.config.SummarySigner.Endorsement(ctx, request)
	return answer(&custodyv1.GatherEndorsementResponse{Endorsement: endorsement}, err)
}
