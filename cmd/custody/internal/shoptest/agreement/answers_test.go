package agreement

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/report"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// saying is what an output says of the goods of a history.
type saying struct {
	countries []string // codes, in ascending order
	warnings  []string // "RANK CODE" of the stops and warnings
	isMarked  bool     // it has the mark of a restatement
	owner     string   // the role
	verdict   string
	weight    uint64 // in micrograms
}

// aspect is a set of the fields of a saying.
type aspect uint

const (
	ofCountries     aspect = 1 << iota
	ofMoreCountries        // like ofCountries, for an output that may name more countries than the summary
	ofWarnings
	ofMark
	ofOwner
	ofVerdict
	ofWeight
)

// answerer is an output that is read of generated histories.
type answerer struct {
	name    string
	gives   aspect
	applies func(*history) bool // nil for all histories
	// open prepares to read the output, once for each ledger and after all histories are recorded.
	open func(*testing.T, *world) func(*history) saying
	// sells means that reading the output changes the goods, so it comes after all others.
	sells bool
}

// reads is the answerer.open of an output that needs no preparation.
func reads(read func(*history) saying) func(*testing.T, *world) func(*history) saying {
	return func(*testing.T, *world) func(*history) saying { return read }
}

const ofGoods = ofCountries | ofWarnings | ofMark

// answerers lists the outputs. Another file may add to it in an init function.
var answerers = []answerer{
	{name: "show", gives: ofGoods | ofOwner | ofWeight, open: reads(func(h *history) saying { return h.readShow() })},
	{name: "show --final", gives: ofGoods | ofOwner | ofWeight, applies: isKept,
		open: reads(func(h *history) saying { return h.readShow("--final") })},
	{name: "final read", gives: ofWeight, applies: isKept, open: openFinalRead},
	{name: "report", gives: ofGoods | ofOwner | ofWeight, open: reads(func(h *history) saying { return h.readReport() })},
	{name: "report --bundle", gives: ofGoods | ofOwner | ofWeight, applies: (*history).hasBundle,
		open: reads(func(h *history) saying { return h.readReport("--bundle", h.owner.bundle(h.goods)) })},
	{name: "report --html", gives: ofGoods, open: reads(func(h *history) saying { return h.readPage("report", h.id(), "--html") })},
	{name: "lineage", gives: ofGoods, open: reads(func(h *history) saying { return h.readJSON(h.owner.json("lineage", h.id())) })},
	{name: "lineage --svg", gives: ofGoods, open: reads(func(h *history) saying { return h.readPage("lineage", h.id(), "--svg") })},
	{name: "EPCIS", gives: ofGoods, open: reads(func(h *history) saying { return h.readJSON(h.owner.types("epcis", h.id())) })},
	{name: "verify", gives: ofGoods, applies: (*history).hasBundle,
		open: reads(func(h *history) saying { return h.readJSON(h.owner.json("verify", h.owner.bundle(h.goods))) })},
	{name: "screen --bundle", gives: ofWarnings | ofVerdict, applies: (*history).hasBundle,
		open: reads(func(h *history) saying { return h.readScreening("--bundle", h.owner.bundle(h.goods)) })},
	{name: "screen --bundle without the summary", gives: ofVerdict, applies: (*history).hasBundle, open: reads(readBareBundle)},
	{name: "screen --moves", gives: ofWarnings | ofVerdict, applies: (*history).hasBundle,
		open: reads(func(h *history) saying { return h.readScreening(h.id(), "--moves") })},
	{name: "screen --bundle --moves", gives: ofVerdict, applies: (*history).hasBundle,
		open: reads(func(h *history) saying { return h.readScreening("--bundle", h.owner.bundle(h.goods), "--moves") })},
	{name: "customs form", gives: ofWarnings | ofMark, applies: isWhole, open: reads(readCustomsForm)},
	{name: "certificate", gives: ofCountries | ofMark, applies: isWhole,
		open: reads(func(h *history) saying { return h.readPage("paper", "certificate", h.id(), h.siteFlag(), "--html") })},
	{name: "QR page", gives: ofCountries | ofMark, applies: isWhole, open: openQRPage},
	{name: "invoice", gives: ofCountries | ofMark, sells: true, open: reads(readInvoice),
		applies: func(h *history) bool { return isWhole(h) && !h.isSold && !h.summary.Concerns.Has(summary.Recalled) }},
}

func isWhole(h *history) bool { return !h.isSet }

