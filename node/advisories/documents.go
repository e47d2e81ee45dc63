package advisories

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger/advisory"
)

// standing is what has become of a document.
type standing struct {
	counts bool // it came from no stranger, or an accredited issuer confirmed it
	void   bool // it is withdrawn or denied
	news   []news
}

func (v *View) standingOf(index uint64) standing { return v.standing.get(index, v.judge) }

// judge follows SPEC.md, sections 19.2 and 19.6.
func (v *View) judge(index uint64) standing {
	d := v.document(index)
	s := standing{counts: d.Counts}
	raise := func(kind advisory.Kind, f finding, c cause) {
		if !v.dismissed(c.Event, 0) {
			s.news = append(s.news, news{finding: f, kind: kind, scope: advisory.Own, cause: c, document: d.Event})
		}
	}
	var signatures []fate // each issuer's last word
	if d.Signed {
		signatures = append(signatures, fate{cause: d.cause, Kind: confirmed, Party: d.Party})
	}
	for _, f := range all[fate](&v.tables, key(keyFate, nil, index), 0) {
		if f.Kind == withdrawn {
			s.void = true
			raise(advisory.Withdrawn, finding{Finding: f.Finding}, f.cause)
		} else if !d.Own {
			s.counts = s.counts || f.Kind == confirmed
			signatures = append(slices.DeleteFunc(signatures, func(o fate) bool { return o.Party == f.Party }), f)
		}
	}
	var denial, revocation *cause
	vouched := false
	for _, signature := range signatures {
		if signature.Kind == denied {
			denial = &signature.cause
			continue
		}
		revocations := v.verdicts(issuerTopic(signature.Party))
		if n := len(revocations); n > 0 && revocations[n-1].Index > signature.Index {
			revocation = &revocations[n-1].Cause
		} else {
			vouched = true
		}
	}
	if denial != nil {
		s.void = true
		raise(advisory.Denied, finding{}, *denial)
	}
	if revocation != nil && (denial != nil || !vouched) {
		raise(advisory.IssuerRevoked, finding{}, *revocation)
	}
	for _, f := range d.Findings {
		if !s.void {
			raise(advisory.Contrary, f, d.cause)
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
		s.news = append(s.news, v.recalls(producerTopic(name))...)
	}
	return s
}

// documentNews returns what a document says against its goods or, for a sibling, against their parcel.
func (v *View) documentNews(f fact) (found []news) {
	s := v.standingOf(f.Index)
	for _, n := range s.news {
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
func (v *View) recalls(about topic) (found []news) {
	for _, f := range v.verdicts(about) {
		if !v.dismissed(f.Cause.Event, 0) {
			found = append(found, news{finding: f.finding, kind: advisory.Recalled, scope: advisory.Own, cause: f.Cause})
		}
	}
	return found
}
