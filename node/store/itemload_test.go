package store_test

import (
	"fmt"
	"sync"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
)

func TestItemsAreLoadedAfterAStartWhileTradeGoesOn(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	trade := storetest.NewTrade(picks(7))
	opts := storetest.NewCrashable().Options()
	s := found(t, trade, opts)
	record := func(submission ledger.Submission) {
		trade.Twin.Apply(trade.Now, submission)
		applyAll(t, s, [][]store.Batch{{{At: trade.Now, Submissions: []ledger.Submission{submission}}}})
	}
	record(trade.Admit())
	for range 200 {
		record(trade.Register(trade.Dealers[0]))
	}
	closeStore(t, s)
	s = open(t, opts)
	s.LoadItems()
	for id := range trade.Twin.Items {
		if !store.IsCached(s, id) {
			t.Fatalf("item %s was not loaded", id)
		}
	}
	for round := range 5 {
		closeStore(t, s)
		s = open(t, opts)
		var loading sync.WaitGroup
		loading.Go(s.LoadItems)
		for range 40 {
			record(trade.Next())
		}
		loading.Wait()
		t.Run(fmt.Sprint("comparison ", round), func(t *testing.T) {
			suitetest.SkipUnderRace(t) // the comparison has one goroutine, and would take a minute
			compare(t, s, trade.Twin)
		})
	}
	closeStore(t, s)
	s.LoadItems() // of a closed store: nothing happens
}
