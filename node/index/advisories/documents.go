package advisories

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
)

// standing is what has become of a document.
type standing struct {
	counts bool // it came from no stranger, or an accredited issuer confirmed it
	news   []news
	doubts []news // denials by parties that it does not name
}

func (v *View) standingOf(index uint64) standing { return v.standing.get(index, v.judge) }

// judge follows SPEC.md, section 21.3.
func (v *View) judge(index uint64) standing {
	d := v.reviewed(index)
	s := standing{counts: d.counts}
	raise := func(to *[]news, kind advisory.Kind, f finding, c cause) {
		if !v.dismissed(c.Event, 0) {
			*to = append(*to, news{finding: f, kind: kind, scope: advisory.Own, cause: c, document: d.Event})
		}
	}
	if f := d.withdrawal; f != nil {
		raise(&s.news, advisory.Withdrawn, finding{Finding: f.Finding}, f.cause)
	}
	if f := d.denial; f != nil {
		raise(&s.news, advisory.Denied, finding{}, f.cause)
	}
	for _, f := range d.strangers {
		raise(&s.doubts, advisory.Denied, finding{}, f.cause)
	}
	if len(s.news) == 0 {
		if kind, of, ok := v.discredited(d); ok {
			s.news = append(s.news, news{finding: finding{Finding: of}, kind: kind, scope: advisory.Own, cause: d.cause, document: d.Event})
		}
	}
	if e := v.revocationOf(d); e != nil {
		raise(&s.news, advisory.IssuerRevoked, finding{}, e.cause)
	}
	for _, f := range d.Findings {
		if !d.void() {
			raise(&s.news, advisory.Contrary, f, d.cause)
		}
	}
	if !s.counts {
		return s
	}
	for _, n := range v.recalls(fileTopic(d.Hash[:])) {
		n.document = d.Event
		s.news = append(s.news, n)
	}
	for _, name := range d.Names {
		s.news = append(s.news, v.recalls(producerTopics(name)...)...)
	}
	return s
}

// documentNews returns what a document says against its goods or, for a sibling, against their parcel.
func (v *View) documentNews(f fact) (found []news) {
	s := v.standingOf(f.Index)
	if len(s.news) == 0 || v.isDismissedHearsay(f.Index) {
		return nil
	}
	isVouched := v.edition >= provenance.Edition4 && !v.isSelfKept && len(v.vouchers(v.reviewed(f.Index))) > 0
	for _, n := range s.news {
		n.isVouched = isVouched && n.kind == advisory.Contrary
		if f.Kind == sibling {
			n.scope, n.always = advisory.Related, true
		}
		if s.counts && (f.Kind == filed || n.kind == advisory.Contrary) {
			found = append(found, n)
		}
	}
	return found
}

// recalls returns the recalls of a file or a producer that were not lifted.
func (v *View) recalls(topics ...topic) (found []news) {
	for _, about := range topics {
		for _, f := range v.verdicts(about) {
			if !v.dismissed(f.Cause.Event, 0) {
				found = append(found, news{finding: f.finding, kind: advisory.Recalled, scope: advisory.Own, cause: f.Cause})
			}
		}
	}
	return found
}

// IsFromStranger reports whether the document at an entry came from a party that was neither owner, holder, accredited
// issuer nor association, and can be no late news to its lot. A later review may still have confirmed the document.
func (v *View) IsFromStranger(index uint64) bool {
	d := v.document(index)
	return !d.Counts && d.Lot == ledger.ItemID{}
}
