package sheet

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"iter"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/internal/cellguard"
)

// trialBytes is how much of a text is read to choose the separator.
const trialBytes = 64 << 10

var (
	separators    = []string{",", ";", "\t", "|", "^", "~"}
	separatorLine = lazyregexp.New(`^"?(?i:sep)=([^"\r\n])`) // Excel's own first line
)

func readText(content []byte, stated Format, known func(string) bool) (*Sheet, error) {
	text, encoding, err := decode(content, encodingOf(content, stated.Encoding))
	if err != nil {
		return nil, err
	}
	separator := findSeparator(text[:min(len(text), trialBytes)], stated.Separator, known)
	rows, err := packText(text, separator)
	if err != nil {
		return nil, err
	}
	return &Sheet{Format: Format{Separator: separator, Encoding: encoding}, EncodingNote: noteOn(text, encoding), Rows: rows.all}, nil
}

// packText reads all rows of a text. It stops at the first row past a limit.
func packText(text []byte, separator string) (rows packedRows, err error) {
	for line := range bytes.Lines(text) {
		if err := checkLimit(len(line), entryBytesMax, "bytes in one row"); err != nil {
			return nil, err
		}
	}
	size := extent{quotas: new(newQuotas(len(text)))}
	for row := range textRows(withoutPadding(text, separator), separator) {
		filled := 0
		for at, cell := range row.Cells {
			if cell == "" {
				continue
			}
			filled = at + 1
			if err := checkLimit(len(cell), cellBytesMax, "bytes in one cell"); err != nil {
				return nil, fmt.Errorf("row %d: %w", row.Line, err)
			}
			if err := size.text.add(len(cell)); err != nil {
				return nil, err
			}
		}
		if err := size.add(row.Line, row.Cells[:filled]); err != nil {
			return nil, err
		}
		rows = append(rows, packedRow{
			line: row.Line, cells: strings.Join(row.Cells[:filled], cellEnd), width: len(row.Cells), broken: row.Broken, swallows: row.Swallows,
		})
	}
	// Excel may save all its empty columns. One stays, because a cell too many shows that a row is shifted.
	for i := range rows {
		rows[i].width = min(rows[i].width, size.width+1)
	}
	return rows, nil
}

// withoutPadding spares the parser the empty columns that Excel may save. It shortens each line that ends with more
// than ColumnsMax separators, and all by the same count, so that their widths can still be compared.
func withoutPadding(text []byte, separator string) []byte {
	padding := func(line []byte) (length int) {
		line = bytes.TrimRight(line, "\r\n")
		if length = len(line) - len(bytes.TrimRight(line, separator)); length <= ColumnsMax*len(separator) {
			return 0
		}
		return length
	}
	least := len(text) + 1
	for line := range bytes.Lines(text) {
		least = min(least, cmp.Or(padding(line), least))
	}
	if least > len(text) {
		return text
	}
	var short []byte
	for line := range bytes.Lines(text) {
		end := len(bytes.TrimRight(line, "\r\n"))
		surplus := max(min(padding(line), least)-len(separator), 0)
		short = append(append(short, line[:end-surplus]...), line[end:]...)
	}
	return short
}

// findSeparator gives the separator under which most headers are known.
func findSeparator(text []byte, stated string, known func(string) bool) (separator string) {
	candidates := separators
	if stated != "" {
		candidates = []string{stated}
	} else if m := separatorLine.FindSubmatch(text); m != nil {
		candidates = []string{string(m[1])}
	}
	count, width := 0, -1
	for _, candidate := range candidates {
		header, n := (&Sheet{Rows: textRows(text, candidate)}).Header(known)
		if cmp.Or(n-count, len(header.Cells)-width) > 0 {
			separator, count, width = candidate, n, len(header.Cells)
		}
	}
	return separator
}

