package inquiry

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/xuri/excelize/v2"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// WholeInvoice begins the goods of a row that answers for one material of a whole invoice.
const WholeInvoice = "Whole invoice"

const (
	tableSheet   = "Origin"
	countrySheet = "Countries"
	textFormat   = 49 // the built-in number format "@": what is typed stays as it is
)

// titleStart is followed by the asker's name, " to " and the supplier's.
const (
	titleStart        = "Where did these materials come from? A request from "
	titleWithoutAsker = "Where did these materials come from? A request to "
)

// unknownCountry is the first choice among the countries.
const unknownCountry = "unknown"

const ownRecords = "If you keep your records with the program Custody, import this file there: it replies for you."

func (r Request) instructions() []string {
	if r.IsReply {
		return []string{
			"The reply of " + cmp.Or(r.Supplier, "your supplier") + " to " + r.Shop + ", from its records",
			"Only the declaration that came with it has all origins, stops and warnings. In the program Custody, import the e-mail or the .zip file.",
		}
	}
	title := titleWithoutAsker + r.Supplier
	if r.Shop != "" {
		title = titleStart + r.Shop + " to " + r.Supplier
	}
	return []string{
		title,
		"Customs and our customers ask us where the materials in our goods came from. Later buyers will see your answers, but not your name, invoices or remarks.",
		"Please fill in the yellow cells. A bold row answers for a whole invoice, and a row below it for an exception. If you do not know, choose unknown.",
		"Name the country of mining, farming or growing, not of cutting or export; if several are possible, all of them: Botswana/Canada. " +
			"Earlier owners have no names: " + OwnersExample,
		ownRecords,
	}
}

// Workbook returns the request as an .xlsx file. Every cell is text, so none is a formula.
func (r Request) Workbook() ([]byte, error) {
	w := &writer{File: excelize.NewFile()}
	defer w.Close()
	w.check(w.SetSheetName(w.GetSheetName(0), tableSheet))
	notes := r.instructions()
	for i, note := range notes {
		w.setText(cellName(0, i+1), note)
	}
	w.check(w.SetCellStyle(tableSheet, "A1", "A1", w.style(true, "", false)))
	header := len(notes) + 1
	w.addTable(header, r.columns(), r.Rows)
	if !r.IsReply {
		w.addChoices(header+1, header+len(r.Rows))
	}
	content, err := w.WriteToBuffer()
	if err := errors.Join(w.err, err); err != nil {
		return nil, fmt.Errorf("write the workbook: %w", err)
	}
	return content.Bytes(), nil
}

// writer keeps the first error.
type writer struct {
	*excelize.File
	err error
}

func (w *writer) check(err error) {
	if w.err == nil {
		w.err = err
	}
}

// setText writes a cell of the table's sheet. A workbook reads _x0041_ as A, unless its first character is escaped.
func (w *writer) setText(cell, text string) {
	w.check(w.SetCellStr(tableSheet, cell, escapeStart.ReplaceAllString(text, "_x005F$0")))
}

var escapeStart = lazyregexp.New(`_x[[:xdigit:]]{4}`)

func cellName(column, row int) string { return fmt.Sprintf("%c%d", 'A'+column, row) }

func (w *writer) style(bold bool, fill string, wrap bool) int {
	style := &excelize.Style{
		NumFmt:    textFormat,
		Font:      &excelize.Font{Bold: bold, Family: "Calibri", Size: 11},
		Alignment: &excelize.Alignment{WrapText: wrap, Vertical: "top"},
	}
	if fill != "" {
		style.Fill = excelize.Fill{Type: "pattern", Pattern: 1, Color: []string{fill}}
		for _, side := range []string{"left", "right", "top", "bottom"} {
			style.Border = append(style.Border, excelize.Border{Type: side, Color: "BBBBBB", Style: 1})
		}
	}
	id, err := w.NewStyle(style)
	w.check(err)
	return id
}

func (w *writer) addTable(header int, columns []column, rows []Row) {
	type look struct{ bold, answer bool }
	const white, yellow, grey = "FFFFFF", "FFF8D6", "E3E3E3"
	styles := map[look]int{
		{false, false}: w.style(false, white, true), {false, true}: w.style(false, yellow, true),
		{true, false}: w.style(true, white, true), {true, true}: w.style(true, yellow, true),
	}
	set := func(column, row int, text string, style int) {
		name := cellName(column, row)
		if text != "" {
			w.setText(name, text)
		}
		w.check(w.SetCellStyle(tableSheet, name, name, style))
	}
	headerStyle := w.style(true, grey, true)
	for x, c := range columns {
		letter := string(rune('A' + x))
		w.check(w.SetColWidth(tableSheet, letter, letter, c.width))
		set(x, header, c.header, headerStyle)
	}
	for y, row := range rows {
		for x, c := range columns {
			text := row.Reference.String()
			if c.cell != nil {
				text = *c.cell(&row)
			}
			set(x, header+1+y, text, styles[look{row.Stock == "", c.answer}])
		}
	}
	w.check(w.AutoFilter(tableSheet, cellName(0, header)+":"+cellName(len(columns)-1, header+len(rows)), nil))
	w.check(w.SetPanes(tableSheet, &excelize.Panes{
		Freeze: true, YSplit: header, TopLeftCell: cellName(0, header+1), ActivePane: "bottomLeft",
	}))
}

// addChoices adds the drop-downs. They refuse nothing, since several countries can be typed.
func (w *writer) addChoices(first, last int) {
	var names []string
	for _, code := range ledger.Countries() {
		if !slices.Contains(unmined, code) {
			names = append(names, telling.Country(code))
		}
	}
	slices.Sort(names)
	names = slices.Insert(names, 0, unknownCountry)
	_, err := w.NewSheet(countrySheet)
	w.check(err)
	w.check(w.SetSheetCol(countrySheet, "A1", &names))
	w.check(w.SetSheetVisible(countrySheet, false))
	for x, c := range columns {
		choice := excelize.NewDataValidation(true)
		choice.Sqref = cellName(x, first) + ":" + cellName(x, last)
		switch c.header {
		case headerSource:
			w.check(choice.SetDropList(Sources))
		case headerStanding:
			w.check(choice.SetDropList([]string{"yes", "no"}))
		case headerCountries, headerGrownIn:
			choice.SetSqrefDropList(fmt.Sprintf("%s!$A$1:$A$%d", countrySheet, len(names)))
		default:
			continue
		}
		w.check(w.AddDataValidation(tableSheet, choice))
	}
}
