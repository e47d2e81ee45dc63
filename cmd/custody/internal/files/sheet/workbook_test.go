package sheet

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"
)

// zipped makes a workbook of one sheet, with parts under unusual names.
func zipped(sheet string) []byte {
	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	for name, content := range map[string]string{
		"_rels/.rels": `<Relationships><Relationship Id="a" Type="x/officeDocument" Target="/b/Book.xml"/></Relationships>`,
		`b\book.xml`:  `<workbook><sheets><sheet name="A &amp; B" r:id="one"/></sheets></workbook>`,
		"b/_rels/book.xml.rels": `<Relationships><Relationship Id="one" Type="x/worksheet" Target="../one.xml"/>
			<Relationship Id="two" Type="x/sharedStrings" Target="s.xml"/></Relationships>`,
		"b/s.xml": "\ufeff" + `<sst><si/><si><r><rPr><b/></rPr><t>V</t></r><r><t>S1</t></r><rPh><t>guide</t></rPh></si></sst>`,
		"one.xml": sheet,
	} {
		part, _ := archive.Create(name)
		io.WriteString(part, content)
	}
	archive.Close()
	return file.Bytes()
}

func inSheet(rows string) string { return "<worksheet><sheetData>" + rows + "</sheetData></worksheet>" }

var sheetForms = map[string]string{
	inSheet(`<row><c t="s"><v>1</v></c><c/><c><f>1+1</f><v>2</v></c><c t="s"><v>0</v></c></row>`):                   `1["VS1" "" "2"]`,
	inSheet(`<row r="3"/><row> <c r='C4'><v>1</v></c><!-- <c> --><c r="A4" s="9"><v>2</v></c> </row>`):              `4["2" "" "1"]`,
	inSheet(`<row hidden="true"><c t="e"><v>#N/A</v></c></row>`):                                                    `1["#N/A"] hidden`,
	inSheet(`<row><c t="inlineStr"><is><t>a&lt;&#233;<![CDATA[&<]]>_x000A__x005F_x0041__x0000_</t></is></c></row>`): `1["a<é&<\n_x0041_"]`,
	`<x:worksheet><x:sheetData><x:row r="2"><x:c r="B2"><x:v>1</x:v></x:c></x:row></x:sheetData></x:worksheet>`:     `2["" "1"]`,
	`<?xml version="1.0" encoding="windows-1252"?>` + inSheet("<row><c t='str'><v>\x80</v></c></row>"):              `1["€"]`,
	inSheet(`<row><c t="s"><v>2</v></c></row>`):                                                                     "refused",
	inSheet(`<row><c r="ZZZZZZZZZZZZZZZZ1"><v>2</v></c></row>`):                                                     "refused",
	inSheet(`<row r="2"/><row r="2"/>`):                                                                             "refused",
	inSheet(`<row><c><v>a & b</v></c></row>`):                                                                       "refused",
	inSheet(`<row><c><v>1</c></row>`):                                                                               "refused",
	inSheet(`<row><c><v>1</v></c></c></row><row><c><v>2</v></c></row>`):                                             "refused",
}

func told(content []byte) (rows string) {
	sheets, err := readWorkbook(content)
	if err != nil {
		return "refused"
	}
	for row := range sheets[0].Rows {
		if rows += fmt.Sprintf("%d%q", row.Line, row.Cells); row.Hidden {
			rows += " hidden"
		}
	}
	return rows
}

func TestWorkbooksOfOtherPrograms(t *testing.T) {
	for sheet, want := range sheetForms {
		if got := told(zipped(sheet)); got != want {
			t.Errorf("%s gives %s, not %s", sheet, got, want)
		}
	}
}

func TestSheetThatIsCutOffIsRefused(t *testing.T) {
	whole := inSheet(`<row><c><v>1.25</v></c></row><row><c><v>2.5</v></c></row>`)
	for end := range len(whole) {
		if got := told(zipped(whole[:end])); got != "refused" {
			t.Errorf("%s gives %s", whole[:end], got)
		}
	}
}

// The reference is excelize, reading the same cells by itself.
func TestNumberFormatsCountInEveryRow(t *testing.T) {
	const far = 6_000
	styles := []*excelize.Style{}
	for id := range 60 {
		if !isBuiltInDate(id) {
			styles = append(styles, &excelize.Style{NumFmt: id})
		}
	}
	for _, format := range []string{"00000", "0.000", "[$€-407]#,##0", "hh:mm", "General", "0.0%"} {
		styles = append(styles, &excelize.Style{CustomNumFmt: &format})
	}
	for _, date1904 := range []bool{false, true} {
		file := excelize.NewFile()
		file.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: &date1904})
		want := ""
		for i, style := range styles {
			id, _ := file.NewStyle(style)
			var cells []string
			for column, stored := range []string{"0.615", "7", "45678.125"} {
				cell, _ := excelize.CoordinatesToCellName(1+column, far+i)
				file.SetCellDefault("Sheet1", cell, stored)
				file.SetCellStyle("Sheet1", cell, cell, id)
				shown, _ := file.GetCellValue("Sheet1", cell)
				cells = append(cells, withFormat(stored, shown))
			}
			want += fmt.Sprintf("%d%q", far+i, cells)
		}
		content, _ := file.WriteToBuffer()
		if got := told(content.Bytes()); got != want || !strings.Contains(got, `"7 €"`) {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func FuzzWorksheet(f *testing.F) {
	for sheet := range sheetForms {
		f.Add(sheet)
	}
	f.Fuzz(func(t *testing.T, sheet string) {
		if _, err := readWorkbook(zipped(sheet)); err != nil && strings.Contains(err.Error(), "runtime error") {
			t.Fatal(err)
		}
	})
}
