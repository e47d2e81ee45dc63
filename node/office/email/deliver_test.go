package email

import (
	"errors"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/office/email/emailtest"
)

func TestMailAndWarningsAreToldOnceAndCannotFlood(t *testing.T) {
	server, dir, now := emailtest.Start(t), t.TempDir(), time.Unix(1e9, 0)
	open := func() *Notices { // each round follows a restart
		n, err := OpenNotices(dir, newSender(server, None), func() time.Time { return now })
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	if err := open().SetAddress(t.Context(), ledger.PartyID{1}, shop); err != nil {
		t.Fatal(err)
	}
	var waiting Waiting
	size, recall := uint64(10), uint64(5)
	round := func(what string, later time.Duration, want int) {
		t.Helper()
		now = now.Add(later)
		size++
		before := len(server.To(shop))
		searchErr := open().FindWarnings(size, func(since uint64, members []ledger.PartyID) ([]ledger.PartyID, error) {
			if recall < since {
				return nil, nil
			}
			return members, nil
		})
		err := open().Deliver(t.Context(), func(ledger.PartyID) Waiting { return waiting })
		if got := len(server.To(shop)) - before; got != want || errors.Join(searchErr, err) != nil {
			t.Fatalf("%s: %d notices, want %d: %v, %v", what, got, want, searchErr, err)
		}
	}
	round("a recall from before", 0, 0)
	waiting.Offer = size
	round("an offer", 0, 1)
	waiting.MailMs = now.Add(time.Second).UnixMilli()
	round("its invoice", time.Hour, 0)
	waiting.MailMs = now.UnixMilli()
	round("a request", 0, 1)
	recall = size
	round("a recall within the hour", time.Minute, 0)
	round("that recall an hour later", time.Hour, 1)
	round("nothing new", 48*time.Hour, 0)

	for range dailyMax {
		waiting.MailMs = now.UnixMilli()
		round("a message every hour", time.Hour, 1)
	}
	waiting.MailMs = now.UnixMilli()
	round("one message too many", time.Hour, 0)
	for range dailyReserve {
		recall = size
		round("a recall during the flood", time.Hour, 1)
	}
	recall = size
	round("one recall too many", time.Hour, 0)
	round("that recall the next day", 24*time.Hour, 1)

	now = now.AddDate(-1, 0, 0)
	waiting.MailMs = now.UnixMilli()
	round("a message after the clock was put back", 0, 1)
	round("the same message", time.Hour, 0)
}
