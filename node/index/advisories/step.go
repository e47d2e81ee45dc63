package advisories

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// step writes the records of one event.
type step struct {
	tables
	*store.Step
	written   uint64 // facts and claims so far, which keeps their keys apart
	announced announcement
}

var grounds = map[custodyv1.RecallGround]advisory.Finding{
	custodyv1.RecallGround_RECALL_GROUND_ORIGIN:    advisory.Origin,
	custodyv1.RecallGround_RECALL_GROUND_NATURE:    advisory.Nature,
	custodyv1.RecallGround_RECALL_GROUND_TREATMENT: advisory.Treatment,
	custodyv1.RecallGround_RECALL_GROUND_FORGERY:   advisory.Forgery,
	custodyv1.RecallGround_RECALL_GROUND_SANCTIONS: advisory.Sanctions,
	custodyv1.RecallGround_RECALL_GROUND_THEFT:     advisory.Theft,
}

func indexStep(from *store.Step) error {
	s := &step{tables: tables{table: from.Table, size: from.Index + 1}, Step: from}
	switch body := s.Event.Body.(type) {
	case *custodyv1.ItemRegister:
		s.sources(s.Changes.Matters[0], 0)
		s.nameEarlier(body)
	case *custodyv1.Amend:
		s.amend(body)
	case *custodyv1.Specify:
		before, _ := s.Before.Matter(s.Event.Items[0].Item)
		s.sources(s.matter(before.Item), len(before.Bill))
	case *custodyv1.Accredit:
		s.fail(s.Set(key(keyAccredited, body.Party, s.Index), nil))
	case *custodyv1.Accept:
		if body.Received != nil {
			s.derive(change{Inputs: s.Event.Names()}, true, nil)
		}
	case *custodyv1.Transform:
		s.transform(body)
	case *custodyv1.Attest:
		s.file(body)
	case *custodyv1.AttestWithdraw:
		s.withdraw(body)
	case *custodyv1.AttestReview:
		s.review(body)
	case *custodyv1.AccreditRevoke:
		if body.ForCause {
			s.revoke(ledger.PartyID(body.Party))
		}
	case *custodyv1.Recall:
		s.recall(body)
		s.openCase(custodyv1.CaseKind_CASE_KIND_RECALL, s.Index, body.Item)
	case *custodyv1.Dispute:
		s.openCase(custodyv1.CaseKind_CASE_KIND_DISPUTE, s.Index, body.Item)
	case *custodyv1.Hold:
		s.openCase(custodyv1.CaseKind_CASE_KIND_HOLD, s.Index, body.Item)
	case *custodyv1.Dismiss:
		s.fail(s.Set(key(keyDismissal, body.Event, s.Index), nil))
	case *custodyv1.Ruling:
		s.ruling(body)
	}
	for _, item := range s.Changes.Items {
		s.moved(item)
	}
	s.claimNumbers()
	s.noteNumbers()
	s.noteWeights()
	s.noteReach()
	s.noteLateNews()
	return s.err
}

func (s *step) put(key []byte, r record) { s.fail(s.Set(key, encode(r))) }

func (s *step) cause() cause {
	c := cause{Index: s.Index, Event: s.Event.ID}
	if items := s.Event.Touches(); len(items) > 0 {
		c.Item = items[0]
	}
	return c
}

// matter returns what an item is made of after the event.
func (s *step) matter(item ledger.ItemID) rules.Matter {
	if at := slices.IndexFunc(s.Changes.Matters, func(m rules.Matter) bool { return m.Item == item }); at >= 0 {
		return s.Changes.Matters[at]
	}
	m, _ := s.Before.Matter(item)
	return m
}

// withParts returns an item and everything that is set in it.
func (s *step) withParts(id ledger.ItemID) []ledger.ItemID {
	ids := []ledger.ItemID{id}
	for i := 0; i < len(ids); i++ {
		for _, child := range s.matter(ids[i]).Children {
			if part, _ := s.Before.Item(child); part.Within == ids[i] {
				ids = append(ids, child)
			}
		}
	}
	return ids
}

