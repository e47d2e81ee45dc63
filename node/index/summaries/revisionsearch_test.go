package summaries

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var (
	searchFor  = flag.Duration("search", 0, "the searches try fresh seeds for this long")
	searchSeed = flag.Uint64("seed", 0, "the first seed of the searches")
)

// TestRevisionsWashNothing plays random trade, and compares the summaries before and after each revision and undo.
func TestRevisionsWashNothing(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	var revisions int
	accepted := acceptedOffers{}
	searchSeeds(t, suitetest.Size[uint64](8, 30), func(t *testing.T, seed uint64) {
		h := &revisionHistory{lateHistory: &lateHistory{lateWorld: newRevisionWorld(t), random: rand.New(rand.NewPCG(5, seed))}}
		h.play(90)
		accepted.add(h.lateHistory)
		revisions += len(h.revised)
		h.check(t)
	})
	accepted.wantSalesAndMemos(t)
	if t.Logf("checked %d revisions", revisions); revisions == 0 {
		t.Error("the rules accepted no revision")
	}
}

// revisionHistory is a lateHistory with memos, more bench work, revisions and undos.
type revisionHistory struct {
	*lateHistory
	revised []revisedAt
}

// revisedAt is a restatement. Its undo, if it has one, is the next entry.
type revisedAt struct {
	item     ledger.ItemID
	index    int
	isUndone bool
}

func (h *revisionHistory) oneIn(n int) bool { return h.random.IntN(n) == 0 }

func (h *revisionHistory) play(steps int) {
	h.try(h.seller, pt.Piece(h.line(), h.line(), pt.GoldLine(4*pt.Gram)))
	h.try(h.seller, pt.Rough(h.source(64*pt.Carat)))
	for range steps {
		pick(h.lateHistory, h.step, h.step, h.step, h.step, h.handle, h.handle, h.restate, h.restate, h.restate)()
	}
}

func (h *revisionHistory) source(micrograms uint64) *custodyv1.OriginComponent {
	c := h.origin(micrograms)
	if len(c.Countries) > 0 {
		c.Producer = pick(h.lateHistory, "", "", "North Mining", "South Mining")
	}
	return c
}

func (h *revisionHistory) line() *custodyv1.BillLine {
	mass := pick[uint64](h.lateHistory, 0, 40*point, pt.Carat, pt.Carat)
	gold := h.source(0)
	gold.Refiner = pick(h.lateHistory, "", "East Refinery")
	return pick(h.lateHistory, pt.GoldLine(20*mass, gold), pt.DiamondLine(mass, natural, h.source(mass)),
		pt.DiamondLine(mass, natural, h.source(mass)), pt.DiamondLine(mass, pick(h.lateHistory, 0, grown)))
}

// handle lends goods, works on them, or documents their recorded origin.
func (h *revisionHistory) handle() {
	id, owner := h.live()
	if owner == nil {
		return
	}
	m := h.Matter(id)
	line := uint32(min(len(m.Bill), 1+h.random.IntN(len(m.Bill)+1)))
	switch h.random.IntN(8) {
	case 0:
		h.lend(id, owner)
	case 1, 2:
		other, _ := h.live()
		rework := h.Change(custodyv1.Process_PROCESS_REWORK, slices.Compact([]ledger.ItemID{id, other}))
		rework.Additions = []*custodyv1.BillLine{pt.GoldLine(pt.Gram)}
		h.try(owner, rework)
	case 3:
		details := pick(h.lateHistory, &custodyv1.LineDetails{Line: line, Nature: natural}, &custodyv1.LineDetails{Line: line, Mass: pt.Weighed(pt.Gram)})
		h.try(owner, &custodyv1.Specify{Item: h.Ref(id), Lines: []*custodyv1.LineDetails{details}})
	default:
		if line > 0 {
			m = m.Bill[line-1]
		}
		if len(m.Origin) > 0 {
			if event, ok := h.try(owner, h.ProducerRecord(id, line, strings.Fields(cmp.Or(m.Origin[0].Countries, "BW"))...)); ok {
				h.documents = append(h.documents, filing{id, event, owner})
			}
		}
	}
}

