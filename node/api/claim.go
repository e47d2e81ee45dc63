package api

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ClaimQuestionsMax is how often a party may ask one node in a day whether an outside id
// is claimed: enough for a shop's purchases, too few to find out a rival's stock.
const ClaimQuestionsMax = 200

// claimsShown is the largest number of claims that an answer counts.
const claimsShown = 16

// FindClaim tells whether an outside id is claimed, and whom to call about it.
func (s *ledgerService) FindClaim(ctx context.Context, request *custodyv1.FindClaimRequest) (*custodyv1.FindClaimResponse, error) {
	if request.Link != "" && request.OutsideId == nil {
		return s.findLinked(ctx, request)
	}
	if _, _, f := byOutsideID(request.OutsideId); f != nil {
		return nil, f
	}
	number := rules.OutsideID{Kind: request.OutsideId.Kind, Issuer: request.OutsideId.Issuer, Number: request.OutsideId.Number}
	if c := callerOf(ctx); c.kind != access.Reader && !s.questions.take(c.party, time.Now()) {
		return nil, &fault{
			code: codes.ResourceExhausted, reason: contract.ReasonTooManyQuestions,
			message: fmt.Sprintf("your party has asked this node about %d report numbers today, which is all it may; ask again tomorrow", ClaimQuestionsMax),
		}
	}
	response := &custodyv1.FindClaimResponse{}
	err := s.with(ctx, request.Consistency, func(snapshot *store.Snapshot) error {
		response.ReadAt = s.readAt(snapshot)
		items, err := snapshot.NumberClaims(number, claimsShown)
		if err != nil {
			return err
		}
		stolen, found, err := snapshot.StolenWith(number)
		if err != nil {
			return err
		}
		if found && !slices.Contains(items, stolen) {
			items = append(items, stolen)
		}
		response.Stolen = found
		response.Claims = uint32(min(len(items), claimsShown))
		for _, id := range items {
			for _, association := range answerable(snapshot, id) {
				if !slices.ContainsFunc(response.Associations, func(b []byte) bool { return string(b) == string(association[:]) }) {
					response.Associations = append(response.Associations, association[:])
				}
			}
		}
		return nil
	})
	return answer(response, err)
}

// answerable lists the associations that stand for whoever manages an item, or brought
// it to the ledger if somebody outside owns it.
func answerable(snapshot *store.Snapshot, id ledger.ItemID) []ledger.PartyID {
	item, ok := snapshot.Item(id)
	if !ok {
		return nil
	}
	owner := access.Outermost(snapshot, item).Owner()
	party := owner.Party
	if owner.Outside != nil {
		party = owner.Outside.ReleasedBy
	}
	record, _ := snapshot.Party(party)
	var associations []ledger.PartyID
	for _, m := range record.Memberships {
		if !m.Suspended {
			associations = append(associations, m.Association)
		}
	}
	return associations
}

// questions counts what each party asked today. It is forgotten when the node restarts.
type questions struct {
	mu    sync.Mutex
	day   int64
	asked map[ledger.PartyID]int
}

func (q *questions) take(party ledger.PartyID, now time.Time) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if day := now.Unix() / (24 * 3600); day != q.day || q.asked == nil {
		q.day, q.asked = day, map[ledger.PartyID]int{}
	}
	if q.asked[party] >= ClaimQuestionsMax {
		return false
	}
	q.asked[party]++
	return true
}
