package business

import (
	"errors"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
)

// LossNoticedAt is when the book last found that the ledger had lost entries, in RFC 3339.
const LossNoticedAt book.Setting = "loss noticed"

// LossNoticed returns when the book last found entries missing, or zero.
func (s *Business) LossNoticed() (time.Time, error) {
	text, err := s.Book.Setting(LossNoticedAt)
	at, _ := time.Parse(time.RFC3339, text)
	return at, err
}

// WasRestored reports whether the ledger is known to have gone back to a backup, with or without a record.
func (s *Business) WasRestored() (bool, error) {
	if len(s.Client.Members().Recoveries) > 0 {
		return true, nil
	}
	at, err := s.LossNoticed()
	return !at.IsZero(), err
}

// ExplainLoss turns the refusal of an item as not found into a *Refusal that names a recovery of the ledger as its
// cause, or as a possible one. On a ledger without a recovery, and for any other error, it returns err.
func (s *Business) ExplainLoss(item ledger.ItemID, err error) error {
	refused, ok := errors.AsType[*client.Refused](err)
	if !ok || refused.EarlierSendUnknown {
		return err
	}
	_, isExplained := errors.AsType[*Refusal](err)
	isNotFound := refused.Reason == contract.ReasonNotFound || refused.Reason == ledger.UnknownItem
	if isExplained || !isNotFound {
		return err
	}
	losses, _ := s.Book.Losses() // on an error, the recovery is named only as a possible cause
	if slices.ContainsFunc(losses, func(l book.Loss) bool { return !l.Settled && l.Item == item }) {
		return NewRefusal(refused, LostInRecovery,
			"The ledger was restored after a breakdown, and has lost your entries on "+s.ItemName(item)+".")
	}
	if wasRestored, _ := s.WasRestored(); !wasRestored {
		return err
	}
	return NewRefusal(refused, LostInRecovery, "The ledger does not have "+s.ItemName(item)+", or does not show it to you. "+
		"It was restored after a breakdown, and may have lost the entries then.")
}

// RecoveryNews is for how long a recovery of the ledger stays in the inbox.
const RecoveryNews = 30 * 24 * time.Hour

// RecentRecoveries returns the times, in Unix milliseconds, of the known recoveries that are still news.
func (s *Business) RecentRecoveries() (times []uint64) {
	for _, r := range s.Client.Members().Recoveries {
		if s.Now().Sub(time.UnixMilli(int64(r.At))) < RecoveryNews {
			times = append(times, r.At)
		}
	}
	return times
}
