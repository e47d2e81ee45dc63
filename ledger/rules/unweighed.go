package rules

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Unweighed reports whether the mass is unknown or, of metal, the fineness. Only pieces and
// their bill lines can be unweighed.
func (m Matter) Unweighed() bool {
	return m.Mass == 0 || m.Material == metal && len(m.Composition) == 0
}

// NatureUnknown reports whether m is a line of stones or pearls whose nature nobody has stated.
func (m Matter) NatureUnknown() bool {
	return m.Nature == 0 && (m.Material == diamond || m.Material == gem || m.Material == pearl)
}

// weight is the mass of the parts of a piece, as far as it is known.
type weight struct {
	known   uint64 // micrograms; 656 parts of 9·10^15 fit
	unknown uint64 // parts without a mass
}

func weightOf(parts []Matter) (w weight) {
	for i := range parts {
		w.add(parts[i].Mass)
	}
	return w
}

func (w *weight) add(micrograms uint64) {
	w.known += micrograms
	if micrograms == 0 {
		w.unknown++
	}
}

// exact reports whether the known mass is all there is.
func (w weight) exact(incomplete bool) bool { return w.unknown == 0 && !incomplete }

// within rejects parts that exceed a gross mass, or the largest mass if that is unknown. Unknown
// is never zero, so each part without a mass needs a microgram.
func (w weight) within(gross uint64, field string) *ledger.Rejection {
	switch least := w.known + w.unknown; {
	case gross == 0 && least > ledger.MassMicrogramsMax:
		return ledger.RejectField(ledger.MassMismatch, field, "the piece would weigh %d micrograms, at most %d are permitted", least, uint64(ledger.MassMicrogramsMax))
	case gross != 0 && w.known > gross:
		return ledger.RejectField(ledger.MassMismatch, field, "the parts weigh %d micrograms, more than the whole piece at %d", w.known, gross)
	case gross != 0 && least > gross:
		return ledger.RejectField(ledger.MassMismatch, field, "the weighed parts take all %d micrograms of the piece, which leaves nothing for the others", gross)
	}
	return nil
}

// deriveGross gives a piece without a gross mass that of its parts, once that is exact.
func (m *Matter) deriveGross(parts weight) {
	if m.Mass == 0 && parts.exact(m.Incomplete) {
		m.Mass, m.Basis = parts.known, custodyv1.MassBasis_MASS_BASIS_CALCULATED
	}
}

// parts returns the bill lines of a piece, then the matter of the items set in it.
func (j *judge) parts(m Matter) []Matter {
	parts := slices.Clone(m.Bill)
	for _, child := range m.Children {
		parts = append(parts, j.matter(child))
	}
	return parts
}

// checkMainMetal checks a line of metal that has no composition.
func (g *goods) checkMainMetal() *ledger.Rejection {
	switch {
	case g.metal == 0:
		return ledger.RejectField(ledger.MissingField, "metal", "a line of metal without a mass, or with a fineness, names its main metal")
	case len(g.composition) > 0:
		return ledger.RejectField(ledger.CompositionInvalid, "composition", "the main metal stands in place of a composition; give one of the two")
	}
	return checkFineMass(g.mass.GetMicrograms(), g.fineness, g.metal, "fineness_permyriad")
}

// checkFineMass rejects a fineness that base metal cannot have, or that leaves less than a microgram.
func checkFineMass(mass uint64, fineness uint32, main custodyv1.Metal, field string) *ledger.Rejection {
	switch {
	case fineness == 0:
	case !precious(main):
		return ledger.RejectField(ledger.FinenessInvalid, field, "only precious metals have a fineness; leave it out")
	case mass != 0 && fineMass(mass, fineness) == 0:
		return ledger.RejectField(ledger.FinenessInvalid, field, "%d parts in 10,000 of %d micrograms are less than one", fineness, mass)
	}
	return nil
}

func precious(m custodyv1.Metal) bool { return m <= custodyv1.Metal_METAL_RUTHENIUM }

// fineMass rounds down, and does not overflow.
func fineMass(mass uint64, fineness uint32) uint64 {
	const whole = 10_000
	return mass/whole*uint64(fineness) + mass%whole*uint64(fineness)/whole
}

// checkWholeOrigin checks the origin of a line whose components cannot have masses: one
// component stands for all of the line or, of metal, for all of its main metal.
func (g *goods) checkWholeOrigin(origin []*custodyv1.OriginComponent) *ledger.Rejection {
	switch {
	case len(origin) > 1 || origin[0].Micrograms != 0:
		return ledger.RejectField(ledger.Unweighed, "origin", "a line without a mass or composition has one origin, without micrograms")
	case g.material == metal && origin[0].Metal != g.metal:
		return ledger.RejectField(ledger.CompositionInvalid, "origin.metal", "the origin is that of the line's main metal; name it")
	}
	return g.checkComponent(origin[0])
}

// deriveComposition gives the one component of a line its micrograms, once they follow from what is
// known. The rest of an alloy is other metal of unknown origin.
func (m *Matter) deriveComposition() {
	if m.Mass == 0 || m.Book() != 0 || m.Metal != 0 && precious(m.Metal) && m.Fineness == 0 {
		return
	}
	main := m.Mass
	if m.Fineness != 0 {
		main = fineMass(m.Mass, m.Fineness)
	}
	m.Origin = []Component{{m.Origin[0].Source, main}}
	if m.Metal != 0 {
		m.Composition = []Constituent{{m.Metal, main}}
	}
	if rest := m.Mass - main; rest > 0 {
		const other = custodyv1.Metal_METAL_OTHER
		m.Composition = append(m.Composition, Constituent{other, rest})
		m.Origin = append(m.Origin, Component{Source{Metal: other, Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN}, rest})
	}
	m.Metal, m.Fineness = 0, 0
}

// checkWeighed rejects lines whose mass or fineness is unknown.
func checkWeighed(bill []Line, field string) *ledger.Rejection {
	if at := slices.IndexFunc(bill, Matter.Unweighed); at >= 0 {
		return ledger.RejectField(ledger.Unweighed, field, "the mass or fineness of line %d is unknown; fill it in first", at+1)
	}
	return nil
}

// checkGross judges a new weighing of a piece whose parts are not all weighed. Its gross mass bounds
// theirs, so it stays as it is.
func checkGross(m Matter, mass *custodyv1.Mass, count uint32, field string) *ledger.Rejection {
	switch {
	case count != 0 && count != m.Count:
		return ledger.RejectField(ledger.CountInvalid, field+".count", "these goods are not recounted; leave the count out")
	case mass == nil:
		return nil
	case m.Mass == 0:
		return ledger.RejectField(ledger.Unweighed, field+".mass", "the piece has no mass to compare with; its owner fills it in")
	case !WithinTolerance(m.Mass, mass.Micrograms):
		return ledger.RejectField(ledger.DifferenceTooLarge, field+".mass", "%d micrograms where the piece weighed %d; scales differ by at most %d", mass.Micrograms, m.Mass, tolerance(m.Mass))
	}
	return checkMass(mass, m.Material, field+".mass")
}
