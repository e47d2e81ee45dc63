package provenance

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	claimOrigin   = custodyv1.Claim_CLAIM_ORIGIN
	claimProducer = custodyv1.Claim_CLAIM_PRODUCER
)

// raise applies the documents about this version to its components.
func (v *version) raise() {
	if len(v.attestations)+len(v.outer) > 0 {
		v.raisePart(0, v.matter, v.components)
		v.raisePart(0, unlisted, v.unlisted)
		for n, line := range v.lines {
			v.raisePart(n+1, v.matter.Bill[n], line)
		}
	}
	if v == v.item.current() && disputed(v.item, custodyv1.DisputeGround_DISPUTE_GROUND_ORIGIN) {
		for _, components := range append([][]Component{v.components}, v.lines...) {
			for n := range components {
				components[n].Disputed = true
			}
		}
	}
}

func (v *version) raisePart(line int, part rules.Matter, components []Component) {
	main := MainMetal(part)
	for n := range components {
		c := &components[n]
		for _, a := range v.outer {
			c.note(a, c.Metal == main)
		}
		for _, a := range v.attestations {
			if a.Attest.BillLine != 0 && int(a.Attest.BillLine) != line {
				continue
			}
			c.note(a, c.Metal == main)
			c.forgetLoss(a)
			whole := v.covers(a)
			if whole && !a.subject.several && c.Metal == main {
				c.hear(a, part)
			}
			if limit, ok := v.limit(a, whole, part); ok {
				c.raise(a, limit)
			}
		}
	}
}

// note keeps a document in the history of a component, whether or not it stands.
func (c *Component) note(a *Attestation, main bool) {
	c.support.filed = append(c.support.filed, filing{a, main})
	if main && a.Contradicts() && a.objects() {
		c.Disputed = true
	}
}

// hear takes over what a document says of all of a component beyond the record.
func (c *Component) hear(a *Attestation, part rules.Matter) {
	if a.objects() {
		c.examine(a)
		if !a.news().empty() || a.Contradicts() || a.source().Countries != strings.Join(a.subject.recorded.Countries, " ") {
			c.addAlternative(a.source())
		}
	}
	if Reportable(c.Kind, a.Attest.OriginKind) {
		c.report(a, part)
	}
}

// examine takes over what a laboratory finds. Two that name different countries both stand.
func (c *Component) examine(a *Attestation) {
	if a.Level(claimOrigin) <= documented || len(a.Attest.Countries) == 0 {
		return
	}
	opinion := strings.Join(a.Attest.Countries, " ")
	if c.Opinion != "" && c.Opinion != opinion {
		c.Disputed = true
		c.support.revisions = append(c.support.revisions, Revision{a, rules.Source{Kind: mined, Countries: c.Opinion}})
	}
	c.Opinion = opinion
}

// strength is a level and the basis on which it was reached.
type strength struct {
	level custodyv1.Evidence
	basis Basis
	// partProducer: documents cover the goods together, but those that name this one's producer do not.
	partProducer bool
}

// limit returns the most that a document can give a part; ok is false if it gives nothing.
func (v *version) limit(a *Attestation, whole bool, part rules.Matter) (limit strength, ok bool) {
	if !a.Stands() || a.Contradicts() {
		return limit, false
	}
	limit = strength{level: custodyv1.Evidence_EVIDENCE_SOURCE_MATCHED, basis: a.Basis}
	if !whole {
		if limit, ok = v.together(a.Attest.BillLine); !ok || !a.confirmsPlace() {
			return limit, false
		}
		limit.partProducer = !v.producerCovered(a)
	}
	if a.subject.several {
		limit.level = min(limit.level, documented)
	}
	if part.Unweighed() {
		limit.level = min(limit.level, stated)
	}
	return limit, true
}

// raise lets a document bear out the recorded origin and producer.
func (c *Component) raise(a *Attestation, limit strength) {
	b := a.Attest
	sameKind := b.OriginKind == 0 || family(b.OriginKind) == family(c.Kind)
	if c.Kind != unknown && c.Reported == nil && a.confirmsPlace() && sameKind && (c.Countries == "") == (len(b.Countries) == 0) {
		level := min(a.Gives(claimOrigin), limit.level)
		if level > c.Level || level == c.Level && limit.basis > c.Basis {
			c.Level = level
			c.Basis = limit.basis
			c.issuers = frozen[Issuer]{}
		}
		if level == c.Level && limit.basis == BasisIssuer {
			c.issuers = freeze(joinIssuers(c.issuers.all(), a.Issuers()))
		}
		c.support.papers = append(c.support.papers, a)
	}
	named := c.Producer != "" && sameName(c.Producer, b.Producer) && !limit.partProducer
	if level := min(a.Gives(claimProducer), limit.level); level != unspecified && named {
		if basis := min(a.Basis, limit.basis); level > c.ProducerLevel || level == c.ProducerLevel && basis > c.ProducerBasis {
			c.ProducerLevel, c.ProducerBasis = level, basis
		}
		c.support.papers = append(c.support.papers, a)
	}
}

// confirmsPlace reports whether a document bears out the recorded origin: it names exactly the
// recorded countries, or a kind that has none. "BW or RU" does not show that goods are from BW.
func (a *Attestation) confirmsPlace() bool {
	return a.namesRecordedPlace() && !a.Contradicts() && a.Gives(claimOrigin) != unspecified
}

// namesRecordedPlace reports whether a document names exactly the recorded countries, or a kind of origin and no country.
func (a *Attestation) namesRecordedPlace() bool {
	b := a.Attest
	return slices.Equal(b.Countries, a.subject.recorded.Countries) || len(b.Countries) == 0 && b.OriginKind != 0
}

// covers reports whether a document is about all of its goods. One without a quantity is.
func (v *version) covers(a *Attestation) bool {
	return a.Attest.Drawn == nil || v.coveredBy(a.Attest.BillLine, a.Attest.Drawn.Micrograms)
}

// coveredBy reports whether a mass is all of the goods. No mass covers an unknown one.
func (v *version) coveredBy(line uint32, micrograms uint64) bool {
	goods := v.goods(int(line))
	needed := goods.Mass
	if goods.Form != custodyv1.Form_FORM_PIECE {
		needed = min(needed, goods.Book())
	}
	return needed > 0 && micrograms >= needed
}

// together reports whether the documents that each cover a part of the goods cover them all, and
// returns the weakest level and basis among them.
func (v *version) together(line uint32) (weakest strength, all bool) {
	sum := uint64(0)
	weakest = strength{level: custodyv1.Evidence_EVIDENCE_SOURCE_MATCHED, basis: BasisIssuer}
	for _, a := range v.attestations {
		if a.Attest.BillLine == line && !v.covers(a) && a.confirmsPlace() {
			sum = Sum(sum, a.Attest.Drawn.Micrograms)
			weakest = strength{level: min(weakest.level, a.Gives(claimOrigin)), basis: min(weakest.basis, a.Basis)}
		}
	}
	return weakest, v.coveredBy(line, sum)
}

// producerCovered reports whether the documents that name the same producer as a add up to the goods.
func (v *version) producerCovered(a *Attestation) bool {
	sum := uint64(0)
	for _, other := range v.attestations {
		b := other.Attest
		if b.BillLine == a.Attest.BillLine && other.confirmsPlace() && sameName(b.Producer, a.Attest.Producer) {
			sum = Sum(sum, b.Drawn.GetMicrograms())
		}
	}
	return v.coveredBy(a.Attest.BillLine, sum)
}
