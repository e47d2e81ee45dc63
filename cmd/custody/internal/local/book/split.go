package book

import (
	"cmp"
	"fmt"
	"maps"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
)

// Split says of which item another one was a part, up to an entry of the ledger.
type Split struct {
	From  ledger.ItemID
	Entry uint64
	// Sent is the part's weight in micrograms if From lived on, as when the part went to another party; else 0.
	Sent uint64
}

// Splits has the Split that made each item, by item.
type Splits map[ledger.ItemID]Split

// AddSplit copies from the ledger that an item was split off another.
func (t *Tx) AddSplit(item ledger.ItemID, s Split) {
	splitFrom.Put(t, item, fmt.Sprintf("%s %d %d", s.From, s.Entry, s.Sent))
}

// IsSplitOff reports whether an item was a part of another.
func (b *Book) IsSplitOff(item ledger.ItemID) (bool, error) {
	value, err := splitFrom.Get(b, item)
	return value != "", err
}

// Splits returns all that the book has copied.
func (b *Book) Splits() (Splits, error) { return b.splits(splitFrom.Kind()) }

// AddMadeFrom copies from the ledger that an item was made of one other item alone.
func (t *Tx) AddMadeFrom(item, from ledger.ItemID, entry uint64) {
	madeFrom.Put(t, item, fmt.Sprintf("%s %d", from, entry))
}

// Descents returns Splits and what AddMadeFrom noted. Such items share a purchase, but are not of one lot.
func (b *Book) Descents() (Splits, error) {
	all, madeErr := b.splits(madeFrom.Kind())
	splits, err := b.Splits()
	maps.Copy(all, splits)
	return all, cmp.Or(madeErr, err)
}

func (b *Book) splits(kind Kind) (Splits, error) {
	notes, err := b.notes(kind)
	all := Splits{}
	for subject, value := range notes {
		fromText, rest, _ := strings.Cut(value, " ")
		entryText, sentText, _ := strings.Cut(rest, " ")
		sent, _ := strconv.ParseUint(sentText, 10, 64)
		item, itemErr := ledger.ParseItemID(subject)
		from, fromErr := ledger.ParseItemID(fromText)
		entry, entryErr := strconv.ParseUint(entryText, 10, 64)
		if itemErr == nil && fromErr == nil && entryErr == nil {
			all[item] = Split{from, entry, sent}
		}
	}
	return all, err
}

// Of returns the splits that led to an item, the latest first.
func (all Splits) Of(item ledger.ItemID) (chain []Split) {
	for s, ok := all[item]; ok; s, ok = all[s.From] {
		if len(chain) > 0 && s.Entry >= chain[len(chain)-1].Entry { // only a damaged book has a circle
			break
		}
		chain = append(chain, s)
	}
	return chain
}

// LotOf returns the first item of the splits that led to an item, or the item itself.
func (all Splits) LotOf(item ledger.ItemID) ledger.ItemID {
	if chain := all.Of(item); len(chain) > 0 {
		return chain[len(chain)-1].From
	}
	return item
}

// From returns an item and all that was split off it, in no order.
func (all Splits) From(item ledger.ItemID) []ledger.ItemID {
	parts := map[ledger.ItemID][]ledger.ItemID{}
	for part, s := range all {
		parts[s.From] = append(parts[s.From], part)
	}
	found := []ledger.ItemID{item}
	for i := 0; i < len(found); i++ {
		found = append(found, parts[found[i]]...)
		delete(parts, found[i])
	}
	return found
}
