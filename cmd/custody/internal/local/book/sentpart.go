package book

import "cmp"

// SentPartNote returns the note for a part that is split off to be sent. If the goods that it comes from are such a
// part too, it belongs to their lot.
func (b *Book) SentPartNote(part, from string) (Note, error) {
	lot, err := b.LotNumber(from)
	return sentPart.Note(part, lot), err
}

// LotNumber returns the stock number of the lot that a part was split off to be sent, and any other number as it is.
func (b *Book) LotNumber(number string) (string, error) {
	lot, err := sentPart.Get(b, number)
	return cmp.Or(lot, number), err
}

// SentPartsOf selects the parts that were split off the lot with a stock number to be sent, unless they are gone.
func SentPartsOf(number string) Selection {
	return Selection{
		where: `v.item IN (SELECT item FROM items WHERE stock COLLATE NOCASE IN
			(SELECT subject FROM notes WHERE kind = ? AND value = ? COLLATE NOCASE))`,
		args: []any{string(sentPart), number},
	}.At(Shelf, Busy)
}
