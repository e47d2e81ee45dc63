package main

import (
	"archive/zip"
	"bytes"
	"encoding/csv"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditortest"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/reconcile"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/volume"
	"github.com/custodyledger/custodyledger/cmd/internal/cellguard"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/merkle/tile"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestTablesOfEveryKindOfEntry(t *testing.T) {
	suitetest.NeedLong(t)
	// Only untouched goods are amended here. For other goods, 'stats' follows rules that are no sum over rows.
	mix := play.Everything
	mix.Jewelry, mix.Issuers, mix.Mistakes = 8, 4, 0
	w := ledgerOfEveryKind(t, mix, 4000)
	d := writeTables(t, w)
	d.sqlite(".read schema.sql")
	with := func(check func(writtenTables, auditortest.World)) func(*testing.T) {
		return func(t *testing.T) { check(writtenTables{t: t, export: d.export, folder: d.folder}, w) }
	}
	t.Run("every entry has its row", with(checkEvents))
	t.Run("cells", with(checkCells))
	t.Run("stats", with(checkStats))
	t.Run("reconcile", with(checkReconcile))
	t.Run("the manual's queries", with(checkQueries))
	t.Run("LibreOffice", with(checkLibreOffice))
}

func TestTablesOfAmendedGoods(t *testing.T) {
	suitetest.NeedLong(t)
	w := ledgerOfEveryKind(t, play.Version5, 2000)
	d := writeTables(t, w)
	d.sqlite(".read schema.sql")
	checkReconcile(d, w)
	checkQueries(d, w)
}

func TestTablesAppearOnlyIfTheAuditHolds(t *testing.T) {
	w := auditortest.New(t)
	one, fork := w.Grown(2, time.Minute).Exported(), w.Grown(2, time.Hour).Exported()
	parent := t.TempDir()
	tables := []string{"tables", filepath.Join(parent, "tables"), "--genesis", filepath.Join(one, tile.GenesisPath), "--dir", one}
	typed(t, exit.Tampered, slices.Concat(tables, []string{"--dir", fork})...)
	if left, _ := os.ReadDir(parent); len(left) > 0 {
		t.Errorf("a failed audit left %v", left)
	}
	typed(t, exit.Done, tables...)
	typed(t, exit.Local, tables...) // the folder is never replaced
	if left, _ := os.ReadDir(parent); len(left) != 1 {
		t.Errorf("left %v, want only the tables", left)
	}
}

func checkEvents(d writtenTables, w auditortest.World) {
	rows := query[struct {
		Entry       uint64
		Type, Event string
		RecordedAt  time.Time `json:"recorded_at"`
	}](d, "SELECT * FROM events ORDER BY entry")
	if len(rows) != len(w.Ledger.Entries) {
		d.t.Fatalf("%d rows for %d entries", len(rows), len(w.Ledger.Entries))
	}
	missing := map[string]bool{"genesis": true, "handover": true, "activation": true, "recovery": true}
	bodies := new(custodyv1.Event).ProtoReflect().Descriptor().Oneofs().ByName("body").Fields()
	for i := range bodies.Len() {
		missing[string(bodies.Get(i).Name())] = true
	}
	delete(missing, "vote") // a vote stands only inside an activation or a recovery
	for i, row := range rows {
		entry, err := ledger.DecodeEntry(w.Ledger.Entries[i])
		if err != nil {
			d.t.Fatal(err)
		}
		id := ""
		if entry.Kind.HasEvent() {
			id = entry.Signed.ID().String()
		}
		if row.Entry != entry.Index || row.Event != id || row.RecordedAt.UnixMilli() != int64(entry.RecordedAt) {
			d.t.Errorf("entry %d has the row %+v", i, row)
		}
		delete(missing, row.Type)
	}
	if len(missing) > 0 {
		d.t.Errorf("the ledger has no %v", slices.Sorted(maps.Keys(missing)))
	}
	for what, sql := range map[string]string{
		"an event without its party":    "SELECT entry FROM events WHERE party != '' AND party NOT IN (SELECT party FROM parties)",
		"a reference to no event":       "SELECT entry FROM events WHERE refers_to != '' AND type NOT IN ('dispute', 'dismiss') AND refers_to NOT IN (SELECT event FROM events)",
		"a filing without its document": "SELECT entry FROM events WHERE type = 'attest' EXCEPT SELECT entry FROM documents",
		"a weight in the wrong unit":    "SELECT entry FROM contents WHERE round(weight * iif(unit = 'ct', 200000, 1000000)) != micrograms",
		"a title that did not pass":     "SELECT entry FROM transfers JOIN item_versions USING (entry, item) WHERE moves_title AND owner != to_party",
	} {
		if rows := d.sqlite(sql); len(rows) > 0 {
			d.t.Errorf("%s: %.200s", what, rows)
		}
	}
}

