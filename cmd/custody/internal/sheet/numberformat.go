package sheet

import (
	"encoding/xml"
	"errors"
	"regexp"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
)

// formattedMax bounds the numbers whose reading is remembered.
const formattedMax = 1 << 14

// numberFormats reads numbers as their cells show them. excelize formats only what is in a
// cell, so each is put into one, in an empty workbook with the same styles.
type numberFormats struct {
	file    *excelize.File
	telling map[int]bool // see tellingStyles
	known   map[styledNumber]string
}

type styledNumber struct {
	style  int
	stored string
}

func newNumberFormats(styles []byte, date1904 bool) (*numberFormats, error) {
	file := excelize.NewFile()
	if styles != nil {
		file.Styles = nil // it is then read from Pkg
		file.Pkg.Store("xl/styles.xml", styles)
	}
	if _, err := file.GetStyle(0); errors.As(err, new(*xml.SyntaxError)) { // having no style is no fault
		return nil, err
	}
	return &numberFormats{file, tellingStyles(file), map[styledNumber]string{}}, file.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: &date1904})
}

var plainFormat = regexp.MustCompile(`^((?i:general)|@|[#,]*0(\.[0#]+)?)$`)

// tellingStyles gives the styles that may add to a number's meaning.
func tellingStyles(file *excelize.File) map[int]bool {
	plain := map[int]bool{0: true, 1: true, 2: true, 3: true, 4: true} // built in: General to #,##0.00
	if own := file.Styles.NumFmts; own != nil {
		for _, format := range own.NumFmt {
			plain[format.NumFmtID] = plainFormat.MatchString(format.FormatCode)
		}
	}
	telling := map[int]bool{}
	if styles := file.Styles.CellXfs; styles != nil {
		for i, style := range styles.Xf {
			telling[i] = style.NumFmtID != nil && !plain[*style.NumFmtID]
		}
	}
	return telling
}

func (f *numberFormats) read(n styledNumber) (string, error) {
	if !f.telling[n.style] {
		return n.stored, nil
	}
	if meant, ok := f.known[n]; ok {
		return meant, nil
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

var (
	shownDate = regexp.MustCompile(`^\d+[-/.]\d+[-/.]\d+|^\d+[- ](Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)|^\pL{3,}-\d+$|^\d+:\d\d`)
	shownUnit = regexp.MustCompile(`[A-Z]*\p{Sc}|\b[A-Z]{3}\b|g$|pts?$`)
)

// withFormat gives a stored number with all its digits, and with what its format adds to
// its meaning: a date, leading zeroes, a percent, a currency or a unit.
func withFormat(stored, shown string) string {
	if shown == "" || shown == stored {
		return stored
	}
	value, err := strconv.ParseFloat(stored, 64)
	switch {
	case err != nil:
		return stored
	case shownDate.MatchString(shown), strings.TrimLeft(shown, "0") == stored:
		return shown
	case strings.HasSuffix(shown, "%") && value < 2:
		return strconv.FormatFloat(value*100, 'g', 12, 64) + "%"
	}
	return strings.TrimSpace(stored + " " + shownUnit.FindString(shown))
}
