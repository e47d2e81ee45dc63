package sheet

import (
	"fmt"
	"testing"

	"github.com/xuri/excelize/v2"
)

func TestUnitsInNumberFormatsCountAsTyped(t *testing.T) {
	const accounting = `_-* #,##0.00\ "kr"_-;\-* #,##0.00\ "kr"_-;_-* "-"??\ "kr"_-;_-@_-`
	cases := []struct {
		format string
		value  any
		want   string
	}{
		{`0.000 "kg"`, 1, "1 kg"},
		{`0.0\ \d\w\t`, 2.75, "2.75 dwt"},
		{`0.00 "troy oz"`, 2, "2 troy oz"},
		{`0 "grains"`, 12, "12 grains"},
		{`General" gms"`, 12.5, "12.5 gms"},
		{`"kg "0`, 2, "2 kg"},
		{`# ?/? "ct"`, 0.75, "0.75 ct"},
		{`# ??/16" oz"`, 0.5, "0.5 oz"},
		{`0"/1000"`, 585, "585 /1000"},
		{`0.0"%"`, 1.5, "1.5%"},
		{`0.0%`, 0.615, "61.5%"},
		{`@" kg"`, "1.5", "1.5 kg"},
		{`@" kg"`, "unknown", "unknown"},
		{`0.0" kg"`, "1.5", "1.5"},

		// Currencies.
		{`"Rs."#,##0`, 1500, "1500 Rs."},
		{`[$kr-41D]0`, 90, "90 kr"},
		{`[$-409]#,##0.00\ [$CHF]`, 90, "90 CHF"},
		{`$0.00"/ct"`, 90, "90 $/ct"},
		{`"$"0.00" CAD"`, 90, "90 CAD"},
		{`"R"\ #,##0.00`, 90, "90 R"},

		// Each comma after the digits divides by a thousand.
		{`0.000,"kg"`, 1250, "1.25 kg"},
		{`0.0,," t"`, 1_500_000, "1.5 t"},
		{`0.000,`, 1250, "1.25"},
		{`$#,##0,"K"`, 12_500, "12500 $"},

		// Sections.
		{accounting, 90, "90 kr"},
		{accounting, -90, "-90 kr"},
		{accounting, 0, "0 kr"},
		{`$#,##0_);[Red]($#,##0)`, -90, "-90 $"},
		{`0.00" g";;"sold"`, 0, "sold"},
		{`0.00" g";;`, 0, "0"},
		{`[>=1000]0.0," kg";0" g"`, 1500, "1.5 kg"},
		{`[>=1000]0.0," kg";0" g"`, 15, "15 g"},
		{`0" a;b"`, 1, "1 a;b"},

		// A label is no unit, and a stock number stays the one that is in the book.
		{`"R"0000`, 12, "12"},
		{`"PT"0000`, 12, "12"},
		{`"No. "0`, 12, "12"},
		{`0"-A"`, 12, "12"},
		{`"SKU-"000`, 12, "SKU-012"},
		{`00-000-0`, 123456, "12-345-6"},
		{`h:mm AM/PM`, 0.5, "12:00 PM"},
	}
	for _, c := range cases {
		file := excelize.NewFile()
		style, _ := file.NewStyle(&excelize.Style{CustomNumFmt: &c.format})
		file.SetCellValue("Sheet1", "A1", c.value)
		file.SetCellStyle("Sheet1", "A1", "A1", style)
		content, _ := file.WriteToBuffer()
		if got := told(content.Bytes()); got != fmt.Sprintf("1[%q]", c.want) {
			t.Errorf("%v as %s gives %s, want %q", c.value, c.format, got, c.want)
		}
	}
}
