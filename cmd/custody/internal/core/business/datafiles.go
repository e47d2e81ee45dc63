package business

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
)

// hashDigitsMin is the fewest digits of its hash that name a file.
const hashDigitsMin = 4

// Files are the pictures and documents that the book keeps.
type Files struct{ book *book.Book }

// Picture returns an item's picture, which is empty if it has none.
func (s Files) Picture(item ledger.ItemID) (data []byte, mediaType string, err error) {
	return s.book.Picture(item)
}

// Get returns the file with a SHA-256 hash. If the book has no such file, the result has an empty name.
func (s Files) Get(sum string) (book.File, error) { return s.book.File(sum) }

// List returns the invoices and answers that the book keeps for an item, or all of them for the zero id.
func (s Files) List(item ledger.ItemID) ([]book.KeptFile, error) {
	if item == (ledger.ItemID{}) {
		return s.book.Files()
	}
	return s.book.FilesOf(item)
}

// Among returns the file among files whose name is text, or whose hash starts with text.
func (s Files) Among(files []book.KeptFile, text string) (book.File, error) {
	files = slices.DeleteFunc(slices.Clone(files), func(f book.KeptFile) bool {
		return f.Name != text && (len(text) < hashDigitsMin || !strings.HasPrefix(f.SHA256, text))
	})
	switch len(files) {
	case 0:
		return book.File{}, fault.New(fault.Invalid, "", "your private book has no file %.60q: expected one from its list",
			text)
	case 1:
		return s.book.File(files[0].SHA256)
	}
	return book.File{},
		fault.New(fault.Invalid, "", "several files are called %.60q: expected the code of one, such as %.8s", text,
			files[0].SHA256)
}
