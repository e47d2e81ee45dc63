package api_test

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

type summaryKey struct {
	signed.Subject
	version uint8
}

// readSummary is the content of a summary, as a reader got it after so many steps.
type readSummary struct {
	steps   int
	content string
}

// reviseTradedItem ends every story with a stone whose buyer revises it, in stock and after its sale to a consumer.
func (s *privacyStory) reviseTradedItem() {
	trade := s.trade
	do := func(step tradeStep) {
		submission, err := trade.sign(step)
		s.check(err)
		if s.try(submission) {
			return
		}
		if *searchFor > 0 {
			s.t.Skipf("an earlier step, such as a suspension, rules out %v", step.body)
		}
		s.fail("the rules refuse %v", step.body)
	}
	seller, buyer := s.readers[0].party, s.readers[1].party
	do(tradeStep{seller, apitest.Stone()})
	id := trade.ledger.Order[len(trade.ledger.Order)-1]
	revise := func(kind custodyv1.RevisionKind, goods *custodyv1.ItemRegister) {
		do(tradeStep{buyer, &custodyv1.Amend{Item: refTo(s.states[id]), Goods: goods, Revision: &custodyv1.Revision{Kind: kind}}})
	}
	do(trade.offer(s.states[id], seller, buyer, sale))
	do(tradeStep{buyer, &custodyv1.Accept{Item: refTo(s.states[id]), Offer: s.states[id].Offers[0].Event[:], From: seller[:]}})

	goods := restatedStone()
	goods.Acquisition = custodyv1.Acquisition_ACQUISITION_UNSPECIFIED
	revise(custodyv1.RevisionKind_REVISION_KIND_RESTATE, goods)
	revise(custodyv1.RevisionKind_REVISION_KIND_UNDO, nil)
	do(tradeStep{buyer, saleToConsumer(s.states[id])})
	revise(custodyv1.RevisionKind_REVISION_KIND_RESTATE, goods)
}

// judgeRevised checks a summary of goods that the last step revised. The reviser's own summaries and links must show
// the restatement, and those of a business that had the goods earlier must not change at all.
func (r *privacyReader) judgeRevised(got *signed.Summary) error {
	s := r.story
	content, err := json.Marshal(got.Body)
	if err != nil {
		return err
	}
	key := summaryKey{got.Subject, got.Version}
	before := r.summaries[key]
	r.summaries[key] = readSummary{len(s.events), string(content)}

	last := s.events[len(s.events)-1]
	body, _ := last.Body.(*custodyv1.Amend)
	if body.GetRevision() == nil || !slices.Contains(last.Touches(), got.Item) {
		return nil
	}
	isAmended := slices.ContainsFunc(got.Body.Concerns, func(c summary.Concern) bool { return c.Code == summary.Amended })
	if last.Party == r.party && body.Goods != nil && (!isAmended || got.CutOff < last.index) {
		return fmt.Errorf("the summary of %s lacks the party's own restatement", s.itemName(got.Item))
	}
	_, had := r.lastHadIn[got.Item]
	isFormer := had && r.stateUntil[got.Item] < last.index
	if isFormer && before.steps >= len(s.events)-1 && before.content != string(content) {
		return fmt.Errorf("a later revision changed the summary of %s from\n%s\nto\n%s", s.itemName(got.Item), before.content, content)
	}
	return nil
}
