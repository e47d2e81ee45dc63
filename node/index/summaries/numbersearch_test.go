package summaries

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestDroppedNumbersWashNothing lets two dealers give trueNumber to their stones and take it away again, in any way.
// After each entry, version 4 must forgive a claim if, and only if, a naive twin calls the claim a typing error.
// The cache and the list of changed summaries must notice each change.
func TestDroppedNumbersWashNothing(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	var forgiven, kept int
	searchSeeds(t, suitetest.Size[uint64](16, 100), func(t *testing.T, seed uint64) {
		g := &numberGame{lateHistory: &lateHistory{lateWorld: newRevisionWorld(t), random: rand.New(rand.NewPCG(262, seed))}}
		for _, owner := range []*pt.Party{g.seller, g.rival} {
			stone := &twinStone{owner: owner}
			g.stones = append(g.stones, stone)
			g.restate(stone, func(goods *custodyv1.ItemRegister) bool {
				stone.id = g.Make(owner, goods)[0]
				return true
			})
			for range g.random.IntN(3) {
				g.move(stone)
			}
		}
		log := must(NewCopy(g.GenesisFile))
		index := must(advisories.Open(advisories.Config{Genesis: g.Genesis, Ledger: g.ID}, log))
		defer index.Close()
		for range 12 {
			must(0, log.Append(g.Entries()[log.Size():]...))
			must(0, index.Read(t.Context(), log, log.Size(), func(view *advisories.View) error {
				source := Source{g.Genesis, log, view, signed.Head{Ledger: g.ID, Size: log.Size(), At: g.Now}}
				for n, stone := range g.stones {
					third, fourth := g.check(source, stone, g.stones[1-n])
					if strings.Contains(fourth, reused) {
						kept++
					} else if strings.Contains(third, reused) {
						forgiven++
					}
				}
				return nil
			}))
			g.move(pick(g.lateHistory, g.stones...))
		}
	})
	if t.Logf("%d warnings were forgiven, and %d kept", forgiven, kept); forgiven == 0 || kept == 0 {
		t.Error("the search must meet both cases")
	}
}

type numberGame struct {
	*lateHistory
	stones []*twinStone
}

// twinStone has all that a stone has ever been, from which the twin reads section 26.2 without an index.
type twinStone struct {
	id     ledger.ItemID
	owner  *pt.Party
	states []twinState

	// The summary of version 4, and the concerns of version 3, at the last check.
	cached *computed
	third  string
}

// twinState is a stone after one entry.
type twinState struct {
	entry    uint64
	mass     uint64
	owner    *pt.Party
	inRecord bool
	report   *filing // the report with trueNumber that stands, if any
	claims   bool    // the entry made a claim that has not ended
}

func (s twinState) hasNumber() bool { return s.inRecord || s.report != nil }

func (s *twinStone) last() twinState { return s.states[len(s.states)-1] }

// note adds the state after the newest entry.
func (g *numberGame) note(s *twinStone, change func(*twinState)) {
	var state twinState
	if len(s.states) > 0 {
		state = s.last()
	}
	state.entry, state.mass, state.owner, state.claims = uint64(len(g.Entries())-1), g.Matter(s.id).Mass, s.owner, false
	change(&state)
	s.states = append(s.states, state)
}

func (g *numberGame) restate(s *twinStone, record func(*custodyv1.ItemRegister) bool) bool {
	number := pick(g.lateHistory, trueNumber, trueNumber, "")
	if len(s.states) > 0 && s.last().inRecord {
		number = pick(g.lateHistory, trueNumber, "", "")
	}
	goods := numbered(pick[uint64](g.lateHistory, 70, 97, 100, 101, 103, 120), strings.Fields(number)...)
	if len(s.states) > 0 && g.random.IntN(2) == 0 {
		goods = numbered(g.Matter(s.id).Mass/point, strings.Fields(number)...)
	}
	if !record(goods) {
		return false
	}
	g.note(s, func(state *twinState) { state.inRecord, state.claims = number != "", number != "" })
	return true
}

