package stockimport

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// NewRows returns the first rows that Plan registers, up to limit. Of a delivery, that is the new pieces.
func (i *Import) NewRows(limit int) []ImportRow {
	if i.Plan.ToRegister() == 0 {
		return nil
	}
	return importRows(func(yield func(*readout.Row) bool) {
		for row, m := range i.Plan.rows {
			if m.change.delivers() {
				whole := *row
				whole.Register = proto.CloneOf(row.Register)
				if pieces, err := m.change.delivered(&whole); err == nil { // signing reports an error
					row = pieces
				}
			}
			if (m.item == nil || m.change.registers()) && !yield(row) {
				return
			}
		}
	}, limit)
}

// ChangedAndOutdated divides the known rows that differ from their records. An outdated row counts as changed once the
// dealer chooses to record it. A row that was decided to be other goods is new, and in neither.
func (p *Plan) ChangedAndOutdated() (changed, outdated []*Change) {
	changed = slices.DeleteFunc(p.Changes(), func(c *Change) bool { return c.Decision == Another })
	for _, c := range p.Outdated {
		if c.Choice == "" || c.Choice == Nothing {
			outdated = append(outdated, c)
		} else {
			changed = append(changed, c)
		}
	}
	return changed, outdated
}

// ChangedFields counts the rows in which each field differs, as in "fineness in 41 lines, price in 1 line".
func ChangedFields(changes []*Change) string {
	var fields []string
	counts := map[string]int{}
	for _, c := range changes {
		for n, d := range c.Differences {
			if slices.ContainsFunc(c.Differences[:n], func(earlier Difference) bool { return earlier.Field == d.Field }) {
				continue
			}
			if counts[d.Field]++; counts[d.Field] == 1 {
				fields = append(fields, d.Field)
			}
		}
	}
	slices.SortStableFunc(fields, func(a, b string) int { return counts[b] - counts[a] })
	for n, field := range fields {
		fields[n] = field + " in " + telling.Count(counts[field], "line")
	}
	return strings.Join(fields, ", ")
}

// SplitAssumptions returns the assumptions that an answer would settle, and one line that names all others.
func SplitAssumptions(p *readout.Preview) (open []readout.Assumption, others string) {
	var values []string
	for _, a := range p.Assumptions {
		switch {
		case a.Question != nil:
			open = append(open, a)
		case a.Lines < p.Lines-p.BadCount:
			values = append(values, fmt.Sprintf("%s (%s)", a.Value, telling.Count(a.Lines, "line")))
		default:
			values = append(values, a.Value)
		}
	}
	return open, strings.Join(values, "; ")
}