// readTables returns the records of each CSV file in a folder, by the name of its table.
func readTables(t *testing.T, folder string) map[string][][]string {
	tables := map[string][][]string{}
	paths, _ := filepath.Glob(filepath.Join(folder, "*.csv"))
	for _, path := range paths {
		file, _ := os.ReadFile(path)
		records, err := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(file, []byte("\ufeff")))).ReadAll()
		if err != nil {
			t.Fatal(path, ": ", err)
		}
		tables[strings.TrimSuffix(filepath.Base(path), ".csv")] = records
	}
	return tables
}

func checkCells(d writtenTables, _ auditortest.World) {
	cells, addedByScript := map[string]bool{}, map[string]string{"links": "WHERE how != 'same number'"}
	for name, records := range readTables(d.t, d.folder) {
		loaded := query[struct {
			Columns string
			Rows    int
		}](d, fmt.Sprintf("SELECT group_concat(name) AS columns, (SELECT count(*) FROM %s %s) AS rows FROM pragma_table_info('%[1]s')", name, addedByScript[name]))[0]
		if loaded.Columns != strings.Join(records[0], ",") || loaded.Rows != len(records)-1 || loaded.Rows == 0 {
			d.t.Errorf("%s has the columns %v and %d rows, but SQLite has %+v", name, records[0], len(records)-1, loaded)
		}
		for _, cell := range slices.Concat(records...) {
			if cellguard.IsFormula(cell) {
				d.t.Errorf("%s has the formula %q", name, cell)
			}
			cells[cellguard.Unguard(cell)] = true
		}
	}
	for _, name := range formulas {
		if !cells[name] {
			d.t.Errorf("no cell has the name %q", name)
		}
	}
}

// checkLibreOffice has LibreOffice evaluate what it can, and save the tables as workbooks.
func checkLibreOffice(d writtenTables, _ auditortest.World) {
	suitetest.NeedLong(d.t)
	if _, err := exec.LookPath("soffice"); err != nil {
		suitetest.Missing(d.t, "LibreOffice Calc (soffice)")
	}
	saved := d.t.TempDir()
	control := filepath.Join(saved, "control.csv")
	if err := os.WriteFile(control, []byte("=1+1\n"), 0o600); err != nil {
		d.t.Fatal(err)
	}
	paths, _ := filepath.Glob(filepath.Join(d.folder, "*.csv"))
	profile := "-env:UserInstallation=file:///" + strings.TrimPrefix(filepath.ToSlash(saved), "/") + "/profile"
	args := append([]string{profile, "--headless", "--convert-to", "xlsx", "--outdir", saved, control}, paths...)
	if out, err := exec.CommandContext(d.t.Context(), "soffice", args...).CombinedOutput(); err != nil {
		d.t.Fatalf("%v: %s", err, out)
	}
	count := func(table string) (rows, formulas int) {
		workbook, err := zip.OpenReader(filepath.Join(saved, table+".xlsx"))
		if err != nil {
			d.t.Fatal(err)
		}
		defer workbook.Close()
		sheet, _ := fs.ReadFile(workbook, "xl/worksheets/sheet1.xml")
		return bytes.Count(sheet, []byte("<row ")), bytes.Count(sheet, []byte("</f>"))
	}
	if _, formulas := count("control"); formulas != 1 {
		d.t.Fatal("LibreOffice took no cell for a formula, so this test shows nothing")
	}
	for name, records := range readTables(d.t, d.folder) {
		if rows, formulas := count(name); rows != len(records) || formulas > 0 {
			d.t.Errorf("%s: LibreOffice has %d of %d rows, and %d formulas", name, rows, len(records), formulas)
		}
	}
}

