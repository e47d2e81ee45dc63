package backup

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/durable"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of the warnings about a change of sheets that did not run to its end.
const (
	SheetPending  fault.Code = "sheet-change-pending"  // the change is neither finished nor undone yet
	SheetFinished fault.Code = "sheet-change-finished" // the new sheet is in force
	SheetUndone   fault.Code = "sheet-change-undone"   // the new sheet is not in force, and never will be
)

// ErrOtherSheet says that the sheet which a change was to replace is no longer the one in force.
var ErrOtherSheet = errors.New("another new sheet was made meanwhile, and stays in force; destroy this one")

const (
	// sheetChangeFile has a SheetChange. It is in no backup.
	sheetChangeFile = "sheet-change.json"
	// sheetChangeShown is how long a person is told what became of an interrupted change.
	sheetChangeShown = 3 * 24 * time.Hour
	// sheetTextBytesMax bounds the reading of a file that may have a sheet's text.
	sheetTextBytesMax = 64 << 10
)

// SheetChange is the replacement of a recovery sheet. It is on disk before the sheet's file is, and until the person
// has been told the result. It has the signed events, so finishing it needs no passphrase.
type SheetChange struct {
	Sheet      *Sheet              `json:"sheet"`
	Addition   ledger.SignedEvent  `json:"addition"`
	Revocation *ledger.SignedEvent `json:"revocation,omitempty"` // of the earlier sheet's key, where the rules allow that
	// File is the absolute path of the sheet's text. It is empty if the person has confirmed a printed sheet.
	File       string `json:"file,omitempty"`
	FileSHA256 []byte `json:"file_sha256,omitempty"`

	Stage fault.Code `json:"stage"` // SheetPending, SheetFinished or SheetUndone
	// EarlierBackups are the times of the folder's backups that the sheet does not open.
	EarlierBackups []time.Time `json:"earlier_backups,omitempty"`
	OldKeyRevoked  bool        `json:"old_key_revoked,omitzero"`
	// Told is when a later command first found the change settled.
	Told time.Time `json:"told,omitzero"`
}

// SheetNotice is what a person is told of a SheetChange.
type SheetNotice struct {
	Stage fault.Code `json:"stage"`
	Made  time.Time  `json:"made"`
	File  string     `json:"file,omitempty"`
}

// ReadSheetChange returns nil if no change is on record. It takes an unreadable file for none, because checkSheet
// still finds a change that has reached the ledger.
func ReadSheetChange(d ownnode.Dir) *SheetChange {
	var c SheetChange
	if text, err := os.ReadFile(d.Path(sheetChangeFile)); err != nil || json.Unmarshal(text, &c) != nil || c.Sheet == nil {
		return nil
	}
	return &c
}

func (c *SheetChange) save(d ownnode.Dir) error {
	text, err := json.Marshal(c)
	if err != nil {
		return err
	}
	return account.SaveFile(d.Path(sheetChangeFile), text)
}

// sheetNotice returns nil if there is nothing to tell.
func (k *Keeper) sheetNotice() *SheetNotice {
	c := ReadSheetChange(k.node.Dir)
	if c == nil {
		return nil
	}
	return &SheetNotice{Stage: c.Stage, Made: c.Sheet.Made, File: c.File}
}

// OfferSheet is called before a sheet is shown for printing. Until ChangeSheet follows, the shop is told that this
// sheet is not in force.
func (k *Keeper) OfferSheet(ctx context.Context, sheet *Sheet) error {
	return k.locked(ctx, func(s *state) error {
		if _, err := k.settleSheet(ctx, s); err != nil {
			return err
		}
		return (&SheetChange{Sheet: sheet, Stage: SheetUndone}).save(k.node.Dir)
	})
}

// ChangeSheet writes text to the change's File, if it has one, and has all later backups encrypted to its sheet alone.
// It updates the change. After an error, the Stage is SheetPending if a later command has to settle the change.
// The caller tells the person the result, and calls EndSheetChange.
func (k *Keeper) ChangeSheet(ctx context.Context, c *SheetChange, text []byte) error {
	// The lock keeps a backup from naming one sheet while it is encrypted to another.
	return k.locked(ctx, func(s *state) error {
		last, err := k.settleSheet(ctx, s)
		if err != nil {
			return err
		}
		if last != nil && last.Stage == SheetFinished && last.Sheet.Has(c.Sheet.Key) { // this is a second attempt
			*c = *last
			return nil
		}
		if inForce, _ := ReadSheet(k.node.Dir); !c.Sheet.Follows(inForce) { // a new sheet is also the cure for a damaged file
			return ErrOtherSheet
		}

		// The record comes before the sheet's file, so that no sheet exists that the next command does not know of.
		sum := sha256.Sum256(text)
		c.FileSHA256 = sum[:]
		c.Stage = SheetPending
		if err := c.save(k.node.Dir); err != nil {
			c.Stage = SheetUndone
			return err
		}

		// The file comes before the ledger, so that no backup ever needs a sheet that nobody has.
		if c.File != "" {
			if err := keyfile.WriteNew(c.File, text, 0o600); err != nil {
				err = fmt.Errorf("the new sheet cannot be written, so nothing was changed; name another place: %w", err)
				return errors.Join(err, k.undo(c), k.removeSheetChange())
			}
		}
		return k.finish(ctx, s, c)
	})
}

// EndSheetChange stops the notices about a settled change to the given sheet.
func (k *Keeper) EndSheetChange(ctx context.Context, sheet *Sheet) error {
	return k.locked(ctx, func(*state) error {
		if c := ReadSheetChange(k.node.Dir); c == nil || !c.Sheet.Has(sheet.Key) {
			return nil
		}
		return k.removeSheetChange()
	})
}

