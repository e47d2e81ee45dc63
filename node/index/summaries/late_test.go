package summaries

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// lateWorld is a world with a laboratory and a second buyer.
type lateWorld struct {
	*world
	lab, shop *pt.Party
}

func newLateWorld(t testing.TB) *lateWorld {
	w := &lateWorld{world: newWorld(t)}
	w.lab = w.Admit(custodyv1.Role_ROLE_LABORATORY, "CH")
	w.shop = w.Admit(custodyv1.Role_ROLE_RETAILER, "CA")
	w.Accredit(w.lab, "Example Laboratory", custodyv1.DocumentKind_DOCUMENT_KIND_SCREENING)
	return w
}

// lot registers 50 ct of rough from a country, or for "" of unknown origin.
func (w *lateWorld) lot(country string) ledger.ItemID {
	if country == "" {
		return w.Make(w.seller, pt.Rough(pt.Unknown(50*pt.Carat)))[0]
	}
	return w.parcel(country)
}

// sold returns a new lot, and the 10 ct of it that the buyer has bought.
func (w *lateWorld) sold(country string) (lot, part ledger.ItemID) {
	lot = w.lot(country)
	_, part = w.sellPart(lot, w.buyer, 10*pt.Carat)
	return lot, part
}

func (w *lateWorld) answer(by *pt.Party, id ledger.ItemID, countries ...string) ledger.EventID {
	return w.Do(by, w.Declaration(id, 0, countries...))
}

func (w *lateWorld) recycled(id ledger.ItemID, line uint32) {
	d := w.Declaration(id, line)
	d.OriginKind = custodyv1.OriginKind_ORIGIN_KIND_RECYCLED
	w.Do(w.seller, d)
}

func (w *lateWorld) past(id ledger.ItemID, past *custodyv1.Past) ledger.EventID {
	d := w.Declaration(id, 0)
	d.Past = past
	return w.Do(w.seller, d)
}

func (w *lateWorld) finds(id ledger.ItemID) { w.Do(w.lab, pt.Screening(id, fmt.Sprint("S", w.Now), 3)) }

func (w *lateWorld) gold() ledger.ItemID {
	return w.Make(w.seller, pt.Metal(custodyv1.Form_FORM_BULK, pt.Of(custodyv1.Metal_METAL_GOLD, pt.Unknown(10*pt.Gram))))[0]
}

func (w *lateWorld) melt(by *pt.Party, bars ...ledger.ItemID) ledger.ItemID {
	var mass uint64
	for _, bar := range bars {
		mass += w.Matter(bar).Mass
	}
	return w.Make(by, w.Change(custodyv1.Process_PROCESS_MELT, bars, pt.GoldOutput(custodyv1.Form_FORM_BULK, mass)))[0]
}

// sorted merges two lots, and returns what the sorter says is the first.
func (w *lateWorld) sorted(kept, other ledger.ItemID) ledger.ItemID {
	merged := w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_MERGE, []ledger.ItemID{kept, other}, pt.RoughOutput(100*pt.Carat)))[0]
	first := slices.IndexFunc(w.Matter(merged).Origin, func(c rules.Component) bool { return c.Source == w.Matter(kept).Origin[0].Source })
	outputs := []*custodyv1.Output{pt.RoughOutput(50 * pt.Carat), pt.RoughOutput(50 * pt.Carat)}
	for i, o := range outputs {
		o.Allocation = []*custodyv1.Allocation{{Component: uint32((first+i)%2 + 1), Micrograms: 50 * pt.Carat}}
	}
	return w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_SPLIT, []ledger.ItemID{merged}, outputs...))[0]
}

// stone registers a diamond with a report number, unless that is "", and perhaps as a trade-in.
func (w *lateWorld) stone(by *pt.Party, country, number string, earlier ...ledger.ItemID) ledger.ItemID {
	r := pt.Diamond(natural, pt.Mined(2*pt.Carat, country))
	if number != "" {
		r.OutsideIds = []*custodyv1.OutsideId{{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: "GIA", Number: number}}
	}
	for _, id := range earlier {
		r.Acquisition, r.EarlierItem = custodyv1.Acquisition_ACQUISITION_TRADE_IN, id[:]
	}
	return w.Make(by, r)[0]
}

func (w *lateWorld) void(by *pt.Party, id ledger.ItemID) {
	w.Do(by, &custodyv1.ItemVoid{Item: w.Ref(id), Reason: custodyv1.VoidReason_VOID_REASON_MISTAKE})
}

// rings registers equal rings with these lines, sells one of them to the buyer, and keeps the other.
func (w *lateWorld) rings(lines ...*custodyv1.BillLine) (sold, kept ledger.ItemID) {
	rings, one := pt.Piece(lines...), &custodyv1.Output{Form: custodyv1.Form_FORM_PIECE, Mass: pt.Weighed(0)}
	rings.Count = 2
	for _, line := range lines {
		line.Count = 2
		if one.Mass.Micrograms += line.Mass.Micrograms / 2; line.Form == custodyv1.Form_FORM_SINGLE {
			line.Form = custodyv1.Form_FORM_COUNTED_PARCEL
		}
	}
	made := w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_SPLIT, w.Make(w.seller, rings), one, one))
	w.Pass(made[0], w.seller, w.buyer, sale)
	return made[0], made[1]
}

// rework has the seller add lines to a piece, and set the other items in it.
func (w *lateWorld) rework(items []ledger.ItemID, lines ...*custodyv1.BillLine) {
	body := w.Change(custodyv1.Process_PROCESS_REWORK, items)
	body.Additions = lines
	w.Do(w.seller, body)
}

// pooled melts a bar of the seller with another lot at the buyer's, and returns both.
func (w *lateWorld) pooled() (bar, pool ledger.ItemID) {
	bar, other := w.gold(), w.gold()
	w.Pass(bar, w.seller, w.buyer, sale)
	w.Pass(other, w.seller, w.buyer, sale)
	return bar, w.melt(w.buyer, bar, other)
}

