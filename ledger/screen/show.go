package screen

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Report is a result as programs read it: ids and days as texts.
type Report struct {
	Policy       string            `json:"policy"`
	Reviewed     string            `json:"reviewed,omitempty"`   // see Policy.Reviewed
	RulesOmit    string            `json:"rules_omit,omitempty"` // see Policy.NotCovered
	Item         string            `json:"item"`
	AsOf         string            `json:"as_of"`
	AdvisedUntil string            `json:"advisories_until,omitempty"` // the day up to which they are known
	Verdict      Verdict           `json:"verdict"`
	Loose        Verdict           `json:"loose_verdict,omitempty"` // the worst of its components
	Concerns     []telling.Concern `json:"concerns"`
	Treatments   string            `json:"treatments_in_words,omitempty"`
	Route        summary.Route     `json:"route,omitzero"`
	Components   []ReportComponent `json:"components"`
	Moves        []ReportMove      `json:"moves,omitempty"`
	Checked      string            `json:"checked,omitempty"` // "signatures" or "entries", if the caller says
	Notices      []string          `json:"notices,omitempty"`
	Lists        []string          `json:"lists,omitempty"`  // each with its date
	Caveat       string            `json:"caveat,omitempty"` // about incomplete lists
	Note         string            `json:"note"`

	LacksLateNews bool `json:"lacks_late_news,omitempty"`
}

// ReportComponent is a ComponentResult.
type ReportComponent struct {
	Item      string           `json:"item"`
	Line      int              `json:"bill_line,omitempty"`
	Component int              `json:"component,omitempty"`
	What      string           `json:"what"`
	Material  string           `json:"material,omitempty"`
	Unknown   bool             `json:"origin_unknown,omitempty"`
	Origin    string           `json:"origin,omitempty"`
	Basis     provenance.Basis `json:"basis,omitzero"`
	SaysSo    string           `json:"says_so,omitempty"`
	Producer  string           `json:"producer_says_so,omitempty"`
	Verdict   Verdict          `json:"verdict"`
	Loose     Verdict          `json:"loose_verdict,omitempty"`
	Covered   bool             `json:"covered"`
	NoRule    bool             `json:"no_rule,omitempty"`
	Reasons   []ReportReason   `json:"reasons,omitempty"`
	// MetalMicrograms lets a reader round the weight in What.
	MetalMicrograms uint64 `json:"-"`
	// OfAlloy says that Origin is only that of the alloy's main metal.
	OfAlloy bool `json:"of_alloy,omitempty"`
}

// ReportReason is a Reason.
type ReportReason struct {
	Rule    string       `json:"rule,omitempty"`
	Because string       `json:"because,omitempty"`
	Verdict Verdict      `json:"verdict"`
	Why     []string     `json:"why"`
	Path    []ReportStep `json:"path,omitempty"`
	Match   *Match       `json:"match,omitempty"`
	BadNews bool         `json:"bad_news,omitempty"` // it counts whatever the rules are
	Loose   bool         `json:"while_loose,omitempty"`

	Source      string `json:"source,omitempty"`
	Unconfirmed string `json:"unconfirmed,omitempty"`
	// Lead is Cause with the names of countries instead of their codes, and without the condition of Loose.
	Lead string `json:"-"`
}

// Cause returns the main point of a reason, without what differs from item to item.
func (r ReportReason) Cause() string {
	switch {
	case len(r.Why) == 0:
		return r.Because
	case len(r.Why) > 1 && r.Loose:
		return "if a stone was imported loose: " + r.Why[1]
	}
	return r.Why[0]
}

// ReportStep is a Step.
type ReportStep struct {
	Item  string `json:"item"`
	Event string `json:"event"`
	Entry uint64 `json:"entry"`
	What  string `json:"what"`
}

// ReportMove is the verdict at one movement.
type ReportMove struct {
	Entry   uint64            `json:"entry"`
	Item    string            `json:"item"`
	What    string            `json:"what"`
	Signed  string            `json:"signed_day"`
	Day     string            `json:"recorded_day"`
	Verdict Verdict           `json:"verdict"`
	Parts   []ReportComponent `json:"components"`

	LacksLateNews bool `json:"lacks_late_news,omitempty"`
}

// note stands under every result.
const note = "This shows what the record says in the light of a rule file. It is not legal advice, and a record shows nothing about an object that somebody swapped."

