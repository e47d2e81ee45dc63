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
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// countriesOf returns the countries of each stone or metal that has any: "CA BW/ZA".
func countriesOf(g *custodyv1.ItemRegister) string {
	var all []string
	for _, l := range append([]*custodyv1.BillLine{typedgoods.AsLine(g)}, g.Bill...) {
		for _, c := range l.Origin {
			if len(c.Countries) > 0 {
				all = append(all, strings.Join(c.Countries, "/"))
			}
		}
	}
	return strings.Join(all, " ")
}

func hasDoubt(row *readout.Row, code readout.DoubtCode) bool {
	return slices.ContainsFunc(row.Materials.Doubts, func(d readout.MaterialDoubt) bool { return d.Code == code })
}

// readRows reads a made-up list. A text without a header is a name.
func readRows(t *testing.T, list string, answers ...string) (*List, []*readout.Row) {
	t.Helper()
	if !strings.Contains(list, "\n") {
		list = "SKU,Name\nA-1,\"" + list + `"`
	}
	l, err := read(list, answers...)
	if err != nil {
		t.Fatal(err)
	}
	return l, slices.Collect(l.Rows())
}

func TestProseStatesAnOriginOnlyPlainly(t *testing.T) {
	t.Parallel()
	const described, listed, doubt = "Name,Description\n", "Name,Materials\nRing,", "?"
	for list, want := range map[string]string{
		"14K gold diamond necklace, 18 in":                       "",
		"14K gold diamond ring, made in Italy":                   "",
		"14K gold sapphire ring, made in Thailand":               "",
		"14K gold diamond ring from Italy":                       "",
		"14K gold diamond ring, Italy":                           "",
		"14K gold Cuban link diamond bracelet":                   "",
		"14K gold Italian chain with diamond":                    "",
		"14K gold Russian wedding ring with diamond":             "",
		"14K gold ring set in diamonds":                          "",
		"14K gold diamond ring, ready to go":                     "",
		"14K gold diamond ring, not mined in Russia":             "",
		"14K gold Ceylon cut sapphire ring":                      "",
		"14K gold ring with diamonds cut in India":               "",
		described + `14K sapphire ring,"Sapphire, set in gold."`: "",
		described + "14K ruby ring,Bought years ago.":            "",
		described + "14K ruby ring,Gold mined in Peru.":          "",
		listed + `"14K gold, diamond ring from Italy"`:           "",

		"Georgia diamond ring, 14K gold":                                        doubt,
		"Kenya diamond hoops 14K gold":                                          doubt,
		"14K gold Montana diamond band":                                         doubt,
		"14K gold antique Russian diamond brooch":                               doubt,
		"14K gold Venetia diamond ring":                                         doubt,
		"14K gold Indian diamond ring":                                          doubt,
		"14K gold ring with diamonds from Italy":                                doubt,
		"14K gold ruby ring from Burma":                                         doubt,
		"14K gold ring with diamonds, Canada":                                   doubt,
		"Diamond ring, 14K gold mined in Peru":                                  doubt,
		"14K gold diamond and ruby ring, mined in Canada":                       doubt,
		described + "14K sapphire ring,Sapphires are mined in Tanzania.":        doubt,
		described + "14K sapphire ring,Country of origin: Madagascar":           doubt,
		described + "14K ruby and diamond ring,Mined in Canada.":                doubt,
		described + "14K sapphire ring,The finest sapphires come from Kashmir.": doubt,
		listed + `"14K gold, diamond, Italy"`:                                   doubt,

		"14K gold Canadian diamond necklace, 18 in":                         "CA",
		"14K gold Burmese ruby ring, made in Italy":                         "MM",
		"14K gold Burmese unheated oval ruby ring":                          "MM",
		"14K gold Mexican fire opal ring":                                   "MX",
		"14K gold Montana sapphire ring":                                    "US",
		"14K gold Kashmir sapphire ring":                                    "IN/PK",
		"14K gold Colombian emerald and diamond ring":                       "CO",
		"14K gold ring with Canadian and Australian diamonds":               "AU/CA",
		"14K gold ring with ruby from Burma and Ceylon sapphire":            "MM LK",
		"14K gold diamond ring, mined in Canada":                            "CA",
		"14K gold ring with a diamond mined in India":                       "IN",
		"14K gold ring with a ruby (Mozambique)":                            "MZ",
		"14K gold ring with a ruby of Burmese origin":                       "MM",
		"Sterling silver New Mexico turquoise ring":                         "US",
		described + "14K opal ring,Crafted from Australian opal.":           "AU",
		described + "14K diamond ring,Our diamonds are mined in Canada.":    "CA",
		described + "14K diamond ring,A classic. Mined in Botswana.":        "BW",
		described + "14K ruby ring,Stone origin: Mozambique":                "MZ",
		described + "14K ruby and diamond ring,Burma(Myanmar) / Red / H(b)": "MM",
		listed + `"14K gold; sapphire, Sri Lanka, heated"`:                  "LK",

		"14K gold ring, Ceylon-color sapphire":                        "",
		"14K gold ring, Burma-type ruby":                              "",
		"14K gold ring, Colombian-style emerald":                      "",
		"14K gold ring, ruby, Burma type":                             "",
		"14K gold ring, non-Russian diamond":                          "",
		"14K gold ring, diamond, not from Russia":                     "",
		"14K gold ring, diamond, not of Russian origin":               "",
		"14K gold ring, diamond that does not come from Russia":       "",
		"14K gold ring, diamond, not from Russia, Angola or Zimbabwe": "",
		"14K gold ring, Persian blue turquoise":                       doubt,
		"14K gold ring, Kashmir blue sapphire":                        doubt,
		"14K gold ring, Kashmir cornflower blue sapphire":             doubt,
		"14K gold ring, sapphire, Kashmir blue":                       doubt,
		"14K gold ring, Muzo green emerald":                           doubt,
		"14K gold ring, emerald mined in Georgia":                     doubt,
		"14K gold ring, emerald mined in Peru, Indiana":               doubt,
		"14K gold ring, emerald mined in Mexico (USA)":                doubt,
		"14K gold ring, diamond 0.5 ct from Canada Jewelers Inc":      doubt,
		"14K gold ring, diamond from Canada Goose":                    doubt,
		"14K gold ring, ruby from Burma supplier":                     doubt,
		"14K gold ring, Ceylon Sapphire Co":                           doubt,
		"14K gold ring, emerald 1 ct mined in Georgia, USA":           "US",
		"14K gold ring, emerald mined in Georgia (U.S.A.)":            "US",
		"14K gold ring, emerald mined in North Carolina, USA":         "US",
		"14K gold ring, garnet mined in New Jersey":                   "US",
		"14K gold ring, sapphire from Montana, USA":                   "US",
		"14K gold ring, sapphire from Kashmir, India":                 "IN",
		"14K gold ring, ruby from Mogok, Burma":                       "MM",
		"14K gold ring, Ceylon blue sapphire":                         "LK",
		"14K gold ring, Colombian green emerald":                      "CO",
		"14K gold ring, Australian black opal":                        "AU",
		"14K gold ring, diamond 0.40 ct from Botswana, made in USA":   "BW",
		"14K gold ring, diamond from Canada set in prongs":            "CA",
		"14K gold ring, diamond mined in Canada, Italian chain":       "CA",
		"14K gold ring, diamond mined in Canada, Botswana or Namibia": "BW/CA/NA",
	} {
		_, rows := readRows(t, list, "confirm=all")
		if len(rows) != 1 {
			t.Errorf("%q: got %d rows", list, len(rows))
			continue
		}
		got := countriesOf(rows[0].Register)
		if hasDoubt(rows[0], readout.UnclearOrigin) {
			got += doubt
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", list, got, want)
		}
	}
}