// isKept selects the goods that have a final read, since associations state only how goods stand now.
func isKept(h *history) bool { return !h.isSold }

func (h *history) id() string { return h.item.String() }

// historiesAgree compares every output with the signed summary, on generated histories.
func historiesAgree(t *testing.T, w *world) {
	all := w.playHistories(suitetest.Size(6, 40))
	w.owner.withShop(func(s *shop.Service) {
		for _, h := range all {
			h.summary = must(s.FreshSummary(t.Context(), nil, h.item)).Summary
		}
	})
	for _, h := range all {
		h.want = sayingOf(h.summary)
		h.want.verdict = h.readScreening(h.id()).verdict
	}
	for _, sells := range []bool{false, true} {
		for _, output := range answerers {
			if output.sells == sells {
				t.Run(output.name, func(t *testing.T) { output.compare(t, w, all) })
			}
		}
	}
}

func sayingOf(s *summary.Summary) saying {
	a := saying{owner: s.Owner.Role, weight: s.Matter.Mass, isMarked: len(telling.OriginNotesOf(s).WithCode(telling.Restated)) > 0}
	for _, part := range s.Parts {
		for _, o := range part.Origins {
			a.countries = slices.Concat(a.countries, strings.Fields(o.Countries), o.AlsoNamed().Countries)
		}
	}
	for _, c := range telling.ConcernsOf(s).Adverse() {
		a.warnings = append(a.warnings, name(c))
	}
	return a
}

func (output answerer) compare(t *testing.T, w *world, all []*history) {
	read := output.open(t, w)
	for _, h := range all {
		if output.applies != nil && !output.applies(h) {
			continue
		}
		try(t, h, func() {
			for _, fault := range h.differences(read(h), output.gives) {
				t.Errorf("%s: %s", h, fault)
			}
		})
	}
}

// differences lists where an output differs from the summary.
func (h *history) differences(got saying, in aspect) (faults []string) {
	want := h.want
	differ := func(of aspect, what string, differs bool, got, want any) {
		if in&of != 0 && differs {
			faults = append(faults, fmt.Sprintf("%s %v, want %v", what, got, want))
		}
	}
	// An output may also name a country that only a note or a replaced record has.
	mentioned := countriesIn(string(must(json.Marshal(h.summary))))
	differ(ofCountries|ofMoreCountries, "countries", !includes(got.countries, want.countries), got.countries, want.countries)
	differ(ofCountries, "countries", !includes(mentioned, got.countries), got.countries, mentioned)

	isOfBook := func(concern string) bool { return concern == countryListed || concern == screeningFlagged }
	warnings := slices.DeleteFunc(got.warnings, isOfBook)
	differ(ofWarnings, "warnings", !includes(warnings, want.warnings) || !includes(want.warnings, warnings), warnings, want.warnings)
	differ(ofMark, "mark", got.isMarked != want.isMarked, got.isMarked, want.isMarked)
	differ(ofOwner, "owner", got.owner != want.owner, got.owner, want.owner)
	differ(ofVerdict, "verdict", got.verdict != want.verdict, got.verdict, want.verdict)
	differ(ofWeight, "weight", got.weight != want.weight, got.weight, want.weight)
	return faults
}

func includes(all, some []string) bool {
	return !slices.ContainsFunc(some, func(value string) bool { return !slices.Contains(all, value) })
}

// generatedCountries finds the countries of origin that histories have. All businesses are in another one.
var generatedCountries = regexp.MustCompile(`\b(BW|Botswana|CA|Canada|NA|Namibia|RU|Russia)\b`)

func countriesIn(text string) (codes []string) {
	for _, found := range generatedCountries.FindAllString(text, -1) {
		codes = append(codes, cmp.Or(map[string]string{"Botswana": "BW"}[found], strings.ToUpper(found[:2])))
	}
	slices.Sort(codes)
	return slices.Compact(codes)
}

func readText(text string) saying {
	return saying{countries: countriesIn(text), isMarked: strings.Contains(strings.Join(strings.Fields(text), " "), "An owner restated these goods")}
}

func (h *history) readJSON(output string) saying {
	a := readText(output)
	a.warnings = inJSON(output)(h.goods).adverse()
	return a
}

// readPage runs a command whose last flag takes the file to write.
func (h *history) readPage(args ...string) saying {
	file := h.owner.path(".html")
	h.owner.types(append(args, file)...)
	page := inHTML(read(file), "body")(h.goods)
	a := readText(page.text)
	a.warnings = page.adverse()
	return a
}