// recalledAnswer has the seller name a producer for some goods, and the associations recall that.
func (w *lateWorld) recalledAnswer(id ledger.ItemID, producer string) {
	d := w.Declaration(id, 0, "CA")
	d.Producer = producer
	d.Claims = append(d.Claims, &custodyv1.ClaimMade{Claim: custodyv1.Claim_CLAIM_PRODUCER, Level: custodyv1.Evidence_EVIDENCE_STATED})
	w.Do(w.seller, d)
	w.Recall(&custodyv1.Recall{Producer: producer + " Ltd"})
}

// report files a copy of a grading report.
func (w *lateWorld) report(by *pt.Party, id ledger.ItemID, number string) ledger.EventID {
	d := w.Declaration(id, 0)
	d.Kind, d.Issuer, d.Number = custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT, "GIA", number
	d.Claims[0].Claim = custodyv1.Claim_CLAIM_NATURE
	return w.Do(by, d)
}

func (w *lateWorld) forged(id ledger.ItemID, document ledger.EventID) {
	w.Do(w.seller, &custodyv1.AttestWithdraw{Item: id[:], Attestation: document[:], Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_FORGED})
}

// soldFromRing has the seller set a Canadian stone in a ring, take that apart, and sell the stone.
func (w *lateWorld) soldFromRing() (ring, stone ledger.ItemID) {
	stone = w.stone(w.seller, "CA", "")
	ring = w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_ASSEMBLE, []ledger.ItemID{stone}, &custodyv1.Output{Form: custodyv1.Form_FORM_PIECE}))[0]
	w.Do(w.seller, w.Change(custodyv1.Process_PROCESS_DISASSEMBLE, []ledger.ItemID{ring, stone}))
	w.Pass(stone, w.seller, w.buyer, sale)
	return ring, stone
}

var stolenPast = &custodyv1.Past{Concerns: []*custodyv1.PastConcern{{Code: "stolen"}}}

