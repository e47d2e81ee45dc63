package advisories

import (
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	natural     = custodyv1.Nature_NATURE_NATURAL
	ownRecall   = "own recalled origin"
	ownForgery  = "own withdrawn forged"
	ownContrary = "own contrary_finding origin"
)

// ring has gold on line 1, then a diamond from each country.
func ring(countries ...string) *custodyv1.ItemRegister {
	body := pt.Piece(pt.GoldLine(0))
	for _, country := range countries {
		body.Bill = append(body.Bill, pt.DiamondLine(pt.Carat, natural, pt.Mined(pt.Carat, country)))
	}
	return body
}

func (w *trade) amend(item ledger.ItemID, goods *custodyv1.ItemRegister) {
	goods.Acquisition = 0
	w.Do(w.honest, &custodyv1.Amend{Item: w.Ref(item), Goods: goods})
}

func (w *trade) takeOff(piece ledger.ItemID, line uint32) ledger.ItemID {
	body := w.Change(custodyv1.Process_PROCESS_REWORK, []ledger.ItemID{piece}, pt.PolishedOutput(pt.Carat))
	body.Outputs[0].BillLine = line
	body.LineRemoval = &custodyv1.LineRemoval{BillLine: line}
	return w.Make(w.honest, body)[0]
}

func TestAdvisoriesFollowTheirLine(t *testing.T) {
	w := newTrade(pt.NewVersion4(t))
	piece := w.Make(w.honest, ring("BW", "CA", "NA", "ZA"))[0]
	onCanadian := w.Do(w.honest, w.Declaration(piece, 3, "CA"))
	first := w.takeOff(piece, 2)
	w.Do(w.honest, w.Declaration(piece, 3, "RU")) // the Namibian stone
	w.withdraw(w.honest, piece, onCanadian)
	w.expect(first)
	w.expect(piece, ownForgery, ownContrary)
	w.expect(w.takeOff(piece, 2), ownForgery)
	w.expect(piece, ownContrary, "related withdrawn forged")
	w.expect(w.takeOff(piece, 3))
	w.expect(w.takeOff(piece, 2), ownContrary)
}

func TestAmendedLinesInheritAdvisories(t *testing.T) {
	described := ring("BW", "CA", "NA")
	for _, line := range described.Bill[1:3] {
		line.Description = &custodyv1.Description{Shape: "round"}
	}
	for name, c := range map[string]struct {
		goods *custodyv1.ItemRegister
		want  []bool // for each stone
	}{
		"kept":      {ring("ZA", "CA", "NA"), []bool{false, true, false}},
		"changed":   {ring("BW", "ZA", "NA"), []bool{false, true, false}},
		"swapped":   {ring("CA", "BW", "NA"), []bool{true, true, false}},
		"described": {described, []bool{true, true, false}},
		"dropped":   {ring("BW"), []bool{true}},
		"loose":     {pt.Diamond(natural, pt.Mined(pt.Carat, "BW")), nil},
	} {
		t.Run(name, func(t *testing.T) {
			w := newTrade(pt.NewVersion4(t))
			piece := w.Make(w.honest, ring("BW", "CA", "NA"))[0]
			w.withdraw(w.honest, piece, w.Do(w.honest, w.Declaration(piece, 3, "CA")))
			w.amend(piece, c.goods)
			w.expect(piece, ownForgery)
			for _, inherits := range c.want {
				if stone := w.takeOff(piece, 2); inherits {
					w.expect(stone, ownForgery)
				} else {
					w.expect(stone)
				}
			}
		})
	}
}

func TestAmendedAndPastNamesAreRecalled(t *testing.T) {
	for _, name := range []string{"Old Mining", "New Mining", "Past Mining", "Past Refining"} {
		w := newTrade(pt.NewVersion4(t))
		record := func() ledger.ItemID {
			goods := pt.Diamond(natural, pt.Mined(pt.Carat, "BW"))
			goods.Origin[0].Producer = "Old Mining"
			stone := w.Make(w.honest, goods)[0]
			goods.Origin[0].Producer = "New Mining"
			w.amend(stone, goods)
			answer := w.Declaration(stone, 0, "BW")
			answer.Past = &custodyv1.Past{StatedProducers: []string{"Past Mining"}, StatedRefiners: []string{"Past Refining"}}
			w.Do(w.honest, answer)
			return stone
		}
		earlier := record()
		w.Recall(&custodyv1.Recall{Producer: name})
		w.expect(earlier, ownRecall)
		w.expect(record(), ownRecall)
		w.view(func(v *View) {
			if reached, err := v.Trace(FromProducer(name), func(ledger.ItemID) uint64 { return ledger.NoLink }); len(reached) != 2 {
				t.Errorf("%s: %v, %v", name, reached, err)
			}
		})
	}
}

func TestAnAmendmentClaimsNumbersAndEndsNoClaim(t *testing.T) {
	w := newTrade(pt.NewVersion4(t))
	w.stone(w.other, "BW", reportNumber)
	piece, stone := ring("BW"), pt.Diamond(natural, pt.Mined(pt.Carat, "BW"))
	piece.OutsideIds = []*custodyv1.OutsideId{{Kind: reportNumber, Issuer: "GIA", Number: number}}
	stone.OutsideIds = piece.OutsideIds
	for _, item := range []ledger.ItemID{w.stone(w.honest, "BW"), w.Make(w.honest, piece)[0]} {
		w.expect(item)
		w.amend(item, stone)
		w.expect(item, "own reused number")
		w.amend(item, ring("BW"))
		w.expect(item, "own reused number")
	}
}

func TestVersion4RemovesNoAdvisory(t *testing.T) {
	checked := 0
	for seed := range uint64(3) {
		mix := play.Version4
		mix.Papers, mix.Issuers = 30, 15
		cast, _ := ledgertest.New(t, 2, ledgertest.OnVersion4).Cast(seed)
		w := play.New(cast, play.Options{Seed: seed, Mix: mix, StepMs: 1000})
		revised := map[uint64]*ledger.Event{}
		for range 700 {
			if step := w.Next(); step.Got == nil && len(step.Submission) == 1 && step.Submission[0].RulesVersion() == 4 {
				index, _ := w.Ledger.EventIndex(step.Submission[0].ID)
				revised[index] = step.Submission[0].Event
			}
		}
		h := history{w.Ledger.Genesis, w.Ledger.ID, w.Ledger.Entries}
		h.read(t, h.open(t, ""), h.log.Size(), func(v *View) {
			for index, event := range revised {
				_, removal := event.Body.(*custodyv1.Transform)
				for _, ref := range event.Items[:min(len(event.Items), 1)] {
					before, _ := newView(t.Context(), unflagged{v.table}, index, nil).Advisories(ref.Item, index-1)
					after, _ := newView(t.Context(), v.table, index+1, nil).Advisories(ref.Item, index)
					for _, a := range before {
						checked++
						if !slices.ContainsFunc(after, func(b advisory.Advisory) bool { return a == b || removal && a.Kind == b.Kind }) {
							t.Errorf("seed %d, entry %d: %v became %v", seed, index, before, after)
						}
					}
				}
			}
		})
	}
	if checked == 0 {
		t.Error("no goods with advisories were revised")
	}
}
