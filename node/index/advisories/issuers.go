package advisories

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
)

// namesIssuer reports whether the issuer written on a copy is an accredited name. The first word suffices, so that
// writing "GIA Antwerp" does not put a copy beyond the reach of GIA.
func namesIssuer(written, accredited string) bool {
	first, _, _ := strings.Cut(written, " ")
	return provenance.NamesIssuer(written, accredited) || provenance.NamesIssuer(first, accredited)
}

// reviewed is a document with what its filer, associations and accredited parties said of it.
type reviewed struct {
	document
	counts     bool // it came from no stranger, or an accredited party confirmed it
	withdrawal *statusChange
	denial     *statusChange  // by the issuer that it names
	strangers  []statusChange // denials by other accredited parties
	signatures []statusChange // of its own issuer

	// Section 19.2 does not ask whom a copy names.
	wasConfirmed bool           // by any accredited party, at any time
	lastWords    []statusChange // the signature of an own document, or each party's last review of a copy
}

func (r reviewed) void() bool { return r.withdrawal != nil || r.denial != nil }

// voidSince returns the entry that withdrew or denied the document, whichever came first, or 0.
func (r reviewed) voidSince() (index uint64) {
	for _, f := range []*statusChange{r.withdrawal, r.denial} {
		if f != nil && (index == 0 || f.Index < index) {
			index = f.Index
		}
	}
	return index
}

func (v *View) reviewed(index uint64) reviewed {
	return v.reviews.get(index, func(index uint64) reviewed {
		r := reviewed{document: v.document(index)}
		if r.Signed {
			r.signatures = []statusChange{{cause: r.cause, Kind: confirmed, Party: r.Party, Issuer: r.Issuer}}
		}
		var latest []statusChange // each party's last review
		for _, f := range all[statusChange](v.tables, key(keyFate, nil, index), 0) {
			if f.Kind == withdrawn {
				r.withdrawal = &f
			} else if !r.Own {
				r.wasConfirmed = r.wasConfirmed || f.Kind == confirmed
				latest = append(slices.DeleteFunc(latest, func(o statusChange) bool { return o.Party == f.Party }), f)
			}
		}
		r.counts = r.Counts || r.wasConfirmed
		r.lastWords = slices.Concat(r.signatures, latest)
		for _, f := range latest {
			switch named := namesIssuer(r.Issuer, f.Issuer); {
			case named && f.Kind == confirmed:
				r.signatures = append(r.signatures, f)
			case named:
				r.denial = &f
			case f.Kind == denied:
				r.strangers = append(r.strangers, f)
			}
		}
		return r
	})
}

// vouchers returns the issuer's signatures on a document that no revocation for cause has undone.
func (v *View) vouchers(r reviewed) []statusChange {
	if r.void() {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(r.signatures), func(signature statusChange) bool {
		return slices.ContainsFunc(v.revoked(), func(e revocation) bool { return e.undoes(signature) })
	})
}

func (e revocation) undoes(signature statusChange) bool {
	return e.Party == signature.Party && e.Index > signature.Index
}

// concerns reports whether a document is a copy in the name of the revoked party.
func (e revocation) concerns(d document) bool {
	return !d.Own && slices.Contains(e.Kinds, d.Kind) && namesIssuer(d.Issuer, e.Name)
}

func (v *View) revoked() []revocation {
	return v.revocationList.get(struct{}{}, func(struct{}) []revocation { return v.revocations() })
}

// revocationOf returns the last revocation for cause of a document's issuer, or nil if there is none or the
// issuer's signature still stands.
func (v *View) revocationOf(r reviewed) *revocation {
	if len(v.vouchers(r)) > 0 {
		return nil
	}
	for _, e := range slices.Backward(v.revoked()) {
		if slices.ContainsFunc(r.signatures, e.undoes) || e.concerns(r.document) && !v.accreditedBetween(e.Party, e.Index, r.Index) {
			return &e
		}
	}
	return nil
}

func (v *View) accreditedBetween(party ledger.PartyID, after, before uint64) (found bool) {
	v.scan(key(keyAccredited, party[:]), func(index uint64, _, _ []byte) bool {
		found = after < index && index < before
		return !found
	})
	return found
}

// discredited returns what the fate of other filings of a document's file or number says against it, or false.
// The filing is the cause, so that associations can clear it alone.
func (v *View) discredited(r reviewed) (kind advisory.Kind, of advisory.Finding, found bool) {
	for i, about := range r.topics() {
		for _, e := range v.discredits.get(about, func(about topic) []discredit { return v.discreditsOf(about, rivalsMax) }) {
			if e.Filing == r.Index || v.dismissed(e.Event, 0) || v.dismissed(r.Event, e.Index) {
				continue
			}
			if e.Kind == withdrawn {
				return advisory.Withdrawn, advisory.File, true
			}
			if !found && v.denialReaches(e, r) {
				kind, of, found = advisory.Denied, []advisory.Finding{advisory.File, advisory.Number}[i], true
			}
		}
	}
	return kind, of, found
}

// denialReaches reports whether the denial of one filing counts against another. It may only mean that a genuine
// file was put on the wrong goods, so it spares earlier and confirmed filings. Both must name the party that
// denied, or a laboratory could deny a rival's file that was filed under its own name.
func (v *View) denialReaches(e discredit, r reviewed) bool {
	if e.Filing > r.Index || r.Own || !namesIssuer(r.Issuer, e.Issuer) || len(v.vouchers(r)) > 0 {
		return false
	}
	other := v.reviewed(e.Filing)
	if other.denial == nil || other.denial.Index != e.Index {
		return false
	}
	c := claim{cause: r.cause, Goods: r.Subjects[0], Number: r.number()}
	kin := v.kin(c)
	return other.Party == r.Party || kin[other.Subjects[0]] || v.since(c, kin) > other.Index
}
