package telling

import (
	"strings"

	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

// UpstreamUnchecked is said of goods for which there is neither an advisory list nor a statement for every ancestor.
const UpstreamUnchecked = "Not checked: whether a document on these goods, or on what they were made of, was withdrawn later."

// ClaimedFirst is said of goods whose number a later record claims too.
const ClaimedFirst = "Another record has the same number; the associations do not list that against this piece."

// AskAssociation ends a red advisory. It is advice for a member; what a customer reads has other advice.
const AskAssociation = " Ask your association."

// Advisory words an advisory for every output. It names no business that traded the goods, and no time.
// The document is the one that the advisory means, or nil if the reader does not have it.
func (n Names) Advisory(a advisory.Advisory, document *provenance.Attestation) string {
	if len(provenance.FoundCountries(a)) > 0 {
		a.Detail = n.Countries(a.Detail, "or")
	}
	text := a.Text()
	if !a.Red() {
		return text
	}
	if document != nil {
		name := vocabulary.WithArticle(vocabulary.Word(document.Attest.Kind))
		if rest, ok := strings.CutPrefix(text, "A document"); ok {
			text = Capital(name) + rest
		} else {
			text = strings.Replace(text, "of a document", "of "+name, 1)
		}
		if a.Kind == advisory.Contrary {
			text = strings.TrimSuffix(text, ".") + ConfirmedBy(document) + "."
		}
	}
	return text + AskAssociation
}

// Notices words what a reader should know of an item, though it does not count against it.
func (n Names) Notices(item *provenance.Item) (list []string) {
	for _, w := range item.Notices() {
		text := n.Warning(w)
		if w.Advisory == nil {
			text += " The associations do not list this against the goods."
		}
		list = addOnce(list, text)
	}
	return list
}