func TestTextsThatDisagreeGiveNoOrigin(t *testing.T) {
	t.Parallel()
	_, rows := readRows(t, "Name,Description\n14K Ceylon sapphire ring,A sapphire from Madagascar.", "confirm=all")
	if got := countriesOf(rows[0].Register); got != "" || !hasDoubt(rows[0], readout.Competing) {
		t.Errorf("got %q, %v", got, rows[0].Materials.Doubts)
	}
}

func TestConfirmationShowsTheCountry(t *testing.T) {
	t.Parallel()
	const list = "SKU,Name\nA-1,14K Canadian diamond ring\nA-2,14K diamond ring\n"
	const plain, canadian = "confirm:gold 585, diamond", "confirm:gold 585, diamond from canada"
	l, rows := readRows(t, list, plain+"=yes")
	if p := l.Preview.Proposals; len(rows) != 1 || len(p) != 2 || p[0].Key != canadian || p[0].Materials != "gold 585, diamond from Canada" {
		t.Fatalf("got %d rows, and the groups %+v", len(rows), p)
	}
	for answer, want := range map[string]string{"yes": "CA", "14K gold; diamond": "", "14K gold; diamond, Guyana": "GY", "unknown": ""} {
		if _, rows := readRows(t, list, canadian+"="+answer); countriesOf(rows[0].Register) != want {
			t.Errorf("%q: got %q, want %q", answer, countriesOf(rows[0].Register), want)
		}
	}

	l.Saved.Stated = dialog.Answers{plain: dialog.Confirmed} // a command line of an earlier release
	l, err := l.Read(l.answers)
	if err != nil || len(slices.Collect(l.Rows())) != 2 || len(l.Preview.Proposals) != 2 {
		t.Errorf("got %v, %+v", err, l.Preview)
	}
}

