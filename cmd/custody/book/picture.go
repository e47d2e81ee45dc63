package book

import (
	"errors"
	"net/http"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
)

// PictureBytesMax is the size of the largest picture that is kept.
const PictureBytesMax = 20 << 20

// CheckPicture refuses what a browser could not show, or might run as a script.
func CheckPicture(data []byte) error {
	if len(data) > PictureBytesMax || !strings.HasPrefix(http.DetectContentType(data), "image/") {
		return errors.New("this is not a picture that printouts can show; save it as JPEG, PNG or WebP of at most 20 MB")
	}
	return nil
}

// SetPicture replaces an item's picture with one that passed CheckPicture.
func (t *Tx) SetPicture(item ledger.ItemID, data []byte) {
	t.exec(`INSERT INTO pictures VALUES (?, `+now+`, ?)
		ON CONFLICT DO UPDATE SET data = excluded.data, changed_at = max(changed_at + 1, excluded.changed_at)`, item.String(), data)
}

// Picture gives an item's picture; nil if it has none.
func (b *Book) Picture(item ledger.ItemID) (data []byte, mediaType string, err error) {
	if err = b.one(&data, `SELECT data FROM pictures WHERE item = ?`, item.String()); CheckPicture(data) != nil {
		return nil, "", err
	}
	return data, http.DetectContentType(data), err
}
