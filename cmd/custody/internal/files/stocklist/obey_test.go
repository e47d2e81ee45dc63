package stocklist

import (
	"bytes"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
)

// All lists in this file are made up.

// mustReadMapped is readMapped for a list that must be readable.
func mustReadMapped(t *testing.T, list string, changes ...string) *List {
	t.Helper()
	l, err := readMapped(list, changes...)
	if err != nil {
		t.Fatalf("%.200q: %v", list, err)
	}
	return l
}

func TestGuessesYieldToWhatWasConfirmed(t *testing.T) {
	t.Parallel()
	const (
		center    = "SKU,Gem Wt,Details\nP,"
		asCenter  = "rows=pieces;column.2=carat;group.2=center"
		byDefault = asCenter + ";group-stone.center=sapphire"
		open      = "; other parts unknown"
	)
	for _, c := range [][3]string{
		// The center weight goes to the stone that has it in the text, and a default kind adds no stone.
		{center + `2.10,"Brooch, oval sapphire (lot K-77) 2.10 cts. Diamonds, round, 0.45 cts. Platinum"`, asCenter,
			"P piece: platinum ?; natural sapphire 2.10 ct; natural diamond ?" + open + " #unclear-amount"},
		{center + `0.95,"Pendant, 3 oval rubies, 0.95 cts. 8 diamonds. 14K gold"`, byDefault, "natural ruby 0.95 ct"},
		{center + "3.20,Bangle in platinum with tourmaline and diamonds", byDefault,
			"P piece: platinum ?; natural tourmaline ?; natural diamond ? #unclear-amount"},
		{center + "3.20,Platinum ring", byDefault, "P piece: platinum ?; 1 natural sapphire 3.20 ct"},

		// A center stone is one stone, unless the row speaks of more.
		{"SKU,Name,Metal,Center Stone,Center Ct\nR,Solitaire ring,14K,Diamond,0.61", "", "R piece: gold 585 ?; 1 natural diamond 0.61 ct"},
		{"SKU,Name,Metal,Center Stone,Center Ct\nR,Stud earrings,14K,Diamond,0.61", "", "R piece: gold 585 ?; natural diamond 0.61 ct"},
		{"SKU,Name,Metal,Center Stone,Center Ct\nR,Ring,14K,Rubies,0.61", "", "R piece: gold 585 ?; natural ruby 0.61 ct"},

		// The stated metal holds unless the row names another.
		{"SKU,Name\nM,Rhodium plated heart locket with garnet", "unnamed-metal=sterling silver", "M piece: silver 925 ?; natural garnet ?"},
		{"SKU,Name\nM,Heart locket with garnet PVX", "unnamed-metal=sterling silver", "M piece: silver 925 ?; natural garnet ?" + open},
		{"SKU,Name\nM,Plated locket with garnet", "unnamed-metal=14K gold", "M piece: natural garnet ?" + open},

		// A material from a style's name is doubtful, also where columns settle the rest or the word has an answer.
		{"SKU,Name,Metal\nN,Amber Sunset band with aquamarine,14K gold", "word:sunset=none", "#style-name"},
		{"SKU,Name,Metal\nN,Hoops with a wooden texture,18K gold", "", "#style-name"},

		// A piece has one row.
		{"Style,Metal,Stone Wt,Charge\nB-1,18K,0.20,casting\nsize 7,,0.36,polishing", "rows=pieces;species=diamond", "#lacks-usual-metal"},
		{"Style,Name,Metal,Gross Wt (g),Charge\nB-1,Ring,18K,3,casting\n,,,2,polishing", "rows=pieces", "bad:3:0"},

		// Ordinary abbreviations need no answer.
		{"SKU,Name,Metal,Stone\nR,Saph ring,14K,Saph\nS,Ring,14K,Aqua\nT,Ring,14K,Turq", "",
			"R piece: gold 585 ?; natural sapphire ? | S piece: gold 585 ?; natural aquamarine ? | T piece: gold 585 ?; natural turquoise ?"},
		{"SKU,Name,Metal\nR,Aqua enamel ring,14K", "", "R piece: gold 585 ?; other material ?"},
	} {
		l := mustReadMapped(t, c[0], strings.FieldsFunc(c[1], func(r rune) bool { return r == ';' })...)
		if got := outcomeOf(l); !strings.Contains(got, c[2]) {
			t.Errorf("%q\n got  %s\n want %s", c[0], got, c[2])
		}
	}
}

