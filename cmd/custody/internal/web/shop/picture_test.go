package shop

import "testing"

func TestDrawingOfAPiece(t *testing.T) {
	for _, c := range []struct {
		name, notes  string
		isPlainMetal bool
		want         string
	}{
		{"4mm comfort fit sz 10", "", true, bandDrawing},
		{"3mm flat sz 7", "", true, bandDrawing},
		{"Signet ring", "", true, bandDrawing},
		{"Solitaire ring", "", false, ringDrawing},
		{"Three stone sz 6.5", "", false, ringDrawing},
		{"Rope chain size 10", "", true, "links"},
		{"Figaro 18in", `{"Category":"Chain"}`, true, "links"},
		{"Halo pendant", `{"Notes":"matches the ring"}`, false, "pendant"},
		{"Money clip", "", true, metalDrawing},
		{"Brooch", "", false, stoneDrawing},
	} {
		if got := pieceDrawing(c.name, c.notes, c.isPlainMetal); got != c.want {
			t.Errorf("%s is drawn as %s, want %s", c.name, got, c.want)
		}
	}
}