func wordOrNothing[E vocabulary.Enum](choice E) string {
	if choice == 0 {
		return ""
	}
	return vocabulary.Value(choice)
}

// registeredSQL adds up what was registered, and what was later filled in or amended, in the cells of 'stats'.
const registeredSQL = `
WITH RECURSIVE registered(item, registration) AS (
  SELECT item, entry FROM item_versions JOIN events USING (entry) WHERE type = 'item_register'
  UNION -- equal pieces that were taken from a registered lot
  SELECT made.item, registration FROM registered
  JOIN item_versions lot ON lot.item = registered.item AND lot.lineage = 'source' AND lot.form = 'piece'
  JOIN item_versions made ON made.entry = lot.entry AND made.lineage = 'made' AND made.form = 'piece'
  JOIN events ON events.entry = lot.entry AND (type = 'accept' OR detail = 'split')
), changes AS (
  SELECT item, entry, registration FROM registered JOIN item_versions USING (item) JOIN events USING (entry)
  WHERE type IN ('item_register', 'specify', 'amend') AND item NOT IN (SELECT item FROM item_versions WHERE status = 'voided')
), signed AS (
  SELECT item, entry, registration, 1 AS sign FROM changes
  UNION ALL
  SELECT item, (SELECT max(entry) FROM item_versions WHERE item = changes.item AND entry < changes.entry), registration, -1 FROM changes
)
SELECT material || '/' || metal || '/' || countries || '/' || substr(occurred_at, 1, 4) || '/' ||
    iif(detail = 'produced' AND kind IN ('mined', 'by-product'), 'true', 'false') AS key,
  sum(sign * micrograms) AS micrograms
FROM signed JOIN origins USING (entry, item) JOIN events ON events.entry = registration
WHERE kind IN ('mined', 'by-product', 'unknown', 'grandfathered') AND part = ''
GROUP BY 1`

// sums runs a query with the columns key and micrograms, and leaves out the sums that are zero.
func sums(d writtenTables, sql string) map[string]uint64 {
	found := map[string]uint64{}
	for _, row := range query[struct {
		Key        string
		Micrograms uint64
	}](d, sql) {
		if row.Micrograms > 0 {
			found[row.Key] = row.Micrograms
		}
	}
	return found
}

func checkStats(d writtenTables, _ auditortest.World) {
	counter := volume.NewCounter()
	d.replay(func(applied provenance.Applied, _ rules.View) { counter.Apply(applied) })
	stats, got := counter.Table(nil), sums(d, registeredSQL)
	for _, row := range stats.Rows {
		key := fmt.Sprintf("%s/%s/%s/%d/%t", wordOrNothing(row.Material), wordOrNothing(row.Metal), row.Countries, row.Year, row.Produced)
		if got[key] == 0 || !row.Suppressed && got[key] != row.Micrograms {
			d.t.Errorf("%s: the tables give %d, and stats %d", key, got[key], row.Micrograms)
		}
	}
	published := len(stats.Rows) - stats.Suppressed
	d.t.Logf("%d cells, of which stats publishes %d", len(stats.Rows), published)
	if len(got) != len(stats.Rows) || published < 10 {
		d.t.Errorf("the tables have %d cells", len(got))
	}
}

