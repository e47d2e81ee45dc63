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
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The report numbers are made up.
const (
	trueNumber  = "2300000017"
	otherNumber = "2300000071"
)

func reportIDs(numbers ...string) (ids []*custodyv1.OutsideId) {
	for _, number := range numbers {
		ids = append(ids, &custodyv1.OutsideId{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: "GIA", Number: number})
	}
	return ids
}

// numbered returns a Canadian diamond of some points, with report numbers.
func numbered(points uint64, numbers ...string) *custodyv1.ItemRegister {
	goods := minedStone(points*point, "CA")
	goods.OutsideIds = reportIDs(numbers...)
	return goods
}

// numberedRing returns a ring with the number trueNumber, and with a diamond of some points in its bill.
func numberedRing(points uint64) *custodyv1.ItemRegister {
	ring := pt.Piece(pt.GoldLine(3*pt.Gram), pt.MinedLine(points*point, "CA"))
	ring.OutsideIds = reportIDs(trueNumber)
	return ring
}

func (w *lateWorld) registerStone(by *pt.Party, points uint64) ledger.ItemID {
	return w.Make(by, numbered(points, trueNumber))[0]
}

// correctNumber gives goods a number that no other goods have.
func (w *lateWorld) correctNumber(by *pt.Party, id ledger.ItemID) {
	w.correct(by, id, &custodyv1.Correct{OutsideIds: reportIDs(fmt.Sprint(2400000000 + len(w.Entries())))})
}

// mistyped has the seller register a stone with trueNumber, and correct the number at once.
func (w *lateWorld) mistyped(points uint64) ledger.ItemID {
	id := w.registerStone(w.seller, points)
	w.correctNumber(w.seller, id)
	return id
}

func (w *lateWorld) reportStolen(by *pt.Party, id ledger.ItemID) {
	w.Do(by, &custodyv1.Incident{Item: w.Ref(id), Kind: custodyv1.IncidentKind_INCIDENT_KIND_STOLEN})
}

// inVersion returns a node's summary of some version, which must be that of the whole log.
func (w *lateWorld) inVersion(version uint8, subject signed.Subject) (body *summary.Summary) {
	w.Helper()
	w.read(func(s Source, _ *provenance.Graph) {
		s.Head.Version = version
		body = must(signed.Parse(must(s.Payloads(w.Context(), []signed.Subject{subject}))[0])).Body
		w.equal("the summary of the whole log", bodyOf(wholeGraph(s), subject), body)
	})
	return body
}

// onNumbers returns the concerns of a summary that come from claims, as in "warning document-reused number".
func onNumbers(s *summary.Summary) string {
	var found []string
	for _, c := range s.Concerns {
		if c.Code == summary.DocumentReused || c.Code == summary.StolenNumber {
			found = append(found, strings.TrimSpace(fmt.Sprint(c.Rank, " ", c.Code, " ", c.Ground, " ", c.Scope)))
		}
	}
	return strings.Join(found, ", ")
}

const (
	reused        = "warning document-reused number"
	droppedNote   = "note document-reused dropped"
	stolenStop    = "stop stolen-number"
	stolenAndUsed = stolenStop + ", " + reused
)

