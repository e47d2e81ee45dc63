package ledgertest_test

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
)

// This file writes the script of stops.jsonl: each event of spec/rules.md's table of needs, in each state of its table of
// stops. The expected outcomes come from those two tables.

const stopsHead = `let goods material:DIAMOND stage:POLISHED nature:NATURAL form:BULK
let bulk %goods mass(1000) origin{micrograms:1000 kind:UNKNOWN}
let stock acquisition:STOCK_BEFORE_JOINING
let offer item:@x expires_at_ms:+1d
let accept item:@x offer:$o from:$owner
let member scopes:127 country:"US" role:DEALER
## Parties
Owner. | a owner owner0 | party_admit{key:$owner.key recovery_key:$owner0.key %member}
Holder. | a holder holder0 | party_admit{key:$holder.key recovery_key:$holder0.key %member}
Buyer. | a buyer buyer0 | party_admit{key:$buyer.key recovery_key:$buyer0.key %member}`

// stopEvent is a step on the item x. It needs the step before it, and those that that one needs.
type stopEvent struct{ before, step string }

var stopEvents = map[string]stopEvent{
	"bulk":     {"", "owner | x = item_register{%bulk %stock}"},
	"a piece":  {"", "owner | x = item_register{form:PIECE %stock bill{%goods}}"},
	"assembly": {"bulk", "owner | piece = transform{process:ASSEMBLE inputs:@x additions{%goods} outputs{form:PIECE}}"},

	"offer that lends":       {"bulk", "owner | o = offer{%offer to:$holder mode:SERVICE until_ms:+1d}"},
	"offer of a sale":        {"bulk", "owner | o = offer{%offer to:$buyer mode:SALE}"},
	"offer of memo to sale":  {"accept of what is lent", "owner | o = offer{%offer to:$holder mode:MEMO_TO_SALE}"},
	"offer of title":         {"accept of what is lent", "owner | o = offer{%offer to:$buyer mode:TITLE}"},
	"offer of a return":      {"accept of what is lent", "holder | o = offer{%offer to:$owner mode:RETURN}"},
	"offer of a part":        {"bulk", "owner | o = offer{%offer to:$holder mode:CARRIER part{micrograms:500}}"},
	"accept of what is lent": {"offer that lends", "holder | accept{%accept}"},
	"accept of a sale":       {"offer of a sale", "buyer | accept{%accept}"},
	"accept of memo to sale": {"offer of memo to sale", "holder | accept{%accept}"},
	"accept of title":        {"offer of title", "buyer | accept{%accept}"},
	"accept of a return":     {"offer of a return", "owner | accept{item:@x offer:$o from:$holder}"},
	"accept of a part":       {"offer that lends", "holder | rest = accept{%accept received{micrograms:500}}"},
	"decline":                {"offer of a sale", "buyer | decline{item:@x offer:$o reason:NOT_WANTED}"},
	"withdraw":               {"offer of a sale", "owner | withdraw{item:@x offer:$o}"},

	"release that lends": {"bulk", `owner | commitments{field:COUNTERPARTY hash:$name.hash} release{item:@x reason:LOAN country:"US"}`},
	"release that sells": {"bulk", `owner | release{item:@x reason:CONSUMER country:"US"}`},
	"share":              {"bulk", "owner buyer | share{item:@x owners{party:$owner parts:1} owners{party:$buyer parts:1}}"},
	"reclaim":            {"accept of what is lent", "owner a | reclaim{item:@x from:$holder association:$a}"},
	"reenter":            {"release that sells", "owner | reenter{item:@x identity:STATED}"},
	"voided release":     {"release that sells", "owner | reenter{item:@x identity:STATED never_left:true}"},
	"repair taken in":    {"release that sells", "owner | repair{item:@x}"},
	"repair handed back": {"repair taken in", "owner | repair{item:@x hand_back:true}"},

	"item_void":               {"bulk", "owner | item_void{item:@x reason:MISTAKE}"},
	"transform":               {"bulk", `owner | transform{process:TREAT inputs:@x treatments{list:2020 codes:"H"}}`},
	"reweigh":                 {"bulk", "owner | reweigh{item:@x mass(1000)}"},
	"correct":                 {"bulk", `owner | correct{item:@x reason:INCORRECT_DATA processed_in:"IN"}`},
	"amend":                   {"bulk", "owner | amend{item:@x goods{%bulk}}"},
	"specify":                 {"a piece", "owner | specify{item:@x mass(1000)}"},
	"downgrade":               {"bulk", "owner | downgrade{item:@x nature:IMITATION}"},
	"downgrade by the seller": {"repair taken in", "owner | downgrade{item:@x nature:IMITATION}"},
	"border_cross":            {"bulk", `owner | border_cross{item:@x from:"US" to:"CA"}`},
	"other incident":          {"bulk", "owner | incident{item:@x kind:DAMAGED}"},
	"incident of destruction": {"bulk", "owner | incident{item:@x kind:DESTROYED}"},
}

