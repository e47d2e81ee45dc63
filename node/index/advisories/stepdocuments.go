package advisories

import (
	"cmp"
	"encoding/binary"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const reportNumber = custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT

var withdrawals = map[custodyv1.AttestWithdrawReason]advisory.Finding{
	custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_RETRACTED: advisory.Retracted,
	custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE:   advisory.Mistake,
	custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_FORGED:    advisory.Forged,
}

// file records a document, with the standing that its party has at this entry.
func (s *step) file(body *custodyv1.Attest) {
	subject := ledger.ItemID(body.Item)
	outer := s.outermost(subject)
	if len(body.Part) > 0 {
		subject = ledger.ItemID(body.Part)
	}
	party, _ := s.Before.Party(s.Event.Party)
	accredited := party.Accreditation.Covers(body.Kind)
	entitled := has(outer, party.ID) || accredited
	d := document{
		cause: s.cause(), Party: party.ID, Subjects: []ledger.ItemID{subject}, Line: body.BillLine, Own: body.Own,
		Counts: entitled || party.Association, Entitled: entitled, Signed: accredited && body.Own,
		Names: slices.DeleteFunc([]string{body.Producer, body.Refiner}, func(name string) bool { return name == "" }),
		Kind:  body.Kind, Issuer: body.Issuer, Number: body.Number,
	}
	if d.Signed {
		d.Issuer = party.Accreditation.Name
	}
	copy(d.Hash[:], body.DocumentSha256)
	var goods []rules.Matter
	if d.Line > 0 {
		goods = append(goods, s.matter(subject).Bill[d.Line-1])
	} else {
		d.Subjects = s.withParts(subject)
		for _, id := range d.Subjects {
			goods = append(goods, s.matter(id))
		}
	}
	d.Findings = findings(body, goods)
	d.Footing = provenance.FootingOf(body, owns(outer, party.ID), outer.Status == rules.Live, s.withFormerParts(goods[0])...)
	for _, name := range d.Names {
		s.exposes(name, d.Subjects...)
	}
	if owns(outer, party.ID) {
		s.exposePast(&d, body.Past)
	}
	if s.fileInLot(&d, body, outer, goods); d.Lot != (ledger.ItemID{}) {
		s.mentionPast(body.Past)
	}
	s.put(key(keyDocument, nil, s.Index), &d)

	s.watch(d)
	if len(s.verdicts(fileTopic(d.Hash[:]))) > 0 {
		s.flag(d.Subjects...)
	}
	for _, item := range d.Subjects {
		s.mention(partyTopic(party.ID), item)
		if d.Signed {
			s.mention(issuerTopic(party.ID), item)
		}
	}
	if d.Counts {
		s.count(d)
		s.claimDocument(body, subject, goods[0])
	} else if len(d.Findings) > 0 {
		s.warnOwner(d)
	}
}

// withFormerParts returns some goods and all items in them. As in section 19.2, a piece that was taken apart still
// contains its items.
func (s *step) withFormerParts(goods rules.Matter) []rules.Matter {
	all := []rules.Matter{goods}
	for i := 0; i < len(all); i++ {
		for _, child := range all[i].Children {
			all = append(all, s.matter(child))
		}
	}
	return all
}

// exposePast makes the names of the goods' past count as those of their document.
func (s *step) exposePast(d *document, past *custodyv1.Past) {
	d.Names = slices.Concat(d.Names, past.GetStatedProducers(), past.GetStatedRefiners())
	if s.mentionPast(past) {
		s.flag(d.Subjects...)
	}
}

// mentionPast ties a document's goods to the names of their past, and reports whether one is recalled.
// One key stands for all subjects, or a single event could cost a hundred thousand.
func (s *step) mentionPast(past *custodyv1.Past) (recalled bool) {
	for _, name := range slices.Concat(past.GetStatedProducers(), past.GetStatedRefiners()) {
		for _, about := range producerTopics(name) {
			s.fail(s.Set(key(keyMention, about[:], s.Index), nil))
			recalled = recalled || len(s.verdicts(about)) > 0
		}
	}
	return recalled
}

// findings returns what a document states against the record of its goods.
func findings(body *custodyv1.Attest, goods []rules.Matter) (found []finding) {
	word := func(name, prefix string) string { return strings.ToLower(strings.TrimPrefix(name, prefix)) }
	harmless := goods[0].NatureUnknown() && body.FoundNature == custodyv1.Nature_NATURE_NATURAL
	if body.FoundCount > 0 && !harmless {
		found = append(found, finding{advisory.Nature, word(body.FoundNature.String(), "NATURE_")})
	}
	switch said := provenance.Contradicted(body, goods...); {
	case said.Kind != 0:
		found = append(found, finding{advisory.Origin, cmp.Or(said.Countries, word(said.Kind.String(), "ORIGIN_KIND_"))})
	case said != rules.Source{}:
		found = append(found, finding{advisory.Producer, cmp.Or(said.Producer, said.Refiner)})
	}
	return found
}

// count makes a document a fact of its goods and, if it has findings, of their parcel.
func (s *step) count(d document) {
	for _, item := range d.Subjects {
		s.fact(item, fact{Kind: filed, Index: d.Index, Line: d.Line})
	}
	if len(d.Findings) > 0 {
		parcel := s.birth(d.Subjects[0]).Parcel
		s.fact(parcel, fact{Kind: sibling, Index: d.Index, Line: d.Line})
		s.flag(parcel)
		s.flag(d.Subjects...)
	}
}

// warnOwner keeps a stranger's bad news apart, so that no number of them slows the signed lists.
func (s *step) warnOwner(d document) {
	s.put(key(keyStranger, d.Subjects[0][:], d.Index), &fact{Kind: filed, Index: d.Index})
	s.openCase(custodyv1.CaseKind_CASE_KIND_FINDING, d.Index, d.Subjects[0][:])
	s.flag(d.Subjects[0])
}

// changeDocumentStatus records what became of a document, and returns both.
func (s *step) changeDocumentStatus(event []byte, f statusChange) (document, statusChange) {
	attestation, _ := s.Before.Attestation(ledger.EventID(event))
	d := s.document(attestation.Index)
	f.cause, f.Party = s.cause(), s.Event.Party
	s.put(key(keyFate, nil, d.Index, s.Index), &f)
	s.announceStatusChange(d)
	return d, f
}

func (s *step) withdraw(body *custodyv1.AttestWithdraw) {
	d, f := s.changeDocumentStatus(body.Attestation, statusChange{Kind: withdrawn, Finding: withdrawals[body.Reason]})
	s.flag(d.Subjects...)
	if !d.Counts {
		s.warnOwner(d)
	}
	// Anybody can file a rival's genuine file and call it forged, so only an association's word reaches other filings.
	if party, _ := s.Before.Party(f.Party); party.Association && f.Finding == advisory.Forged {
		s.discredit(d, f, fileTopic(d.Hash[:]))
	}
}

func (s *step) review(body *custodyv1.AttestReview) {
	party, _ := s.Before.Party(s.Event.Party)
	f := statusChange{Kind: confirmed, Issuer: party.Accreditation.Name}
	if body.Outcome == custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED {
		f.Kind = denied
	}
	d, f := s.changeDocumentStatus(body.Attestation, f)
	if d.Own {
		return
	}
	reviewer := partyTopic(party.ID)
	for _, item := range d.Subjects {
		s.fail(s.Set(append(key(keyMention, reviewer[:], s.Index), item[:]...), binary.BigEndian.AppendUint64(nil, d.Index)))
	}
	switch {
	case f.Kind == confirmed:
		s.mentionAll(issuerTopic(party.ID), d.Subjects)
		if !d.Counts {
			s.count(d)
		}
		if d.Finds {
			s.mark(d.Subjects)
		}
	case namesIssuer(d.Issuer, f.Issuer):
		s.flag(d.Subjects...)
		s.discredit(d, f, d.topics()...)
	default:
		s.warnOwner(d)
	}
}

func numberTopic(id rules.OutsideID) topic { return topicOf("number", []byte(store.NumberKey(id))) }

// claimNumbers records the outside ids that the event gives to items.
func (s *step) claimNumbers() {
	if revisionOf(s.Event).GetKind() == custodyv1.RevisionKind_REVISION_KIND_UNDO {
		return // the restored claims never ended
	}
	for _, c := range s.Changes.Claims {
		if c.Stands {
			claim := s.newClaim(c.Item, s.matter(c.Item))
			claim.Of, claim.Topic, claim.Number = advisory.Number, numberTopic(c.ID), c.ID
			s.claim(claim, 0)
		}
	}
}

// claimDocument records the number and the file of a report, or a draw on a Kimberley certificate.
func (s *step) claimDocument(body *custodyv1.Attest, item ledger.ItemID, goods rules.Matter) {
	c := s.newClaim(item, goods)
	c.Filed, c.Own = true, body.Own
	c.Number = rules.OutsideID{Kind: reportNumber, Issuer: body.Issuer, Number: body.Number}
	switch body.Kind {
	case custodyv1.DocumentKind_DOCUMENT_KIND_KIMBERLEY_CERTIFICATE:
		attestation := s.Changes.Attestations[0]
		c.Of, c.Topic, c.Number.Issuer = advisory.Quantity, topicOf("kimberley", []byte(body.Country+body.Number)), body.Country
		c.Spelling, c.Drawn = attestation.Paper, attestation.Drawn
		c.Covers = rules.Portion{Micrograms: body.Quantity.GetMicrograms(), Count: body.Quantity.GetCount()}
		s.claim(c, body.BillLine)
	case custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT, custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT:
		if body.Number != "" {
			c.Of, c.Topic = advisory.Number, numberTopic(c.Number)
			s.claim(c, body.BillLine)
		}
		fallthrough
	case custodyv1.DocumentKind_DOCUMENT_KIND_SOURCE_MATCH:
		if c.Single {
			c.Of, c.Topic = advisory.File, topicOf("report", body.DocumentSha256)
			s.claim(c, body.BillLine)
		}
	}
}

func (s *step) newClaim(item ledger.ItemID, goods rules.Matter) claim {
	c := claim{
		cause: s.cause(), Goods: item, Party: s.Event.Party, Nature: goods.Nature,
		Single: isSingleStone(goods), Weights: weightsIn(s.matter(item)),
	}
	for _, component := range goods.Origin {
		c.Origins = append(c.Origins, strings.Fields(component.Countries)...)
	}
	if body, ok := s.Event.Body.(*custodyv1.ItemRegister); ok {
		var named ledger.ItemID
		copy(named[:], body.EarlierItem)
		if len(body.EarlierItem) > 0 && s.soldOutside(named) {
			c.TradeIn = s.withParts(named)
		}
	}
	return c
}

// outermost returns the piece that an item is set in, or the item; zero if there is none.
func (s *step) outermost(id ledger.ItemID) rules.Item {
	item, _ := s.Before.Item(id)
	for item.Set() {
		item, _ = s.Before.Item(item.Within)
	}
	return item
}

func (s *step) soldOutside(id ledger.ItemID) bool {
	piece := s.outermost(id)
	return len(piece.Title) > 0 && piece.Owner().Outside != nil
}

// claim records a claim, and flags all goods on its topic once there are several. Claims of one item on a number need no
// comparing, and nor do draws under one spelling, which the rules keep within the quantity.
func (s *step) claim(c claim, line uint32) {
	s.written++
	next := firstClaim{claim: c, Line: line, Written: s.written}
	k := key(keyFirstClaim, c.Topic[:])
	var first firstClaim
	if !s.get(k, &first) {
		s.put(k, &next)
		return
	}
	if !first.Listed {
		first.Listed = true
		s.listClaim(first)
	}
	s.listClaim(next)
	switch {
	case c.Of == advisory.Quantity:
		first.Contested = first.Contested || c.Spelling != first.Spelling
	case c.Goods != first.Goods:
		first.Contested = true
		s.flag(first.Goods)
	}
	if first.Contested {
		s.flag(c.Goods)
	}
	s.put(k, &first)
	s.announceIfDropped(c.Topic)
}

// listClaim records a claim under its topic and as a fact of its goods.
func (s *step) listClaim(c firstClaim) {
	s.put(key(keyFact, c.Goods[:], c.Index, c.Written<<8), &fact{Kind: claimed, Index: c.Index, Line: c.Line, Claim: c.claim})
	s.put(key(keyClaim, c.Topic[:], c.Index, c.Written), &c.claim)
	if c.Of == advisory.Number { // the claim may tie its goods to another record
		s.noteDismissible(c.cause, c.Goods)
	}
}
