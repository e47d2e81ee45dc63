package main

import (
	"slices"
	"strconv"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
	"github.com/xuri/excelize/v2"
)

// fillInRequest is the script command 'fillin FROM TO ROW,HEADER=TEXT...', which answers a request as a supplier
// would. Rows count from 1 below the header.
func fillInRequest(ts *testscript.TestScript, _ bool, args []string) {
	file, err := excelize.OpenFile(ts.MkAbs(args[0]))
	ts.Check(err)
	defer file.Close()
	sheet := file.GetSheetName(0)
	rows, err := file.GetRows(sheet)
	ts.Check(err)
	header := slices.IndexFunc(rows, func(row []string) bool { return slices.Contains(row, "Request row") })
	for _, arg := range args[2:] {
		number, rest, _ := strings.Cut(arg, ",")
		column, text, _ := strings.Cut(rest, "=")
		row, err := strconv.Atoi(number)
		ts.Check(err)
		cell, err := excelize.CoordinatesToCellName(slices.Index(rows[header], column)+1, header+1+row)
		ts.Check(err)
		ts.Check(file.SetCellStr(sheet, cell, text))
	}
	ts.Check(file.SaveAs(ts.MkAbs(args[1])))
}
