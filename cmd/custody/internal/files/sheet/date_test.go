package sheet

import (
	"testing"

	"github.com/xuri/excelize/v2"
)

// readNumber returns what is read from a workbook with one number in a format, which is an id or a code.
func readNumber(t *testing.T, format any, stored string, date1904 bool) string {
	t.Helper()
	style := &excelize.Style{}
	if code, isCustom := format.(string); isCustom {
		style.CustomNumFmt = &code
	} else {
		style.NumFmt = format.(int)
	}
	file := excelize.NewFile()
	file.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: &date1904})
	id, _ := file.NewStyle(style)
	file.SetCellDefault("Sheet1", "A1", stored)
	file.SetCellStyle("Sheet1", "A1", "A1", id)
	content, _ := file.WriteToBuffer()
	sheets, err := readWorkbook(content.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	for row := range sheets[0].Rows {
		return row.Cell(0)
	}
	return ""
}

func TestDateCellIsReadAlikeInEveryFormat(t *testing.T) {
	for _, format := range []any{
		14, 15, 16, 17, 22, 30, 57, "dd/mm/yyyy", "mm/dd/yy", "yy/mm/dd", `DD\.MM\.YYYY;@`, `[$-F800]dddd\,\ mmmm\ dd\,\ yyyy`,
		`[$-409]m/d/yy\ h:mm\ AM/PM;@`, "yyyy-mm-dd hh:mm:ss.000", `yyyy"年"m"月"d"日"`, "mmmm", "yyyymmdd", `_(d/m_)`, "[<1]h:mm;d/m/yy",
	} {
		for stored, date1904 := range map[string]bool{"46359": false, "44897": true} {
			if got := readNumber(t, format, stored, date1904); got != "2026-12-03" {
				t.Errorf("%s in the format %v: got %q", stored, format, got)
			}
			if got := readNumber(t, format, stored+".6041666667", date1904); got != "2026-12-03 14:30:00" {
				t.Errorf("%s with a time in the format %v: got %q", stored, format, got)
			}
		}
	}
}

func TestNumberInAnotherFormatIsNoDate(t *testing.T) {
	for format, want := range map[any]string{
		4: "46359", 20: "00:00", "General": "46359", `0.00" dwt"`: "46359 dwt", `0\ \d`: "46359 d", `0.0" mm"`: "46359 mm", "[Red]0;[Magenta]0": "46359",
		`General" days"`: "46359 days", "[$USD] #,##0": "46359 USD", "0.00E+00": "46359", `"DMY-"0`: "DMY-46359", "mm:ss": "00:00",
	} {
		if got := readNumber(t, format, "46359", false); got != want {
			t.Errorf("format %v: got %q, want %q", format, got, want)
		}
	}
}

func TestDateText(t *testing.T) {
	for stored, want := range map[string]string{
		"1": "1900-01-01", "59": "1900-02-28", "61": "1900-03-01", "2958465": "9999-12-31", "0.75": "18:00:00",
		"46358.9999999999": "2026-12-03", "4.6359E4": "2026-12-03", "0": "0", "-3": "-3", "1e300": "1e300", "NaN": "NaN", "x": "x",
	} {
		if got := dateText(stored, false); got != want {
			t.Errorf("%s: got %q, want %q", stored, got, want)
		}
	}
}
