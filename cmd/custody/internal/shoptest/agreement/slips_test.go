package agreement

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// slip is a mistake in one material, which is either loose goods or the second line of a ring.
type slip struct {
	name     string
	recorded string   // the material as it was typed, or "" if it was forgotten
	fix      []string // values for --set
	// wrong and right match the old and the new value in every notation. Either is "" if there is no such value.
	wrong, right string
}

// The goods are made up.
const (
	rubies   = "material=gem species=ruby nature=natural stage=polished count=37 mass=1.48ct origin=MZ"
	diamond  = "material=diamond stage=polished count=1 mass=0.9ct"
	gold18K  = `18K|\b1\.50? g|\b1500000\b`
	gold14K  = `14K|\b1\.17\b|\b1170000\b`
	grownAny = `lab(oratory)?[-_ ]grown`
	heated   = `heat|"H"|H@2020`
)

var slips = []slip{
	{"lower karat", "gold 18k 2g", []string{"material=gold 14k"}, gold18K, gold14K},
	{"higher karat", "gold 14k 2g", []string{"material=gold 18k"}, gold14K, gold18K},
	{"metal", "silver 925 2g", []string{"material=palladium 950"}, `silver`, `palladium`},
	{"weight", rubies, []string{"weight=1.84ct"}, `\b(1\.48|296000|0\.296)\b`, `\b(1\.84|368000|0\.368)\b`},
	{"count", rubies, []string{"count=73"}, `\b37\b`, `\b73\b`},
	{"species", rubies, []string{"material=spinel"}, `rub(y|ies)`, `spinel`},
	{"not natural", diamond + " nature=natural", []string{"nature=lab-grown"}, `natural`, grownAny},
	{"natural", diamond + " nature=lab-grown", []string{"nature=natural"}, grownAny, ""},
	{"treated", rubies, []string{"treatments=heated"}, "", heated},
	{"not treated", rubies + " treatments=H@2020", []string{"treatments=untreated"}, heated, ""},
	{"origin", rubies, []string{"origin=TZ"}, `Mozambique|\bMZ\b`, `Tanzania|\bTZ\b`},
	{"unknown origin", rubies, []string{"origin="}, `Mozambique|\bMZ\b`, `unknown|not known`},
	{"refiner", "gold 18k 2g origin=recycled refiner=Example_North", []string{"refiner=Example South"}, `Example North`, `Example South`},
	{"forgotten material", "", []string{"material=spinel", "nature=natural", "weight=0.5ct", "count=1"}, "", `spinel`},
	{"surplus material", rubies, []string{"material="}, `rub(y|ies)`, ""},
	{recount, rubies, []string{"count=29"}, `\b37\b`, `\b29\b`},
	{lighterStone, "", []string{"weight=0.61ct"}, `\b(0\.71|142000|0\.142)\b`, `\b(0\.61|122000|0\.122)\b`},
}

// Two slips have goods of their own.
const (
	lighterStone = "stone in a weighed ring" // the ring comes from weighedRing, so its gold is calculated
	recount      = "recount"                 // always of a loose parcel

	weighedRing = "SKU,Name,Metal,Gross Wt (dwt),Stones,Price\n%s,Ring,14K gold,2.1,1 natural diamond 0.71 ct,900 USD\n"
)

func (s slip) needsPiece() bool { return s.recorded == "" || s.fix[0] == "material=" }

// situation is what happens to the owner's goods before the slip is found. Its lines are in the syntax of
// testdata/shop.txt, with % for the stock number. The company that plays the last line makes the fix.
type situation struct {
	name       string
	story      []string
	needsPiece bool
	invoice    string // of a sale whose declaration is read too
	reweighs   bool   // the story leaves a piece whose total weight is calculated
	isAtHand   bool   // whoever makes the fix holds the goods, and they are not set in anything
	isProposed bool   // the partner proposes the fix, and the owner adopts it
	shown      string // the item whose papers are read, if it is not the fixed one
}

var lend = []string{
	"shipment send {%}=900EUR --to {partner} --number M-% --kind memo --until 14d --yes",
	"as partner", "shipment accept M-% --yes",
}

var situations = []situation{
	{name: "untouched", isAtHand: true},
	{name: "sized", reweighs: true, needsPiece: true, story: []string{"transform size % --metal 1 --less 0.2g --yes"}},
	{name: "set in a piece", shown: "P-%", story: []string{
		`transform assemble {%} --add "platinum 950 5g" --stock P-% --name pendant --yes`,
	}},
	{name: "on memo", story: append(lend, "as owner")},
	{name: "back from memo", isAtHand: true, story: append(lend,
		"shipment send {%} --to {owner} --number B-% --kind return --yes", "as owner", "shipment accept B-% --yes",
	)},
	{name: "bought from a member", isAtHand: true, story: []string{
		"shipment send {%}=900EUR --to {partner} --number I-% --yes", "as partner", "shipment accept I-% --yes",
	}},
	{name: "sold to a consumer", invoice: "O-%", story: []string{`sell {%} --to "Customer A" --price 900EUR --invoice O-% --yes`}},
	{name: "sold and repaired", reweighs: true, needsPiece: true, story: []string{
		`sell {%} --to "Customer A" --price 900EUR --yes`,
		"repair {%} --yes", "transform size {%} --metal 1 --less 0.2g --yes", "repair {%} --hand-back --yes",
	}},
	{name: "sold to a non-member", invoice: "O-%", story: []string{
		`send {%} --to "Example Gallery" --non-member --mode sale --price 900EUR --invoice O-% --yes`,
	}},
	soldToMember,
}

