package summaries

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// randomPolicy returns a rule about the countries, parties and days of a graph.
func randomPolicy(random *rand.Rand, g *provenance.Graph) *screen.Policy {
	event := g.Events[random.IntN(len(g.Events))]
	countries := []string{g.Parties[event.Party].Country, "RU"}
	day := event.RecordedAt + uint64(random.IntN(3))*40*pt.Day - 40*pt.Day
	choices := []screen.Rule{
		{MinedIn: countries}, {MinedIn: countries}, {MinedOutside: []string{"BW"}}, {Producers: []string{"North Mining", "East Refinery"}},
		{Parties: []ledger.PartyID{event.Party}}, {PartyCountries: countries}, {ExportedFrom: countries}, {ProcessedIn: countries},
		{CustomsOrigin: countries, SilenceOpenIfMined: true}, {NeedsIssuer: true, Issuers: []string{event.Party.String()}},
		{StateOwned: custodyv1.StateOwnership_STATE_OWNERSHIP_MINORITY},
	}
	r := choices[random.IntN(len(choices))]
	r.SilencePermitted = random.IntN(3) > 0
	switch random.IntN(8) {
	case 0:
		r.SizeFrom = random.Uint64N(5 * pt.Carat)
	case 1:
		r.Set = screen.Loose
	case 2:
		r.Natures = []custodyv1.Nature{custodyv1.Nature_NATURE_NATURAL}
	case 3:
		r.Exempt = []screen.Exemption{{RecordedBefore: day}}
	case 4:
		r.Exempt = []screen.Exemption{{Located: &screen.Located{Before: day, NotIn: countries, Signed: random.IntN(2) == 0}}}
	}
	return &screen.Policy{
		Rules: []screen.Rule{r}, UnknownProducerPermitted: true,
		Evidence: custodyv1.Evidence(1 + random.IntN(2)), Reentry: custodyv1.Identity(random.IntN(4)),
	}
}

func TestScreeningASummaryGivesTheVerdictOfTheEntries(t *testing.T) {
	suitetest.NeedLong(t)
	outcomes := map[[2]screen.Verdict]int{}
	histories(t, func(t *testing.T, source Source, whole *provenance.Graph) {
		source.Head.Version = signed.Version // later versions have late news, which the entries lack
		g := inEdition(t, source, whole)
		random := rand.New(rand.NewPCG(2, g.Size))
		for _, item := range g.Items {
			if item.Status != rules.Live {
				continue
			}
			body := bodyOf(g, signed.Subject{Item: item.ID, CutOff: g.Size - 1})
			hasNews := len(body.Concerns.Adverse()) > len(summary.Of(item).Concerns.Adverse())
			for range suitetest.Size(4, 12) {
				policy := randomPolicy(random, g)
				rule := policy.Rules[0]
				s := screen.NewScreener(policy)
				want := s.Item(g, item, 0).Components
				for i, got := range s.Summary(item.ID, body, g.Time, 0).Components {
					part := body.Parts[got.Part-1]
					mayAsk := len(rule.Parties)+len(rule.Issuers)+len(rule.Exempt) > 0 || part.NamesOmitted || part.Screening.FormerOmitted
					explained := slices.ContainsFunc(got.Reasons, func(r screen.Reason) bool {
						return r.NeedsEntries && mayAsk || r.BadNews && hasNews && want[i].Verdict == screen.Clear
					})
					// An exemption by the exact day also lifts what the policy asks of all covered goods.
					explained = explained || len(rule.Exempt) > 0 && got.Covered && !want[i].Covered
					outcomes[[2]screen.Verdict{got.Verdict, want[i].Verdict}]++
					if got.Verdict != want[i].Verdict && (got.Verdict != screen.Undetermined || !explained) || got.Loose != want[i].Loose && !mayAsk && !hasNews {
						t.Fatalf("rule %+v:\n got %+v\nwant %+v", rule, got, want[i])
					}
				}
			}
		}
	})
	if len(outcomes) != 5 {
		t.Errorf("the histories have only the verdicts %v", outcomes)
	}
}
