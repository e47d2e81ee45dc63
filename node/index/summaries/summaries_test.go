package summaries

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// withSource calls use with a ledger at a size, and with the graph of all its entries up to there.
func withSource(t testing.TB, genesis *ledger.Genesis, id ledger.LedgerID, entries [][]byte, size int, use func(Source, *provenance.Graph)) {
	log := must(NewCopy(must(genesis.Encode())))
	must(0, log.Append(entries[1:]...))
	index := must(advisories.Open(advisories.Config{Genesis: genesis, Ledger: id}, log))
	defer index.Close()
	for index.Size() < log.Size() {
		must(0, index.Advance(t.Context(), log))
	}
	must(0, index.Read(t.Context(), log, uint64(size), func(view *advisories.View) error {
		s := Source{genesis, log, view, signed.Head{Version: signed.VersionNewest, Ledger: id, Size: uint64(size)}}
		s.Head.At = must(ledger.DecodeEntry(entries[size-1])).RecordedAt
		use(s, wholeGraph(s))
		return nil
	}))
}

// wholeGraph returns the graph of all entries of a source, in the edition of its version.
func wholeGraph(s Source) *provenance.Graph {
	state := rules.NewMemory()
	state.Write(rules.Genesis(s.Genesis))
	b := s.edition().NewBuilder(s.Head.Ledger, s.Genesis)
	for index := uint64(1); index < s.Head.Size; index++ {
		raw := must(s.Log.Entry(index))
		e := must(ledger.DecodeEntry(raw))
		sequencer := rules.NewSequencer(s.Head.Ledger, 1, state, ledger.Head{Size: e.Index, LastLeaf: e.Prev, RecordedAt: e.RecordedAt})
		if e.Kind.HasEvent() {
			a := must(decode(raw))
			sequencer.Append(ledger.Submission{{VerifiedEvent: ledger.VerifiedEvent{Event: a.Event}}}, e.RecordedAt)
			a.Changes = sequencer.Changes()
			state.Record(a.Event.ID, e.Index)
			must(0, b.Apply(a))
		} else {
			sequencer.Redo(s.Genesis, e, nil)
			b.AddParties(sequencer.Changes().Parties...)
		}
		state.Write(sequencer.Changes())
	}
	return must(b.Graph(s.Reading()))
}

// histories calls use with random ledgers, each a little before its end.
func histories(t *testing.T, use func(*testing.T, Source, *provenance.Graph)) {
	for seed := range suitetest.Size[uint64](2, 6) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			run := func(genesis *ledger.Genesis, id ledger.LedgerID, entries [][]byte) {
				withSource(t, genesis, id, entries, len(entries)-10, func(s Source, g *provenance.Graph) { use(t, s, g) })
			}
			if seed%3 == 0 {
				h := provenancetest.NewHistoryVersion4(t, seed)
				h.Steps(100)
				h.Recall(&custodyv1.Recall{Producer: "North Mining"})
				h.Do(h.Associations[0], &custodyv1.AccreditRevoke{Party: h.Issuer.ID[:], ForCause: true})
				h.Steps(40)
				run(h.Genesis, h.ID, h.Entries())
				return
			}
			cast, _ := ledgertest.New(t, 2, ledgertest.OnVersion4).Cast(seed)
			w := play.New(cast, play.Options{Seed: seed, Mix: play.Version4, StepMs: 1000})
			for range 900 {
				w.Next()
			}
			run(w.Ledger.Genesis, w.Ledger.ID, w.Ledger.Entries)
		})
	}
}

// subjectsOf returns each item as of its last entry and of a random one, and each offered part.
func subjectsOf(g *provenance.Graph) (list []signed.Subject) {
	random := rand.New(rand.NewPCG(1, g.Size))
	for _, item := range g.Items {
		some := item.Events[random.IntN(len(item.Events))]
		list = append(list, signed.Subject{Item: item.ID, CutOff: item.LastIndex}, signed.Subject{Item: item.ID, CutOff: some.Index})
		for _, e := range item.Events {
			if offer, _ := e.Body.(*custodyv1.Offer); offer.GetPart() != nil {
				list = append(list, signed.Subject{Item: item.ID, CutOff: e.Index, Portion: true})
			}
		}
	}
	return slices.Compact(list)
}

