package telling

import (
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// UpstreamUnchecked is said of goods for which there is neither an advisory list nor a statement for every ancestor.
const UpstreamUnchecked = "Not checked: whether a document on these goods, or on what they were made of, was withdrawn later."

// ClaimedFirst is said of goods whose number a later record claims too. The programs word that concern with Sentence.
const ClaimedFirst = "Another record has the same number; the associations do not list that against this piece."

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
