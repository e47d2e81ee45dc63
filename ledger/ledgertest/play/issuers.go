package play

import (
	"fmt"

	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The actions of this file need rules version 3.

const (
	gradingReport  = custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT
	producerRecord = custodyv1.DocumentKind_DOCUMENT_KIND_PRODUCER_RECORD
	declaration    = custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION
)

// laterDocument files a document about any part of an item, whatever its record says.
func (w *World) laterDocument() *plan {
	t, ok := w.find(w.clear)
	if !ok {
		return nil
	}
	w.number++
	part, line, goods := w.somePart(t)
	b := &custodyv1.Attest{
		Item: t.ID[:], BillLine: line, Kind: oneOf(w, producerRecord, producerRecord, declaration),
		Issuer: "supplier.example.org", Number: fmt.Sprint(w.number), DocumentSha256: randomBytes(w.random, 32),
		Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_ORIGIN, Level: custodyv1.Evidence_EVIDENCE_STATED}},
	}
	if part != nil {
		b.Part = part.ID[:]
	}
	p := &plan{by: w.ownerOrAnybody(t), body: b, want: Unsure}
	switch {
	case w.chance(15):
		p.by, b.Own, b.Issuer = w.issuer(), true, ""
	case w.chance(15):
		p.by = w.party()
	}
	w.reportOrigin(b, goods)
	if b.Kind == producerRecord && w.chance(40) {
		b.Claims[0].Level = custodyv1.Evidence_EVIDENCE_DOCUMENTED
	}
	if b.Kind == producerRecord && w.chance(35) {
		b.Quantity = &custodyv1.Portion{Micrograms: max(goods.Mass, 1)}
		b.Drawn = b.Quantity
	}
	if w.chance(20) {
		p.hidden = append(p.hidden, custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_ISSUER)
		b.Issuer = oneOf(w, "", "", "", b.Issuer)
	}
	if w.chance(20) {
		p.hidden = append(p.hidden, custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_NUMBER)
		b.Number = oneOf(w, "", "", "", b.Number)
	}
	return p
}

// reportOrigin fills in the origin that a document reports.
func (w *World) reportOrigin(b *custodyv1.Attest, goods rules.Matter) {
	b.OriginKind = oneOf[custodyv1.OriginKind](w, 0, 0, 0, 0, 1, 1, 2, 3, 3, 4, 5, 6)
	if b.OriginKind <= custodyv1.OriginKind_ORIGIN_KIND_BY_PRODUCT != w.rarely() {
		b.Countries = []string{w.country(diamondShares)}
	}
	if isMetal(goods) || w.rarely() {
		w.refiner(&b.Refiner, &b.RefinerId)
	}
	if w.chance(25) {
		b.Producer = oneOf(w, "delta-mine.example.org", "other.example.org")
		b.Claims = append(b.Claims, &custodyv1.ClaimMade{Claim: custodyv1.Claim_CLAIM_PRODUCER, Level: custodyv1.Evidence_EVIDENCE_STATED})
		if w.rarely() {
			b.Claims = b.Claims[1:]
		}
	}
}

// issuer is one of the few parties that get accredited, or now and then another.
func (w *World) issuer() *Actor {
	if w.chance(10) {
		return w.party()
	}
	return w.withRole(oneOf(w, custodyv1.Role_ROLE_LABORATORY, custodyv1.Role_ROLE_LABORATORY, custodyv1.Role_ROLE_REFINER))
}

func (w *World) accredit() *plan {
	issuer := w.issuer()
	b := &custodyv1.Accredit{Party: issuer.ID[:], Name: fmt.Sprintf("issuer-%d.example.org", w.between(1, 3))}
	kinds := oneOf(w, []custodyv1.DocumentKind{gradingReport, producerRecord, declaration}, []custodyv1.DocumentKind{producerRecord})
	if w.rarely() {
		kinds = []custodyv1.DocumentKind{custodyv1.DocumentKind(w.between(1, 17)), custodyv1.DocumentKind(w.between(1, 17))}
	}
	for _, kind := range kinds {
		b.Kinds = append(b.Kinds, &custodyv1.AccreditedKind{Kind: kind})
	}
	p := &plan{by: w.association(), body: b, want: Unsure}
	w.second(p, &b.Second)
	p.with = append(p.with, issuer)
	return p
}

func (w *World) revokeAccreditation() *plan {
	issuer := w.issuer()
	by := oneOf(w, issuer, w.association(), w.association(), w.party())
	return &plan{by: by, body: &custodyv1.AccreditRevoke{Party: issuer.ID[:], ForCause: w.chance(40)}, want: Unsure}
}

func (w *World) review() *plan {
	var filed rules.Attestation
	t, ok := w.find(func(t thing) (ok bool) {
		filed, ok = w.attested(t)
		return ok
	})
	if !ok {
		return nil
	}
	b := &custodyv1.AttestReview{Item: t.ID[:], Attestation: filed.Event[:], Outcome: custodyv1.ReviewOutcome(w.between(1, 2))}
	if w.rarely() {
		b.Attestation = t.Last[:]
	}
	return &plan{by: w.issuer(), body: b, want: Unsure}
}

func (w *World) recall() *plan {
	t, ok := w.find(func(thing) bool { return true })
	if !ok {
		return nil
	}
	b := &custodyv1.Recall{Ground: custodyv1.RecallGround(w.between(1, 6))}
	for range oneOf(w, 0, 1, 1, 1, 1, 1, 2) {
		switch w.random.IntN(3) {
		case 0:
			b.Item = oneOf(w, t.ID[:], t.ID[:], randomBytes(w.random, 20))
		case 1:
			b.DocumentSha256 = randomBytes(w.random, 32)
		default:
			b.Producer = "other.example.org"
		}
	}
	p := &plan{by: w.association(), body: b, want: Unsure}
	w.second(p, &b.Second)
	return p
}

func (w *World) dismiss() *plan {
	t, ok := w.find(func(thing) bool { return true })
	if !ok {
		return nil
	}
	b := &custodyv1.Dismiss{Event: oneOf(w, t.Last[:], t.Last[:], randomBytes(w.random, 32)), Item: oneOf(w, nil, t.ID[:])}
	p := &plan{by: w.association(), body: b, want: Unsure}
	w.second(p, &b.Second)
	return p
}