// stopStates has the step that brings x into each state.
var stopStates = map[string]string{
	"set in a piece": stopEvents["assembly"].step,
	"stolen":         "owner | incident{item:@x kind:STOLEN}",
	"lost":           "owner | incident{item:@x kind:LOST}",
	"held":           "a b | hold{item:$x authority:COURT order_sha256:$order.hash second:$b}",
	"disputed":       "a | dispute{item:$x ground:TITLE}",
}

// specTable returns the header and the rows of the table in spec/rules.md that begins so.
func specTable(t *testing.T, begin string) (header []string, rows [][]string) {
	_, rest, found := strings.Cut(string(must(os.ReadFile("../spec/rules.md"))), "\n"+begin)
	if !found {
		t.Fatalf("spec/rules.md has no table %q", begin)
	}
	table, _, _ := strings.Cut(begin+rest, "\n\n")
	for line := range strings.Lines(table) {
		cells := strings.Split(line, "|")
		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
		}
		rows = append(rows, cells[1:len(cells)-1])
	}
	return rows[0], rows[2:]
}

// stopCell is an event and the outcome that a state gives it.
type stopCell struct{ event, reason string }

func stopsScript(t *testing.T) string {
	columns, states := specTable(t, "| state | moves custody |")
	_, needs := specTable(t, "| needs | events |")
	for _, column := range columns[1:] {
		if !slices.ContainsFunc(needs, func(row []string) bool { return row[0] == column }) {
			t.Errorf("no event has only the need %q", column)
		}
	}
	lines := []string{stopsHead}
	for _, row := range states {
		state, reason, _ := strings.Cut(strings.TrimSuffix(row[0], "`)"), " (`")
		var cells []stopCell
		for _, need := range needs {
			var cell stopCell
			for i, column := range columns {
				if row[i] == "stops" && strings.Contains(need[0], column) {
					cell.reason = reason
				}
			}
			for _, cell.event = range strings.Split(need[1], ", ") {
				if stopEvents[cell.event].step == "" || stopStates[state] == "" {
					t.Fatalf("no vector has %q on an item that is %s", cell.event, state)
				}
				cells = append(cells, cell)
			}
		}
		lines = append(lines, stopLines(state, cells)...)
		if state == "held" || state == "disputed" { // nothing else can befall a set item
			lines = append(append(lines, stopSetup("assembly")...), "The part is "+state+". | "+stopStates[state],
				"It is taken out. | owner | transform{process:REWORK inputs:@piece removed:@x} | "+reason,
				"It is downgraded. | owner | downgrade{item:@piece part:@x nature:IMITATION} | "+reason)
		}
	}
	return strings.Join(lines, "\n")
}

func stopSetup(event string) []string {
	if event == "" {
		return nil
	}
	return append(stopSetup(stopEvents[event].before), "Setup: "+event+". | "+stopEvents[event].step)
}

// stopLines tries all events in one state. Refusals change nothing, so they come first and share their item.
func stopLines(state string, cells []stopCell) []string {
	slices.SortStableFunc(cells, func(a, b stopCell) int {
		return cmp.Or(cmp.Compare(stopEvents[a.event].before, stopEvents[b.event].before), cmp.Compare(b.reason, a.reason))
	})
	lines := []string{"## " + state}
	ready := ""
	for _, cell := range cells {
		event := stopEvents[cell.event]
		enter, unreachable := enterState(state, event.before)
		if ready != event.before {
			lines = append(append(lines, stopSetup(event.before)...), fmt.Sprintf("It is %s. | %s | %s", state, enter, unreachable))
			ready = event.before
		}
		switch {
		case unreachable != "":
			continue
		case cell.reason == "":
			ready = ""
		case cell.event == "item_void" && state == "set in a piece": // setting is work, which is checked first
			cell.reason = string(ledger.AlreadyOffered)
		}
		if cell.event == "reclaim" {
			lines = append(lines, "wait +1d+1")
		}
		lines = append(lines, cell.event+". | "+event.step+" | "+cell.reason)
	}
	return lines
}

// enterState returns the step into a state after an event, and the reason if the rules refuse it.
// Goods that are on offer or outside cannot be set, so that refusal stands in for the cell.
func enterState(state, after string) (step string, reason ledger.Reason) {
	step = stopStates[state]
	if state != "set in a piece" {
		return step, ""
	}
	if after == "accept of what is lent" || stopEvents[after].before == "accept of what is lent" {
		step = strings.Replace(step, "owner", "holder", 1)
	}
	kind, _, _ := strings.Cut(after, " ")
	return step, map[string]ledger.Reason{"offer": ledger.OfferOpen, "release": ledger.ItemOutside}[kind]
}

// Without the state, each event is recorded: the state is the only fault of the vectors.
func TestStoppedEventsAreValid(t *testing.T) {
	t.Parallel()
	lines := []string{stopsHead}
	for _, event := range slices.Sorted(maps.Keys(stopEvents)) {
		lines = append(lines, stopSetup(event)...)
		if event == "reclaim" {
			lines = slices.Insert(lines, len(lines)-1, "wait +1d+1")
		}
	}
	runScript(t, strings.Join(lines, "\n"), ledgertest.New(t, 3, ledgertest.OnVersion4))
}