// lateCases are the rows of SPEC.md, section 24. want is as describeLate gives it.
var lateCases = []struct {
	name, want string
	play       func(w *lateWorld) ledger.ItemID
}{
	{"an answer on the rest reaches the sold part", "mined CA late", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("")
		w.answer(w.seller, lot, "CA")
		return part
	}},
	{"Russia reaches a lot that was sold whole twice", "mined RU late, withheld", func(w *lateWorld) ledger.ItemID {
		lot := w.lot("")
		w.Pass(lot, w.seller, w.buyer, sale)
		w.Pass(lot, w.buyer, w.shop, sale)
		w.answer(w.seller, lot, "RU")
		return lot
	}},
	{"two answers meet in a later owner's melt", "recycled late", func(w *lateWorld) ledger.ItemID {
		a, b := w.gold(), w.gold()
		w.Pass(a, w.seller, w.buyer, sale)
		w.Pass(b, w.seller, w.buyer, sale)
		bar := w.melt(w.buyer, a, b)
		w.recycled(a, 0)
		w.recycled(b, 0)
		return bar
	}},
	{"one answer narrows no melt", "unknown", func(w *lateWorld) ledger.ItemID {
		a, b := w.gold(), w.gold()
		w.Pass(a, w.seller, w.buyer, sale)
		w.Pass(b, w.seller, w.buyer, sale)
		bar := w.melt(w.buyer, a, b)
		w.recycled(a, 0)
		return bar
	}},
	{"an answer on a melt counts for its additions", "recycled late", func(w *lateWorld) ledger.ItemID {
		known := w.gold()
		w.recycled(known, 0)
		melt := w.Change(custodyv1.Process_PROCESS_MELT, []ledger.ItemID{known}, pt.GoldOutput(custodyv1.Form_FORM_BULK, 12*pt.Gram))
		added := pt.GoldOutput(custodyv1.Form_FORM_BULK, 2*pt.Gram)
		melt.Additions = []*custodyv1.BillLine{{Material: added.Material, Form: added.Form, Mass: added.Mass, Composition: added.Composition}}
		bar := w.Make(w.seller, melt)[0]
		w.Pass(bar, w.seller, w.buyer, sale)
		w.recycled(bar, 0)
		return bar
	}},
	{"and not for its inputs", "unknown", func(w *lateWorld) ledger.ItemID {
		bar := w.melt(w.seller, w.gold(), w.gold())
		w.Pass(bar, w.seller, w.buyer, sale)
		w.recycled(bar, 0)
		return bar
	}},
	{"a line keeps the number that its recorder knew", "mined BW late", func(w *lateWorld) ledger.ItemID {
		ring := w.Make(w.seller, pt.Piece(pt.DiamondLine(pt.Carat, natural), pt.DiamondLine(2*pt.Carat, natural), pt.GoldLine(4*pt.Gram)))[0]
		w.Pass(ring, w.seller, w.buyer, sale)
		w.Do(w.buyer, w.Removal(ring, 1, false))
		w.Do(w.seller, w.Declaration(ring, 2, "BW"))
		return ring
	}},
	{"overlapping answers give their union", "mined BW CA ZA late", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("")
		w.answer(w.buyer, part, "CA", "ZA")
		w.answer(w.seller, lot, "BW", "CA")
		return part
	}},
	{"an owner's other answer is disputed", "mined CA disputed, earlier RU, warning documents-differ first-recorder, withheld", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("")
		w.answer(w.seller, lot, "RU")
		w.answer(w.buyer, part, "CA")
		return part
	}},
	{"an answer against the record", "mined CA disputed, earlier RU, warning origin-found first-recorder, withheld", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("CA")
		w.answer(w.seller, lot, "RU")
		return part
	}},
	{"a mistake on sold goods is no slip", "unknown, earlier RU, note answer-withdrawn first-recorder, withheld", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("")
		w.withdraw(lot, w.answer(w.seller, lot, "RU"))
		return part
	}},
	{"nor is a correction of the rest", "unknown, earlier CA RU, withheld", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("")
		w.Do(w.seller, w.Amendment(lot, pt.Rough(pt.Mined(40*pt.Carat, "RU"))))
		w.Do(w.seller, w.Amendment(lot, pt.Rough(pt.Mined(40*pt.Carat, "CA"))))
		return part
	}},
	{"a mistake before the sale is a slip, whoever owned what it is mixed with", "unknown, earlier RU, slips RU, withheld", func(w *lateWorld) ledger.ItemID {
		_, other := w.sold("")
		halves := w.halve(w.lot(""))
		w.withdraw(halves[1], w.answer(w.seller, halves[1], "RU"))
		w.Pass(halves[0], w.seller, w.buyer, sale)
		merge := w.Change(custodyv1.Process_PROCESS_MERGE, []ledger.ItemID{halves[0], other}, pt.RoughOutput(35*pt.Carat))
		return w.Make(w.buyer, merge)[0]
	}},
	{"but not once the goods were sold with it", "mined CA late, earlier RU, note answer-withdrawn first-recorder, withheld", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("")
		russia := w.answer(w.seller, lot, "RU")
		w.Pass(part, w.buyer, w.shop, sale)
		w.withdraw(lot, russia)
		w.answer(w.seller, lot, "CA")
		return part
	}},
	{"a past brings its stop", "unknown, stop stolen first-recorder, withheld", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("")
		w.past(lot, stolenPast)
		return part
	}},
	{"which is a warning once withdrawn", "unknown, warning stolen first-recorder, note answer-withdrawn first-recorder, withheld", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("")
		w.withdraw(lot, w.past(lot, stolenPast))
		return part
	}},
	{"a past brings its owners", "unknown, owners RU, withheld", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("")
		w.past(lot, &custodyv1.Past{Owners: []*custodyv1.PastOwner{{Country: "RU"}}, ExportedFrom: []string{"RU"}})
		return part
	}},
	{"a name that only a late answer has is recalled", "mined CA late, stop recalled first-recorder, withheld", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("")
		w.recalledAnswer(lot, "Example Late Mining")
		return part
	}},
	{"a dismissal ends it and those that follow", "unknown", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("")
		w.Dismiss(lot, w.answer(w.seller, lot, "RU"))
		w.answer(w.seller, lot, "RU")
		w.answer(w.seller, w.halve(lot)[0], "RU")
		return part
	}},
	{"amending the rest counts for the sold part", "unknown, earlier RU, withheld", func(w *lateWorld) ledger.ItemID {
		halves := w.halve(w.lot(""))
		w.Pass(halves[0], w.seller, w.buyer, sale)
		w.Do(w.seller, w.Amendment(halves[1], pt.Rough(pt.Mined(25*pt.Carat, "RU"))))
		return halves[0]
	}},
	{"so does an answer on a sibling", "unknown, earlier RU, withheld", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("")
		w.answer(w.seller, w.halve(lot)[0], "RU")
		return part
	}},
	{"good news stops at an amendment", "unknown, earlier CA, note amended", func(w *lateWorld) ledger.ItemID {
		lot := w.lot("")
		half := w.halve(lot)[0]
		w.Do(w.seller, w.Amendment(half, pt.Rough(pt.Unknown(24*pt.Carat))))
		w.Pass(half, w.seller, w.buyer, sale)
		w.answer(w.seller, lot, "CA")
		return half
	}},
	{"a finding on the unsold rest", "mined CA, warning nature-found lot, withheld", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("CA")
		half := w.halve(lot)[0]
		w.Pass(half, w.seller, w.lab, custodyv1.Mode_MODE_SERVICE)
		w.finds(half)
		return part
	}},
	{"its issuer can take it back", "mined CA", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("CA")
		filed := w.Do(w.lab, pt.Screening(lot, "S1", 3))
		w.Do(w.lab, &custodyv1.AttestWithdraw{Item: lot[:], Attestation: filed[:], Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE})
		return part
	}},
	{"a holder that filed a confirmed copy cannot", "mined CA, warning finding-withdrawn lot, withheld", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("CA")
		w.Pass(lot, w.seller, w.shop, custodyv1.Mode_MODE_MEMO)
		finding := pt.Screening(lot, "S2", 3)
		finding.Own, finding.Issuer, finding.Claims[0].Level = false, "Example Laboratory", custodyv1.Evidence_EVIDENCE_DOCUMENTED
		filed := w.Do(w.shop, finding)
		w.Do(w.lab, &custodyv1.AttestReview{Item: lot[:], Attestation: filed[:], Outcome: custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED})
		w.Do(w.shop, &custodyv1.AttestWithdraw{Item: lot[:], Attestation: filed[:], Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE})
		return part
	}},
	{"a finding on a sold sibling is a note", "mined CA, note nature-found related", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("CA")
		_, sibling := w.sellPart(lot, w.rival, 10*pt.Carat)
		w.finds(sibling)
		return part
	}},
	{"also once that was bought back", "mined CA, note nature-found related", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("CA")
		_, sibling := w.sellPart(lot, w.rival, 10*pt.Carat)
		w.Pass(sibling, w.rival, w.seller, sale)
		w.finds(w.halve(sibling)[0])
		return part
	}},
	{"nobody else has a say", "unknown", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("")
		_, sibling := w.sellPart(lot, w.shop, 10*pt.Carat)
		w.Pass(part, w.buyer, w.lab, custodyv1.Mode_MODE_MEMO)
		w.Pass(part, w.lab, w.buyer, custodyv1.Mode_MODE_RETURN)
		for _, by := range []*pt.Party{w.rival, w.shop, w.lab} {
			for _, id := range []ledger.ItemID{lot, part, sibling} {
				d := w.Declaration(id, 0, "RU")
				d.Past = stolenPast
				w.Do(by, d)
			}
		}
		w.Pass(lot, w.seller, w.rival, sale)
		w.answer(w.rival, lot, "RU")
		return part
	}},
	{"sorting keeps Russia", "mined BW, earlier RU, note sorted, withheld", func(w *lateWorld) ledger.ItemID {
		return w.sorted(w.lot("BW"), w.lot("RU"))
	}},
	{"and a recalled name, and a past", "mined BW, earlier ZA, warning stolen sorting, warning recalled sorting, note sorted, withheld", func(w *lateWorld) ledger.ItemID {
		origin := pt.Mined(50*pt.Carat, "ZA")
		origin.Producer = "Example Sorted Mining"
		other := w.Make(w.seller, pt.Rough(origin))[0]
		w.past(other, stolenPast)
		kept := w.sorted(w.lot("BW"), other)
		w.Recall(&custodyv1.Recall{Producer: origin.Producer})
		return kept
	}},
	{"a record that replaces a voided one", "mined CA, stop recalled earlier-record, withheld", func(w *lateWorld) ledger.ItemID {
		first := w.stone(w.seller, "CA", "5550001")
		w.Recall(&custodyv1.Recall{Item: first[:]})
		w.void(w.seller, first)
		return w.stone(w.seller, "CA", "5550001")
	}},
	{"a trade-in of a trade-in", "mined CA, earlier RU, stop recalled earlier-record, withheld", func(w *lateWorld) ledger.ItemID {
		first := w.stone(w.seller, "RU", "")
		w.Do(w.seller, w.Sale(first, "BE"))
		second := w.stone(w.buyer, "CA", "", first)
		w.Do(w.buyer, w.Sale(second, "US"))
		third := w.stone(w.shop, "CA", "", second)
		w.Recall(&custodyv1.Recall{Item: first[:]})
		return third
	}},
	{"naming goods that a member has takes nothing", "mined CA", func(w *lateWorld) ledger.ItemID {
		return w.stone(w.rival, "CA", "", w.stone(w.seller, "RU", ""))
	}},
	{"a recall passes to another's later record of the number", "mined CA, stop recalled earlier-record, warning document-reused, withheld", func(w *lateWorld) ledger.ItemID {
		first := w.stone(w.seller, "RU", "5550002")
		w.Recall(&custodyv1.Recall{Item: first[:]})
		return w.stone(w.rival, "CA", "5550002")
	}},
	{"and never to an earlier one", "mined CA", func(w *lateWorld) ledger.ItemID {
		first, later := w.stone(w.seller, "CA", "5550003"), w.stone(w.rival, "RU", "5550003")
		w.Recall(&custodyv1.Recall{Item: later[:]})
		return first
	}},
	{"nor from one that is reused", "mined CA, warning document-reused", func(w *lateWorld) ledger.ItemID {
		w.stone(w.seller, "CA", "5550004")
		reused := w.stone(w.rival, "CA", "5550004")
		w.Recall(&custodyv1.Recall{Item: reused[:]})
		return w.stone(w.shop, "CA", "5550004")
	}},
	{"melting ends no forgery", "unknown, earlier PE, stop document-forged, note document-forged behind-melt, withheld", func(w *lateWorld) ledger.ItemID {
		bar := w.gold()
		w.forged(bar, w.answer(w.seller, bar, "PE"))
		return w.melt(w.seller, bar, w.gold())
	}},
	{"nor a denial that was withdrawn", "unknown, earlier PE, stop document-denied, note document-denied behind-melt, note document-withdrawn behind-melt, withheld", func(w *lateWorld) ledger.ItemID {
		bar, issuer := w.gold(), w.Admit(custodyv1.Role_ROLE_MINER, "PE")
		w.Accredit(issuer, "Example Mining", custodyv1.DocumentKind_DOCUMENT_KIND_PRODUCER_RECORD)
		copied := w.Do(w.seller, w.ProducerRecord(bar, 0, "PE"))
		w.Do(issuer, &custodyv1.AttestReview{Item: bar[:], Attestation: copied[:], Outcome: custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED})
		w.withdraw(bar, copied)
		return w.melt(w.seller, bar, w.gold())
	}},
	{"nor a late stop", "unknown, stop stolen first-recorder, withheld", func(w *lateWorld) ledger.ItemID {
		bar, other := w.gold(), w.melt(w.seller, w.gold(), w.gold())
		w.Pass(bar, w.seller, w.buyer, sale)
		w.past(bar, stolenPast)
		w.Pass(other, w.seller, w.buyer, sale)
		return w.melt(w.buyer, bar, other)
	}},
	{"one recorder cannot stop an earlier melt of several lots", "unknown, note stolen behind-melt first-recorder, note document-forged behind-melt first-recorder", func(w *lateWorld) ledger.ItemID {
		bar, pool := w.pooled()
		w.forged(bar, w.past(bar, stolenPast))
		return pool
	}},
	{"also if that is melted again", "unknown, earlier CA, note recalled behind-melt first-recorder", func(w *lateWorld) ledger.ItemID {
		bar, pool := w.pooled()
		w.recalledAnswer(bar, "Example Pooled Mining")
		return w.melt(w.buyer, pool)
	}},
	{"taking the gold out of a ring to melt it ends no forgery", "unknown, earlier PE, stop document-forged, note document-forged behind-melt, withheld", func(w *lateWorld) ledger.ItemID {
		shank := w.Make(w.seller, pt.Metal(custodyv1.Form_FORM_PART, pt.Of(custodyv1.Metal_METAL_GOLD, pt.Unknown(pt.Gram))))[0]
		ring := w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_ASSEMBLE, []ledger.ItemID{shank}, &custodyv1.Output{Form: custodyv1.Form_FORM_PIECE}))[0]
		w.forged(ring, w.answer(w.seller, ring, "PE"))
		w.Do(w.seller, w.Change(custodyv1.Process_PROCESS_DISASSEMBLE, []ledger.ItemID{ring, shank}))
		return w.melt(w.seller, shank)
	}},
	{"adding a line makes no recorder of the others", "mined CA disputed, earlier RU, warning documents-differ first-recorder, withheld", func(w *lateWorld) ledger.ItemID {
		ring := w.Make(w.rival, pt.Piece(pt.DiamondLine(pt.Carat, natural)))[0]
		w.Pass(ring, w.rival, w.seller, sale)
		w.rework([]ledger.ItemID{ring}, pt.GoldLine(4*pt.Gram))
		w.Do(w.seller, w.Declaration(ring, 1, "CA"))
		w.Pass(ring, w.seller, w.buyer, sale)
		w.recycled(ring, 2)
		w.Do(w.rival, w.Declaration(ring, 1, "RU"))
		return ring
	}},
	{"a line that was added to one ring is not of its lot", "unknown", func(w *lateWorld) ledger.ItemID {
		sold, kept := w.rings(pt.DiamondLine(2*pt.Carat, natural), pt.GoldLine(4*pt.Gram))
		w.rework([]ledger.ItemID{kept}, pt.DiamondLine(pt.Carat, natural))
		w.Do(w.seller, w.Declaration(kept, 3, "RU"))
		return sold
	}},
	{"its other lines still are", "unknown, earlier RU, withheld", func(w *lateWorld) ledger.ItemID {
		sold, kept := w.rings(pt.DiamondLine(2*pt.Carat, natural), pt.GoldLine(4*pt.Gram))
		w.rework([]ledger.ItemID{kept}, pt.DiamondLine(pt.Carat, natural))
		w.Do(w.seller, w.Declaration(kept, 1, "RU"))
		return sold
	}},
	{"nor is a stone that was set in one", "unknown", func(w *lateWorld) ledger.ItemID {
		sold, kept := w.rings(pt.GoldLine(4 * pt.Gram))
		w.rework([]ledger.ItemID{kept, w.stone(w.seller, "RU", "")})
		w.answer(w.seller, kept, "RU")
		return sold
	}},
	{"even once that ring is taken apart", "unknown", func(w *lateWorld) ledger.ItemID {
		sold, kept := w.rings(pt.GoldLine(4 * pt.Gram))
		items := []ledger.ItemID{kept, w.stone(w.seller, "RU", "")}
		w.rework(items)
		apart := w.Change(custodyv1.Process_PROCESS_DISASSEMBLE, items)
		apart.Balances = []*custodyv1.Balance{
			{Material: custodyv1.Material_MATERIAL_METAL, Metal: custodyv1.Metal_METAL_GOLD, LossMicrograms: 1500 * pt.Gram / 1000},
			{Material: custodyv1.Material_MATERIAL_METAL, Metal: custodyv1.Metal_METAL_OTHER, LossMicrograms: 500 * pt.Gram / 1000},
		}
		w.Do(w.seller, apart)
		w.answer(w.seller, kept, "RU")
		return sold
	}},
	{"a line that moved up speaks for its own", "unknown, withheld", func(w *lateWorld) ledger.ItemID {
		sold, kept := w.rings(pt.DiamondLine(2*pt.Carat, natural), pt.DiamondLine(4*pt.Carat, natural), pt.GoldLine(4*pt.Gram))
		w.Do(w.seller, w.Removal(kept, 1, false))
		w.Do(w.seller, w.Declaration(kept, 1, "RU"))
		return sold
	}},
	{"a buyer's removal moves no answer to another line", "unknown", func(w *lateWorld) ledger.ItemID {
		ring := w.Make(w.seller, pt.Piece(pt.DiamondLine(pt.Carat, natural), pt.GoldLine(4*pt.Gram)))[0]
		w.Pass(ring, w.seller, w.buyer, sale)
		w.Do(w.buyer, w.Removal(ring, 1, false))
		w.Do(w.seller, w.Declaration(ring, 1, "RU"))
		return ring
	}},
	{"an answer on a line that was listed later reaches no other", "unknown, note amended, withheld", func(w *lateWorld) ledger.ItemID {
		ring := w.Make(w.seller, pt.Piece(pt.GoldLine(4*pt.Gram)))[0]
		w.Do(w.seller, w.Amendment(ring, pt.Piece(pt.GoldLine(4*pt.Gram), pt.DiamondLine(pt.Carat, natural))))
		w.Pass(ring, w.seller, w.buyer, sale)
		w.Do(w.seller, w.Declaration(ring, 2, "RU"))
		return ring
	}},
	{"nor the line that had its place", "mined BW late, earlier CA, note amended", func(w *lateWorld) ledger.ItemID {
		ring := w.Make(w.seller, pt.Piece(pt.DiamondLine(pt.Carat, natural), pt.DiamondLine(2*pt.Carat, natural)))[0]
		w.Do(w.seller, w.Declaration(ring, 1, "CA"))
		w.Do(w.seller, w.Amendment(ring, pt.Piece(pt.DiamondLine(2*pt.Carat, natural))))
		w.Pass(ring, w.seller, w.buyer, sale)
		w.Do(w.seller, w.Declaration(ring, 1, "BW"))
		return ring
	}},
	{"a paper on a whole ring moves no country between its lines", "mined CA", func(w *lateWorld) ledger.ItemID {
		sold, kept := w.rings(pt.MinedLine(2*pt.Carat, "CA"), pt.MinedLine(4*pt.Carat, "RU"))
		w.answer(w.seller, kept, "CA", "RU")
		return sold
	}},
	{"nor from a set stone to the gold", "unknown", func(w *lateWorld) ledger.ItemID {
		ring := w.Make(w.seller, pt.Piece(pt.GoldLine(4*pt.Gram)))[0]
		w.rework([]ledger.ItemID{ring, w.stone(w.seller, "CA", "")})
		w.Pass(ring, w.seller, w.buyer, sale)
		w.answer(w.seller, ring, "CA")
		return ring
	}},
	{"weighing the rest again makes Russia no slip", "unknown, earlier RU, withheld", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("")
		w.Do(w.seller, w.Amendment(lot, pt.Rough(pt.Mined(40*pt.Carat, "RU"))))
		w.Do(w.seller, w.Amendment(lot, pt.Rough(pt.Mined(39*pt.Carat, "RU"))))
		return part
	}},
	{"nor does sorting it from goods with that slip", "mined BW, earlier RU, note amended, note sorted", func(w *lateWorld) ledger.ItemID {
		kept := w.lot("RU")
		w.Do(w.seller, w.Amendment(kept, pt.Rough(pt.Mined(50*pt.Carat, "BW"))))
		return w.sorted(kept, w.lot("RU"))
	}},
	{"sorting keeps earlier owners in screening", "mined BW, earlier ZA, note sorted, withheld", func(w *lateWorld) ledger.ItemID {
		other := w.lot("ZA")
		w.past(other, &custodyv1.Past{Owners: []*custodyv1.PastOwner{{Country: "RU"}}, ExportedFrom: []string{"RU"}})
		return w.sorted(w.lot("BW"), other)
	}},
	{"a rival cannot pass on a recall of its choice", "mined CA, warning document-reused", func(w *lateWorld) ledger.ItemID {
		squatter, honest := w.stone(w.seller, "CA", "5550005"), w.stone(w.buyer, "CA", "5550005")
		w.recalledAnswer(squatter, "Example Squatter Mining")
		return honest
	}},
	{"a sibling with a copy of the same report is no earlier record", "mined CA, note nature-found related", func(w *lateWorld) ledger.ItemID {
		lot, part := w.sold("CA")
		_, sibling := w.sellPart(lot, w.rival, 10*pt.Carat)
		w.report(w.rival, sibling, "5550006")
		w.report(w.buyer, part, "5550006")
		w.finds(sibling)
		return part
	}},
	{"associations can end what a claim inherits", "mined CA", func(w *lateWorld) ledger.ItemID {
		first, later := w.stone(w.rival, "CA", "5550007"), w.stone(w.seller, "CA", "")
		w.Recall(&custodyv1.Recall{Item: first[:]})
		w.Dismiss(later, w.report(w.seller, later, "5550007"))
		return later
	}},
	{"a document on a piece that was taken apart reaches its stones", "mined CA disputed, earlier RU, note origin-found lifted", func(w *lateWorld) ledger.ItemID {
		ring, stone := w.soldFromRing()
		w.answer(w.seller, ring, "RU")
		return stone
	}},
	{"and its country outlasts a dismissal", "mined CA, earlier RU", func(w *lateWorld) ledger.ItemID {
		ring, stone := w.soldFromRing()
		w.Dismiss(ring, w.answer(w.seller, ring, "RU"))
		return stone
	}},
	{"equal pieces are never sorted", "unknown", func(w *lateWorld) ledger.ItemID {
		rings := pt.Piece(pt.GoldLine(4 * pt.Gram))
		rings.Count, rings.Bill[0].Count = 2, 2
		one := &custodyv1.Output{Form: rings.Form, Mass: pt.Weighed(2 * pt.Gram), Allocation: []*custodyv1.Allocation{{Component: 1, Micrograms: 1}}}
		return w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_SPLIT, w.Make(w.seller, rings), one, one))[0]
	}},
	{"a higher fineness after an answer is a note", "unknown, note upgraded, note amended", func(w *lateWorld) ledger.ItemID {
		line := pt.GoldLine(4 * pt.Gram)
		line.FinenessPermyriad = 5850
		ring := w.Make(w.seller, pt.Piece(line))[0]
		w.recycled(ring, 1)
		w.Do(w.seller, w.Amendment(ring, pt.Piece(pt.GoldLine(4*pt.Gram))))
		return ring
	}},
}

