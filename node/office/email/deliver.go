package email

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
)

const (
	// dailyMax bounds a member's notices in 24 hours. Warnings have dailyReserve more, so that a flood of offers or
	// messages cannot hold back a recall.
	dailyMax     = 6
	dailyReserve = 2
	// invoiceLag is how long after the notice of an offer a message counts as told too: an invoice follows its offer.
	invoiceLag = 30 * time.Second
	// searchSavePause is how often the progress of searches that find nothing is saved.
	searchSavePause = time.Hour
)

// Waiting is what waits for a member.
type Waiting struct {
	Offer  uint64 // the entry of the newest offer that needs an answer, or 0
	MailMs int64  // when the newest uncollected message from another business was stored, or 0
}

// Search returns those of the members to whom the entries from since on bring a stop or a warning.
type Search func(since uint64, members []ledger.PartyID) ([]ledger.PartyID, error)

// FindWarnings searches the entries that are new in a ledger of some size, and notes whom Deliver has to tell. The first
// call only notes the size. FindWarnings and Deliver must not run at the same time.
func (n *Notices) FindWarnings(size uint64, search Search) error {
	n.mu.Lock()
	since, subscribed := n.searched, n.members
	n.mu.Unlock()
	if since == size {
		return nil
	}
	var members, warned []ledger.PartyID
	for id, s := range subscribed {
		if party, err := ledger.ParsePartyID(id); err == nil && !s.Warned {
			members = append(members, party)
		}
	}
	if len(members) > 0 && since > 0 && since < size { // a restored ledger may be shorter
		var err error
		if warned, err = search(since, members); err != nil {
			return err
		}
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	isSaveDue := len(n.members) > 0 && n.clock().Sub(n.savedAt).Abs() >= searchSavePause
	if len(warned) == 0 && !isSaveDue {
		n.searched = size
		return nil
	}
	return n.save(size, warned, func(s *subscription) { s.Warned = true })
}

// Deliver sends the notices that are due. Each offer, message and warning brings at most one. A notice that fails is
// tried again after the quiet period, if something still waits.
func (n *Notices) Deliver(ctx context.Context, waitingFor func(ledger.PartyID) Waiting) error {
	n.mu.Lock()
	members := n.members
	n.mu.Unlock()
	for id, s := range members {
		party, err := ledger.ParsePartyID(id)
		if n.sender == nil || ctx.Err() != nil || err != nil || !s.mayBeTold(n.clock()) {
			continue
		}
		waiting, began := waitingFor(party), n.clock()
		if current, _ := n.Address(party); !s.hasNews(waiting, began) || current != s.Address {
			continue
		}
		sendErr := n.sender.SendWithin(ctx, serverTimeout, s.Address, noticeSubject, fmt.Sprintf(noticeText, n.sender.config.Name)+stopText)
		if sendErr != nil && ctx.Err() != nil {
			return nil
		}
		if err := n.update(party, func(s *subscription) {
			if s.Tried = n.clock().UnixMilli(); sendErr == nil {
				s.noteTold(waiting, began)
			}
		}); err != nil {
			return err
		}
		if problem := n.sender.Problem(); sendErr != nil && problem != "" {
			return errors.New(problem) // the others wait for the next round
		}
	}
	return nil
}

func (s subscription) mayBeTold(now time.Time) bool {
	limit := dailyMax
	if s.Warned {
		limit += dailyReserve
	}
	return now.Sub(time.UnixMilli(s.Tried)).Abs() >= quietPeriod && len(s.sentWithinDay(now)) < limit
}

func (s subscription) sentWithinDay(now time.Time) []int64 {
	return slices.DeleteFunc(slices.Clone(s.Sent), func(ms int64) bool { return now.Sub(time.UnixMilli(ms)).Abs() >= 24*time.Hour })
}

func (s subscription) hasNews(w Waiting, now time.Time) bool {
	clockWentBack := s.MailTold > now.UnixMilli() && w.MailMs > 0 && w.MailMs <= now.UnixMilli()
	return s.Warned || w.Offer > s.Notified || w.MailMs > s.MailTold || clockWentBack
}

func (s *subscription) noteTold(w Waiting, now time.Time) {
	s.MailTold = max(w.MailMs, min(s.MailTold, now.UnixMilli()))
	if w.Offer > s.Notified {
		s.Notified = w.Offer
		s.MailTold = max(s.MailTold, now.Add(invoiceLag).UnixMilli())
	}
	s.Warned = false
	s.Sent = append(s.sentWithinDay(now), now.UnixMilli())
}
