package business

import (
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/node/client"
)

const (
	// sheetNodes holds the nodes' addresses as this computer last saw them.
	sheetNodes book.Setting = "sheet nodes"
	// sheetNodesChanged holds the day on which this computer saw a new address.
	sheetNodesChanged book.Setting = "sheet nodes changed"

	// sheetNews is how long the recovery sheet is reported as outdated.
	sheetNews = 30 * 24 * time.Hour
)

// NodeAddresses returns the addresses that a recovery sheet should have.
func NodeAddresses(members client.Members) (addresses []string) {
	for _, node := range members.InForce.Nodes {
		addresses = append(addresses, node.ClientAddress)
	}
	return addresses
}

// NoteSheetNodes stores the nodes' addresses if any address is new. After a failure, the next sync tries again.
func NoteSheetNodes(b *book.Book, members client.Members, now time.Time) {
	seen, err := b.Setting(sheetNodes)
	isNew := func(address string) bool { return !slices.Contains(strings.Fields(seen), address) }
	if err != nil || !slices.ContainsFunc(NodeAddresses(members), isNew) {
		return
	}
	changed := ""
	if seen != "" {
		changed = now.Format(time.DateOnly)
	}
	_ = saveSheetNodes(b, members, changed)
}

// NoteSheetPrinted records that the recovery sheet has the addresses of members, which ends the warning SheetOutdated.
func (s Settings) NoteSheetPrinted(members client.Members) error {
	return saveSheetNodes(s.book, members, "")
}

func saveSheetNodes(b *book.Book, members client.Members, changed string) error {
	return b.Derive(func(t *book.Tx) error {
		t.SetSetting(sheetNodes, strings.Join(NodeAddresses(members), " "))
		t.SetSetting(sheetNodesChanged, changed)
		return nil
	})
}

// IsSheetOutdated reports whether a node has recently gotten an address that the printed recovery sheet lacks.
// It calls NoteSheetNodes first.
func IsSheetOutdated(b *book.Book, members client.Members, now time.Time) bool {
	NoteSheetNodes(b, members, now)
	text, _ := b.Setting(sheetNodesChanged)
	changed, err := time.Parse(time.DateOnly, text)
	return err == nil && now.Sub(changed) < sheetNews
}
