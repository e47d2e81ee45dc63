package telling

import (
	"cmp"
	"fmt"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var groundWords = map[custodyv1.DisputeGround]string{
	custodyv1.DisputeGround_DISPUTE_GROUND_TITLE:   "title (ownership)",
	custodyv1.DisputeGround_DISPUTE_GROUND_CUSTODY: "custody (possession)",
}

// Ground names what a dispute is about: title (ownership).
func Ground(ground custodyv1.DisputeGround) string {
	return cmp.Or(groundWords[ground], vocabulary.Word(ground))
}

// Upheld returns a clause about goods, without the day of the ruling.
func Upheld(ground custodyv1.DisputeGround) string {
	return "associations upheld a dispute about its " + Ground(ground)
}

// UpheldDisputes returns a sentence for each upheld dispute that counts against an item. It names no business.
func (n Names) UpheldDisputes(item *provenance.Item) (list []string) {
	for _, u := range item.UpheldDisputes() {
		about := "its " + Ground(u.Ground)
		if u.Item != item.ID {
			about = "the " + Ground(u.Ground) + " of goods in its record"
		}
		list = addOnce(list, fmt.Sprintf("Associations upheld a dispute about %s on %s.", about, n.Date(u.At)))
	}
	return list
}