// describeLate returns the first origin of a summary, its concerns, and whether version 1 is withheld.
func describeLate(s *summary.Summary, withheld bool) string {
	o, chain := s.Parts[0].Origins[0], s.Parts[0].Chains[0]
	join := func(words ...string) string { return strings.Join(strings.Fields(strings.Join(words, " ")), " ") }
	when := func(holds bool, word string) string { return map[bool]string{true: word}[holds] }
	list := []string{join(vocabulary.Value(o.Kind), o.Countries, when(o.Late, "late"), when(o.Disputed, "disputed"))}
	add := func(label string, values []string) {
		if len(values) > 0 {
			list = append(list, join(label, join(values...)))
		}
	}
	add("earlier", o.Earlier.Countries)
	add("slips", o.Slips.Countries)
	for _, owner := range chain.Earlier.Owners {
		add("owners", []string{owner.Country})
	}
	for _, c := range s.Concerns {
		add(c.Rank.String(), []string{string(c.Code), string(c.Scope), string(c.Via)})
	}
	if withheld {
		list = append(list, "withheld")
	}
	return strings.Join(list, ", ")
}

var graphsByEdition sync.Map

// inEdition returns the graph of the same log as whole, in the edition of the source's version.
func inEdition(t testing.TB, s Source, whole *provenance.Graph) *provenance.Graph {
	key := [2]any{whole, s.edition()}
	g, known := graphsByEdition.Load(key)
	if !known {
		g = wholeGraph(s)
		graphsByEdition.Store(key, g)
		t.Cleanup(func() { graphsByEdition.Delete(key) })
	}
	return g.(*provenance.Graph)
}

