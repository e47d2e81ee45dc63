package provenance_test

import (
	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	natural   = custodyv1.Nature_NATURE_NATURAL
	labGrown  = custodyv1.Nature_NATURE_LAB_GROWN
	confirmed = custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED
	denied    = custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED
)

func (w *world) halve(id ledger.ItemID) ledger.ItemID {
	half := w.Matter(id).Mass / 2
	return w.Make(w.dealer, w.Change(split, []ledger.ItemID{id}, pt.RoughOutput(half), pt.RoughOutput(half)))[0]
}

func (w *world) join(a, b ledger.ItemID) ledger.ItemID {
	return w.Make(w.dealer, w.Change(merge, []ledger.ItemID{a, b}, pt.RoughOutput(w.Matter(a).Mass+w.Matter(b).Mass)))[0]
}

// reviewed files a copy of an origin report on an emerald, and has the laboratory review it.
func (w *world) reviewed(by *pt.Party, outcome custodyv1.ReviewOutcome) ledger.ItemID {
	stone := w.register(w.dealer, pt.Emerald(pt.Mined(carat, "CO")))
	report := pt.OriginReport(stone, "R1", "CO")
	report.Own = false
	report.Issuer = "Example Gem Laboratory"
	report.Claims[0].Level = documented
	filed := w.Do(by, report)
	w.Do(w.lab, &custodyv1.AttestReview{Item: stone[:], Attestation: filed[:], Outcome: outcome})
	return stone
}

func (w *world) withdraw(item ledger.ItemID, document ledger.EventID) {
	w.Do(w.dealer, &custodyv1.AttestWithdraw{
		Item: item[:], Attestation: document[:], Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_FORGED,
	})
}

