package provenance

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func ofRegistration(r *custodyv1.ItemRegister) Described {
	return Described{
		Description: r.Description, OutsideIDs: outsideIDs(r.OutsideIds), Declared: r.Mass, Fineness: r.FinenessPermyriad,
		ProcessedIn: r.ProcessedIn, CustomsOrigin: r.CustomsOrigin, ExportedFrom: r.ExportedFrom, HSCode: r.HsCode,
		Acquisition: r.Acquisition,
	}
}

func ofOutput(o *custodyv1.Output) Described {
	return Described{
		Description: o.Description, OutsideIDs: outsideIDs(o.OutsideIds), Declared: o.Mass, Fineness: o.FinenessPermyriad, HSCode: o.HsCode,
	}
}

func outsideIDs(ids []*custodyv1.OutsideId) []OutsideID {
	var list []OutsideID
	for _, id := range ids {
		list = append(list, OutsideID{OutsideID: outsideID(id)})
	}
	return list
}

func outsideID(id *custodyv1.OutsideId) rules.OutsideID {
	return rules.OutsideID{Kind: id.Kind, Issuer: id.Issuer, Number: id.Number}
}

// correct replaces what a correction gives.
func (d *Described) correct(event *Event, c *custodyv1.Correct) {
	d.Corrections = append(d.Corrections, event)
	if c.Description != nil {
		d.Description = c.Description
	}
	if len(c.OutsideIds) > 0 {
		before := d.OutsideIDs
		d.OutsideIDs = outsideIDs(c.OutsideIds)
		for n, id := range d.OutsideIDs {
			if at := slices.IndexFunc(before, func(o OutsideID) bool { return o.OutsideID == id.OutsideID }); at >= 0 {
				d.OutsideIDs[n] = before[at]
			}
		}
	}
	for _, field := range []struct {
		of    *string
		given string
	}{
		{&d.ProcessedIn, c.ProcessedIn}, {&d.CustomsOrigin, c.CustomsOrigin}, {&d.ExportedFrom, c.ExportedFrom}, {&d.HSCode, c.HsCode},
	} {
		if field.given != "" {
			*field.of = field.given
		}
	}
}

func (d *Described) strike(id rules.OutsideID, ruling *Event) {
	for n := range d.OutsideIDs {
		if d.OutsideIDs[n].OutsideID == id {
			d.OutsideIDs[n].Struck = ruling
		}
	}
}

// Places are the countries other than those of mining, and the customs codes, that the record
// ever gave an item. Each list is ascending.
type Places struct {
	ProcessedIn, CustomsOrigin, ExportedFrom, HSCodes []string
	// Uncoded is set if the item has or had no customs code.
	Uncoded bool
}

// Places returns the present values and those that corrections and amendments replaced.
func (i *Item) Places() (p Places) {
	all := append([]Described{i.Described}, i.replaced...)
	for _, a := range i.Amendments {
		all = append(all, a.Before.Described)
	}
	for _, d := range all {
		p.ProcessedIn = addNames(p.ProcessedIn, d.ProcessedIn)
		p.CustomsOrigin = addNames(p.CustomsOrigin, d.CustomsOrigin)
		p.ExportedFrom = addNames(p.ExportedFrom, d.ExportedFrom)
		p.HSCodes = addNames(p.HSCodes, d.HSCode)
		p.Uncoded = p.Uncoded || d.HSCode == ""
	}
	for _, list := range []*[]string{&p.ProcessedIn, &p.CustomsOrigin, &p.ExportedFrom, &p.HSCodes} {
		slices.Sort(*list)
		*list = slices.Compact(*list)
	}
	return p
}

// Description returns the shape and grades of the part, or nil if the record has none.
func (p Part) Description() *custodyv1.Description {
	if p.Unlisted {
		return nil
	}
	if p.Line == 0 {
		return p.Item.Description
	}
	return p.version().descriptions[p.Line-1]
}

// Numbers returns the part's registered numbers or, if it has none, those of its grading reports.
func (p Part) Numbers() (numbers []rules.OutsideID) {
	if p.Unlisted {
		return nil
	}
	if p.Line == 0 && len(p.Item.OutsideIDs) > 0 {
		for _, id := range p.Item.OutsideIDs {
			if id.Struck == nil {
				numbers = append(numbers, id.OutsideID)
			}
		}
		return numbers
	}
	for _, a := range p.reports() {
		b := a.Attest
		id := rules.OutsideID{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: b.Issuer, Number: b.Number}
		if b.Number != "" && !slices.Contains(numbers, id) {
			numbers = append(numbers, id)
		}
	}
	return numbers
}
