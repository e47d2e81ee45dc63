package origin

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/ledger"
)

func TestOriginSharesGuessNoWeight(t *testing.T) {
	of := func(item byte, share declaration.Share) *Material {
		return &Material{Item: ledger.ItemID{item}, shares: []declaration.Share{share}}
	}
	sum := sumShares(groupsOf([]*Material{
		of(1, declaration.Share{Material: "gold", Micrograms: 5, Knowledge: declaration.Stated}),
		of(1, declaration.Share{Knowledge: declaration.NotKnown}),
		of(2, declaration.Share{Material: "gold", Knowledge: declaration.NotKnown}),
	}))
	gold := sum.Materials[0]
	if len(sum.Materials) != 1 || sum.Incomplete != 1 || gold.Total() != (OriginShare{5, 1}) ||
		gold.Shares[declaration.NotKnown] != (OriginShare{0, 1}) {
		t.Errorf("%+v, %+v", sum, gold)
	}
}
