package book

import (
	"bytes"
	"compress/gzip"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

var updateEmpty = flag.Bool("update", false, "write object.sqlite.gz anew")

func TestEmptyObjectHasTheSchemaOfTheMigrations(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	migrated, embedded := filepath.Join(t.TempDir(), "migrated"), filepath.Join(t.TempDir(), "embedded")
	check(os.WriteFile(migrated, nil, 0o600))
	check(prepareOther(migrated, Owner{}))
	b, err := connect(migrated)
	check(err)
	_, err = b.db.Exec(`DELETE FROM owner; VACUUM`)
	check(err)
	check(b.Close())
	if *updateEmpty {
		content, err := os.ReadFile(migrated)
		check(err)
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		w.Write(content)
		check(w.Close())
		check(os.WriteFile("object.sqlite.gz", packed.Bytes(), 0o644))
		return
	}
	check(os.WriteFile(embedded, emptyObject(), 0o600))
	var schemas [2][]string
	for i, path := range []string{migrated, embedded} {
		b, err := connect(path)
		check(err)
		defer b.Close()
		schemas[i], err = b.column(`SELECT name || coalesce(sql, '') FROM sqlite_schema UNION SELECT user_version FROM pragma_user_version ORDER BY 1`)
		check(err)
	}
	if !slices.Equal(schemas[0], schemas[1]) {
		t.Error("object.sqlite.gz is outdated; run this test with -update")
	}
}

func TestStatementRunsInsideItself(t *testing.T) {
	b, err := Open(filepath.Join(t.TempDir(), "book"), Owner{})
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	const query = `SELECT value FROM json_each(?)`
	for range 2 {
		var outer, inner int
		var got []int
		err := b.Update(func(tx *Tx) error {
			tx.each(query, []any{&outer}, func() bool {
				tx.each(query, []any{&inner}, func() bool { got = append(got, outer+inner); return true }, `[1, 2]`)
				return true
			}, `[10, 20]`)
			return nil
		})
		if want := []int{11, 12, 21, 22}; err != nil || !slices.Equal(got, want) {
			t.Errorf("got %v, %v; want %v", got, err, want)
		}
	}
}