// TestOriginsInPublicLists reads lists that are not in the repository. Rows that the labels lack must get no country.
func TestOriginsInPublicLists(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	dir := cmp.Or(os.Getenv("CUSTODY_DATA_DIR"), "../../../../../../shared/data")
	if _, err := os.Stat(dir); err != nil {
		t.Skip("set CUSTODY_DATA_DIR to the folder with the lists")
	}
	labels, err := os.ReadFile("testdata/origin-labels.txt")
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]string{}
	for line := range strings.Lines(string(labels)) {
		if label := strings.Fields(line); line[0] != '#' {
			for _, number := range label[2:] {
				want[label[0]+":"+number] = label[1]
			}
		}
	}
	for _, folder := range []string{"catalogs", "lists", "made-up-lists", "shops"} {
		paths, _ := filepath.Glob(filepath.Join(dir, folder, "*.*[vx]")) // .csv and .xlsx
		for _, path := range paths {
			for _, one := range readAnyhow(t, path).tables {
				for r := range rowsOfTable(one) {
					at := fmt.Sprintf("%s/%s:%d", folder, filepath.Base(path), r.Line)
					if got := countriesOf(r.Register); got != want[at] {
						t.Errorf("%s: got %q, want %q", at, got, want[at])
					}
					delete(want, at)
				}
			}
		}
	}
	if len(want) > 0 {
		t.Errorf("rows that were not read: %v", want)
	}
}

// readAnyhow answers each question in a way that adds no origin.
func readAnyhow(t *testing.T, path string) *List {
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	answers := dialog.Answers{dialog.KeyNature: "natural", dialog.KeyCurrency: "USD", dialog.KeyConfirm: "all", dialog.KeyWeighs: "shipping", dialog.KeyQuantity: "each"}
	if strings.Contains(path, "sapphire_offers") {
		answers[dialog.KeySpecies] = "sapphire"
	}
	file, err := Open(path, content, answers)
	for err == nil {
		var list *List
		if list, err = file.Read(answers); err != nil {
			break
		}
		before := len(answers)
		for _, q := range list.Preview.Questions {
			at := slices.IndexFunc(q.Choices, func(c string) bool { return c == "note" || c == "own" || c == "unknown" })
			if answers[q.Key] == "" && len(q.Choices) > 0 && !q.Optional {
				answers[q.Key] = q.Choices[max(at, 0)]
			}
		}
		if len(answers) == before {
			return list
		}
	}
	t.Fatal(err)
	return nil
}
