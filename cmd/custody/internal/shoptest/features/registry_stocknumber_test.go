package features

import (
	"errors"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// The ledger knows only the numbers that goods were registered under, and not those that the book gave later.
func TestRegisterRefusesTheNumberOfAnotherItem(t *testing.T) {
	t.Parallel()
	shop := alone(t, "Corner Shop")
	refusal := func(stock string) ledger.Reason {
		r := Must(registry.ParseRegistration(typedgoods.Fields{"carat": "1.1", "nature": "natural", "acquired": "trade-in"}))
		r.Stock = stock
		_, err := shop.Registry.PlanRegistration(t.Context(), r)
		if refused, ok := errors.AsType[*client.Refused](err); ok {
			return refused.Reason
		}
		Must(0, err)
		return ""
	}
	ring := shop.typeIn("Example Gems", "K-1", "R", "007")[0]
	Must(0, shop.Fresh().SetLabel(ring, business.Label{Stock: "S-0001"}))
	WantEqual(t, "the number of the ring", refusal("S-0001"), ledger.ReferenceTaken)
	WantEqual(t, "in lower case", refusal("s-0001"), ledger.ReferenceTaken)
	WantEqual(t, "a new number", refusal("S-0002"), "")

	shop.sellOutside("Example Jewelers", "INV-1", ring)
	WantEqual(t, "the number of a ring that is sold", refusal("S-0001"), "")
}