// TestEverySlip fixes each slip in each situation, checks that no other value has changed, and
// undoes the fix.
func TestEverySlip(t *testing.T) {
	suitetest.NeedLong(t)
	selected := suitetest.Slice(t, slipSlices, slipCases())
	for name, confidential := range map[string]bool{"confidential": true, "open": false} {
		t.Run(name, func(t *testing.T) {
			w := newWorldOf(t, confidential)
			for column, situation := range situations {
				cases := slices.DeleteFunc(slices.Clone(selected), func(c slipCase) bool {
					return c.confidential != confidential || c.column != column
				})
				if len(cases) > 0 {
					t.Run(situation.name, func(t *testing.T) { checkSlips(t, w, cases) })
				}
			}
		})
	}
}

// slipSlices is one less than the number of slips, so that a slice has nearly every slip and every situation.
const slipSlices = 16

// slipCase is one slip in one situation, on one kind of ledger.
type slipCase struct {
	confidential bool
	row, column  int // indexes of slips and of situations
}

func slipCases() (all []slipCase) {
	for _, confidential := range []bool{true, false} {
		for column, situation := range situations {
			for row, slip := range slips {
				if slip.name != recount || !situation.needsPiece {
					all = append(all, slipCase{confidential, row, column})
				}
			}
		}
	}
	return all
}

// checkSlips plays cases between two new shops.
func checkSlips(t *testing.T, w *world, cases []slipCase) {
	p := newPlayer(t, map[string]*company{"owner": w.newShop("Example Bench"), "partner": w.newShop("Example Partner")})
	p.play("inbox") // lets it receive mail
	p.play("as partner")
	p.play("inbox")
	for _, at := range cases {
		slip, situation := slips[at.row], situations[at.column]
		c := &cell{player: p, slip: slip, situation: situation, stock: fmt.Sprintf("S-%c", 'A'+at.row)}
		c.isPiece = slip.needsPiece() || situation.needsPiece || (at.row+at.column/2)%2 == 0 && slip.name != recount
		t.Run(slip.name, func(t *testing.T) { try(t, "story", func() { c.check(t) }) })
	}
}

// cell is one slip in one situation.
type cell struct {
	*player
	slip      slip
	situation situation
	stock     string
	isPiece   bool
	link      string // printed before the fix
}

func (c *cell) step(line string) string { return c.output(strings.ReplaceAll(line, "%", c.stock)) }

func (c *cell) check(t *testing.T) {
	c.register()
	for _, line := range c.situation.story {
		c.step(line)
	}
	c.link = decode[struct{ Link string }](c.json("share-link", c.shown(), c.siteFlag())).Link
	before := c.readOutputs()

	fix := c.fixCommand()
	if c.situation.isProposed {
		fix = c.propose()
	}
	valuesBefore := c.values()
	result := c.step(fix + " -o json")
	c.checkOnlyFixedValuesChanged(t, valuesBefore, c.values())
	after := c.readOutputs()
	after["EPCIS"] = c.lastEPCISEvent()
	if strings.Contains(after["API"], `rank: "warning"`) && !strings.Contains(result, string(registry.LastingWarning)) {
		t.Errorf("the fix did not announce its warning:\n%s", after["API"])
	}
	for name, output := range after {
		if fault := c.slip.fault(name, before[name], output); fault != "" {
			t.Errorf("after the fix, %s %s", name, fault)
		}
	}
	c.audit()

	if c.slip.name == recount && c.situation.isAtHand {
		if strings.Contains(after["API"], `rank: "warning"`) || strings.Contains(result, string(registry.DocumentsLapse)) {
			t.Errorf("the recount left a warning:\n%s\n%s", result, after["API"])
		}
		return // a recount has no undo
	}
	c.step("undo --fix {%} --yes")
	if c.situation.isProposed {
		c.withdraw(t)
	}
	for name, output := range c.readOutputs() {
		if was, now := withoutScreening(before[name]), withoutScreening(output); was != now {
			t.Errorf("after the undo, %s differs:\n%s", name, diff.Diff("before", []byte(was), "after", []byte(now)))
		}
	}
	c.audit()
}