// droppedCases are the rules of SPEC.md, section 26.2. Each gives the concerns of one item in versions 3 and 4.
var droppedCases = []struct {
	name, before, want string
	play               func(w *lateWorld) ledger.ItemID
}{
	// Honest trade.
	{"a corrected number does not warn about a later stone", reused, "", func(w *lateWorld) ledger.ItemID {
		w.mistyped(70)
		return w.registerStone(w.rival, 100)
	}},
	{"the theft of the typist's stone does not stop a later stone", stolenAndUsed, "", func(w *lateWorld) ledger.ItemID {
		w.reportStolen(w.seller, w.mistyped(70))
		return w.registerStone(w.rival, 100)
	}},
	{"a voided stone has no number", reused, "", func(w *lateWorld) ledger.ItemID {
		w.void(w.seller, w.registerStone(w.seller, 70))
		return w.registerStone(w.rival, 100)
	}},
	{"the typist keeps a note", reused, droppedNote, func(w *lateWorld) ledger.ItemID {
		w.registerStone(w.rival, 100)
		return w.mistyped(70)
	}},
	{"the typist's buyer gets only the note", reused, droppedNote, func(w *lateWorld) ledger.ItemID {
		w.registerStone(w.rival, 100)
		id := w.mistyped(70)
		w.Pass(id, w.seller, w.buyer, sale)
		return id
	}},
	{"a buyer corrects its own typing error", reused, droppedNote, func(w *lateWorld) ledger.ItemID {
		w.registerStone(w.rival, 100)
		id := w.bought(numbered(70))
		w.revise(w.buyer, id, numbered(70, trueNumber))
		w.revise(w.buyer, id, numbered(70, otherNumber))
		return id
	}},
	{"a later theft of the true stone does not stop the typist", stolenAndUsed, droppedNote, func(w *lateWorld) ledger.ItemID {
		stone := w.registerStone(w.rival, 100)
		id := w.mistyped(70)
		w.reportStolen(w.rival, stone)
		return id
	}},
	{"the laboratory's report on the true stone leaves a note", reused, droppedNote, func(w *lateWorld) ledger.ItemID {
		id := w.mistyped(70)
		w.Accredit(w.lab, "GIA", custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT)
		report := w.gradingReport(w.registerStone(w.rival, 100), "", trueNumber)
		report.Own = true
		w.Do(w.lab, report)
		return id
	}},
	{"a mistyped report is withdrawn too", reused, "", func(w *lateWorld) ledger.ItemID {
		id := w.registerStone(w.seller, 70)
		w.withdraw(id, w.report(w.seller, id, trueNumber))
		w.correctNumber(w.seller, id)
		return w.registerStone(w.rival, 100)
	}},
	{"a stranger's copy gives no number back", reused, "", func(w *lateWorld) ledger.ItemID {
		w.report(w.shop, w.mistyped(70), trueNumber)
		return w.registerStone(w.rival, 100)
	}},
	{"the theft of the typist's ring does not stop a later stone", stolenStop, "", func(w *lateWorld) ledger.ItemID {
		ring := w.Make(w.seller, numberedRing(70))[0]
		w.correctNumber(w.seller, ring)
		w.reportStolen(w.seller, ring)
		return w.registerStone(w.rival, 100)
	}},
	{"weights that differ by 3 percent", reused, "", func(w *lateWorld) ledger.ItemID {
		w.mistyped(97)
		return w.registerStone(w.rival, 100)
	}},

	// Attempts to wash bad news.
	{"weights that differ by 2 percent", reused, reused, func(w *lateWorld) ledger.ItemID {
		w.mistyped(98)
		return w.registerStone(w.rival, 100)
	}},
	{"small stones that differ by one point", reused, reused, func(w *lateWorld) ledger.ItemID {
		w.mistyped(30)
		return w.registerStone(w.rival, 31)
	}},
	{"the stone of a ring is registered loose", stolenStop, stolenStop, func(w *lateWorld) ledger.ItemID {
		ring := w.Make(w.seller, numberedRing(100))[0]
		w.correctNumber(w.seller, ring)
		w.reportStolen(w.seller, ring)
		return w.registerStone(w.rival, 100)
	}},
	{"a friend amends its stone to the true weight", reused, reused, func(w *lateWorld) ledger.ItemID {
		w.mistyped(100)
		id := w.registerStone(w.rival, 103)
		w.Do(w.rival, w.Amendment(id, numbered(100, trueNumber)))
		return id
	}},
	{"the owner changes the weight before it drops the number", reused, reused, func(w *lateWorld) ledger.ItemID {
		id := w.registerStone(w.seller, 100)
		w.revise(w.seller, id, numbered(90, trueNumber))
		w.revise(w.seller, id, numbered(90))
		return w.registerStone(w.rival, 100)
	}},
	{"a copier drops the number and files the report", reused, reused, func(w *lateWorld) ledger.ItemID {
		w.registerStone(w.rival, 100)
		id := w.mistyped(120)
		w.report(w.seller, id, trueNumber)
		return id
	}},
	{"a copier undoes the restatement that dropped the number", reused, reused, func(w *lateWorld) ledger.ItemID {
		w.registerStone(w.rival, 100)
		id := w.registerStone(w.seller, 120)
		w.revise(w.seller, id, numbered(120))
		w.Do(w.seller, w.Undo(id))
		return id
	}},
	{"a copier keeps the number as an inscription", reused, reused, func(w *lateWorld) ledger.ItemID {
		w.registerStone(w.rival, 100)
		id, inscribed := w.registerStone(w.seller, 120), numbered(120, trueNumber)
		inscribed.OutsideIds[0].Kind = custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_INSCRIPTION
		w.revise(w.seller, id, inscribed)
		return id
	}},
	{"a recut stone takes the number back", reused, reused, func(w *lateWorld) ledger.ItemID {
		first, id := w.mistyped(104), w.registerStone(w.rival, 100)
		output := pt.PolishedOutput(100 * point)
		output.OutsideIds = reportIDs(trueNumber)
		cut := w.Change(custodyv1.Process_PROCESS_CUT, []ledger.ItemID{first}, output)
		cut.Balances = []*custodyv1.Balance{pt.Lost(custodyv1.Material_MATERIAL_DIAMOND, 4*point)}
		w.Do(w.seller, cut)
		return id
	}},
	{"the number is dropped after a sale", reused, reused, func(w *lateWorld) ledger.ItemID {
		w.registerStone(w.rival, 100)
		id := w.bought(numbered(120, trueNumber))
		w.revise(w.buyer, id, numbered(120))
		return id
	}},
	{"a voided release from before the claim hides no sale", reused, reused, func(w *lateWorld) ledger.ItemID {
		w.registerStone(w.rival, 100)
		id := w.Make(w.seller, numbered(120))[0]
		w.Do(w.seller, w.Sale(id, "US"))
		w.revise(w.seller, id, numbered(120, trueNumber))
		w.Do(w.seller, w.NeverLeft(id))
		w.Pass(id, w.seller, w.buyer, sale)
		w.revise(w.buyer, id, numbered(120))
		return id
	}},
	{"the report is withdrawn after a sale", reused, reused, func(w *lateWorld) ledger.ItemID {
		w.registerStone(w.rival, 100)
		id := w.mistyped(120)
		report := w.report(w.seller, id, trueNumber)
		w.Pass(id, w.seller, w.buyer, sale)
		w.withdraw(id, report)
		return id
	}},
	{"a stop stays after the number is dropped", stolenAndUsed, stolenStop + ", " + droppedNote, func(w *lateWorld) ledger.ItemID {
		w.reportStolen(w.rival, w.registerStone(w.rival, 100))
		return w.mistyped(90)
	}},
	{"an owner voids a Russian stone and registers it anew", reused, reused, func(w *lateWorld) ledger.ItemID {
		w.void(w.seller, w.stone(w.seller, "RU", trueNumber))
		return w.registerStone(w.seller, 190)
	}},
}