// flag marks items and everything that was made of them or contains them. Each item is marked once, so the cost
// of all bad events together is linear in the size of the ledger.
func (s *step) flag(items ...ledger.ItemID) {
	spread := map[uint64]bool{}
	for open := slices.Clone(items); len(open) > 0 && s.err == nil; {
		item := open[len(open)-1]
		if open = open[:len(open)-1]; s.flagged(item) {
			continue
		}
		s.fail(s.Set(key(keyFlag, item[:]), nil))
		for _, index := range s.uses(item) {
			if !spread[index] {
				spread[index] = true
				open = append(open, s.change(index).Outputs...)
			}
		}
		for _, stay := range s.stays(item) {
			open = append(open, stay.piece)
		}
	}
}

// fact records something about an item. Its key is that of its own entry, which may be an earlier one.
func (s *step) fact(item ledger.ItemID, f fact) {
	suffix := uint64(f.Kind) // a document is a fact of an item once, however often it is confirmed
	if f.Kind != filed && f.Kind != sibling {
		s.written++
		suffix = s.written << 8
	}
	s.put(key(keyFact, item[:], f.Index, suffix), &f)
}

func (s *step) mention(about topic, item ledger.ItemID) {
	s.fail(s.Set(append(key(keyMention, about[:], s.Index), item[:]...), nil))
}

func (s *step) mentionAll(about topic, items []ledger.ItemID) {
	for _, item := range items {
		s.mention(about, item)
	}
}

// exposes ties items to a producer, which may have been recalled already.
func (s *step) exposes(producer string, items ...ledger.ItemID) {
	for _, about := range producerTopics(producer) {
		s.mentionAll(about, items)
		if len(s.verdicts(about)) > 0 {
			s.flag(items...)
		}
	}
}

// sources records the producers and refiners of goods, and of their bill lines after the first known ones.
func (s *step) sources(m rules.Matter, known int) {
	record := func(goods rules.Matter, line int) {
		for _, name := range producers(goods) {
			s.fact(m.Item, fact{Kind: sourced, Index: s.Index, Line: uint32(line), finding: finding{Detail: name}})
			s.exposes(name, m.Item)
		}
	}
	record(m, 0)
	for i := known; i < len(m.Bill); i++ {
		record(m.Bill[i], i+1)
	}
}

