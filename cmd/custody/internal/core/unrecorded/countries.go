package unrecorded

import (
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// WithCountries returns goods with the countries that an item's corrections give. It does not change its argument.
func WithCountries(goods *custodyv1.ItemRegister, corrections summary.Concerns) *custodyv1.ItemRegister {
	for _, concern := range corrections {
		change := concern.Changes[0]
		if change.Field != summary.FieldCountries || goods == nil {
			continue
		}
		goods = proto.CloneOf(goods)
		for _, number := range LinesWith(goods, change) {
			origin := goods.Origin // LinesWith finds only origins with one component
			if number > 0 {
				origin = goods.Bill[number-1].Origin
			}
			if change.Now != "" {
				origin[0].Countries = strings.Fields(change.Now)
				continue
			}
			origin[0] = &custodyv1.OriginComponent{
				Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN, Metal: origin[0].Metal, Micrograms: origin[0].Micrograms,
			}
		}
	}
	return goods
}
