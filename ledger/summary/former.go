package summary

import (
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// Former is what the record said of a component until an amendment. It has no total weight and no count.
type Former struct {
	Matter   rules.Matter `json:"matter"`
	Origin   Origin       `json:"origin"`
	Stone    Size         `json:"stone,omitzero"`
	OnBill   bool         `json:"on_bill,omitempty"`
	Unlisted bool         `json:"unlisted,omitempty"`
	Tariff   Tariff       `json:"tariff,omitzero"`
	// Dates has the month of the amendment, and the evidence filed since.
	Dates Dates `json:"dates"`
	// Partly means that the amended goods were since mixed with others.
	Partly bool `json:"partly,omitempty"`

	Cause Cause `json:"-"`
}

func (r record) former(c provenance.Component) (list []Former) {
	for _, old := range c.Former() {
		m, event := old.Matter, old.Amendment.Event
		if old.Item.ID == r.Item.ID {
			old.Item = r.Item // it may be a view
		}
		for _, component := range old.Components {
			o := OriginOf(m, component.Origin())
			list = append(list, Former{
				Matter: rules.Matter{Material: m.Material, Form: m.Form, Nature: m.Nature, Stage: m.Stage, Species: m.Species},
				Origin: Origin{
					Source: o.Source, Recorded: o.Recorded, Level: o.Level, Disputed: o.Disputed,
					Alternatives: o.Alternatives, Earlier: o.Earlier,
				},
				Stone:    LargestStone(m, o.Micrograms).coarse(),
				OnBill:   old.Line > 0,
				Unlisted: old.Unlisted,
				Tariff:   tariffOf(old.Part, old.Amendment.Before.HSCode),
				Dates:    r.dates(MonthOf(event.RecordedAt), event.Index),
				Partly:   old.Partly,
				Cause:    causeOf(event),
			})
		}
	}
	return list
}