// restate has an owner or a seller revise some goods, and sometimes undo that.
func (h *revisionHistory) restate() {
	id := pick(h.lateHistory, h.items...)
	outermost := h.Item(id)
	for outermost.Set() {
		outermost = h.Item(outermost.Within)
	}
	at := slices.IndexFunc(h.parties(), func(p *pt.Party) bool {
		owner := outermost.Owner()
		return owner.Is(p.ID) || owner.Outside != nil && owner.Outside.ReleasedBy == p.ID
	})
	if at < 0 || outermost.Status != rules.Live {
		return
	}
	goods, dropped := h.edited(h.Matter(id))
	goods.ExportedFrom = pick(h.lateHistory, "", "", "", "RU")
	r := revisedAt{item: id, index: len(h.Entries()), isUndone: h.oneIn(4)}
	if _, ok := h.try(h.parties()[at], h.Revision(id, goods, dropped...)); !ok {
		return
	}
	if r.isUndone {
		h.Do(h.parties()[at], h.Undo(id))
	}
	h.revised = append(h.revised, r)
}

// edited returns goods that mostly resemble the present ones.
func (h *revisionHistory) edited(m rules.Matter) (goods *custodyv1.ItemRegister, dropped []uint32) {
	isReplaced := h.oneIn(6)
	goods = pt.Piece()
	for n, line := range m.Bill {
		switch {
		case isReplaced || h.oneIn(5):
			dropped = append(dropped, uint32(n+1))
		case h.oneIn(5):
			goods.Bill = append(goods.Bill, h.line())
		default:
			goods.Bill = append(goods.Bill, h.reweighed(line))
		}
	}
	switch {
	case isReplaced:
		return pick(h.lateHistory, pt.Piece(), pt.Piece(h.line()), grownStone(pt.Carat), pt.Emerald(h.source(pt.Carat)),
			pt.Rough(h.source(64*pt.Carat)), withReport(pt.Diamond(natural, h.source(49*point)), "5550001")), dropped
	case m.Form != custodyv1.Form_FORM_PIECE:
		l := h.reweighed(m)
		if h.oneIn(4) {
			l.Origin[0] = pt.Of(l.Origin[0].Metal, h.source(l.Origin[0].Micrograms))
		}
		return &custodyv1.ItemRegister{
			Material: l.Material, Form: l.Form, Nature: l.Nature, Stage: l.Stage, Mass: l.Mass, Composition: l.Composition, Origin: l.Origin,
		}, nil
	case h.oneIn(4):
		goods.Bill = append(goods.Bill, h.line())
	}
	goods.BillIncomplete = h.oneIn(8)
	return goods, dropped
}

// reweighed states a part with the same sources, of which some have half or twice their weight.
func (h *revisionHistory) reweighed(m rules.Matter) *custodyv1.BillLine {
	l := &custodyv1.BillLine{
		Material: m.Material, Form: m.Form, Nature: m.Nature, NatureUnknown: m.NatureUnknown(), Stage: m.Stage,
		Metal: m.Metal, FinenessPermyriad: m.Fineness,
	}
	var mass uint64
	for _, c := range m.Origin {
		micrograms := c.Micrograms * pick[uint64](h.lateHistory, 1, 1, 2, 2, 2, 4) / 2
		mass += micrograms
		l.Origin = append(l.Origin, &custodyv1.OriginComponent{
			Micrograms: micrograms, Metal: c.Metal, Kind: c.Kind, Countries: strings.Fields(c.Countries), Producer: c.Producer, Refiner: c.Refiner,
		})
	}
	if mass > 0 {
		l.Mass, l.Composition = pt.Weighed(mass), pt.Composition(l.Origin)
	}
	return l
}

// snapshot has the graph of a ledger at one size, and the summaries of its live goods.
type snapshot struct {
	graph     *provenance.Graph
	summaries map[ledger.ItemID]*summary.Summary
}

