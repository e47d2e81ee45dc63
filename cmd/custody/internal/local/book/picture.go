package book

import (
	"errors"
	"net/http"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
)

// PictureBytesMax is the size of the largest picture that is kept.
const PictureBytesMax = 20 << 20

// CheckPicture refuses what cannot be decoded, and so cannot be freed of its metadata.
func CheckPicture(data []byte) error {
	if len(data) > PictureBytesMax || !strings.HasPrefix(http.DetectContentType(data), "image/") {
		return errors.New("this is not a picture that printouts can show; save it as JPEG, PNG or WebP of at most 20 MB")
	}
	_, err := cleanPhoto(data)
	return err
}

// SetPicture replaces an item's picture with one that passed CheckPicture.
func (t *Tx) SetPicture(item ledger.ItemID, data []byte) {
	if clean, err := cleanPhoto(data); err == nil {
		data = clean
	}
	t.exec(`INSERT INTO pictures VALUES (?, `+now+`, ?)
		ON CONFLICT DO UPDATE SET data = excluded.data, changed_at = max(changed_at + 1, excluded.changed_at)`, item.String(), data)
}

// unreadablePicture stands in for a picture that an earlier version kept and that cannot be cleaned.
const unreadablePicture = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 160 160">` +
	`<text x="80" y="84" text-anchor="middle" fill="gray">Add the photo again</text></svg>`

// Picture returns an item's picture without any metadata, or nil if it has none.
// Earlier versions kept the original file, so it is cleaned here too.
func (b *Book) Picture(item ledger.ItemID) (data []byte, mediaType string, err error) {
	if err = b.one(&data, `SELECT data FROM pictures WHERE item = ?`, item.String()); err != nil || len(data) == 0 {
		return nil, "", err
	}
	if clean, err := cleanPhoto(data); err == nil {
		return clean, PhotoMediaType, nil
	}
	return []byte(unreadablePicture), "image/svg+xml", nil
}
