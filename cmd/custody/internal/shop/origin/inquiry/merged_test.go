package inquiry

import (
	"errors"
	"testing"

	"github.com/xuri/excelize/v2"
)

func TestMergedAnswerCountsForEachRow(t *testing.T) {
	f := excelize.NewFile()
	var problems []error
	for n, c := range columns {
		letter := string(rune('A' + n))
		problems = append(problems, f.SetCellStr("Sheet1", letter+"1", c.header))
		switch c.header {
		case headerCountries:
			problems = append(problems, f.SetCellStr("Sheet1", letter+"2", "Canada"), f.MergeCell("Sheet1", letter+"2", letter+"3"))
		case headerRemarks:
			problems = append(problems, f.SetCellStr("Sheet1", letter+"3", "made up"))
		}
	}
	file, err := f.WriteToBuffer()
	if err := errors.Join(append(problems, err)...); err != nil {
		t.Fatal(err)
	}
	table, err := ReadTable(file.Bytes(), "")
	if err != nil || len(table.Rows) != 2 || table.Rows[1].Countries != "Canada" {
		t.Errorf("got %+v, %v", table.Rows, err)
	}
}
