package summaries

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// searchSeeds runs a subtest for each of some fixed seeds, or with -search for fresh seeds until the time is up.
func searchSeeds(t *testing.T, count uint64, run func(t *testing.T, seed uint64)) {
	first := *searchSeed
	if *searchFor > 0 && first == 0 {
		first = uint64(rand.Uint32())
	}
	seed := first
	for end := time.Now().Add(*searchFor); !t.Failed() && (seed < first+count || time.Now().Before(end)); seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { run(t, seed) })
	}
	t.Logf("%d histories from seed %d", seed-first, first)
}

// version4History is a revisionHistory in which the rules of version 4 often apply.
type version4History struct{ *revisionHistory }

func newVersion4History(t *testing.T, seed uint64) version4History {
	return version4History{&revisionHistory{lateHistory: &lateHistory{lateWorld: newRevisionWorld(t), random: rand.New(rand.NewPCG(26, seed))}}}
}

func (h version4History) play(steps int) {
	h.revisionHistory.play(0)
	for range steps {
		pick(h.lateHistory, h.step, h.step, h.step, h.handle, h.restate, h.restate, h.castBar, h.workMetal, h.lie, h.creep, h.mix)()
	}
}

func (h version4History) maker() string { return fmt.Sprint("MAKER", len(h.Entries())) }

func (h version4History) castBar() {
	h.try(pick(h.lateHistory, h.seller, h.seller, h.rival), barOf(custodyv1.Metal_METAL_GOLD, h.maker()))
}

// workMetal melts, saws or renumbers metal.
func (h version4History) workMetal() {
	for range 10 {
		id, owner := h.live()
		other, _ := h.live()
		if owner == nil || h.Matter(id).Material != custodyv1.Material_MATERIAL_METAL {
			continue
		}
		mass := h.Matter(id).Mass
		output := func(mass uint64) *custodyv1.Output { return pt.GoldOutput(custodyv1.Form_FORM_BULK, mass) }
		switch h.random.IntN(4) {
		case 0:
			h.try(owner, h.Change(custodyv1.Process_PROCESS_SPLIT, []ledger.ItemID{id}, output(mass/2), output(mass-mass/2)))
		case 1:
			h.try(owner, h.newSerial(id, h.maker()))
		default:
			if _, ok := h.try(owner, h.Change(custodyv1.Process_PROCESS_MELT, []ledger.ItemID{id, other}, output(mass+h.Matter(other).Mass))); !ok {
				h.try(owner, h.Change(custodyv1.Process_PROCESS_MELT, []ledger.ItemID{id}, output(mass)))
			}
		}
		return
	}
}

// lie has the holder or the last owner of some goods name Zimbabwe, which nobody else does. The associations mostly
// dismiss that document.
func (h version4History) lie() {
	if id, owner := h.live(); owner != nil && h.oneIn(2) {
		h.lend(id, owner)
	}
	id := pick(h.lateHistory, h.items[max(0, len(h.items)-10):]...)
	for _, by := range h.parties() {
		if !h.Item(id).Custody.Is(by.ID) {
			continue
		}
		if event, ok := h.try(by, h.Declaration(id, 0, "ZW")); ok && !h.oneIn(4) {
			h.Dismiss(id, event)
		}
	}
}

// creep registers a small stone with a certificate, and weighs it heavier a few times.
func (h version4History) creep() {
	mass := pick[uint64](h.lateHistory, 10*point, 45*point, pt.Carat)
	id := h.certified(mass)
	h.items = append(h.items, id)
	for range h.random.IntN(4) {
		mass += point
		h.weighAndRestate(id, pt.Mined(mass, "CA"))
	}
}

func (h version4History) mix() {
	open := h.lot("")
	merged := h.mergeRough(open, h.lot(pick(h.lateHistory, "BR", "RU")))
	h.items = append(h.items, open, merged, h.partTo(h.buyer, h.seller, merged, 10*pt.Carat))
	if !h.oneIn(4) {
		h.answer(h.seller, open, pick(h.lateHistory, "NG", "RU"))
	}
}

func (h version4History) liveSubjects() (subjects []signed.Subject) {
	for _, item := range h.Graph().Items {
		if item.Status == rules.Live && !item.Set() {
			subjects = append(subjects, h.now(item.ID))
		}
	}
	return subjects
}

// version4Rule says, from the entries alone, for which goods a rule may apply, and which values it may then change.
type version4Rule struct {
	name     string
	mayApply func(g *provenance.Graph, upstream []*provenance.Item) bool
	// erase removes the values from a summary. It is nil if the rule can change any value.
	erase func(*summary.Summary)
}

// anyEvent returns a test of whether an entry on any upstream item has a property.
func anyEvent(has func(*provenance.Event) bool) func(*provenance.Graph, []*provenance.Item) bool {
	return func(_ *provenance.Graph, upstream []*provenance.Item) bool {
		return slices.ContainsFunc(upstream, func(item *provenance.Item) bool { return slices.ContainsFunc(item.Events, has) })
	}
}

