package stockimport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// claimed has what goods claim: for each claim, one sorted entry for each material of which it is known. It has no
// weights or counts, so the rest of a lot claims the same as the lot.
//
// A listing keeps what its row claimed. A record with the same entries has its claim from that row, and not from a
// person who knew better, so a later reading of the row may replace the claim.
type claimed map[readout.Claim][]string

func claimedBy(goods *custodyv1.ItemRegister) claimed {
	found := claimed{}
	if goods.CustomsOrigin != "" {
		found[readout.MadeIn] = []string{goods.CustomsOrigin}
	}
	for _, line := range append(slices.Clip(goods.Bill), typedgoods.AsLine(goods)) {
		add := func(claim readout.Claim, value string) {
			found[claim] = append(found[claim], fmt.Sprintf("%d%s %s", line.Material, line.Description.GetSpecies(), value))
			slices.Sort(found[claim])
		}
		if line.Nature != 0 {
			add(readout.Nature, fmt.Sprint(int(line.Nature)))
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

// hash returns "" for a listing of release 0.6.0, which has no claims.
func (c claimed) hash() string {
	if c == nil {
		return ""
	}
	return readout.HashOfSet([]string{fmt.Sprint(c)}) // fmt sorts the keys
}

// gave reports whether the listing's row is known to have claimed the same as some goods.
func (l listing) gave(claim readout.Claim, goods claimed) bool {
	return l.Read != nil && slices.Equal(l.Read[claim], goods[claim])
}

// claimNamed returns the claim that a compared value is, or "".
func claimNamed(name string) readout.Claim {
	switch claim := readout.Claim(name); claim {
	case "treatment":
		return readout.Treatments
	case readout.Origin, readout.Treatments, readout.Nature, readout.MadeIn:
		return claim
	}
	return ""
}

// withdrawable returns the claims that a row decides, and that the goods have from a list.
func (l *lot) withdrawable(row *readout.Row, goods *custodyv1.ItemRegister) []readout.Claim {
	if l == nil || row.Speaks == nil {
		return nil
	}
	recorded := claimedBy(goods)
	return slices.DeleteFunc(slices.Clone(row.Speaks), func(claim readout.Claim) bool {
		return !slices.ContainsFunc(l.listings, func(one listing) bool { return one.gave(claim, recorded) })
	})
}

// hasOtherReading reports whether the record has a claim from the very cells of a row that now reads otherwise.
// The row is then the shop's newer word, even if an import has corrected the record in between.
func (k *known) hasOtherReading(row *readout.Row, claim readout.Claim) bool {
	// An origin or treatment for the whole list is meant only for its new rows, but a nature is meant for all.
	if k.lot == nil || claim != readout.Nature && !slices.Contains(row.Speaks, claim) {
		return false
	}
	recorded := claimedBy(k.goods())
	return slices.ContainsFunc(k.lot.listings, func(l listing) bool {
		return l.delivery == k.delivery && l.Cells == row.Wording.Cells && row.Wording.SameMaterials(l.Wording) && l.gave(claim, recorded)
	})
}

// isReadAnew reports whether a row's claim is news, although its cells were listed before.
func (k *known) isReadAnew(row *readout.Row, claim readout.Claim) bool {
	listed := claimedBy(row.Register)
	wasAgreed := k.lot.agreed(func(l listing) bool { return l.delivery == k.delivery && l.gave(claim, listed) })
	return k.hasOtherReading(row, claim) || !wasAgreed && slices.Contains(row.Speaks, claim)
}