func (h *revisionHistory) check(t *testing.T) {
	log := must(NewCopy(h.GenesisFile))
	must(0, log.Append(h.Entries()[1:]...))
	index := must(advisories.Open(advisories.Config{Genesis: h.Genesis, Ledger: h.ID}, log))
	defer index.Close()
	at := func(size int) (s snapshot) {
		must(0, index.Read(t.Context(), log, uint64(size), func(view *advisories.View) error {
			s = h.snapshot(Source{h.Genesis, log, view, signed.Head{Version: signed.VersionNewest, Ledger: h.ID, Size: uint64(size), At: h.Now}})
			return nil
		}))
		return s
	}
	for _, r := range h.revised {
		before, after := at(r.index), at(r.index+1)
		item := after.graph.Item(r.item)
		revision, piece := item.Amendments[len(item.Amendments)-1], item.Outermost().ID
		problems := slices.Concat(
			widenedDocuments(before.graph.Item(r.item), item),
			lostInScreening(before.summaries[piece], after.summaries[piece]),
			endedConcerns(before.summaries[piece], after.summaries[piece]),
		)
		if revision.HadOtherOwner() {
			problems = append(problems, reachedOthers(before, after, piece, borrowedExport(before.graph.Item(r.item), revision))...)
		}
		if r.isUndone {
			undone := at(r.index + 2)
			for id, was := range before.summaries {
				problems = append(problems, notRestored(was, undone.summaries[id])...)
			}
			restored := undone.summaries[piece]
			problems = slices.Concat(problems,
				lostInScreening(before.summaries[piece], restored), lostInScreening(asStated(after.summaries[piece]), restored))
		}
		if len(problems) > 0 {
			t.Fatalf("entry %d, %s:\n%s", r.index, text(summary.ChangesOf(revision)), strings.Join(problems, "\n"))
		}
	}

	// Nodes agree with the whole log at any cut-off, and so do the readers of entries on the goods.
	h.read(func(s Source, whole *provenance.Graph) {
		for _, subject := range subjectsOf(whole) {
			bothVersions(t, s, whole, subject)
		}
		for _, item := range whole.Items {
			screenerOf(russianHalfCarat).Moves(whole, item)
		}
	})
	if len(h.revised) > 0 {
		last := h.Graph().Item(h.revised[len(h.revised)-1].item).Outermost()
		h.parcel("BW") // a bundle needs an entry at the present time
		_, report := h.Bundle(last.ID)
		h.equal("matter in a bundle", summary.Of(must(provenance.OfBundle(report)).Item(last.ID)).Matter, summary.Of(last).Matter)
	}
}

func (h *revisionHistory) snapshot(source Source) snapshot {
	b := provenance.NewBuilder(h.ID, h.Genesis)
	for _, a := range h.Applied {
		if a.Index < source.Head.Size {
			must(0, b.Apply(a))
		}
	}
	s := snapshot{must(b.Graph(source.Reading())), map[ledger.ItemID]*summary.Summary{}}
	cache := &summary.Cache{}
	for _, item := range s.graph.Items {
		if item.Status == rules.Live && !item.Set() {
			s.summaries[item.ID] = cache.Disclose(must(s.graph.AsOf(item.ID, source.Head.Size-1, false)))
		}
	}
	return s
}

// coverage returns the micrograms that each origin document speaks for, by document and kind of material.
func coverage(item *provenance.Item) map[string]uint64 {
	covered := map[string]uint64{}
	for _, p := range provenance.LateOrigins(item) {
		for _, o := range p.Origins {
			documents := map[uint64]bool{}
			for _, d := range slices.Concat(o.Papers(), o.Word().Documents) {
				documents[d.Index] = true
			}
			for index := range documents {
				key := fmt.Sprint("entry ", index, p.Matter.Material, p.Matter.Species, p.Matter.Nature, p.Matter.Stage, o.Source)
				covered[key] += cmp.Or(o.Micrograms, ledger.MassMicrogramsMax) // an unknown weight may be any
			}
		}
	}
	return covered
}

func widenedDocuments(before, after *provenance.Item) (problems []string) {
	was := coverage(before)
	for what, micrograms := range coverage(after) {
		if micrograms > was[what] {
			problems = append(problems, fmt.Sprintf("%s covered %d micrograms, and now %d", what, was[what], micrograms))
		}
	}
	return problems
}

// screened returns the countries, places and names that screening sees.
func screened(s *summary.Summary) (all provenance.Mentions) {
	for _, p := range s.Parts {
		for _, o := range p.Origins {
			all = provenance.UnionOf(all, o.Earlier, provenance.MentionsOf(o.Source))
		}
		for _, country := range p.Screening.ExportedFrom.Countries {
			all = provenance.UnionOf(all, provenance.Mentions{Countries: []string{"from " + country}})
		}
	}
	return all
}

// asStated returns a summary without the earlier records and other origins that its parts are judged with.
// A revision pools those between lines, and its undo separates them again. An undo also ends the tie to another record
// that a mistyped report number made.
func asStated(s *summary.Summary) *summary.Summary {
	stated := withoutScreening(s)
	for i, p := range s.Parts {
		stated.Parts[i].Screening = p.Screening
		for n := range p.Origins {
			stated.Parts[i].Origins[n].Earlier = provenance.Mentions{}
		}
	}
	return stated
}

