package backup

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"slices"
	"time"

	"filippo.io/age"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger/durable"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SheetUnusable is the code of records that do not show which recovery sheet could restore them.
const SheetUnusable fault.Code = "sheet-unusable"

// sheetFile has a Sheet. Every release copies the node's identity folder into its backups.
const sheetFile = ownnode.IdentityFolder + "/sheet.json"

// spareSheetFile has the same Sheet, which nothing but the passphrase could make again. It is in no backup.
const spareSheetFile = "sheet-spare.json"

// Sheet is what a shop's records keep of a recovery sheet that has replaced the first one. The rules let no key of a
// shop appoint a recovery key, so the ledger knows the sheet's key only as one that may administer the shop's keys.
type Sheet struct {
	Key []byte `json:"key"` // public
	// Secret is the shop's keyfile.Key.ReferenceSecret, encrypted to Key. It came from the first sheet's key, and
	// must stay the same, or the ledger would no longer recognize the stock numbers.
	Secret []byte `json:"secret"`
	// Made is the date that is printed on the sheet.
	Made time.Time `json:"made,omitzero"`
	// Earlier are the public keys of the replacement sheets that came before this one.
	Earlier [][]byte `json:"earlier,omitempty"`
}

// NewSheet returns the Sheet of a key.
func NewSheet(key sign.PublicKey, referenceSecret []byte) (*Sheet, error) {
	recipient, err := mail.RecipientOf(key)
	if err != nil {
		return nil, err
	}
	var sealed bytes.Buffer
	w, err := age.Encrypt(&sealed, recipient)
	if err != nil {
		return nil, err
	}
	if _, err := w.Write(referenceSecret); err != nil {
		return nil, err
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	return &Sheet{Key: key.Bytes(), Secret: sealed.Bytes()}, nil
}

// ReadSheet returns the newest Sheet that the records have. It returns nil if they have none, as in a shop that still
// has its first sheet. Only the ledger can tell that from a loss of both files; see Keeper.checkSheet.
func ReadSheet(d ownnode.Dir) (*Sheet, error) {
	sheet, err := readSheetFile(d.Path(sheetFile))
	if spare, _ := readSheetFile(d.Path(spareSheetFile)); spare != nil && spare.Follows(sheet) {
		return spare, nil
	}
	return sheet, err
}

func readSheetFile(path string) (*Sheet, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var stored storedSheet
	if err := json.Unmarshal(text, &stored); err != nil || !stored.isWhole() {
		return nil, fault.New(SheetUnusable, "", "%s, which names your recovery sheet, is damaged; make a new sheet", path)
	}
	return &stored.Sheet, nil
}

// storedSheet is a Sheet in its file. Files of release 0.6.0 have no checksum.
type storedSheet struct {
	Sheet
	Checksum []byte `json:"sha256,omitempty"`
}

func (s storedSheet) isWhole() bool {
	return s.Checksum == nil || bytes.Equal(s.Checksum, s.checksum())
}

// checksum covers the fields without which the sheet restores nothing.
func (s *Sheet) checksum() []byte {
	sum := sha256.Sum256(slices.Concat(s.Key, s.Secret))
	return sum[:]
}

// save writes those of the two files that do not have the sheet.
func (s *Sheet) save(d ownnode.Dir) error {
	text, err := json.Marshal(storedSheet{*s, s.checksum()})
	if err != nil {
		return err
	}
	for _, name := range []string{sheetFile, spareSheetFile} {
		if present, _ := os.ReadFile(d.Path(name)); bytes.Equal(present, text) {
			continue
		}
		if err := account.SaveFile(d.Path(name), text); err != nil {
			return err
		}
	}
	return nil
}

// RemoveSheet makes the first sheet that of the records again.
func RemoveSheet(d ownnode.Dir) error {
	return errors.Join(durable.RemoveAll(d.Path(spareSheetFile)), durable.RemoveAll(d.Path(sheetFile)))
}

// Has reports whether key is the sheet's. It accepts a nil Sheet.
func (s *Sheet) Has(key []byte) bool { return s != nil && bytes.Equal(s.Key, key) }

// Succeed records that the sheet takes the place of another. A nil Sheet stands for the first one.
func (s *Sheet) Succeed(earlier *Sheet) {
	if earlier != nil {
		s.Earlier = append(slices.Clone(earlier.Earlier), earlier.Key)
	}
}

// Follows reports whether the sheet is the other sheet or one of its successors. A nil Sheet stands for the first one.
func (s *Sheet) Follows(other *Sheet) bool {
	if other == nil {
		return true
	}
	return s != nil && (other.Has(s.Key) || slices.ContainsFunc(s.Earlier, other.Has))
}

// IsCurrent reports whether a key of the shop is that of its recovery sheet. A nil Sheet stands for the first one.
func (s *Sheet) IsCurrent(key *custodyv1.KeyView) bool {
	if s == nil {
		return key.Recovery
	}
	return s.Has(key.Key)
}

// ReferenceSecret decrypts Secret with the sheet's key.
func (s *Sheet) ReferenceSecret(key sign.PrivateKey) ([]byte, error) {
	opened, err := age.Decrypt(bytes.NewReader(s.Secret), mail.IdentityOf(key))
	if err != nil {
		return nil, fault.New(SheetUnusable, "", "what your records keep of this sheet is damaged; bring back a backup")
	}
	return io.ReadAll(opened)
}

// CheckDrive fails unless Check passes and the backup folder is there.
func (k *Keeper) CheckDrive() error {
	if err := k.Check(); err != nil {
		return err
	}
	return k.checkFolder(k.load())
}

// LastUseBeforePause looks for a sign that the clock is far ahead: a long pause in the records that has ended
// only now or lately. It returns the time at which that pause began. ledgerTime is that of the last entry.
func (k *Keeper) LastUseBeforePause(ledgerTime time.Time) (last time.Time, found bool) {
	now := k.now()
	if now.Sub(ledgerTime) > ownnode.NotAfter {
		return ledgerTime, true
	}
	// An entry under the wrong date has moved the ledger's time too, but the backups still show the pause.
	dates := []time.Time{now, ledgerTime}
	for _, g := range k.generations(k.load()) {
		dates = append(dates, g.Made)
	}
	dates = slices.DeleteFunc(dates, now.Before)
	slices.SortFunc(dates, func(a, b time.Time) int { return b.Compare(a) })
	for i := 1; i < len(dates) && now.Sub(dates[i-1]) <= ownnode.AheadMax; i++ {
		if dates[i-1].Sub(dates[i]) > ownnode.NotAfter {
			return dates[i], true
		}
	}
	return time.Time{}, false
}

// IsFolder reports whether a folder was named, and not one file.
func (s *Source) IsFolder() bool { return s.isFolder }

// NeedsOtherSheet reports whether a backup is undamaged, but was written for another sheet.
func (s *Source) NeedsOtherSheet(g Generation) bool {
	// Version 1 has no checksum that would rule out damage, and is older than replacement sheets.
	h, err := readFile(g.Path, s.recovery, func(string, io.Reader) error { return nil })
	return fault.CodeOf(err) == WrongSheet && h.format != formatV1
}

// Among returns the shop's backups in its folder that have one of the times.
func (k *Keeper) Among(times []time.Time) []Generation {
	return slices.DeleteFunc(k.everyGeneration(k.load()), func(g Generation) bool {
		return !slices.ContainsFunc(times, func(t time.Time) bool { return t.UnixMilli() == g.Made.UnixMilli() })
	})
}
