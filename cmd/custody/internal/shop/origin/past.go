package origin

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// obstacleToOwners says why the earlier owners of an answer cannot be recorded, or returns "".
func (m *Material) obstacleToOwners(o inquiry.Origin) string {
	// A declaration has to claim the origin. With no country it would seem to confirm a record that has none.
	seemsConfirmed := func(known summary.Origin) bool {
		return !known.Unknown() && known.Recorded == nil && known.Countries == ""
	}
	switch {
	case len(o.Owners) == 0:
	case m.member != ledger.PartyID{}:
		return "earlier owners of goods from a member are those on the ledger"
	case o.Kind == 0 && slices.ContainsFunc(m.part.Origins, seemsConfirmed):
		return "earlier owners of these goods need the source beside them, such as recycled or laboratory-grown"
	}
	return ""
}

// lacksOwners reports whether an answer has earlier owners that the record does not show.
func (m *Material) lacksOwners(o inquiry.Origin) bool {
	differs := func(c summary.Chain) bool { return !slices.Equal(c.Earlier.Owners, o.Owners) }
	return len(o.Owners) > 0 && (len(m.part.Chains) == 0 || slices.ContainsFunc(m.part.Chains, differs))
}

// hasOtherOwners reports whether an answer would replace the earlier owners of another.
func (m *Material) hasOtherOwners(o inquiry.Origin) bool {
	return m.lacksOwners(o) && slices.ContainsFunc(m.part.Chains, func(c summary.Chain) bool { return len(c.Earlier.Owners) > 0 })
}