// bothVersions returns a node's summaries of a subject, which must be those of the whole log.
func bothVersions(t testing.TB, s Source, whole *provenance.Graph, subject signed.Subject) (first, late *summary.Summary, withheld bool) {
	t.Helper()
	var bodies []*summary.Summary
	for s.Head.Version = signed.Version; s.Head.Version <= signed.Version2; s.Head.Version++ {
		got := must(s.Results(t.Context(), []signed.Subject{subject}))[0]
		want := must(signed.Compute(inEdition(t, s, whole), s.Head.Root, subject))
		if bodies = append(bodies, must(signed.Parse(got.Payload)).Body); !bytes.Equal(got.Payload, want) {
			t.Fatalf("%+v:\n got %s\nwant %s", subject, text(bodies[len(bodies)-1]), text(must(signed.Parse(want)).Body))
		}
		withheld = withheld || got.Withheld
	}
	return bodies[0], bodies[1], withheld
}

// All cases share one ledger, so they also show that news reaches no other goods.
func TestLateNews(t *testing.T) {
	t.Parallel()
	w := newLateWorld(t)
	var items []ledger.ItemID
	for _, c := range lateCases {
		items = append(items, c.play(w))
	}
	w.read(func(s Source, whole *provenance.Graph) {
		for i, c := range lateCases {
			_, late, withheld := bothVersions(t, s, whole, w.now(items[i]))
			if got := describeLate(late, withheld); got != c.want {
				t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
			}
		}
	})
}

