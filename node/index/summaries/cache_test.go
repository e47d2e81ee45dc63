package summaries

import (
	"reflect"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// checkReuse follows some subjects through the last entries of a ledger, and compares what is reused with a fresh computation.
func checkReuse(t *testing.T, s Source, whole *provenance.Graph) {
	log := s.Log.(*Copy)
	index := must(advisories.Open(advisories.Config{Genesis: s.Genesis, Ledger: s.Head.Ledger}, log))
	defer index.Close()
	for index.Size() < log.Size() {
		must(0, index.Advance(t.Context(), log))
	}
	subjects := subjectsOf(whole)
	stride := 1 + len(subjects)/16
	kept := make([]*computed, len(subjects))
	var reused int
	for size := whole.Size - 60; size <= whole.Size; size += 3 {
		last := must(ledger.DecodeEntry(log.entries[size-1]))
		s.Head.Size, s.Head.Root, s.Head.At = size, last.Prev, last.RecordedAt
		must(0, index.Read(t.Context(), log, size, func(view *advisories.View) error {
			s.View = view
			for i := 0; i < len(subjects); i += stride {
				if subjects[i].CutOff >= size {
					continue
				}
				s.Head.Version = uint8(1 + i/stride%2)
				old, asked := kept[i], subjects[i:i+1]
				kept[i] = must(old.refresh(t.Context(), s, asked))
				if old == nil || old.inputs != kept[i].inputs {
					continue
				}
				if reused++; !reflect.DeepEqual(kept[i].results, must(s.Results(t.Context(), asked))) {
					t.Fatalf("%+v: version %d is stale after entry %d", asked, s.Head.Version, size-1)
				}
			}
			return nil
		}))
	}
	if reused == 0 {
		t.Error("no summary was reused")
	}
}

func TestReusedSummariesEqualFreshOnes(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	t.Run("trade", func(t *testing.T) { histories(t, checkReuse) })
	t.Run("late news", func(t *testing.T) {
		lateHistories(t, 160, func(t *testing.T, h *lateHistory) {
			h.read(func(s Source, whole *provenance.Graph) { checkReuse(t, s, whole) })
		})
	})
}

func TestReuseEnds(t *testing.T) {
	t.Parallel()
	w := newLateWorld(t)
	lot, part := w.sold("")
	_, sibling := w.sellPart(lot, w.shop, 200_000)
	paper := w.Declaration(part, 0, "CA")
	paper.ExpiresMs = w.Now + 60_000
	w.Do(w.buyer, paper)
	subjects := []signed.Subject{w.now(part)}
	var kept *computed
	after := func(what string, wantReused bool) *summary.Summary {
		w.read(func(s Source, _ *provenance.Graph) {
			s.Head.Version = signed.Version2
			old := kept
			kept = must(old.refresh(t.Context(), s, subjects))
			if reused := old != nil && old.inputs == kept.inputs; reused != wantReused {
				t.Errorf("after %s: reused is %v", what, reused)
			}
		})
		return must(signed.Parse(kept.results[0].Payload)).Body
	}
	after("the sale", false)
	w.parcel("BW")
	after("another lot", true)
	w.Now = paper.ExpiresMs + 1
	w.parcel("BW")
	if !after("the expiry", false).Concerns.Has(summary.DocumentExpired) {
		t.Error("the document has not expired")
	}
	w.Pass(sibling, w.shop, w.rival, sale)
	after("another part's sale", true)
	w.answer(w.seller, sibling, "RU")
	after("an answer on another part", false)
	w.Recall(&custodyv1.Recall{Producer: "North Mining"})
	after("a recall", false)
}

func TestCacheIsBounded(t *testing.T) {
	var c cache
	answer := &computed{inputs: &inputs{bytes: cacheBytesMax / 4}}
	for i := range uint64(20) {
		id := requestOf(signed.Version2, []signed.Subject{{CutOff: i / 2}})
		c.put(id, answer)
		if want := min(int(i/2)+1, 3); c.get(id) != answer || len(c.answers) != want || c.bytes != want*answer.size() {
			t.Fatalf("put %d leaves %d answers of %d bytes, want %d", i, len(c.answers), c.bytes, want)
		}
	}
}

func TestRequestsDiffer(t *testing.T) {
	ids := map[requestID]bool{requestOf(signed.Version, []signed.Subject{{}}): true}
	for _, subjects := range [][]signed.Subject{{{}}, {{}, {}}, {{CutOff: 1}}, {{Portion: true}}, {{Item: ledger.ItemID{1}}}} {
		id := requestOf(signed.Version2, subjects)
		if ids[id] {
			t.Errorf("%+v has the id of another request", subjects)
		}
		ids[id] = true
	}
}
