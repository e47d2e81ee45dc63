package agreement

import (
	"cmp"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Steps before the registration.

func minedIn(countries ...string) step {
	return func(g *goods) { g.record.Origin[0].Countries = countries }
}
func customsOrigin(country string) step { return func(g *goods) { g.record.CustomsOrigin = country } }
func treated(code string) step          { return func(g *goods) { g.record.Treatments = treatment(code) } }
func unknownOrigin(g *goods)            { g.record.Origin[0] = pt.Unknown(2 * pt.Carat) }
func fromListedProducer(g *goods)       { g.record.Origin[0].Producer = listedProducer }
func rough(g *goods)                    { g.record.Stage = custodyv1.Stage_STAGE_ROUGH }
func parcel(g *goods)                   { g.record.Form = custodyv1.Form_FORM_BULK }

func treatment(code string) *custodyv1.Treatments {
	return &custodyv1.Treatments{List: 2020, Codes: []string{code}}
}

func throughRussia(g *goods) {
	g.record.ProcessedIn = "RU"
	g.record.ExportedFrom = "RU"
}

func sapphire(g *goods) {
	g.record.Material = custodyv1.Material_MATERIAL_GEM
	g.record.Description = &custodyv1.Description{Species: "sapphire"}
}

func pearl(g *goods) {
	g.record.Material = custodyv1.Material_MATERIAL_PEARL
	g.record.Stage = 0
}

func farmed(g *goods) {
	g.record.Nature = custodyv1.Nature_NATURE_CULTURED
	g.record.Origin[0].Kind = custodyv1.OriginKind_ORIGIN_KIND_FARMED_IN
}

func gold(g *goods) {
	g.record = pt.Metal(custodyv1.Form_FORM_PART, pt.Of(custodyv1.Metal_METAL_GOLD, pt.Recycled(pt.Gram)))
}

func numbered(g *goods) {
	const kind = custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT
	g.record.OutsideIds = []*custodyv1.OutsideId{{Kind: kind, Issuer: "GIA", Number: g.unique()}}
}

// twin registers a stranger's stone with the same record.
func twin(g *goods) { g.admit("Example Stranger", custodyv1.Role_ROLE_DEALER).make(g.record) }

func stolenTwin(g *goods) {
	victim := g.admit("Example Victim", custodyv1.Role_ROLE_DEALER)
	victim.do(&custodyv1.Incident{Item: g.ref(victim.make(g.record)), Kind: custodyv1.IncidentKind_INCIDENT_KIND_STOLEN})
}

// Documents.

func declared(country string) step {
	return func(g *goods) {
		g.file(g.registrant, custodyv1.Claim_CLAIM_ORIGIN, &custodyv1.Attest{
			Kind: custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, Issuer: "Example Supplies", Countries: []string{country},
		})
	}
}

func hadElsewhere(code string) step {
	return func(g *goods) {
		g.file(g.registrant, custodyv1.Claim_CLAIM_ORIGIN, &custodyv1.Attest{
			Kind: custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, Issuer: "Example Supplies", Countries: []string{"BW"},
			Past: &custodyv1.Past{Owners: []*custodyv1.PastOwner{{Country: "IN"}}, Concerns: []*custodyv1.PastConcern{{Code: code}}},
		})
	}
}

func copyOf(issuer string) step {
	return func(g *goods) {
		g.file(g.registrant, custodyv1.Claim_CLAIM_MASS, &custodyv1.Attest{Kind: gradingReport, Issuer: issuer})
	}
}

// expiredReport files a report that is about to expire, since the rules refuse one that has. Then it waits for that.
func expiredReport(g *goods) {
	report := &custodyv1.Attest{Kind: gradingReport, IssuedMs: inDays(-1)}
	for life := uint64(20); ; life *= 2 {
		report.ExpiresMs = inDays(0) + life
		err := recovered(func() { g.file(g.laboratory, custodyv1.Claim_CLAIM_MASS, report) })
		if err == nil {
			break
		}
		if inDays(0) < report.ExpiresMs {
			panic(err)
		}
	}
	<-time.After(time.Until(time.UnixMilli(int64(report.ExpiresMs) + 1)))
}

func found(code string) step {
	return func(g *goods) {
		g.file(g.laboratory, custodyv1.Claim_CLAIM_TREATMENT, &custodyv1.Attest{Kind: gradingReport, Treatments: treatment(code)})
	}
}

func foundGrown(g *goods) {
	g.file(g.laboratory, custodyv1.Claim_CLAIM_NATURE, &custodyv1.Attest{
		Kind: custodyv1.DocumentKind_DOCUMENT_KIND_SCREENING, FoundCount: 1, FoundNature: custodyv1.Nature_NATURE_LAB_GROWN,
	})
}

func (g *goods) withdraw(by *company, reason custodyv1.AttestWithdrawReason) {
	by.do(&custodyv1.AttestWithdraw{Item: g.subject[:], Attestation: g.document, Reason: reason})
}

func forged(g *goods) {
	g.withdraw(g.registrant, custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_FORGED)
}
func mistaken(g *goods) {
	g.withdraw(g.registrant, custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE)
}
func retracted(g *goods) {
	g.withdraw(g.laboratory, custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_RETRACTED)
}

func denied(g *goods) {
	g.laboratory.do(&custodyv1.AttestReview{
		Item: g.subject[:], Attestation: g.document, Outcome: custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED,
	})
}

func issuerRevoked(g *goods) {
	issuer := g.accredit("Institute " + g.unique())
	g.file(issuer, custodyv1.Claim_CLAIM_MASS, &custodyv1.Attest{Kind: gradingReport})
	g.guild.do(&custodyv1.AccreditRevoke{Party: issuer.id, ForCause: true})
}

// Other events.

// reported is about the whole item, since the rules refuse an incident of a set stone.
func reported(kind custodyv1.IncidentKind) step {
	return func(g *goods) {
		g.seller.do(&custodyv1.Incident{Item: g.ref(g.item), Kind: kind})
		g.refused = g.blocked
	}
}

func held(g *goods) {
	g.guild.do(&custodyv1.Hold{Item: g.subject[:], Authority: custodyv1.HoldAuthority_HOLD_AUTHORITY_SANCTIONS, OrderSha256: g.hash()})
	g.refused = g.subject == g.item // the rules do not look at the stones of a piece
}

func recalled(g *goods) {
	g.guild.do(&custodyv1.Recall{Item: g.subject[:], Ground: custodyv1.RecallGround_RECALL_GROUND_SANCTIONS})
}

func disputed(g *goods) {
	g.guild.do(&custodyv1.Dispute{Item: g.subject[:], Ground: custodyv1.DisputeGround_DISPUTE_GROUND_TITLE})
	g.refused = g.subject == g.item
}

func upheld(g *goods) {
	dispute := g.registrant.do(&custodyv1.Dispute{Item: g.subject[:], Ground: custodyv1.DisputeGround_DISPUTE_GROUND_ORIGIN})
	g.guild.do(&custodyv1.Ruling{Item: g.subject[:], Dispute: dispute, Outcome: custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD})
}

func corrected(g *goods) {
	g.registrant.do(&custodyv1.Correct{
		Item: g.ref(g.subject), Reason: custodyv1.CorrectReason_CORRECT_REASON_INCORRECT_DATA,
		Origin: []*custodyv1.OriginCorrection{{Component: 1}},
	})
}

func downgraded(g *goods) {
	g.registrant.do(&custodyv1.Downgrade{Item: g.ref(g.subject), BillLine: g.line, Treatments: treatment("F")})
}

func heavier(g *goods) { g.record = pt.Diamond(natural, pt.Mined(3*pt.Carat, "BW")) }

// amended states the subject as the record is by now.
func amended(g *goods) {
	stated := proto.CloneOf(g.registration())
	stated.Acquisition = 0
	g.registrant.do(&custodyv1.Amend{Item: g.ref(g.subject), Goods: stated})
}

func halved(g *goods) {
	half := g.output(pt.Carat)[0]
	split := ledger.EventID(g.registrant.do(&custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_SPLIT, Inputs: []*custodyv1.ItemRef{g.ref(g.subject)}, Outputs: []*custodyv1.Output{half, half},
	}))
	g.subject = ledger.NewItemID(split, 0)
	g.heads[g.subject] = split
	rest := ledger.NewItemID(split, 1)
	g.rest = &custodyv1.Amend{Item: &custodyv1.ItemRef{Item: rest[:], Prev: split[:]}, Goods: proto.CloneOf(g.record)}
}

