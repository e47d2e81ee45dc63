package screen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Reason says why a component is not clear.
type Reason struct {
	Rule    string // its id; "" for a doubt
	Because string // as the rule file says
	Verdict Verdict
	Texts   []string
	Steps   []Step // where in the record it comes from
	// Origin tells that it comes with the component's origin, whose path is to be
	// added.
	Origin  bool
	Match   *Match // with a sanctions list, if that is the reason
	BadNews bool   // it is one of Facts.Alerts
	// Loose marks a reason that holds only if a set stone was imported loose.
	Loose bool
	// OnceStated marks an undetermined reason in which a listed country or name was once stated for the goods.
	// Buyers are not told of a slip, so warn the seller as for a flag.
	OnceStated bool
	// Stated marks a reason in which the record has a country or name that the rule lists. Such a reason is
	// undetermined if something else is open, such as the weight of the largest stone.
	Stated bool
	// NeedsEntries marks a reason that the full record would settle, but a summary cannot.
	NeedsEntries bool
	// Source and Unconfirmed are those of the rule.
	Source, Unconfirmed string

	mined []string // the mining countries of the component that the rule hit
	lead  string   // see ReportReason.Lead; empty unless say or state wrote the first text

	isDecided bool // the first text is enough for the flag
}

// countryList is an argument of say. It prints as codes.
type countryList struct {
	codes     []string
	separator string
}

func anyOf(codes ...string) countryList { return countryList{codes, " or "} }

func (l countryList) String() string { return strings.Join(l.codes, l.separator) }

// say adds a text.
func (r *Reason) say(format string, args ...any) {
	if r.Texts = append(r.Texts, fmt.Sprintf(format, args...)); len(r.Texts) == 1 {
		r.lead = withCountryNames(format, args)
	}
}

// state adds a text that leaves nothing open. The first such text of a flag has decided it, and so goes before the rest.
func (r *Reason) state(format string, args ...any) {
	if r.Verdict != Flagged || r.isDecided {
		r.say(format, args...)
		return
	}
	r.Texts = slices.Insert(r.Texts, 0, fmt.Sprintf(format, args...))
	r.lead, r.isDecided = withCountryNames(format, args), true
}

func withCountryNames(format string, args []any) string {
	named := slices.Clone(args)
	for i, arg := range args {
		if list, ok := arg.(countryList); ok {
			var names []string
			for _, code := range list.codes {
				names = append(names, telling.Country(code))
			}
			named[i] = strings.Join(names, list.separator)
		}
	}
	return fmt.Sprintf(format, named...)
}

func (r *Reason) leadText() string {
	if len(r.Texts) == 0 {
		return r.Because
	}
	return cmp.Or(r.lead, r.Texts[0])
}

func needsEntries(why string) Reason {
	return Reason{Verdict: Undetermined, Texts: []string{why + screenFullRecord}, NeedsEntries: true}
}

// addStep ignores the zero step, which facts from a summary have.
func (r *Reason) addStep(s Step) {
	if s.Item != (ledger.ItemID{}) {
		r.Steps = append(r.Steps, s)
	}
}

// reasons explains a verdict rule by rule. A rule that hits in some possibilities
// only is undetermined, also where several together flag.
func (s *Screener) reasons(f *Facts, rules []judged, doubts []Doubt, face box, widened *box, stones, times []uint64) []Reason {
	var reasons, inconclusive []Reason
	gap := "" // the one reason for all rules that hit only because the origin is open
	for i := range rules {
		one := rules[i : i+1]
		verdict := judge(one, s.classed(face, one, stones, times))
		wide := false
		if verdict == Clear && widened != nil {
			verdict = min(Undetermined, judge(one, s.classed(*widened, one, stones, times)))
			wide = verdict != Clear
		}
		if verdict == Clear {
			continue
		}
		open := s.policy.format2 && verdict == Undetermined && rules[i].exempt == no &&
			judge(one, s.classed(statedFace(f), one, stones, times)) == Clear
		switch {
		case open && len(face.countries) >= len(allCountries):
			gap = unknownOrigin
		case open && wide:
			gap = s.weak(f)
		case rules[i].Inconclusive:
			inconclusive = append(inconclusive, s.reason(f, &rules[i], verdict, face, wide))
		default:
			reasons = append(reasons, s.reason(f, &rules[i], verdict, face, wide))
		}
	}
	if gap != "" {
		inconclusive = append(inconclusive, Doubt{Text: gap}.reason())
	}
	if !slices.ContainsFunc(reasons, func(r Reason) bool { return r.Verdict == Flagged }) {
		reasons = append(reasons, inconclusive...)
	}
	for _, d := range doubts {
		if !covered(rules, stones, times) {
			break
		}
		reasons = append(reasons, d.reason())
	}
	return reasons
}

const unknownOrigin = "the origin is not known"