func checkReconcile(d writtenTables, _ auditortest.World) {
	books := map[ledger.PartyID]*reconcile.Book{}
	for _, row := range query[struct{ Party string }](d, "SELECT party FROM parties") {
		party, err := ledger.ParsePartyID(row.Party)
		if err != nil {
			d.t.Fatal(err)
		}
		books[party] = reconcile.NewBook(party, reconcile.Period{})
	}
	state := d.replay(func(applied provenance.Applied, state rules.View) {
		for _, book := range books {
			book.Apply(applied, state.Matter)
		}
	})
	const moved = "transfers JOIN contents USING (entry, item) WHERE moves_custody AND "
	const registered = "events JOIN contents USING (entry) WHERE type = 'item_register' AND "
	const held = "items JOIN contents USING (entry, item) WHERE status = 'live' AND "
	for _, column := range []struct {
		name, party, rows string
		of                func(reconcile.Account) uint64
	}{
		{"produced", "party", registered + "detail = 'produced'", func(a reconcile.Account) uint64 { return a.Produced }},
		{"registered", "party", registered + "detail != 'produced'", func(a reconcile.Account) uint64 { return a.Registered }},
		{"received", "to_party", moved + "type IN ('accept', 'reclaim')", func(a reconcile.Account) uint64 { return a.Received }},
		{"handed on", "from_party", moved + "type IN ('accept', 'reclaim')", func(a reconcile.Account) uint64 { return a.HandedOn }},
		{"released", "from_party", moved + "to_party = 'outside'", func(a reconcile.Account) uint64 { return a.Released }},
		{"closing", "holder", held + "holder NOT IN ('', 'outside')", func(a reconcile.Account) uint64 { return a.Closing }},
	} {
		want := map[string]uint64{}
		for party, book := range books {
			for _, line := range book.Close(state.Matter).Lines {
				if micrograms := column.of(line.Account); micrograms > 0 {
					want[party.String()+wordOrNothing(line.Material)+wordOrNothing(line.Metal)] = micrograms
				}
			}
		}
		got := sums(d, "SELECT "+column.party+" || contents.material || metal AS key, sum(contents.micrograms) AS micrograms FROM "+column.rows+" GROUP BY 1")
		if len(want) == 0 || !maps.Equal(got, want) {
			d.t.Errorf("%s: the tables give\n%v\nand reconcile\n%v", column.name, got, want)
		}
	}
}

// checkQueries runs the SQL of the manual, and works out each answer again from the events.
func checkQueries(d writtenTables, w auditortest.World) {
	page, _ := os.ReadFile("../../docs/auditor/tables.md")
	blocks := regexp.MustCompile("(?s)```sql\n(.*?)```").FindAllStringSubmatch(string(page), -1)
	if len(blocks) != 8 {
		d.t.Fatalf("the page has %d queries, and this test knows 8", len(blocks))
	}
	var events []provenance.Applied
	state := d.replay(func(applied provenance.Applied, _ rules.View) { events = append(events, applied) })
	checkMonthQuery(d, blocks[0][1], events)
	checkTrailQuery(d, blocks[1][1], events)
	checkCountryQuery(d, blocks[2][1], slices.Collect(maps.Keys(w.Items)), state)
	for _, block := range blocks[3:7] { // the tests of the views check the answers
		if len(d.sqlite(block[1])) == 0 {
			d.t.Errorf("no answer to %s", block[1])
		}
	}
	checkSampleQuery(d, blocks[7][1])
	checkOwners(d, w, state)
}

func parameter(name string, value any) string {
	return fmt.Sprintf(`.param set :%s "'%v'"`, name, value)
}

func entriesOf(d writtenTables, commands ...string) (entries []uint64) {
	for _, row := range query[struct{ Entry uint64 }](d, commands...) {
		entries = append(entries, row.Entry)
	}
	return entries
}

func checkMonthQuery(d writtenTables, sql string, events []provenance.Applied) {
	monthOf := func(e provenance.Applied) string { return time.UnixMilli(int64(e.RecordedAt)).UTC().Format("2006-01") }
	chosen := events[len(events)/2]
	var want []uint64
	for _, e := range events {
		isNamed := slices.Contains(append(e.Event.Parties(), e.Event.Subject()), chosen.Event.Party)
		if isNamed && monthOf(e) == monthOf(chosen) {
			want = append(want, e.Index)
		}
	}
	if got := entriesOf(d, parameter("party", chosen.Event.Party), parameter("month", monthOf(chosen)), sql); !slices.Equal(got, want) {
		d.t.Errorf("a dealer's month has the entries %v, want %v", got, want)
	}
}

