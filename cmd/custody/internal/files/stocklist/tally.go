package stocklist

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Tally counts the rows of a list.
type Tally struct {
	Looks    map[dialog.RowKind]int // by what their own cells suggest
	Kinds    map[dialog.RowKind]int // the good rows, by what they are recorded as
	Doubtful int                    // good rows that are not sure
	Trials   map[dialog.RowKind][]Trial

	troubled map[int]int    // cells that could not be read, by the number of their column
	rivals   map[int]string // the header of a column that gives other weights for the same thing, by the same number
}

// Trial is one row as it would be recorded, beside its cells.
type Trial struct {
	readout.Row
	Cells []readout.SourceCell
}

// trialsMax is how many rows of each kind a Tally keeps.
const trialsMax = 4

func (t *Tally) add(r *draft.Reading) {
	if t.Looks == nil {
		*t = Tally{Looks: map[dialog.RowKind]int{}, Kinds: map[dialog.RowKind]int{}, Trials: map[dialog.RowKind][]Trial{}, troubled: map[int]int{}}
		t.rivals = map[int]string{}
	}
	kind := kindOfGoods(r.Register)
	hasBecomePiece := r.Mapping.Rows == dialog.Mixed && kind == dialog.Pieces && r.Looks.IsLoose() && len(r.Problems) == 0
	if hasBecomePiece {
		r.Looks = dialog.Pieces // such as a row with two kinds of stone
	}
	t.Looks[r.Looks]++
	for _, c := range r.Unread {
		t.troubled[c.Number]++
	}
	for _, pair := range r.RivalWeights {
		t.rivals[pair[0].Number], t.rivals[pair[1].Number] = pair[1].Name(), pair[0].Name()
	}
	for _, p := range r.Problems {
		if p.Column > 0 && p.Column <= len(r.Columns) {
			t.troubled[r.Columns[p.Column-1].Number]++
		}
	}
	if len(r.Problems) > 0 {
		return
	}
	if t.Kinds[kind]++; !r.Materials.Sure() {
		t.Doubtful++
	}
	if len(t.Trials[kind]) == trialsMax {
		return
	}
	trial := Trial{Row: r.Row}
	trial.Name = shownName(r)
	for _, c := range r.Columns {
		text := r.Cells.Cell(c.Index)
		for _, further := range r.More {
			text = words.Join(" | ", text, further.Cell(c.Index))
		}
		if text != "" && !c.Ignored && c.Use.Meaning != "note" {
			trial.Cells = append(trial.Cells, readout.SourceCell{Header: c.Name(), Text: shorten(text, 160)})
		}
	}
	t.Trials[kind] = append(t.Trials[kind], trial)
}

// CountKinds words counts of rows, as in "8 finished pieces, 6 single stones".
func CountKinds(counts map[dialog.RowKind]int) (text string) {
	for _, kind := range dialog.RowKinds {
		if counts[kind] > 0 {
			text = words.Join(", ", text, telling.Count(counts[kind], kind.Noun()))
		}
	}
	return text
}

func kindOfGoods(g *custodyv1.ItemRegister) dialog.RowKind {
	switch {
	case g.Form == terms.Finished || g.Form == terms.Component || g.Material == 0:
		return dialog.Pieces
	case g.Material == terms.Metal:
		return dialog.Metal
	case g.Form == terms.Single:
		return dialog.Stones
	}
	return dialog.Parcels
}
