package dealer

import (
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// outwork says who has goods outside the ledger, and until when. The book stores it as JSON, by item.
type outwork struct {
	With string    `json:"with"`
	Due  time.Time `json:"due,omitzero"`
}

const outworkNote book.Kind = "outwork"

func (o outwork) note(item ledger.ItemID) note {
	return note{Kind: outworkNote, Subject: item.String(), Value: jsonText(o)}
}

// addOutwork names the non-member who has a line's goods, and sets their due date.
func (n namer) addOutwork(l *Line) (with string) {
	var o outwork
	if found, _ := n.noted(outworkNote, l.ID.String(), &o); !found || o.With == "" { // the status holds without it
		return "a non-member"
	}
	if !o.Due.IsZero() {
		l.Due, l.Late = o.Due, o.Due.Before(n.now)
	}
	return words.OneLine(o.With)
}