// producers returns the names of the producers and refiners of loose goods or a bill line.
func producers(m rules.Matter) (names []string) {
	for _, c := range m.Origin {
		for _, name := range []string{c.Producer, c.Refiner} {
			if name != "" && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

func (s *step) transform(body *custodyv1.Transform) {
	named := s.Event.Names()
	switch c := (change{Inputs: named, Ends: true}); body.Process {
	case custodyv1.Process_PROCESS_CUT, custodyv1.Process_PROCESS_MERGE:
		s.derive(c, false, body)
	case custodyv1.Process_PROCESS_SPLIT:
		s.derive(c, true, body)
		s.inheritStatement(named[0])
	case custodyv1.Process_PROCESS_MELT, custodyv1.Process_PROCESS_REFINE:
		c.Melts = true
		s.derive(c, false, body)
		for _, output := range s.Event.Outputs() {
			s.sources(s.matter(output), 0) // a name that its own record keeps is not behind the melt
		}
	case custodyv1.Process_PROCESS_DISASSEMBLE:
		c.Inputs = named[:1]
		s.derive(c, false, body)
	case custodyv1.Process_PROCESS_REWORK:
		if body.LineRemoval != nil {
			s.removeLine(body)
			return
		}
		s.derive(change{Inputs: named[len(named)-len(body.Filings):]}, false, body)
	}
}

// derive records that the event's outputs are made of the inputs.
func (s *step) derive(c change, sameParcel bool, body *custodyv1.Transform) {
	if c.Outputs = s.Event.Outputs(); len(c.Outputs) == 0 {
		return
	}
	s.put(key(keyChange, nil, s.Index), &c)
	for _, input := range c.Inputs {
		s.fail(s.Set(key(keyUse, input[:], s.Index), nil))
	}
	input := s.birth(c.Inputs[0])
	for i, output := range c.Outputs {
		b := birth{Index: s.Index, Parcel: output, Lot: output}
		if sameParcel {
			b.Parcel = input.Parcel
		}
		if body != nil {
			b.Line = body.Outputs[i].BillLine
		}
		if line, ok := s.lineInLot(c.Inputs[0], b.Line); ok && s.keepsLot(c, body, i) {
			b.Lot = input.Lot
			b.LotLine = cmp.Or(line, input.LotLine)
		}
		if body != nil && len(body.Outputs[i].Allocation) > 0 {
			kept := producers(s.matter(output))
			b.Left = slices.DeleteFunc(producers(s.matter(c.Inputs[0])), func(name string) bool { return slices.Contains(kept, name) })
		}
		s.put(key(keyBirth, output[:]), &b)
	}
	if slices.ContainsFunc(c.Inputs, s.flagged) {
		s.flag(c.Outputs...)
	}
}

// moved records who newly has an item, where it is set, and whether it is stolen or void.
func (s *step) moved(item rules.Item) {
	var before rules.Item
	if item.Registered < s.Index {
		before, _ = s.Before.Item(item.ID)
	}
	mention := func(holder rules.Holder) {
		if holder.Outside == nil && !has(before, holder.Party) {
			s.mention(partyTopic(holder.Party), item.ID)
		}
	}
	mention(item.Custody)
	for _, share := range item.Title {
		if !share.Owner.Equal(item.Custody) {
			mention(share.Owner)
		}
	}
	s.noteTrade(before, item)
	if item.Within != before.Within {
		at := setting{item.ID, item.Within}
		s.put(key(keyWithin, item.ID[:], s.Index), &at)
		for _, piece := range []ledger.ItemID{before.Within, item.Within} {
			if piece != (ledger.ItemID{}) {
				s.put(append(key(keyPart, piece[:], s.Index), item.ID[:]...), &at)
			}
		}
		if item.Set() && s.flagged(item.ID) {
			s.flag(item.Within)
		}
	}
	switch {
	case item.Stolen && !before.Stolen:
		s.status(statusChange{Kind: stolen}, s.withParts(item.ID)...)
		s.openCase(custodyv1.CaseKind_CASE_KIND_THEFT, s.Index, item.ID[:])
	case before.Stolen && !item.Stolen:
		s.status(statusChange{Kind: recovered}, s.withParts(item.ID)...)
	case item.Status == rules.Voided && before.Status != rules.Voided:
		s.status(statusChange{Kind: voided}, item.ID)
	}
}

func owns(item rules.Item, party ledger.PartyID) bool {
	return slices.ContainsFunc(item.Title, func(s rules.Share) bool { return s.Owner.Is(party) })
}

// has reports whether a party owns or holds an item.
func has(item rules.Item, party ledger.PartyID) bool {
	return item.Custody.Is(party) || owns(item, party)
}

func (s *step) status(f statusChange, items ...ledger.ItemID) {
	f.cause, f.Party = s.cause(), s.Event.Party
	for _, item := range items {
		s.put(key(keyStatus, item[:], s.Index), &f)
	}
}

// ruling records a ruling on a number. Before rules version 3 any party could call itself a laboratory and rule.
func (s *step) ruling(body *custodyv1.Ruling) {
	party, _ := s.Before.Party(s.Event.Party)
	if body.OutsideId == nil || !party.Association && party.Accreditation == nil {
		return
	}
	f := statusChange{Kind: cleared, Number: rules.OutsideID{Kind: body.OutsideId.Kind, Issuer: body.OutsideId.Issuer, Number: body.OutsideId.Number}}
	if body.Outcome == custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD {
		f.Kind = struck
	}
	s.status(f, ledger.ItemID(body.Item))
}

func (s *step) recall(body *custodyv1.Recall) {
	ground := grounds[body.Ground]
	switch {
	case len(body.Item) > 0:
		items := s.withParts(ledger.ItemID(body.Item))
		for _, item := range items {
			s.fact(item, fact{Kind: recalled, Index: s.Index, finding: finding{ground, "item"}, Cause: s.cause()})
		}
		s.flag(items...)
		s.mark(items)
	case body.Producer != "":
		for _, about := range producerTopics(body.Producer) {
			s.verdict(about, finding{ground, body.Producer})
		}
	default:
		s.verdict(fileTopic(body.DocumentSha256), finding{ground, "document"})
	}
}

// verdict records a recall, and flags everything that its topic is tied to.
func (s *step) verdict(about topic, f finding) {
	s.put(key(keyVerdict, about[:], s.Index), &fact{Kind: recalled, Index: s.Index, finding: f, Cause: s.cause()})
	s.flagMentions(about)
}

func (s *step) flagMentions(about topic) {
	var items []ledger.ItemID
	s.mentions(about, func(item ledger.ItemID, _, _ uint64) { items = append(items, item) })
	s.flag(items...)
}
