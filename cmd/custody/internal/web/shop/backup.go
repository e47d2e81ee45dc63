package shop

import (
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/lostentries"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
)

// backupInterval is how often an open page takes in other computers' changes, and retries a backup.
const backupInterval = 30 * time.Second

var backupForms = []*form{
	{Name: "record-again", Title: "Record it again", Button: "Try again", read: readAgain, Fields: []site.Field{site.LossID}},
	{Name: "dismiss-loss", Title: "It no longer holds", Button: "Take it off the list", run: dismissLoss, Fields: []site.Field{site.LossID},
		Note: "Nothing is signed. A sale leaves your list of sales, together with its payments."},
	{Name: "dismiss-missing", Title: "Go on with the book as it is", Button: "End the notice", run: dismissMissing,
		Note: "Compare your sales and payments with your invoices first. The notice ends on all your computers."},
}

// keepBackedUp syncs the private book until the server stops: regularly, and after each job.
func (s *server) keepBackedUp() {
	tick := time.NewTicker(backupInterval)
	defer tick.Stop()
	defer s.backUpLast()
	for {
		_ = s.Shop.SyncBook(s.backup.Attach(s.Ctx)) // each page shows the book's status
		select {
		case <-tick.C:
		case <-s.bookChanged:
		case <-s.Ctx.Done():
			return
		}
	}
}

func (s *server) backUpSoon() {
	select {
	case s.bookChanged <- struct{}{}:
	default:
	}
}

// Backup says when the private book was last backed up.
func (v *visit) Backup() string {
	if keeper := v.Shop.OwnBackup; keeper != nil {
		return v.ownBackupText(keeper.Status())
	}
	status, err := v.Shop.BookStatus()
	switch {
	case err != nil || status.Off:
		return "Your book is not backed up by itself."
	case status.ReadOnly:
		return "This computer may only read. Your other computers back up the book."
	case status.BackedUp.IsZero():
		return "Your book has no backup yet."
	}
	text := "Your book was backed up on " + v.Shop.Locale().Moment(status.BackedUp.In(v.Shop.Now().Location())) + "."
	if status.Unsent {
		text += " Later changes follow."
	}
	return text
}

type backupPage struct {
	backup.SyncStatus
	Losses  []lostentries.Loss
	Nodes   []string // addresses
	Reading meter.Reading
}

func (v *visit) showBackup() (err error) {
	v.Sync(site.PagePatience)
	if keeper := v.Shop.OwnBackup; keeper != nil {
		return v.Render("own-backup", "Backup", ownBackupPage{keeper.Inspect(), v.Shop.OwnBackupWarnings()})
	}
	p := backupPage{Reading: v.backup.Read(), Nodes: business.NodeAddresses(v.Shop.Client.Members())}
	if p.SyncStatus, err = v.Shop.BookStatus(); err != nil {
		return err
	}
	if p.Losses, err = v.Shop.Recovery.Losses(); err != nil {
		return err
	}
	return v.Render("backup", "Backup", p)
}

func readAgain(t *task, _ stock.Target) (request.Request, error) {
	t.ToBackup = true
	return request.Of(request.RecordAgain(site.Parsed(t, "event", ledger.ParseEventID))), nil
}

func dismissLoss(t *task) error {
	event := site.Parsed(t, "event", ledger.ParseEventID)
	if t.Invalid != nil {
		return t.Invalid
	}
	t.Text, t.ToBackup = "It is off the list.", true
	return t.Shop.Recovery.DismissLoss(event)
}

func dismissMissing(t *task) error {
	t.Text = "The notice has ended."
	return t.Shop.Storage.DismissMissing()
}