// removeSheetChange leaves a change that is not settled.
func (k *Keeper) removeSheetChange() error {
	if c := ReadSheetChange(k.node.Dir); c == nil || c.Stage == SheetPending {
		return nil
	}
	return durable.RemoveAll(k.node.Path(sheetChangeFile))
}

// SettleSheet finishes or undoes an interrupted change of sheets, and returns the change on record, or nil.
// It is for the start of a command, and so begins and ends the time in which a person is told of the change.
func (k *Keeper) SettleSheet(ctx context.Context) (c *SheetChange, err error) {
	lockedErr := k.locked(ctx, func(s *state) error {
		c, err = k.settleSheet(ctx, s)
		switch {
		case err != nil || c == nil:
			return err
		case c.Told.IsZero():
			c.Told = k.now()
			return c.save(k.node.Dir)
		case k.now().Sub(c.Told).Abs() > sheetChangeShown:
			return k.removeSheetChange()
		}
		return nil
	})
	return c, lockedErr
}

// settleSheet finishes a pending change if the person has its sheet or the ledger has its key, and undoes any other.
// The caller holds the lock, so the command that began the change is no longer at work on it.
func (k *Keeper) settleSheet(ctx context.Context, s *state) (*SheetChange, error) {
	c := ReadSheetChange(k.node.Dir)
	if c == nil || c.Stage != SheetPending {
		return c, nil
	}
	if err := k.node.CheckInUse(); err != nil {
		return c, err
	}
	c.removeTemporaryFiles()
	isRecorded, err := k.isLive(ctx, c.Sheet)
	if err != nil {
		return c, err
	}
	isHandedOver := c.File == "" || c.IsText(c.File)
	if !isRecorded && !isHandedOver {
		return c, k.undo(c)
	}
	if err := k.finish(ctx, s, c); err != nil && c.Stage == SheetPending {
		return c, err
	}
	return c, nil
}

// finish puts the sheet in force, or undoes the change if the ledger refuses the sheet's key. Each step can be repeated.
func (k *Keeper) finish(ctx context.Context, s *state, c *SheetChange) error {
	// The ledger learns of the key first, so that every backup for the sheet can be restored with it.
	recordErr := k.record(ctx, c.Addition)
	if recordErr != nil && !isRefusedForGood(recordErr) {
		return recordErr
	}
	isLive, err := k.isLive(ctx, c.Sheet)
	if err != nil {
		return err
	}
	if !isLive {
		refusal := errors.Join(errors.New("the ledger does not have the key of the new sheet, so nothing was changed"), recordErr)
		return errors.Join(refusal, k.undo(c))
	}

	// From here on, backups are for the new sheet, and the next Update writes one.
	s.Book = ""
	if err := c.Sheet.save(k.node.Dir); err != nil {
		return err
	}
	if c.Revocation != nil {
		err := k.record(ctx, *c.Revocation)
		if err != nil && !isRefusedForGood(err) {
			return err
		}
		c.OldKeyRevoked = err == nil
	}
	c.EarlierBackups = nil
	for _, g := range k.generations(*s) {
		c.EarlierBackups = append(c.EarlierBackups, g.Made)
	}
	return c.enter(k.node.Dir, SheetFinished)
}

func isRefusedForGood(err error) bool {
	refusal, ok := errors.AsType[*client.Refused](err)
	return ok && !refusal.EarlierSendUnknown
}

// undo gives the change up, and deletes the file of its sheet.
func (k *Keeper) undo(c *SheetChange) error {
	if c.File != "" && c.IsText(c.File) {
		_ = os.Remove(c.File) // the notice says that the sheet opens nothing
	}
	return c.enter(k.node.Dir, SheetUndone)
}

// enter changes the Stage only if the disk takes that.
func (c *SheetChange) enter(d ownnode.Dir, stage fault.Code) error {
	next := *c
	next.Stage = stage
	if err := next.save(d); err != nil {
		return err
	}
	*c = next
	return nil
}

// record appends an event. An event that is on the ledger already is not recorded again.
func (k *Keeper) record(ctx context.Context, event ledger.SignedEvent) error {
	receipt, err := k.client.Append(ctx, event)
	if err == nil {
		k.account.Journal(k.client, event, receipt)
	}
	return err
}

func (k *Keeper) isLive(ctx context.Context, sheet *Sheet) (bool, error) {
	keys, err := k.liveKeys(ctx)
	return slices.ContainsFunc(keys, func(view *custodyv1.KeyView) bool { return sheet.Has(view.Key) }), err
}

// IsText reports whether a file has the text of the change's sheet.
func (c *SheetChange) IsText(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	text, err := keyfile.ReadLimited(path, sheetTextBytesMax)
	sum := sha256.Sum256(text)
	return err == nil && bytes.Equal(sum[:], c.FileSHA256)
}

// removeTemporaryFiles deletes the hidden copy of the sheet that an interrupted keyfile.WriteNew leaves beside the File.
func (c *SheetChange) removeTemporaryFiles() {
	if c.File == "" {
		return
	}
	folder, name := filepath.Split(c.File)
	entries, _ := os.ReadDir(folder) // its drive may be unplugged
	for _, entry := range entries {
		if path := filepath.Join(folder, entry.Name()); strings.HasPrefix(entry.Name(), "."+name+".") && c.IsText(path) {
			_ = os.Remove(path) // only its owner can read it
		}
	}
}
