package draft

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// RowID returns a hash of the stock number and the cells that bear on materials. Without a stock number, every cell
// but the quantity counts, since only its price may tell one "Ring" from the next.
func (r *Reading) RowID() string {
	var cells []string
	for _, c := range r.Columns {
		isSource := slices.ContainsFunc(r.Materials.Source, func(s readout.SourceCell) bool { return s.Header == c.Name() })
		isIrrelevant := !isSource && !c.DescribesGoods() && (r.Stock != "" || c.Plays("quantity") || c.Preset == "note")
		if isIrrelevant {
			continue
		}
		for n, row := range append([]sheet.Row{r.Cells}, r.More...) {
			text := words.OneLine(row.Cell(c.Index))
			if strings.Contains(text, ".") && strings.Trim(text, "0123456789.") == "" { // a spreadsheet drops the zeros
				text = strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
			}
			if text != "" {
				cells = append(cells, strconv.Itoa(n)+"\t"+c.Key+"\t"+text)
			}
		}
	}
	slices.Sort(cells)
	sum := sha256.Sum256([]byte(r.Stock + "\n" + strings.Join(cells, "\n")))
	return hex.EncodeToString(sum[:10])
}

// OwnAnswer returns the answer that was given for this very row, or "".
func (r *Reading) OwnAnswer(group string) string {
	l := r.List
	if r.Trial != nil {
		return *r.Trial
	}
	if answer := l.Use(dialog.ProposalPrefix + r.Stock); answer != "" && r.Stock != "" {
		return answer
	}
	answer := l.Use(dialog.RowPrefix + r.ID)
	if answer != "" && answer != dialog.Confirmed { // an untouched row of a workbook undoes no edit
		return answer
	}
	if stated := l.Saved.Stated[group]; stated != "" && stated != dialog.Confirmed {
		return ""
	}
	return cmp.Or(l.Saved.Rows[r.ID], answer)
}

func (r *Reading) MayHaveAnswer() bool {
	return r.Trial != nil || r.List.MayHaveRowAnswers()
}
