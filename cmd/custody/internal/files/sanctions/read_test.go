package sanctions

import (
	"bytes"
	"compress/gzip"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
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
			want.Parts[0].Unterminated = form == "workbook"
			if got, err := readOne(data); err != nil || !reflect.DeepEqual(got.Parts, want.Parts) {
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
	f.Add([]byte(unList))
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

const unList = `<?xml version="1.0" encoding="UTF-8"?><CONSOLIDATED_LIST><INDIVIDUALS><INDIVIDUAL>
<FIRST_NAME>SAMPLEGIVEN</FIRST_NAME><INDIVIDUAL_ALIAS><ALIAS_NAME/></INDIVIDUAL_ALIAS></INDIVIDUAL></INDIVIDUALS>
<ENTITIES><ENTITY><FIRST_NAME>QUORVANE MINING</FIRST_NAME><ENTITY_ALIAS><ALIAS_NAME>Other</ALIAS_NAME></ENTITY_ALIAS>
<ENTITY_ALIAS><ALIAS_NAME>Ворнак</ALIAS_NAME></ENTITY_ALIAS></ENTITY></ENTITIES></CONSOLIDATED_LIST>`

func TestPublishedLayouts(t *testing.T) {
	for layout, text := range map[string]string{
		"US": "_id,type,name,vessel_type,alt_names\n1,Entity,Quorvane Mining,,Other; Ворнак\n2,Vessel,Zeltrix,Tug,\n",
		"UK": "Report Date: 01-Mar-2026\nName 6,Name 1,Name type,Name non-latin script,Designation Type\n" +
			"Zeltrix,,Primary name,,Ship\nQuorvane Mining,,Primary name,Ворнак,Entity\n",
		"UN": unList,
	} {
		w := Watchlist(must(readOne([]byte(text))))
		for name, want := range map[string]screen.Verdict{"Quorvane Mining": screen.Flagged, "Ворнак": screen.Flagged, "Zeltrix": screen.Clear} {
			if got := verdict(w, name); got != want {
				t.Errorf("%s: %s is %s", layout, name, got)
			}
		}
	}
	if _, err := readOne([]byte(strings.Split(unList, "<ENTITIES>")[0])); err == nil {
		t.Error("half of the UN's list loads")
	}
}

func TestNonSDNListIsSeparate(t *testing.T) {
	for names, program := range map[[2]string]string{{"CONS_PRIM (1).CSV", "cons_alt.csv"}: "MADE-UP", {"a.csv", "b.csv"}: "NS-MBS"} {
		files := append(must(Open("testdata")),
			File{Name: names[1], Data: []byte("900,1,aka,OTHER BANK,-0-\n\x1a")},
			File{Name: names[0], Data: []byte("900,SAMPLE BANK,-0-," + program + strings.Repeat(",-0-", 8) + "\n\x1a")})
		lists, _, err := Read(Source{Files: files}, today)
		if err != nil || len(lists) != 2 || lists[0].Count() != 6 || lists[1].Name != OFACNonSDN || lists[1].Count() != 2 {
			t.Error(names, lists, err)
		}
	}
}

func TestEditionThatIsCutAtALineEnd(t *testing.T) {
	whole := must(os.ReadFile("testdata/sdn.csv"))
	shorter := bytes.Join(bytes.SplitAfter(whole, []byte("\n"))[:4], nil)
	for end, cut := range map[string]bool{"": true, "\x1a": false} {
		l := must(readOne([]byte(string(shorter) + end)))
		if d := l.Dropped(must(readOne(whole))); len(d.Names) != 1 || d.Suspect != cut || (l.Notes != nil) != cut {
			t.Errorf("ending in %q: %#v, %q", end, d, l.Notes)
		}
	}
}

func TestFirstEditionThatIsCutOff(t *testing.T) {
	for end, cut := range map[string]bool{"": true, "\x1a": false} {
		l := must(readOne([]byte("1,SAMPLE,-0-,MADE-UP" + strings.Repeat(",-0-", 8) + "\n" + end)))
		l.KeepParts(must(readOne(must(os.ReadFile("testdata/alt.csv")))))
		if d := l.Dropped(&List{}); d.Suspect || d.Many != cut || (Watchlist(l).Caveat() != "") != cut {
			t.Errorf("ending in %q: %#v", end, d)
		}
	}
}

func TestEverySheetIsReadOrRefused(t *testing.T) {
	table := func(name, text string) sheet.Table {
		header, row, _ := strings.Cut(text, "\n")
		made := sheet.Table{Name: name, Rows: [][]string{strings.Split(row, ",")}}
		for cell := range strings.SplitSeq(header, ",") {
			made.Columns = append(made.Columns, sheet.Column{Header: cell})
		}
		return made
	}
	const plain = "Name,Country\nSample Gems,RU"
	ofac := "1,SAMPLE" + strings.Repeat(",-0-", 10)
	for sheets, read := range map[[2]string]bool{
		{plain, "Zeltrix\nQuorvane Mining"}:              true,
		{plain, "No,Designated body\n1,Quorvane Mining"}: false,
		{ofac + "\n" + ofac, "Name\nQuorvane Mining"}:    false,
	} {
		var file bytes.Buffer
		must(0, sheet.WriteTables(&file, table("S1", sheets[0]), table("S2", sheets[1])))
		l, err := readOne(file.Bytes())
		if (err == nil) != read || read && verdict(Watchlist(l), "Quorvane Mining") != screen.Flagged {
			t.Errorf("%q: %v", sheets, err)
		}
	}
}
