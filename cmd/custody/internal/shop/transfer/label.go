package transfer

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// A business's stock numbers and names of goods are on its invoices and declarations. A supplier's would tell
// customers who that supplier is, so imported goods get their own unless the business chooses otherwise.

// seriesPrefix begins the stock numbers that an import gives.
const seriesPrefix = "S-"

// chooseLabels sets KeepsLabels by the person's choice, or else by the last choice for this supplier.
func (r *planner) chooseLabels() error {
	if r.keepLabels != nil {
		r.KeepsLabels = *r.keepLabels
		return nil
	}
	noted, err := book.KeepsLabels.Get(r.book, book.SupplierID(r.Supplier))
	r.KeepsLabels = noted
	return err
}

// labelsNote returns the note that remembers the choice.
func (p *Purchase) labelsNote() book.Note {
	return book.KeepsLabels.Note(book.SupplierID(p.Supplier), p.KeepsLabels)
}

// labelFor returns the stock number and name of a line that is registered.
func (r *planner) labelFor(l *Line) (label business.Label, err error) {
	if r.KeepsLabels {
		label.Name = words.OneLine(l.item.PlainName())
		label.Stock, err = r.unusedLike(l.SupplierStock)
		return label, err
	}
	label.Name = format.KindOfPiece(l.item.PlainName())
	label.Stock, err = r.nextNumber()
	return label, err
}

// nextNumber continues the series after the highest number that the book has.
func (r *planner) nextNumber() (string, error) {
	if r.lastNumber == 0 {
		used, err := r.book.NumbersBeginning(seriesPrefix)
		if err != nil {
			return "", err
		}
		for _, stock := range used {
			if number, err := strconv.ParseUint(stock[len(seriesPrefix):], 10, 63); err == nil {
				r.lastNumber = max(r.lastNumber, number)
			}
		}
	}
	r.lastNumber++
	return fmt.Sprintf("%s%04d", seriesPrefix, r.lastNumber), nil
}

// unusedLike returns the supplier's stock number, with a suffix if the business has used it.
func (r *planner) unusedLike(theirs string) (string, error) {
	number := theirs
	for n := 2; ; n++ {
		if key := strings.ToLower(number); !r.numbers[key] {
			r.numbers[key] = true
			rows, err := r.book.Rows(book.WithStock(number))
			if err != nil || !slices.ContainsFunc(rows, isNotVoid) {
				return number, err
			}
		}
		number = fmt.Sprintf("%s-%d", theirs, n)
	}
}