func TestOneAnswerKeepsAColumnOfFacts(t *testing.T) {
	t.Parallel()
	const withSides = "SKU,Name,Metal,Center Stone,Side Stones,Origin\nA,Ring,14K,Sapphire,Diamond,Australia\nB,Ring,14K,Ruby,Diamond,Tanzania"
	for _, c := range []struct{ list, answer, want string }{
		{withSides, dialog.OriginOfOne, "ruby ?, mined in Tanzania; natural diamond ?"},
		{withSides, dialog.OriginOfAll, "ruby ?, mined in Tanzania; natural diamond ?, mined in Tanzania"},
		{withSides, dialog.OriginPrivate, "ruby ?; natural diamond ?"},
		{"SKU,Name,Metal,Stone,Origin\nA,Ring,14K,Cultured pearl,Japan\nB,Pendant,14K,Cultured pearl,China", dialog.OriginHolds, "farmed in China"},
		{"SKU,Carat,Color,Nature,Origin\nA,1,G,lab grown,India\nB,2,G,lab grown,China", dialog.OriginHolds, "diamond G IN G CN"},
		{"SKU,Carat,Color,Origin\nA,1,G,Madagascar\nB,2,G,Kenya", dialog.OriginHolds, "diamond G MG G KE"},
		{"SKU,Stone,Carat,Notes\nA,Sapphire,1,H\nB,Ruby,2,\"H, chipped\"", "heated", "ruby H H"},
		{"SKU,Name,Metal,Stone,Notes\nA,Ring,14K,Sapphire,H\nB,Ring,14K,Ruby,H", "heated", "ruby ?, heated"},
		{"SKU,Stone,Carat,Notes\nA,Sapphire,1,H\nB,Ruby,2,H", "none", "natural ruby"},
	} {
		// The list has one question for both rows, and neither row is sure without its answer.
		l := mustReadMapped(t, c.list, "origin-is=mined")
		asked := slices.DeleteFunc(l.Preview.Causes, func(q *readout.Cause) bool { return !strings.Contains(q.Key, " under ") })
		if len(asked) != 1 || asked[0].Lines != 2 || l.Tally.Doubtful+l.Preview.BadCount != 2 {
			t.Errorf("%q has %d questions, and is read as %s", c.list, len(asked), factsOf(l))
			continue
		}
		l = mustReadMapped(t, c.list, "origin-is=mined", asked[0].Key+"="+c.answer)
		if got := factsOf(l); !strings.Contains(got, c.want) || strings.Contains(got, "#unused") || l.Preview.BadCount > 0 {
			t.Errorf("%q with %s\n got  %s\n want %s", c.list, c.answer, got, c.want)
		}
	}
}

func TestTypedAnswerReplacesTheWholeProposal(t *testing.T) {
	t.Parallel()
	for list, want := range map[string]string{
		"SKU,Name\nN,Amethyst ring with gold leaf":       "N piece: natural amethyst ?; other parts unknown",
		"SKU,Name,Metal\nN,Amethyst and ruby ring,14K\n": "N piece: gold 585 ?; natural amethyst ?",
	} {
		l, _ := readRows(t, list)
		if l, _ = readRows(t, list, l.Preview.Proposals[0].Key+"=amethyst"); goodsOf(l) != want {
			t.Errorf("%q: got %s, want %s", list, goodsOf(l), want)
		}
	}
}

func TestAnEditChoosesWhatTheRowIs(t *testing.T) {
	t.Parallel()
	for _, rows := range []dialog.RowKind{dialog.Mixed, dialog.Pieces, dialog.Stones} {
		l := mustReadMapped(t, "SKU,Title\nL-1,Teal Sapphire 1.25 ct\nL-2,Glass-clear Topaz 2.10 ct\nL-3,Citrine Lot 50 ct size 0.50-1.00 ct",
			dialog.KeyRows+"="+string(rows))
		if len(l.Entries) != 3 {
			t.Fatalf("%s: %d of 3 rows can be edited", rows, len(l.Entries))
		}
		for _, e := range l.Entries {
			for _, kind := range []dialog.RowKind{dialog.Pieces, dialog.Stones, dialog.Parcels} {
				if got := e.With(dialog.WithKind(kind, "citrine 50 ct")); got.Kind != kind || !strings.Contains(got.ShortBill, "50") {
					t.Errorf("%s, %s as %s: got %s %q, %s", rows, e.Stock, kind, got.Kind, got.ShortBill, got.Problem)
				}
			}
			for _, impossible := range []string{dialog.WithKind(dialog.Stones, "3 citrine 5 ct"), dialog.WithKind(dialog.Parcels, "14K gold; citrine 5 ct"), dialog.WithKind(dialog.Stones, "citrine")} {
				if e.With(impossible).Problem == "" {
					t.Errorf("%s, %s: %q is accepted", rows, e.Stock, impossible)
				}
			}
		}
	}
}

