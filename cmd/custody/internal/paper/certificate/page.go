package certificate

import (
	"cmp"
	"io"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
)

// page is a certificate as it is printed.
type page struct {
	C *Certificate
	D Details

	Headline    string
	Metals      string            // below the Headline, which may lack a plating or a second metal
	Alarms      []telling.Concern // above the letterhead
	Sources     []source
	OriginNotes []string // below the Sources
	Facts       look.Facts
	Calm        []telling.Concern // warnings that only say how the record was put right
	Notes       []string
	Site        string
}

// source is the materials that have one name and origin.
type source struct {
	Material
	WhoSays string
	Amounts []string // of each material, if there are several
}

// HTML writes one page for A4, Letter and phones that needs nothing else. Many concerns or materials make it longer.
func (c *Certificate) HTML(w io.Writer) error {
	p := page{C: c, D: c.details, Headline: c.headline(), Sources: c.sources(), Facts: c.particulars()}
	if metals, isPlain := c.details.Words.Metals(c.piece.Summary); !isPlain {
		p.Metals = metals
	}
	p.Alarms, p.Calm = c.splitWarnings()
	for _, clause := range telling.RemovedStonesOf(c.piece.Summary).Clauses() {
		p.OriginNotes = append(p.OriginNotes, telling.Capital(clause)+".")
	}
	p.OriginNotes = append(p.OriginNotes, c.restatedMark()...)
	p.Notes = slices.DeleteFunc(slices.Clone(c.Notes), func(note string) bool { return slices.Contains(c.inCaveat, note) })
	_, address, _ := strings.Cut(c.Link, "//")
	p.Site, _, _ = strings.Cut(address, "/")
	return look.Render(w, templates(), "certificate", p)
}

// sources lists the materials. If they are many, those of one kind and origin share a row.
func (c *Certificate) sources() (rows []source) {
	materials := recordedMaterials(c.piece.Summary, c.details.Notes, c.details.Words)
	hasSeveralStones := len(telling.StonesOf(c.piece.Summary)) > 1
	for _, m := range materials {
		m.Origin = m.Origin.WithoutRemoved()
		if hasSeveralStones && m.Origin.Stone { // each stone stands with its own grades and number
			m.Weight = describeStone(m)
		}
		row := source{Material: m, WhoSays: m.whoSays(), Amounts: []string{strings.TrimSpace(m.Name + " " + m.Weight)}}
		at := slices.IndexFunc(rows, row.isLike)
		if at < 0 || len(materials) <= partsMax {
			rows = append(rows, row)
			continue
		}
		rows[at].Amounts = append(rows[at].Amounts, row.Amounts...)
		rows[at].Name = row.kind()
		rows[at].Weight = firstOf(rows[at].Amounts)
	}
	return rows
}

// kind names several materials like this one.
func (s source) kind() string {
	if !s.Origin.Stone {
		return s.Name
	}
	several := s.part.Matter
	several.Count = 2
	return telling.QualifiedNoun(several) + telling.NatureMark(s.part)
}

func (s source) isLike(other source) bool {
	return s.kind() == other.kind() && s.Place() == other.Place() && s.WhoSays == other.WhoSays && s.Remarks() == other.Remarks()
}

// Alarm returns the worst news as a heading, or "" if there is none.
func (p page) Alarm() string {
	switch {
	case len(p.Alarms) > 0 && p.Alarms[0].Rank == summary.Stop:
		return "Stop: " + telling.Label(p.Alarms[0].Concern)
	case len(p.C.Listed) > 0:
		return "Warning: " + p.C.Listed[0].Text
	case slices.ContainsFunc(p.Sources, func(s source) bool { return s.Origin.Disputed }):
		return "Warning: the origin is disputed"
	case len(p.Alarms) > 0 && p.Alarms[0].Code == summary.Upgraded:
		return "Warning: the description was changed"
	case len(p.Alarms) > 0:
		return "Warning: " + cmp.Or(telling.Label(p.Alarms[0].Concern), "please read this first")
	}
	return ""
}

