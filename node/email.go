package node

import (
	"errors"
	"path/filepath"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/badnews"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/office/email"
	"github.com/custodyledger/custodyledger/node/office/mailbox"
	"github.com/custodyledger/custodyledger/node/store"
)

const (
	noticePause      = 10 * time.Second
	serverCheckPause = 5 * time.Minute
	alertTimeout     = time.Minute // the next backup waits meanwhile
	// After a search for warnings, the next one waits searchRest times as long as the search took, up to searchPauseMax.
	searchRest     = 100
	searchPauseMax = time.Hour
)

// openEmail checks the mail server at the start, and again while it has a problem.
func (n *Node) openEmail(association string) {
	if n.email = n.config.SMTP.Sender(association, datadir.EmailFailurePath(n.config)); n.email == nil {
		return
	}
	checked, logger := false, countRepeats(n.logger)
	n.every(serverCheckPause, func() {
		if !checked || n.email.Problem() != "" {
			if err := n.email.Check(n.ctx); err != nil && n.ctx.Err() == nil {
				logger.Warn("mail server check failed", "error", err)
			}
		}
		checked = true
	})
}

// alert mails the operator, and reports whether the server took the message or is still at it.
func (n *Node) alert(subject, text string) bool {
	if n.config.SMTP.AlertsTo == "" {
		return false
	}
	err := n.email.SendWithin(n.ctx, alertTimeout, n.config.SMTP.AlertsTo, subject+" on "+n.name, text)
	if errors.Is(err, email.ErrUnconfirmed) {
		return true
	}
	if err != nil {
		n.logger.Error("failed to mail an alert", "error", err)
	}
	return err == nil
}

// openNotices returns nil if the addresses cannot be read.
func (n *Node) openNotices(mail *mailbox.Store, clock func() time.Time) api.Notices {
	notices, err := email.OpenNotices(filepath.Join(n.config.DataDir, datadir.RequestsFolder), n.email, clock)
	if err != nil {
		n.logger.Error("failed to load members' e-mail addresses; notices are disabled", "error", err)
		return nil
	}
	if n.email == nil {
		return notices
	}
	waitingFor := func(party ledger.PartyID) email.Waiting {
		storedMs, _ := mail.NewestMail(n.ctx, party) // the mailbox logs its failures, and the next round asks again
		return email.Waiting{Offer: n.newestOffer(party, clock()), MailMs: storedMs}
	}
	logger := countRepeats(n.logger)
	var nextSearch time.Time
	n.every(noticePause, func() {
		if began := time.Now(); !began.Before(nextSearch) {
			if err := n.findWarnings(notices); err != nil && n.ctx.Err() == nil {
				logger.Warn("failed to search for warnings to mail", "error", err)
			}
			nextSearch = time.Now().Add(min(searchRest*time.Since(began), searchPauseMax))
		}
		if err := notices.Deliver(n.ctx, waitingFor); err != nil {
			logger.Warn("failed to mail a notice", "error", err)
		}
	})
	return notices
}

// findWarnings notes the members whose goods have got a stop or a warning. It does nothing while the advisory index is
// catching up.
func (n *Node) findWarnings(notices *email.Notices) error {
	snapshot := n.store.Snapshot()
	defer snapshot.Close()
	if snapshot.Size() > n.advisories.Size()+advisoriesBacklog {
		return nil
	}
	current := badnews.Ledger{Genesis: n.genesis, ID: n.id, Snapshot: snapshot, Index: n.advisories}
	return notices.FindWarnings(snapshot.Size(), func(since uint64, members []ledger.PartyID) ([]ledger.PartyID, error) {
		return current.Warned(n.ctx, since, members)
	})
}

// newestOffer returns the index of the newest offer that waits for a party's answer, among its first page of goods.
func (n *Node) newestOffer(party ledger.PartyID, now time.Time) (newest uint64) {
	snapshot := n.store.Snapshot()
	defer snapshot.Close()
	items, _ := snapshot.Items(store.ByOffered, party, ledger.ItemID{}, store.PageMax) // the next round asks again
	for _, id := range items {
		item, _ := snapshot.Item(id)
		for _, offer := range item.Offers {
			if offer.To == party && !offer.Declined && offer.ExpiresAt > unixMs(now) {
				newest = max(newest, offer.Index)
			}
		}
	}
	return newest
}