func restAmended(g *goods) {
	g.rest.Goods.Acquisition = 0
	g.rest.Goods.Origin = []*custodyv1.OriginComponent{pt.Mined(pt.Carat, "CA")}
	g.registrant.do(g.rest)
}

func saleVoided(g *goods) {
	g.registrant.do(&custodyv1.Release{Item: g.ref(g.subject), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: "BE"})
	g.registrant.do(&custodyv1.Reenter{Item: g.ref(g.subject), Identity: custodyv1.Identity_IDENTITY_STATED, NeverLeft: true})
}

func shipped(g *goods) {
	offer := g.offer(g.item, g.cutter, sale)
	offer.GoodsLeft = true
	g.seller.do(offer)
}

func cameBack(g *goods) {
	g.registrant.do(&custodyv1.Release{Item: g.ref(g.subject), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: "BE"})
	back := &custodyv1.Reenter{Item: g.ref(g.subject), Identity: custodyv1.Identity_IDENTITY_STATED}
	if g.placement != billLine {
		back.Mass = g.record.Mass
	}
	g.registrant.do(back)
}

func cutToATenth(g *goods) { g.subject = g.cut(g.record.Mass.Micrograms / 10) }

func (g *goods) joinAnother(process custodyv1.Process) {
	inputs := []*custodyv1.ItemRef{g.ref(g.subject), g.ref(g.registrant.make(g.record))}
	for _, metal := range g.record.Composition {
		metal.Micrograms *= 2
	}
	g.subject = g.registrant.make(&custodyv1.Transform{Process: process, Inputs: inputs, Outputs: g.output(2 * g.record.Mass.Micrograms)})
}

