package released

import (
	"archive/zip"
	_ "embed"
	"encoding/xml"
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// skeleton is a released workbook with each worksheet cut off before <cols>. It stands in for excelize, whose output
// may change.
//
//go:embed workbook.zip
var skeleton string

type sheet struct {
	Headers []string // "#" begins that of a column of numbers
	Rows    [][]string
}

func table(headers ...string) sheet { return sheet{Headers: headers} }

// WriteWorkbook writes declaration.xlsx. Its members are frozen, but not their compression.
func (d *Declaration) WriteWorkbook(w io.Writer) error {
	in, err := zip.NewReader(strings.NewReader(skeleton), int64(len(skeleton)))
	if err != nil {
		return err
	}
	sheets := []sheet{d.aboutTable(), d.totalsTable(), d.materialsTable(), d.refinersTable(), d.suppliersTable(), d.causesTable()}
	out := zip.NewWriter(w)
	for _, f := range in.File {
		content, err := fs.ReadFile(in, f.Name)
		if err != nil {
			return err
		}
		if strings.HasPrefix(f.Name, "xl/worksheets/") {
			content = sheets[0].appendXML(content)
			sheets = sheets[1:]
		}
		member, err := out.Create(f.Name)
		if err == nil {
			_, err = member.Write(content)
		}
		if err != nil {
			return err
		}
	}
	return out.Close()
}

func (s sheet) appendXML(b []byte) []byte {
	b = append(b, "<cols>"...)
	for x, header := range slices.Backward(s.Headers) {
		width := len(strings.TrimPrefix(header, "#"))
		for _, row := range s.Rows {
			width = max(width, utf8.RuneCountInString(row[x]))
		}
		b = fmt.Appendf(b, `<col min="%d" max="%[1]d" width="%d" customWidth="1"/>`, x+1, min(width+2, 60))
	}
	b = append(b, `</cols><sheetData><row r="1">`...)
	for x, header := range s.Headers {
		b = fmt.Appendf(b, `<c r="%c1" s="1" t="inlineStr"><is><t>%s</t></is></c>`, 'A'+x, strings.TrimPrefix(header, "#"))
	}
	for y, row := range s.Rows {
		b = fmt.Appendf(b, `</row><row r="%d">`, y+2)
		for x, cell := range row {
			if strings.HasPrefix(s.Headers[x], "#") && cell != unknown {
				number, _ := strconv.ParseFloat(cell, 64) // amount or Itoa wrote it
				b = fmt.Appendf(b, `<c r="%c%d"><v>%s</v></c>`, 'A'+x, y+2, strconv.FormatFloat(number, 'f', -1, 64))
			} else if cell != "" {
				b = fmt.Appendf(b, `<c r="%c%d" t="inlineStr"><is>%s</is></c>`, 'A'+x, y+2, cellXML(cell))
			}
		}
	}
	return append(b, "</row></sheetData></worksheet>"...)
}

// cellUnitsMax is the length of a cell in UTF-16.
const cellUnitsMax = 32767

var (
	cellEscape      = regexp.MustCompile(`_x[[:xdigit:]]{4}_`)
	chainedEscape   = regexp.MustCompile(`^_x005F_x[[:xdigit:]]{4}_`)
	surrogateEscape = regexp.MustCompile(`(?i)^(_x005F)?_xD[89A-F]`)
)

func cellXML(text string) string {
	units := 0
	for at, r := range text {
		if units += utf16.RuneLen(r); units > cellUnitsMax {
			text = text[:at]
			break
		}
	}
	element := "<t>"
	if strings.Trim(text, " \t\r\n") != text {
		element = `<t xml:space="preserve">`
	}
	var escaped strings.Builder
	_ = xml.EscapeText(&escaped, []byte(text)) // a Builder does not fail
	text = strings.ReplaceAll(escaped.String(), "&#xA;", "\n")
	for at := cellEscape.FindStringIndex(text); at != nil; at = cellEscape.FindStringIndex(text) {
		element += text[:at[0]]
		if rest := text[at[0]:]; chainedEscape.MatchString(rest) && !surrogateEscape.MatchString(rest) {
			element += "_x005F"
		}
		if escape := text[at[0]:at[1]]; !surrogateEscape.MatchString(escape) {
			element += "_x005F" + escape
		}
		text = text[at[1]:]
	}
	return element + text + "</t>"
}
