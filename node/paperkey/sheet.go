package paperkey

import (
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

const sheetText = `RECOVERY SHEET OF AN ASSOCIATION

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

// SheetAdvice says what to do with the file of a new sheet.
func SheetAdvice(path string) string {
	return fmt.Sprintf("Your recovery key is in %s. Print it, put the sheet in a safe, and delete the file. Send it to nobody.", path)
}
