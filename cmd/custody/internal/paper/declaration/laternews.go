package declaration

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/summary"
)

// laterNewsCode is the code of the warning that a LaterNews gives.
const laterNewsCode = "later-news"

// LaterNews is the declarant's report of bad news about a part or product of goods that are declared as shipped. The
// summary of those goods cannot have that news. It changes no fact.
type LaterNews struct {
	Text      string   `json:"text"`                // a clause
	Stop      bool     `json:"stop,omitempty"`      // otherwise it is a warning
	Countries []string `json:"countries,omitempty"` // of origin, which Text names
}

// addLaterNews adds a stop or a warning for each report.
func (item *Item) addLaterNews(reports []LaterNews) {
	for _, news := range reports {
		c := Cause{
			Code: laterNewsCode, Rank: summary.Warning,
			Text: answerPhrase + " later news about a part or product of these goods: " + oneLine(news.Text) + ".",
		}
		if news.Stop {
			c.Rank = summary.Stop
		}
		item.ownWarnings = append(item.ownWarnings, c)
	}
}

func (item *Item) laterNewsCauses() []Cause {
	return slices.DeleteFunc(slices.Clone(item.ownWarnings), func(c Cause) bool { return c.Code != laterNewsCode })
}

// LaterNews returns the declarant's reports as concerns that a buyer can record. The ledger has no code for them, so
// Detail has their sentence.
func (item *Item) LaterNews() (concerns summary.Concerns) {
	for _, c := range item.laterNewsCauses() {
		code := summary.OtherWarning
		if c.Rank == summary.Stop {
			code = summary.OtherStop
		}
		concerns = append(concerns, summary.Concern{Code: code, Rank: c.Rank, Detail: c.Text})
	}
	return concerns
}