// originCases are the histories of the vectors. Each wanted line has the recorded origin, the reported
// one, level, basis, everything ever stated in brackets, and the warnings.
var originCases = []struct {
	name string
	want []string
	play func(w *world) ledger.ItemID
}{
	{"mixing takes the weakest level and basis", []string{"mined BW ZA stated seller [BW ZA]"}, func(w *world) ledger.ItemID {
		a := w.register(w.dealer, pt.Rough(pt.Mined(4*carat, "BW")))
		w.Do(w.dealer, w.Certificate(a, "BW0001", 4*carat, "BW"))
		return w.halve(w.join(a, w.register(w.dealer, pt.Rough(pt.Mined(2*carat, "ZA")))))
	}},
	{"copies that cover goods together pass through a cut", []string{"mined BW documented copy [BW]"}, func(w *world) ledger.ItemID {
		rough := w.register(w.dealer, pt.Rough(pt.Mined(4*carat, "BW")))
		w.Do(w.dealer, w.Certificate(rough, "BW0001", carat, "BW"))
		w.Do(w.dealer, w.Certificate(rough, "BW0002", 3*carat, "BW"))
		change := w.Change(cut, []ledger.ItemID{rough}, pt.PolishedOutput(2*carat))
		change.Balances = []*custodyv1.Balance{pt.Lost(diamond, 2*carat)}
		return w.Make(w.dealer, change)[0]
	}},
	{"a withdrawal upstream", []string{"mined BW stated seller [BW] withdrawn"}, func(w *world) ledger.ItemID {
		rough := w.register(w.dealer, pt.Rough(pt.Mined(4*carat, "BW")))
		certificate := w.Do(w.dealer, w.Certificate(rough, "BW0001", 4*carat, "BW"))
		half := w.halve(rough)
		w.withdraw(rough, certificate)
		return half
	}},
	{"an own paper without accreditation", []string{"mined BW stated seller [BW]"}, func(w *world) ledger.ItemID {
		rough := w.register(w.miner, pt.Rough(pt.Mined(carat, "BW")))
		record := w.ProducerRecord(rough, 0, "BW")
		record.Own, record.Issuer = true, ""
		w.Do(w.miner, record)
		return rough
	}},
	{"a confirmed copy", []string{"mined CO documented issuer [CO]"}, func(w *world) ledger.ItemID {
		return w.reviewed(w.cutter, confirmed)
	}},
	{"a denied copy", []string{"mined CO stated seller [CO] denied"}, func(w *world) ledger.ItemID {
		return w.reviewed(w.dealer, denied)
	}},
	{"a stranger's documents", []string{"mined CO stated seller [CO] unconfirmed"}, func(w *world) ledger.ItemID {
		stone := w.reviewed(w.cutter, denied)
		w.Do(w.cutter, w.ProducerRecord(stone, 0, "CO"))
		w.Do(w.cutter, w.ProducerRecord(stone, 0, "MM"))
		return stone
	}},
	{"a laboratory contradicts the record", []string{"mined MZ stated seller [MM MZ] contrary_finding"}, func(w *world) ledger.ItemID {
		stone := w.register(w.dealer, pt.Emerald(pt.Mined(carat, "MZ")))
		w.Do(w.lab, pt.OriginReport(stone, "R1", "MM"))
		return stone
	}},
	{"a wider document documents nothing", []string{"mined BW stated seller [BW RU]"}, func(w *world) ledger.ItemID {
		rough := w.register(w.dealer, pt.Rough(pt.Mined(carat, "BW")))
		w.Do(w.dealer, w.ProducerRecord(rough, 0, "BW", "RU"))
		return rough
	}},
	{"an issuer's report outranks the owner's", []string{"unknown reported mined CO examined issuer [CO ZM] contrary_finding"}, func(w *world) ledger.ItemID {
		stone := w.register(w.dealer, pt.Emerald(pt.Unknown(carat)))
		w.Do(w.lab, pt.OriginReport(stone, "R1", "CO"))
		w.Do(w.dealer, w.Declaration(stone, 0, "ZM"))
		return stone
	}},
	{"an issuer revoked for cause", []string{"unknown [CO] issuer_revoked"}, func(w *world) ledger.ItemID {
		stone := w.register(w.dealer, pt.Emerald(pt.Unknown(carat)))
		w.Do(w.lab, pt.OriginReport(stone, "R1", "CO"))
		w.Do(w.Associations[0], &custodyv1.AccreditRevoke{Party: w.lab.ID[:], ForCause: true})
		w.Pass(stone, w.dealer, w.lab, custodyv1.Mode_MODE_SERVICE)
		return stone
	}},
	{"corrected to unknown, then reported", []string{"unknown reported mined BW stated copy [BW RU Example Mining] corrected"}, func(w *world) ledger.ItemID {
		origin := pt.Mined(2*carat, "RU")
		origin.Producer = "Example Mining"
		rough := w.register(w.dealer, pt.Rough(origin, pt.Unknown(2*carat)))
		w.Do(w.dealer, &custodyv1.Correct{
			Item: w.Ref(rough), Reason: custodyv1.CorrectReason_CORRECT_REASON_INCORRECT_DATA,
			Origin: []*custodyv1.OriginCorrection{{Component: 1}},
		})
		w.Do(w.dealer, w.ProducerRecord(rough, 0, "BW"))
		return w.halve(rough)
	}},
	{"a report never narrows a mixed lot", []string{"unknown reported mined BW RU stated copy [BW RU]"}, func(w *world) ledger.ItemID {
		a, b := w.register(w.dealer, pt.Rough(pt.Unknown(carat))), w.register(w.dealer, pt.Rough(pt.Unknown(carat)))
		w.Do(w.dealer, w.Declaration(a, 0, "BW"))
		w.Do(w.dealer, w.Declaration(b, 0, "RU"))
		lot := w.join(a, b)
		w.Do(w.dealer, w.Declaration(lot, 0, "BW"))
		return lot
	}},
	{"a holder reports nothing", []string{"unknown [BW]"}, func(w *world) ledger.ItemID {
		rough := w.register(w.dealer, pt.Rough(pt.Unknown(carat)))
		w.Pass(rough, w.dealer, w.cutter, custodyv1.Mode_MODE_MEMO)
		w.Do(w.cutter, w.Declaration(rough, 0, "BW"))
		return rough
	}},
	{"metal added to a melt has no report", []string{"unknown [PE]"}, func(w *world) ledger.ItemID {
		fine := func(micrograms uint64) *custodyv1.ItemRegister {
			return pt.Metal(custodyv1.Form_FORM_BULK, pt.Of(custodyv1.Metal_METAL_GOLD, pt.Unknown(micrograms)))
		}
		gold := w.register(w.dealer, fine(100*gram))
		w.Do(w.dealer, w.Declaration(gold, 0, "PE"))
		added, out := fine(gram), fine(101*gram)
		change := w.Change(melt, []ledger.ItemID{gold}, &custodyv1.Output{Material: out.Material, Form: out.Form, Mass: out.Mass, Composition: out.Composition})
		change.Additions = []*custodyv1.BillLine{{Material: added.Material, Form: added.Form, Mass: added.Mass, Composition: added.Composition}}
		return w.Make(w.dealer, change)[0]
	}},
	{"private answers about one line", []string{"unknown reported recycled Example Refinery stated copy [Example Refinery]", "unknown []"}, func(w *world) ledger.ItemID {
		ring := w.register(w.dealer, pt.Piece(pt.GoldLine(4*gram), pt.DiamondLine(0, 0)))
		kind := w.Declaration(ring, 1)
		kind.OriginKind = custodyv1.OriginKind_ORIGIN_KIND_RECYCLED
		w.FilePrivately(w.dealer, kind)
		refiner := w.Declaration(ring, 1)
		refiner.Refiner, refiner.RefinerId = "Example Refinery", "CID000001"
		w.FilePrivately(w.dealer, refiner)
		return ring
	}},
	{"a document about one set part", []string{"unknown []", "mined BW documented copy [BW]", "lab_grown stated seller []"}, func(w *world) ledger.ItemID {
		ring, shop := w.MixedRing()
		record := w.ProducerRecord(ring, 0, "BW")
		record.Part = w.Matter(ring).Children[0][:]
		w.Do(shop, record)
		return ring
	}},
	{"filed before and after weighing", []string{"mined PE stated copy [PE]", "mined BW documented copy [BW]"}, func(w *world) ledger.ItemID {
		ring := w.register(w.dealer, pt.Piece(pt.GoldLine(0, pt.Mined(0, "PE")), pt.DiamondLine(0, natural, pt.Mined(0, "BW"))))
		w.Do(w.dealer, w.ProducerRecord(ring, 1, "PE"))
		w.Do(w.dealer, &custodyv1.Specify{Item: w.Ref(ring), Lines: []*custodyv1.LineDetails{
			{Line: 1, Mass: pt.Weighed(4 * gram)}, {Line: 2, Mass: pt.Weighed(carat)},
		}})
		w.Do(w.dealer, w.ProducerRecord(ring, 2, "BW"))
		return ring
	}},
	{"an incomplete bill and a line added later", []string{"mined BW documented copy [BW RU]", "mined BW stated seller [BW RU]", "unknown [RU]"}, func(w *world) ledger.ItemID {
		piece := pt.Piece(pt.DiamondLine(carat, natural, pt.Mined(carat, "BW")))
		piece.Mass, piece.BillIncomplete = pt.Weighed(5*gram), true
		ring := w.register(w.dealer, piece)
		w.Do(w.dealer, w.ProducerRecord(ring, 0, "BW"))
		w.Do(w.dealer, w.Declaration(ring, 0, "RU"))
		w.Do(w.dealer, &custodyv1.Specify{Item: w.Ref(ring), Added: []*custodyv1.BillLine{pt.DiamondLine(carat, natural, pt.Mined(carat, "BW"))}})
		return ring
	}},
	{"a small draw does not cover a piece", []string{"mined BW stated seller [BW]"}, func(w *world) ledger.ItemID {
		ring := w.register(w.dealer, pt.Piece(pt.DiamondLine(carat, natural, pt.Mined(carat, "BW"))))
		record := w.ProducerRecord(ring, 0, "BW")
		record.Quantity, record.Drawn = &custodyv1.Portion{Micrograms: carat}, &custodyv1.Portion{Micrograms: 1}
		w.Do(w.dealer, record)
		return ring
	}},
	{"equal pieces are parted", []string{"mined PE documented copy [PE]"}, func(w *world) ledger.ItemID {
		pieces := pt.Piece(pt.GoldLine(8*gram, pt.Mined(0, "PE")))
		pieces.Count = 2
		rings := w.register(w.dealer, pieces)
		w.Do(w.dealer, w.ProducerRecord(rings, 1, "PE"))
		one := &custodyv1.Output{Form: custodyv1.Form_FORM_PIECE, Mass: pt.Weighed(4 * gram)}
		return w.Make(w.dealer, w.Change(split, []ledger.ItemID{rings}, one, one))[0]
	}},
	{"a set stone is downgraded", []string{"unknown []", "lab_grown stated seller [BW] contrary_finding downgraded", "lab_grown stated seller []"}, func(w *world) ledger.ItemID {
		ring, shop := w.MixedRing()
		stone := w.Matter(ring).Children[0]
		screening := pt.Screening(ring, "S1", 1)
		screening.Part = stone[:]
		w.Do(w.lab, screening)
		w.Do(shop, &custodyv1.Downgrade{Item: w.Ref(ring), Part: w.Ref(stone), Nature: labGrown})
		return ring
	}},
	{"one recall stands and one is lifted", []string{"mined BW stated seller [BW] recalled"}, func(w *world) ledger.ItemID {
		rough := w.register(w.dealer, pt.Rough(pt.Mined(2*carat, "BW")))
		half := w.halve(rough)
		w.Recall(&custodyv1.Recall{Item: rough[:]})
		w.Dismiss(half, w.Recall(&custodyv1.Recall{Item: half[:]}))
		return half
	}},
}
