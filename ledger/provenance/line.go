package provenance

import (
	"cmp"
	"iter"
	"slices"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// removalOf returns what an event takes off a bill, or nil.
func removalOf(event *Event) *custodyv1.LineRemoval {
	body, _ := event.Body.(*custodyv1.Transform)
	return body.GetLineRemoval()
}

func removesWholeLine(r *custodyv1.LineRemoval) bool {
	return r != nil && r.Count == 0 && r.Micrograms == 0
}

// lineBefore returns the number that a line of the bill had in the previous version; 0 if an amendment
// ended its origin.
func (v *version) lineBefore(line int) int {
	if a := v.amendment; a != nil {
		if !a.keepsNew(Part{Line: line}) {
			return 0
		}
		return a.lineBefore(line)
	}
	if r := removalOf(v.event); removesWholeLine(r) && line >= int(r.BillLine) {
		return line + 1
	}
	return line
}

// dividesLine reports whether a part of the version is what was taken off a line, or what is left of that line.
func (v *version) dividesLine(line int) bool {
	r := removalOf(v.event)
	return r != nil && !removesWholeLine(r) && (v.flow == flowLine || line == int(r.BillLine))
}

// describeLines returns the descriptions of the bill, which the rules do not keep.
func (v *version) describeLines() []*custodyv1.Description {
	if len(v.matter.Bill) == 0 {
		return nil
	}
	var before []*custodyv1.Description
	if len(v.from) > 0 {
		before = v.from[0].descriptions
	}
	switch body := v.event.Body.(type) {
	case *custodyv1.ItemRegister:
		return descriptionsOf(body.Bill)
	case *custodyv1.Amend:
		if body.Goods != nil && v.item == v.event.Named[0] {
			return descriptionsOf(body.Goods.Bill)
		}
	case *custodyv1.Specify:
		return slices.Concat(before, descriptionsOf(body.Added))
	case *custodyv1.Transform:
		if r := body.LineRemoval; removesWholeLine(r) {
			return slices.Concat(before[:r.BillLine-1], before[r.BillLine:])
		}
		if len(v.matter.Bill) > len(before) {
			return slices.Concat(before, descriptionsOf(body.Additions))
		}
	}
	return before
}

func descriptionsOf(bill []*custodyv1.BillLine) (list []*custodyv1.Description) {
	for _, line := range bill {
		list = append(list, line.Description)
	}
	return list
}

// parts returns the parts of the version, without the items that are set in it.
func (v *version) parts() (list []Part) {
	if v.matter.Form != custodyv1.Form_FORM_PIECE {
		return []Part{{Item: v.item, Matter: v.matter, Components: v.components, at: v}}
	}
	for n, line := range v.lines {
		list = append(list, Part{Item: v.item, Line: n + 1, Matter: v.matter.Bill[n], Components: line, at: v})
	}
	if v.matter.Incomplete {
		list = append(list, Part{Item: v.item, Matter: unlisted, Components: v.unlisted, Unlisted: true, at: v})
	}
	return list
}

// TakenFrom returns the line that the item was taken from, as it was then; ok is false if it was no line.
func (i *Item) TakenFrom() (line Part, ok bool) {
	if len(i.versions) == 0 || i.versions[0].flow != flowLine {
		return Part{}, false
	}
	return i.versions[0].from[0].parts()[i.versions[0].line-1], true
}

func (p Part) version() *version { return cmp.Or(p.at, p.Item.current()) }

// lineVersions yields the versions that had a line, with its number in each, back to its listing or amendment.
func (p Part) lineVersions() iter.Seq2[*version, int] {
	return func(yield func(*version, int) bool) {
		for v, line := p.version(), p.Line; yield(v, line); v = v.from[0] {
			if line = v.lineBefore(line); line == 0 || len(v.from) != 1 || line > len(v.from[0].lines) {
				return
			}
		}
	}
}

// ListedBy returns the event that put a line on the bill of its piece, or of the equal pieces that
// this was taken from, or that last amended it. For other parts it returns the event that made the item.
func (p Part) ListedBy() (event *Event) {
	if p.Line == 0 {
		return p.Item.MadeBy
	}
	for v := range p.lineVersions() {
		event = v.event
	}
	return event
}

// Filed returns the documents on a line, or on its whole piece, since [Part.ListedBy]. For other parts it returns those
// on the whole item since its last amendment. They are ordered by entry, and need not stand. A restatement that
// keeps the origin ends only the documents about the part's identity, weight or fineness.
func (p Part) Filed() (list []*Attestation) {
	if p.Line == 0 {
		for _, a := range p.Item.Attestations {
			if a.Attest.BillLine == 0 && !p.Item.hasEnded(a) {
				list = append(list, a)
			}
		}
		return list
	}
	var isRevised bool
	for v, line := range p.lineVersions() {
		for _, a := range v.attestations {
			isAboutLine := a.Attest.BillLine == 0 || int(a.Attest.BillLine) == line
			if isAboutLine && !(isRevised && measures(a.Attest)) {
				list = append(list, a)
			}
		}
		isRevised = isRevised || v.amendment != nil && !v.amendment.Keeps(v.lineBefore(line))
	}
	return ordered(list)
}

// hasEnded reports whether a later amendment keeps a document on the whole item out of [Part.Filed].
func (i *Item) hasEnded(document *Attestation) bool {
	return slices.ContainsFunc(i.Amendments, func(a *Amendment) bool {
		keeps := a.LeavesUnchanged(0) || a.KeepsOriginOf(0) && !measures(document.Attest)
		return a.Event.Index > document.Index && !keeps
	})
}

// reports returns the standing grading reports on exactly this part.
func (p Part) reports() []*Attestation {
	if len(p.Item.Attestations) == 0 || p.Item.portion {
		return nil
	}
	return slices.DeleteFunc(p.Filed(), func(a *Attestation) bool {
		own := p.Line == 0 || a.Attest.BillLine != 0 && a.About.ID == p.Item.ID
		return !own || a.Attest.Kind != custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT || !a.Stands()
	})
}
