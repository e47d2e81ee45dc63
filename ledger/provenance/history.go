package provenance

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Revision is a document that gives goods another origin than an earlier document did.
type Revision struct {
	Document *Attestation
	Before   rules.Source
}

// History is the past of the matter of a part.
type History struct {
	Path      []*Item        // the items that it went through, by first entry
	Documents []*Attestation // by entry, including withdrawn ones but not those of strangers
	Revisions []Revision     // by entry
	// Amendments changed the part, or passed the past of another on to it. They are in no order, and some
	// may have been undone.
	Amendments []*Amendment
	// Superseded are those of Documents that count only against the part, because it was amended since.
	Superseded []*Attestation
}

// Supports reports whether a document of the history speaks for the part.
func (h History) Supports(a *Attestation) bool {
	return a.Stands() && !slices.Contains(h.Superseded, a)
}

// History returns the joint history of the part's components.
func (p Part) History() History {
	h := p.PaperTrail()
	h.Path = []*Item{p.Item}
	supportOf(p).walk(func(at *support) {
		if at.at != nil && at.at.item.ID != p.Item.ID {
			h.Path = append(h.Path, at.at.item)
		}
	})
	slices.SortFunc(h.Path, compareItems)
	h.Path = slices.Compact(h.Path)
	return h
}

// PaperTrail is History without the path, which takes long to list behind a large melt.
func (p Part) PaperTrail() (h History) {
	for _, c := range slices.Backward(p.Components) {
		d := c.digest()
		h.Documents = merged(h.Documents, d.documents, byEntry)
		h.Revisions = append(h.Revisions, d.revisions...)
		for _, at := range d.amended {
			if !slices.Contains(h.Amendments, at.amendment) {
				h.Amendments = append(h.Amendments, at.amendment)
			}
		}
	}
	h.Documents = slices.Clone(h.Documents)
	if len(h.Amendments) > 0 {
		h.Superseded = superseded(h.Documents, p)
	}
	slices.SortStableFunc(h.Revisions, func(a, b Revision) int { return cmp.Compare(a.Document.Index, b.Document.Index) })
	h.Revisions = slices.CompactFunc(h.Revisions, func(a, b Revision) bool { return a.Document == b.Document })
	return h
}

// supportOf returns a support above all components of some parts.
func supportOf(parts ...Part) *support {
	root := &support{}
	for _, p := range parts {
		for _, c := range p.Components {
			if c.support != nil {
				for c.support.own != nil { // a set item did not go through the dropped lines of its piece
					c.support = c.support.own
				}
				root.from = append(root.from, c.support)
			}
		}
	}
	return root
}

// superseded returns the documents that are about none of the parts as they are recorded today.
func superseded(documents []*Attestation, parts ...Part) []*Attestation {
	var current []*Attestation
	for _, p := range parts {
		for _, c := range p.Components {
			current = merged(current, c.digest().current, byEntry)
		}
	}
	return slices.DeleteFunc(slices.Clone(documents), func(a *Attestation) bool {
		_, found := slices.BinarySearchFunc(current, a, byEntry)
		return found
	})
}

// filedCurrent returns the documents that no amendment supersedes, by entry.
func (g *support) filedCurrent() (list []*Attestation) {
	var isRevised bool
	g.traverse(followUnrevised, func(at *support) {
		isRevised = isRevised || at.originOnly
		for _, f := range at.filed {
			list = append(list, f.Attestation)
		}
	})
	if isRevised {
		g.walkCurrent(func(at *support) {
			for _, f := range at.filed {
				if outlastsRevision(f.Attest) {
					list = append(list, f.Attestation)
				}
			}
		})
	}
	return ordered(list)
}

// noteRevision records a report that revises the one before it.
func (c *Component) noteRevision(r *Reported) {
	if before := c.Reported; before != nil && r.Document.Dismissed == nil && Revises(r.Document.Attest, before.Source) {
		c.support.revisions = append(c.support.revisions, Revision{r.Document, before.Source})
	}
}

// Revises reports whether a document differs from an origin that was reported earlier. A laboratory may narrow a list
// of countries; a supplier's answer may only repeat the origin or fill in what it lacks.
func Revises(body *custodyv1.Attest, before rules.Source) bool {
	said := Stated(body)
	isAnswer := body.Kind == supplierDeclaration
	return placesDiffer(before, said) || namesDiffer(before, said) ||
		differ(before.Countries, said.Countries) && (isAnswer || !includes(before.Countries, said.Countries))
}

func differ(a, b string) bool { return a != "" && b != "" && !sameName(a, b) }

func namesDiffer(a, b rules.Source) bool {
	return differ(a.Producer, b.Producer) || differ(a.Refiner, b.Refiner) || differ(a.RefinerID, b.RefinerID)
}

// Stated returns the origin that a document states. Its kind is zero if it states none.
func Stated(body *custodyv1.Attest) rules.Source { return (&Attestation{Attest: body}).source() }

// Objects reports whether the document's findings count: it was not withdrawn, denied or dismissed.
func (a *Attestation) Objects() bool { return a.objects() }

// RecordedTreatments returns the treatments that the document's goods had on record when it was filed.
func (a *Attestation) RecordedTreatments() []string { return a.subject.treatments.all() }

// AboutSeveralStones reports whether the document is about a whole piece with several parts that are not metal.
func (a *Attestation) AboutSeveralStones() bool { return a.subject.stones > 1 }

// Mixed returns the countries that are known of some of a part. A report on the component counts only if it names all.
func (c Component) Mixed(part rules.Matter) []string {
	return strings.Fields(union(c.mixedIn, recordedCountries(part)))
}
