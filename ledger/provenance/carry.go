package provenance

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// carryAll derives the components of a version from those of what went into it.
func (v *version) carryAll(cache *inflowCache) {
	if len(v.from) > 0 && v.from[0].item == v.item {
		v.grownAt = v.from[0].grownAt
	}
	if a := v.amendment; a != nil {
		v.carryAmended(a)
		return
	}
	v.components = v.carry(0, v.matter, cache.inflow(v))
	var unlistedBefore []Component
	if v.flow != flowLine {
		for _, from := range v.from {
			unlistedBefore = append(unlistedBefore, from.unlisted...)
		}
	}
	for n, line := range v.matter.Bill {
		var inflow []Component
		for _, from := range v.from {
			inflow = append(inflow, from.bill(v.lineBefore(n+1))...)
		}
		components := v.carry(n+1, line, mixOf(inflow))
		if _, listed := v.event.Body.(*custodyv1.Specify); listed && len(inflow) == 0 {
			before := blendOf(unlistedBefore)
			for n := range components { // the line was in the piece all along, and shares its bad news
				components[n].support.from = slices.Clip(before.support.from)
				components[n].makers = before.makers
			}
		}
		v.lines = append(v.lines, components)
	}
	if v.matter.Incomplete {
		v.unlisted = v.carry(0, unlisted, mixOf(unlistedBefore))
	}
}

// carry derives the components of one part: the goods themselves, or a line of their bill.
func (v *version) carry(line int, part rules.Matter, in *mix) []Component {
	components := make([]Component, len(part.Origin))
	for n := range components {
		c := &components[n]
		*c = Component{Component: part.Origin[n], Number: n + 1, recorder: v.event.Party, support: &support{at: v, source: &part.Origin[n].Source}}
		c.restate()
		if len(in.components) > 0 {
			v.derive(c, line, part, in)
			v.checkGain(c)
		}
		if name := v.accreditedRefiner(); name != "" {
			c.refinedBy = freeze([]string{name})
		}
		if r := c.Reported; r != nil && !fits(r.Kind, part) { // the nature was filled in since
			c.support.warnings = append(c.support.warnings, Warning{Code: WarningContrary, Event: r.Document.Event, Document: r.Document})
			c.setReported(nil)
		}
		c.fitLateReport(part)
		c.fitShares(part)
	}
	return components
}

func (v *version) derive(c *Component, line int, part rules.Matter, in *mix) {
	switch body := v.event.Body.(type) {
	case *custodyv1.Correct:
		if line == 0 {
			c.correct(v.event, body, in.components)
			return
		}
	case *custodyv1.Downgrade:
		if int(body.BillLine) == line && part.Material != 0 {
			c.downgrade(v.event, body, part, in)
			return
		}
	}
	switch {
	case (v.flow == flowPart || v.flow == flowWorked || v.dividesLine(line)) && part.Material != custodyv1.Material_MATERIAL_METAL:
		c.inherit(&in.whole)
		c.shares = frozen[share]{} // any stone may be of any share
		if v.item.graph.Edition >= Edition4 {
			c.reportMix(in)
		}
	case v.flow == flowSorted && len(in.components) > 1:
		c.inherit(mixOf(v.allocated(in.components)).of(c.Component, part.Origin))
		c.Sorted = true
		c.support.sortedFrom = &in.whole.support
		c.support.lateHistory().sorted = true
		v.item.graph.hasLateNews = true
		c.restate()
	default:
		if b := in.of(c.Component, part.Origin); b != nil {
			c.inherit(b)
			v.countGain(c, line, b)
		}
	}
}

// allocated chooses what a sorter put into the version.
func (v *version) allocated(inflow []Component) []Component {
	var chosen []Component
	for _, a := range v.event.Body.(*custodyv1.Transform).Outputs[v.item.Position].Allocation {
		chosen = append(chosen, inflow[a.Component-1])
	}
	return chosen
}

// correct derives a component from those that a correction turned into it, or left as they were.
func (c *Component) correct(event *Event, body *custodyv1.Correct, before []Component) {
	b, changed := &blend{}, false
	for _, old := range before {
		source := old.Source
		at := slices.IndexFunc(body.Origin, func(o *custodyv1.OriginCorrection) bool { return int(o.Component) == old.Number })
		switch {
		case at < 0:
		case len(body.Origin[at].Countries) == 0:
			source = rules.Source{Metal: source.Metal, Kind: unknown}
		default:
			source.Countries = strings.Join(body.Origin[at].Countries, " ")
			source.Mine = ""
		}
		if source != c.Source {
			continue
		}
		if at >= 0 {
			changed = true
			old.addAlternative(old.Said())
		}
		b.add(old)
	}
	c.inherit(b)
	if changed {
		c.Corrected = true
		c.restate()
		c.support.warnings = append(c.support.warnings, Warning{Code: WarningCorrected, Event: event})
	}
}

// downgrade derives a component of goods whose nature or treatments were corrected.
func (c *Component) downgrade(event *Event, body *custodyv1.Downgrade, part rules.Matter, in *mix) {
	if body.Nature == 0 || body.Nature == custodyv1.Nature_NATURE_COMPOSITE {
		c.inherit(in.of(c.Component, part.Origin))
	} else {
		c.inherit(&in.whole)
		c.restate()
	}
	c.support.warnings = append(c.support.warnings, Warning{Code: WarningDowngraded, Event: event})
}

// inflowCache keeps what went into the last change of matter, of which all outputs are
// made: 250 bars melted into 250 are looked at once.
type inflowCache struct {
	event *Event
	flow  flow
	mix   *mix
}

// inflow returns what went into a version.
func (w *inflowCache) inflow(v *version) *mix {
	shared := v.flow == flowPart || v.flow == flowSorted || v.flow == flowJoined || v.flow == flowWorked
	answered := v.late != nil && len(v.late.documents) > 0 && v.hasAdditions()
	if shared = shared && !answered; shared && w.event == v.event && w.flow == v.flow {
		return w.mix
	}
	var inflow []Component
	for _, from := range v.from {
		if v.flow == flowLine {
			inflow = append(inflow, from.bill(v.line)...)
		} else {
			inflow = append(inflow, from.components...)
		}
	}
	if answered {
		inflow = append(inflow, v.lateAdditions()...)
	} else if v.flow == flowJoined {
		inflow = append(inflow, additions(v.event)...)
	}
	m := mixOf(inflow)
	if shared {
		w.event, w.flow, w.mix = v.event, v.flow, m
	}
	return m
}

// additions returns the metal without an id that went into a melt. Nothing is reported about it.
func additions(event *Event) (added []Component) {
	body, _ := event.Body.(*custodyv1.Transform)
	if body.GetProcess() == custodyv1.Process_PROCESS_REWORK { // its additions go into the piece
		return nil
	}
	add := func(metal custodyv1.Metal, line *custodyv1.BillLine) {
		source := rules.Source{Metal: metal, Kind: unknown}
		added = append(added, Component{Component: rules.Component{Source: source}, added: rules.MassIn(line, metal), recorder: event.Party})
	}
	for _, line := range body.GetAdditions() {
		for _, c := range line.Composition {
			add(c.Metal, line)
		}
		if line.Metal != 0 {
			add(line.Metal, line)
			add(custodyv1.Metal_METAL_OTHER, line)
		}
	}
	return added
}

// bill returns the components of a line of the bill, from 1; none if there is no such line.
func (v *version) bill(line int) []Component {
	if line < 1 || line > len(v.lines) {
		return nil
	}
	return v.lines[line-1]
}
