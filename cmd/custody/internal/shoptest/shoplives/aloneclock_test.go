package shoplives

import (
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/nodetest/mistaketest"
)

const (
	day        = 24 * time.Hour
	threeYears = 3 * 365 * day
)

// wrongClocks are all refused until a person confirms the date.
var wrongClocks = []time.Duration{threeYears, 40 * day, -2 * day, -threeYears}

// shiftFile, in the settings folder, has the duration that the node of these tests adds to the clock.
const shiftFile = "clock-shift"

var buildShiftableNode sync.Once

// useShiftableNode puts a custodyd that obeys shiftFile first on the PATH. The released program has no such setting.
func useShiftableNode(t *testing.T) {
	buildShiftableNode.Do(func() {
		const run, restore = "cmd/custodyd/selfkept.go", "cmd/custodyd/internal/alone/found.go"
		// clock returns the source of a shifted clock. settings is an expression for the settings folder.
		clock := func(settings string) string {
			return `func() time.Time {
				text, _ := os.ReadFile(` + settings + ` + "/` + shiftFile + `")
				shift, _ := time.ParseDuration(string(text))
				return time.Now().Add(shift)
			}`
		}
		overlay := mistaketest.Overlay(t,
			mistaketest.Edit{File: run, Old: `"os/signal"`, New: `"os"; "os/signal"`},
			mistaketest.Edit{File: run, Old: "Clock: time.Now,", New: "Clock: " + clock(`string(d) + "/../../.."`) + ","},
			mistaketest.Edit{File: restore, Old: `"os"`, New: `"os"; "strings"`},
			mistaketest.Edit{File: restore, Old: "RecordedAt, time.Now())", New: "RecordedAt, " + clock(`strings.Split(string(d), "/starting/")[0]`) + "())"})
		folder := filepath.Join(programtest.Dir(t), "shiftable") + string(filepath.Separator)
		build := exec.Command("go", "build", overlay, "-ldflags=-w", "-o", folder, "./cmd/custodyd")
		build.Dir = mistaketest.Root(t)
		if output, err := build.CombinedOutput(); err != nil {
			t.Fatalf("building custodyd: %v\n%s", err, output)
		}
		os.Setenv("PATH", folder+string(os.PathListSeparator)+os.Getenv("PATH"))
	})
}

// account returns an account with the computer's clock.
func (s *loneShop) account() *account.Account {
	a := newAccount(s.home)
	shift := s.shift
	a.Now = func() time.Time { return time.Now().Add(shift) }
	if a.ChooseProfile() == nil && a.OwnNode() != nil && a.OwnNode().CheckClock(a.Now()) != nil {
		a.Timeout = offlineTimeout // the node will not start
	}
	return a
}

// setClock moves the clock of the shop's programs away from the true time. They are not running meanwhile.
func (s *loneShop) setClock(shift time.Duration) {
	s.stopNodes()
	s.shift = shift
	s.steps = append(s.steps, "     the clock is off by "+shift.String())
	noError(os.WriteFile(filepath.Join(s.home, shiftFile), []byte(shift.String()), 0o600))
}

func (s *loneShop) setClockAndConfirm(shift time.Duration) {
	s.setClock(shift)
	a := s.account()
	defer a.Close()
	noError(a.ConfirmToday(a.Now().Format(time.DateOnly)))
}

func (s *loneShop) payUnderRefusedClock(shift time.Duration) {
	s.setClock(shift)
	s.pay()
	code := s.backupStatus().ProblemCode
	s.setClock(0)
	s.checkDateOfNextBackup()
	require(code == account.ClockJumped, "a backup under a refused clock fails with the code %q", code)
}

// payUnderConfirmedClock leaves a backup with a wrong date in the folder. It restores that backup, and then a descendant.
func (s *loneShop) payUnderConfirmedClock(shift time.Duration) {
	s.plug(true)
	s.setClockAndConfirm(shift)
	s.pay()
	status := s.backupStatus()
	require(!status.Unsent, "no backup is written under a confirmed clock: %s", status.Problem)
	s.setClockAndConfirm(0)
	s.loseComputer()
	s.checkDateOfNextBackup()
	s.loseComputer()
}

// checkDateOfNextBackup buys a stone, and expects that no earlier clock has a say in the date of the backup.
func (s *loneShop) checkDateOfNextBackup() {
	s.plug(true)
	s.buy()
	made := s.backupStatus().BackedUp
	require(time.Since(made).Abs() < day, "the clock is right again, but the backup is dated %v", made)
}

// sellInWrongYear dates the ledger ahead, so that it takes no more entries, and follows the advice of the refusal.
func (s *loneShop) sellInWrongYear() {
	s.plug(true)
	s.sell()
	s.setClockAndConfirm(threeYears)
	s.isLedgerAhead = true
	s.sell()
	s.setClockAndConfirm(0)
	for range s.random.IntN(2) * 12 { // more backups than the thinning keeps in a row, all with the true date
		s.pay()
	}
	s.run(func(service *shoptest.Shop) {
		_, err := s.execute(service, s.planStone(service))
		require(fault.CodeOf(err) == account.DatedAhead, "registering after a wrong year gives: %v", err)
	})
	before := filter(s.goodBackups(), func(g backup.Generation) bool { return !s.datedAhead[g.Made.UnixMilli()] })[0]
	require(s.order[before.Made.UnixMilli()] == s.firstAheadSince(before)-1, "the last backup from before the wrong year is gone")
	s.restore()
	s.sell()
}

// firstAheadSince returns the place in the order of the first backup after g whose ledger was dated ahead.
func (s *loneShop) firstAheadSince(g backup.Generation) int {
	first := len(s.order)
	for made, place := range s.order {
		if s.datedAhead[made] && place > s.order[g.Made.UnixMilli()] {
			first = min(first, place)
		}
	}
	return first
}
