package advisories

import (
	"cmp"
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// keepsLot reports whether an output of a change belongs to the lot of its input.
func (s *step) keepsLot(c change, body *custodyv1.Transform, output int) bool {
	switch body.GetProcess() {
	case custodyv1.Process_PROCESS_SPLIT:
		input, _ := s.Before.Matter(c.Inputs[0])
		isSorted := len(body.Outputs[output].Allocation) > 0 && len(input.Origin) > 1
		return !isSorted || input.Material == custodyv1.Material_MATERIAL_METAL
	case custodyv1.Process_PROCESS_CUT:
		return len(c.Inputs) == 1
	}
	return body == nil || body.Outputs[output].BillLine > 0
}

// lineInLot returns the number that a line of a piece has in the head of its lot. ok is false if the lot lacks it.
// A piece that is reworked is single, so no other piece inherits its removals and additions.
func (s *step) lineInLot(piece ledger.ItemID, line uint32) (_ uint32, ok bool) {
	if line == 0 {
		return 0, true
	}
	line = s.linesInLot(piece, s.Index).of(line)
	var added statement
	return line, !s.get(lateKey(lateAdded, piece[:]), &added) || uint64(line) < added.Index
}

// noteTrade records that an item changes owners, or is sold as a part of another.
func (s *step) noteTrade(before, item rules.Item) {
	if accept, _ := s.Event.Body.(*custodyv1.Accept); accept != nil && item.Registered == s.Index {
		before, _ = s.Before.Item(s.Event.Names()[0])
	}
	sameOwner := func(a, b rules.Share) bool { return a.Owner.Equal(b.Owner) }
	if len(before.Title) == 0 || len(item.Title) == 0 || item.Set() || before.Set() || slices.EqualFunc(before.Title, item.Title, sameOwner) {
		return
	}
	stands := byte(1)
	if back, _ := s.Event.Body.(*custodyv1.Reenter); back.GetNeverLeft() {
		stands = 0
	}
	s.fail(s.Set(lateKey(lateTrade, item.ID[:], s.Index), []byte{stands}))
}

// nameEarlier ties a trade-in to the item that it names, if a non-member has that.
func (s *step) nameEarlier(body *custodyv1.ItemRegister) {
	if len(body.EarlierItem) == 0 || !s.soldOutside(ledger.ItemID(body.EarlierItem)) {
		return
	}
	earlier, item := ledger.ItemID(body.EarlierItem), s.Event.Outputs()[0]
	s.fact(item, fact{Kind: names, Index: s.Index, Cause: cause{Item: earlier}})
	s.fact(earlier, fact{Kind: named, Index: s.Index, Cause: cause{Item: item}})
	s.flag(item, earlier)
}

// lotMember is an item with its place in a lot.
type lotMember struct {
	birth
	item  ledger.ItemID
	maker ledger.PartyID // of the head
}

func (s *step) lotMember(item ledger.ItemID) lotMember {
	b := s.birth(item)
	head, _ := s.Before.Item(b.Lot)
	return lotMember{b, item, head.Registrant}
}

// isWholeLot reports whether nothing was ever parted from, or made of, the head of a lot.
func (s *step) isWholeLot(m lotMember) (whole bool) {
	whole = m.Lot == m.item
	if head, _ := s.Before.Item(m.item); whole && (head.Offered || !head.Amendable) { // else it has no use
		s.scan(key(keyUse, m.item[:]), func(uint64, []byte, []byte) bool {
			whole = false
			return false
		})
	}
	return whole
}

// state records something that the event says of a lot's member. The line is the head's, or 0 for all of the member.
func (s *step) state(m lotMember, goods rules.Matter, line uint32, n lotStatement) {
	n.Goods = rules.Matter{Material: goods.Material, Species: goods.Species, Metal: provenance.MainMetal(goods)}
	n.Line = cmp.Or(line, m.LotLine)
	encoded := encode(&n)
	about := topicOf("lot", slices.Concat(m.Lot[:], encoded))
	s.fail(s.Set(append(lateKey(lateStatement, m.Lot[:], 0), about[:]...), encoded))
	_, isDocument := s.Event.Body.(*custodyv1.Attest)
	filing := lotFiling{cause{s.Index, s.Event.ID, m.item}, s.Event.Party, s.Event.Party == m.maker, isDocument}
	s.put(lateKey(lateFiling, about[:], s.Index), &filing)
}

// fileInLot records what a document says to the other parts of its lot, and sets d.Lot if it may be late.
func (s *step) fileInLot(d *document, body *custodyv1.Attest, outer rules.Item, goods []rules.Matter) {
	subject, _ := s.Before.Item(d.Subjects[0])
	named, found := namedIn(body), foundIn(body, goods, d.Findings)
	if d.Finds = found.Document != 0; d.Finds && d.Signed {
		s.mark(d.Subjects)
	}
	if d.Counts && (subject.Status != rules.Live || outer.Owner().Outside != nil || found.Document != 0) {
		s.announceSubjects(*d)
	}
	isAnswer := body.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION
	if !isAnswer && isEmpty(named) && found.Document == 0 {
		return
	}
	m := s.lotMember(subject.ID)
	said := Said{Kind: body.Kind, OriginKind: body.OriginKind}
	makersOwn := len(outer.Title) == 1 && outer.Owner().Is(m.maker)
	if isAnswer && d.Party != m.maker && s.raw(lateKey(lateBench, slices.Concat(subject.ID[:], d.Party[:]))) != nil {
		d.Lot = m.Lot
		s.say(m, said, named)
		s.announce(subject.ID, 0)
	}
	if len(d.Findings) > 0 && d.Signed && !s.isWholeLot(m) {
		s.openCase(custodyv1.CaseKind_CASE_KIND_LOT_FINDING, s.Index, subject.ID[:])
	}
	if d.Party != m.maker && !(makersOwn && d.Counts) || makersOwn && s.isWholeLot(m) {
		return
	}
	d.Lot = m.Lot
	s.say(m, said, named)
	s.announce(m.Lot, 0)
	line, ok := s.lineInLot(subject.ID, d.Line)
	if !ok || !s.speaksOfLot(d, goods) {
		return
	}
	for _, line := range goods[0].Bill { // a paper on a whole piece does not say which line a country is of
		for _, c := range line.Origin {
			named = named.Without(provenance.MentionsOf(c.Source))
		}
	}
	if !isEmpty(named) && (d.Party == m.maker || !isAnswer) {
		s.state(m, goods[0], line, lotStatement{Named: named})
	}
	if found.Document != 0 && makersOwn {
		s.state(m, goods[0], line, found)
	}
}

// say lists the event among those of a lot that associations may want to dismiss.
func (s *step) say(m lotMember, said Said, named provenance.Mentions) {
	said.Event, said.Item, said.Party = s.Event.ID, s.cause().Item, s.Event.Party
	said.Countries, said.Names = named.Countries, slices.Concat(named.Producers, named.Refiners)
	s.put(lateKey(lateSaid, m.Lot[:], s.Index), &said)
}

// mark records that something may pass from items to those that only share a number with them.
func (s *step) mark(items []ledger.ItemID) {
	for _, item := range items {
		s.fail(s.Set(lateKey(lateMark, item[:], s.Index), nil))
	}
}

// speaksOfLot is false if a document may be about other goods than its lot's: it is on a whole piece to which something
// was added, or its filer may not know that the lines have moved.
func (s *step) speaksOfLot(d *document, goods []rules.Matter) bool {
	piece := d.Subjects[0]
	if d.Line == 0 {
		return len(goods[0].Children) == 0 && s.raw(lateKey(lateAdded, piece[:])) == nil
	}
	return d.Counts || len(s.linesInLot(piece, s.Index)) == 0
}

// namedIn returns the countries and names of a document, with those of its past.
func namedIn(body *custodyv1.Attest) provenance.Mentions {
	past := body.Past
	named := provenance.MentionsOf(provenance.Stated(body)).Union(provenance.Mentions{
		Countries: past.GetStatedCountries(), Producers: past.GetStatedProducers(), Refiners: past.GetStatedRefiners(),
	})
	for _, c := range past.GetConcerns() {
		named = named.Union(provenance.Mentions{Countries: c.Countries})
	}
	return named
}

func isEmpty(m provenance.Mentions) bool {
	return len(m.Countries)+len(m.Producers)+len(m.Refiners)+len(m.RefinerIDs) == 0
}

// foundIn returns what a document finds against the record of its goods. Its Document is zero if that is nothing.
func foundIn(body *custodyv1.Attest, goods []rules.Matter, findings []finding) (n lotStatement) {
	for _, f := range findings {
		if f.Finding == advisory.Nature {
			n.Nature = body.FoundNature
		} else {
			n.Origin = provenance.Contradicted(body, goods...)
		}
	}
	if body.Treatments != nil {
		recorded := goods[0]
		for _, m := range goods {
			for _, part := range append([]rules.Matter{m}, m.Bill...) {
				recorded.Treatments = slices.Concat(recorded.Treatments, part.Treatments)
			}
		}
		n.Treatments = summary.UndisclosedTreatments(body, recorded)
	}
	if len(findings)+len(n.Treatments) > 0 {
		n.Document = body.Kind
	}
	return n
}

// restate records the countries and names that a member of a lot has after an amendment or a correction by the maker.
// Each amendment ends what the one before stated, so unchanged parts count too.
func (s *step) restate(m lotMember, lines renumbering) {
	whole := s.matter(m.item)
	var all provenance.Mentions
	for line, part := range append([]rules.Matter{whole}, whole.Bill...) {
		var sources []rules.Source
		for _, c := range part.Origin {
			if c.Metal == provenance.MainMetal(part) {
				sources = append(sources, c.Source)
			}
		}
		if named := provenance.MentionsOf(sources...); !isEmpty(named) {
			s.state(m, part, lines.of(uint32(line)), lotStatement{Named: named})
			all = all.Union(named)
		}
	}
	if !isEmpty(all) {
		s.say(m, Said{}, all)
	}
}

// noteLateNews records what an event other than a document means to goods that it does not name, and announces all.
func (s *step) noteLateNews() {
	switch body := s.Event.Body.(type) {
	case *custodyv1.Amend:
		if body.Revision == nil {
			s.noteCorrection(true)
		}
	case *custodyv1.Downgrade:
		s.noteCorrection(false)
		s.noteWarning()
	case *custodyv1.Correct:
		if len(body.Origin) > 0 || body.ProcessedIn+body.CustomsOrigin+body.ExportedFrom != "" {
			s.noteCorrection(len(body.Origin) > 0)
		}
		if len(body.Origin) > 0 {
			s.noteWarning()
		}
	case *custodyv1.Specify:
		s.noteBench(body.Added)
	case *custodyv1.Transform:
		if body.Process == custodyv1.Process_PROCESS_REWORK {
			s.noteBench(body.Additions)
			s.noteAdditions(body.Additions)
		}
	case *custodyv1.Recall:
		s.announceRecall(body)
	case *custodyv1.AccreditRevoke:
		if body.ForCause {
			s.announced.Topics = []topic{partyTopic(ledger.PartyID(body.Party))}
		}
	case *custodyv1.AttestReview:
		s.announceRefilings(s.reviewedBy(body))
	case *custodyv1.Dismiss:
		s.noteDismissal(ledger.EventID(body.Event))
	case *custodyv1.Incident, *custodyv1.Hold, *custodyv1.Ruling:
		for _, item := range s.Changes.Items {
			s.announce(item.ID, s.Index) // for later records that name it
		}
	}
	if len(s.announced.Starts)+len(s.announced.Topics)+len(s.announced.Claims) > 0 {
		s.put(lateKey(lateNews, nil, s.Index), &s.announced)
		s.put(lateKey(lateEvent, s.Event.ID[:]), &statement{s.Index})
	}
}

// reviewedBy returns the document that a review is about.
func (s *step) reviewedBy(review *custodyv1.AttestReview) document {
	attestation, _ := s.Before.Attestation(ledger.EventID(review.Attestation))
	return s.document(attestation.Index)
}

func (s *step) noteCorrection(restates bool) {
	for _, item := range s.Changes.Items {
		m := s.lotMember(item.ID)
		whole := s.isWholeLot(m)
		if !whole || item.Owner().Outside != nil {
			s.announce(item.ID, 0)
		}
		if !whole && s.Event.Party == m.maker {
			if s.announce(m.Lot, 0); restates {
				s.restate(m, s.linesInLot(m.item, s.Index))
			}
		}
	}
}

// noteAdditions records where the lines of a piece stop being those of its lot.
func (s *step) noteAdditions(added []*custodyv1.BillLine) {
	if len(added) == 0 {
		return
	}
	before, _ := s.Before.Matter(s.Event.Items[0].Item)
	if line, ok := s.lineInLot(before.Item, uint32(len(before.Bill)+1)); ok {
		s.put(lateKey(lateAdded, before.Item[:]), &statement{uint64(line)})
	}
}

func (s *step) noteBench(added []*custodyv1.BillLine) {
	if piece := s.Event.Items[0].Item; len(added) > 0 {
		s.fail(s.Set(lateKey(lateBench, slices.Concat(piece[:], s.Event.Party[:])), nil))
	}
}

func (s *step) announce(item ledger.ItemID, from uint64) {
	if start := (newsStart{item, from}); !slices.Contains(s.announced.Starts, start) {
		s.announced.Starts = append(s.announced.Starts, start)
	}
}

// announceSubjects announces the goods that a document is about, and what was made of them since.
// A treatment is also news to what left those goods earlier. Advisories tell those goods of any other finding.
func (s *step) announceSubjects(d document) {
	from := d.Index
	if findsOnlyTreatment := d.Finds && len(d.Findings) == 0; findsOnlyTreatment {
		from = 0
	}
	for _, item := range d.Subjects {
		s.announce(item, from)
	}
}

// announceRefilings announces the later filings of a copy's file whose standing the event changes. The event is
// a review of the copy, or the dismissal of one. Advisory lists do not show these changes.
func (s *step) announceRefilings(copied document) {
	about := fileTopic(copied.Hash[:])
	wasDenied := func(e discredit) bool { return e.Kind == denied && e.Filing == copied.Index }
	if !slices.ContainsFunc(s.discreditsOf(about, rivalsMax), wasDenied) {
		return
	}
	var filings []uint64
	s.scan(key(keyMention, about[:]), func(index uint64, _, _ []byte) bool {
		if index > copied.Index {
			filings = append(filings, index)
		}
		return len(filings) <= rivalsMax
	})
	if len(filings) > rivalsMax { // one event must not cost more, so readers trace the file
		s.announced.Topics = append(s.announced.Topics, about)
		return
	}
	before, after := newView(context.Background(), s.table, s.Index, nil), newView(context.Background(), s.table, s.size, nil)
	for _, index := range slices.Compact(filings) {
		d := s.document(index)
		isChanged := before.Refiled(d.Subjects[0], index) != after.Refiled(d.Subjects[0], index) ||
			!slices.Equal(before.Discredits(index), after.Discredits(index))
		if !isChanged {
			continue
		}
		s.announceAgain(index)
		if s.countsForGoods(d) {
			s.announceSubjects(d)
		}
	}
	s.fail(cmp.Or(before.err, after.err))
}

// announceStatusChange announces that a document was withdrawn or reviewed.
func (s *step) announceStatusChange(d document) {
	s.announceClaimsOf(d, d.Footing != provenance.FootingFirm && s.dismissed(d.Event, 0))
	if d.Lot != (ledger.ItemID{}) {
		s.announce(d.Lot, 0)
	}
	_, reviewed := s.Event.Body.(*custodyv1.AttestReview)
	if reviewed || s.countsForGoods(d) {
		s.announceSubjects(d)
	}
	if reviewed && len(d.Findings) > 0 { // summaries tell the whole parcel whether the issuer confirmed the finding
		s.announce(s.birth(d.Subjects[0]).Parcel, 0)
	}
	if party, _ := s.Before.Party(s.Event.Party); party.Association { // it may discredit other filings of the file
		s.announced.Topics = []topic{fileTopic(d.Hash[:])}
	}
}

func (s *step) announceRecall(body *custodyv1.Recall) {
	switch {
	case len(body.Item) > 0:
		for _, item := range s.withParts(ledger.ItemID(body.Item)) {
			s.announce(item, 0)
		}
	case body.Producer != "":
		s.announced.Topics = producerTopics(body.Producer)
	default:
		s.announced.Topics = []topic{fileTopic(body.DocumentSha256)}
	}
}