func FuzzTypedKind(f *testing.F) {
	f.Add("as a parcel; 12 rubies 3 ct")
	f.Add("AS ONE  STONE;ruby 1 ct; as a piece")
	l, err := readMapped("SKU,Name,Qty\nA,Ruby 2 ct,1\nB,14K ruby ring,2")
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, text string) {
		kind, _ := dialog.CutKind(text)
		for _, e := range l.Entries {
			if got := e.With(text); kind != "" && got.Problem == "" && got.Kind != kind {
				t.Errorf("%q makes a row of %s", text, got.Kind)
			}
		}
	})
}

func TestMappingFollowsItsHeaders(t *testing.T) {
	t.Parallel()
	const want = "A-2 piece 3.110348: gold 585 3.110348 g"
	first, err := readMapped("Tag,Item,Metal,Wt,Stones\nA-1,Band,14K,3.0,none", "column.4=gross-weight", "unit.4=dwt")
	if err != nil {
		t.Fatal(err)
	}
	readNext := func(list string, answers dialog.Answers) (*List, error) {
		file, err := Open("next.csv", []byte(list), answers)
		if err != nil {
			t.Fatal(err)
		}
		return file.Read(answers)
	}
	for _, list := range []string{
		"Wt,Tag,Item,Stones,Metal\n2,A-2,Band,none,14K", "Tag,Item,Metal,Wt,Stones,\nA-2,Band,14K,2,none,", "TAG,Metal,Wt,Item\nA-2,14K,2,Band",
	} {
		if l, err := readNext(list, first.answers); err != nil || outcomeOf(l) != want {
			t.Errorf("%q: %v", list, err)
		}
	}

	// Only the new column is asked about.
	const added = "Tag,Shelf,Item,Metal,Wt,Stones\nA-2,7,Band,14K,2,none"
	if l, err := readNext(added, first.answers); err != nil || outcomeOf(l) != "asks:column:shelf" {
		t.Errorf("with a new column: %v", err)
	}
	answered := maps.Clone(first.answers)
	answered[dialog.ColumnKey("Shelf")] = "note"
	if l, err := readNext(added, answered); err != nil || outcomeOf(l) != want {
		t.Errorf("with its answer: %v", err)
	}

	// A mapping of release 0.6.0 has no headers to follow, and holds for its own.
	old := maps.Clone(first.answers)
	maps.DeleteFunc(old, func(key, _ string) bool { return strings.HasPrefix(key, dialog.HeaderPrefix) })
	if l, err := readNext("Tag,Item,Metal,Wt,Stones\nA-2,Band,14K,2,none", old); err != nil || outcomeOf(l) != want {
		t.Errorf("an old mapping: %v", err)
	}
	for list, answers := range map[string]dialog.Answers{added: old, "Tag,Shape,Carat,Color,Wt\nA,Round,1,G,2": first.answers} {
		if _, err := readNext(list, answers); !errors.Is(err, dialog.ErrOtherHeaders) {
			t.Errorf("%q: got %v", list, err)
		}
	}
}

func TestBlankWorkbookIsReadWithoutQuestions(t *testing.T) {
	t.Parallel()
	var blank bytes.Buffer
	if err := WriteBlank(&blank); err != nil {
		t.Fatal(err)
	}
	f, err := excelize.OpenReader(&blank)
	if err != nil {
		t.Fatal(err)
	}
	ring := strings.Split("R-1,Sapphire ring,1,14K gold,3.3,sapphire,1,1,Sri Lanka,heated,diamond,12,0.5,Canada,900,Example Gems,4411", ",")
	loose := strings.Split("L-1,Loose ruby,1,,,ruby,1,2,Mozambique,,,,,,500,,", ",")
	err = errors.Join(f.SetSheetRow("Stock", "A2", &ring), f.SetSheetRow("Stock", "A3", &loose))
	filled, saveErr := f.WriteToBuffer()
	if err = errors.Join(err, saveErr); err != nil {
		t.Fatal(err)
	}
	const want = "R-1 piece 3.3: gold 585 3 g; 1 natural sapphire 1.00 ct, heated, mined in Sri Lanka; " +
		"12 natural diamond 0.50 ct, mined in Canada | L-1 single 0.4 natural ruby MZ"
	for how, reader := range map[string]func(string, ...string) (*List, error){"a script": read, "a person": readMapped} {
		if l, err := reader(filled.String(), "confirm=all"); err != nil {
			t.Error(err)
		} else if got := factsOf(l); got != want {
			t.Errorf("%s gets %s", how, got)
		} else if slices.ContainsFunc(l.Preview.Warnings, func(w *readout.Warning) bool { return len(w.Examples) > 0 && w.Examples[0].Sheet == "Help" }) {
			t.Errorf("%s is warned of the sheet Help", how)
		}
	}
}
