package store_test

import (
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestNoRecallOrRulingIsMissed(t *testing.T) {
	suitetest.NeedLong(t)
	for version, trade := range map[int]*storetest.Trade{3: storetest.NewTradeOnVersion3(picks(3)), 4: storetest.NewTradeOnVersion4(picks(4))} {
		opts := storetest.NewCrashable().Options()
		s := found(t, trade, opts)
		var decided, spared int
		for round := range 3 {
			var batches []store.Batch
			for i := range 300 {
				submission := trade.Next()
				if i > 150 {
					submission = trade.Play(play.Options{Mix: play.Mix{Incidents: 1, Issuers: 1}})
				}
				trade.Twin.Apply(trade.Now, submission)
				batches = append(batches, store.Batch{At: trade.Now, Submissions: []ledger.Submission{submission}})
			}
			applyAll(t, s, [][]store.Batch{batches})
			if round == 1 {
				closeStore(t, s)
				s = open(t, opts)
				s.LearnItemKeys()
			}
			snapshot := s.Snapshot()
			decides := func(index uint64) bool {
				_, _, event, _ := snapshot.Event(index)
				switch event.Body.(type) {
				case *custodyv1.Recall, *custodyv1.Ruling:
					return true
				}
				return false
			}
			for id := range trade.Twin.Matters {
				item, _ := snapshot.Item(id)
				switch may := snapshot.MayBeDecided(item); {
				case slices.ContainsFunc(trade.Twin.ItemEntries(id), decides):
					if decided++; !may {
						t.Errorf("rules %d, round %d: item %s is not marked", version, round, id)
					}
				case !may && item.LastIndex > item.Registered:
					spared++
				}
			}
			snapshot.Close()
		}
		closeStore(t, s)
		if decided == 0 || (spared > 0) != (version == 4) {
			t.Errorf("rules %d: %d decided items, %d searches spared", version, decided, spared)
		}
	}
}
