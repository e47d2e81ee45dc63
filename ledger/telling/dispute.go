package telling

import (
	"cmp"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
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

// UpheldDisputes returns a sentence for each upheld dispute that counts against an item. It names no business.
func (n Names) UpheldDisputes(item *provenance.Item) (list []string) {
	for _, c := range summary.Of(item.Outermost()).Concerns {
		if c.Code == summary.DisputeUpheld {
			c.Material = ""
			list = addOnce(list, Sentence(c))
		}
	}
	return list
}
