package volume

import (
	"slices"
	"unique"
)

// weights is a mass for each of a few cells. A counter keeps such a list for most unsold items, and a map would take
// twenty times the memory. A list is never changed once it is kept, so items may share it.
type weights []weight

type weight struct {
	cell unique.Handle[Cell]
	mass uint64
}

func (ws weights) index(cell unique.Handle[Cell]) int {
	return slices.IndexFunc(ws, func(w weight) bool { return w.cell == cell })
}

// of returns the mass in a cell, or 0.
func (ws weights) of(cell unique.Handle[Cell]) uint64 {
	if at := ws.index(cell); at >= 0 {
		return ws[at].mass
	}
	return 0
}

// plus returns the sum of two lists, and changes neither.
func (ws weights) plus(added weights) weights {
	if len(ws) == 0 {
		return added
	}
	total := slices.Clone(ws)
	for _, w := range added {
		if at := total.index(w.cell); at >= 0 {
			total[at].mass += w.mass
		} else {
			total = append(total, w)
		}
	}
	return total
}

// all is an iterator over the cells and their masses.
func (ws weights) all(yield func(Cell, uint64) bool) {
	for _, w := range ws {
		if !yield(w.cell.Value(), w.mass) {
			return
		}
	}
}
