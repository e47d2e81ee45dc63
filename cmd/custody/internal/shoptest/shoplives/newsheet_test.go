package shoplives

import (
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// tryNewSheet replaces the sheet under the computer's clock, and accepts the given warnings.
func (s *loneShop) tryNewSheet(accepted ...fault.Code) error {
	a := s.account()
	defer a.Close()
	plan := must(enroll.PlanNewSheet(s.t.Context(), a, nil))
	if _, err := plan.Commit(s.t.Context(), a, enroll.Accept(accepted...)); err != nil {
		return err
	}
	s.sheet = plan.Sheet
	return nil
}

func TestNewSheetInWrongYearNeedsApproval(t *testing.T) {
	loneCase(t, func(s *loneShop) {
		s.setClockAndConfirm(threeYears)
		err := s.tryNewSheet()
		require(fault.CodeOf(err) == enroll.SheetDateDoubtful, "a new sheet in a wrong year gives: %v", err)
		s.sell()
		err = s.tryNewSheet()
		require(fault.CodeOf(err) == enroll.SheetDateDoubtful, "a new sheet after a sale in a wrong year gives: %v", err)
	})
}

func TestNewSheetInWrongYearIsNamedAsCause(t *testing.T) {
	loneCase(t, func(s *loneShop) {
		first := s.sheet
		s.setClockAndConfirm(threeYears)
		noError(s.tryNewSheet(enroll.SheetDateDoubtful))
		s.setClockAndConfirm(0)
		_, err := s.recoverFrom(s.drive)
		require(fault.CodeOf(err) == enroll.SheetDatedAhead, "restoring with the sheet from the wrong year gives: %v", err)

		// The error names a file that the earlier sheet brings back.
		s.sheet = first
		must(s.recoverFrom(err.(*fault.Error).Values["file"]))
	})
}

func TestNewSheetOnAnOrdinaryDayNeedsNoApproval(t *testing.T) {
	loneCase(t, func(s *loneShop) { noError(s.tryNewSheet()) })
}
