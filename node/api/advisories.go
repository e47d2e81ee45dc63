package api

import (
	"bytes"
	"context"
	"fmt"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/api/share"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// responseBytes is the size at which a streamed response is cut.
	responseBytes = 256 << 10
)

// AdvisorySigner gathers advisory lists that a quorum has signed.
type AdvisorySigner interface {
	// Advisories returns one list for each subject, at one final size of at least size.
	Advisories(ctx context.Context, size uint64, subjects []*custodyv1.AdvisorySubject) (*custodyv1.GetAdvisoriesResponse, error)
}

// advisoryService is AdvisoryService and AdvisoryFollowerService.
type advisoryService struct {
	custodyv1.UnimplementedAdvisoryServiceServer
	custodyv1.UnimplementedAdvisoryFollowerServiceServer
	node *ledgerService
}

type listStream = grpc.ServerStreamingServer[custodyv1.GetAdvisoriesResponse]

// GetAdvisories streams signed lists that cover everything recorded before the call.
func (s advisoryService) GetAdvisories(request *custodyv1.GetAdvisoriesRequest, stream listStream) error {
	if f := checkSubjects(request.Subjects); f != nil {
		return f
	}
	ctx, cancel := context.WithTimeout(stream.Context(), s.node.config.CallTimeMax)
	defer cancel()
	err := s.node.with(ctx, nil, func(snapshot *store.Snapshot) (err error) {
		if request.AtLeastSize > snapshot.Size() {
			return beyond("at_least_size", request.AtLeastSize, snapshot.Size())
		}
		request.AtLeastSize = snapshot.Size()
		items := make([]ledger.ItemID, len(request.Subjects))
		for i, subject := range request.Subjects {
			items[i] = ledger.ItemID(subject.Item)
		}
		ctx, err := withAncestors(ctx, snapshot, items)
		if err != nil {
			return err
		}
		for _, subject := range request.Subjects {
			if subject.CutOff, err = cutOff(ctx, snapshot, subject); err != nil {
				return err
			}
		}
		return nil
	})
	if err == nil && len(request.Subjects) > bundleItemsMax {
		err = readTurn(ctx, s.node.config.Shares, false, float64(len(request.Subjects))*share.EntryCost)
	}
	if err != nil {
		return err
	}
	return s.gather(stream.Context(), request.AtLeastSize, request.Subjects, func(note []byte, lists []*custodyv1.FinalStatement) error {
		return stream.Send(&custodyv1.GetAdvisoriesResponse{Note: note, Lists: lists})
	})
}

// GatherAdvisories streams signed lists without asking whom they are for.
func (s advisoryService) GatherAdvisories(request *custodyv1.GatherAdvisoriesRequest, stream grpc.ServerStreamingServer[custodyv1.GatherAdvisoriesResponse]) error {
	if f := checkSubjects(request.Subjects); f != nil {
		return f
	}
	return s.gather(stream.Context(), request.AtLeastSize, request.Subjects, func(note []byte, lists []*custodyv1.FinalStatement) error {
		return stream.Send(&custodyv1.GatherAdvisoriesResponse{Note: note, Lists: lists})
	})
}

// gather has a quorum sign the subjects' lists, and sends them in parts that fit a response.
func (s advisoryService) gather(ctx context.Context, size uint64, subjects []*custodyv1.AdvisorySubject,
	send func(note []byte, lists []*custodyv1.FinalStatement) error) error {
	ctx, cancel := context.WithTimeout(ctx, s.node.config.CallTimeMax)
	defer cancel()
	signed, err := s.node.config.AdvisorySigner.Advisories(ctx, max(size, 1), subjects)
	if err != nil {
		return err
	}
	return inResponses(signed.Lists, func(lists []*custodyv1.FinalStatement) error { return send(signed.Note, lists) })
}

func checkSubjects(subjects []*custodyv1.AdvisorySubject) *fault {
	switch {
	case len(subjects) == 0:
		return invalid(ledger.MissingField, "subjects", fmt.Sprintf("name 1 to %d items", contract.AdvisorySubjectsMax))
	case len(subjects) > contract.AdvisorySubjectsMax:
		return invalid(ledger.TooLarge, "subjects", fmt.Sprintf("%d items, at most %d", len(subjects), contract.AdvisorySubjectsMax))
	}
	for _, subject := range subjects {
		if f := fixed(subject.Item, len(ledger.ItemID{}), "subjects.item", "an item id"); f != nil {
			return f
		}
	}
	return nil
}

