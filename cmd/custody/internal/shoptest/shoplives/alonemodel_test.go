package shoplives

import (
	"cmp"
	"encoding/json"
	"path/filepath"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
)

// record is something that a shop on its own has entered. No two are equal.
type record struct {
	kind string // sale, goods, document or payment
	name string // a stock number, or the name of a file
	note string // tells apart the payments for one sale
}

func recordsIn(b *book.Book) (all []record) {
	noError(b.Items(func(item book.Item) error {
		if item.Stock != "" { // a new, empty book learns of earlier goods without their numbers
			all = append(all, record{kind: "goods", name: item.Stock})
		}
		return nil
	}))
	for _, sale := range must(b.Trades(book.Sales)) {
		stock := must(b.PrivateOf(sale.Item)).Stock
		all = append(all, record{kind: "sale", name: stock})
		for _, payment := range sale.Payments {
			all = append(all, record{kind: "payment", name: stock, note: payment.Note})
		}
	}
	for _, file := range must(b.Files()) {
		all = append(all, record{kind: "document", name: file.Name})
	}
	return all
}

// backupModel is what the shop's backups should have. It knows a backup by the milliseconds of its date.
type backupModel struct {
	backedUp   map[record]bool    // all that was ever in a good backup
	contents   map[int64][]record // of each backup that was read
	order      map[int64]int      // in which the backups were written, whatever the clock said
	datedAhead map[int64]bool     // the backups that were written while isLedgerAhead was set
	// isLedgerAhead says that the ledger has an entry from a wrong year.
	isLedgerAhead bool
}

func newBackupModel() backupModel {
	return backupModel{backedUp: map[record]bool{}, contents: map[int64][]record{}, order: map[int64]int{}, datedAhead: map[int64]bool{}}
}

// noteBackup takes a backup for the latest, unless it is known already.
func (m *backupModel) noteBackup(made time.Time) {
	if _, known := m.order[made.UnixMilli()]; !known {
		m.order[made.UnixMilli()] = len(m.order)
		m.datedAhead[made.UnixMilli()] = m.isLedgerAhead
	}
}

// goodBackups returns the backups that are not damaged, beginning with the one that was written last.
func (s *loneShop) goodBackups() []backup.Generation {
	folder := s.drive
	if s.unplugged {
		folder += "-away"
	}
	good := filter(must(backup.List(folder)), func(g backup.Generation) bool { return !g.Damaged })
	for _, g := range slices.Backward(good) {
		s.noteBackup(g.Made)
	}
	slices.SortFunc(good, func(a, b backup.Generation) int {
		return cmp.Compare(s.order[b.Made.UnixMilli()], s.order[a.Made.UnixMilli()])
	})
	return good
}

func (s *loneShop) recordsOf(g backup.Generation) []record {
	if _, known := s.contents[g.Made.UnixMilli()]; !known {
		dir := s.t.TempDir()
		source := must(backup.OpenSource(g.Path, must(enroll.DecodePaperKey(s.sheet.Key))))
		noError(source.Unpack(dir))
		b := must(book.Open(filepath.Join(dir, source.Owner().FileName()), source.Owner()))
		defer b.Close()
		s.contents[g.Made.UnixMilli()] = recordsIn(b)
	}
	return s.contents[g.Made.UnixMilli()]
}

// restorable returns those of the backed-up records that some good backup has.
func (s *loneShop) restorable() map[record]bool {
	found := map[record]bool{}
	for _, g := range s.goodBackups() {
		for _, r := range s.recordsOf(g) {
			if s.backedUp[r] {
				found[r] = true
			}
		}
		if len(found) == len(s.backedUp) {
			break
		}
	}
	return found
}

func (s *loneShop) checkBackups() {
	restorable := s.restorable()
	for r := range s.backedUp {
		require(restorable[r], "the %v was in a good backup, and cannot be restored", r)
	}
}

// namedRecords is what the JSON of a restore names as lacking.
type namedRecords struct {
	OtherLines []struct {
		Sales  []string     `json:"not_restored"`
		Others namedByKinds `json:"also_not_restored"`
	} `json:"other_lines"`
	Earlier namedByKinds `json:"earlier_records"`
}

type namedByKinds struct{ Goods, Documents, Payments, Changed []string }

func namedIn(result *enroll.Recovered) (named namedRecords) {
	noError(json.Unmarshal(must(json.Marshal(result)), &named))
	return named
}

// has reports whether a record is named as part of another backup in the folder.
func (n namedRecords) has(r record) bool {
	for _, line := range n.OtherLines {
		byKind := map[string][]string{
			"sale": line.Sales, "document": line.Others.Documents, "payment": line.Others.Payments,
			// Goods that the restored book has without their number are named with their sale, or else as changed.
			"goods": slices.Concat(line.Others.Goods, line.Sales, line.Others.Changed),
		}
		if slices.Contains(byKind[r.kind], r.name) {
			return true
		}
	}
	return false
}
