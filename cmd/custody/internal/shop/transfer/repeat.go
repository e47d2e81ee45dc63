package transfer

import (
	"crypto/sha256"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// lineSlot returns the note for the item that a line of the invoice became. It outlasts a supplier's change of ledger.
func (r *planner) lineSlot(stock string) book.Slot {
	sum := sha256.Sum256([]byte(words.Lower(fmt.Sprintf("%q %q %q", r.Supplier, r.Invoice, stock))))
	return book.ReceivedItem.Slot(fmt.Sprintf("%x", sum[:16]))
}

// checkRepeat refuses a line whose supplier, invoice and stock number were imported before as other goods.
func (r *planner) checkRepeat(stock string) error {
	slot := r.lineSlot(stock)
	item, err := book.ReceivedItem.Get(r.book, slot.Subject)
	if item == (ledger.ItemID{}) || r.Invoice == "" {
		return err
	}
	rows, err := r.book.Rows(book.WithID(item))
	if err != nil || len(rows) > 0 && !isNotVoid(rows[0]) {
		return err
	}
	return fault.New(InStock, "", "you have imported %s on invoice %s of this supplier before; "+
		"if these are further goods, give another invoice number", stock, r.Invoice)
}

// isArchived reports whether goods were imported before the business moved, and stayed in its old records.
func (r *planner) isArchived(identity string) (bool, error) {
	noted, err := book.ReceivedItem.Get(r.book, identity)
	if noted == (ledger.ItemID{}) {
		return false, err
	}
	archived, err := book.ArchivedItem.Text(r.book, noted)
	return archived != "", err
}

type lineSeen struct {
	Day  string `json:"day"`
	Size uint64 `json:"size"`
	Gist string `json:"gist"` // a hash of its origins, listed countries and concerns
}

func (seen lineSeen) isAfter(d *Declaration) bool {
	return d.ProofDay <= seen.Day && d.Size < seen.Size
}

func (l *Line) seenSubject() string { return fmt.Sprintf("%.16x", sha256.Sum256([]byte(l.identity))) }

func gistOf(goods *summary.Summary) string {
	var said []string
	for _, p := range goods.Parts {
		said = append(said, builtin.Listed(p)...)
		for _, o := range p.Origins {
			said = append(said, fmt.Sprint(o.Kind, " ", o.Countries, " ", o.Producer))
		}
	}
	for _, c := range goods.Concerns.Public().Adverse() {
		said = append(said, string(c.Code))
	}
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, set(said))))
}

// isSuperseded reports whether the book has seen a newer declaration that says something else of a line.
func (r *planner) isSuperseded(l *Line) bool {
	if seen, has := r.linesSeen[l.seenSubject()]; has {
		return seen.isAfter(l.from) && seen.Gist != l.gist
	}
	return r.newest[l.voided.String()].outdates(l.from) // an earlier release kept only this
}

// noteSeen has the book keep how recent each line is, also if it is filed on nothing.
func (r *planner) noteSeen() {
	for _, l := range r.Lines {
		if l.item == nil || l.Outcome == Outdated || l.Code == Superseded {
			continue
		}
		now := lineSeen{l.from.ProofDay, l.from.Size, l.gist}
		if before := r.linesSeen[l.seenSubject()]; before != now && !before.isAfter(l.from) {
			r.seen = append(r.seen, lineSeenNote.Note(l.seenSubject(), now))
		}
	}
}
