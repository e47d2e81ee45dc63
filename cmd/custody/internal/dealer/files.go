package dealer

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// Files lists the invoices and answers that the book keeps for an item, or all of them for the zero id.
func (s *Service) Files(item ledger.ItemID) ([]book.KeptFile, error) {
	if item == (ledger.ItemID{}) {
		return s.Book.Files()
	}
	return s.Book.FilesOf(item)
}

// FileAmong returns the one of files that text names, by its name or the start of its hash.
func (s *Service) FileAmong(files []book.KeptFile, text string) (book.File, error) {
	files = slices.DeleteFunc(slices.Clone(files), func(f book.KeptFile) bool {
		return f.Name != text && (len(text) < prefixMin || !strings.HasPrefix(f.SHA256, text))
	})
	switch len(files) {
	case 0:
		return book.File{}, fault.New(fault.Invalid, "", "your private book has no file %.60q: expected one from its list", text)
	case 1:
		return s.Book.File(files[0].SHA256)
	}
	return book.File{}, fault.New(fault.Invalid, "", "several files are called %.60q: expected the code of one, such as %.8s", text, files[0].SHA256)
}

func checkFile(f book.File) error {
	switch {
	case len(f.Data) == 0:
		return fault.New(fault.Invalid, "file", "%s is empty: choose another file", baseNamed(f).Name)
	case len(f.Data) > book.FileBytesMax:
		return fault.New(fault.Invalid, "file", "%s has more than %d MiB: choose a smaller file", baseNamed(f).Name, book.FileBytesMax>>20)
	}
	return nil
}

// baseNamed removes the folders from a file's name.
func baseNamed(f book.File) book.File {
	f.Name = cmp.Or(strings.Trim(words.OneLine(path.Base(strings.ReplaceAll(f.Name, `\`, "/"))), "./"), "file")
	return f
}
