package book

import (
	"bytes"
	"os"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
)

func TestPictureOfAnEarlierVersionHasNoMetadata(t *testing.T) {
	const comment = "made-up position"
	original, err := os.ReadFile("../../../testdata/ring.gif")
	must(t, err)
	for want, data := range map[string][]byte{"image/jpeg": original, "image/svg+xml": []byte("\xff\xd8\xff" + comment)} {
		b := open(t, Owner{})
		item := ledger.ItemID{1}
		must(t, b.Update(func(t *Tx) error {
			t.exec(`INSERT INTO pictures VALUES (?, 1, ?)`, item.String(), data)
			return nil
		}))
		if got, mediaType, err := b.Picture(item); err != nil || mediaType != want || bytes.Contains(got, []byte(comment)) {
			t.Errorf("%s, want %s without the comment: %v", mediaType, want, err)
		}
	}
}
