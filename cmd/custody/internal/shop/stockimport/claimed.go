package stockimport

import (
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// subject is one claim about one material, such as the origin of the rubies. It is empty for a value that is no claim.
type subject string

// subjectOf returns the subject of a compared value of a line. The country of manufacture has no line.
func subjectOf(name string, line *custodyv1.BillLine) subject {
	switch claim := readout.Claim(name); claim {
	case "treatment":
		return subjectOf(string(readout.Treatments), line)
	case readout.Origin, readout.Treatments, readout.Nature:
		return subject(name + " " + strconv.Itoa(int(line.Material)) + line.Description.GetSpecies())
	case readout.MadeIn:
		return subject(claim)
	}
	return ""
}

func (s subject) claim() readout.Claim {
	claim, _, _ := strings.Cut(string(s), " ")
	return readout.Claim(claim)
}

// isDecidedBy reports whether a row's cells or answers say something of the subject, if only that it is unknown.
func (s subject) isDecidedBy(row *readout.Row) bool { return slices.Contains(row.Speaks, s.claim()) }

// claimed has the known values of some goods, sorted for each subject. It has no weights or counts, so the rest of a lot
// claims the same as the lot.
//
// A listing keeps what its row claimed. A record with the same value has it from that row, so a later reading of the row
// may replace or withdraw it. Any other value is from a person who knew better.
type claimed map[subject][]string

func claimedBy(goods *custodyv1.ItemRegister) claimed {
	found := claimed{}
	if goods.CustomsOrigin != "" {
		found[subject(readout.MadeIn)] = []string{goods.CustomsOrigin}
	}
	for _, line := range append(slices.Clip(goods.Bill), typedgoods.AsLine(goods)) {
		add := func(claim readout.Claim, value string) {
			s := subjectOf(string(claim), line)
			found[s] = append(found[s], value)
			slices.Sort(found[s])
		}
		if line.Nature != 0 {
			add(readout.Nature, strconv.Itoa(int(line.Nature)))
		}
		if line.Treatments != nil {
			add(readout.Treatments, strings.Join(line.Treatments.Codes, " "))
		}
		for _, origin := range line.Origin {
			if len(origin.Countries) > 0 || origin.Kind == custodyv1.OriginKind_ORIGIN_KIND_RECYCLED {
				add(readout.Origin, strings.Join(origin.Countries, " "))
			}
		}
	}
	return found
}

func (c claimed) hash() string {
	var entries []string
	for s, values := range c {
		entries = append(entries, string(s)+"="+strings.Join(values, ","))
	}
	return readout.HashOfSet(entries)
}

// gave reports whether the listing's row is known to have claimed the same as some goods.
func (l listing) gave(s subject, goods claimed) bool {
	return l.Read != nil && slices.Equal(l.Read[s], goods[s])
}

// withdrawable returns the subjects that a row decides, and whose values the goods have from a list.
func (l *lot) withdrawable(row *readout.Row, goods *custodyv1.ItemRegister) (found []subject) {
	if l == nil || row.Speaks == nil {
		return nil
	}
	recorded := claimedBy(goods)
	for s := range recorded {
		if s.isDecidedBy(row) && slices.ContainsFunc(l.listings, func(one listing) bool { return one.gave(s, recorded) }) {
			found = append(found, s)
		}
	}
	return found
}

// readings returns the listings of an item's delivery that have the very cells of a row, whatever they were taken to claim.
func (k *known) readings(row *readout.Row) []listing {
	if k.lot == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(k.lot.listings), func(l listing) bool {
		return l.delivery != k.delivery || l.Cells != row.Wording.Cells || !row.Wording.SameMaterials(l.Wording)
	})
}

// hasOtherReading reports whether the record has a value from the very cells of a row that now reads otherwise.
// The row is then the shop's newer word, even if an import has corrected the record in between.
func (k *known) hasOtherReading(row *readout.Row, s subject) bool {
	// An origin or treatment for the whole list is meant only for its new rows, but a nature is meant for all.
	if s.claim() != readout.Nature && !s.isDecidedBy(row) {
		return false
	}
	recorded := claimedBy(k.goods())
	return slices.ContainsFunc(k.readings(row), func(l listing) bool { return l.gave(s, recorded) })
}

// hasAnyOtherReading is hasOtherReading for any of a row's differences.
func (k *known) hasAnyOtherReading(row *readout.Row, found []Difference) bool {
	return slices.ContainsFunc(found, func(d Difference) bool { return k.hasOtherReading(row, d.subject) })
}

// isAsRegistered reports whether no fix has changed a subject's value.
func (k *known) isAsRegistered(s subject) bool {
	return k.wrong == nil || slices.Equal(claimedBy(k.wrong[0])[s], claimedBy(k.goods())[s])
}

// wasSetByHand reports whether the record has a value that no list gave, although the row's cells were listed before.
func (k *known) wasSetByHand(row *readout.Row, s subject) bool {
	if s == "" || len(k.readings(row)) == 0 {
		return false
	}
	recorded := claimedBy(k.goods())
	mayHaveGiven := func(l listing) bool { return l.gave(s, recorded) || l.Read == nil && k.isAsRegistered(s) }
	return len(recorded[s]) > 0 && !slices.ContainsFunc(k.lot.listings, mayHaveGiven)
}

// isReadAnew reports whether what a row says of a subject is news, although its cells were listed before.
func (k *known) isReadAnew(row *readout.Row, s subject) bool {
	if k.hasOtherReading(row, s) {
		return true
	}
	if !s.isDecidedBy(row) {
		return false
	}
	listed := claimedBy(row.Register)
	return !k.lot.agreed(func(l listing) bool { return l.delivery == k.delivery && l.gave(s, listed) })
}

// rereadValues returns what a correction changes if a row was only read otherwise, and some of its values were fixed by
// hand. Those stay. It returns nil for any other row.
func (c *Change) rereadValues() (names []string) {
	if !slices.ContainsFunc(c.Differences, func(d Difference) bool { return d.Fixed }) {
		return nil
	}
	for _, d := range c.Differences {
		if d.isForced || !d.Fixed && c.match.item.hasOtherReading(c.row, d.subject) {
			names = append(names, d.value)
		}
	}
	return names
}