// NewReport writes a result, and those of movements if there are any.
func NewReport(p *Policy, r Result, moves []Moved) *Report {
	report := &Report{Policy: p.Name, Item: r.Item.String(), AsOf: Day(r.AsOf.High), Verdict: r.Verdict, Components: components(r), Note: note}
	report.Reviewed = p.Reviewed
	report.RulesOmit = p.NotCovered
	report.Notices = r.Notices
	report.LacksLateNews = r.LacksLateNews
	report.Concerns = telling.Concerns(r.Concerns)
	report.Treatments = r.Treatments
	report.Route = r.Route
	if r.AdvisedUntil != 0 {
		report.AdvisedUntil = Day(r.AdvisedUntil)
	}
	for _, c := range r.Components {
		report.Loose = max(report.Loose, c.Loose)
	}
	for _, m := range moves {
		report.Moves = append(report.Moves, ReportMove{
			Entry: m.Step.Index, Item: m.Step.Item.String(), What: m.Step.What,
			Signed: Day(m.Result.AsOf.Low), Day: Day(m.Result.AsOf.High), Verdict: m.Result.Verdict, Parts: components(m.Result),
			LacksLateNews: m.Result.LacksLateNews,
		})
	}
	return report
}

// Report is like NewReport, for a person who acts on the verdict. It names the lists. A result that lacks late news
// keeps all that its entries prove, but what would be clear is undetermined, with the reason "not checked".
func (s *Screener) Report(r Result, moves []Moved) *Report {
	moves = slices.Clone(moves)
	for i := range moves {
		moves[i].Result = moves[i].Result.clearOnlyIfChecked()
	}
	report := NewReport(s.policy, r.clearOnlyIfChecked(), moves)
	report.Lists = s.lists.Lists()
	report.Caveat = s.lists.Caveat()
	report.Note = s.Note()
	return report
}

// Note returns what a reader must know of all results.
func (s *Screener) Note() string {
	if s.lists != nil {
		return OwnershipNote + " " + note
	}
	return note
}

// Adverse returns the stops and warnings.
func (r *Report) Adverse() []telling.Concern {
	return slices.DeleteFunc(slices.Clone(r.Concerns), func(c telling.Concern) bool { return c.Rank < summary.Warning })
}

// Disclosures returns a labeled line each for the treatments and the route, where there are any.
func (r *Report) Disclosures() (lines []string) {
	if r.Treatments != "" {
		lines = append(lines, "treatments: "+r.Treatments)
	}
	if route := telling.Route(r.Route); route != "" {
		lines = append(lines, "route: "+route)
	}
	return lines
}

// MatchedNames returns the names behind the goods that match a sanctions list.
func (r *Report) MatchedNames() (names []string) {
	for _, c := range r.Components {
		for _, reason := range c.Reasons {
			if reason.Match != nil {
				names = append(names, reason.Match.Name)
			}
		}
	}
	return names
}

func components(r Result) []ReportComponent {
	list := make([]ReportComponent, 0, len(r.Components))
	for _, c := range r.Components {
		rc := ReportComponent{
			Item: c.Item.String(), Line: c.Line, Component: c.Component, What: c.What, Material: c.Material, Unknown: c.Unknown,
			Origin: c.Origin, Basis: c.Basis, SaysSo: c.SaysSo, Producer: c.Producer, Verdict: c.Verdict, Loose: c.Loose, Covered: c.Covered,
			NoRule: c.NoRule, MetalMicrograms: c.MetalMicrograms, OfAlloy: c.OfAlloy,
		}
		for _, reason := range c.Reasons {
			rr := ReportReason{Rule: reason.Rule, Because: reason.Because, Verdict: reason.Verdict, Why: reason.Texts, Match: reason.Match, BadNews: reason.BadNews, Loose: reason.Loose}
			rr.Lead = reason.leadText()
			rr.Source = reason.Source
			rr.Unconfirmed = reason.Unconfirmed
			for _, s := range reason.Steps {
				rr.Path = append(rr.Path, ReportStep{Item: s.Item.String(), Event: s.Event.String(), Entry: s.Index, What: s.What})
			}
			rc.Reasons = append(rc.Reasons, rr)
		}
		list = append(list, rc)
	}
	return list
}

