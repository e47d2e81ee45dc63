package origin

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// recordColumns has the meaning of each header, by its parse.Key.
var recordColumns = map[string]string{
	"event": "event", "number": "number", "no": "number", "report": "number", "reportnumber": "number", "reportno": "number",
	"sha256": "sha256", "hash": "sha256", "filehash": "sha256", "countries": "countries", "country": "countries", "origin": "countries",
	"verdict": "verdict", "answer": "verdict",
}

var verdictWords = map[string]custodyv1.ReviewOutcome{
	"confirm": confirmed, "confirmed": confirmed, "genuine": confirmed, "yes": confirmed, "deny": denied, "denied": denied, "forged": denied, "no": denied,
}

// spreadsheetNumber matches what a spreadsheet makes of a long number.
var spreadsheetNumber = lazyregexp.New(`^\d+([.,]0{1,2}|([.,]\d+)?[eE]\+\d+)$`)

// ReadIssuerRecords reads the visible rows of a CSV file or workbook with the column verdict, and number or event.
// The columns sha256 and countries are optional. A row without a verdict is left out.
func ReadIssuerRecords(content []byte, encoding string) (records []IssuerRecord, err error) {
	sheets, err := sheet.Read(content, sheet.Format{Encoding: encoding}, func(header string) bool { return recordColumns[parse.Key(header)] != "" })
	if err != nil {
		return nil, err
	}
	found := false
	for _, s := range slices.DeleteFunc(sheets, func(s *sheet.Sheet) bool { return s.Hidden }) {
		var columns map[string]int
		for row := range s.Rows {
			if header, err := recordHeader(row); err != nil {
				return nil, fault.New(fault.Invalid, "", "line %d: %w", row.Line, err)
			} else if header != nil {
				columns, found = header, true
			} else if columns != nil && !row.Hidden {
				record, err := readIssuerRecord(row, columns)
				if err != nil {
					return nil, fault.New(fault.Invalid, "", "line %d: %w", row.Line, err)
				}
				if record.Outcome != 0 {
					records = append(records, record)
				}
			}
		}
	}
	if !found {
		return nil, fault.New(fault.Invalid, "", "the table needs a header with the column verdict, and number or event")
	}
	return records, nil
}

// recordHeader returns the columns by their meaning, or nil if the row is no header.
func recordHeader(row sheet.Row) (map[string]int, error) {
	columns, twice := map[string]int{}, ""
	for i, cell := range row.Cells {
		meaning := recordColumns[parse.Key(cell)]
		if _, has := columns[meaning]; has && meaning != "" {
			twice = meaning
		}
		columns[meaning] = i
	}
	has := func(meaning string) bool { _, ok := columns[meaning]; return ok }
	if !has("verdict") || !has("number") && !has("event") {
		return nil, nil
	}
	if twice != "" {
		return nil, fmt.Errorf("two columns could be the %s; rename one", twice)
	}
	return columns, nil
}

func readIssuerRecord(row sheet.Row, columns map[string]int) (r IssuerRecord, err error) {
	cell := func(meaning string) string {
		if at, ok := columns[meaning]; ok {
			return strings.TrimSpace(row.Cell(at))
		}
		return ""
	}
	verdict, number := cell("verdict"), cell("number")
	switch r.Outcome = verdictWords[parse.Key(verdict)]; {
	case row.Broken > 0:
		return r, fmt.Errorf("the quotation marks of cell %d do not match", row.Broken)
	case verdict == "":
		return r, nil
	case r.Outcome == 0:
		return r, fmt.Errorf("the verdict is %.40q: write confirm or deny, or leave it empty", verdict)
	case cell("event") != "":
		r.Event, err = ledger.ParseEventID(cell("event"))
		return r, err
	case number == "":
		return r, errors.New("it has a verdict, but no number")
	case spreadsheetNumber.MatchString(number):
		return r, fmt.Errorf("a spreadsheet has changed the number %s; format the column as text", number)
	}
	r.Number = DocumentNumber(number)
	if hash := cell("sha256"); hash != "" {
		if r.SHA256, err = hex.DecodeString(hash); err != nil || len(r.SHA256) != sha256.Size {
			return r, fmt.Errorf("%.70q is not a SHA-256 of 64 hexadecimal digits", hash)
		}
	}
	for name := range strings.FieldsFuncSeq(cell("countries"), func(r rune) bool { return r == '/' }) {
		code, ok := parse.Country(strings.TrimSpace(name))
		if !ok {
			return r, fmt.Errorf("%.40q is no country; write several as BW/ZA", name)
		}
		r.Countries = append(r.Countries, code)
	}
	slices.Sort(r.Countries)
	return r, nil
}

// WithFiles narrows records to an issuer's own files, given as hashes by number. A confirmation without a hash then
// holds only for the file of its number. Without any table, each file confirms its number.
func WithFiles(records []IssuerRecord, files map[string][][]byte, hasTable bool) (narrowed []IssuerRecord) {
	if !hasTable {
		for number := range files {
			records = append(records, IssuerRecord{Number: number, Outcome: confirmed})
		}
	}
	for _, r := range records {
		if r.Outcome != confirmed || r.SHA256 != nil || r.Number == "" {
			narrowed = append(narrowed, r)
			continue
		}
		for _, r.SHA256 = range files[r.Number] {
			narrowed = append(narrowed, r)
		}
	}
	return narrowed
}
