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
	// Stream, if set, stands for Rows, which would take too much memory. It runs twice, and may reuse a row's slice.
	Stream iter.Seq[[]string]
}

// columnWidthMax is in characters.
const columnWidthMax = 60

// WriteTables saves a workbook for reading: headers stay in view and columns fit their text.
// No cell becomes a formula. Equal tables give equal bytes.
func WriteTables(w io.Writer, tables ...Table) error {
	file := excelize.NewFile().SetZipWriter(func(w io.Writer) excelize.ZipWriter { return newZIP(w) })
	defer file.Close()
	bold, err := file.NewStyle(&excelize.Style{Font: &excelize.Font{Bold: true}})
	if err != nil {
		return err
	}
	plain := map[string]Table{} // by member of the archive
	for i, t := range tables {
		widths, isPlain := t.measure()
		if isPlain {
			plain["xl/worksheets/sheet"+strconv.Itoa(i+1)+".xml"] = t
			t.Rows, t.Stream = nil, nil
		}
		if i == 0 {
			err = file.SetSheetName(file.GetSheetName(0), t.Name)
		} else {
			_, err = file.NewSheet(t.Name)
		}
		if err == nil {
			err = t.write(file, widths, bold)
		}
		if err != nil {
			return err
		}
	}
	packed, err := file.WriteToBuffer()
	if err != nil {
		return err
	}
	return repack(w, packed.Bytes(), plain)
}

// newZIP replaces the default compressor, which takes three times as long.
func newZIP(w io.Writer) *zip.Writer {
	z := zip.NewWriter(w)
	compressor, _ := flate.NewWriter(nil, 2) // the level is valid
	z.RegisterCompressor(zip.Deflate, func(w io.Writer) (io.WriteCloser, error) {
		compressor.Reset(w) // z writes one file at a time
		return compressor, nil
	})
	return z
}

func (t Table) rows() iter.Seq[[]string] {
	if t.Stream != nil {
		return t.Stream
	}
	return slices.Values(t.Rows)
}

// measure returns the widths of the columns' cells, and whether copyWithRows can write them all.
func (t Table) measure() (widths []int, plain bool) {
	widths, plain = make([]int, len(t.Columns)), true
	count := 0
	for row := range t.rows() {
		count++
		for i, width := range widths {
			plain = plain && t.Columns[i].isPlain(row[i])
			if width < columnWidthMax && width < len(row[i]) {
				widths[i] = max(width, utf8.RuneCountInString(row[i]))
			}
		}
	}
	return widths, plain && count < excelize.TotalRows
}

func (t Table) write(file *excelize.File, widths []int, headerStyle int) error {
	out, err := file.NewStreamWriter(t.Name)
	if err != nil {
		return err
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
	for row := range t.rows() {
		n++
		if err := out.SetRow("A"+strconv.Itoa(n), cellsOf(t.Columns, row)); err != nil {
			return err
		}
	}
	return out.Flush()
}

// repack copies a workbook, and adds the rows of the plain tables. It sorts the members, since excelize writes streamed
// sheets in map order.
func repack(w io.Writer, packed []byte, plain map[string]Table) error {
	in, err := zip.NewReader(bytes.NewReader(packed), int64(len(packed)))
	if err != nil {
		return err
	}
	slices.SortFunc(in.File, func(a, b *zip.File) int { return strings.Compare(a.Name, b.Name) })
	out := newZIP(w)
	for _, f := range in.File {
		if t, ok := plain[f.Name]; ok {
			err = t.copyWithRows(out, f)
		} else {
			err = out.Copy(f)
		}
		if err != nil {
			return err
		}
	}
	return out.Close()
}