func TestDroppedNumbers(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, c := range droppedCases {
		t.Run(c.name, func(t *testing.T) {
			w := newRevisionWorld(t)
			subject := w.now(c.play(w))
			w.equal("version 3", onNumbers(w.inVersion(3, subject)), c.before)
			w.equal("version 4", onNumbers(w.inVersion(4, subject)), c.want)
		})
	}
}

func TestEarlyLinkKeepsTheWarningAboutItsNumber(t *testing.T) {
	t.Parallel()
	w := newRevisionWorld(t)
	w.registerStone(w.rival, 100)
	id := w.registerStone(w.seller, 120)
	early := w.now(id)
	w.revise(w.seller, id, numbered(120, otherNumber))
	w.equal("before the correction", onNumbers(w.inVersion(4, early)), reused)
	w.equal("after the correction", onNumbers(w.inVersion(4, w.now(id))), droppedNote)
}

func TestRecallPassesToARecordWithTheDroppedNumber(t *testing.T) {
	t.Parallel()
	w := newRevisionWorld(t)
	first, id := w.mistyped(100), w.registerStone(w.rival, 103)
	w.Recall(&custodyv1.Recall{Item: first[:]})
	w.want(w.inVersion(4, w.now(id)), "stop recalled")
}

// memoLie has the rival file a copy on a stone that it holds on memo.
func (w *lateWorld) memoLie(lie func(ledger.ItemID)) ledger.ItemID {
	id := w.Make(w.seller, minedStone(pt.Carat, "BW"))[0]
	w.Pass(id, w.seller, w.rival, custodyv1.Mode_MODE_MEMO)
	lie(id)
	return id
}

func (w *lateWorld) namingProducer(id ledger.ItemID) *custodyv1.Attest {
	d := w.Declaration(id, 0)
	d.Producer = "Example Mining"
	d.Claims[0].Claim = custodyv1.Claim_CLAIM_PRODUCER
	return d
}