func (d Doubt) reason() Reason {
	r := Reason{Verdict: Undetermined, Texts: []string{d.Text}, Origin: d.Step == Step{}}
	if !r.Origin {
		r.Steps = []Step{d.Step}
	}
	return r
}

func (s *Screener) reason(f *Facts, j *judged, verdict Verdict, face box, wide bool) Reason {
	r := Reason{Rule: j.ID, Because: j.Because, Verdict: verdict, Source: j.Source, Unconfirmed: j.Unconfirmed}
	say := r.say
	if s.policy.format2 && len(face.countries) >= len(allCountries) && (verdict == Flagged || j.parties == yes || j.statedWorst > no) {
		face.countries = nil // what was stated is the cause, not the unknown origin
	}
	if wide {
		say("%s", s.weak(f))
		r.Origin = true
	} else {
		j.countryText(f, face, &r)
		j.producerText(f, face, &r)
		j.stateText(f, face, &r)
	}
	hasCountry := len(r.mined) > 0 && len(face.countries) < len(allCountries)
	hasProducer := f.Producer != "" && j.producer(j.statedProducer) == yes
	r.Stated = !j.Inconclusive && (hasCountry || hasProducer || j.statedWorst == yes)
	for _, stated := range j.stated {
		if stated.needsEntries && verdict == Flagged {
			continue
		}
		if stated.answer == yes {
			r.state(stated.format, stated.what)
		} else {
			say(stated.format, stated.what)
		}
		r.Origin = true
		r.OnceStated = r.OnceStated || stated.onceStated && verdict != Flagged && !j.Inconclusive
		r.NeedsEntries = r.NeedsEntries || stated.needsEntries
	}
	if j.exempt == maybe {
		say("an exemption may apply, but the summary does not give exact days%s", screenFullRecord)
		r.NeedsEntries = true
	}
	j.asideTexts(f, &r)
	switch {
	case j.SizeFrom <= f.Stone.Low:
	case f.Stone == anyStone:
		say("its weight is not known; the rule is for %s and more", carats(j.SizeFrom))
	default:
		say("the largest stone weighs something between %s and %s; the rule is for %s and more", carats(f.Stone.Low), carats(f.Stone.High), carats(j.SizeFrom))
	}
	if f.When.Low != f.When.High && (j.From > f.When.Low && j.From <= f.When.High || j.Until > f.When.Low && j.Until <= f.When.High) {
		say("it was between %s, as signed, and %s, as recorded; the rule changes in between", Day(f.When.Low), Day(f.When.High))
	}
	switch {
	case j.narrowed != maybe:
	case !j.allowsHS(f.HSCode) && f.miscoded:
		say("its customs code %s would exempt it, but does not fit its description", f.HSCode)
	case !j.allowsHS(f.HSCode):
		say("the rule covers its customs code as it was before a correction")
	case f.Nature == 0:
		say("whether it is natural is not known")
	default:
		say("papers, a dispute or a downgrade leave open whether it is %s", vocabulary.Word(f.Nature))
	}
	if j.Inconclusive && j.Because != "" && len(r.Texts) > 0 {
		r.lead = cmp.Or(r.lead, r.Texts[0]) + ": " + j.Because
		r.Texts[0] += ": " + j.Because
	}
	return r
}

// weak says why a claim of origin does not count for the goods.
func (s *Screener) weak(f *Facts) string {
	switch {
	case f.Disputed:
		return "the origin is disputed, so the goods may come from anywhere"
	case f.Kind == custodyv1.OriginKind_ORIGIN_KIND_RECYCLED && f.Level < max(s.policy.Evidence, s.policy.Recycled):
		return "it is said to be recycled, with nothing behind it; no ledger can see what was melted, so it may come from any mine"
	case f.Level < s.policy.Evidence:
		return fmt.Sprintf("the origin is only %s, but the screening rules require %s", telling.Level(f.Level), vocabulary.Word(s.policy.Evidence))
	}
	return fmt.Sprintf("the producer is only %s, but the screening rules require %s", telling.Level(f.ProducerLevel), vocabulary.Word(s.policy.Evidence))
}

