package audit

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/cmd/internal/jsonout"
	"github.com/custodyledger/custodyledger/cmd/internal/signatures"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// checkedSignatures says that a result rests on the associations' signatures, and not on entries.
const checkedSignatures = "signatures"

type summaryResult struct {
	Kind          string               `json:"kind"`
	Checked       string               `json:"checked"`
	Ledger        string               `json:"ledger"`
	Name          string               `json:"ledger_name"`
	Fingerprint   string               `json:"ledger_fingerprint"`
	Quorum        uint32               `json:"quorum"`
	Witnesses     witnessNames         `json:"witnesses,omitempty"`
	Concerns      telling.ItemConcerns `json:"concerns"`
	Attention     []attention          `json:"attention,omitempty"`
	Documents     checkedFiles         `json:"documents,omitempty"`
	Items         []summarizedItem     `json:"items"`
	Proves        []string             `json:"proves"`
	NotShown      []string             `json:"does_not_prove"`
	LacksLateNews bool                 `json:"lacks_late_news,omitempty"`
	olderSummary
	anchor.Currency
}

type summarizedItem struct {
	Item       string              `json:"item"`
	Portion    bool                `json:"portion,omitempty"`
	Goods      string              `json:"goods"`
	Origin     string              `json:"origin_in_words"`
	Treatments string              `json:"treatments_in_words,omitempty"`
	SignedBy   []string            `json:"signed_by"`
	At         uint64              `json:"as_of_ms"`
	CutOff     uint64              `json:"cut_off"`
	Size       uint64              `json:"size"`
	Root       string              `json:"root"`
	Summary    *summary.Summary    `json:"summary"`
	Body       jsonout.SummaryBody `json:"body"`

	OriginNotes telling.OriginNotes `json:"origin_notes,omitempty"`
}

func verifySummaries(file []byte, trust anchor.Trust, documents checkedFiles) (cli.Result, error) {
	report, err := signed.VerifyWith(file, trust.Verify)
	if err != nil {
		return nil, err
	}
	members := report.Members
	currency, limit := signatures.Currency(trust, members.Recoveries)
	r := &summaryResult{
		Kind: "summary", Checked: checkedSignatures, Ledger: members.Ledger.String(), Name: members.Genesis.Name,
		Fingerprint: members.Ledger.Fingerprint(), Quorum: members.Policy.Quorum, Concerns: telling.ItemConcerns{},
		Documents: documents, Currency: currency, Witnesses: members.Witnesses,
		olderSummary: olderSummaryOf(signed.OldestVersion(report.Summaries)),
	}
	oldest := report.Summaries[0].At
	for _, s := range report.Summaries {
		item := summarizedItem{
			Item: s.Item.String(), Portion: s.Portion, Goods: telling.NameOf(s.Body, "") + telling.NatureMark(s.Body.Parts...),
			Origin: telling.OriginOf(s.Body), Treatments: telling.Treatments(s.Body),
			At: s.At, CutOff: s.CutOff, Size: s.Size, Root: s.Root.String(), Summary: s.Body, Body: jsonout.BodyOf(s),
			OriginNotes: telling.OriginNotesOf(s.Body),
		}
		for _, signature := range s.Signatures {
			item.SignedBy = append(item.SignedBy, members.Policy.Nodes[signature.Node].Association)
		}
		r.Items = append(r.Items, item)
		r.Concerns.AddIn(item.Item, s.Body, s.Body.Concerns)
		documents.searchSummary(s)
		oldest = min(oldest, s.At)
		r.LacksLateNews = r.LacksLateNews || !s.Body.LateNews
	}
	r.findAttention()
	r.Proves = []string{fmt.Sprintf("Enough associations of ledger %s signed each summary, and it was not altered.", r.Name)}
	r.NotShown = []string{
		limit,
		"That the summary follows from the entries: that is the associations' statement. An auditor with the whole log can check it.",
		"Anything after " + telling.Moment(oldest) + ". Ask for a newer summary.",
		"Who has the goods today: owners and repairs after the sale or offer that it was made for are not shown.",
		"That what the parties state about the goods is true: the summary shows who stated it.",
		"That the object before you is this item. Compare its numbers, weight and stones.",
	}
	if selfkept.Is(r.Name) {
		r.Proves, r.NotShown = signatures.SelfKeptVerdict()
	}
	return r, nil
}

