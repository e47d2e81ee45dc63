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
	for row := range t.rows() {
		n++
		number := strconv.Itoa(n)
		w.WriteString(`<row r="` + number + `">`)
		for i, cell := range row {
			t.Columns[i].writeCell(w, letters[i], number, cell)
		}
		w.WriteString(`</row>`)
	}
	w.Write(empty[end:])
	return w.Flush()
}

func (c Column) writeCell(w *bufio.Writer, letters, row, cell string) {
	if cell == "" {
		return
	}
	w.WriteString(`<c r="`)
	w.WriteString(letters)
	w.WriteString(row)
	if value, ok := c.number(cell); ok {
		w.WriteString(`"><v>` + strconv.FormatFloat(value, 'f', -1, 64) + `</v></c>`)
		return
	}
	w.WriteString(`" t="inlineStr"><is><t`)
	if strings.Trim(cell, " \t\r\n") != cell {
		w.WriteString(` xml:space="preserve"`)
	}
	w.WriteString(">")
	if strings.ContainsFunc(cell, mayNeedEscape) {
		var escaped strings.Builder
		_ = xml.EscapeText(&escaped, []byte(cell)) // a Builder does not fail
		cell = strings.ReplaceAll(escaped.String(), "&#xA;", "\n")
	}
	w.WriteString(cell)
	w.WriteString(`</t></is></c>`)
}

func mayNeedEscape(r rune) bool {
	return r < ' ' && r != '\n' || r == '"' || r == '&' || r == '\'' || r == '<' || r == '>' || r >= utf8.RuneError
}
