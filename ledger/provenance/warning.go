package provenance

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// WarningCode says what speaks against goods.
type WarningCode string

const (
	WarningContrary      WarningCode = "contrary_finding" // a document names another origin or nature
	WarningWithdrawn     WarningCode = "withdrawn"        // a document was taken back
	WarningDenied        WarningCode = "denied"           // an accredited issuer denied a copy
	WarningIssuerRevoked WarningCode = "issuer_revoked"   // an issuer lost its accreditation for cause
	WarningRecalled      WarningCode = "recalled"         // a recall that was not lifted
	WarningCorrected     WarningCode = "corrected"        // the recorded origin was corrected
	WarningDowngraded    WarningCode = "downgraded"       // the nature or treatments were corrected
	WarningStolenNumber  WarningCode = "stolen_number"    // stolen goods had one of its numbers first; only from a list
	WarningReused        WarningCode = "reused"           // a document is used beyond what it covers; only from a list
)

// Warning is one thing that speaks against goods or what they were made of.
type Warning struct {
	Code     WarningCode
	Event    *Event       // that raised it
	Document *Attestation // that it is about; nil if none
	// Advisory is set if only a verified list shows the warning. The event that raised it is then not known:
	// Event is that of Document or, without one, the last on the listed item.
	Advisory *advisory.Advisory
}

// warnings returns what a document, or its fate, says against the goods.
func (a *Attestation) warnings() (list []Warning) {
	add := func(code WarningCode, event *Event) {
		if event != nil {
			list = append(list, Warning{Code: code, Event: event, Document: a})
		}
	}
	if a.FindsOtherNature() || a.Contradicts() && a.objects() {
		add(WarningContrary, a.Event)
	}
	add(WarningWithdrawn, a.Withdrawn)
	add(WarningDenied, a.Denied)
	add(WarningIssuerRevoked, a.IssuerRevoked)
	return list
}

// Recalls returns the recalls that were not lifted, by entry.
func (g *Graph) Recalls() []*Event {
	return slices.DeleteFunc(slices.Clone(g.recalls), func(e *Event) bool { return g.dismissed[e.ID] != nil })
}

// recalled returns a warning for each recall that names one of the items, documents or names.
func (g *Graph) recalled(items []ledger.ItemID, documents []*Attestation, ever Mentions) (list []Warning) {
	for _, event := range g.recalls {
		body := event.Body.(*custodyv1.Recall)
		at := slices.IndexFunc(documents, func(a *Attestation) bool { return slices.Equal(a.Attest.DocumentSha256, body.DocumentSha256) })
		switch {
		case len(body.Item) > 0 && slices.Contains(items, ledger.ItemID(body.Item)),
			hasName(ever.Producers, body.Producer), hasName(ever.Refiners, body.Producer):
			list = append(list, Warning{Code: WarningRecalled, Event: event})
		case at >= 0:
			list = append(list, Warning{Code: WarningRecalled, Event: event, Document: documents[at]})
		}
	}
	return list
}

// sortWarnings orders warnings by entry and code, and keeps one of each.
func sortWarnings(list []Warning) []Warning {
	compare := func(a, b Warning) int {
		return cmp.Or(cmp.Compare(a.Event.Index, b.Event.Index), cmp.Compare(a.Code, b.Code), slices.Compare(a.advised(), b.advised()))
	}
	slices.SortStableFunc(list, compare)
	return slices.CompactFunc(list, func(a, b Warning) bool { return compare(a, b) == 0 })
}

// advised returns the bytes of the advisory without its handle, which differs between a piece and its parts.
func (w Warning) advised() []byte {
	if w.Advisory == nil {
		return nil
	}
	a := *w.Advisory
	a.Handle = advisory.Handle{}
	if a.Confirmed {
		return append(a.Append(nil), 1)
	}
	return a.Append(nil)
}

// OfNature reports whether the warning is a finding of another nature, such as laboratory-grown.
func (w Warning) OfNature() bool {
	if w.Advisory != nil {
		return w.Code == WarningContrary && w.Advisory.Finding == advisory.Nature
	}
	return w.Code == WarningContrary && w.Document.FindsOtherNature()
}