// What a stranger files on its own claim to a number costs the summaries of later records nothing.
func TestOnlyMarkedSharersAreReplayed(t *testing.T) {
	t.Parallel()
	w := newLateWorld(t)
	squatter, honest := w.stone(w.rival, "CA", "5550010"), w.stone(w.seller, "CA", "5550010")
	selected := func() (n int) {
		w.read(func(s Source, _ *provenance.Graph) {
			n = len(must(s.selectEntries(t.Context(), []signed.Subject{w.now(honest)})).events)
		})
		return n
	}
	w.answer(w.rival, squatter, "RU")
	w.past(squatter, stolenPast)
	if n := selected(); n != 1 {
		t.Errorf("%d entries selected, want only the registration", n)
	}
	w.Do(w.lab, pt.Screening(squatter, "S1", 1))
	if n := selected(); n != 4 { // the past is from a stranger to the record
		t.Errorf("%d entries selected after an accredited finding, want 4", n)
	}
}

func TestReplacedRecordsAreLinkedSparsely(t *testing.T) {
	t.Parallel()
	w := newLateWorld(t)
	for n := range 50 {
		voided := w.stone(w.seller, "CA", "5550011")
		if n == 20 { // neither among the first nor among the last
			w.Recall(&custodyv1.Recall{Item: voided[:]})
		}
		w.void(w.seller, voided)
	}
	last := w.stone(w.seller, "CA", "5550011")
	w.read(func(s Source, whole *provenance.Graph) {
		_, late, _ := bothVersions(t, s, whole, w.now(last))
		if n := len(s.View.Predecessors(last)); n != 32 || !late.Concerns.Has(summary.Recalled) {
			t.Errorf("%d predecessors, concerns %v", n, late.Concerns)
		}
	})
}