func (c *cell) register() {
	c.step("as owner")
	if c.slip.name == lighterStone {
		c.step("import " + c.file(".csv", fmt.Sprintf(weighedRing, c.stock)) + " --yes")
		return
	}
	goods := fmt.Sprintf("--is %q", c.slip.recorded)
	if c.isPiece {
		goods = `--name ring --is form=piece --bill "platinum 950 8g"`
		if c.slip.recorded != "" {
			goods += fmt.Sprintf(" --bill %q", c.slip.recorded)
		}
	}
	c.step("register --stock % --acquired stock-before-joining --yes " + goods)
}

func (c *cell) fixCommand() string {
	command := "correct {%} --yes"
	for _, value := range c.slip.fix {
		command += fmt.Sprintf(" --set %q", c.prefix()+value)
	}
	return command
}

// prefix returns the start of the names of the values that the slip is in.
func (c *cell) prefix() string {
	if c.isPiece {
		return "2."
	}
	return ""
}

// shown returns the id of the item whose papers are read.
func (c *cell) shown() string {
	return c.expand("{"+strings.ReplaceAll(cmp.Or(c.situation.shown, "%"), "%", c.stock)+"}", "")
}

// readOutputs returns what each output says of the goods today, by the output's name.
func (c *cell) readOutputs() map[string]string {
	id := c.shown()
	response := must(http.Get(c.link + ".summary?version=2"))
	defer response.Body.Close()
	linked := c.file(".summary", string(must(io.ReadAll(response.Body))))

	outputs := map[string]string{
		"list":        c.normalize(linesWith(id, c.types("list", "--ids"))),
		"certificate": c.step("paper certificate " + id + " --site {site} --html {out}.html"),
		"declaration": c.step("declare " + id + " --out {out}"),
		"link":        c.step("verify " + linked),
		"API":         c.step("api items/" + id),
	}
	if c.situation.invoice != "" {
		outputs["declaration of the sale"] = c.step("declare --sale " + c.situation.invoice + " --out {out}")
	}
	for name, output := range outputs {
		outputs[name] = logPosition.ReplaceAllString(output, "")
	}
	return outputs
}

// lastEPCISEvent returns the event of an export that has today's values. The auditor exports, since a confidential
// ledger keeps the history of bought goods from their buyer.
func (c *cell) lastEPCISEvent() string {
	type document struct {
		EPCISBody struct{ EventList []json.RawMessage }
	}
	events := decode[document](c.auditor.types("epcis", c.shown())).EPCISBody.EventList
	return logPosition.ReplaceAllString(c.normalize(string(events[len(events)-1])), "")
}

// audit has the auditor work out the summary from the full history. The check fails unless that summary is the
// declared one.
func (c *cell) audit() {
	declaration, history := c.path(""), c.path("")
	c.types("declare", c.shown(), "--out", declaration)
	if !c.confidential { // the declaration itself has the history
		c.auditor.types("verify", declaration)
		return
	}
	c.auditor.types("bundle", "--declaration", declaration, "-o", history)
	c.types("verify", declaration, "--history", history)
}

func linesWith(part, text string) (found string) {
	for line := range strings.Lines(text) {
		if strings.Contains(line, part) {
			found += line
		}
	}
	return found
}

var (
	logPosition = regexp.MustCompile(`(?i)(index|size|entry):? \d+|\d+ entries`)
	// tellsHistory matches what gives an earlier value as such.
	tellsHistory = regexp.MustCompile(`(?i)(amended the record|the (record|description) was (changed|corrected))[^|\n]*|` +
		`(origin|the description)( of the [\w -]+)? was corrected[^|\n]*|a \w+ removed from the record had been listed as from \w+|` +
		`also names \w+|\{field: [^}]*\}|(was|other_countries): .*`)
	// listedCells matches the private notes in which an import keeps its row as it was.
	listedCells = regexp.MustCompile(`details: \{[^}]*\}`)
	// A declaration lists every country and name that was ever stated, for screening: in a field, and in the column
	// before that of the evidence.
	alsoNamed = regexp.MustCompile(`also_named: .*\n *|[^|\n]*(\| (stated|unknown) \|[^|]*\| \[)`)
)

func withoutScreening(output string) string { return alsoNamed.ReplaceAllString(output, "$1") }

// fault returns what is wrong with an output after the fix, or "".
func (s slip) fault(name, before, after string) string {
	matches := func(pattern, text string) bool {
		return pattern != "" && regexp.MustCompile("(?i)"+pattern).MatchString(text)
	}
	after = tellsHistory.ReplaceAllString(withoutScreening(after), "")
	after = listedCells.ReplaceAllString(after, "")
	var stale string
	for line := range strings.Lines(after) {
		if matches(s.wrong, line) {
			stale += line
		}
	}
	if stale != "" {
		return "has the wrong value:\n" + stale
	}
	hasRoom := name != "list" || matches(s.wrong, before)
	if hasRoom && s.right != "" && !matches(s.right, after) {
		return "lacks the right value"
	}
	return ""
}
