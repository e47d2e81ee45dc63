package shop

import (
	"context"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// lastBackupTimeout bounds the backup of a page that is closing.
const lastBackupTimeout = 5 * time.Minute

// aloneForms are for a shop whose ledger is on this computer.
var aloneForms = []*form{
	{Name: "backup-folder", Title: "Choose a backup folder", Button: "Back up there", run: setBackupFolder,
		Fields: []site.Field{{Name: "folder", Label: "Folder", Required: true, Wide: true}},
		Note: "Take one that outlives this computer: on a USB drive, or in your OneDrive, iCloud Drive or Dropbox. Paste its path here. " +
			"On Windows, right-click the folder and choose Copy as path. On a Mac, select it and press Option-Command-C."},
	{Name: "go-on", Title: "Go on with the records as they are", Button: "Go on", run: goOn,
		Note: "Do this only if you cannot bring back your backup. Sales and payments that this computer lacks stay missing, " +
			"and sold goods may show as in stock. The backups that have them stay in your folder."},
	{Name: "use-again", Title: "Go back to these records", Button: "Go back to them", run: useAgain,
		Note: "Do this only if you brought back the wrong backup. These records lack what you have entered in the restored ones, " +
			"which can then only be read."},
	{Name: "today", Title: "Enter today's date", Button: "Go on", run: confirmToday,
		Fields: []site.Field{{Name: "today", Label: "Today's date", Example: "2026-03-01", Required: true}},
		Note:   "Take it from a calendar or your phone, not from this computer."},
}

// aloneNotes replace the notes that tell of members.
var aloneNotes = map[string]string{
	"ask":       askNote,
	"to-setter": "It stays yours. Name and day stay in your own book.",
}

func setBackupFolder(t *task) error {
	keeper := t.Shop.OwnBackup
	if keeper == nil {
		return fault.New(fault.Invalid, "", "only a shop that keeps its records alone has a backup folder")
	}
	defer t.server.Sync(site.NodePatience) // Today shows the warnings of the last sync
	if err := keeper.SetFolder(t.Ctx, strings.Trim(t.Values["folder"], `"'`)); err != nil {
		return fault.At("folder", err)
	}
	status := keeper.Status()
	t.Text = "Your records are backed up in " + status.File + ". That file is kept up to date."
	for _, warning := range core.DriveWarnings(status) {
		t.Text += " " + warning.Message
	}
	return nil
}

func goOn(t *task) error {
	keeper := t.Shop.OwnBackup
	if keeper == nil {
		return fault.New(fault.Invalid, "", "only a shop that keeps its records alone has a backup folder")
	}
	if _, err := keeper.GoOn(t.Ctx); err != nil {
		return err
	}
	t.Text = "You go on with the records as they are."
	if t.Shop.Storage.Absent() {
		t.Text = "You have a new, empty private book. Quit and open the program again. Then fill in Letterhead, and import your stock list."
	}
	t.Shop.BackUp(t.Ctx)
	t.server.Sync(site.NodePatience) // Today shows the warnings of the last sync
	return nil
}

func useAgain(t *task) error {
	result, err := enroll.GoBack(t.Ctx, t.Account)
	if err != nil {
		return err
	}
	sentences := append([]string{"You work with these records again."}, result.Notes()...)
	if result.NewerBackup {
		sentences = append(sentences, "To confirm that, choose Go on with the records as they are, under Backup.")
	}
	t.Text = strings.Join(sentences, " ")
	t.server.Sync(site.NodePatience) // Today shows the warnings of the last sync
	return nil
}

func confirmToday(t *task) error {
	if err := t.Account.ConfirmToday(t.Values["today"]); err != nil {
		return err
	}
	t.server.Sync(site.NodePatience)
	t.Text = "Your records go on from today."
	return nil
}

// backUpLast saves what the closing page has not backed up yet.
func (s *server) backUpLast() {
	if keeper := s.Shop.OwnBackup; keeper != nil {
		ctx, cancel := context.WithTimeout(context.Background(), lastBackupTimeout)
		defer cancel()
		_ = keeper.Update(ctx) // the next start shows a failure
	}
}

// ownBackupText says when the records were last backed up.
func (v *visit) ownBackupText(status backup.Status) string {
	switch {
	case status.Sample:
		return "The sample shop has no backup."
	case status.BackedUp.IsZero():
		return "These records have no backup yet. Backups go to " + status.Folder + "."
	}
	text := "Your records were backed up on " + v.Shop.Locale().Moment(status.BackedUp.In(v.Shop.Now().Location())) + "."
	if status.Unsent {
		text += " Later changes have no backup yet."
	}
	return text
}

type ownBackupPage struct {
	backup.Status
	Warnings []business.Warning
}
