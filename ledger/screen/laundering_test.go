package screen

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var launderingRules = []Rule{
	{MinedIn: []string{"RU"}},
	{MinedIn: []string{"RU"}, Natures: []custodyv1.Nature{naturalNature}, SizeFrom: pt.Carat / 2,
		Materials: []custodyv1.Material{custodyv1.Material_MATERIAL_DIAMOND}},
	{MinedIn: []string{"PE"}, Set: Loose},
	{MinedIn: []string{"PE"}, Set: Jewelry},
	{Producers: []string{"North Mining", "East Refinery"}},
	{ExportedFrom: []string{"RU"}, SilencePermitted: true, Stages: []custodyv1.Stage{custodyv1.Stage_STAGE_ROUGH}},
	{PartyCountries: []string{"RU"}, SilencePermitted: true},
}

// lasting returns what must outlast a mistake that is put right, and the best level, of an item without one of its
// lines (0 for none).
func lasting(item *provenance.Item, skip int) (facts map[string]bool, level custodyv1.Evidence) {
	facts = map[string]bool{}
	s := summary.Of(item)
	for n, part := range s.Parts {
		if n+1 == skip {
			continue
		}
		names := part.Route.Countries()
		for _, o := range part.Origins {
			names = slices.Concat(names, strings.Fields(o.Countries), o.Earlier.Countries, o.Earlier.Producers, o.Earlier.Refiners,
				[]string{o.Producer, o.Refiner, ""})
			level = max(level, o.Level, o.ProducerLevel)
		}
		for _, name := range names {
			facts["names "+name] = true
		}
		for _, c := range s.Concerns.OfPart(n + 1) {
			if c.Rank == summary.Stop {
				facts["stop "+string(c.Code)] = true
			} else if (summary.Concerns{c}).Has(summary.OriginFound, summary.NatureFound, summary.FindingWithdrawn) {
				facts[fmt.Sprint("finding ", c.Found)] = true
			}
		}
	}
	return facts, level
}

func verdictWithout(rule Rule, item *provenance.Item, skip int) (worst Verdict) {
	for _, c := range screenerOf(rule).Item(item.Graph(), item, 0).Components {
		if skip == 0 || c.Item != item.ID || c.Line != skip {
			worst = max(worst, c.Verdict)
		}
	}
	return worst
}

func TestPuttingRightLaundersNothing(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	seen := map[string]int{}
	for seed := range suitetest.Size[uint64](8, 40) {
		h := pt.NewHistoryVersion4(t, seed)
		h.Steps(80)
		all := h.Applied
		for n, a := range all {
			skip, least := 0, Flagged
			switch body := a.Event.Body.(type) {
			case *custodyv1.Amend, *custodyv1.Reenter:
			case *custodyv1.AttestWithdraw:
				if a.Event.Party != h.Dealer.ID { // an issuer may clear its own finding
					continue
				}
				least = Undetermined // a withdrawn country leaves the verdict open
			case *custodyv1.Transform:
				if skip = int(body.LineRemoval.GetBillLine()); skip == 0 {
					continue
				}
			default:
				continue
			}
			seen[fmt.Sprintf("%T", a.Event.Body)]++
			h.Applied = all[:n]
			before := h.Graph().Item(a.Event.Names()[0])
			h.Applied = all[:n+1]
			after := h.Graph().Item(before.ID)
			for _, fault := range laundered(before, after, skip, least) {
				t.Errorf("seed %d, entry %d (%T): %s", seed, a.Index, a.Event.Body, fault)
			}
		}
	}
	if len(seen) != 4 {
		t.Errorf("the histories have only %v", seen)
	}
}

