package sheet

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"io"
	"iter"
	"strings"
	"unicode/utf8"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

// trialBytes is how much of a text is read to choose encoding and separator.
const trialBytes = 64 << 10

var (
	separators    = []string{",", ";", "\t", "|", "^", "~"}
	separatorLine = lazyregexp.New(`^"?(?i:sep)=([^"\r\n])`) // Excel's own first line
)

func readText(content []byte, stated Format, known func(string) bool) (*Sheet, error) {
	s := &Sheet{}
	best, ties := -1, 0
	for _, encoding := range encodings(content, stated.Encoding) {
		head, err := decode(content[:min(len(content), trialBytes)], encoding)
		if err != nil {
			return nil, err
		}
		separator, count := findSeparator(head, stated.Separator, known)
		if count > best {
			s.Format, best, ties = Format{Separator: separator, Encoding: encoding}, count, 0
		} else if count == best {
			ties++
		}
	}
	text, err := decode(content, s.Format.Encoding)
	if ties > 0 {
		s.Unsure = firstNotASCII(text)
	}
	s.Rows = textRows(text, s.Format.Separator)
	return s, err
}

// findSeparator gives the separator under which most headers are known, and how many.
func findSeparator(text []byte, stated string, known func(string) bool) (separator string, count int) {
	candidates := separators
	if stated != "" {
		candidates = []string{stated}
	} else if m := separatorLine.FindSubmatch(text); m != nil {
		candidates = []string{string(m[1])}
	}
	width := -1
	for _, candidate := range candidates {
		header, n := (&Sheet{Rows: textRows(text, candidate)}).Header(known)
		if cmp.Or(n-count, len(header.Cells)-width) > 0 {
			separator, count, width = candidate, n, len(header.Cells)
		}
	}
	return separator, count
}

// textRows goes on with the next line after a stray quotation mark, which would otherwise
// swallow the rows below it.
func textRows(all []byte, separator string) iter.Seq[Row] {
	return func(yield func(Row) bool) {
		text, line := all, 1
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
			if err != nil || swallowsRow(cells, separator) {
				record, text, _ = bytes.Cut(text[int(before)+blank:], []byte("\n"))
				row.Cells, row.Broken = readLeniently(record, separator)
				r, line = newReader(text, separator), row.Line+1
			}
			for i, cell := range row.Cells {
				row.Cells[i] = unguard(trim(cell))
			}
			if (row.Broken > 0 || row.Filled() > 0) && !yield(row) || err != nil && len(text) == 0 {
				return
			}
		}
	}
}

func newReader(text []byte, separator string) *csv.Reader {
	r := csv.NewReader(bytes.NewReader(text))
	r.Comma, _ = utf8.DecodeRuneInString(separator)
	r.FieldsPerRecord, r.TrimLeadingSpace = -1, strings.TrimSpace(separator) != ""
	return r
}

// swallowsRow tells whether a cell of several lines holds a whole row, as one between two
// ditto marks does. In prose, a space follows a separator.
func swallowsRow(cells []string, separator string) bool {
	for _, cell := range cells {
		if strings.Contains(cell, "\n") && strings.Count(cell, separator)-strings.Count(cell, separator+" ") >= max(len(cells)-1, 2) {
			return true
		}
	}
	return false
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

// unguard takes off what keeps a spreadsheet from changing a cell: ="007" or '=1+1.
func unguard(cell string) string {
	if len(cell) > 2 && strings.HasPrefix(cell, `="`) && strings.HasSuffix(cell, `"`) {
		return cell[2 : len(cell)-1]
	}
	if rest, ok := strings.CutPrefix(cell, "'"); ok && (needsGuard(rest) || isDigits(rest)) {
		return rest
	}
	return cell
}

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }
