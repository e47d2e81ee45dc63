package readout

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
)

// Assumption is something that would be signed of rows that do not state it.
type Assumption struct {
	About string `json:"about"` // one of assumptionOrder
	Value string `json:"value"`
	Why   string `json:"why"`
	Lines int    `json:"lines"`
	// Question is set if the list gives no evidence. It is for a person; without one, Value is the default.
	Question *dialog.Question `json:"-"`
}

var assumptionOrder = []string{dialog.KeyMaterial, AboutWords, dialog.KeyMetal, dialog.KeyNature, dialog.KeyStage, dialog.KeyTreatment, "report", dialog.KeyUnit, dialog.KeyMetalUnit, dialog.KeyWeighs, dialog.KeyForm, dialog.KeyGold, dialog.KeyPearls, dialog.KeyZircon, dialog.KeyOrigin, dialog.KeySources, "pieces", AboutName, dialog.KeyOwner, dialog.KeyAcquired}

// Subjects of assumptions that no answer's key names.
const (
	AboutWords = "words"
	AboutName  = "name"
)

// Common reasons for an assumption.
const (
	AsAnswered = "as you said"
	Unsaid     = "the list does not say"
)

// CountAssumption adds one line to an assumption.
func (p *Preview) CountAssumption(a Assumption) {
	for i := range p.Assumptions {
		if have := &p.Assumptions[i]; have.Value == a.Value && have.Why == a.Why {
			have.Lines++
			return
		}
	}
	a.Lines = 1
	p.Assumptions = append(p.Assumptions, a)
	slices.SortStableFunc(p.Assumptions, func(a, b Assumption) int {
		return slices.Index(assumptionOrder, a.About) - slices.Index(assumptionOrder, b.About)
	})
}

// NoteDeliveries adds to the assumed acquisition that further deliveries have a different default.
func (p *Preview) NoteDeliveries() {
	for i, a := range p.Assumptions {
		if a.About == dialog.KeyAcquired && a.Why == Unsaid {
			p.Assumptions[i].Why += "; a further delivery is signed as bought from a supplier instead"
		}
	}
}

const FromDescription = "from the description"

const GrossFromText = "the weight of the piece is that in its name or description"
