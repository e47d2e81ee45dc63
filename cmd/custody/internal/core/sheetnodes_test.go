package core_test

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

func TestNewAddressOutdatesTheSheet(t *testing.T) {
	t.Parallel()
	b := Must(book.Open(filepath.Join(t.TempDir(), "book"), book.Owner{}))
	defer b.Close()
	at := func(address string) (m client.Members) {
		m.InForce.Nodes = []ledger.PolicyNode{{Endpoint: ledger.Endpoint{ClientAddress: address}}}
		return m
	}
	now := time.Unix(1e9, 0)
	moved := at("new.example.org:7402")
	got := []bool{
		business.IsSheetOutdated(b, at("old.example.org:7402"), now),
		business.IsSheetOutdated(b, moved, now),
		business.IsSheetOutdated(b, moved, now.Add(30*24*time.Hour)),
	}
	Must(0, business.DataOf(b).Settings.NoteSheetPrinted(moved))
	if got = append(got, business.IsSheetOutdated(b, moved, now)); !slices.Equal(got, []bool{false, true, false, false}) {
		t.Errorf("at first, after a move, later, and after printing: %v", got)
	}
}