func bodyOf(g *provenance.Graph, subject signed.Subject) *summary.Summary {
	return must(signed.Parse(must(signed.Compute(g, [32]byte{}, subject)))).Body
}

func TestSummariesEqualThoseOfTheWholeLog(t *testing.T) {
	suitetest.NeedLong(t)
	histories(t, func(t *testing.T, s Source, whole *provenance.Graph) {
		subjects := subjectsOf(whole)
		together := must(s.Payloads(t.Context(), subjects))
		for i, subject := range subjects {
			want := must(signed.Compute(whole, s.Head.Root, subject))
			for _, got := range [][]byte{together[i], must(s.Payloads(t.Context(), subjects[i:i+1]))[0]} {
				if !bytes.Equal(got, want) {
					t.Fatalf("%+v:\n got %s\nwant %s", subject,
						must(json.Marshal(must(signed.Parse(got)).Body)), must(json.Marshal(bodyOf(whole, subject))))
				}
			}
		}
	})
}

func TestSummariesHaveNoID(t *testing.T) {
	histories(t, func(t *testing.T, s Source, g *provenance.Graph) {
		var bodies []byte
		for _, subject := range subjectsOf(g) {
			bodies = append(bodies, must(signed.Encode(signed.Head{}, bodyOf(g, subject)))[binary.Size(signed.Head{}):]...)
		}
		for _, e := range g.Events {
			ids := [][]byte{e.ID[:], e.Party[:], []byte(e.Party.String())}
			for _, item := range e.Made {
				ids = append(ids, item.ID[:], []byte(item.ID.String()))
			}
			if document, ok := e.Body.(*custodyv1.Attest); ok {
				ids = append(ids, document.DocumentSha256)
			}
			if slices.ContainsFunc(ids, func(id []byte) bool { return bytes.Contains(bodies, id[:16]) }) {
				t.Fatalf("a summary has an id or a hash of entry %d", e.Index)
			}
		}
	})
}

// A seller cannot escape bad news by printing a link early, or by offering a part.
func TestEveryCutOffHasTodaysStops(t *testing.T) {
	var checked int
	histories(t, func(t *testing.T, s Source, g *provenance.Graph) {
		for _, subject := range subjectsOf(g) {
			item := g.Item(subject.Item)
			then := bodyOf(g, subject)
			today := summary.Of(item)
			for _, c := range today.Concerns.Adverse() {
				if item.Status == rules.Live && (c.Rank == summary.Stop || subject.CutOff == item.LastIndex) {
					if checked++; !then.Concerns.Has(c.Code) {
						t.Fatalf("%+v lacks %s", subject, c.Code)
					}
				}
			}
		}
	})
	if checked == 0 {
		t.Error("no goods had a stop")
	}
}

func TestAnOfferedPartIsWhatItsBuyerGets(t *testing.T) {
	var checked int
	histories(t, func(t *testing.T, s Source, g *provenance.Graph) {
		for _, item := range g.Items {
			accept, _ := item.MadeBy.Body.(*custodyv1.Accept)
			if accept == nil {
				continue
			}
			offer := g.Event(ledger.EventID(accept.Offer))
			part := offer.Body.(*custodyv1.Offer).Part
			if part == nil || part.Micrograms == 0 || part.Micrograms != accept.Received.Micrograms {
				continue
			}
			checked++
			if got := bodyOf(g, signed.Subject{Item: offer.Named[0].ID, CutOff: offer.Index, Portion: true}); got.Matter.Mass != item.Created.Mass {
				t.Errorf("offer %d is summarized with %d micrograms, want %d", offer.Index, got.Matter.Mass, item.Created.Mass)
			}
		}
	})
	if checked == 0 {
		t.Error("no part was sold")
	}
}
