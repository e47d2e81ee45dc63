package shoplives

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// loneCase plays a fixed case in a shop on its own that has a backup folder and one sale.
func loneCase(t *testing.T, play func(*loneShop)) {
	suitetest.NeedLong(t)
	t.Parallel()
	s := newLoneShop(t, 1)
	defer s.end()
	s.start()
	play(s)
}

func TestRefusedClockStampsNothing(t *testing.T) {
	loneCase(t, func(s *loneShop) {
		s.payUnderRefusedClock(threeYears)
		s.payUnderRefusedClock(-threeYears)
	})
}

func TestRestoreFollowsDescent(t *testing.T) {
	for name, shift := range map[string]time.Duration{"ahead": threeYears, "behind": -threeYears} {
		t.Run(name, func(t *testing.T) {
			loneCase(t, func(s *loneShop) { s.payUnderConfirmedClock(shift) })
		})
	}
}

func TestBackupFromTheFutureHidesNoOtherCopy(t *testing.T) {
	loneCase(t, func(s *loneShop) {
		s.setClockAndConfirm(threeYears)
		s.pay()
		s.setClockAndConfirm(0)
		oldComputer := s.home
		s.loseComputer()
		newComputer := s.home
		s.useComputer(oldComputer)
		s.goOn()
		s.sell()
		s.useComputer(newComputer)
		code := s.backupStatus().ProblemCode
		require(code == backup.Newer, "after the old computer's sale, the new one has the problem %q", code)
	})
}

func TestWrongYearHasACure(t *testing.T) {
	loneCase(t, func(s *loneShop) {
		s.sellInWrongYear()
		s.loseComputer()
		ahead := filter(s.goodBackups(), func(g backup.Generation) bool { return s.datedAhead[g.Made.UnixMilli()] })
		_, err := s.recoverFrom(ahead[0].Path)
		require(fault.CodeOf(err) == account.DatedAhead, "restoring a file from the wrong year gives: %v", err)
	})
}

func TestFullDrive(t *testing.T) { loneCase(t, (*loneShop).fillDrive) }

func TestRestoreNamesGoodsAndDocuments(t *testing.T) {
	loneCase(t, func(s *loneShop) {
		oldComputer := s.home
		s.loseComputer()
		newComputer := s.home
		s.buy() // A-3, with invoice-3.txt
		s.pay() // for A-1
		s.useComputer(oldComputer)
		s.goOn()
		s.sell()
		s.useComputer(newComputer)
		named := namedIn(must(s.recoverFrom(s.drive)))
		require(len(named.OtherLines) == 1, "the result has %+v", named)
		for _, lack := range []namedByKinds{named.Earlier, named.OtherLines[0].Others} {
			got := slices.Concat(lack.Goods, lack.Documents, lack.Payments, lack.Changed)
			require(slices.Equal(got, []string{"A-3", "invoice-3.txt", "A-1"}), "the result names %+v", lack)
		}
	})
}

func TestRestoreStopsAtPlaceholder(t *testing.T) {
	loneCase(t, func(s *loneShop) {
		s.sell()
		s.sell()
		good := s.goodBackups()
		offload := func(g backup.Generation) string {
			placeholder := filepath.Join(s.drive, "."+filepath.Base(g.Path)+".icloud")
			noError(os.Rename(g.Path, placeholder))
			return placeholder
		}
		offload(good[2])
		placeholder := offload(good[0])
		s.useComputer(s.t.TempDir())
		_, err := s.recoverFrom(s.drive)
		require(fault.CodeOf(err) == backup.Offloaded, "with a placeholder for the newest file: %v", err)
		namesOnlyNewest := strings.Contains(err.Error(), good[0].Path) && !strings.Contains(err.Error(), good[2].Path)
		require(namesOnlyNewest, "the error names the wrong files: %v", err)

		// The placeholder for an ancestor is no obstacle.
		noError(os.Rename(placeholder, good[0].Path))
		s.restore()
	})
}

// useComputer goes over to another settings folder.
func (s *loneShop) useComputer(home string) {
	s.stopNodes()
	s.home = home
}

func (s *loneShop) goOn() {
	s.run(func(service *shoptest.Shop) { must(service.OwnBackup.GoOn(s.t.Context())) })
}
