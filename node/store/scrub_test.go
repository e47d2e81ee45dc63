package store_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/store/storetest"
)

// withTable opens a ledger whose contents are all cached, and returns its largest table file.
func withTable(t *testing.T) (s *store.Store, path string, content []byte) {
	t.Helper()
	trade := storetest.NewTrade(picks(6))
	dir := onDisk(t, trade, script(trade, 12, 12))
	s, err := store.Open(dir, store.Options{ReadOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { closeStore(t, s) })
	readAll(t, s, trade.Twin)
	tables, _ := filepath.Glob(filepath.Join(dir, "*.sst"))
	for _, table := range tables {
		if b, _ := os.ReadFile(table); len(b) > len(content) {
			path, content = table, b
		}
	}
	return s, path, content
}

func TestScrubFindsDamageThatNobodyReads(t *testing.T) {
	s, path, whole := withTable(t)
	if err := s.Scrub(t.Context(), 0); err != nil {
		t.Fatal("without damage: ", err)
	}
	found := func(damageErr error, what ...any) {
		t.Helper()
		if err := s.Scrub(t.Context(), 0); damageErr != nil || !errors.Is(err, store.ErrCorrupt) || !strings.Contains(err.Error(), path) {
			t.Error(what, damageErr, err)
		}
	}
	// The steps are short at the end of the file, where the small blocks are.
	for back := 1; back <= len(whole); back += 1 + back/4 {
		flipped := slices.Clone(whole)
		flipped[len(whole)-back] ^= 0x10
		found(os.WriteFile(path, flipped, 0o644), "byte from the end", back)
	}
	found(os.WriteFile(path, whole[:len(whole)/2], 0o644), "cut short")
	found(os.Remove(path), "removed")
}

func TestScrubKeepsToItsRate(t *testing.T) {
	s, _, table := withTable(t)
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 9*time.Second)
		defer cancel()
		if err := s.Scrub(ctx, int64(len(table)/10)); !errors.Is(err, context.DeadlineExceeded) || errors.Is(err, store.ErrCorrupt) {
			t.Errorf("nine seconds for a scrub that needs ten: %v", err)
		}
	})
}
