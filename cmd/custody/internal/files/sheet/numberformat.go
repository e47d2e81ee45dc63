package sheet

import (
	"errors"
	"fmt"
	"html"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

// formattedMax bounds the numbers whose reading is remembered.
const formattedMax = 1 << 14

// numberBytesMax is more than any spreadsheet program stores for a number.
const numberBytesMax = 64

// styleSheet has the number formats of a workbook's styles. Fonts, fills and borders are never loaded.
type styleSheet struct {
	codes   map[int]string // of custom formats, by id
	formats []int          // ids, by style
}

func (s *styleSheet) read(x *xmlReader) {
	s.codes = map[int]string{}
	count := quota{limit: formatsMax, unit: "number formats"}
	id := func() int {
		id, _ := strconv.Atoi(x.attribute("numFmtId")) // General by default
		return id
	}
	for parent := x.depth(); x.child(parent); {
		switch string(x.name()) {
		case "numFmts":
			x.each(func() {
				s.codes[id()] = x.attribute("formatCode")
				x.fail(count.add(1))
			}, "numFmt")
		case "cellXfs":
			x.each(func() {
				s.formats = append(s.formats, id())
				x.fail(checkLimit(len(s.formats), stylesMax, "cell styles"))
			}, "xf")
		}
	}
}

// plainFormat includes fractions, which are slow to compute.
var plainFormat = lazyregexp.New(`^((?i:general)|@|[#,]*0(\.[0#]+)?)$|\?/|/\?`)

var (
	formatLiteral = lazyregexp.New(`"[^"]*"|\[[^]]*]|\\.`)
	formatField   = lazyregexp.New(`(?i)d+|m+|y+|h+|s+|e+|g+|[0#][0#,.]*`)
)

// addsMeaning reports whether a format may show more than a number's digits.
func (s *styleSheet) addsMeaning(id int) bool {
	if code, custom := s.codes[id]; custom {
		return !plainFormat.MatchString(code)
	}
	return id > 4 && id < 164 // built in, after General to #,##0.00
}

// showsDate reports whether a format makes a date of a number.
func (s *styleSheet) showsDate(id int) bool {
	if code, custom := s.codes[id]; custom {
		return isDateCode(code)
	}
	return isBuiltInDate(id)
}

// numberFormats reads dates by their value, and amounts with the unit of their format. excelize shows the other
// numbers, such as codes and times. It formats only what is in a cell, so each such number is put into one, in an empty
// workbook with one style for each format.
type numberFormats struct {
	styleSheet
	file   *excelize.File
	styles map[int]int // of file, by format id; 0 if the format adds no meaning
	known  map[styledNumber]string

	sections map[int]formatSections // of the custom formats that are no dates, by id

	dates    map[int]bool // by format id
	date1904 bool         // days are counted from 1904, and not from 1900
}

type styledNumber struct {
	style  int
	stored string
}

func newNumberFormats(s styleSheet, date1904 bool) (*numberFormats, error) {
	f := &numberFormats{
		styleSheet: s, file: excelize.NewFile(), styles: map[int]int{}, known: map[styledNumber]string{},
		dates: map[int]bool{}, date1904: date1904, sections: map[int]formatSections{},
	}
	var codes, styles []byte
	count := 0
	for _, id := range s.formats {
		if _, seen := f.styles[id]; seen {
			continue
		}
		f.styles[id], f.dates[id] = 0, s.showsDate(id)
		if code, custom := s.codes[id]; custom && !f.dates[id] {
			f.sections[id] = parseSections(code)
		}
		if f.dates[id] || !s.addsMeaning(id) {
			continue
		}
		count++
		f.styles[id] = count
		styles = fmt.Appendf(styles, `<xf numFmtId="%d"/>`, id)
		if code, custom := s.codes[id]; custom {
			fields := formatField.FindAllString(formatLiteral.ReplaceAllString(code, " "), -1)
			if err := checkLimit(len(fields), formatFieldsMax, "fields in one number format"); err != nil {
				return nil, err
			}
			codes = fmt.Appendf(codes, `<numFmt numFmtId="%d" formatCode="%s"/>`, id, html.EscapeString(code))
		}
	}
	const part = `<styleSheet xmlns="%s"><numFmts>%s</numFmts><cellXfs><xf/>%s</cellXfs></styleSheet>`
	f.file.Styles = nil // it is then read from Pkg
	f.file.Pkg.Store("xl/styles.xml", fmt.Appendf(nil, part, excelize.NameSpaceSpreadSheet.Value, codes, styles))
	return f, f.file.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: &date1904})
}

// read charges the format's length to work, since excelize parses the format for each number.
func (f *numberFormats) read(style int, stored string, work *quota) (string, error) {
	if style < 0 || style >= len(f.formats) || len(stored) > numberBytesMax {
		return stored, nil
	}
	id := f.formats[style]
	if f.dates[id] {
		return dateText(stored, f.date1904), nil
	}
	n := styledNumber{f.styles[id], stored}
	if value, err := strconv.ParseFloat(stored, 64); err == nil && f.sections[id] != nil {
		if typed, ok := f.sections[id].of(value).typed(stored, value); ok {
			return typed, nil
		}
	}
	if n.style == 0 {
		return stored, nil
	}
	if meant, ok := f.known[n]; ok {
		return meant, nil
	}
	if err := work.add(max(len(f.codes[id]), len("hh:mm:ss"))); err != nil {
		return "", err
	}
	const sheet, cell = "Sheet1", "A1"
	if err := errors.Join(f.file.SetCellDefault(sheet, cell, n.stored), f.file.SetCellStyle(sheet, cell, cell, n.style)); err != nil {
		return "", err
	}
	shown, err := f.file.GetCellValue(sheet, cell)
	if len(f.known) == formattedMax {
		clear(f.known)
	}
	f.known[n] = withFormat(n.stored, shown)
	return f.known[n], err
}

// readText gives a number that is stored as text the unit that its format has for text, as in @" kg".
func (f *numberFormats) readText(style int, text string) string {
	if style < 0 || style >= len(f.formats) {
		return text
	}
	if sections := f.sections[f.formats[style]]; sections != nil && sections[len(sections)-1].digits == "@" {
		_, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64)
		if typed, ok := sections[len(sections)-1].typed(text, 1); ok && err == nil {
			return typed
		}
	}
	return text
}

var (
	// shownCode matches a number in the form of a code, such as 12-345-6 or SKU-12, or of a time.
	shownCode = lazyregexp.New(`^\d+[-/.]\d+[-/.]\d+|^\pL{3,}-\d+$|^\d+:\d\d`)
	shownUnit = lazyregexp.New(`[A-Z]*\p{Sc}|\b[A-Z]{3}\b`)
)

// withFormat gives a stored number with all its digits, and with what its format adds to
// its meaning: a code, a time, leading zeroes, a percent, or the currency of a built-in format.
func withFormat(stored, shown string) string {
	if shown == "" || shown == stored {
		return stored
	}
	value, err := strconv.ParseFloat(stored, 64)
	switch {
	case err != nil:
		return stored
	case shownCode.MatchString(shown), strings.TrimLeft(shown, "0") == stored:
		return shown
	case strings.HasSuffix(shown, "%") && value < 2:
		return strconv.FormatFloat(value*100, 'g', 12, 64) + "%"
	}
	return strings.TrimSpace(stored + " " + shownUnit.FindString(shown))
}
