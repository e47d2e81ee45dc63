package shoplives

import (
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
)

func (s *loneShop) stockStone() (stone stock.Target) {
	s.run(func(service *shoptest.Shop) { stone = s.registerStone(service) })
	return stone
}

func (s *loneShop) sellTo(stone stock.Target, customer string) (err error) {
	s.run(func(service *shoptest.Shop) {
		sale := retail.Sale{Customer: customer, Price: money.Stored("900 EUR")}
		_, err = s.execute(service, must(service.Retail.PlanSale(s.t.Context(), stone, sale)))
	})
	return err
}

func TestRestoreAfterACuredWrongYear(t *testing.T) {
	loneCase(t, func(s *loneShop) {
		same, different := s.stockStone(), s.stockStone()
		s.setClockAndConfirm(threeYears)
		noError(s.sellTo(same, "Customer A"))
		noError(s.sellTo(different, "Customer B"))
		s.setClockAndConfirm(0)
		must(s.recoverFrom(s.drive))
		noError(s.sellTo(same, "Customer A"))
		noError(s.sellTo(different, "Customer C"))
		s.chooseFolder()

		s.useComputer(s.t.TempDir())
		lines := must(s.recoverFrom(s.drive)).OtherLines
		require(len(lines) == 1, "the result has %d other lines", len(lines))
		if !lines[0].DatedAhead {
			t.Error("the result offers the backup from the wrong year")
		}
		if !slices.Equal(lines[0].NotRestored, []string{"A-3"}) {
			t.Errorf("the result says that the sales of %q are lacking, want only A-3", lines[0].NotRestored)
		}

		a := s.account()
		defer a.Close()
		listed := must(enroll.BackupLines(t.Context(), a, s.sheet, s.drive))
		require(len(listed) == 2, "the list has %d lines", len(listed))
		require(!listed[0].DatedAhead && listed[1].DatedAhead, "the list does not mark only the wrong year's line")
	})
}

func TestNamedBackupIsNotStoppedByAWrongYear(t *testing.T) {
	loneCase(t, func(s *loneShop) {
		s.setClockAndConfirm(threeYears)
		s.sell()
		s.setClockAndConfirm(0)
		must(s.recoverFrom(s.goodBackups()[1].Path))
		s.chooseFolder()
	})
}

// This test follows the advice for a folder without a backup from before the wrong date.
func TestRecordsOfAWrongYearCanBeRead(t *testing.T) {
	loneCase(t, func(s *loneShop) {
		s.setClockAndConfirm(threeYears)
		s.sell()
		s.run(func(service *shoptest.Shop) { noError(service.OwnBackup.DeleteOlder(t.Context())) })
		s.useComputer(s.t.TempDir())
		s.setClock(0)
		_, err := s.recoverFrom(s.drive)
		require(fault.CodeOf(err) == account.DatedAhead, "restoring under the true date gives: %v", err)

		s.setClock(threeYears)
		must(s.recoverFrom(s.drive))
		s.setClockAndConfirm(0)
		s.run(func(service *shoptest.Shop) {
			noError(service.SyncLedger(t.Context()))
			sales := must(service.Book.Trades(book.Sales))
			require(len(sales) == 2, "the restored book has %d sales", len(sales))
		})
	})
}

func TestSaleUnderAClockThatWasSetBack(t *testing.T) {
	loneCase(t, func(s *loneShop) {
		stone := s.stockStone()
		s.setClockAndConfirm(-2 * day)
		err := s.sellTo(stone, "Customer A")
		require(fault.CodeOf(err) == planning.GoodsDatedAhead, "the sale gives the code %q: %v", fault.CodeOf(err), err)
		s.setClockAndConfirm(0)
		noError(s.sellTo(stone, "Customer A"))
	})
}
