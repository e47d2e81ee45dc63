package stockimport

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// madeUp has two sure rows, and then a doubtful one.
const madeUp = "SKU,Name,Qty\n007,14K gold diamond ring,1\n=A2,14K gold diamond ring,1\nA-3,14KY ZORP PENDANT,1\n"

func read(list string, more dialog.Answers) *stocklist.List {
	answers := dialog.Answers{"nature": "natural", "confirm": "all"}
	maps.Copy(answers, more)
	f := must(stocklist.Open("list.csv", []byte(list), nil))
	f.Reviewed = true
	return must(f.Read(answers))
}

func TestEditChangesOneRowOrIsRejected(t *testing.T) {
	for part, want := range map[EditPart]string{
		{"18K gold", "2 g", "Peru"}:                "gold 750 2 g, mined in Peru",
		{"18K gold", "1 dwt", "Recycled"}:          "1.555174 g, recycled",
		{"3 rubies, heated", ".5ct", "Mozambique"}: "3 natural ruby 0.50 ct",
		{"ruby", "", "mined in Mozambique"}:        "mined in Mozambique",
		{"ruby", "", "US"}:                         "mined in",
		{"18K gold", "2", ""}:                      "",
		{"18K gold", "2 ct", ""}:                   "",
		{"18K gold", "", "Atlantis"}:               "",
		{"ruby", "", "Atlantis"}:                   "",
		{"ruby", "", "Africa"}:                     "",
		{"ruby", "", "recycled"}:                   "",
		{"zorp", "", ""}:                           "",
		{"", "2 g", ""}:                            "",
	} {
		var saved map[string]string
		g := NewGrid(read(madeUp, nil), func(answers map[string]string) error { saved = answers; return nil })
		before := g.Page("", 1).Rows
		must(0, g.Apply(map[string]Edit{before[1].ID: {Parts: []EditPart{part}}}))
		p := g.Page("", 1)
		r := p.Rows[1]
		if rejected := want == ""; !strings.Contains(r.Bill, want) || rejected != (p.RejectedOn == 1) || rejected != (len(saved) == 0) {
			t.Errorf("%v: %q, %q, saved %v", part, r.Bill, r.Rejection, saved)
		}
		if (r.Section == NeedsLook) != (r.Rejection != "") {
			t.Errorf("%v stands under %s", part, r.Section)
		}
		if before[0].Stock != "A-3" || p.Rows[2].Bill != before[2].Bill {
			t.Errorf("%v: first is %s, and the other ring is %s", part, before[0].Stock, p.Rows[2].Bill)
		}
	}
}

func TestEditKeepsItsAmountsAndGrades(t *testing.T) {
	var saved map[string]string
	g := NewGrid(read(madeUp, nil), func(answers map[string]string) error { saved = answers; return nil })
	row := g.Page("007", 1).Rows[0]
	edit := Edit{Parts: []EditPart{{Material: "14K gold"}, {"diamond, color G", "0.50 ct", "Canada"}}, Kind: dialog.Pieces}
	edit.Amounts = dialog.Amounts{GrossWeight: "3 g", Quantity: "2"}
	must(0, g.Apply(map[string]Edit{row.ID: edit}))

	// The form shows the edit again, and saving that form changes nothing.
	answer := saved[row.ID]
	form := g.Page("007", 1).Rows[0].Form()
	if again := row.with(form); !slices.Equal(form.Parts, edit.Parts) || again.Answer != answer {
		t.Errorf("%q is shown as %+v, and saved again as %q", answer, form, again.Answer)
	}

	// The quantity holds until the list has another one.
	for listed, want := range map[string]uint32{"1": 2, "5": 5} {
		list := strings.Replace(madeUp, "ring,1", "ring,"+listed, 1)
		rows := slices.Collect(read(list, dialog.Answers{dialog.RowPrefix + row.ID: answer, "quantity": "each"}).Rows())
		got := rows[0].Register
		if got.Count != want || got.Mass.GetMicrograms() != uint64(want)*3e6 || got.Bill[1].Description.GetColour() != "G" {
			t.Errorf("%q with %s in the list: got %v", answer, listed, got)
		}
	}
}

func workbookRows() (rows [][]string) {
	var b bytes.Buffer
	must(0, WriteWorkbook(&b, read(madeUp, nil)))
	for row := range must(sheet.Read(b.Bytes(), sheet.Format{}, nil))[0].Rows {
		rows = append(rows, slices.Clone(row.Cells))
	}
	return rows
}

func asText(rows ...[]string) (text []byte) {
	for _, row := range rows {
		text = append(text, strings.Join(row, "\t")+"\r\n"...)
	}
	return text
}

func TestWorkbookSurvivesASpreadsheet(t *testing.T) {
	rows := workbookRows()
	rows[2][0] = "7"
	rows[2][3] = "18K gold"
	var got []string
	for row := range read(madeUp, must(ReadWorkbook(asText(rows[0], rows[2], rows[1]), ""))).Rows() {
		got = append(got, row.Materials.Text)
	}
	if want := []string{"gold 750", "gold 585; diamond", "gold 585; other parts unknown"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	rows[1][5], rows[2][5] = rows[2][5], rows[1][5]
	if _, err := ReadWorkbook(asText(rows...), ""); err == nil {
		t.Error("accepted rows that were sorted without their codes")
	}
}

func FuzzWorkbook(f *testing.F) {
	f.Add(asText(workbookRows()...))
	row := rowsOf(read(madeUp, nil))[0]
	f.Fuzz(func(t *testing.T, content []byte) {
		answers, _ := ReadWorkbook(content, "")
		must(0, answers.Validate())
		for _, text := range answers {
			if r := row.with(EditOf(text)); r.Problem != "" {
				t.Errorf("saved %q: %s", text, r.Problem)
			}
		}
	})
}