func merged(g *goods) { g.joinAnother(custodyv1.Process_PROCESS_MERGE) }
func melted(g *goods) { g.joinAnother(custodyv1.Process_PROCESS_MELT) }

// halfBoughtBack sells the parcel, and goes on with a part of it.
func halfBoughtBack(g *goods) {
	other := g.admit("Example Wholesaler", custodyv1.Role_ROLE_DEALER)
	g.registrant.pass(g.subject, other, sale)
	offer := g.offer(g.subject, g.registrant, sale)
	offer.Part = &custodyv1.Portion{Micrograms: pt.Carat}
	id := other.do(offer)
	g.subject = g.registrant.make(&custodyv1.Accept{Item: g.ref(g.subject), Offer: id, From: other.id, Received: offer.Part})
	g.record.Mass = pt.Weighed(pt.Carat)
}

// Late news.

func unknownGold(g *goods) {
	g.record.Origin[0].Kind = custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN
}

func byMaker(g *goods) { g.buyer, g.registrant = g.registrant, g.maker }

func fromMaker(g *goods) {
	g.maker.pass(g.subject, g.buyer, sale)
	g.registrant = g.buyer
}

func makerAnswers(answer *custodyv1.Attest) step {
	return func(g *goods) {
		a := proto.CloneOf(answer)
		a.Kind = custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION
		a.Issuer = "Example Supplies"
		g.file(g.maker, custodyv1.Claim_CLAIM_ORIGIN, a)
	}
}

func restFoundGrown(g *goods) {
	rest := *g
	rest.subject = ledger.ItemID(g.rest.Item.Item)
	foundGrown(&rest)
}

// sortedFromRussian mixes the subject with Russian stones, and sorts it out again.
func sortedFromRussian(g *goods) {
	own := g.record.Origin
	g.record.Origin = []*custodyv1.OriginComponent{pt.Mined(2*pt.Carat, "RU")}
	merged(g)
	g.record.Origin = own
	var outputs []*custodyv1.Output
	for component := range uint32(2) {
		o := g.output(2 * pt.Carat)[0]
		o.Allocation = []*custodyv1.Allocation{{Component: component + 1, Micrograms: 2 * pt.Carat}}
		outputs = append(outputs, o)
	}
	g.subject = g.registrant.make(&custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_SPLIT, Inputs: []*custodyv1.ItemRef{g.ref(g.subject)}, Outputs: outputs,
	})
}

// Commands.

// boughtFrom notes a supplier, or for "" one that has supplied nothing else.
func boughtFrom(supplier string) step {
	return func(g *goods) {
		g.supplier = cmp.Or(supplier, "Supplier "+g.unique())
		g.seller.types("bought", g.subject.String(), "--supplier", g.supplier)
	}
}

func answer(args ...string) step {
	return func(g *goods) {
		letter := g.seller.file(".txt", "Made-up letter "+g.unique())
		g.seller.types(append([]string{"answer", g.supplier, "--material=diamond", "--yes", "--file", letter}, args...)...)
	}
}

func answerOnItem(flag string) step { return func(g *goods) { answer(g.subject.String(), flag)(g) } }

func lowerKarat(g *goods) {
	g.seller.storeCorrection(g.subject, 0, summary.Change{Of: "gold", Field: summary.FieldFineness, Was: "10000", Now: "5850"})
}

func filedAsFinding(g *goods) {
	g.seller.types("answer", g.supplier, g.subject.String(), "--file-finding", "--yes")
}

// uncounted gives the stones a weight that no other goods have.
func uncounted(g *goods) {
	g.record = pt.Diamond(natural, pt.Mined(234*pt.Carat/100, "BW"))
	g.record.Form = custodyv1.Form_FORM_BULK
}
