package backup

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/keylog"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// removals has the earliest time at which a computer knew each key as revoked.
type removals map[sign.KeyID]time.Time

func readRemovals(b *book.Book) (removals, error) {
	notes, err := book.RemovedKey.All(b)
	all := removals{}
	for subject := range notes {
		keyText, timeText, _ := strings.Cut(subject, " ")
		key, keyErr := ledger.ParseKeyID(keyText)
		ms, timeErr := strconv.ParseInt(timeText, 10, 64)
		if at := time.UnixMilli(ms); keyErr == nil && timeErr == nil && !all.before(key, at) {
			all[key] = at
		}
	}
	return all, err
}

// before reports whether a key was removed before a time.
func (all removals) before(key sign.KeyID, at time.Time) bool {
	removed, ok := all[key]
	return ok && removed.Before(at)
}

// noteRemovals copies into the book the revocations that it lacks.
func noteRemovals(b *book.Book, keys keylog.Log) error {
	noted, err := readRemovals(b)
	for _, c := range keys.Revocations() {
		if err == nil && !c.Known.IsZero() && !noted.before(c.Key, c.Known.Add(time.Millisecond)) {
			err = book.RemovedKey.Set(b, fmt.Sprint(ledger.KeyIDText(c.Key), " ", c.Known.UnixMilli()), true)
		}
	}
	return err
}
