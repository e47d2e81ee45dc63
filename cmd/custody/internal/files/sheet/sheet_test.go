package sheet

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestWrittenTextStaysText(t *testing.T) {
	var rows [][]string
	for _, text := range []string{"=1+1", "+32 3", "-2+3", "@SUM(A1)", "007", "'007", "'=1", "104074311011", "钻石; \"é\"\nmore"} {
		rows = append(rows, []string{text, "1.5"})
	}
	for _, format := range []Format{{}, {Separator: ";", DecimalComma: true}, {Separator: "\t"}, {Workbook: true}} {
		var file bytes.Buffer
		if err := Write(&file, format, []Column{{Header: "=name"}, {"carat", true}}, rows); err != nil {
			t.Fatal(err)
		}
		if !format.Workbook && regexp.MustCompile("(\n|\ufeff)\x00?[-=+@0]").Match(file.Bytes()) {
			t.Errorf("%+v: a cell is not guarded in %q", format, file.Bytes())
		}
		sheets, err := Read(file.Bytes(), Format{}, func(header string) bool { return header == "carat" })
		if err != nil {
			t.Fatal(err)
		}
		number := "1.5"
		if format.DecimalComma {
			number = "1,5"
		}
		got := slices.Collect(sheets[0].Rows)[1:]
		if !slices.EqualFunc(got, rows, func(got Row, want []string) bool { return got.Cell(0) == want[0] && got.Cell(1) == number }) {
			t.Errorf("%+v: %+v", format, got)
		}
	}
}

func TestOtherFilesAreNamed(t *testing.T) {
	for content, want := range map[string]string{
		"PK\x03\x04mimetypeapplication/vnd.oasis.opendocument": ".ods", "\xd0\xcf\x11\xe0": ".xls", "%PDF-1.4": "PDF", "<html>": "web page", "carat,shape\n1\x00,oval": "zero bytes",
	} {
		if _, err := Read([]byte(content), Format{}, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", content, err)
		}
	}
}

func TestRowOfGoodsIsNoHeader(t *testing.T) {
	known := func(cell string) bool {
		return slices.Contains(strings.Fields("sku carat price name supplier company date x y z ruby"), strings.ToLower(cell))
	}
	for name, c := range map[string]struct {
		text string
		line int
	}{
		"tick marks":                      {"SKU,Carat,Web,Etsy,Fair\nA,1.01,,,\nB,0.5,x,x,X\n", 1},
		"tick marks without figures":      {"Ours,Name,Web,Etsy,Fair\n,Band,x,x,x\n", 1},
		"several words of headers":        {"Ours,Carat,Kind,Web,Etsy\nA,1.01,Ruby,x,y\n", 1},
		"a header without a known word":   {"Nummer,Gewicht,Netz\nA-1,1.01,\nA-2,0.50,x\n", 1},
		"a header with an empty cell":     {",Nummer,Gewicht\n1,A-1,1.01\n", 1},
		"a row without figures":           {"Name,Kind,Role\nQuorvane,Company,Supplier\n", 1},
		"a title":                         {"Price\n\nSKU,Carat,Web,Etsy,Fair\nB,0.5,x,y,z\n", 3},
		"a letterhead":                    {"Supplier,Example Gems,Date,2026-03-02\nOurs,Carat,Name,Price\nA,1,B,2\n", 2},
		"a letterhead without figures":    {"Supplier,Example Gems\nSKU,Carat\nA,1\n", 2},
		"a letterhead above a blank line": {"Company,Example Gems,Antwerp\n\nOurs,Name,Price\nA,B,2\n", 3},
		"a letterhead above figures":      {"Supplier,Example Gems,Antwerp\nOurs,Carat,Price\nA,1,2\n", 2},
		"totals above the table":          {"Carat,Price\n12.5,900\nOurs,Lot,SKU,Carat,Price\nA,B,C,1,2\n", 3},
		"groups above the header":         {"Ruby,Ruby,Sale,Sale\nSKU,Carat,Price,Date\nA,1,2,3\n", 2},
		"a year in the header":            {"Our,stock,by,year\nSKU,Carat,Price,2026\nA,1,2,3\n", 2},
	} {
		sheets, err := Read([]byte(c.text), Format{}, known)
		if err != nil {
			t.Fatal(err)
		}
		if header, _ := sheets[0].Header(known); header.Line != c.line {
			t.Errorf("%s: the header is line %d, expected %d", name, header.Line, c.line)
		}
	}
}
