package declaration

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// No event changes a party's role. A business on its own may therefore state another role than the one that it
// started with. It is the only member of its ledger, so every member in a chain of owners is that business.

// Roles lists the roles that a business on its own can have, the default first.
var Roles = []string{"dealer", "retailer", "manufacturer", "cutter", "refiner", "miner"}

// ParseRole reads one of Roles in any case. The empty text is the zero role.
func ParseRole(text string) (custodyv1.Role, error) {
	name := strings.ToLower(strings.TrimSpace(text))
	if name == "" {
		return custodyv1.Role_ROLE_UNSPECIFIED, nil
	}
	if !slices.Contains(Roles, name) {
		return 0, fault.New(fault.Invalid, "role", "%.40q: expected %s", text, telling.List(Roles, "or"))
	}
	return words.Parse[custodyv1.Role](name)
}

func isMemberRole(role string) bool {
	return role != "" && role != summary.Consumer && role != summary.NonMember
}

// ownersAs returns a copy of owners in which every member has a role.
func ownersAs(role string, owners []summary.Owner) []summary.Owner {
	owners = slices.Clone(owners)
	for i, o := range owners {
		if isMemberRole(o.Role) {
			owners[i].Role = role
		}
	}
	return owners
}

// withStatedRole returns a summary whose chains have the role that the declarant states, if it states one.
func (item *Item) withStatedRole(s *summary.Summary) *summary.Summary {
	if item.statedRole == "" {
		return s
	}
	stated := *s
	stated.Parts = slices.Clone(s.Parts)
	for i, part := range stated.Parts {
		chains := slices.Clone(part.Chains)
		for n, c := range chains {
			chains[n].Owners = ownersAs(item.statedRole, c.Owners)
			chains[n].Pooled = ownersAs(item.statedRole, c.Pooled)
		}
		stated.Parts[i].Chains = chains
	}
	return &stated
}

// statedWho returns Who with the role that the declarant states, marked as its own word.
func (s Step) statedWho() string {
	role := s.Own.Role + ownMark
	switch {
	case s.Own.Role == "":
		return s.Who
	case s.Pooled != nil:
		return telling.Chain(summary.Chain{Pooled: ownersAs(role, s.Pooled)})
	}
	return telling.Chain(summary.Chain{Owners: []summary.Owner{{Role: role, Country: cmp.Or(s.Country, s.partyCountry)}}})
}