// Advice says what to do about the Alarm.
func (p page) Advice() string { return advice(p.C.piece.Summary) }

// IsCrowded reports whether the page needs smaller headings to fit on one sheet.
func (p page) IsCrowded() bool {
	const roomyRowsMax = 4
	return p.rows() > roomyRowsMax || p.Alarm() != "" || p.D.Photo.Photo != ""
}

// IsDense reports whether the page also needs smaller text.
func (p page) IsDense() bool {
	const crowdedRowsMax, sourcesMin = 5, 3
	return len(p.Sources) >= sourcesMin && (p.rows() > crowdedRowsMax || p.Alarm() != "" || p.D.Photo.Photo != "")
}

// rows estimates the height of the page in rows of materials.
func (p page) rows() int {
	rows := len(p.Sources) + (len(p.Notes)+len(p.Calm)+len(p.OriginNotes))/2 + len(p.C.Care)
	if p.C.Link != "" { // its QR code takes the room of a row
		rows++
	}
	return rows
}

// Caveat returns the one reservation that holds for the whole page.
func (p page) Caveat() string {
	const asStated = "Origins and descriptions are as stated to us"
	if p.C.Notice != "" {
		return asStated + ". " + p.C.Notice
	}
	isConfirmed := func(s source) bool {
		grading := s.part.Grading
		return max(s.Origin.Basis, grading.Grades.Basis, grading.Number.Basis) == provenance.BasisIssuer
	}
	if slices.ContainsFunc(p.Sources, isConfirmed) {
		return asStated + ", and have been independently checked only where this page says “confirmed”."
	}
	return asStated + ", and have not been independently checked."
}

// amendedWords has a customer's words for the values that an amendment can change. All others are the "description".
var amendedWords = map[summary.Field]string{
	summary.FieldFineness: "fineness", summary.FieldWeight: "weight", summary.FieldTotalWeight: "weight",
	summary.FieldOrigin: "origin", summary.FieldCountries: "origin", summary.FieldTreatments: "treatment",
	summary.FieldColor: "color", summary.FieldClarity: "clarity", summary.FieldNumbers: "number",
}

// Amendments returns one sentence on the slips that no warning tells of, or "". It repeats no wrong value.
func (p page) Amendments() string {
	s := p.C.piece.Summary
	var told summary.Changes
	for _, warning := range slices.Concat(p.Alarms, p.Calm) {
		told = append(told, telling.CalmChanges(s, warning.Concern)...)
	}
	var values []string
	for _, c := range s.Concerns {
		if c.Code != summary.Amended || c.Scope != "" || telling.UndoesMetalWork(s, c) {
			continue
		}
		for _, change := range c.Changes {
			isOrigin := change.Field == summary.FieldCountries || change.Field == summary.FieldOrigin
			isTold := slices.Contains(told, change) || isOrigin && s.Concerns.Adverse().Has(summary.OriginCorrected)
			if isTold || followsNature(change, c.Changes) {
				continue
			}
			value := "the " + cmp.Or(amendedWords[change.Field], "description")
			if change.Field == summary.FieldFineness && change.Of == "gold" {
				value = "the karat"
			}
			if change.Was != "" && !slices.Contains(values, value) { // filling in a blank corrects nothing
				values = append(values, value)
			}
		}
	}
	if values == nil {
		return ""
	}
	verb := " was"
	if len(values) > 1 {
		verb = " were"
	}
	return telling.Capital(telling.List(values, "and")) + verb + " corrected in the record before this certificate was issued."
}

// followsNature reports whether a change is one of the kind of origin, such as from "laboratory-grown" to "mined", and
// only follows from the nature that the same fix gave the material.
func followsNature(change summary.Change, fix summary.Changes) bool {
	isNotNatural := func(nature string) bool { return nature != "" && nature != "natural" }
	return change.Field == summary.FieldOrigin && slices.ContainsFunc(fix, func(other summary.Change) bool {
		return other.Field == summary.FieldNature && other.Of == change.Of && (isNotNatural(other.Was) || isNotNatural(other.Now))
	})
}
