package api

import (
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/office/readlog"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// discreet gives what a refused write is answered with: no more than a read would tell.
// An event about an item that its party may not see is judged again in a ledger without
// that item, so that the answer is the one for an item that does not exist.
func (s *ledgerService) discreet(ctx context.Context, submission ledger.Submission, said ledger.Outcome) (ledger.Outcome, error) {
	if c, f := s.guard.identify(ctx); f == nil && c.kind == access.Reader {
		var items [][]byte
		for _, candidate := range submission {
			for _, item := range candidate.Event.Names() {
				items = append(items, item[:])
			}
		}
		if len(items) > 0 { // the refusal may describe these items
			s.guard.noteRead(ctx, c, readlog.Read{What: "items", Subjects: itemSubjects(items)})
		}
		return said, nil
	}
	var answer ledger.Outcome
	var behind bool
	judge := func(snapshot *store.Snapshot) error {
		behind = said.Rejection.Reason != ledger.UnknownItem && namesUnknownItem(snapshot, submission)
		hidden, err := s.hiddenFrom(snapshot, submission)
		if err != nil || len(hidden) == 0 {
			answer = withoutValues(snapshot, submission, said)
			return err
		}
		sequencer := rules.NewSequencer(s.config.Ledger, s.config.Genesis.RulesVersion, without{snapshot, hidden}, snapshot.Head())
		var now uint64 // on an idle ledger, the last entry's time would give a refusal of its own
		if s.config.Clock != nil {
			now = uint64(s.config.Clock().UnixMilli())
		}
		if answer, _ = sequencer.Append(submission, now); answer.Rejection == nil {
			answer = ledger.Outcome{At: said.At, Rejection: ledger.Reject(ledger.UnknownItem, "there is no such item")}
		}
		answer = withoutValues(snapshot, submission, answer)
		return nil
	}
	err := s.with(ctx, stale, judge)
	if err == nil && behind { // the leader may have described an item that this node has yet to apply
		err = s.with(ctx, nil, judge)
	}
	return answer, err
}

// withoutValues replaces a refusal's message by the general one for its reason, if it could quote weights, dates or
// entries of others' confidential trade.
func withoutValues(snapshot *store.Snapshot, submission ledger.Submission, said ledger.Outcome) ledger.Outcome {
	if snapshot.ConfidentialFrom() == 0 {
		return said
	}
	r := *said.Rejection
	tells := r.Reason == ledger.PaperSpent || r.Reason == ledger.PaperDiffers || r.Reason == ledger.OccurredBehind
	made := map[ledger.ItemID]bool{}
	for _, candidate := range submission {
		for _, id := range candidate.Names() {
			item, ok := snapshot.Item(id)
			own := ok && (access.Has(snapshot, candidate.Party, item) || access.Owns(snapshot, candidate.Party, item))
			tells = tells || !own && (ok || !made[id])
		}
		for _, id := range candidate.Outputs() {
			made[id] = true
		}
	}
	if tells {
		_, r.Message = r.Reason.Explain()
		said.Rejection = &r
	}
	return said
}

func namesUnknownItem(snapshot *store.Snapshot, submission ledger.Submission) bool {
	for _, candidate := range submission {
		for _, id := range candidate.Names() {
			if _, ok := snapshot.Item(id); !ok {
				return true
			}
		}
	}
	return false
}

// hiddenFrom lists the items that events name and their party may not see. Who was ever
// made an offer that still stands, if only in the records, is told what became of it.
func (s *ledgerService) hiddenFrom(snapshot *store.Snapshot, submission ledger.Submission) (map[ledger.ItemID]bool, error) {
	hidden := map[ledger.ItemID]bool{}
	for _, candidate := range submission {
		party, _ := snapshot.Party(candidate.Party)
		isAssociation := party.Association && party.Left == 0
		for _, id := range candidate.Names() {
			if isAssociation && awaitsDecision(snapshot, id) { // the association may read the item's whole history
				continue
			}
			item, ok := snapshot.Item(id)
			// Whether a document fits would tell a prospect or a former owner how much is left.
			if _, files := candidate.Body.(*custodyv1.Attest); files && ok && snapshot.ConfidentialFrom() != 0 &&
				!access.Has(snapshot, candidate.Party, item) && !access.Owns(snapshot, candidate.Party, item) {
				hidden[id] = true
			}
			if !ok || offered(item, candidate.Party) {
				continue
			}
			sight, err := sightOfParty(snapshot, s.guard.member(candidate.Party), id)
			if err != nil {
				return nil, err
			}
			if !sight.Any() {
				hidden[id] = true
			}
		}
	}
	return hidden, nil
}

func offered(item rules.Item, party ledger.PartyID) bool {
	return slices.ContainsFunc(item.Offers, func(o rules.Offer) bool { return o.To == party })
}

// without is a ledger in which some items do not exist.
type without struct {
	*store.Snapshot
	hidden map[ledger.ItemID]bool
}

func (w without) Item(id ledger.ItemID) (rules.Item, bool) {
	if w.hidden[id] {
		return rules.Item{}, false
	}
	return w.Snapshot.Item(id)
}

func (w without) Matter(id ledger.ItemID) (rules.Matter, bool) {
	if w.hidden[id] {
		return rules.Matter{}, false
	}
	return w.Snapshot.Matter(id)
}

func (w without) Claims(id ledger.ItemID) []rules.OutsideID {
	if w.hidden[id] {
		return nil
	}
	return w.Snapshot.Claims(id)
}
