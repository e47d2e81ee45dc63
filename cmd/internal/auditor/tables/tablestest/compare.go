// Package tablestest compares the views of an auditor's tables with the summaries that nodes sign.
package tablestest

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/merkle/tile"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/index/summaries"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SQLite runs commands on the database in a folder of tables. Any warning, such as one about a row's length, fails the test.
func SQLite(t testing.TB, folder string, commands ...string) []byte {
	t.Helper()
	if _, err := exec.LookPath("sqlite3"); err != nil {
		suitetest.Missing(t, "sqlite3")
	}
	var warnings bytes.Buffer
	cmd := exec.CommandContext(t.Context(), "sqlite3", append([]string{"-json", "ledger.db"}, commands...)...)
	cmd.Dir, cmd.Stderr = folder, &warnings
	out, err := cmd.Output()
	if err != nil || warnings.Len() > 0 {
		t.Fatalf("%q: %v\n%.2000s", commands, err, &warnings)
	}
	return out
}

// Query returns the rows of the last command.
func Query[Row any](t testing.TB, folder string, commands ...string) (rows []Row) {
	t.Helper()
	if out := SQLite(t, folder, commands...); len(out) > 0 {
		if err := json.Unmarshal(out, &rows); err != nil {
			t.Fatalf("%q: %v", commands, err)
		}
	}
	return rows
}

// answer is what a view or a summary says of an item, such as a country.
type answer struct{ Item, Value string }

// unknownOriginsSQL repeats the rows of a set item for the pieces around it, as their summaries do.
const unknownOriginsSQL = `WITH RECURSIVE around(item, value) AS (
  SELECT item, kind FROM unknown_origins UNION SELECT set_in, value FROM around JOIN items USING (item)
) SELECT * FROM around`

// questions has the query of each view, and the values that a summary demands of that view.
var questions = []struct {
	view, sql string
	demanded  func(*summary.Summary) []string
}{
	{"origins", "SELECT item, country AS value FROM goods_by_country WHERE stated_as = 'origin'", originCountries},
	{"places", "SELECT item, country AS value FROM goods_by_country WHERE stated_as = 'place'", places},
	{"recalls", "SELECT item, ground AS value FROM recalled_goods", recallGrounds},
	{"undocumented", "SELECT item, countries AS value FROM undocumented_origins", undocumentedOrigins},
	{"unknown", unknownOriginsSQL, kindsWithoutCountry},
}

// Compare fails the test if a view lacks goods that their summary names. The tables must be loaded, and be those of
// the export. Compare returns how many answers the summaries demanded of each view.
func Compare(t testing.TB, tables, export string) (demanded map[string]int) {
	t.Helper()
	all := summariesOf(t, tables, export)
	demanded = map[string]int{}
	for _, q := range questions {
		given := map[answer]bool{}
		for _, row := range Query[answer](t, tables, q.sql) {
			given[row] = true
		}
		for item, s := range all {
			for _, value := range slices.Compact(slices.Sorted(slices.Values(q.demanded(s)))) {
				demanded[q.view]++
				if !given[answer{item, value}] {
					body, _ := json.Marshal(s)
					t.Errorf("%s: the view lacks %q of item %s, whose summary is %.3000s", q.view, value, item, body)
				}
			}
		}
		t.Logf("%s: the view gives %d answers, and the summaries demand %d", q.view, len(given), demanded[q.view])
	}
	return demanded
}

// summariesOf returns the newest summary of each live item, by its id.
func summariesOf(t testing.TB, tables, export string) map[string]*summary.Summary {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	genesis, err := os.ReadFile(filepath.Join(export, tile.GenesisPath))
	check(err)
	log, err := summaries.NewCopy(genesis)
	check(err)
	folder, err := audit.OpenTiles(export)
	check(err)
	defer folder.Close()
	head, err := folder.Head(t.Context())
	check(err)
	check(folder.Entries(t.Context(), 1, head.Size, func(entry []byte) error { return log.Append(slices.Clone(entry)) }))

	var heads []signed.Head
	for _, row := range Query[struct {
		Item  string
		Entry uint64
	}](t, tables, "SELECT item, entry FROM items JOIN goods USING (item)") {
		item, err := ledger.ParseItemID(row.Item)
		check(err)
		heads = append(heads, signed.Head{Version: signed.VersionNewest, Subject: signed.Subject{Item: item, CutOff: row.Entry}, Size: head.Size})
	}
	results, err := log.Recompute(t.Context(), heads)
	check(err)
	all := map[string]*summary.Summary{}
	for _, result := range results {
		s, err := signed.Parse(result.Payload)
		check(err)
		all[s.Item.String()] = s.Body
	}
	return all
}

func originCountries(s *summary.Summary) (countries []string) {
	var add func(summary.Origin)
	add = func(o summary.Origin) {
		countries = slices.Concat(countries, strings.Fields(o.Countries), o.Mixed, o.Earlier.Countries)
		for _, other := range o.Alternatives {
			countries = append(countries, strings.Fields(other.Countries)...)
		}
		for _, former := range o.Former {
			add(former.Origin)
		}
	}
	for _, part := range s.Parts {
		for _, o := range part.Origins {
			add(o)
		}
	}
	for _, c := range s.Concerns {
		countries = slices.Concat(countries, c.Found.Countries, c.Was.Countries)
	}
	return append(countries, changed(s, summary.FieldCountries)...)
}

// kindsWithoutCountry returns the recorded kinds of the origins that name no country.
func kindsWithoutCountry(s *summary.Summary) (kinds []string) {
	for _, part := range s.Parts {
		for _, c := range part.Components() {
			if c.Countries == "" {
				kinds = append(kinds, vocabulary.Value(c.Kind))
			}
		}
	}
	return kinds
}

// changed returns the old and new countries of some fields, as the summary's concerns name them.
func changed(s *summary.Summary, fields ...summary.Field) (countries []string) {
	for _, c := range s.Concerns {
		for _, change := range c.Changes {
			if slices.Contains(fields, change.Field) {
				countries = append(countries, strings.Fields(change.Was+" "+change.Now)...)
			}
		}
	}
	return countries
}

func places(s *summary.Summary) (countries []string) {
	for _, part := range s.Parts {
		for _, place := range part.Screening.Places() {
			countries = append(countries, place.Countries...)
		}
	}
	return append(countries, changed(s, summary.FieldProcessedIn, summary.FieldCustomsOrigin, summary.FieldExportedFrom)...)
}

// recallGrounds leaves out a recall on another ledger, which only a supplier's declaration tells of.
func recallGrounds(s *summary.Summary) (grounds []string) {
	for _, c := range s.Concerns {
		if c.Code == summary.Recalled && !c.Past {
			grounds = append(grounds, c.Ground)
		}
	}
	return grounds
}

// undocumentedOrigins returns the recorded origins of the item's own parts that rest on a seller's word alone. A document
// that other goods have used too, or whose issuer is in doubt, is still a document.
func undocumentedOrigins(s *summary.Summary) (origins []string) {
	if s.Concerns.Has(summary.DocumentReused) || s.Concerns.Has(summary.IssuerRevoked) {
		return nil
	}
	for i, part := range s.Parts {
		if s.Matter.Form == custodyv1.Form_FORM_PIECE && i >= len(s.Matter.Bill) {
			break
		}
		for _, o := range part.Origins {
			if o.Word.Basis == provenance.BasisSeller && o.Recorded == nil {
				origins = append(origins, o.Countries)
			}
		}
	}
	return origins
}
