package trade

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// addEdits adds the answers in the workbook of --edits.
func (f *importFlags) addEdits(a *cli.App, answers dialog.Answers) error {
	if f.edits == "" {
		return nil
	}
	content, err := a.ReadTable(f.edits, f.encoding, stocklist.FileBytesMax)
	if err != nil {
		return err
	}
	edits, err := stockimport.ReadWorkbook(content, f.encoding)
	if err != nil {
		return fmt.Errorf("%s: %w", f.edits, err)
	}
	for key, answer := range edits {
		if answer != dialog.Confirmed || answers[key] == "" {
			answers[key] = answer
			delete(f.mapped, key)
		}
	}
	return nil
}

// writeReview writes the workbook of --review. It replaces no file, since that may have edits.
func (i *listImport) writeReview() error {
	path := i.flags.review
	if path == "" || i.List.Preview.Blocked {
		return nil
	}
	if len(i.List.Entries) == 0 {
		return errors.New("--review: the list has no jewelry or metal; correct loose stones in the list itself")
	}
	var b bytes.Buffer
	if err := stockimport.WriteWorkbook(&b, i.List); err != nil {
		return err
	}
	if err := keyfile.WriteNew(path, b.Bytes(), 0o600); errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("--review: %s exists; name a new file, or use this one with --edits", path)
	} else if err != nil {
		return err
	}
	i.say(fmt.Sprintf("Wrote %s. Edit its materials, then import the list with --edits %s.", path, words.Quote(path)))
	return nil
}

// blankList is the result of --blank.
type blankList struct {
	File string `json:"file"`
}

func (b blankList) Text(w io.Writer) {
	fmt.Fprintf(w, "Wrote %s. Fill in one row for each piece, and then import it.\n", b.File)
}

// writeBlank writes the workbook of --blank. It replaces no file, since that may be a list.
func writeBlank(a *cli.App, path string) error {
	if !strings.HasSuffix(strings.ToLower(path), ".xlsx") {
		return fmt.Errorf("--blank: expected a name that ends in .xlsx, such as %s", stocklist.BlankFile)
	}
	var b bytes.Buffer
	if err := stocklist.WriteBlank(&b); err != nil {
		return err
	}
	if err := keyfile.WriteNew(path, b.Bytes(), 0o600); errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("--blank: %s exists; name a new file", path)
	} else if err != nil {
		return err
	}
	return a.Print(blankList{path})
}
