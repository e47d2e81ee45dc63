package dealer

import (
	"cmp"
	"path"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
)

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
