package telling

import (
	"cmp"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// Warning says in one sentence what speaks against goods. It names no business but an accredited issuer.
func (n Names) Warning(w provenance.Warning) string {
	w.Event = cmp.Or(w.Event, &provenance.Event{Event: &ledger.Event{}}) // the fate of a document needs none
	text := Sentence(summary.OfWarning(w))
	alone := n.Graph != nil && selfkept.Is(n.Graph.Name)
	if w.Advisory != nil && w.Advisory.Red() && !alone {
		text += AskAssociation
	}
	return text
}