var endWords = map[rules.Status]string{
	rules.Voided:    "Its registration was taken back.",
	rules.Consumed:  "It was divided, or made into something else.",
	rules.Destroyed: "It is reported destroyed.",
}

// findAttention lists the stops, the warnings, and then the goods that have ended.
func (r *summaryResult) findAttention() {
	for _, c := range r.Concerns.Adverse() {
		r.Attention = append(r.Attention, attention{c.Item, c.Ranked()})
	}
	for _, i := range r.Items {
		for _, text := range i.OriginNotes.WithCode(telling.StoneChanged).Texts() {
			r.Attention = append(r.Attention, attention{i.Item, "warning: " + text})
		}
		r.Attention = append(r.Attention, listedAttention(i.Item, i.Summary)...)
		if text, ended := endWords[i.Summary.Status]; ended {
			r.Attention = append(r.Attention, attention{i.Item, text})
		}
	}
}

func (r *summaryResult) Text(w io.Writer) {
	if len(r.Attention) > 0 {
		fmt.Fprintln(w, attentionHeading(r.Name))
		for _, a := range r.Attention {
			fmt.Fprintf(w, "  item %.8s: %s\n", a.Item, a.Text)
		}
		fmt.Fprintln(w)
	}
	r.Documents.write(w)
	if selfkept.Is(r.Name) {
		fmt.Fprintln(w, "The summary is whole. The shop's own signature was checked, not the entries.")
	} else {
		fmt.Fprintln(w, "The summary verifies. The associations' signatures were checked, not the entries.")
	}
	r.olderSummary.write(w)
	if r.LacksLateNews {
		fmt.Fprintln(w, telling.LacksLateNews)
	}
	fmt.Fprintf(w, "\nLedger %s\n  id             %s\n  fingerprint    %s\n", selfkept.Name(r.Name), r.Ledger, r.Fingerprint)
	fmt.Fprint(w, r.Witnesses.row(14))
	fmt.Fprint(w, r.Recoveries)
	for _, i := range r.Items {
		i.write(w)
	}
	auditor.WriteVerdict(w, r.Proves, r.NotShown)
}

func (i summarizedItem) write(w io.Writer) {
	s := i.Summary
	row := func(name string, values ...string) {
		for _, value := range values {
			if value != "" {
				fmt.Fprintf(w, "  %-14s %s\n", name, value)
			}
		}
	}
	concerns := func(indent string, part int) {
		for _, c := range telling.Qualified(s, telling.Told(s, s.Concerns)).Filter(func(c summary.Concern) bool { return c.Part == part }) {
			row(indent+c.Rank.String(), telling.Sentence(c))
		}
	}
	fmt.Fprintf(w, "\nItem %s\n", i.Item)
	row("goods", i.Goods)
	if i.Portion {
		row("covers", "only an offered part of the item")
	}
	concerns("", 0)
	if s.Matter.Mass > 0 {
		row("weight", telling.TagWeight(s.Matter.Mass, s.Matter.Material))
	}
	row("number", telling.NumbersOf(s.Numbers)...)
	row("tariff code", s.HSCode)
	row("origin", i.Origin)
	row("restated", i.OriginNotes.WithCode(telling.Restated).Texts()...)
	row("treatments", i.Treatments)
	row("who says so", telling.Opinions(s)...)
	row("grading", telling.GradingsOf(s)...)
	row("route", telling.Route(s.Route()))
	row("corrected", telling.Names{InWords: true}.CorrectionsOf(s)...)
	for n, part := range s.Parts {
		row("part", strings.Join(slices.Insert(telling.NumbersOf(part.Numbers), 0, telling.PartNameOf(part)), ", "))
		concerns("  ", n+1)
		for _, o := range part.Origins {
			if producer := telling.Named(o.Producer); producer != "" {
				row("  producer", producer+", "+telling.WhoSaysOf(o.ProducerWord))
			}
		}
		for _, chain := range part.Chains {
			row("  owners", telling.Chain(chain))
		}
		for _, gap := range part.Gaps {
			row("  gap", telling.Gap(gap))
		}
		for _, d := range part.Documents {
			row("  document", fmt.Sprintf("%s (%d on record; basis: %s)", telling.DocumentNameOf(d), d.Count, d.Basis))
		}
	}
	row("signed by", strings.Join(i.SignedBy, ", "))
	row("as of", telling.Moment(i.At))
}
