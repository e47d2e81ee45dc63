package stocklist

import (
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Amounts are what an edit says of its whole row, as in "14K gold; gross weight 3.1 g; quantity 3 instead of 2".
// An empty field leaves the amount as the list has it.
type Amounts struct{ GrossWeight, Quantity string }

var typedAmount = lazyregexp.New(`(?i)^(?:gross weight:? (.+)|quantity:? (.+))$`)

// CutAmounts takes the amounts out of typed materials. A repeated amount stays in the materials, which are then refused.
func CutAmounts(text string) (a Amounts, materials string) {
	var rest []string
	for part := range strings.SplitSeq(strings.ReplaceAll(text, "\n", ";"), ";") {
		switch match := typedAmount.FindStringSubmatch(words.OneLine(part)); {
		case match != nil && match[1] != "" && a.GrossWeight == "":
			a.GrossWeight = match[1]
		case match != nil && match[2] != "" && a.Quantity == "":
			a.Quantity = match[2]
		default:
			rest = append(rest, part)
		}
	}
	return a, strings.Join(rest, ";")
}

// AddTo is the reverse of CutAmounts.
func (a Amounts) AddTo(materials string) string {
	return words.Join("; ", materials, words.After("gross weight ", a.GrossWeight), words.After("quantity ", a.Quantity))
}

// An edit outlasts a change of the row's quantity in a later list. A typed quantity therefore names the listed one that
// it corrects, after these words, and holds only as long as the list has that quantity.
const insteadOf = " instead of "

// InsteadOf returns the amounts with their quantity tied to the listed one, which is 0 if the list gives none.
func (a Amounts) InsteadOf(listed uint32) Amounts {
	if isCount(a.Quantity) && listed != 0 {
		a.Quantity += fmt.Sprint(insteadOf, listed)
	}
	return a
}

// typedAmounts are Amounts that were read.
type typedAmounts struct {
	hasGross bool
	gross    uint64 // 0 if the shop says that it is unknown
	quantity uint32 // 0 if none is typed
	corrects uint32 // the listed quantity, or 0 if the edit names none
}

func (a Amounts) read() (typed typedAmounts, err error) {
	typed.hasGross = a.GrossWeight != ""
	if typed.hasGross && !strings.EqualFold(a.GrossWeight, unknownAnswer) {
		typed.gross, err = parse.Mass(a.GrossWeight, parse.Style{Decimal: parse.Point})
		if err != nil || typed.gross == 0 {
			return typed, fmt.Errorf(`a gross weight such as 3.1 g or 2 dwt, or "unknown", in place of %s`, quoted(a.GrossWeight))
		}
	}
	if a.Quantity == "" {
		return typed, nil
	}
	quantity, listed, namesListed := strings.Cut(strings.ToLower(a.Quantity), insteadOf)
	typed.quantity, _ = parse.Count(quantity) // 0 after an error
	typed.corrects, _ = parse.Count(listed)
	if typed.quantity == 0 || namesListed && typed.corrects == 0 {
		return typed, fmt.Errorf("a quantity that is a whole number above 0, in place of %s", quoted(a.Quantity))
	}
	return typed, nil
}

// listedQuantity returns the row's cell of quantity. The count is 0 if there is no such cell, or it cannot be read.
func (r *rowCells) listedQuantity() (*column, uint32) {
	c, text := r.roleCell("quantity")
	if text == "" || r.isLong && !c.means("in-stock") { // there the cell counts the stones of one part
		return nil, 0
	}
	count, _ := parse.Count(text)
	return c, count
}

// settleAmounts returns how many equal pieces the row stands for, and puts typed amounts in place of the listed ones.
func (b registrar) settleAmounts() uint32 {
	problems, questions := b.problems, b.questions
	count := b.readAmount()
	if b.typed.hasGross {
		if b.gross = b.typed.gross; b.loose && b.gross != 0 {
			b.fail(nil, `no gross weight for loose stones; put their weight after their name, as in "ruby 1.20 ct"`)
		}
	}
	quantity := b.typed.quantity
	if quantity == 0 {
		return count
	}
	c, listed := b.listedQuantity()
	isUnexplained := b.typed.corrects == 0 && listed != 0 && listed != quantity
	switch {
	case b.typed.corrects != 0 && b.typed.corrects != listed:
		b.warn("the quantity that you typed is not used, because the list has another quantity now", b.Stock)
		b.typed.quantity = 0
	case isUnexplained:
		b.fail(nil, fmt.Sprintf(`"quantity %d%s%d", if the list's quantity is wrong`, quantity, insteadOf, listed))
	case quantity > 1 && b.loose:
		b.fail(nil, `no quantity for loose stones; put their number before their name, as in "3 rubies 1.20 ct"`)
	case quantity > 1 && b.form == bulk:
		b.fail(nil, "no quantity for grain, wire or scrap; give its whole weight")
	default:
		if c != nil && listed == 0 { // the cell may speak of several, so it is open whether the weights are of each
			b.quantityColumn = c
		}
		b.weighsOnePiece = count == 1 && b.quantityColumn == nil
		b.problems, b.questions = problems, questions // the cell's faults no longer matter
		return quantity
	}
	return count
}
