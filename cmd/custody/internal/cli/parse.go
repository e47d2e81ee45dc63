package cli

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// ParseParty reads an argument that is a party id; the error says where ids are found.
func ParseParty(text string) (ledger.PartyID, error) {
	id, err := ledger.ParsePartyID(words.Unspaced(text))
	if err != nil {
		return id, fmt.Errorf("%w; ask the party for its id, as 'custody key show' prints it", err)
	}
	return id, nil
}

// Deadline reads a term from now on, such as 14d or 36h, or a day, which counts
// to its end in UTC.
func Deadline(now time.Time, text string) (time.Time, error) {
	if day, err := time.Parse(time.DateOnly, text); err == nil {
		return day.Add(24*time.Hour - time.Millisecond), nil
	}
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return at, nil
	}
	if number, ok := strings.CutSuffix(text, "d"); ok {
		if days, err := strconv.ParseUint(number, 10, 16); err == nil && days > 0 {
			return now.Add(time.Duration(days) * 24 * time.Hour), nil
		}
	}
	if term, err := time.ParseDuration(text); err == nil && term > 0 {
		return now.Add(term), nil
	}
	return time.Time{}, errors.New("expected a term such as 14d or 36h, a day such as 2027-01-31, or a time such as 2027-01-31T18:00:00Z")
}

// Deadline is the function of that name, from now on.
func (a *App) Deadline(text string) (time.Time, error) { return Deadline(a.Now(), text) }

// DueDate is like Deadline, but a term in days means the end of its last day, as if the date had
// been typed. The ledger lets goods be worked on together only if their terms are equal.
func DueDate(now time.Time, text string) (time.Time, error) {
	due, err := Deadline(now, text)
	if err != nil || !strings.HasSuffix(text, "d") {
		return due, err
	}
	days := int(due.Sub(now) / (24 * time.Hour))
	return Deadline(now, now.AddDate(0, 0, days).Format(time.DateOnly))
}

// DueDate calls the function DueDate with the current time.
func (a *App) DueDate(text string) (time.Time, error) { return DueDate(a.Now(), text) }

// EventBytes reads an event id for a field of another event.
func EventBytes(text string) ([]byte, error) {
	id, err := ledger.ParseEventID(text)
	return id[:], err
}