// advisedItem returns an item whose advisories the caller may have.
func advisedItem(ctx context.Context, snapshot *store.Snapshot, id []byte, field string) (rules.Item, access.Sight, error) {
	item, sight, err := itemFor(ctx, snapshot, id, field)
	if err == nil && !sight.Advised() {
		err = &fault{
			code: codes.PermissionDenied, reason: contract.ReasonNotPermitted, field: field,
			message: "advisories are for whoever owns, owned, holds or is offered the item; ask the owner",
		}
	}
	return item, sight, err
}

// cutOff returns the entry that a subject asks for. The refusal is the same for every entry that is not one on
// the item within the caller's sight, or it would tell of later ones.
func cutOff(ctx context.Context, snapshot *store.Snapshot, subject *custodyv1.AdvisorySubject) (uint64, error) {
	item, sight, err := advisedItem(ctx, snapshot, subject.Item, "subjects.item")
	if err != nil {
		return 0, err
	}
	limit := sight.State
	if subject.CutOff != 0 && subject.CutOff < min(limit, item.LastIndex) {
		v := viewer{callerOf(ctx), snapshot, item.ID, sight}
		at, err := lastUpTo(snapshot, item, subject.CutOff)
		shown := !v.confidential()
		if err == nil && !shown {
			shown, err = v.shows(at)
		}
		if err != nil {
			return 0, err
		}
		if shown {
			limit = subject.CutOff
		}
	}
	last, err := lastWithin(snapshot, item, limit)
	if err == nil && subject.CutOff != 0 && subject.CutOff != last {
		err = invalid(contract.ReasonInvalidArgument, "subjects.cut_off", "it is not an entry on the item that you may see; leave it out for the last one")
	}
	return last, err
}

func lastWithin(snapshot *store.Snapshot, item rules.Item, limit uint64) (uint64, error) {
	if item.LastIndex <= limit {
		return item.LastIndex, nil
	}
	return lastUpTo(snapshot, item, limit)
}

// inResponses sends messages in runs of about responseBytes, and at least one run.
func inResponses[M proto.Message](messages []M, send func([]M) error) error {
	from, size := 0, 0
	for i, m := range messages {
		if size >= responseBytes {
			if err := send(messages[from:i]); err != nil {
				return err
			}
			from, size = i, 0
		}
		size += proto.Size(m)
	}
	return send(messages[from:])
}

// ListAdvisories streams the items that have advisories. A piece stands for what is set in it.
func (s advisoryService) ListAdvisories(request *custodyv1.ListAdvisoriesRequest, stream grpc.ServerStreamingServer[custodyv1.ListAdvisoriesResponse]) error {
	ctx, cancel := context.WithTimeout(withOversight(stream.Context()), s.node.config.CallTimeMax)
	defer cancel()
	c := callerOf(ctx)
	var f *fault
	switch {
	case len(request.Item) > 0 && len(request.Party) > 0:
		f = invalid(contract.ReasonInvalidArgument, "item", "name a party or an item, not both")
	case len(request.Item) > 0:
		f = fixed(request.Item, len(ledger.ItemID{}), "item", "an item id")
	case len(request.Party) > 0 || c.kind != access.Reader:
		f = mayList(c, "party", request.Party)
	}
	if f != nil {
		return f
	}
	var found []*custodyv1.ItemAdvisories
	var readAt *custodyv1.ReadAt
	err := s.node.with(ctx, request.Consistency, func(snapshot *store.Snapshot) error {
		readAt = s.node.readAt(snapshot)
		return s.node.config.Advisories.Read(ctx, snapshot, snapshot.Size(), func(view *advisories.View) (err error) {
			found, err = notices(ctx, snapshot, view, request)
			return err
		})
	})
	if err != nil {
		return err
	}
	return inResponses(found, func(items []*custodyv1.ItemAdvisories) error {
		return stream.Send(&custodyv1.ListAdvisoriesResponse{Items: items, ReadAt: readAt})
	})
}