func eachOrigin(change func(*summary.Part, *summary.Origin)) func(*summary.Summary) {
	return func(s *summary.Summary) {
		for i := range s.Parts {
			for n := range s.Parts[i].Origins {
				change(&s.Parts[i], &s.Parts[i].Origins[n])
			}
		}
	}
}

var version4Rules = []version4Rule{
	{"makers", anyEvent(func(e *provenance.Event) bool {
		registration, _ := e.Body.(*custodyv1.ItemRegister)
		return len(makersGivenBy(e))+len(registration.GetEarlierItem()) > 0
	}), eachOrigin(func(_ *summary.Part, o *summary.Origin) { o.Makers = nil })},
	{"confirmations", func(g *provenance.Graph, _ []*provenance.Item) bool {
		return slices.ContainsFunc(g.Events, func(e *provenance.Event) bool {
			document := g.Attestation(e.ID)
			return document != nil && document.Basis == provenance.BasisIssuer && (document.FindsOtherNature() || document.Contradicts())
		})
	}, func(s *summary.Summary) {
		s.Concerns = s.Concerns.Filter(func(c summary.Concern) bool {
			return c.Scope != summary.Related || c.Code != summary.NatureFound && c.Code != summary.OriginFound
		})
	}},
	{"growth", anyEvent(func(e *provenance.Event) bool { _, weighs := e.Body.(*custodyv1.Reweigh); return weighs }),
		eachOrigin(func(p *summary.Part, o *summary.Origin) {
			p.Kimberley, o.Level, o.Word, o.ProducerLevel, o.ProducerWord, o.Former = false, 0, summary.Word{}, 0, summary.Word{}, nil
		})},
	{"mixes", anyEvent(func(e *provenance.Event) bool {
		work, _ := e.Body.(*custodyv1.Transform)
		return work.GetProcess() == custodyv1.Process_PROCESS_MERGE || work.GetProcess() == custodyv1.Process_PROCESS_MELT
	}), func(s *summary.Summary) {
		for i, p := range s.Parts {
			s.Parts[i].Origins = nil
			for n, c := range p.Components() {
				o := p.OriginsOf(n)[0]
				if o.Unknown() || o.Recorded != nil {
					o = summary.Origin{Micrograms: c.Micrograms}
				}
				s.Parts[i].Origins = append(s.Parts[i].Origins, o)
			}
		}
	}},
	{"places", anyEvent(func(e *provenance.Event) bool {
		a := e.Amendment()
		return a != nil && a.After.ExportedFrom != "" && !e.Named[0].Begins()
	}), nil},
	{"dismissals", func(g *provenance.Graph, upstream []*provenance.Item) bool {
		upstream = withEarlierRecords(g, upstream)
		return slices.ContainsFunc(g.Events, func(e *provenance.Event) bool { // findings reach the other goods of a lot too
			document := g.Attestation(e.ID)
			sharesLot := func(item *provenance.Item) bool { return slices.Contains(upstream, item) }
			return document != nil && document.Dismissed != nil && slices.ContainsFunc(provenance.Upstream(document.Item), sharesLot)
		})
	}, nil},
	{"numbers", anyEvent(func(e *provenance.Event) bool {
		return slices.ContainsFunc(slices.Concat(e.Named, e.Made), hadReportNumber)
	}), nil},
}

// withEarlierRecords adds the items whose news a trade-in or a shared report number may pass on, and their ancestors.
func withEarlierRecords(g *provenance.Graph, items []*provenance.Item) []*provenance.Item {
	for n := 0; n < len(items); n++ {
		registration, _ := items[n].MadeBy.Body.(*custodyv1.ItemRegister)
		for _, other := range g.Items {
			isEarlier := bytes.Equal(registration.GetEarlierItem(), other.ID[:]) || hadReportNumber(items[n]) && hadReportNumber(other)
			if isEarlier && !slices.Contains(items, other) {
				items = slices.Concat(items, provenance.Upstream(other))
			}
		}
	}
	return items
}

func hadReportNumber(item *provenance.Item) bool {
	ids := slices.Clone(item.OutsideIDs)
	for _, a := range slices.Concat(item.Amendments, item.Undone()) {
		ids = slices.Concat(ids, a.Before.OutsideIDs, a.After.OutsideIDs)
	}
	return slices.ContainsFunc(ids, func(id provenance.OutsideID) bool {
		return id.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT
	})
}

func makersGivenBy(e *provenance.Event) (makers []string) {
	var ids []*custodyv1.OutsideId
	switch body := e.Body.(type) {
	case *custodyv1.ItemRegister:
		ids = body.OutsideIds
	case *custodyv1.Correct:
		ids = body.OutsideIds
	}
	for _, id := range ids {
		if id.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_BAR_SERIAL {
			makers = append(makers, id.Issuer)
		}
	}
	return makers
}

// makersBefore is a naive model: the makers that an item and its ancestors were given before the matter left them.
func makersBefore(item *provenance.Item, end uint64) (makers []string) {
	for _, e := range item.Events {
		if e.Index < end {
			makers = append(makers, makersGivenBy(e)...)
		}
	}
	for _, in := range item.Inputs {
		if in.By.Index < end {
			makers = append(makers, makersBefore(in.Item, in.By.Index)...)
		}
	}
	return makers
}