// laundered lists what the last event on an item improved. A flagged item must keep at least the verdict least.
func laundered(before, after *provenance.Item, removed int, least Verdict) (faults []string) {
	had, levelBefore := lasting(before, removed)
	has, level := lasting(after, 0)
	if made := after.Events[len(after.Events)-1].Made; len(made) > 0 {
		had, _ = lasting(before, 0)
		kept, _ := lasting(made[0], 0)
		maps.Copy(has, kept)
	}
	for fact := range had {
		if !has[fact] {
			faults = append(faults, "lost: "+fact)
		}
	}
	if level > max(levelBefore, custodyv1.Evidence_EVIDENCE_STATED) {
		faults = append(faults, "evidence was raised")
	}
	for n, rule := range launderingRules {
		if got := verdictWithout(rule, after, 0); verdictWithout(rule, before, removed) == Flagged && got < least {
			faults = append(faults, fmt.Sprintf("rule %d flagged it, and now gives %s", n, got))
		}
	}
	return faults
}

func TestAmendedVerdicts(t *testing.T) {
	from := func(mass uint64, countries ...string) *custodyv1.ItemRegister {
		return pt.Diamond(naturalNature, pt.Mined(mass, countries...))
	}
	grown := pt.Diamond(custodyv1.Nature_NATURE_LAB_GROWN, &custodyv1.OriginComponent{
		Micrograms: pt.Carat, Kind: custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN, Countries: []string{"RU"},
	})
	russian, diamonds := from(pt.Carat, "RU"), launderingRules[1]
	old, abroad := diamonds, diamonds
	old.Exempt = []Exemption{{RecordedBefore: pt.Start + pt.Day}}
	abroad.Exempt = []Exemption{{Located: &Located{Before: pt.Start + pt.Day}}}
	ring := func(gold uint64) *custodyv1.ItemRegister {
		return pt.Piece(pt.GoldLine(gold), pt.MinedLine(pt.Carat, "RU"))
	}
	for name, c := range map[string]struct {
		rule     Rule
		was, now *custodyv1.ItemRegister
		want     Verdict
	}{
		"to glass":               {diamonds, russian, pt.Diamond(custodyv1.Nature_NATURE_IMITATION, pt.Unknown(pt.Carat)), Flagged},
		"to 0.4 ct":              {diamonds, russian, from(80_000, "BW"), Flagged},
		"perhaps Russian":        {diamonds, from(pt.Carat, "BW", "RU"), from(80_000, "BW"), Undetermined},
		"a gap is filled":        {diamonds, pt.Diamond(naturalNature, pt.Unknown(pt.Carat)), from(pt.Carat, "BW"), Clear},
		"an unlisted country":    {diamonds, from(pt.Carat, "CA"), from(pt.Carat, "BW"), Clear},
		"an old record":          {old, from(pt.Carat, "BW"), russian, Flagged},
		"an old location":        {abroad, from(pt.Carat, "BW"), russian, Flagged},
		"a kept line's record":   {old, ring(0), ring(pt.Gram), Clear},
		"a kept line's location": {abroad, ring(0), ring(pt.Gram), Clear},
		"grown, natural goods":   {diamonds, grown, grown, Clear},
		"grown, permitted mines": {Rule{MinedOutside: []string{"BW"}}, grown, grown, Clear},
		"grown, listed country":  {launderingRules[0], grown, grown, Flagged},
		"grown, processing":      {Rule{ProcessedIn: []string{"RU"}}, grown, grown, Flagged},
	} {
		w := pt.NewVersion4(t)
		dealer := w.Admit(custodyv1.Role_ROLE_DEALER, "BE")
		id := w.Make(dealer, c.was)[0]
		location := w.Declaration(id, 0)
		location.Kind = custodyv1.DocumentKind_DOCUMENT_KIND_LOCATION_AT_DATE
		location.Claims[0].Claim = custodyv1.Claim_CLAIM_LOCATION
		location.Country = "BE"
		location.IssuedMs = w.Now
		w.Do(dealer, location)
		w.Now += 2 * pt.Day
		w.Do(dealer, w.Amendment(id, c.now))
		if got := verdictWithout(c.rule, w.Graph().Item(id), 0); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
