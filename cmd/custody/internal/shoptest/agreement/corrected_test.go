package agreement

import (
	"regexp"
	"strings"
	"testing"
)

// bookCorrection corrects an 8 g ring of 18K gold that was sized down to 7.8 g. The rules allow no amendment by then.
type bookCorrection struct {
	name, command string
	// recorded and right match the old and the new value in every notation, and the weights that follow from them.
	recorded, right *regexp.Regexp
}

var bookCorrections = []bookCorrection{
	{
		name: "lower karat", command: `correct % --set "1.material=gold 14k" --yes`,
		recorded: regexp.MustCompile(`\b(18K|7500?|5\.85|5850000)\b`),
		right:    regexp.MustCompile(`\b(14K|5850?|4\.563?|4563000)\b`),
	},
	{
		name: "undone sizing", command: "undo --bench % --yes",
		recorded: regexp.MustCompile(`\b(7\.80?|7800000|5\.85|5850000)\b`),
		right:    regexp.MustCompile(`\b([68](\.00)? g|[68]000000)\b`),
	},
}

// correctionDuty says what an output owes to a correction.
type correctionDuty int

const (
	givesRight   correctionDuty = iota // it has the right value, and the recorded one only if marked as such
	omitsWrong                         // like givesRight, but it need not have the value at all
	saysSo                             // its figures follow the record, and the output itself has the correction
	warnsPrinter                       // it repeats signed entries, and standard error tells of the correction
)

// correctedOutputs has every output on goods, in the syntax of testdata/shop.txt.
// R-1 is in stock, R-2 is sold, R-3 is on memo with the holder, and R-4 is offered to the holder.
var correctedOutputs = []struct {
	as    string
	duty  correctionDuty
	lines []string
}{
	{"owner", givesRight, []string{
		"list", "list -o json", "find ring", "find ring -o json",
		"list --csv",
		"list --xlsx {out}.xlsx",
		"show R-1", "show R-1 -o json", "show R-2", "show R-2 -o json", "trace R-2",
		"sales", "sales -o json", "sales --csv", "sales --xlsx {out}.xlsx", "purchases", "purchases -o json",
		"origins --no-links", "origins --no-links -o json",
		"origins --no-links --out {out}.csv", "origins --no-links --out {out}.xlsx",
		"stock-take result --csv", "stock-take result --xlsx {out}.xlsx",
		"paper tags R-1 --html {out}.html", "paper labels R-1 --site {site} --html {out}.html",
		"paper certificate R-2 --site {site} --html {out}.html", "paper certificate R-2 --site {site} -o json",
		"shipment print M-1 --out {out}.html", "shipment print I-1 --out {out}.html",
		"shipment print I-1 --packing-list --out {out}.html",
		"shipment show I-1", "shipment show I-1 -o json",
		"api items", "api items/{R-1}", "api items/{R-2}", "api origins",
		"page stock", "page sales", "page purchases", "page item/{R-1}", "page item/{R-2}",
	}},
	{"owner", omitsWrong, []string{
		"inbox", "inbox -o json", "gaps", "gaps -o json", "shipment list -o json",
		`ask "Example Castings" --to sales@example.org --out {out}`,
		"paper transfer R-2", "paper warranty R-2", "paper us-jewelry R-1",
		"api gaps", "api shipments", "page suppliers",
	}},
	{"owner", saysSo, []string{
		"epcis R-1", "epcis R-2 --out {out}.json",
		"report R-1", "report R-1 -o json", "report R-1 --html {out}.html",
		"declare R-1 --out {out}", "lineage R-1 --svg {out}.svg",
		"! screen --stock " + policy, "! screen --stock -o json " + policy,
	}},
	{"owner", warnsPrinter, []string{
		"history R-1", "history R-1 -o json", "lineage R-1", "reconcile",
		"bundle R-1 -o {out}.custody", "bundle R-1 --summary -o {out}.summary",
	}},
	{"holder", givesRight, []string{
		"inbox", "inbox -o json", "list", "list -o json",
		"list --csv",
		"show {R-3}", "show {R-3} -o json", "show {R-4}", "show {R-4} -o json",
		"shipment show I-1", "shipment show I-1 -o json",
		"shipment print M-1 --out {out}.html", "paper tags {R-3} --html {out}.html",
		"page stock", "page item/{R-3}", "page item/{R-4}",
	}},
	{"holder", saysSo, []string{"! screen --incoming " + policy}},
}

// correctedGoods reads every output of shops whose goods all have the same correction, so that the recorded value is
// wrong wherever it appears.
func correctedGoods(t *testing.T, w *world) {
	for _, c := range bookCorrections {
		t.Run(c.name, func(t *testing.T) {
			p := newPlayer(t, map[string]*company{"owner": w.newShop("Example Bench"), "holder": w.newShop("Example Gallery")})
			t.Parallel()
			try(t, "story", func() { c.playStory(p) })
			for _, group := range correctedOutputs {
				p.play("as " + group.as)
				for _, line := range group.lines {
					try(t, line, func() {
						if fault := c.fault(p.output(line), group.duty); fault != "" {
							t.Errorf("%s: %s: %s", group.as, line, fault)
						}
					})
				}
			}
		})
	}
}

func (c bookCorrection) playStory(p *player) {
	const eachRing = "each R-1,R-2,R-3,R-4 "
	for _, line := range []string{
		"as holder",
		"inbox", // lets it receive mail
		"as owner",
		eachRing + `register --stock % --name ring --is "form=piece mass=8g" --bill "gold 18k 8g" ` +
			`--supplier "Example Castings" --acquired bought-from-non-member --yes`,
		eachRing + "transform size % --less 0.2g --yes",
		eachRing + c.command,
		`sell R-2 --to "Customer A" --price 900EUR --yes`,
		"shipment send R-3=900EUR --to {holder} --number M-1 --kind memo --until 14d --yes",
		"shipment send R-4=900EUR --to {holder} --number I-1 --yes",
		"stock-take scan R-1",
		"as holder",
		"shipment accept M-1 --yes",
	} {
		p.play(line)
	}
}

var (
	markedAsRecorded = regexp.MustCompile(`\(recorded: [^)]*\)|was: "\d+"`)
	// entryNumber matches positions in the log, which may happen to equal a fineness.
	entryNumber   = regexp.MustCompile(`(index|size|entry):? \d+`)
	standardError = regexp.MustCompile(`(?s)-- standard error\n.*?(\n-- |$)`)
)

// fault returns what is wrong with the transcript of an output, or "".
func (c bookCorrection) fault(transcript string, duty correctionDuty) string {
	const phrase = "corrects the record"
	if duty == warnsPrinter {
		if !strings.Contains(standardError.FindString(transcript), phrase) {
			return "does not warn of the correction"
		}
		return ""
	}

	// Whoever is sent an output sees no terminal. So files count alone, and standard error never counts.
	output := standardError.ReplaceAllString(transcript, "$1")
	if _, files, ok := strings.Cut(output, "-- file "); ok {
		output = files
	}
	output = entryNumber.ReplaceAllString(output, "")

	if duty == saysSo && !strings.Contains(output, phrase) {
		return "does not tell of the correction"
	}
	if duty != saysSo {
		for line := range strings.Lines(markedAsRecorded.ReplaceAllString(output, "")) {
			if c.recorded.MatchString(line) {
				return "has the recorded value: " + strings.TrimSpace(line)
			}
		}
	}
	if duty != omitsWrong && !c.right.MatchString(output) {
		return "lacks the right value"
	}
	return ""
}