// TestVersion4DiffersOnlyByItsRules compares versions 3 and 4 of all live goods in random histories. It also checks that
// no new rule washes bad news out, and that no maker comes from other goods.
func TestVersion4DiffersOnlyByItsRules(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	applied := map[string]int{}
	searchSeeds(t, suitetest.Size[uint64](6, 40), func(t *testing.T, seed uint64) {
		h := newVersion4History(t, seed)
		h.play(90)
		subjects, g := h.liveSubjects(), h.Graph()
		c := h.inVersions3And4("", subjects)
		for i, subject := range subjects {
			item := g.Item(subject.Item)
			third, fourth := must(signed.Parse(c.Payloads[2*i])).Body, must(signed.Parse(c.Payloads[2*i+1])).Body
			wantNoLeak(t, g, must(signed.Parse(c.Payloads[2*i+1])))
			wantMakers(t, item, fourth)
			wantNothingWashed(t, item, third, fourth)
			if rule, explained := explainDifference(item, third, fourth); !explained {
				t.Fatalf("no rule explains the difference:\n%s\n%s", text(third), text(fourth))
			} else {
				applied[rule]++
			}
		}
	})
	t.Log("summaries by the last rule that their difference needed:", applied)
	for _, rule := range []string{"", "makers", "growth", "mixes", "dismissals"} {
		if applied[rule] == 0 {
			t.Errorf("the rule %q never decided", rule)
		}
	}
}

// explainDifference erases what the rules may change, until both summaries are equal. It returns the last rule that it
// needed, or "" if they were equal.
func explainDifference(item *provenance.Item, third, fourth *summary.Summary) (rule string, explained bool) {
	upstream := provenance.Upstream(item)
	for _, s := range []*summary.Summary{third, fourth} {
		s.ListsMakers = false
		for i := range s.Parts {
			if len(fourth.Parts[i].Files) > 16 {
				s.Parts[i].Files = nil
			}
		}
	}
	for _, r := range version4Rules {
		if text(third) == text(fourth) {
			return rule, true
		}
		if !r.mayApply(item.Graph(), upstream) {
			continue
		}
		if rule = r.name; r.erase == nil {
			return rule, true
		}
		r.erase(third)
		r.erase(fourth)
	}
	return rule, text(third) == text(fourth)
}

// wantMakers checks that goods list no maker but those of their own past, and that metal which was never restated as
// anything else lists all of them.
func wantMakers(t *testing.T, item *provenance.Item, s *summary.Summary) {
	isTradeIn := func(i *provenance.Item) bool { return i.Acquisition == custodyv1.Acquisition_ACQUISITION_TRADE_IN }
	if slices.ContainsFunc(provenance.Upstream(item), isTradeIn) { // it may have the makers of its earlier record
		return
	}
	want := makersBefore(item, item.End())
	var got []string
	for _, part := range s.Parts {
		for _, o := range part.Origins {
			got = append(got, o.Makers...)
		}
	}
	isOnlyMetal := !slices.ContainsFunc(provenance.Upstream(item), func(i *provenance.Item) bool {
		return i.Matter.Material != custodyv1.Material_MATERIAL_METAL
	})
	for _, maker := range slices.Concat(got, want) {
		if !slices.Contains(want, maker) || isOnlyMetal && !slices.Contains(got, maker) {
			t.Fatalf("the makers are %q, and the bars had %q", got, want)
		}
	}
}

// wantNothingWashed checks that version 4 has every country, name and warning of version 3. Only dismissed documents,
// dropped numbers and other owners' places may be missing.
func wantNothingWashed(t *testing.T, item *provenance.Item, third, fourth *summary.Summary) {
	g := item.Graph()
	var removable provenance.Mentions
	for _, e := range g.Events {
		if d := g.Attestation(e.ID); d != nil && d.Dismissed != nil {
			removable = provenance.UnionOf(removable, provenance.MentionsOf(provenance.Stated(d.Attest)), d.Mentions())
		}
	}
	mayApply := func(name string) bool {
		at := slices.IndexFunc(version4Rules, func(r version4Rule) bool { return r.name == name })
		return version4Rules[at].mayApply(g, provenance.Upstream(item))
	}
	if !mayApply("dismissals") {
		removable = provenance.Mentions{}
	}
	if mayApply("places") {
		removable = provenance.UnionOf(removable, provenance.Mentions{Countries: []string{"from RU"}})
	}
	if lost := screened(third).Without(screened(fourth)).Without(removable); len(lost.Countries)+len(lost.Producers)+len(lost.Refiners) > 0 {
		t.Fatalf("version 4 lost %s:\n%s\n%s", text(lost), text(third), text(fourth))
	}
	for _, c := range third.Concerns.Adverse() {
		isAboutNumber := c.Code == summary.DocumentReused || c.Code == summary.StolenNumber
		if !fourth.Concerns.Adverse().Has(c.Code) && !mayApply("dismissals") && !(isAboutNumber && mayApply("numbers")) {
			t.Fatalf("version 4 lost %s:\n%s", text(c), text(fourth.Concerns))
		}
	}
}
