package advisories

import (
	"fmt"
	"maps"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
)

// contents returns every key of an index, its state included.
func contents(t *testing.T, x *Index) map[string]string {
	all := map[string]string{}
	for prefix := byte('A'); prefix <= 'z'; prefix++ {
		must(t, x.derived.Scan([]byte{prefix}, func(key, value []byte) (bool, error) {
			all[string(key)] = string(value)
			return true, nil
		}))
	}
	return all
}

// countingLog counts the entries that are read.
type countingLog struct {
	entries
	read *uint64
}

func (l countingLog) Entries(from, to uint64, use func(uint64, []byte) error) error {
	*l.read += to - from
	return l.entries.Entries(from, to, use)
}

// The live index stops inside batches and restarts, so it switches between apply's results and the log.
func TestRebuiltIndexHasTheSameBytes(t *testing.T) {
	suitetest.NeedLong(t)
	trades := []func(func(int) int) *storetest.Trade{storetest.NewTrade, storetest.NewTradeOnVersion3, storetest.NewTradeOnVersion4}
	// The first four seeds have each kind of trade, and each kind of store.
	for seed := range suitetest.Size[uint64](4, 8) {
		follows := seed%4 == 3 // the store is a read-only follower's
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			pick := storetest.Pseudorandom(seed)
			trade := trades[min(seed, 2)](pick)
			options := storetest.NewCrashable().Options()
			must(t, store.Create("ledger", trade.File, options))
			s, err := store.Open("ledger", options)
			must(t, err)
			defer s.Close()
			config := Config{Dir: t.TempDir(), Genesis: trade.Genesis, Ledger: s.LedgerID(), Store: s}
			live, err := Open(config, entries(trade.Twin.Entries))
			must(t, err)
			defer func() { must(t, live.Close()) }()

			start, err := audit.Start(trade.File)
			must(t, err)
			replayer := start.Replayer()
			replayer.RecordEffects()
			var read uint64
			for round := range uint64(400) {
				var batches []store.Batch
				for range 1 + pick(5) {
					submission := trade.Next()
					if round > 20 && pick(3) > 0 {
						submission = trade.Play(play.Options{Mix: play.Version4})
					}
					trade.Twin.Apply(trade.Now, submission)
					batches = append(batches, store.Batch{At: trade.Now, Submissions: []ledger.Submission{submission}})
				}
				if follows {
					copyEntries(t, s, replayer, trade.Twin.Entries)
				} else {
					_, err := s.Apply(ledger.Position{Cluster: [32]byte{1}, Term: 1, Index: round + 1}, batches)
					must(t, err)
				}
				size, _ := s.Head()
				log := entries(trade.Twin.Entries[:size])
				if round%100 == 99 {
					must(t, live.Close())
					live, err = Open(config, log)
					must(t, err)
				} else if pick(8) == 0 {
					must(t, live.Advance(t.Context(), countingLog{log[:max(1, len(log)-pick(4))], &read}))
				}
			}
			h := history{trade.Genesis, s.LedgerID(), trade.Twin.Entries}
			rebuilt := h.open(t, "")
			for _, x := range []*Index{live, rebuilt} {
				h.read(t, x, h.log.Size(), func(*View) {})
			}
			if got, want := contents(t, live), contents(t, rebuilt); !maps.Equal(got, want) {
				maps.DeleteFunc(want, func(k, v string) bool { return got[k] == v })
				t.Errorf("the live index differs from the rebuilt one in %q", want)
			}
			if read > h.log.Size()*2/3 {
				t.Errorf("the live index read %d of %d entries from the log", read, h.log.Size())
			}
		})
	}
}

// copyEntries replays the new entries of a log into a store, as a read-only follower does.
func copyEntries(t *testing.T, s *store.Store, replayer *audit.Replayer, log entries) {
	var raw []audit.Raw
	for _, entry := range log[int(replayer.Head().Size)+replayer.Pending():] {
		raw = append(raw, audit.Raw{Entry: entry})
	}
	var block rules.Block
	var finding error
	must(t, s.View(func(view rules.View) { block, finding = replayer.Replay(view, replayer.Verify(raw)) }))
	must(t, finding)
	must(t, s.Copy(block))
}
