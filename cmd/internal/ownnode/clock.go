package ownnode

import (
	"fmt"
	"os"
	"time"

	"github.com/custodyledger/custodyledger/node/keyfile"
)

// How far the clock may be from the time of the last use before a person must confirm the date.
const (
	AheadMax  = 30 * 24 * time.Hour
	BehindMax = 24 * time.Hour
)

// NotAfter is how long events may wait to be recorded. A ledger's time never goes back, so it must outlast a wrong
// date that went unnoticed.
const NotAfter = 2 * AheadMax

const dayLayout = "January 2, 2006"

// ClockJump is the error for a date that a person must confirm.
type ClockJump struct{ Last, Now time.Time }

func (e *ClockJump) Error() string {
	return fmt.Sprintf("this computer says that today is %s, but your records were last used on %s; a wrong date would stay in them for good",
		e.Now.Format(dayLayout), e.Last.In(e.Now.Location()).Format(dayLayout))
}

// CheckJump returns a *ClockJump if the wall clock has moved too far.
func CheckJump(last, now time.Time) error {
	if moved := now.Round(0).Sub(last); moved > AheadMax || moved < -BehindMax {
		return &ClockJump{last, now}
	}
	return nil
}

// CheckClock is CheckJump since the last NoteTime. If that note is unreadable, the age of the genesis counts.
func (d Dir) CheckClock(now time.Time) error {
	text, _ := os.ReadFile(d.Path(clockFile))
	last, err := time.Parse(time.RFC3339, string(text))
	if err != nil {
		info, err := os.Stat(d.Path(GenesisFile))
		if err != nil {
			return err
		}
		last = info.ModTime()
	}
	return CheckJump(last, now)
}

// NoteTime records a time that is taken to be right.
func (d Dir) NoteTime(now time.Time) error {
	return keyfile.Write(d.Path(clockFile), []byte(now.Format(time.RFC3339)), 0o600)
}

// DatedAhead is the error for a ledger that takes no events, because its time is too far ahead of the clock.
type DatedAhead struct{ Ledger, Now time.Time }

func (e *DatedAhead) Error() string {
	return fmt.Sprintf("your records have an entry dated %s, but this computer says that today is %s; dates in the records never go back, "+
		"so nothing can be signed before %s", e.Ledger.In(e.Now.Location()).Format(dayLayout), e.Now.Format(dayLayout),
		e.Ledger.Add(-NotAfter).In(e.Now.Location()).Format(dayLayout))
}

// CheckLedgerTime returns a *DatedAhead if an event that is signed now has expired by a ledger's time.
func CheckLedgerTime(ledgerMs uint64, now time.Time) error {
	if ledger := time.UnixMilli(int64(ledgerMs)); ledger.After(now.Add(NotAfter)) {
		return &DatedAhead{ledger, now}
	}
	return nil
}