func TestAppealOfUnrelatedRulingIsAsInWholeLog(t *testing.T) {
	t.Parallel()
	const origin, upheld = custodyv1.DisputeGround_DISPUTE_GROUND_ORIGIN, custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD
	w := newLateWorld(t)
	other, item := w.lot("CA"), w.lot("CA")
	ruling := w.Decide(other, w.seller, origin, nil, upheld)
	w.Decide(item, w.seller, origin, ruling[:], upheld)
	w.read(func(s Source, whole *provenance.Graph) {
		s.Head.Version = signed.Version2
		want := must(signed.Compute(wholeGraph(s), s.Head.Root, w.now(item)))
		for _, batch := range [][]signed.Subject{{w.now(item)}, {w.now(item), w.now(other)}} {
			if got := must(s.Payloads(t.Context(), batch))[0]; !bytes.Equal(got, want) {
				t.Errorf("in a batch of %d: %s", len(batch), text(must(signed.Parse(got)).Body))
			}
		}
	})
}

func TestLateNewsReachesEveryCutOff(t *testing.T) {
	t.Parallel()
	w := newLateWorld(t)
	lot := w.lot("")
	offered, part := w.sellPart(lot, w.buyer, 10*pt.Carat)
	w.Do(w.buyer, w.Sale(part, "US"))
	printed := w.now(part)
	w.answer(w.seller, lot, "CA")
	w.read(func(s Source, whole *provenance.Graph) {
		for _, subject := range []signed.Subject{offered, printed} {
			if _, late, withheld := bothVersions(t, s, whole, subject); describeLate(late, withheld) != "mined CA late" {
				t.Errorf("%+v: %s", subject, describeLate(late, withheld))
			}
		}
	})
}

// Earlier rules have no supplier's declarations, but other documents speak for the lot.
func TestLateNewsOnEarlierRules(t *testing.T) {
	t.Parallel()
	for _, found := range []func(testing.TB) *pt.World{pt.New, pt.NewVersion3} {
		w := &lateWorld{world: &world{World: found(t)}}
		w.seller = w.Admit(custodyv1.Role_ROLE_DEALER, "BE")
		w.buyer = w.Admit(custodyv1.Role_ROLE_RETAILER, "US")
		lot, part := w.sold("")
		w.Do(w.seller, w.ProducerRecord(lot, 0, "RU"))
		w.read(func(s Source, whole *provenance.Graph) {
			if _, late, withheld := bothVersions(t, s, whole, w.now(part)); describeLate(late, withheld) != "unknown, earlier RU, withheld" {
				t.Error(describeLate(late, withheld))
			}
		})
	}
}

