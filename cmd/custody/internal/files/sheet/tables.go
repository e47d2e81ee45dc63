package sheet

import (
	"archive/zip"
	"bytes"
	"io"
	"iter"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/klauspost/compress/flate"
	"github.com/xuri/excelize/v2"
)

// Table is one sheet of a workbook.
type Table struct {
	Name    string
	Columns []Column
	Rows    [][]string
	// Stream, if set, stands for Rows, which would take too much memory. It runs twice.
	Stream iter.Seq[[]string]
}

// columnWidthMax is in characters.
const columnWidthMax = 60

// WriteTables saves a workbook for reading: headers stay in view and columns fit their text.
// No cell becomes a formula. Equal tables give equal bytes.
func WriteTables(w io.Writer, tables ...Table) error {
	file := excelize.NewFile().SetZipWriter(func(w io.Writer) excelize.ZipWriter {
		z := zip.NewWriter(w) // the default compressor takes three times as long
		z.RegisterCompressor(zip.Deflate, func(w io.Writer) (io.WriteCloser, error) { return flate.NewWriter(w, 2) })
		return z
	})
	defer file.Close()
	bold, err := file.NewStyle(&excelize.Style{Font: &excelize.Font{Bold: true}})
	if err != nil {
		return err
	}
	for i, t := range tables {
		if i == 0 {
			err = file.SetSheetName(file.GetSheetName(0), t.Name)
		} else {
			_, err = file.NewSheet(t.Name)
		}
		if err == nil {
			err = t.write(file, bold)
		}
		if err != nil {
			return err
		}
	}
	packed, err := file.WriteToBuffer()
	if err != nil {
		return err
	}
	return sortMembers(w, packed.Bytes())
}

func (t Table) write(file *excelize.File, headerStyle int) error {
	out, err := file.NewStreamWriter(t.Name)
	if err != nil {
		return err
	}
	rows := t.Stream
	if rows == nil {
		rows = slices.Values(t.Rows)
	}
	widths := make([]int, len(t.Columns))
	for row := range rows {
		for i, width := range widths {
			if width < columnWidthMax && width < len(row[i]) {
				widths[i] = max(width, utf8.RuneCountInString(row[i]))
			}
		}
	}
	header := make([]any, len(t.Columns))
	for i, c := range t.Columns {
		header[i] = excelize.Cell{StyleID: headerStyle, Value: c.Header}
		width := max(widths[i], utf8.RuneCountInString(c.Header))
		if err := out.SetColWidth(i+1, i+1, float64(min(width+2, columnWidthMax))); err != nil {
			return err
		}
	}
	if err := out.SetPanes(&excelize.Panes{Freeze: true, YSplit: 1, TopLeftCell: "A2", ActivePane: "bottomLeft"}); err != nil {
		return err
	}
	if err := out.SetRow("A1", header); err != nil {
		return err
	}
	n := 1
	for row := range rows {
		n++
		if err := out.SetRow("A"+strconv.Itoa(n), cellsOf(t.Columns, row)); err != nil {
			return err
		}
	}
	return out.Flush()
}

// sortMembers copies a ZIP archive in the order of its names. excelize writes streamed sheets in map order.
func sortMembers(w io.Writer, packed []byte) error {
	in, err := zip.NewReader(bytes.NewReader(packed), int64(len(packed)))
	if err != nil {
		return err
	}
	slices.SortFunc(in.File, func(a, b *zip.File) int { return strings.Compare(a.Name, b.Name) })
	out := zip.NewWriter(w)
	for _, f := range in.File {
		if err := out.Copy(f); err != nil {
			return err
		}
	}
	return out.Close()
}
