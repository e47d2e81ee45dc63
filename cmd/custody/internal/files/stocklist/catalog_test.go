package stocklist

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestCatalogs scores the reading of public catalogs, which are not in the repository, against their labels. It counts the
// decisions that make nine rows in ten right, as the page asks for them: the questions that must be answered, one
// confirmation of each list's proposals, and edited rows.
func TestCatalogs(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	dir := cmp.Or(os.Getenv("CUSTODY_CATALOG_DIR"), "../../../../../../shared/data")
	if _, err := os.Stat(dir); err != nil {
		t.Skip("set CUSTODY_CATALOG_DIR to the folder with the catalogs")
	}
	labels, err := os.ReadFile(cmp.Or(os.Getenv("CUSTODY_CATALOG_LABELS"), "testdata/catalog-labels.txt"))
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]map[string]*readout.Row{}
	count := map[string]int{}
	for line := range strings.Lines(string(labels)) {
		if line[0] == '#' {
			continue
		}
		label := strings.Fields(line)
		if files[label[0]] == nil {
			files[label[0]] = readCatalog(t, filepath.Join(dir, label[0]), count)
		}
		count["rows"]++
		row := files[label[0]][label[1]]
		if row == nil {
			count["refused"]++
			t.Log("refused", label)
			continue
		}
		verdict := judge(row, label[2:])
		count[verdict]++
		if row.Materials.Sure() {
			count[verdict+" and sure"]++
		}
		t.Log(verdict, label, format.Bill(row.Register), row.Register.Mass, row.Materials.Doubts)
	}
	rows := count["rows"]
	count["edits"] = max((9*rows+9)/10-count["right"], 0)
	count["decisions"] = count["questions"] + count["confirmations"] + count["edits"]
	t.Log(count)
	if count["wrong"]*100 > 2*rows || count["wrong and sure"] > 0 || count["right"]*100 < 60*rows || count["right and sure"]*100 < 40*rows {
		t.Error("want at most 2% wrong and none of them sure, 60% right, and 40% right and sure")
	}
	if count["decisions"]*100 > 25*rows {
		t.Error("want at most 25 decisions for 100 rows")
	}
}

// readCatalog returns the rows by line, and counts the decisions. Its answers add nothing about materials.
// The business's currency is the dollar.
func readCatalog(t *testing.T, path string, count map[string]int) map[string]*readout.Row {
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	usual := dialog.Answers{dialog.KeyNature: "natural", dialog.KeyCurrency: "USD", dialog.KeyWeighs: "shipping", dialog.KeyQuantity: "each", dialog.KeyMetalUnit: "g"}
	answers := dialog.Answers{dialog.KeyConfirm: "all"}
	file, err := Open(path, content, answers)
	if err != nil {
		t.Fatal(err)
	}
	file.InDollars = func() bool { return true }
	for {
		list, err := file.Read(answers)
		if err != nil {
			t.Fatal(err)
		}
		before := len(answers)
		for _, q := range list.Preview.Questions {
			at := slices.IndexFunc(q.Choices, func(choice string) bool { return choice == "note" || choice == "own" || choice == "total" })
			if answer := usual[q.Key]; answer != "" {
				answers[q.Key] = answer
			} else if at >= 0 {
				answers[q.Key] = q.Choices[at]
			}
			if len(answers) > before {
				t.Log("answered:", filepath.Base(path), q.Text)
				count["questions"]++
				break
			}
		}
		if len(answers) > before {
			continue
		}
		for _, q := range list.Preview.Questions {
			t.Log("unanswered:", q.Text)
		}
		count["confirmations"] += min(len(list.Preview.Proposals), 1)
		count["groups that a terminal asks about"] += len(list.Preview.Proposals)
		count["optional questions"] += len(list.Preview.Causes)
		rows := map[string]*readout.Row{}
		for row := range list.Rows() {
			rows[fmt.Sprint(row.Line)] = row
		}
		return rows
	}
}

// judge returns "wrong" for a false material or value, or a complete bill that lacks a part; else "right" if
// the bill has all that the label has, and "incomplete" if not.
func judge(row *readout.Row, label []string) string {
	got := labelOf(row)
	verdict := "right"
	gross := ""
	if at := slices.IndexFunc(label, func(entry string) bool { return entry[0] <= '9' && entry[0] >= '0' }); at >= 0 {
		gross, label = label[at], slices.Delete(slices.Clone(label), at, at+1)
		verdict = "incomplete"
	}
	if g := row.Register; g.Form == terms.Finished && g.Mass != nil && g.Mass.Basis != terms.Calculated {
		if verdict = "right"; gross != vocabulary.Decimal(g.Mass.Micrograms/uint64(max(g.Count, 1)), custodyv1.Unit_UNIT_GRAM)+"g" {
			return "wrong"
		}
	}
	for _, entry := range label {
		want := strings.Split(strings.TrimPrefix(entry, "?"), "/")
		facts, found := got[want[0]]
		delete(got, want[0])
		if !found && entry[0] != '?' && !row.Register.BillIncomplete {
			return "wrong"
		}
		if !found {
			if entry[0] != '?' && entry != "+" {
				verdict = "incomplete"
			}
			continue
		}
		for _, fact := range facts {
			if fact != "natural" && fact != "unknown" && !slices.Contains(want, fact) && !slices.Contains(want, "?"+fact) {
				return "wrong"
			}
		}
		for _, fact := range want[1:] {
			switch {
			case fact[0] == '?' || slices.Contains(facts, fact):
			case fact == "plated", !terms.HasDigit(fact) && slices.Contains(facts, "natural"):
				return "wrong"
			default:
				verdict = "incomplete"
			}
		}
	}
	if len(got) > 0 {
		return "wrong"
	}
	return verdict
}

// labelOf returns the facts of one piece by material, in the words of the labels.
func labelOf(row *readout.Row) map[string][]string {
	facts := map[string][]string{}
	stones := map[string][]*custodyv1.BillLine{}
	lines := row.Register.Bill
	if row.Register.Form != terms.Finished {
		lines = []*custodyv1.BillLine{typedgoods.AsLine(row.Register)}
	}
	for _, l := range lines {
		one := &custodyv1.ItemRegister{Bill: []*custodyv1.BillLine{l}}
		name := strings.Fields(format.Materials(one)[0])[0]
		if l.Material == terms.Pearl || l.Material == terms.Gem && name == "other" {
			name = words.Of(l.Material)
		}
		var own []string
		switch text := strings.Fields(strings.ReplaceAll(format.Bill(one), ",", "")); {
		case l.Material != terms.Metal:
			stones[name] = append(stones[name], l)
			own = []string{cmp.Or(words.Of(l.Nature), "unknown")}
		case strings.Contains(row.Plating, name):
			own = []string{"plated"}
		case terms.HasDigit(text[1]) && text[2] != "g":
			own = text[1:2]
		}
		facts[name] = append(facts[name], own...)
	}
	pieces := max(row.Register.Count, 1)
	for name, lines := range stones {
		if mass := typedgoods.BillMass(lines); mass != nil {
			facts[name] = append(facts[name], vocabulary.Decimal(mass.Micrograms/uint64(pieces), custodyv1.Unit_UNIT_CARAT)+"ct")
		}
		var count uint32
		for _, l := range lines {
			count += max(l.Count, 1)
		}
		if !slices.ContainsFunc(lines, func(l *custodyv1.BillLine) bool { return l.Form == terms.Bulk }) {
			facts[name] = append(facts[name], fmt.Sprint("x", count/pieces))
		}
	}
	return facts
}
