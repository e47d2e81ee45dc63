package admin

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/host/nodekey"
	"github.com/custodyledger/custodyledger/node/host/paperkey"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

var keyOnSheet = lazyregexp.New(`recovery key\s+(\S+)`)

func sheetFlag(cmd *cobra.Command) *string {
	return cmd.Flags().String("sheet", "", "new `file` for the recovery sheet; default: one in the current folder")
}

// newRecoveryKey has the key on disk before anything names it.
func (t *act) newRecoveryKey(path string) (sign.PrivateKey, error) {
	key, err := sign.GenerateKey(t.app.Random)
	if err != nil {
		return key, err
	}
	return key, t.writeSheet(path, key)
}

// writeSheet writes a new file. The key is not shown, since the output of these commands gets mailed around.
func (t *act) writeSheet(path string, key sign.PrivateKey) error {
	id := ledger.KeyIDText(key.Public().ID())
	path = cmp.Or(path, "recovery-sheet-"+id[:6]+".txt")
	if err := cli.MustBeNew(path); err != nil {
		return err
	}
	if err := keyfile.WriteNew(path, paperkey.AssociationSheet(t.own.Name, key, t.app.Now()), 0o600); err != nil {
		return err
	}
	t.unsignedSheet = path
	fmt.Fprintln(t.app.Err, paperkey.SheetAdvice(path))
	return nil
}

// applicantRecoveryKey returns the recovery key that 'custodyd init node' made for a new association, so that the
// association has only one sheet. A sheet that is still in the identity folder is written again at path.
func (t *act) applicantRecoveryKey(m *machine, path string) (sign.PrivateKey, error) {
	if m.Association.RecoveryKey == "" { // identity folders up to release 0.8.0 may have none
		return t.newRecoveryKey(path)
	}
	key, err := readSheetKey(t.app, cmp.Or(m.sheet, path))
	if err != nil || ledger.KeyText(key.Public()) != m.Association.RecoveryKey {
		return key, fmt.Errorf("the application needs the recovery sheet that 'custodyd init node' wrote for node %s: %w; "+
			"name its file with --sheet, or leave --sheet out and type the key from the printed sheet",
			m.Node.ID, cmp.Or(err, errors.New("this sheet has another key")))
	}
	if m.sheet == "" {
		return key, nil
	}
	return key, t.writeSheet(path, key)
}

// sheetOf returns the file in an identity folder that has the recovery key of its part, or "".
func (t *act) sheetOf(part nodekey.Part, dir string) string {
	path := paperkey.FindSheet(dir)
	if path == "" {
		return ""
	}
	if key, err := readSheetKey(t.app, path); err != nil || ledger.KeyText(key.Public()) != part.Association.RecoveryKey {
		return ""
	}
	return path
}

// clearIdentityFolder deletes the recovery sheet from a new node's identity folder, which must not keep that key.
// A new association has its sheet elsewhere by now, and a member never uses the key of a node that replaces its own.
func (t *act) clearIdentityFolder(m *machine) error {
	key, err := ledger.ParseKeyText(m.Association.RecoveryKey)
	member, isMember := t.InForce.Member(m.Association.Name)
	if err != nil || slices.Contains(t.Parties[member.ID].Keys, key.ID()) {
		return nil // the folder never had a sheet, or it is no new node's
	}
	if isMember {
		fmt.Fprintf(t.app.Err, "The recovery sheet that 'custodyd init node' wrote for node %s is void. Keep your association's earlier sheet.\n", m.Node.ID)
	}
	if m.sheet == "" {
		return nil
	}
	return os.Remove(m.sheet)
}

// openRecoveryKey makes the key on a sheet the act's, and finds whose it is.
func (t *act) openRecoveryKey(path string) (err error) {
	if t.key, err = readSheetKey(t.app, path); err != nil {
		return err
	}
	for _, t.own = range t.Associations {
		if slices.Contains(t.Parties[t.own.ID].Keys, t.key.Public().ID()) {
			return nil
		}
	}
	return errors.New("this is no member's recovery key today; look for a newer sheet, or propose a new key with 'custody gov recovery-key'")
}

// readSheetKey reads the key in a sheet's file. Without a path, it asks for the key.
func readSheetKey(a *cli.App, path string) (sign.PrivateKey, error) {
	file, err := readAssociationSheet(a, path)
	if err != nil {
		return sign.PrivateKey{}, err
	}
	text := strings.ToValidUTF8(string(keyfile.DecodeText(file)), "")
	if found := keyOnSheet.FindStringSubmatch(text); found != nil {
		text = found[1]
	}
	return enroll.DecodePaperKey(text)
}

func readAssociationSheet(a *cli.App, path string) ([]byte, error) {
	if path != "" {
		return keyfile.ReadLimited(path, paperkey.SheetBytesMax)
	}
	text, err := a.Prompt("The recovery key on the sheet: ")
	if errors.Is(err, keyfile.ErrNoTerminal) {
		return io.ReadAll(io.LimitReader(a.In, paperkey.SheetBytesMax))
	}
	return text, err
}
