package stocklist

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// Assumption is something that would be signed of rows that do not state it.
type Assumption struct {
	About string `json:"about"` // one of assumptionOrder
	Value string `json:"value"`
	Why   string `json:"why"`
	Lines int    `json:"lines"`
	// Question is set if the list gives no evidence. It is for a person; without one, Value is the default.
	Question *Question `json:"-"`
}

var assumptionOrder = []string{KeyMaterial, aboutWords, KeyMetal, KeyNature, KeyStage, KeyTreatment, "report", KeyUnit, KeyMetalUnit, KeyWeighs, KeyForm, KeyGold, KeyPearls, KeyZircon, KeyOrigin, KeySources, "pieces", aboutName, KeyOwner, KeyAcquired}

// Subjects of assumptions that no answer's key names.
const (
	aboutWords = "words"
	aboutName  = "name"
)

// Common reasons for an assumption.
const (
	asAnswered = "as you said"
	unsaid     = "the list does not say"
)

var (
	askUnit = &Question{
		Key: KeyUnit, Text: "In which unit are the weights?", Choices: weightUnits,
		Labels: map[string]string{"ct": "carats", "g": "grams", "pt": "points", "momme": "momme"},
	}
	askAcquired = &Question{
		Key: KeyAcquired, Text: "How did the new goods in this list come to you?",
		Choices: []string{"bought-from-non-member", "stock-before-joining", "trade-in", "produced"},
		Labels: map[string]string{
			"bought-from-non-member": "bought from a supplier",
			"stock-before-joining":   "already in stock",
			"trade-in":               "taken in from a customer",
			"produced":               "produced by you",
		},
	}
)

func (r *reading) assume(about, value, why string, q *Question) {
	if r.assumptions == nil {
		r.assumptions = make([]Assumption, 0, 8)
	}
	if a := (Assumption{About: about, Value: value, Why: why, Question: q}); !slices.Contains(r.assumptions, a) {
		r.assumptions = append(r.assumptions, a)
	}
}

// assumeDefaults notes the defaults of a good row that no reader has noted.
func (r rowSummary) assumeDefaults() {
	if !r.goods {
		r.assumeOfStones()
	}
	r.assume(KeyOwner, "owned by you", "registering says so", nil)
	acquired := askAcquired.Label(cmp.Or(r.list.answers[KeyAcquired], "stock-before-joining"))
	switch _, stated := r.cell("acquired"); {
	case stated != "":
	case r.list.answers[KeyAcquired] != "":
		r.assume(KeyAcquired, acquired, asAnswered, nil)
	default:
		r.assume(KeyAcquired, acquired, unsaid, askAcquired)
	}
}

func (r rowSummary) assumeOfStones() {
	r.assumeUnit()
	if r.Register.Treatments == nil {
		r.assume(KeyTreatment, "treatment not known", "none is recorded, and neither is \"untreated\"", nil)
	}
	switch {
	case r.Register.Form == bulk:
		r.assume("pieces", "stones not counted", "a cell speaks of several", nil)
	case cmp.Or(r.column("pieces"), r.column("quantity"), r.column("in-stock")) == nil:
		r.assume("pieces", "one stone a line", unsaid, nil)
	}
}

func (r rowSummary) assumeUnit() {
	c, text := r.cell("carat")
	switch _, unit := r.cell("weight-unit"); {
	case unit != "" || strings.ContainsFunc(text, unicode.IsLetter):
	case r.list.answers[KeyUnit] != "":
		r.assume(KeyUnit, "weights in "+askUnit.Label(c.unit), asAnswered, nil)
	case c.unit != "" || strings.HasPrefix(c.key, "kara"):
	case r.Register.Stage == polished && r.looksPolished():
		r.assume(KeyUnit, "weights in carats", "as is usual for cut stones", nil)
	default:
		r.assume(KeyUnit, "weights in carats", unsaid, askUnit)
	}
}

// count adds one line to an assumption.
func (p *Preview) count(a Assumption) {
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

// HasPurchases reports whether the list gives invoices or dates of purchase.
func (l *List) HasPurchases() bool {
	return slices.ContainsFunc(l.tables, func(t *table) bool {
		return t.hasHeader(parse.Purchase) || t.byField["invoice"] != nil || t.byField["purchased"] != nil
	})
}

// hasHeader reports whether the header of an unread column with cells speaks of a topic.
func (t *table) hasHeader(topics parse.Topics) bool {
	return slices.ContainsFunc(t.columns, func(c *column) bool {
		return c.field == nil && !c.ignored && c.filled > 0 && c.topics.Has(topics)
	})
}

// NoteDeliveries adds to the assumed acquisition that further deliveries have a different default.
func (p *Preview) NoteDeliveries() {
	for i, a := range p.Assumptions {
		if a.About == KeyAcquired && a.Why == unsaid {
			p.Assumptions[i].Why += "; a further delivery is signed as bought from a supplier instead"
		}
	}
}
