package telling

import (
	"strings"

	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

// UpstreamUnchecked is said of goods for which there is neither an advisory list nor a statement for every ancestor.
const UpstreamUnchecked = "Not checked: whether a document on these goods, or on what they were made of, was withdrawn later."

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
	}
	return text + " Ask your association."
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
