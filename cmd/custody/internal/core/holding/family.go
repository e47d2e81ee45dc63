package holding

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// This file decides which items belong to a stock number, by the rules on the type Holding.

// family is the items of one stock number, of all times. It does not change once it is read.
type family struct {
	number  string
	version string // of the book, before the family was read
	// relatives has the items whose numbers begin with the number, and all that they were split off.
	relatives  map[ledger.ItemID]*book.Relative
	deliveries *book.Deliveries

	// members has the lot of each item that belongs to the number.
	members map[ledger.ItemID]*member
	// current is the lot that has the number now. A number may pass to other goods once its lot is gone.
	current     ledger.ItemID
	isRestocked bool
	// isPart says that the number is that of a part, which belongs to a lot with a shorter number.
	isPart bool
}

type member struct {
	*book.Relative
	lot ledger.ItemID // the first item of the lot, or of the product's first delivery
}

func (f *Finder) familyOf(number string) (*family, error) {
	version, err := f.Book.State()
	if err != nil {
		return nil, err
	}
	if last := f.last.Load(); last != nil && last.number == number && last.version == version {
		return last, nil
	}
	found, err := readFamily(f.Book, number, version)
	f.last.Store(found)
	return found, err
}

func readFamily(b *book.Book, number, version string) (*family, error) {
	f := &family{
		number: number, version: version, relatives: map[ledger.ItemID]*book.Relative{},
		deliveries: &book.Deliveries{}, members: map[ledger.ItemID]*member{},
	}
	if number == "" {
		return f, nil
	}
	named, err := b.RelativesOf(number)
	if err != nil {
		return nil, err
	}
	if err := f.addWithAncestors(b, named); err != nil {
		return nil, err
	}
	lots := f.lotsOf(named)
	f.findCurrentLot(named, lots)
	f.findMembers(named, lots)
	return f, nil
}

// addWithAncestors adds some items, and the items that they come from. Those have other numbers if a lot was renumbered.
func (f *family) addWithAncestors(b *book.Book, relatives []book.Relative) (err error) {
	var all []book.Relative
	isAsked := map[ledger.ItemID]bool{{}: true}
	for len(relatives) > 0 {
		all = append(all, relatives...)
		for i, r := range relatives {
			f.relatives[r.Item] = &relatives[i]
			isAsked[r.Item] = true
		}
		var missing []ledger.ItemID
		for _, r := range relatives {
			if from := r.Split.From; !isAsked[from] {
				isAsked[from] = true
				missing = append(missing, from)
			}
		}
		if missing == nil {
			break
		}
		if relatives, err = b.RelativesWithID(missing); err != nil {
			return err
		}
	}

	f.deliveries = book.DeliveriesAmong(all)

	// Goods that a member returns for credit may have been divided where this business cannot see it. They belong to the
	// lot of the sale that the return reverses. Only the member says so, and they count as a delivery of their own.
	for _, r := range f.relatives {
		if f.relatives[r.Split.From] == nil && r.CreditedFrom != r.Item && f.relatives[r.CreditedFrom] != nil {
			r.Split.From = r.CreditedFrom
		}
	}
	return nil
}

func (f *family) hasNumber(r *book.Relative) bool { return strings.EqualFold(r.Stock, f.number) }

// findCurrentLot prefers goods that are not gone, and then the newest.
func (f *family) findCurrentLot(named []book.Relative, lots map[ledger.ItemID]ledger.ItemID) {
	var newest *book.Relative
	for i := range named {
		r := &named[i]
		if !f.hasNumber(r) {
			continue
		}
		switch {
		case newest == nil, isPresent(r) && !isPresent(newest):
			newest = r
		case isPresent(r) == isPresent(newest) && r.Order > newest.Order:
			newest = r
		}
	}
	if newest == nil {
		return
	}
	f.current = lots[newest.Item]
	f.isRestocked = f.deliveries.IsRestocked(newest.Item)
}

func isPresent(r *book.Relative) bool { return r.Place != "" && r.Place != book.Gone }

// lotsOf returns the lot of each item. It visits each split once, since the rest of a large lot has thousands.
func (f *family) lotsOf(named []book.Relative) map[ledger.ItemID]ledger.ItemID {
	lots := make(map[ledger.ItemID]ledger.ItemID, len(named))
	var lotOf func(item ledger.ItemID) ledger.ItemID
	lotOf = func(item ledger.ItemID) ledger.ItemID {
		if lot, isKnown := lots[item]; isKnown {
			return lot
		}
		lots[item] = item // which also ends a circle in a damaged book
		switch r := f.relatives[item]; {
		case r == nil:
		case r.Delivery.Product != ledger.ItemID{}:
			lots[item] = r.Delivery.Product
		case r.Split.From != ledger.ItemID{}:
			lots[item] = lotOf(r.Split.From)
		}
		return lots[item]
	}
	for _, r := range named {
		lotOf(r.Item)
	}
	return lots
}

func (f *family) findMembers(named []book.Relative, lots map[ledger.ItemID]ledger.ItemID) {
	// Find the numbers of the parts that have been away. The rest of such a part keeps its number, and so counts too.
	hasBeenAway := map[string]bool{}
	for i := range named {
		r := &named[i]
		parent := f.relatives[r.Split.From]
		isPart := parent != nil && !r.IsRest && !strings.EqualFold(parent.Stock, r.Stock)
		if isPart && (r.WasReleased || r.SentFrom != "" || r.CreditedFrom != ledger.ItemID{}) {
			hasBeenAway[strings.ToLower(r.Stock)] = true
		}
	}
	f.isPart = hasBeenAway[strings.ToLower(f.number)] && partOfNumber(f.number) != ""

	// A part belongs to the number if every number between the two does. L.1.1 is not L's if L.1 was only taken out.
	isOfLot := func(number string) bool {
		for number = strings.ToLower(number); len(number) > len(f.number); number = partOfNumber(number) {
			if !hasBeenAway[number] {
				return false
			}
		}
		return true
	}
	hadNumber := map[ledger.ItemID]bool{}
	for i := range named {
		if f.hasNumber(&named[i]) {
			hadNumber[lots[named[i].Item]] = true
		}
	}
	for i := range named {
		r, lot := &named[i], lots[named[i].Item]
		if !hadNumber[lot] || !book.IsNumberOf(r.Stock, f.number) {
			continue
		}
		if isOfLot(r.Stock) || f.isRestocked && lot == f.current {
			f.members[r.Item] = &member{r, lot}
		}
	}
}

// partOfNumber returns L.1 for L.1.2, and "" for a number without a dot.
func partOfNumber(number string) string { return number[:max(0, strings.LastIndexByte(number, '.'))] }

// hasLeftOnlyInParts reports whether some items with the number are gone, and a split has used up each of them.
func (f *family) hasLeftOnlyInParts() bool {
	wasSplit := map[ledger.ItemID]bool{}
	for _, r := range f.relatives {
		if r.IsRest {
			wasSplit[r.Split.From] = true
		}
	}
	isAnyGone := false
	for item, m := range f.members {
		if !f.hasNumber(m.Relative) || isPresent(m.Relative) {
			continue
		}
		if !wasSplit[item] {
			return false
		}
		isAnyGone = true
	}
	return isAnyGone
}

// present returns the members that the business may still have.
func (f *family) present() (items []ledger.ItemID) {
	for item, m := range f.members {
		isOfCurrentLot := m.lot == f.current && !f.isPart
		if isPresent(m.Relative) && (f.hasNumber(m.Relative) || isOfCurrentLot) {
			items = append(items, item)
		}
	}
	return items
}