func (j *judged) countryText(f *Facts, face box, r *Reason) {
	if at := slices.IndexFunc(face.countries, func(c string) bool { return j.country(c) == maybe }); at >= 0 {
		why := "the record shows neither that it was mined elsewhere nor where it was worked on"
		if provenance.Cultivated(f.Kind) {
			why = "the record does not show where it was worked on"
		}
		r.say("its customs origin may be %s: %s", anyOf(face.countries[at]), why)
		r.Origin = true
	}
	var hit []string
	for _, c := range face.countries {
		if j.country(c) == yes {
			hit = append(hit, c)
		}
	}
	verb, noun := "mined", "mining country"
	if f.Material == custodyv1.Material_MATERIAL_PEARL {
		verb, noun = "harvested", "country of harvest"
	}
	if provenance.Cultivated(f.Kind) {
		verb, noun = vocabulary.Word(f.Kind), "country"
	} else if f.Kind == custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN || f.Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN && f.mayBeCultivated() {
		verb, noun = "produced", "country of origin"
	}
	switch {
	case len(hit) == 0:
		return
	case j.only != nil && len(f.someFrom) > 0:
		r.say("some of it may be from %s", anyOf(hit...))
	case len(face.countries) >= len(allCountries):
		r.Texts = append(r.Texts, "the "+noun+" is not known")
	case len(hit) == len(face.countries):
		r.state("%s in %s", verb, anyOf(hit...))
	default:
		possible := slices.DeleteFunc(slices.Clone(face.countries), func(c string) bool { return c == "" })
		r.say("may be %s in %s: possible are %s", verb, anyOf(hit...), countryList{possible, ", "})
	}
	r.Origin, r.mined = true, hit
}

func (j *judged) producerText(f *Facts, face box, r *Reason) {
	if len(j.named) == 0 && len(j.Owners) == 0 || slices.Equal(face.producers, []string{nobody}) {
		return
	}
	got := no
	for _, p := range face.producers {
		got = max(got, j.producer(p))
	}
	if got == no {
		return
	}
	r.Origin = true
	switch {
	case f.Producer == "":
		r.Texts = append(r.Texts, "the first producer is not known and may be one that the rule lists")
	case j.named[j.statedProducer] || j.statedListed == yes:
		r.state("produced by %s", f.Producer)
	case got == yes:
		r.state("produced by %s, which a listed owner has", f.Producer)
	case j.statedListed == maybe:
		r.Texts = append(r.Texts, fmt.Sprintf("produced by %s, which resembles a name that the rule lists", f.Producer))
	default:
		r.Texts = append(r.Texts, fmt.Sprintf("produced by %s, of which the rule file does not know all owners", f.Producer))
	}
}

func (j *judged) stateText(f *Facts, face box, r *Reason) {
	got := false
	for _, o := range face.owned {
		got = got || j.state(o) == yes
	}
	if !got {
		return
	}
	r.Origin = true
	if len(face.owned) > 1 {
		r.Texts = append(r.Texts, "whether a state owns the producer is not known")
		return
	}
	r.state("a state owns the producer: %s", vocabulary.Word(f.StateOwnership))
}

var placeWords = [...]string{"exported from", "worked on in", "of customs origin"}

func (j *judged) asideTexts(f *Facts, r *Reason) {
	seen := map[string]bool{}
	add := func(step Step, format string, args ...any) {
		if text := fmt.Sprintf(format, args...); !seen[text] {
			seen[text] = true
			r.state(format, args...)
			r.addStep(step)
		}
	}
	for _, h := range f.Hands {
		if !j.hand(h) {
			continue
		}
		if h.Voided {
			add(h.Step, "a release to %s was recorded, and then voided", anyOf(h.Country))
			continue
		}
		if f.anonymous && h.Party != (Hand{}).Party {
			add(h.Step, "party %s had or owned it", h.Party.String())
			continue
		}
		who := "somebody outside the ledger"
		if f.anonymous {
			who = "somebody"
		} else if h.Party != (Hand{}).Party {
			who = "party " + h.Party.String()
		}
		add(h.Step, "%s (%s) had or owned it", who, anyOf(h.Country))
	}
	for _, s := range f.Places {
		if slices.Contains(j.places(s.Place), s.Country) {
			add(s.Step, "%s %s", placeWords[s.Place], anyOf(s.Country))
		}
	}
	for _, country := range f.importedTo {
		if hasLeft := seen[placeWords[ExportedFrom]+" "+country]; !hasLeft && slices.Contains(j.ExportedFrom, country) {
			add(Step{}, "imported to %s", anyOf(country))
		}
	}
	if j.SilencePermitted || j.parties == yes {
		return
	}
	if len(j.Parties)+len(j.PartyCountries) > 0 && f.Gap {
		r.Texts = append(r.Texts, "not everybody who had it is on the record")
	}
	for place := range placesCount {
		if len(j.places(place)) > 0 && f.Silent[place] {
			r.Texts = append(r.Texts, fmt.Sprintf("the record does not say what it is %s", placeWords[place]))
		}
	}
}

func carats(micrograms uint64) string {
	return vocabulary.Format(micrograms, custodyv1.Unit_UNIT_CARAT)
}

// identityProofs words how goods that came back were recognized.
var identityProofs = map[custodyv1.Identity]string{
	custodyv1.Identity_IDENTITY_STATED:         "their holder's statement",
	custodyv1.Identity_IDENTITY_SEAL_INTACT:    "an intact seal",
	custodyv1.Identity_IDENTITY_NUMBER_MATCHED: "a matching number",
	custodyv1.Identity_IDENTITY_EXAMINED:       "an examination",
}