// textRows goes on with the next line after a stray quotation mark, which would otherwise
// swallow the rows below it.
func textRows(all []byte, separator string) iter.Seq[Row] {
	regular := sync.OnceValue(func() bool { return isRegular(all, separator) })
	return func(yield func(Row) bool) {
		text, line := all, 1
		widest := 0 // of the rows above
		r := newReader(text, separator)
		for {
			before := r.InputOffset()
			cells, err := r.Read()
			if errors.Is(err, io.EOF) {
				return
			}
			read := text[before:r.InputOffset()]
			record := bytes.TrimLeft(read, "\r\n")
			blank := len(read) - len(record)
			row := Row{Line: line + bytes.Count(read[:blank], []byte("\n")), Cells: cells}
			line += bytes.Count(read, []byte("\n"))
			suspect := ""
			if err == nil {
				suspect = swallowing(record, cells, min(len(cells), cmp.Or(widest, len(cells))), separator)
			}
			if err != nil || suspect != "" && (isDitto(suspect, separator) || !regular()) {
				record, text, _ = bytes.Cut(text[int(before)+blank:], []byte("\n"))
				row.Cells, row.Broken = readLeniently(record, separator)
				r, line = newReader(text, separator), row.Line+1
			} else {
				row.Swallows = suspect != ""
			}
			if len(row.Cells) > 1 {
				widest = max(widest, len(row.Cells))
			}
			for i, cell := range row.Cells {
				if cell != "" {
					row.Cells[i] = cellguard.Unguard(trim(cell))
				}
			}
			if (row.Broken > 0 || row.Filled() > 0) && !yield(row) || err != nil && len(text) == 0 {
				return
			}
		}
	}
}

// recordReader fails at a record past entryBytesMax, as it does at an unmatched quotation mark.
type recordReader struct {
	*csv.Reader
	limiter *entryLimiter
}

func newReader(text []byte, separator string) recordReader {
	limiter := &entryLimiter{Reader: bytes.NewReader(text)}
	r := csv.NewReader(limiter)
	r.Comma, _ = utf8.DecodeRuneInString(separator)
	r.FieldsPerRecord, r.TrimLeadingSpace = -1, strings.TrimSpace(separator) != ""
	return recordReader{r, limiter}
}

func (r recordReader) Read() ([]string, error) {
	r.limiter.pending = 0
	return r.Reader.Read()
}

// swallowing returns the cell of several lines that may hold a whole row, or "". The record then begins and ends
// with lines that are wide enough to be rows.
func swallowing(record []byte, cells []string, width int, separator string) string {
	count := func(text string) int { // in prose, a space follows a separator
		return strings.Count(text, separator) - strings.Count(text, separator+" ")
	}
	for _, cell := range cells {
		if !strings.Contains(cell, "\n") || count(cell) < max(len(cells)-1, 2) {
			continue
		}
		lines := strings.Split(strings.TrimRight(string(record), "\r\n"), "\n")
		if min(count(lines[0]), count(lines[len(lines)-1])) >= width-1 {
			return cell
		}
	}
	return ""
}

// isDitto reports whether both quotation marks around a text stand alone in their cells.
func isDitto(text, separator string) bool {
	text = strings.ReplaceAll(strings.Trim(text, " "), separator, "\n")
	return strings.HasPrefix(text, "\n") && strings.HasSuffix(text, "\n")
}

// isRegular reports whether a text is valid CSV with rows of one width, apart from titles.
func isRegular(text []byte, separator string) bool {
	r := newReader(text, separator)
	r.ReuseRecord = true
	for width := 0; ; {
		cells, err := r.Read()
		if err != nil {
			return errors.Is(err, io.EOF)
		}
		if len(cells) > 1 {
			if width = cmp.Or(width, len(cells)); width != len(cells) {
				return false
			}
		}
	}
}

// readLeniently reads one line in which a quotation mark may be an inch mark.
func readLeniently(line []byte, separator string) (cells []string, broken int) {
	r := newReader(line, separator)
	if cells, err := r.Read(); !errors.Is(err, csv.ErrBareQuote) {
		return nil, len(cells) + 1
	}
	r = newReader(append(bytes.Clone(line), '\n'), separator)
	r.LazyQuotes = true
	cells, err := r.Read()
	if err != nil || strings.HasSuffix(cells[len(cells)-1], "\n") {
		return nil, max(len(cells), 1)
	}
	return cells, 0
}
