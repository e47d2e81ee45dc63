package telling

import (
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// AskAssociation ends a red advisory. It is advice for a member; what a customer reads has other advice.
const AskAssociation = " Ask your association."

// Advisory words an advisory for every output. It names no business that traded the goods, and no time.
// The document is the one that the advisory means, or nil if the reader does not have it.
func (n Names) Advisory(a advisory.Advisory, document *provenance.Attestation) string {
	return n.Warning(provenance.Warning{Code: provenance.WarningCode(a.Kind.String()), Advisory: &a, Document: document})
}

// Notices words the notes of an item that have a scope, such as those on related goods.
func (n Names) Notices(item *provenance.Item) []string {
	return Sentences(summary.Of(item).Concerns.Filter(func(c summary.Concern) bool { return c.Scope != "" }))
}
