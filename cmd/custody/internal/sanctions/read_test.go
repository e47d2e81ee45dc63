package sanctions

import (
	"bytes"
	"compress/gzip"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/sheet"
	"github.com/custodyledger/custodyledger/ledger/screen"
)

// All names in testdata and in this file are made up.

var today = time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func readOne(data []byte) (*List, error) {
	lists, _, err := Read(Source{Files: []File{{Name: "any", Data: data}}}, today)
	if err != nil {
		return nil, err
	}
	return lists[0], lists[0].Check()
}

func verdict(w *screen.Watchlist, name string) (v screen.Verdict) {
	for _, m := range w.Check(name) {
		v = max(v, m.Verdict)
	}
	return v
}

func gzipped(data []byte) []byte {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	must(w.Write(data))
	must(0, w.Close())
	return packed.Bytes()
}

func TestFolderOfOFAC(t *testing.T) {
	lists, skipped, err := Read(Source{Files: must(Open("testdata")), Day: "2026-03-01"}, today)
	if err != nil || len(lists) != 1 || len(skipped) != 1 {
		t.Fatal(lists, skipped, err)
	}
	want := []screen.Entry{
		{ID: "101", Names: []string{"QUORVANE MINING CO., LTD.", "PJSC VORNAQ", "QUORVANE GOLD"}, Details: "in Exampleland; program MADE-UP"},
		{ID: "102", Names: []string{"MYANMAR ZELTRIX ENTERPRISE"}, Details: "in Burma; program MADE-UP"},
		{ID: "103", Names: []string{"SAMPLESURNAME, Samplegiven"}, Person: true, Details: "program MADE-UP"},
		{ID: "105", Names: []string{"SOCIETE MINIERE DE TESTEVILLE S.A."}, Details: "program MADE-UP"},
	}
	if got := lists[0].entries(); !reflect.DeepEqual(got, want) || lists[0].Dated() != "of 2026-03-01" {
		t.Errorf("%+v, %s", got, lists[0].Dated())
	}
}

func TestOFACAsResaved(t *testing.T) {
	for _, name := range []string{"sdn.csv", "alt.csv"} {
		published := must(os.ReadFile("testdata/" + name))
		want := must(readOne(published))
		table := sheet.Table{Name: "Sheet1"}
		var semicolons strings.Builder
		for row := range must(sheet.Read(published, sheet.Format{Separator: ","}, isHeader))[0].Rows {
			table.Rows = append(table.Rows, row.Cells)
			table.Columns = make([]sheet.Column, len(row.Cells))
			semicolons.WriteString(`"` + strings.Join(row.Cells, `";"`) + "\"\n")
		}
		var workbook bytes.Buffer
		must(0, sheet.WriteTables(&workbook, table))
		for form, data := range map[string][]byte{
			"gzip":       gzipped(published),
			"semicolons": []byte("\ufeff" + semicolons.String() + "\x1a;;;;\n"),
			"header":     append([]byte("ent_num,SDN_Name,Type\r\n"), published...),
			"workbook":   workbook.Bytes(),
		} {
			if got, err := readOne(data); !reflect.DeepEqual(got, want) {
				t.Errorf("%s, %s: %+v, %v", name, form, got, err)
			}
		}
	}
}

func TestFilesLoadedOneByOneKeepTheirDates(t *testing.T) {
	names := must(readOne(must(os.ReadFile("testdata/sdn.csv"))))
	aliases := must(readOne(must(os.ReadFile("testdata/alt.csv"))))
	if names.Dated() != "date not stated; without aliases" || !strings.Contains(aliases.Dated(), "aliases only") {
		t.Error(names.Dated(), aliases.Dated())
	}
	aliases.Parts[0].Day = "2026-03-01"
	aliases.KeepParts(names)
	if aliases.Dated() != "names: date not stated; aliases: of 2026-03-01" || aliases.Count() != 6 {
		t.Error(aliases.Dated(), aliases.Count())
	}
}

func TestTables(t *testing.T) {
	for _, text := range []string{
		"Quorvane Mining Co., Ltd.\nVornaq, S.A.\n",
		"Name\r\nQuorvane Mining Co., Ltd.\r\n\r\nVornaq\r\n",
		"\"Quorvane Mining Co., Ltd.\"\nVornaq",
		"Our list\n\nNo.;Company name;Country\n1;Quorvane Mining;XX\n2;Vornaq;XX\n",
		"Entity\tAlso known as\nQuorvane Mining\tOther; Vornaq\n",
		"Last name,First name\nMining,Quorvane\nVornaq,\n",
	} {
		l, err := readOne([]byte(text))
		if err != nil {
			t.Errorf("%q: %v", text, err)
			continue
		}
		w := Watchlist(l)
		if verdict(w, "Quorvane Mining") != screen.Flagged || verdict(w, "Vornaq") != screen.Flagged || verdict(w, "Name") != screen.Clear {
			t.Errorf("%q: %+v", text, l)
		}
	}
}

func TestWhatCannotBeReadIsRefused(t *testing.T) {
	names := must(os.ReadFile("testdata/sdn.csv"))
	for want, data := range map[string][]byte{
		"line 5 is not like": names[:len(names)-40],
		"line 1 is not like": append([]byte("x"), names...),
		"damaged":            gzipped(names)[:60],
		"64 MiB":             gzipped(make([]byte, FileBytesMax+1)),
		"no names;":          nil,
		"sdn.csv and alt":    must(os.ReadFile("testdata/add.csv")),
		"has no names of":    must(os.ReadFile("testdata/sdn_comments.csv")),
		"none is headed":     []byte("1,Quorvane\n2,Vornaq\n"),
		"more cells":         []byte("Country,Name\nXX,Quorvane, Ltd\n"),
		"so it is no name":   bytes.Repeat([]byte("a"), nameBytesMax+1),
		"PDF":                []byte("%PDF-1.7"),
	} {
		if _, err := readOne(data); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", want, err)
		}
	}
	for _, day := range []string{"01/02/2026", "2026-02-30", "2026-04-01"} {
		if _, _, err := Read(Source{Day: day}, today); err == nil {
			t.Errorf("the date %s was taken", day)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, file := range must(Open("testdata")) {
		f.Add(file.Data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		l, err := readOne(data)
		if err != nil {
			return
		}
		w := Watchlist(l)
		for _, entry := range l.entries() {
			name := entry.Names[0]
			if strings.ContainsAny(name, "abcABC") && verdict(w, name) == screen.Clear {
				t.Errorf("%q is listed and clear", name)
			}
		}
	})
}

func TestDocumentsAreNoLists(t *testing.T) {
	for name, text := range map[string]string{
		"kp.pdf": "a certificate\n", "SCAN.JPG": "a photo", "a.txt": "%PDF-1.7\nobj\n", "b.csv": "<!DOCTYPE html>\nNot found\n", "c.txt": "{\n}\n",
	} {
		if lists, _, err := Read(Source{Files: []File{{Name: name, Data: []byte(text)}}}, time.Now()); err == nil {
			t.Errorf("%s is read as %q", name, lists[0].FirstNames(3))
		}
	}
	if got := must(readOne([]byte("[Old] Vornaq\nQuorvane\n"))).FirstNames(3); len(got) != 2 || got[0] != "[Old] Vornaq" {
		t.Errorf("the first names are %q", got)
	}
}