func notices(ctx context.Context, snapshot *store.Snapshot, view *advisories.View, request *custodyv1.ListAdvisoriesRequest) (found []*custodyv1.ItemAdvisories, err error) {
	c := callerOf(ctx)
	// A dealer gets what its summaries say. An association gets all that signed lists have, so that it can dismiss that.
	if c.kind != access.Reader {
		view = view.For(provenance.Newest)
	}
	if len(request.Item) > 0 {
		item, sight, err := advisedItem(ctx, snapshot, request.Item, "item")
		if err != nil {
			return nil, err
		}
		at, err := lastWithin(snapshot, item, sight.State)
		n := notice(c, snapshot, view, item, at)
		if addLateNews(n, c, view, item.ID); hasNews(n) {
			found = append(found, n)
		}
		return found, err
	}
	view.Flagged(func(id ledger.ItemID) bool {
		item, ok := snapshot.Item(id)
		if ok && len(request.Party) > 0 && !access.Concerns(snapshot, ledger.PartyID(request.Party), item) {
			found, err = addSellersNotice(c, snapshot, view, item, found)
			return err == nil
		}
		if !ok || item.Status != rules.Live || item.Set() {
			return true
		}
		at := item.LastIndex
		if c.kind != access.Reader && access.SoldBy(item, c.party) {
			at = item.Owner().Outside.Since
		}
		if n := notice(c, snapshot, view, item, at); hasNews(n) {
			found = append(found, n)
		}
		return true
	})
	if c.kind == access.Reader || err != nil {
		return found, err
	}
	return addSoldNews(snapshot, view, c.party, found)
}

// addSellersNotice adds the advisories of an item that the caller has handed to another member. The caller gets what it
// would get by naming the item. It makes no difference whether a later owner has set, divided or sold the item, since
// the list would give that away.
func addSellersNotice(
	c caller, snapshot *store.Snapshot, view *advisories.View, item rules.Item, found []*custodyv1.ItemAdvisories,
) ([]*custodyv1.ItemAdvisories, error) {
	if c.kind != access.Member {
		return found, nil
	}
	had, err := snapshot.Had(c.party, item.ID)
	if err != nil || had.Owned == 0 {
		return found, retryIfFilling(err)
	}
	_, _, loss, err := snapshot.Event(had.Owned)
	if err != nil {
		return nil, err
	}
	if sale, _ := loss.Body.(*custodyv1.Accept); !bytes.Equal(sale.GetItem().GetItem(), item.ID[:]) {
		return found, nil // the caller has used the item up, or has sold it as a part of a piece
	}
	sight, err := sightOfParty(snapshot, c, item.ID)
	if err != nil || !sight.Advised() {
		return found, err
	}
	at, err := lastWithin(snapshot, item, sight.State)
	if n := notice(c, snapshot, view, item, at); len(n.Advisories) > 0 {
		found = append(found, &custodyv1.ItemAdvisories{Item: n.Item, Advisories: n.Advisories})
	}
	return found, err
}

func hasNews(n *custodyv1.ItemAdvisories) bool {
	return len(n.Advisories)+len(n.Unconfirmed)+len(n.Late) > 0 || n.HasPredecessor || n.Silenced
}

// addLateNews tells an association which events it can dismiss, and a dealer only what became of its own.
func addLateNews(n *custodyv1.ItemAdvisories, c caller, view *advisories.View, item ledger.ItemID) {
	if c.kind != access.Reader {
		n.Silenced = view.Silenced(item, c.party) != ledger.NoLink
		return
	}
	for _, s := range view.SaidOf(item) {
		n.Late = append(n.Late, &custodyv1.LateStatement{
			Event: s.Event[:], Item: s.Item[:], Party: s.Party[:], Kind: s.Kind, OriginKind: s.OriginKind, Countries: s.Countries, Names: s.Names,
		})
	}
}

func notice(c caller, snapshot *store.Snapshot, view *advisories.View, item rules.Item, at uint64) *custodyv1.ItemAdvisories {
	n := &custodyv1.ItemAdvisories{Item: item.ID[:]}
	n.HasPredecessor = c.kind != access.Reader && item.Registrant == c.party && view.MayInherit(item.ID)
	list, causes := view.Advisories(item.ID, at)
	for _, a := range list {
		n.Advisories = append(n.Advisories, a.Append(nil))
	}
	if c.kind == access.Reader || access.Owns(snapshot, c.party, item) {
		unconfirmed, more := view.Unconfirmed(item.ID)
		for _, a := range unconfirmed {
			if c.kind != access.Reader && access.SoldBy(access.Outermost(snapshot, item), c.party) {
				a.Document = ledger.EventID{} // it may have been filed after the sale
			}
			n.Unconfirmed = append(n.Unconfirmed, a.Append(nil))
		}
		causes = append(causes, more...)
	}
	if c.kind != access.Reader {
		return n
	}
	for _, cause := range causes {
		m := &custodyv1.AdvisoryCause{Handle: cause.Handle[:], Event: cause.Event[:], Index: cause.Index}
		if cause.Item != (ledger.ItemID{}) {
			m.Item = cause.Item[:]
		}
		n.Causes = append(n.Causes, m)
	}
	return n
}
