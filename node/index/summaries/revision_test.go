package summaries

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	grown = custodyv1.Nature_NATURE_LAB_GROWN
	point = pt.Carat / 100
)

func newRevisionWorld(t testing.TB) *lateWorld {
	w := newLateWorld(t)
	w.ActivateVersion5()
	return w
}

// bought has the seller register goods and sell them to the buyer.
func (w *lateWorld) bought(goods *custodyv1.ItemRegister) ledger.ItemID {
	id := w.Make(w.seller, goods)[0]
	w.Pass(id, w.seller, w.buyer, sale)
	return id
}

func (w *lateWorld) revise(by *pt.Party, id ledger.ItemID, goods *custodyv1.ItemRegister, dropped ...uint32) {
	w.Helper()
	w.Do(by, w.Revision(id, goods, dropped...))
}

// set makes a piece of an item and some lines.
func (w *lateWorld) set(by *pt.Party, id ledger.ItemID, lines ...*custodyv1.BillLine) ledger.ItemID {
	body := w.Change(custodyv1.Process_PROCESS_ASSEMBLE, []ledger.ItemID{id}, &custodyv1.Output{Form: custodyv1.Form_FORM_PIECE})
	body.Additions = lines
	return w.Make(by, body)[0]
}

// latest returns a node's summary of the newest version, which must be that of the whole log.
func (w *lateWorld) latest(subject signed.Subject) *summary.Summary {
	w.Helper()
	return w.summarize(subject).Body
}

func (w *lateWorld) today(id ledger.ItemID) *summary.Summary { return w.latest(w.now(id)) }

func (w *lateWorld) equal(what string, got, want any) {
	w.Helper()
	if text(got) != text(want) {
		w.Errorf("%s:\n got %s\nwant %s", what, text(got), text(want))
	}
}

func minedStone(micrograms uint64, country string) *custodyv1.ItemRegister {
	return pt.Diamond(natural, pt.Mined(micrograms, country))
}

func grownStone(micrograms uint64) *custodyv1.ItemRegister {
	return pt.Diamond(grown, pt.Unknown(micrograms))
}

func goldLine(micrograms uint64, fineness uint32, origin ...*custodyv1.OriginComponent) *custodyv1.BillLine {
	line := pt.GoldLine(micrograms, origin...)
	line.FinenessPermyriad = fineness
	return line
}

func withReport(goods *custodyv1.ItemRegister, number string) *custodyv1.ItemRegister {
	goods.OutsideIds = []*custodyv1.OutsideId{{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: "GIA", Number: number}}
	return goods
}

// withoutScreening returns a summary without what only screening reads.
func withoutScreening(s *summary.Summary) *summary.Summary {
	rest := *s
	rest.Parts = slices.Clone(s.Parts)
	for i := range rest.Parts {
		p := &rest.Parts[i]
		p.Screening = summary.Screening{Dates: p.Screening.Dates, Gap: p.Screening.Gap}
		p.Route.Replaced = nil
		p.Origins = slices.Clone(p.Origins)
		for n := range p.Origins {
			o := &p.Origins[n]
			o.Earlier, o.Slips, o.Former, o.Alternatives = o.AlsoNamed(), provenance.Mentions{}, nil, nil
		}
	}
	return &rest
}

var russianHalfCarat = screen.Rule{MinedIn: []string{"RU"}, SizeFrom: 50 * point}