// A recorder's flood of documents costs little, and leaves every country in a summary of ordinary size.
func TestLateNewsIsLimited(t *testing.T) {
	t.Parallel()
	w := newLateWorld(t)
	lot, part := w.sold("")
	countries := strings.Fields("AO AU BR BW CA CD CF CN GH GN IN LR LS NA RU SL TZ VE ZA ZW")
	for i := range 200 {
		d := w.Declaration(lot, 0, countries[i%len(countries)])
		d.Producer = fmt.Sprint("Mine ", i)
		d.Claims = append(d.Claims, &custodyv1.ClaimMade{Claim: custodyv1.Claim_CLAIM_PRODUCER, Level: custodyv1.Evidence_EVIDENCE_STATED})
		d.Past = &custodyv1.Past{Concerns: []*custodyv1.PastConcern{{Code: "recalled", Countries: d.Countries}}}
		w.Do(w.seller, d)
	}
	w.read(func(s Source, whole *provenance.Graph) {
		_, late, _ := bothVersions(t, s, whole, w.now(part))
		o := late.Parts[0].Origins[0]
		if len(late.Concerns) != 16 || len(o.Alternatives) != 8 || !late.Parts[0].NamesOmitted || !slices.Equal(o.LateCountries, countries) {
			t.Errorf("%d concerns, %d alternatives, late countries %v", len(late.Concerns), len(o.Alternatives), o.LateCountries)
		}
	})
}

func TestChangedListsAnAnswerOnASpecifiedLine(t *testing.T) {
	t.Parallel()
	w := newLateWorld(t)
	gold, stones := pt.GoldLine(4*pt.Gram), pt.DiamondLine(2*pt.Carat, natural)
	gold.Count, stones.Count, stones.Form = 2, 2, custodyv1.Form_FORM_COUNTED_PARCEL
	pair := pt.Piece(gold)
	pair.Count, pair.BillIncomplete = 2, true
	rings := w.Make(w.rival, pair)[0]
	w.Pass(rings, w.rival, w.seller, sale)
	w.Do(w.seller, &custodyv1.Specify{Item: w.Ref(rings), Added: []*custodyv1.BillLine{stones}})
	one := &custodyv1.Portion{Count: 1}
	offer := w.Offer(rings, w.seller, w.buyer, sale, one, false)
	sold := w.Make(w.buyer, &custodyv1.Accept{Item: w.Ref(rings), Offer: offer[:], From: w.seller.ID[:], Received: one})
	since := uint64(len(w.Entries()))
	w.Do(w.seller, w.Declaration(rings, 2, "RU"))
	w.read(func(s Source, _ *provenance.Graph) {
		if got := must(s.View.Changed(w.buyer.ID, since)); !slices.Equal(got, sold) {
			t.Errorf("the answer announces %v, want %v", got, sold)
		}
	})
}

// BenchmarkLateNews summarizes a batch of goods, each with much late news behind it.
func BenchmarkLateNews(b *testing.B) {
	named := func(w *lateWorld, id ledger.ItemID, n int) {
		d := w.Declaration(id, 0, "CA")
		d.Producer = fmt.Sprint("Mine ", n)
		d.Claims = append(d.Claims, &custodyv1.ClaimMade{Claim: custodyv1.Claim_CLAIM_PRODUCER, Level: custodyv1.Evidence_EVIDENCE_STATED})
		w.Do(w.seller, d)
	}
	cast := func(w *lateWorld, lots []ledger.ItemID) (rings []ledger.ItemID) {
		var bars []ledger.ItemID
		for some := range slices.Chunk(lots, 100) {
			bars = append(bars, w.melt(w.seller, some...))
		}
		for rest := w.melt(w.seller, bars...); len(rings) < 1000; {
			outputs := slices.Repeat([]*custodyv1.Output{pt.GoldOutput(custodyv1.Form_FORM_PART, pt.Gram)}, 100)
			outputs = append(outputs, pt.GoldOutput(custodyv1.Form_FORM_BULK, w.Matter(rest).Mass-100*pt.Gram))
			made := w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_MELT, []ledger.ItemID{rest}, outputs...))
			rings, rest = append(rings, made[:100]...), made[100]
		}
		return rings
	}
	run := func(name string, play func(w *lateWorld) []ledger.ItemID) {
		b.Run(name, func(b *testing.B) {
			w := newLateWorld(b)
			var subjects []signed.Subject
			for _, id := range play(w) {
				subjects = append(subjects, w.now(id))
			}
			w.read(func(s Source, _ *provenance.Graph) {
				for s.Head.Version = signed.Version2; b.Loop(); {
					must(s.Payloads(b.Context(), subjects))
				}
			})
		})
	}
	run("1000 answered lots", func(w *lateWorld) []ledger.ItemID {
		lots := make([]ledger.ItemID, 1000)
		for n := range lots {
			lots[n] = w.gold()
		}
		rings := cast(w, lots)
		for n, lot := range lots {
			named(w, lot, n)
		}
		w.Recall(&custodyv1.Recall{Producer: "Mine 7"})
		return rings
	})
	run("1000 trade-ins", func(w *lateWorld) []ledger.ItemID {
		lots := make([]ledger.ItemID, 1000)
		for n := range lots {
			earlier, scrap := w.gold(), pt.Metal(custodyv1.Form_FORM_BULK, pt.Of(custodyv1.Metal_METAL_GOLD, pt.Unknown(10*pt.Gram)))
			named(w, earlier, n)
			w.Do(w.seller, w.Sale(earlier, "US"))
			scrap.Acquisition, scrap.EarlierItem = custodyv1.Acquisition_ACQUISITION_TRADE_IN, earlier[:]
			lots[n] = w.Make(w.seller, scrap)[0]
		}
		return cast(w, lots)
	})
	run("1000 answers on a chain of splits", func(w *lateWorld) (parts []ledger.ItemID) {
		lot := w.Make(w.seller, pt.Rough(pt.Unknown(2000*pt.Carat)))[0]
		for rest := lot; len(parts) < 1000; {
			made := w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_SPLIT, []ledger.ItemID{rest}, pt.RoughOutput(pt.Carat), pt.RoughOutput(w.Matter(rest).Mass-pt.Carat)))
			parts, rest = append(parts, made[0]), made[1]
		}
		for n := range 1000 {
			named(w, lot, n)
		}
		return parts[900:]
	})
}
