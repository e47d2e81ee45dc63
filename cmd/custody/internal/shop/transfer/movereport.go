package transfer

import (
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Report is the preview of a move, or its result.
type Report struct {
	Done        bool     `json:"done"`
	Profile     string   `json:"profile"` // the new one
	Items       int      `json:"items"`   // that move, or have moved
	Remaining   int      `json:"remaining"`
	Restated    []Remark `json:"restated"`
	LeftBehind  []Remark `json:"left_behind"`
	Numbers     []Remark `json:"numbers"`
	Differences []Remark `json:"differences"`

	repeated bool
}

// Remark is about one item of the old ledger.
type Remark struct {
	Item  string `json:"item"`
	Label string `json:"label"`
	Text  string `json:"text"`
}

func (m *Move) remark(row *book.Row, text string) Remark {
	return Remark{Item: row.ID.String(), Label: m.from.RowLabel(row), Text: text}
}

// Report returns the state of the move.
func (m *Move) Report() Report {
	r := Report{
		repeated: m.repeated, Done: m.done, Profile: m.profile, Restated: []Remark{}, LeftBehind: []Remark{},
		Numbers: append([]Remark{}, m.remarks...), Differences: append([]Remark{}, m.differences...),
	}
	for _, u := range m.units {
		if !u.left {
			r.Items += len(u.stock)
		}
		if len(m.remaining(u)) > 0 {
			r.Remaining += len(u.stock)
		}
		for _, row := range u.stock {
			switch {
			case u.left && m.isBegun(u):
				r.LeftBehind = append(r.LeftBehind, m.remark(row, "Only a part of its history has moved, so check its lot: "+u.reason+"."))
			case u.left:
				r.LeftBehind = append(r.LeftBehind, m.remark(row, "Stays in your old records: "+u.reason+"."))
			case u.restated:
				r.Restated = append(r.Restated, m.remark(row, "Moves as it is today, and its history is recorded as your own statement:  "+u.reason+"."))
			}
		}
	}
	return r
}

// Summary says what will happen, or what has.
func (r Report) Summary() string {
	items := telling.Count(r.Items, "item")
	if r.repeated {
		return "Nothing more to carry over: " + items + " arrived earlier."
	}
	if r.Done {
		return "Carried over " + items + ". Past sales stay in your old records. " +
			"Sales from a lot that moved appear in both records, so do not count those sales twice."
	}
	if r.Remaining < r.Items {
		items += fmt.Sprintf(", of which %d arrived earlier", r.Items-r.Remaining)
	}
	return "To carry over: " + items + ". Histories, labels, prices, photos and files go along, and so do sales from the same lots. " +
		"The ledger shows today as the day of each entry, and keeps it for good. Your old records become an archive."
}

// Lines returns all remarks, the gravest first.
func (r Report) Lines() (lines []string) {
	for _, remark := range slices.Concat(r.Differences, r.LeftBehind, r.Restated, r.Numbers) {
		lines = append(lines, words.OneLine(remark.Label+": "+remark.Text))
	}
	return lines
}
