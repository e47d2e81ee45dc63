package paperkey

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// SheetFile is the name under which a new association's sheet waits to be printed and deleted.
const SheetFile = "recovery-sheet.txt"

// SheetBytesMax bounds the file of a sheet.
const SheetBytesMax = 16 << 10

const sheetTitle = "RECOVERY SHEET OF AN ASSOCIATION"

const sheetText = sheetTitle + `

Whoever has this sheet can replace all your governance keys. Keep it in a safe,
apart from them, and show it to nobody.

  association    %s
  made           %s
  key id         %s
  recovery key   %s

To use it: custody gov keys --add new.key --revoke all
`

// AssociationSheet returns the text of the sheet that holds an association's recovery key.
func AssociationSheet(association string, key sign.PrivateKey, made time.Time) []byte {
	id := ledger.KeyIDText(key.Public().ID())
	return fmt.Appendf(nil, sheetText, association, telling.Moment(uint64(made.UnixMilli())), id, Encode(key))
}

// FindSheet returns the path of a sheet in a folder, whatever the file's name, or "" if it can read none there.
func FindSheet(dir string) string {
	files, _ := os.ReadDir(dir)
	for _, file := range files {
		path := filepath.Join(dir, file.Name())
		if text, err := keyfile.ReadText(path, SheetBytesMax); err == nil && bytes.Contains(text, []byte(sheetTitle)) {
			return path
		}
	}
	return ""
}

// SheetAdvice says what to do with the file of a new sheet.
func SheetAdvice(path string) string {
	return fmt.Sprintf("Your recovery key is in %s. Print it, put the sheet in a safe, and delete the file. Send it to nobody.", path)
}