// revisionCases check SPEC.md, sections 19.12 and 22.11. They are also the source of the vectors of revisions.
var revisionCases = []struct {
	name string
	play func(w *lateWorld)
}{
	{"0.60 ct to 0.49 ct and then Russia", func(w *lateWorld) {
		stone := w.bought(minedStone(60*point, "BW"))
		w.revise(w.buyer, stone, minedStone(49*point, "BW"))
		w.wantVerdict(w.summarize(w.now(stone)), russianHalfCarat, screen.Clear)
		w.revise(w.buyer, stone, minedStone(49*point, "RU"))
		w.wantVerdict(w.summarize(w.now(stone)), russianHalfCarat, screen.Flagged)
		g := w.Graph()
		w.equal("verdict on the entries", screenerOf(russianHalfCarat).Item(g, g.Item(stone), 0).Verdict, screen.Flagged)
	}},
	{"0.60 ct to 0.49 ct and then a late answer of Russia", func(w *lateWorld) {
		stone := w.bought(pt.Diamond(natural, pt.Unknown(60*point)))
		w.revise(w.buyer, stone, pt.Diamond(natural, pt.Unknown(49*point)))
		w.answer(w.seller, stone, "RU")
		w.revise(w.buyer, stone, minedStone(49*point, "CA"))
		w.equal("verdict", screenerOf(russianHalfCarat).Summary(stone, w.today(stone), w.Now, 0).Verdict, screen.Flagged)
	}},
	{"rough to polished across a border", func(w *lateWorld) {
		lots := []ledger.ItemID{w.parcel("BW"), w.parcel("BW")}
		merged := w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_MERGE, lots, pt.RoughOutput(100*pt.Carat)))[0]
		polished := pt.Rough(pt.Mined(100*pt.Carat, "BW"))
		polished.Stage = custodyv1.Stage_STAGE_POLISHED
		w.revise(w.seller, merged, polished)
		w.Do(w.seller, &custodyv1.BorderCross{Item: w.Ref(merged), From: "BE", To: "US"})
		w.revise(w.seller, merged, pt.Rough(pt.Mined(100*pt.Carat, "BW")))
		atBorder := w.today(merged).Concerns.Adverse().Filter(func(c summary.Concern) bool { return c.Ground == summary.AtBorder })
		w.equal("warnings of the crossing", len(atBorder), 2)
	}},
	{"grown to unknown to natural", func(w *lateWorld) {
		ring := w.Make(w.seller, pt.Piece(pt.DiamondLine(pt.Carat, grown)))[0]
		w.revise(w.seller, ring, pt.Piece(pt.DiamondLine(pt.Carat, 0)))
		w.Pass(ring, w.seller, w.buyer, sale)
		w.revise(w.buyer, ring, pt.Piece(pt.DiamondLine(pt.Carat, natural)))
		s := w.today(ring)
		w.want(s, "warning upgraded", "note amended", "note amended")
		w.equal("earlier nature", s.Concerns[0].Changes[0].Was, "lab-grown")
	}},
	{"grown to unknown, and natural is filled in", func(w *lateWorld) {
		ring := w.bought(pt.Piece(pt.DiamondLine(pt.Carat, grown)))
		w.revise(w.buyer, ring, pt.Piece(pt.DiamondLine(pt.Carat, 0)))
		w.Do(w.buyer, &custodyv1.Specify{Item: w.Ref(ring), Lines: []*custodyv1.LineDetails{{Line: 1, Nature: natural}}})
		w.want(w.today(ring), "warning upgraded", "note amended")
	}},
	{"another line's nature fills nothing in", func(w *lateWorld) {
		ring := w.bought(pt.Piece(pt.DiamondLine(pt.Carat, grown), pt.DiamondLine(pt.Carat, natural)))
		w.revise(w.buyer, ring, pt.Piece(pt.DiamondLine(pt.Carat, 0), pt.MinedLine(pt.Carat, "BW")))
		w.revise(w.buyer, ring, pt.Piece(pt.MinedLine(pt.Carat, "BW")), 1)
		w.want(w.today(ring), "note amended", "note amended")
	}},
	{"a dropped line with a recall", func(w *lateWorld) {
		recalled := pt.MinedLine(pt.Carat, "RU")
		recalled.Origin[0].Producer = "Dropped Mining"
		ring := w.bought(pt.Piece(recalled, pt.MinedLine(2*pt.Carat, "BW"), pt.GoldLine(pt.Gram)))
		w.revise(w.buyer, ring, pt.Piece(pt.MinedLine(2*pt.Carat, "BW"), pt.GoldLine(pt.Gram)), 1)
		w.Recall(&custodyv1.Recall{Producer: "Dropped Mining"})
		s := w.today(ring)
		w.want(s, "stop recalled", "note amended")
		w.equal("changes", s.Concerns[1].Changes, summary.Changes{{Of: "diamond", Field: summary.FieldMaterial, Was: "diamond"}})
		stone := w.Make(w.buyer, w.Removal(ring, 1, true))[0]
		w.want(w.today(stone), "stop recalled", "note amended")
	}},
	{"the last line is dropped, and only a set stone remains", func(w *lateWorld) {
		recalled := pt.MinedLine(pt.Carat, "RU")
		recalled.Origin[0].Producer = "Last Mining"
		ring := w.Make(w.seller, pt.Piece(recalled))[0]
		w.rework([]ledger.ItemID{ring, w.stone(w.seller, "CA", "")})
		w.Recall(&custodyv1.Recall{Producer: "Last Mining"})
		w.revise(w.seller, ring, pt.Piece(), 1)
		w.revise(w.seller, ring, pt.Piece())
		w.equal("rank", w.today(ring).Concerns.Rank(), summary.Stop)
		w.wantVerdict(w.summarize(w.now(ring)), russianHalfCarat, screen.Flagged)
	}},
	{"a buyer warns no other goods of the lot", func(w *lateWorld) {
		lot, part := w.sold("BW")
		_, sibling := w.sellPart(lot, w.shop, 10*pt.Carat)
		w.Pass(lot, w.seller, w.rival, sale)
		before := w.today(sibling)
		w.revise(w.buyer, part, pt.Rough(pt.Mined(10*pt.Carat, "RU")))
		w.revise(w.rival, lot, pt.Piece(pt.MinedLine(pt.Carat, "RU")))
		w.equal("sibling", w.today(sibling), before)
		w.want(w.today(part), "warning origin-corrected", "note amended")
	}},
	{"the registrant warns them until they adopt the change", func(w *lateWorld) {
		lot, part := w.sold("BW")
		before := w.today(part)
		w.revise(w.seller, lot, pt.Rough(pt.Mined(40*pt.Carat, "RU")))
		w.want(w.today(part), "warning lot-amended")
		w.Do(w.seller, w.Undo(lot))
		w.equal("sibling after an undo", withoutScreening(w.today(part)), withoutScreening(before))
		w.revise(w.seller, lot, pt.Rough(pt.Mined(40*pt.Carat, "RU")))
		w.revise(w.buyer, part, pt.Rough(pt.Unknown(10*pt.Carat)))
		w.want(w.today(part), "warning lot-amended", "note amended")
		w.revise(w.buyer, part, pt.Rough(pt.Mined(10*pt.Carat, "RU")))
		w.want(w.today(part), "warning origin-corrected", "note amended", "note amended")
	}},
	{"a seller's revision reaches only later trade-ins", func(w *lateWorld) {
		sold := w.stone(w.seller, "BW", "")
		w.Do(w.seller, w.Sale(sold, "US"))
		early := w.stone(w.shop, "CA", "", sold)
		before := w.today(early)
		goods := minedStone(2*pt.Carat, "RU")
		goods.Origin[0].Producer = "Spite Mining"
		w.revise(w.seller, sold, goods)
		w.Recall(&custodyv1.Recall{Producer: "Spite Mining"})
		w.equal("earlier trade-in", w.today(early), before)
		w.want(w.today(w.stone(w.rival, "CA", "", sold)), "stop recalled")
		w.Do(w.lab, pt.Screening(sold, "S1", 1))
		w.want(w.today(early), "warning nature-found")
	}},
	{"a trade-in cannot drop what a revision has disclosed", func(w *lateWorld) {
		sold := w.stone(w.seller, "BW", "")
		w.Do(w.seller, w.Sale(sold, "US"))
		w.revise(w.seller, sold, grownStone(2*pt.Carat))
		w.want(w.today(w.stone(w.shop, "BW", "", sold)), "warning downgraded")
	}},
	{"a printed link shows the seller's revision", func(w *lateWorld) {
		stone := w.bought(minedStone(pt.Carat, "BW"))
		ring := w.set(w.buyer, stone, pt.GoldLine(4*pt.Gram))
		w.Do(w.buyer, w.Sale(ring, "US"))
		printed := w.now(ring)
		w.revise(w.buyer, ring, pt.Piece(goldLine(4*pt.Gram, 5850)))
		w.revise(w.buyer, stone, grownStone(90*point))
		link, today := w.latest(printed), w.today(ring)
		w.want(today, "warning downgraded", "note amended", "note amended")
		w.equal("concerns", link.Concerns, today.Concerns)
		w.equal("weight", link.Matter.Mass, 4*pt.Gram+90*point)
		w.equal("gold", link.Parts[0].Matter, today.Parts[0].Matter)
		w.equal("month", today.Concerns[1].RevisedMonth(), summary.MonthOf(w.Now))
		w.equal("day", today.Concerns[1].At, 0)
	}},
	{"earlier owners and holders learn nothing", func(w *lateWorld) {
		stone := w.stone(w.seller, "BW", "")
		ring := w.set(w.seller, stone, pt.GoldLine(5*pt.Gram))
		subjects := []signed.Subject{w.now(ring)}
		w.Pass(ring, w.seller, w.buyer, sale)
		subjects = append(subjects, w.now(ring), signed.Subject{Item: stone, CutOff: w.now(ring).CutOff})
		w.Pass(ring, w.buyer, w.rival, custodyv1.Mode_MODE_MEMO)
		w.Pass(ring, w.rival, w.buyer, custodyv1.Mode_MODE_RETURN)
		subjects = append(subjects, w.now(ring))
		views := func() (list []*summary.Summary) {
			for _, subject := range subjects {
				list = append(list, w.latest(subject))
			}
			return list
		}
		before := views()
		w.revise(w.buyer, ring, pt.Piece(goldLine(5*pt.Gram, 5850)))
		w.revise(w.buyer, stone, minedStone(pt.Carat, "CA"))
		w.equal("after restatements", views(), before)
		w.Do(w.buyer, w.Undo(stone))
		w.equal("after an undo", views(), before)
	}},
	{"later news does not quote a later owner's record", func(w *lateWorld) {
		stone := w.bought(minedStone(pt.Carat, "BW"))
		w.Pass(stone, w.buyer, w.seller, sale)
		returned := w.now(stone)
		w.revise(w.seller, stone, minedStone(pt.Carat, "LS"))
		w.correct(w.seller, stone, &custodyv1.Correct{Origin: []*custodyv1.OriginCorrection{{Component: 1, Countries: []string{"CA", "LS"}}}})
		want := summary.Changes{{Of: "diamond", Field: summary.FieldCountries, Was: "BW", Now: "BW CA"}}
		w.equal("changes", w.latest(returned).Concerns[0].Changes, want)
	}},
	{"a sizing that is taken back costs a note", func(w *lateWorld) {
		sized := func() ledger.ItemID {
			ring := w.Make(w.seller, pt.Piece(goldLine(8*pt.Gram, 5850)))[0]
			sizing := w.Change(custodyv1.Process_PROCESS_REWORK, []ledger.ItemID{ring})
			sizing.LineLoss = &custodyv1.LineLoss{BillLine: 1, Micrograms: 300_000}
			w.Do(w.seller, sizing)
			return ring
		}
		restate := func(ring ledger.ItemID, micrograms uint64, fineness uint32) *summary.Summary {
			w.revise(w.seller, ring, pt.Piece(goldLine(micrograms, fineness)))
			return w.today(ring)
		}
		w.want(restate(sized(), 8*pt.Gram, 5850), "note upgraded", "note amended")
		w.want(restate(sized(), 9*pt.Gram, 5850), "warning upgraded", "note amended")
		w.want(restate(sized(), 8*pt.Gram, 7500), "warning upgraded", "note amended")
		traded := sized()
		w.Pass(traded, w.seller, w.buyer, sale)
		w.Pass(traded, w.buyer, w.seller, sale)
		w.want(restate(traded, 8*pt.Gram, 5850), "warning upgraded", "note amended")
	}},
	{"a karat below the lot's corrected one ends the warning", func(w *lateWorld) {
		sold, kept := w.rings(goldLine(8*pt.Gram, 7500))
		w.revise(w.seller, kept, pt.Piece(goldLine(4*pt.Gram, 5850)))
		w.revise(w.buyer, sold, pt.Piece(goldLine(4*pt.Gram, 6670)))
		w.want(w.today(sold), "warning lot-amended", "note amended")
		w.revise(w.buyer, sold, pt.Piece(goldLine(4*pt.Gram, 4170)))
		w.want(w.today(sold), "note amended", "note amended")
	}},
	{"the lot's warning has the latest karat of each line", func(w *lateWorld) {
		ring := func(first, second uint32) *custodyv1.ItemRegister {
			return pt.Piece(goldLine(4*pt.Gram, first), goldLine(pt.Gram, second))
		}
		sold, kept := w.rings(goldLine(8*pt.Gram, 7500), goldLine(2*pt.Gram, 9160))
		w.revise(w.seller, kept, ring(4170, 4170))
		w.revise(w.seller, kept, ring(5850, 9160))
		w.Pass(kept, w.seller, w.rival, sale)
		w.revise(w.rival, kept, ring(3750, 9160))
		s := w.today(sold)
		w.want(s, "warning lot-amended")
		w.equal("changes", s.Concerns[0].Changes, summary.Changes{{Of: "gold", Field: summary.FieldFineness, Was: "7500", Now: "5850"}})
		w.revise(w.buyer, sold, ring(5850, 9160))
		w.want(w.today(sold), "note amended")
	}},
	{"a second restatement of the lot washes nothing", func(w *lateWorld) {
		lot, part := w.sold("BW")
		w.revise(w.seller, lot, pt.Rough(pt.Mined(40*pt.Carat, "RU")))
		w.revise(w.seller, lot, pt.Rough(pt.Mined(40*pt.Carat, "CA")))
		w.equal("country", w.today(part).Concerns[0].Changes[0].Now, "CA")
		w.revise(w.buyer, part, pt.Rough(pt.Mined(10*pt.Carat, "CA")))
		w.want(w.today(part), "warning origin-corrected", "note amended")
		w.equal("screened", screened(w.today(part)).Countries, []string{"BW", "CA", "RU"})

		sold, kept := w.rings(pt.DiamondLine(2*pt.Carat, natural))
		w.revise(w.seller, kept, pt.Piece(pt.DiamondLine(pt.Carat, grown)))
		w.revise(w.seller, kept, pt.Piece(pt.DiamondLine(pt.Carat, natural)))
		w.want(w.today(sold), "warning lot-amended")
		w.equal("changes", w.today(sold).Concerns[0].Changes, summary.Changes{
			{Of: "diamond", Field: summary.FieldNature, Was: "natural", Now: "lab-grown"},
			{Of: "diamond", Field: summary.FieldNature, Was: "lab-grown", Now: "natural", Upgrade: true},
		})
	}},
	{"findings of grown end while the record has them", func(w *lateWorld) {
		stone := w.bought(minedStone(pt.Carat, "BW"))
		answer := w.Declaration(stone, 0)
		answer.OriginKind = custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN
		w.Do(w.seller, answer)
		w.Do(w.lab, pt.Screening(stone, "S2", 1))
		earlier := w.now(stone)
		doubts := func(s *summary.Summary) []bool {
			return []bool{s.Concerns.Has(summary.OriginFound), s.Concerns.Has(summary.NatureFound), s.Parts[0].Origins[0].Disputed}
		}
		w.revise(w.buyer, stone, grownStone(pt.Carat))
		w.want(w.today(stone), "warning downgraded", "note amended")
		w.equal("adopted", doubts(w.today(stone)), []bool{false, false, false})
		w.equal("earlier view", doubts(w.latest(earlier)), []bool{true, true, true})
		w.Do(w.buyer, w.Sale(stone, "US"))
		w.equal("trade-in as natural", w.today(w.stone(w.shop, "CA", "", stone)).Concerns.Has(summary.NatureFound), true)
		w.revise(w.buyer, stone, minedStone(pt.Carat, "BW"))
		w.equal("natural again", doubts(w.today(stone)), []bool{true, true, true})
	}},
	{"a finding of a country ends only with that country", func(w *lateWorld) {
		stone := w.bought(minedStone(pt.Carat, "BW"))
		w.answer(w.seller, stone, "RU")
		w.revise(w.buyer, stone, pt.Diamond(natural, pt.Unknown(pt.Carat)))
		w.want(w.today(stone), "warning origin-found", "note amended")
		w.revise(w.buyer, stone, minedStone(pt.Carat, "RU"))
		s := w.today(stone)
		w.want(s, "warning origin-corrected", "note amended", "note amended")
		w.equal("disputed", s.Parts[0].Origins[0].Disputed, false)
		w.equal("verdict", screenerOf(russianHalfCarat).Summary(stone, s, w.Now, 0).Verdict, screen.Flagged)
	}},
	{"mined in China does not adopt grown in China", func(w *lateWorld) {
		stone := w.bought(minedStone(pt.Carat, "BW"))
		answer := w.Declaration(stone, 0, "CN")
		answer.OriginKind = custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN
		w.Do(w.seller, answer)
		w.revise(w.buyer, stone, minedStone(pt.Carat, "CN"))
		w.equal("as mined", w.today(stone).Concerns.Has(summary.OriginFound), true)
		w.revise(w.buyer, stone, grownStone(pt.Carat))
		w.equal("as grown", w.today(stone).Concerns.Has(summary.OriginFound), false)
	}},
	{"an undo restores all but screening", func(w *lateWorld) {
		w.stone(w.rival, "CA", "7770002")
		stone := w.bought(withReport(minedStone(pt.Carat, "BW"), "7770001"))
		w.report(w.buyer, stone, "7770001")
		w.Do(w.buyer, w.ProducerRecord(stone, 0, "BW"))
		w.locate(w.buyer, stone, "BE")
		ring := w.set(w.buyer, stone, pt.GoldLine(4*pt.Gram))
		before := w.today(ring)
		typo := withReport(minedStone(10*pt.Carat, "RU"), "7770002")
		typo.ExportedFrom = "AE"
		w.revise(w.buyer, stone, typo)
		w.want(w.today(ring), "warning document-reused", "warning origin-corrected", "warning upgraded", "note amended")
		between := w.now(ring)
		w.Do(w.buyer, w.Undo(stone))
		after := w.today(ring)
		w.equal("summary", withoutScreening(after), withoutScreening(before))
		w.equal("link from in between", w.latest(between), after)
		w.equal("place", after.Parts[1].Screening.ExportedFrom, summary.Place{Countries: []string{"AE"}})
		w.wantVerdict(w.summarize(w.now(ring)), russianHalfCarat, screen.Flagged)
	}},
	{"an undo ends the tie that a mistyped number made", func(w *lateWorld) {
		voided := w.stone(w.seller, "RU", "7770006")
		w.Do(w.seller, &custodyv1.ItemVoid{Item: w.Ref(voided), Reason: 1})
		stone := w.stone(w.seller, "BW", "")
		w.revise(w.seller, stone, withReport(minedStone(2*pt.Carat, "BW"), "7770006"))
		w.equal("countries with the number", screened(w.today(stone)).Countries, []string{"BW", "RU"})
		w.Do(w.seller, w.Undo(stone))
		w.equal("countries after the undo", screened(w.today(stone)).Countries, []string{"BW"})
	}},
	{"a lower weight keeps only the origin, and a higher one nothing", func(w *lateWorld) {
		goods := minedStone(pt.Carat, "BW")
		goods.Acquisition = custodyv1.Acquisition_ACQUISITION_PRODUCED
		stone := w.bought(goods)
		w.Do(w.buyer, w.ProducerRecord(stone, 0, "BW"))
		w.report(w.buyer, stone, "7770003")
		evidence := func() []any {
			p := w.today(stone).Parts[0]
			return []any{p.Origins[0].Level, len(p.Documents), len(p.Numbers), p.Chains[0].Gap}
		}
		w.revise(w.buyer, stone, minedStone(90*point, "BW"))
		w.equal("lighter", evidence(), []any{custodyv1.Evidence_EVIDENCE_DOCUMENTED, 1, 0, false})
		w.revise(w.buyer, stone, minedStone(91*point, "BW"))
		w.equal("heavier", evidence(), []any{custodyv1.Evidence_EVIDENCE_STATED, 0, 0, true})
	}},
	{"a late answer follows its line, and only warns an amended one", func(w *lateWorld) {
		ring := w.bought(pt.Piece(pt.DiamondLine(point, natural), pt.GoldLine(4*pt.Gram), pt.DiamondLine(pt.Carat, natural)))
		w.revise(w.buyer, ring, pt.Piece(goldLine(4*pt.Gram, 5850), pt.DiamondLine(2*pt.Carat, natural), pt.GoldLine(pt.Gram)), 1)
		w.Do(w.seller, w.Declaration(ring, 2, "PE"))
		w.Do(w.seller, w.Declaration(ring, 3, "RU"))
		parts := w.today(ring).Parts
		w.equal("gold", parts[0].Origins[0].Countries, "PE")
		w.equal("stone is unknown", parts[1].Origins[0].Unknown(), true)
		w.equal("late countries of the stone", parts[1].LateCountries(), []string{"RU"})
	}},
	{"a seller answers for the lines as it revised them", func(w *lateWorld) {
		ring := w.Make(w.seller, pt.Piece(pt.DiamondLine(point, natural), pt.GoldLine(4*pt.Gram)))[0]
		w.Do(w.seller, w.Sale(ring, "US"))
		w.revise(w.seller, ring, pt.Piece(pt.GoldLine(5*pt.Gram)), 1)
		w.Do(w.seller, w.Declaration(ring, 1, "PE"))
		w.equal("gold", w.today(ring).Parts[0].Origins[0].Countries, "PE")
	}},
	{"news of a lot follows dropped lines", func(w *lateWorld) {
		sold, kept := w.rings(pt.DiamondLine(2*point, natural), pt.DiamondLine(2*pt.Carat, natural))
		w.revise(w.seller, kept, pt.Piece(pt.DiamondLine(pt.Carat, natural)), 1)
		w.Do(w.seller, w.Declaration(kept, 1, "RU"))
		parts := w.today(sold).Parts
		w.equal("late countries", [][]string{parts[0].LateCountries(), parts[1].LateCountries()}, [][]string{nil, {"RU"}})
	}},
	{"a typo in untouched stock costs a note", func(w *lateWorld) {
		half := w.halve(w.parcel("RU"))[0]
		w.revise(w.seller, half, minedStone(30*pt.Carat, "BW"))
		s := w.today(half)
		w.want(s, "note amended")
		w.equal("gap", s.Parts[0].Chains[0].Gap, false)
		w.equal("also named", s.Parts[0].Origins[0].AlsoNamed(), provenance.Mentions{})

		lent := w.stone(w.seller, "BW", "")
		w.Pass(lent, w.seller, w.buyer, custodyv1.Mode_MODE_MEMO)
		w.revise(w.seller, lent, grownStone(3*pt.Carat))
		w.want(w.today(lent), "note amended")
	}},
	{"grades and treatments cost what a correction and a downgrade do", func(w *lateWorld) {
		goods := minedStone(pt.Carat, "BW")
		goods.Description = &custodyv1.Description{Colour: "K"}
		stone := w.Make(w.seller, goods)[0]
		w.report(w.seller, stone, "7770004")
		goods.Description.Colour = "D"
		w.revise(w.seller, stone, goods)
		goods.Treatments = &custodyv1.Treatments{List: 2020, Codes: []string{"F"}}
		w.revise(w.seller, stone, goods)
		s := w.today(stone)
		w.want(s, "warning downgraded", "note upgraded", "note amended", "note amended")
		w.equal("documents", len(s.Parts[0].Documents), 1)
		w.equal("regraded", s.Parts[0].Grading.Regraded, true)
	}},
	{"a buyer learns no size or number of the lot", func(w *lateWorld) {
		parcel := func(micrograms uint64, count uint32) *custodyv1.ItemRegister {
			goods := minedStone(micrograms, "BW")
			goods.Form, goods.Count = custodyv1.Form_FORM_COUNTED_PARCEL, count
			return goods
		}
		lot := w.Make(w.rival, withReport(minedStone(7_654_000, "BW"), "7770005"))[0]
		w.Pass(lot, w.rival, w.seller, sale)
		w.revise(w.seller, lot, parcel(9_876_000, 137))
		w.revise(w.seller, lot, parcel(9_988_000, 131))
		w.Offer(lot, w.seller, w.buyer, sale, &custodyv1.Portion{Micrograms: pt.Carat, Count: 2}, false)
		offered := w.now(lot)
		offered.Portion = true
		numbers := strings.FieldsFunc(text(w.latest(offered)), func(r rune) bool { return r < '0' || r > '9' })
		for _, secret := range []int{7770005, 7_654_000, 9_876_000, 9_988_000, 137, 131, 9_876_000 / 137, 9_876_000/137 + 1, 9_988_000 / 131} {
			w.equal(fmt.Sprint("the summary has ", secret), slices.Contains(numbers, fmt.Sprint(secret)), false)
		}
	}},
}