func lostInScreening(before, after *summary.Summary) (problems []string) {
	if lost := screened(before).Without(screened(after)); len(lost.Countries)+len(lost.Producers)+len(lost.Refiners) > 0 {
		problems = append(problems, "screening lost "+text(lost))
	}
	verdict := func(s *summary.Summary) screen.Result {
		return screenerOf(russianHalfCarat).Summary(ledger.ItemID{}, s, pt.Start, 0)
	}
	if now := verdict(after); verdict(before).Verdict == screen.Flagged && now.Verdict != screen.Flagged && !now.NeedsEntries() {
		problems = append(problems, "flagged goods\n"+text(before)+"\nbecame "+now.Verdict.String()+"\n"+text(after))
	}
	return problems
}

// endedConcerns leaves out the warnings that a record may be wrong if the revision has adopted what they say.
func endedConcerns(before, after *summary.Summary) (problems []string) {
	for _, c := range before.Concerns.Adverse() {
		remains := func(other summary.Concern) bool { return other.Code == c.Code && other.Rank >= c.Rank }
		mayBeAdopted := c.Code == summary.LotAmended || c.Via != "" && c.Via != summary.ViaRecorder && c.Rank == summary.Warning
		hasFound := func(p summary.Part) bool {
			var named provenance.Mentions
			for _, o := range p.Origins {
				named = named.Union(provenance.MentionsOf(o.Source))
			}
			return c.Code == summary.NatureFound && p.Matter.Nature == grown ||
				c.Code == summary.OriginFound && slices.Equal(named.Countries, c.Found.Countries)
		}
		if c.Code == summary.DocumentReused && slices.ContainsFunc(after.Concerns, isDroppedNumber) {
			continue // TestDroppedNumbersWashNothing checks when that may happen
		}
		if !mayBeAdopted && !slices.ContainsFunc(after.Parts, hasFound) && !slices.ContainsFunc(after.Concerns, remains) {
			problems = append(problems, "it ended "+text(c)+", leaving "+text(after.Concerns))
		}
	}
	return problems
}

func isDroppedNumber(c summary.Concern) bool {
	return c.Code == summary.DocumentReused && c.Ground == "dropped"
}

// borrowedExport returns the country of export that a restatement borrows from the goods that its item was parted
// from, for each piece or loose item that was made of the item earlier. Only a seller's own word counts.
func borrowedExport(before *provenance.Item, revision *provenance.Amendment) map[ledger.ItemID]provenance.Mentions {
	if before.ExportedFrom != "" || revision.Before.ExportedFrom == "" {
		return nil
	}
	borrowed := map[ledger.ItemID]provenance.Mentions{}
	for open := slices.Clone(before.Outputs); len(open) > 0; open = open[1:] {
		heir := open[0].Item
		borrowed[heir.Outermost().ID] = provenance.Mentions{Countries: []string{"from " + revision.Before.ExportedFrom}}
		open = append(open, heir.Outputs...)
	}
	return borrowed
}

// reachedOthers allows other goods to gain what is borrowed for them, and nothing else.
func reachedOthers(before, after snapshot, revised ledger.ItemID, borrowed map[ledger.ItemID]provenance.Mentions) (problems []string) {
	for id, was := range before.summaries {
		now := after.summaries[id]
		screensAlike := text(screened(now)) == text(screened(was)) || text(screened(now)) == text(provenance.UnionOf(screened(was), borrowed[id]))
		if id != revised && (!screensAlike || text(was.Concerns.Adverse()) != text(now.Concerns.Adverse())) {
			problems = append(problems, "other goods were\n"+text(was)+"\nand are\n"+text(now))
		}
	}
	return problems
}

// notRestored allows for the recall of a producer whom the undone revision named. It also allows for a new warning about
// a number, because an undone weight still counts when two stones with one number are compared (SPEC.md, section 26.2).
func notRestored(before, restored *summary.Summary) []string {
	mayBeNew := func(c summary.Concern) bool {
		isAboutNumber := c.Code == summary.DocumentReused || c.Code == summary.StolenNumber
		return c.Detail == "North Mining" || isAboutNumber && !before.Concerns.Adverse().Has(c.Code)
	}
	papers := func(s *summary.Summary) string {
		s = withoutScreening(s)
		s.Concerns = s.Concerns.Filter(func(c summary.Concern) bool { return !mayBeNew(c) })
		return text(s)
	}
	if papers(before) == papers(restored) {
		return nil
	}
	return []string{"the undo turned\n" + papers(before) + "\ninto\n" + papers(restored)}
}