// A dismissed lie must leave the same summary as if nobody had filed it.
func TestDismissedLieLeavesNoTrace(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	places := map[string]func(w *lateWorld, lie func(by *pt.Party, id ledger.ItemID)) ledger.ItemID{
		"memo": func(w *lateWorld, lie func(*pt.Party, ledger.ItemID)) ledger.ItemID {
			return w.memoLie(func(id ledger.ItemID) { lie(w.rival, id) })
		},
		"dismantled piece": func(w *lateWorld, lie func(*pt.Party, ledger.ItemID)) ledger.ItemID {
			ring, stone := w.soldFromRing()
			lie(w.seller, ring)
			return stone
		},
		"used-up lot": func(w *lateWorld, lie func(*pt.Party, ledger.ItemID)) ledger.ItemID {
			lot := w.parcel("BW")
			half := w.halve(lot)[0]
			w.Pass(half, w.seller, w.buyer, sale)
			lie(w.seller, lot)
			return half
		},
		"another part of the lot": func(w *lateWorld, lie func(*pt.Party, ledger.ItemID)) ledger.ItemID {
			lot, part := w.sold("BW")
			w.Pass(lot, w.seller, w.rival, custodyv1.Mode_MODE_MEMO)
			lie(w.rival, lot)
			return part
		},
	}
	lies := map[string]func(w *lateWorld, id ledger.ItemID) *custodyv1.Attest{
		"Russia":              func(w *lateWorld, id ledger.ItemID) *custodyv1.Attest { return w.Declaration(id, 0, "RU") },
		"a recalled producer": (*lateWorld).namingProducer,
		"a recalled file": func(w *lateWorld, id ledger.ItemID) *custodyv1.Attest {
			d := w.gradingReport(id, "GIA", otherNumber)
			d.DocumentSha256 = make([]byte, 32)
			d.DocumentSha256[0] = 1
			return d
		},
		"a stolen number": func(w *lateWorld, id ledger.ItemID) *custodyv1.Attest { return w.gradingReport(id, "GIA", trueNumber) },
		"a treatment":     (*lateWorld).treatmentReport,
		"a stolen past": func(w *lateWorld, id ledger.ItemID) *custodyv1.Attest {
			d := w.Declaration(id, 0)
			d.Past = &custodyv1.Past{Concerns: stolenPast.Concerns, StatedCountries: []string{"RU"}, StatedProducers: []string{"Example Mining"}}
			return d
		},
	}
	for place, play := range places {
		for name, lie := range lies {
			for _, isWithdrawn := range []bool{false, true} {
				t.Run(fmt.Sprint(place, "/", name, "/withdrawn ", isWithdrawn), func(t *testing.T) {
					summaryWith := func(isFiled bool) *summary.Summary {
						w := newRevisionWorld(t)
						w.Recall(&custodyv1.Recall{Producer: "Example Mining"})
						w.Recall(&custodyv1.Recall{DocumentSha256: append([]byte{1}, make([]byte, 31)...)})
						w.reportStolen(w.shop, w.registerStone(w.shop, 100))
						goods := play(w, func(by *pt.Party, id ledger.ItemID) {
							if !isFiled {
								return
							}
							document := w.Do(by, lie(w, id))
							if isWithdrawn {
								forged := custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_FORGED
								w.Do(by, &custodyv1.AttestWithdraw{Item: id[:], Attestation: document[:], Reason: forged})
							}
							w.Dismiss(id, document)
						})
						return w.inVersion(4, w.now(goods))
					}
					if got, want := text(summaryWith(true)), text(summaryWith(false)); got != want {
						t.Errorf("\n got %s\nwant %s", got, want)
					}
				})
			}
		}
	}
}

func TestDismissedLieClaimsNoNumber(t *testing.T) {
	t.Parallel()
	w := newRevisionWorld(t)
	var report ledger.EventID
	held := w.memoLie(func(id ledger.ItemID) { report = w.report(w.rival, id, trueNumber) })
	stone := w.registerStone(w.buyer, 100)
	w.equal("before the dismissal", onNumbers(w.inVersion(4, w.now(stone))), reused)
	w.Dismiss(held, report)
	w.equal("version 3", onNumbers(w.inVersion(3, w.now(stone))), reused)
	w.equal("version 4", onNumbers(w.inVersion(4, w.now(stone))), "")
	if !slices.Contains(w.changedByLastEntry(w.buyer), stone) {
		t.Error("the dismissal does not announce the other stone")
	}
}

func TestOwnersDismissedWordKeepsItsRecall(t *testing.T) {
	t.Parallel()
	w := newRevisionWorld(t)
	id := w.parcel("CA")
	w.recalledAnswer(id, "Example Mining")
	w.Dismiss(id, w.Applied[len(w.Applied)-2].Event.ID)
	w.want(w.inVersion(4, w.now(id)), "stop recalled")
}

// An undo ends only the claims of its own restatement, so it takes away no stop that the goods had before.
func TestUndoWashesNoStolenNumber(t *testing.T) {
	t.Parallel()
	for _, registered := range [][]string{nil, {trueNumber}} {
		for _, restated := range [][]string{{trueNumber}, {otherNumber}} {
			w := newRevisionWorld(t)
			w.reportStolen(w.shop, w.registerStone(w.shop, 100))
			id := w.Make(w.seller, numbered(100, registered...))[0]
			w.revise(w.seller, id, numbered(99, restated...))
			w.Do(w.seller, w.Undo(id))
			if got, want := w.inVersion(4, w.now(id)).Concerns.Has(summary.StolenNumber), registered != nil; got != want {
				t.Errorf("registered with %v, restated with %v: the stop is %v, want %v", registered, restated, got, want)
			}
		}
	}
}