func TestRevisions(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, c := range revisionCases {
		t.Run(c.name, func(t *testing.T) { c.play(newRevisionWorld(t)) })
	}
}

// crowdedPiece returns a ring with a mount and so many stones, whose origins were all replaced many times.
func (w *lateWorld) crowdedPiece(stones int, isPlain bool) ledger.ItemID {
	countries := ledger.Countries()
	piece := func(round int) *custodyv1.ItemRegister {
		goods := pt.Piece(pt.GoldLine(pt.Gram))
		for line := range stones {
			choices := []*custodyv1.BillLine{pt.MinedLine(pt.Carat, countries[(line+round)%40]), pt.DiamondLine(pt.Carat, 0)}
			goods.Bill = append(goods.Bill, choices[round%2])
		}
		return goods
	}
	ring := w.Make(w.seller, piece(0))[0]
	w.answer(w.seller, ring, "BW")
	for round := range ledger.RevisionsMax {
		body := w.Revision(ring, piece(round+1))
		if isPlain {
			body.Revision = nil
		}
		w.Do(w.seller, body)
	}
	return ring
}

func TestAllocationsGrowLinearlyWithRevisedLines(t *testing.T) {
	suitetest.NeedLong(t)
	allocations := func(stones int) float64 {
		w := newRevisionWorld(t)
		ring := w.crowdedPiece(stones, false)
		return testing.AllocsPerRun(1, func() { summary.Disclose(w.Graph().Item(ring)) })
	}
	if few, many := allocations(32), allocations(128); many > 6*few {
		t.Errorf("%.0f allocations for 32 lines, and %.0f for four times as many", few, many)
	}
}

func BenchmarkCrowdedAmendments(b *testing.B) {
	for _, kind := range []string{"plain", "revisions"} {
		for _, stones := range []int{48, ledger.BillLinesMax - 1} {
			b.Run(fmt.Sprint(kind, "/", stones), func(b *testing.B) {
				w := newRevisionWorld(b)
				ring := w.crowdedPiece(stones, kind == "plain")
				for b.Loop() {
					summary.Disclose(w.Graph().Item(ring))
				}
			})
		}
	}
}