// move records at most one change of a stone.
func (g *numberGame) move(s *twinStone) {
	try := func(body proto.Message) bool {
		_, ok := g.try(s.owner, body)
		return ok
	}
	item, before := g.Item(s.id), s.last()
	if item.Status != rules.Live {
		return
	}
	switch g.random.IntN(12) {
	case 0, 1:
		g.restate(s, func(goods *custodyv1.ItemRegister) bool { return try(g.Amendment(s.id, goods)) })
	case 2, 3, 4:
		g.restate(s, func(goods *custodyv1.ItemRegister) bool { return try(g.Revision(s.id, goods)) })
	case 5:
		if try(g.Undo(s.id)) {
			s.states[len(s.states)-1].claims = false
			restored := s.states[len(s.states)-2].inRecord
			g.note(s, func(state *twinState) { state.inRecord = restored })
		}
	case 6:
		if try(&custodyv1.Reweigh{Item: g.Ref(s.id), Mass: pt.Weighed(before.mass - point)}) {
			g.note(s, func(*twinState) {})
		}
	case 7, 8:
		g.fileOrWithdraw(s)
	case 9:
		if !item.Stolen {
			next := pick(g.lateHistory, g.buyer, g.shop)
			if next != s.owner {
				g.Pass(s.id, s.owner, next, sale)
				s.owner = next
				g.note(s, func(*twinState) {})
			}
		}
	case 10:
		if try(&custodyv1.Incident{Item: g.Ref(s.id), Kind: custodyv1.IncidentKind_INCIDENT_KIND_STOLEN}) {
			g.note(s, func(*twinState) {})
		}
	case 11:
		if try(&custodyv1.ItemVoid{Item: g.Ref(s.id), Reason: custodyv1.VoidReason_VOID_REASON_MISTAKE}) {
			g.note(s, func(state *twinState) { state.inRecord = false })
		}
	}
}

func (g *numberGame) fileOrWithdraw(s *twinStone) {
	report := s.last().report
	if report == nil {
		report = &filing{s.id, g.report(s.owner, s.id, trueNumber), s.owner}
		g.note(s, func(state *twinState) { state.report, state.claims = report, true })
		return
	}
	mistake := custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE
	g.Do(report.by, &custodyv1.AttestWithdraw{Item: s.id[:], Attestation: report.event[:], Reason: mistake})
	s.states[slices.IndexFunc(s.states, func(state twinState) bool { return state.report == report })].claims = false
	g.note(s, func(state *twinState) { state.report = nil })
}

// withNumber returns the weights from a stone's first claim until it last had the number, and the entry that dropped
// the number before any sale, or 0.
func (s *twinStone) withNumber() (weights []uint64, dropped uint64) {
	first := slices.IndexFunc(s.states, func(state twinState) bool { return state.claims })
	if first < 0 {
		return nil, 0
	}
	end := len(s.states)
	for !s.states[end-1].hasNumber() {
		end--
	}
	isSold := slices.ContainsFunc(s.states[first:end], func(state twinState) bool { return state.owner != s.states[first].owner })
	if end < len(s.states) && !isSold {
		dropped = s.states[end].entry
	} else {
		end = len(s.states)
	}
	for _, state := range s.states[first:end] {
		weights = append(weights, state.mass)
	}
	return weights, dropped
}

// check returns the concerns about the number of a stone in versions 3 and 4.
func (g *numberGame) check(source Source, s, other *twinStone) (third, fourth string) {
	subjects := []signed.Subject{g.now(s.id)}
	source.Head.Version = signed.Version3
	third = onNumbers(must(signed.Parse(must(source.Payloads(g.Context(), subjects))[0])).Body)
	source.Head.Version = signed.Version4
	fresh := must(source.compute(g.Context(), subjects))
	body := must(signed.Parse(fresh.results[0].Payload)).Body
	fourth = onNumbers(body)

	// A summary may change only as the twin says.
	these, dropped := s.withNumber()
	those, otherDropped := other.withNumber()
	isApart := !slices.ContainsFunc(these, func(this uint64) bool {
		return slices.ContainsFunc(those, func(that uint64) bool { return min(this, that)*100 >= max(this, that)*98 })
	})
	want := third
	switch {
	case !isApart:
	case otherDropped != 0:
		want = ""
	case dropped != 0:
		want = strings.Replace(third, reused, droppedNote, 1)
		if g.Item(other.id).Stolen && source.View.StolenSince(other.id) > dropped {
			want = strings.TrimPrefix(want, stolenStop+", ")
		}
	}
	if fourth != want {
		g.Fatalf("entry %d: got %q, want %q\n%+v\n%+v", source.Head.Size-1, fourth, want, s.states, other.states)
	}

	// If the stone has no new entry, the cache must notice a change, and the owner must hear of it.
	if old := s.cached; old != nil && subjects[0].CutOff < old.head.Size {
		if !reflect.DeepEqual(must(old.refresh(g.Context(), source, subjects)).results, fresh.results) {
			g.Fatalf("entry %d: the cache has a stale summary", source.Head.Size-1)
		}
		was := must(signed.Parse(old.results[0].Payload)).Body
		isChangedByRule := onNumbers(was) != fourth && third == s.third
		if isChangedByRule && !slices.Contains(must(source.View.Changed(s.owner.ID, old.head.Size)), s.id) {
			g.Fatalf("entry %d: %q became %q unannounced", source.Head.Size-1, onNumbers(was), fourth)
		}
	}
	s.cached, s.third = fresh, third
	return third, fourth
}