// Text writes the result for a terminal.
func (r *Report) Text(w io.Writer) {
	verdict := strings.ToUpper(r.Verdict.String())
	if r.Loose > r.Verdict {
		verdict = strings.ToUpper(r.Loose.String()) + " if a stone was imported loose, so find out whether it was; as jewelry it is " + r.Verdict.String()
	}
	if r.Verdict == Clear && len(r.Adverse()) > 0 {
		verdict += " under these rules, with a warning"
	}
	asOf := r.AsOf
	if r.AdvisedUntil != "" {
		asOf += ", with advisories up to " + r.AdvisedUntil
		if r.AdvisedUntil < r.AsOf {
			verdict += ", but advisories after " + r.AdvisedUntil + " are NOT KNOWN"
		}
	}
	if r.Caveat != "" {
		verdict += ". " + r.Caveat
	}
	fmt.Fprintf(w, "%s: %s\n", r.Item, verdict)
	printed := map[string]bool{}
	for _, c := range r.Adverse() {
		if !printed[c.Text] {
			fmt.Fprintf(w, "  %-7s %s\n", c.Rank.String()+":", c.Text)
		}
		printed[c.Text] = true
	}
	fmt.Fprintf(w, "  rules:  %s\n  as of:  %s\n", Title(r.Policy, r.Reviewed), asOf)
	for _, list := range r.Lists {
		fmt.Fprintf(w, "  list:   %s\n", list)
	}
	var origins []string
	for _, c := range r.Components {
		c.text(w, "  ")
		origins = append(origins, c.OriginText())
	}
	if note := telling.SellerNoteFor(origins...); note != "" {
		fmt.Fprintf(w, "  %s\n", note)
	}
	for _, fact := range r.Disclosures() {
		fmt.Fprintf(w, "  %s\n", fact)
	}
	for _, notice := range r.Notices {
		fmt.Fprintf(w, "  note:   %s\n", notice)
	}
	if r.LacksLateNews {
		fmt.Fprintf(w, "  record: %s\n", telling.LacksLateNews)
	}
	if len(r.Moves) > 0 {
		fmt.Fprintf(w, "When it moved, judged by what is known today:\n")
	}
	if !r.LacksLateNews && slices.ContainsFunc(r.Moves, func(m ReportMove) bool { return m.LacksLateNews }) {
		fmt.Fprintf(w, "  %s\n", telling.AncestorsLackLateNews)
	}
	for _, m := range r.Moves {
		fmt.Fprintf(w, "  %s: %s, entry %d, %s %s\n", m.Day, m.Verdict, m.Entry, m.Item, m.What)
		for _, c := range m.Parts {
			if c.Verdict != Clear {
				c.text(w, "    ")
			}
		}
	}
	if r.RulesOmit != "" {
		fmt.Fprintln(w, Omitted(r.RulesOmit))
	}
	fmt.Fprintf(w, "%s\n", r.Note)
}

// Omitted words Policy.NotCovered.
func Omitted(notCovered string) string { return "The rules do not cover " + notCovered + "." }

// Title returns the name of a rule file with its review date, if it has one.
func Title(name, reviewed string) string {
	if reviewed == "" {
		return name
	}
	return name + ", reviewed " + reviewed
}

// OriginText returns the origin and who says so.
func (c ReportComponent) OriginText() string {
	text := c.Origin
	if c.OfAlloy {
		text = telling.AlloyRecordedAs + text
	}
	if c.SaysSo != "" {
		text += ", " + c.SaysSo
	}
	if c.Producer != "" {
		text += "; produced by " + c.Producer
	}
	return text
}

func (c ReportComponent) text(w io.Writer, indent string) {
	where := c.Item
	if c.Line > 0 {
		where += fmt.Sprintf(" bill line %d", c.Line)
	}
	covered := ""
	if c.NoRule || !c.Covered && c.Loose == Clear {
		covered = " (no rule covers this)"
	} else if c.Loose > c.Verdict {
		covered = " (only because it is set in jewelry; " + c.Loose.String() + " if it was imported loose)"
	}
	fmt.Fprintf(w, "%s%-13s%s, %s%s\n", indent, c.Verdict, c.What, where, covered)
	if origin := c.OriginText(); origin != "" {
		fmt.Fprintf(w, "%s  origin: %s\n", indent, origin)
	}
	for _, reason := range c.Reasons {
		rule := ""
		if reason.Rule != "" {
			rule = "rule " + reason.Rule + ": "
		}
		fmt.Fprintf(w, "%s  - %s%s\n", indent, rule, strings.Join(reason.Why, "; "))
		if reason.Source != "" {
			fmt.Fprintf(w, "%s      source: %s\n", indent, reason.Source)
		}
		if reason.Unconfirmed != "" {
			fmt.Fprintf(w, "%s      to check: %s\n", indent, reason.Unconfirmed)
		}
		for _, s := range reason.Path {
			fmt.Fprintf(w, "%s      entry %d: %s %s\n", indent, s.Entry, s.Item, s.What)
		}
	}
}