// roleOf reads an owner, which an output gives by its id or by its role.
func (h *history) roleOf(owner string) string {
	switch {
	case strings.Contains(owner, summary.Consumer):
		return summary.Consumer
	case owner == h.owner.dealer.Party().String() || strings.Contains(owner, "retailer"):
		return "retailer"
	}
	return owner
}

func (h *history) readShow(flags ...string) saying {
	output := h.owner.json(append([]string{"show", h.id()}, flags...)...)
	shown := decode[struct {
		Owner      string
		Micrograms uint64
	}](output)
	a := h.readJSON(output)
	a.owner, a.weight = h.roleOf(shown.Owner), shown.Micrograms
	return a
}

// openFinalRead reads the weight in the description that a program gets from the library.
func openFinalRead(t *testing.T, w *world) func(*history) saying {
	return func(h *history) (a saying) {
		w.owner.withShop(func(s *shop.Service) {
			view := must(s.Client.FinalItem(t.Context(), h.item)).Item
			a.weight = cmp.Or(view.Registration.GetMass().GetMicrograms(), view.Output.GetMass().GetMicrograms(), view.Matter.Micrograms)
		})
		return a
	}
}

func (h *history) readReport(flags ...string) saying {
	output := h.owner.json(append([]string{"report", h.id()}, flags...)...)
	r := decode[report.Report](output)
	a := h.readJSON(output)
	a.owner, a.weight = h.roleOf(r.Items[0].Owned[0].Owner), r.Items[0].Mass.Micrograms
	a.countries = nil // the totals must have them, and not only a sentence
	for _, row := range r.Totals.Countries {
		a.countries = append(a.countries, countriesIn(row.Country)...)
	}
	return a
}

type screenedItem struct {
	Item, Verdict string
	Moves         []struct{ Verdict string }
}

// readScreening gives the verdict on the item, or "clear" if any of its moves is clear.
func (h *history) readScreening(args ...string) saying {
	output := h.owner.json(append([]string{"screen", "--rules=us"}, args...)...)
	items := decode[struct{ Items []screenedItem }](output).Items
	item := items[slices.IndexFunc(items, func(i screenedItem) bool { return i.Item == h.id() })]
	a := h.readJSON(output)
	a.verdict = item.Verdict
	for _, move := range item.Moves {
		if move.Verdict == screen.Clear.String() {
			a.verdict = move.Verdict
		}
	}
	return a
}

// readBareBundle screens a bundle whose seller has deleted the summary. Such goods are never clear, and they stay
// flagged if their entries flag them. So the result counts as the wanted verdict unless it breaks one of these rules.
func readBareBundle(h *history) saying {
	file := h.owner.bundle(h.goods)
	_ = os.Remove(strings.TrimSuffix(file, ".custody") + signed.Extension) // the other outputs fail if there is none
	a := h.readScreening("--bundle", file)
	isRecordedRussian := slices.Equal(h.record.Origin[0].Countries, []string{"RU"})
	if a.verdict == screen.Clear.String() {
		a.verdict = "clear without a summary"
	} else if !isRecordedRussian && a.verdict == screen.Undetermined.String() {
		a.verdict = h.want.verdict
	}
	return a
}

func readCustomsForm(h *history) saying {
	a := h.readPage("paper", "us-jewelry", h.id(), "--html")
	a.warnings = nil
	for _, point := range decode[*tradeform.Document](h.owner.json("paper", "us-jewelry", h.id())).Filed() {
		if !point.OfForm() {
			a.warnings = append(a.warnings, name(point.Concern))
		}
	}
	return a
}

func openQRPage(t *testing.T, w *world) func(*history) saying {
	browser := browsertest.New(t)
	return func(h *history) saying {
		browser.Open(w.owner.link(h.goods))
		browser.Shows("on this summary")
		return readText(browsertest.Eval[string](browser, `() => document.getElementById('result').innerHTML`))
	}
}

func readInvoice(h *history) saying {
	number := "I-" + h.unique()
	h.owner.types("send", h.id(), "--to=Example Gallery", "--non-member", "--mode=sale", "--price=100EUR", "--invoice="+number, "--yes")
	page := h.owner.printShipment(number)
	a := readText(strings.Join(textsOf(page, "td"), " ")) // the statements name Russia in any case
	a.isMarked = readText(strings.Join(textsOf(page, "body"), " ")).isMarked
	return a
}
