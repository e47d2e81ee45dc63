package sheet

import (
	"archive/zip"
	"bufio"
	"bytes"
	"cmp"
	"encoding/xml"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/xuri/excelize/v2"
)

// digitsMax is Excel's precision, beyond which excelize shortens a number.
const digitsMax = 15

// isPlain reports whether excelize neither shortens a cell nor escapes it beyond XML.
func (c Column) isPlain(cell string) bool {
	return len(cell) <= excelize.TotalCellChars && !strings.Contains(cell, "_x") && (!c.Number || len(cell) <= digitsMax)
}

// copyWithRows copies a sheet that has only its header, and adds rows of plain cells. It writes the same bytes as
// excelize, which takes several times as long and buffers the sheet.
func (t Table) copyWithRows(archive *zip.Writer, sheet *zip.File) error {
	r, err := sheet.Open()
	if err != nil {
		return err
	}
	defer r.Close()
	empty, readErr := io.ReadAll(r)
	member, err := archive.Create(sheet.Name)
	if err := cmp.Or(readErr, err); err != nil {
		return err
	}
	letters := make([]string, len(t.Columns))
	for i := range letters {
		letters[i], _ = excelize.ColumnNumberToName(i + 1) // the header has these columns
	}
	end := bytes.LastIndex(empty, []byte("</sheetData>"))
	w := bufio.NewWriterSize(member, 64<<10)
	w.Write(empty[:end])
	n := 1
	var text []byte // of one row
	for row := range t.rows() {
		n++
		number := strconv.Itoa(n)
		text = append(text[:0], `<row r="`+number+`">`...)
		for i, cell := range row {
			if cell != "" {
				text = t.Columns[i].appendCell(text, letters[i], number, cell)
			}
		}
		text = append(text, `</row>`...)
		w.Write(text)
	}
	w.Write(empty[end:])
	return w.Flush()
}

// appendCell appends the XML of a cell that is not empty.
func (c Column) appendCell(out []byte, letters, row, cell string) []byte {
	out = append(out, `<c r="`...)
	out = append(out, letters...)
	out = append(out, row...)
	if value, ok := c.number(cell); ok {
		out = append(out, `"><v>`...)
		out = strconv.AppendFloat(out, value, 'f', -1, 64)
		return append(out, `</v></c>`...)
	}
	out = append(out, `" t="inlineStr"><is><t`...)
	if isXMLSpace(cell[0]) || isXMLSpace(cell[len(cell)-1]) {
		out = append(out, ` xml:space="preserve"`...)
	}
	out = append(out, '>')
	if mayNeedEscape(cell) {
		var escaped strings.Builder
		_ = xml.EscapeText(&escaped, []byte(cell)) // a Builder does not fail
		cell = strings.ReplaceAll(escaped.String(), "&#xA;", "\n")
	}
	out = append(out, cell...)
	return append(out, `</t></is></c>`...)
}

func isXMLSpace(c byte) bool { return c == ' ' || c == '\t' || c == '\r' || c == '\n' }

// mayNeedEscape is false only of text that stands in XML as it is.
func mayNeedEscape(text string) bool {
	for i := range len(text) {
		if suspectBytes[text[i]] {
			return true
		}
	}
	return !utf8.ValidString(text)
}

// suspectBytes marks markup, control characters, and the first byte of U+FFFE and U+FFFF, which XML forbids.
var suspectBytes = func() [256]bool {
	suspect := [256]bool{'"': true, '&': true, '\'': true, '<': true, '>': true, 0xEF: true}
	for c := range ' ' {
		suspect[c] = c != '\n'
	}
	return suspect
}()