func checkTrailQuery(d writtenTables, sql string, events []provenance.Applied) {
	// An item inherits the entries of what it is made from. The item with the longest trail is compared.
	trails := map[ledger.ItemID][]uint64{}
	var longest ledger.ItemID
	for _, e := range events {
		sources := e.Event.Names()
		if body, ok := e.Event.Body.(*custodyv1.Transform); ok && body.Process == custodyv1.Process_PROCESS_DISASSEMBLE {
			sources = sources[:1]
		} else if ok {
			sources = sources[:len(body.Inputs)]
		}
		for _, made := range e.Event.Outputs() {
			for _, source := range sources {
				trails[made] = append(trails[made], trails[source]...)
			}
			trails[made] = slices.Compact(slices.Sorted(slices.Values(trails[made])))
			if len(trails[made]) > len(trails[longest]) {
				longest = made
			}
		}
		for _, item := range e.Changes.Items {
			trails[item.ID] = append(trails[item.ID], e.Index)
		}
	}
	if got := slices.Compact(entriesOf(d, parameter("item", longest), sql)); !slices.Equal(got, trails[longest]) || len(got) < 10 {
		d.t.Errorf("the trail has the entries %v, want %v", got, trails[longest])
	}
}

func checkCountryQuery(d writtenTables, sql string, items []ledger.ItemID, state rules.View) {
	var mayBeFromBotswana func(rules.Matter) bool
	mayBeFromBotswana = func(m rules.Matter) bool {
		parts := slices.Clone(m.Bill)
		for _, child := range m.Children {
			part, _ := state.Matter(child)
			parts = append(parts, part)
		}
		return slices.ContainsFunc(parts, mayBeFromBotswana) ||
			slices.ContainsFunc(m.Origin, func(c rules.Component) bool { return strings.Contains(c.Countries, "BW") })
	}
	got, want := map[string]bool{}, map[string]bool{}
	for _, id := range items {
		item, _ := state.Item(id)
		if matter, _ := state.Matter(id); item.Status == rules.Live && !item.Set() && mayBeFromBotswana(matter) {
			want[id.String()] = true
		}
	}
	for _, row := range query[struct{ Item string }](d, parameter("country", "BW"), sql) {
		got[row.Item] = true
	}
	maps.DeleteFunc(got, func(item string, _ bool) bool { return !want[item] })
	if len(want) == 0 || !maps.Equal(got, want) {
		d.t.Errorf("the query has %d of the %d items that are recorded as from Botswana", len(got), len(want))
	}
}

// checkOwners demands all existing goods, each with the owner of its outermost piece.
func checkOwners(d writtenTables, w auditortest.World, state rules.View) {
	got, want := map[string]string{}, map[string]string{}
	for id := range w.Items {
		item, _ := state.Item(id)
		for item.Status == rules.Live && item.Set() {
			item, _ = state.Item(item.Within)
		}
		if owner := item.Owner(); item.Status == rules.Live && owner.Outside != nil {
			want[id.String()] = "outside"
		} else if item.Status == rules.Live {
			want[id.String()] = owner.Party.String()
		}
	}
	for _, row := range query[struct{ Item, Owner string }](d, "SELECT item, owner FROM goods") {
		got[row.Item] = row.Owner
	}
	if !maps.Equal(got, want) {
		d.t.Errorf("the view has %d goods, want %d, or an owner differs", len(got), len(want))
	}
}

// checkSampleQuery demands that samples repeat with their seed, and that many seeds draw all transfers about equally.
func checkSampleQuery(d writtenTables, sql string) {
	sample := entriesOf(d, sql)
	if len(slices.Compact(slices.Sorted(slices.Values(sample)))) != 25 || !slices.Equal(sample, entriesOf(d, sql)) {
		d.t.Fatalf("the sample %v does not have 25 transfers, or does not repeat", sample)
	}
	transfers := entriesOf(d, "SELECT entry FROM transfers")
	seeds := len(transfers) // so each transfer is expected in 25 samples
	var commands []string
	for seed := range seeds {
		commands = append(commands, strings.Replace(sql, "20270331", fmt.Sprint(20270331+seed), 1))
	}
	drawn := d.sqlite(commands...)
	for _, entry := range transfers {
		if times := bytes.Count(drawn, fmt.Appendf(nil, `"entry":%d,`, entry)); times < 6 || times > 50 {
			d.t.Errorf("%d seeds draw entry %d %d times, want about 25", seeds, entry, times)
		}
	}
}
