package admin

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/paperkey"
)

const associationSheetBytesMax = 16 << 10

var keyOnSheet = lazyregexp.New(`recovery key\s+(\S+)`)

func sheetFlag(cmd *cobra.Command) *string {
	return cmd.Flags().String("sheet", "", "new `file` for the recovery sheet; default: one in the current folder")
}

// newRecoveryKey has the key on disk before anything names it. It is not shown, since the
// output of these commands gets mailed around.
func (t *act) newRecoveryKey(path string) (sign.PrivateKey, error) {
	key, err := sign.GenerateKey(t.app.Random)
	if err != nil {
		return key, err
	}
	id := ledger.KeyIDText(key.Public().ID())
	path = cmp.Or(path, "recovery-sheet-"+id[:6]+".txt")
	if err := cli.MustBeNew(path); err != nil {
		return key, err
	}
	if err := keyfile.WriteNew(path, paperkey.AssociationSheet(t.own.Name, key, t.app.Now()), 0o600); err != nil {
		return key, err
	}
	t.unsignedSheet = path
	fmt.Fprintln(t.app.Err, paperkey.SheetAdvice(path))
	return key, nil
}

// openRecoveryKey makes the key on a sheet the act's, and finds whose it is.
func (t *act) openRecoveryKey(path string) error {
	file, err := readAssociationSheet(t.app, path)
	if err != nil {
		return err
	}
	text := strings.ToValidUTF8(string(keyfile.DecodeText(file)), "")
	if found := keyOnSheet.FindStringSubmatch(text); found != nil {
		text = found[1]
	}
	if t.key, err = enroll.DecodePaperKey(text); err != nil {
		return err
	}
	for _, t.own = range t.Associations {
		if slices.Contains(t.Parties[t.own.ID].Keys, t.key.Public().ID()) {
			return nil
		}
	}
	return errors.New("this is no member's recovery key today; look for a newer sheet, or propose a new key with 'custody gov recovery-key'")
}

func readAssociationSheet(a *cli.App, path string) ([]byte, error) {
	if path != "" {
		return keyfile.ReadLimited(path, associationSheetBytesMax)
	}
	text, err := a.Prompt("The recovery key on the sheet: ")
	if errors.Is(err, keyfile.ErrNoTerminal) {
		return io.ReadAll(io.LimitReader(a.In, associationSheetBytesMax))
	}
	return text, err
}
