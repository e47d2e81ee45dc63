package store_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
)

// claimants counts the live items that claim each outside id.
func claimants(twin *storetest.Twin) map[rules.OutsideID]int {
	counts := map[rules.OutsideID]int{}
	for _, ids := range twin.Standing {
		for _, id := range ids {
			counts[id] = len(twin.OutsideClaims(id))
		}
	}
	return counts
}

// A wrong "no" would have a node state that a stone is not contested. Snapshots are asked
// again later, when the filter has learnt more and claims have ended.
func TestNoSharedClaimIsMissed(t *testing.T) {
	suitetest.NeedLong(t)
	rapid.Check(t, func(t *rapid.T) {
		trade := storetest.NewTrade(func(n int) int { return rapid.IntRange(0, n-1).Draw(t, "pick") })
		opts := storetest.NewCrashable().Options()
		s := found(t, trade, opts)
		older := map[*store.Snapshot]map[rules.OutsideID]int{}
		end := func() {
			for snapshot := range older {
				snapshot.Close()
			}
			clear(older)
			closeStore(t, s)
		}
		defer end()
		record := func(submission ledger.Submission) {
			trade.Twin.Apply(trade.Now, submission)
			applyAll(t, s, [][]store.Batch{{{At: trade.Now, Submissions: []ledger.Submission{submission}}}})
		}
		record(trade.Admit())
		t.Repeat(map[string]func(*rapid.T){
			"register": func(*rapid.T) { record(trade.Register(trade.Dealers[0])) },
			"trade":    func(*rapid.T) { record(trade.Next()) },
			"learn": func(t *rapid.T) {
				store.LearnBy(s, rapid.IntRange(1, 6).Draw(t, "claims"))
				s.LearnClaims()
			},
			"restart": func(*rapid.T) {
				end()
				s = open(t, opts)
			},
			"": func(t *rapid.T) {
				older[s.Snapshot()] = claimants(trade.Twin)
				for snapshot, counts := range older {
					for id, count := range counts {
						if count > 1 && !snapshot.MayBeShared(id) {
							t.Fatalf("%d items claim %v at size %d", count, id, snapshot.Size())
						}
					}
				}
			},
		})
	})
}

func TestSingleClaimsAreKnownOnceAllAreLearnt(t *testing.T) {
	trade := storetest.NewTrade(picks(3))
	opts := storetest.NewCrashable().Options()
	s := found(t, trade, opts)
	submissions := []ledger.Submission{trade.Admit()}
	for range 80 {
		submissions = append(submissions, trade.Register(trade.Dealers[0]))
	}
	trade.Twin.Apply(trade.Now, submissions...)
	applyAll(t, s, [][]store.Batch{{{At: trade.Now, Submissions: submissions}}})
	closeStore(t, s)
	s = open(t, opts)
	defer closeStore(t, s)
	store.LearnBy(s, 3)
	for range submissions {
		s.LearnClaims()
	}
	snapshot := s.Snapshot()
	defer snapshot.Close()
	var answers []bool
	for id, count := range claimants(trade.Twin) {
		if answers = append(answers, count > 1); snapshot.MayBeShared(id) != (count > 1) {
			t.Errorf("%d items claim %v, and the filter says otherwise", count, id)
		}
	}
	if !slices.Contains(answers, true) || !slices.Contains(answers, false) {
		t.Fatal("the trade lacks single or shared claims: this test shows nothing")
	}
}
