package sanctions

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// OFAC's files have no header. The first column is the number of the entry:
//
//	sdn.csv           number, name, type, programs, and eight more
//	alt.csv           number, own number, aka/fka/nka, name, remarks
//	add.csv           number, own number, street, city, country, remarks
//	sdn_comments.csv  number, the rest of a remark
const (
	namesWidth     = 12
	addressesWidth = 6
	emptyMark      = "-0-"
	// titleRowsMax is how many rows somebody may have put above the first entry.
	titleRowsMax = 10
)

// readOFAC returns nil if a file is not one of OFAC's.
func readOFAC(data []byte, encoding string) (*Part, error) {
	for _, separator := range []string{",", ";", "\t", "|"} {
		sheets, err := sheet.Read(data, sheet.Format{Separator: separator, Encoding: encoding}, func(string) bool { return false })
		if errors.Is(err, sheet.ErrTooLarge) {
			return nil, err
		}
		if err != nil {
			return nil, nil // readTable says why
		}
		var found *Part
		var unread *sheet.Sheet
		for _, s := range sheets {
			part, err := readOFACSheet(s)
			if err != nil {
				return nil, err
			}
			if part != nil && found != nil {
				return nil, fmt.Errorf("sheet %s is another file of OFAC; save each sheet as a file of its own", s.Name)
			}
			if part != nil {
				part.Unterminated = part.Kind != Comments && (s.Format.Workbook || !hasEndMark(data))
				found = part
				continue
			}
			for row := range s.Rows {
				if row.Filled() > 0 {
					unread = s
					break
				}
			}
		}
		if found != nil && unread != nil {
			return nil, fmt.Errorf("%s is not in the layout of OFAC's files; save each sheet as a file of its own", sheetName(unread))
		}
		if found != nil || len(sheets) != 1 || sheets[0].Format.Workbook {
			return found, nil
		}
	}
	return nil, nil
}

// hasEndMark reports whether a file ends with the byte 0x1A, apart from what a spreadsheet adds to that row.
func hasEndMark(data []byte) bool {
	return bytes.HasSuffix(bytes.TrimRight(data, "\x00\r\n\t ,;|\""), []byte{0x1a})
}

var (
	nonSDNFile    = lazyregexp.New(`(?i)cons[-_ ]?(prim|alt|add|comments)|non[-_ ]?sdn`)
	nonSDNProgram = lazyregexp.New(`\b(NS-|CMIC|CCMC|CAPTA|561|FSE-|UKRAINE-EO13662)`)
)

// ofacFile is a file in OFAC's layout, which the SDN list and the consolidated non-SDN list share.
type ofacFile struct {
	name string
	*Part
}

// isNonSDN decides by the file's name, its programs, or the entries of the other files that it refers to.
func (f ofacFile) isNonSDN(all []ofacFile) bool {
	if nonSDNFile.MatchString(filepath.Base(f.name)) {
		return true
	}
	if f.Kind == Names {
		return f.hasNonSDNPrograms()
	}
	ids := map[string]bool{}
	for _, other := range all {
		if other.Kind == Names && other.isNonSDN(nil) {
			for _, row := range other.Rows {
				ids[row.ID] = true
			}
		}
	}
	return f.mostRows(func(r Row) bool { return ids[r.ID] })
}

func (p *Part) hasNonSDNPrograms() bool {
	return p != nil && p.mostRows(func(r Row) bool { return nonSDNProgram.MatchString(r.Details) })
}

func (p *Part) mostRows(match func(Row) bool) bool {
	count := 0
	for _, row := range p.Rows {
		if match(row) {
			count++
		}
	}
	return 2*count > len(p.Rows)
}

func readOFACSheet(s *sheet.Sheet) (part *Part, err error) {
	above, damaged := 0, 0
	for row := range s.Rows {
		if part == nil {
			kind := kindOf(row)
			if above++; kind == "" && (above > titleRowsMax || isNumber(row.Cell(0)) && row.Filled() > 1) {
				return nil, nil
			}
			if kind == "" {
				if row.Broken > 0 || slices.Contains(row.Cells, emptyMark) {
					damaged = row.Line
				}
				continue
			}
			if damaged > 0 {
				return nil, changed(damaged, kind)
			}
			part = &Part{Kind: kind}
		}
		if part.Kind == Comments {
			break
		}
		if row.Broken == 0 && row.Filled() <= 2 && !isNumber(row.Cell(0)) && !strings.ContainsAny(row.Cell(0), ",;") {
			continue // a note, or the end-of-file mark as a spreadsheet shows it
		}
		r, ok := ofacRow(part.Kind, row, s.Format.Workbook)
		if !ok {
			return nil, changed(row.Line, part.Kind)
		}
		if err := checkRow(row.Line, len(part.Rows), r.Text); err != nil {
			return nil, err
		}
		if r.Text != "" {
			part.Rows = append(part.Rows, r)
		}
	}
	return part, nil
}

func changed(line int, kind Kind) error {
	return fmt.Errorf("line %d is not like the other %s of OFAC: the file is cut off or was changed; download it again", line, kind)
}

// commentBytesMin tells the rest of a remark from a name in a numbered list.
const commentBytesMin = 200

func kindOf(row sheet.Row) Kind {
	marked := slices.Contains(row.Cells, emptyMark)
	switch {
	case !isNumber(row.Cell(0)):
		return ""
	case isNumber(row.Cell(1)) && slices.Contains([]string{"aka", "fka", "nka"}, strings.ToLower(row.Cell(2))):
		return Aliases
	case isNumber(row.Cell(1)) && len(row.Cells) >= addressesWidth && len(row.Cells) < namesWidth && marked:
		return Addresses
	case len(row.Cells) >= namesWidth && marked:
		return Names
	case row.Filled() == 2 && (len(row.Cell(1)) >= commentBytesMin || strings.Contains(row.Cell(1), "Linked To:")):
		return Comments
	}
	return ""
}

func ofacRow(kind Kind, row sheet.Row, workbook bool) (r Row, ok bool) {
	cell := func(index int) string {
		if row.Cell(index) == emptyMark {
			return ""
		}
		return words.OneLine(row.Cell(index))
	}
	r.ID = cell(0)
	switch kind {
	case Names:
		r.Text = cell(1)
		r.Type = strings.ToLower(cell(2))
		r.Details = words.After("program ", strings.ReplaceAll(cell(3), "] [", ", "))
		ok = r.Text != "" && (workbook || len(row.Cells) >= namesWidth)
	case Aliases:
		r.Text = cell(3)
		ok = r.Text != "" && isNumber(cell(1))
	case Addresses:
		r.Text = cell(4)
		ok = isNumber(cell(1))
	}
	return r, ok && isNumber(r.ID)
}

func isNumber(cell string) bool { return cell != "" && strings.Trim(cell, "0123456789") == "" }
