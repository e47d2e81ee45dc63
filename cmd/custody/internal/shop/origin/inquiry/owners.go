package inquiry

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// OwnersExample shows how earlier owners are written.
const OwnersExample = "miner in Botswana; cutter in India"

// OwnersMax bounds the earlier owners of one answer.
const OwnersMax = 12

var (
	betweenOwners  = lazyregexp.New(`(?i)[;,]? +(?:and )?then |[;,→]|-?>`)
	roleAndCountry = lazyregexp.New(`(?i)^(?:an? )?((?:pearl )?[a-z]+)(?: in (?:the )?(.+)| ?\((.+)\)| ?: ?(.+))$`)
	// roles has the roles of a summary by the trade's words. The ledger has none for a farm or a grower.
	roles = map[string]string{
		"miner": "miner", "mine": "miner", "cutter": "cutter", "polisher": "cutter",
		"dealer": "dealer", "trader": "dealer", "wholesaler": "dealer", "importer": "dealer", "exporter": "dealer",
		"refiner": "refiner", "refinery": "refiner", "manufacturer": "manufacturer", "maker": "manufacturer",
		"retailer": "retailer", "shop": "retailer", "consumer": summary.Consumer,
		"owner": "", "farm": "", "farmer": "", "pearl farm": "", "pearl farmer": "", "grower": "",
	}
)

// parseOwners reads earlier owners. Only a known role and one country pass, so no name can.
func parseOwners(text string) (owners []summary.Owner, _ error) {
	for _, one := range betweenOwners.Split(strings.TrimRight(known(text), ".;"), -1) {
		if one = strings.TrimSpace(one); one == "" {
			continue
		}
		m := roleAndCountry.FindStringSubmatch(one)
		if m == nil {
			return nil, notAnOwner(one)
		}
		role, isRole := roles[strings.ToLower(m[1])]
		place := m[2] + m[3] + m[4]
		countries, err := parseCountries("owners", place)
		if !isRole || err != nil || len(countries) != 1 {
			return nil, notAnOwner(one)
		}
		owners = append(owners, summary.Owner{Role: role, Country: countries[0]})
	}
	if len(owners) > OwnersMax {
		return nil, fault.New(fault.Invalid, "owners", "%d earlier owners are too many: expected at most %d", len(owners), OwnersMax)
	}
	return owners, nil
}

func notAnOwner(text string) error {
	return fault.New(fault.Invalid, "owners", "%.60q is no earlier owner: expected miner, cutter, dealer, refiner, manufacturer, "+
		"retailer, consumer or owner, with one country in full and no name, as in %q", text, OwnersExample)
}

// Past returns the earlier owners and Beside as the ledger records them, or nil. It never claims that no owner is missing.
func (o Origin) Past() *custodyv1.Past {
	if len(o.Owners)+len(o.Beside) == 0 {
		return nil
	}
	past := &custodyv1.Past{StatedCountries: o.Beside}
	for _, owner := range o.Owners {
		role := custodyv1.Role(custodyv1.Role_value["ROLE_"+strings.ToUpper(owner.Role)])
		past.Owners = append(past.Owners, &custodyv1.PastOwner{Role: role, Country: owner.Country, Consumer: owner.Role == summary.Consumer})
	}
	return past
}
