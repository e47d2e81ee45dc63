package stocklist

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// editedRow returns the record of a made-up list's only row, which has the stock number A, or nil if the row is refused.
// The edit must give the same with a confirmed and with a proposed mapping.
func editedRow(t *testing.T, list, edit string, said ...string) (g *custodyv1.ItemRegister) {
	t.Helper()
	said = append(said, "confirm:A="+edit)
	proposed, err := read(list, said...)
	if err != nil {
		t.Fatal(err)
	}
	confirmed := mustReadMapped(t, list, said...)
	if goodsOf(proposed) != goodsOf(confirmed) {
		t.Errorf("%s: got %q without a mapping, and %q with one", edit, goodsOf(proposed), goodsOf(confirmed))
	}
	for row := range confirmed.Rows() {
		g = row.Register
	}
	return g
}

func TestEditSetsGrossWeightAndQuantity(t *testing.T) {
	t.Parallel()
	const header = "SKU,Name,Metal,Gross Wt (g),Qty\nA,Band,14K gold,"
	for _, c := range []struct {
		cells, edit, weightsAre string
		pieces                  uint32 // 0 if the row is refused or skipped
		milligrams              uint64
	}{
		{"3,1", "gross weight 4.5 g", "each", 1, 4500},
		{",1", "Gross weight: 2 dwt", "each", 1, 3110},
		{"heavy,1", "gross weight 2 g", "each", 1, 2000},
		{"3,1", "gross weight unknown", "each", 1, 0},
		{"3,", "quantity 4", "all", 4, 12000},
		{"3,1", "quantity 4 instead of 1; gross weight 2 g", "all", 4, 8000},
		{"3,2", "quantity 3 instead of 2", "each", 3, 9000},
		{"3,2", "quantity 3 instead of 2", "all", 3, 3000},
		{"3,a few", "quantity 3", "all", 3, 3000},
		// A later list has another quantity, which an earlier edit must not override.
		{"3,1", "quantity 3 instead of 2", "each", 1, 3000},
		{"3,0", "quantity 3", "each", 0, 0},
		{"3,2", "quantity 3", "each", 0, 0},

		{"3,", "quantity 0", "each", 0, 0},
		{"3,", "quantity 1.5", "each", 0, 0},
		{"3,", "quantity 2; quantity 3", "each", 0, 0},
		{"3,1", "gross weight 4", "each", 0, 0},
		{"3,1", "ruby 10 ct; gross weight 1 g", "each", 0, 0},
	} {
		g := editedRow(t, header+c.cells, "14K gold; "+c.edit, dialog.KeyQuantity+"="+c.weightsAre)
		var pieces uint32
		if g != nil {
			pieces = max(g.Count, 1)
		}
		if milligrams := g.GetMass().GetMicrograms() / 1000; pieces != c.pieces || milligrams != c.milligrams {
			t.Errorf("%+v: got %d pieces of %d mg", c, pieces, milligrams)
		}
	}
}

func TestEditSetsGrades(t *testing.T) {
	t.Parallel()
	const (
		stone = "SKU,Shape,Carat,Color,Clarity,Cut\nA,Round,1,H,SI1,Good"
		piece = "SKU,Name,Metal,Stone,Stone Wt,Stone Color\nA,Ring,14K gold,diamond,1,H"
	)
	for _, c := range []struct{ list, edit, want string }{
		{stone, "diamond 1 ct, color G", "round|G|SI1|Good"},
		{stone, "diamond 1 ct, shape oval, from Canada, Clarity: vs1, cut excellent", "oval|H|VS1|Excellent"},
		{stone, "diamond 1 ct, cut unknown, color unknown", "round||SI1|"},
		{piece, "14K gold; diamond 1 ct, clarity VS2, cut good", "|H|VS2|Good"},
		{piece, "14K gold; sapphire 1 ct, color blue, shape emerald, heated", "emerald|blue||"},
		{piece, "14K gold; sapphire 1 ct, color G", "refused"},
		{piece, "14K gold; diamond 1 ct, clarity VS9", "refused"},
		{piece, "14K gold; diamond and ruby, shape oval", "refused"},
		{stone, "diamond 1 ct; gross weight 2 g", "refused"},
		{stone, "diamond 1 ct; quantity 2", "refused"},
	} {
		got := "refused"
		if g := editedRow(t, c.list, c.edit); g != nil {
			d := g.Description
			if g.Form == terms.Finished {
				d = g.Bill[1].Description
			}
			got = strings.Join([]string{d.GetShape(), d.GetColour(), d.GetClarity(), d.GetCut()}, "|")
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.edit, got, c.want)
		}
	}
}

// Loose stones are one kind of stone and nothing else, whatever is answered about their proposed materials.
func TestAnswersAboutProposedLooseStones(t *testing.T) {
	const list = "SKU,Name,Metal\nA-1,Band,14K gold\nA-2,Loose sapphire 1.20 ct,\n"
	for answer, want := range map[string]string{
		dialog.Confirmed: "single", "unknown": "", "14K gold": "piece gold", "14K gold, sapphire": "piece gold sapphire",
		"sapphire, ruby": "piece ruby sapphire",
	} {
		l, err := read(list, "confirm:loose sapphire="+answer)
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for row := range l.Rows() {
			if row.Stock == "A-2" {
				got = words.Join(" ", words.Of(row.Register.Form), strings.Join(format.Materials(row.Register), " "))
			}
		}
		if got != want {
			t.Errorf("after the answer %q, the row is %q, want %q", answer, got, want)
		}
	}
}
