package transfer

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/wholezip"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// Limits of a reply.
const (
	invoicesMax   = 1_000
	replyBytesMax = 256 << 20
)

// readReply returns the declarations in the archive of a supplier's reply, or nil if the files are something else.
func readReply(files fs.FS) (reply *Declaration, _ error) {
	notes := find(files, inquiry.ReplyNote)
	if len(notes) != 1 {
		return nil, nil
	}
	folder, err := fs.Sub(files, path.Dir(notes[0]))
	if err != nil {
		return nil, err
	}
	archives, _ := fs.Glob(folder, "*/"+declaration.ArchiveFile) // the pattern is valid
	if len(archives) > invoicesMax {
		return nil, fault.New(NoDeclaration, "", "the reply has %d declarations: expected at most %d", len(archives), invoicesMax)
	}
	total := 0
	for _, archive := range archives {
		d, err := readBeside(folder, archive)
		if err != nil {
			return nil, err
		}
		if total += len(d.archive); reply == nil {
			reply, d.isReply = d, true
			continue
		}
		if total > replyBytesMax || d.Ledger != reply.Ledger || d.Declarant.Party != reply.Declarant.Party {
			return nil, fault.New(NoDeclaration, "", "the reply is too large, or has declarations of several businesses; ask the supplier for it again")
		}
		reply.more = append(reply.more, d)
	}
	if reply == nil {
		return nil, nil
	}
	if reply.proposals, err = readProposals(folder); err != nil {
		return nil, err
	}
	workbook, err := readFile(folder, inquiry.ReplyWorkbook)
	if errors.Is(err, fs.ErrNotExist) {
		return reply, nil
	}
	if err == nil {
		reply.rows, err = inquiry.Read(workbook)
	}
	if err != nil {
		return nil, altered(fmt.Errorf("%s: %w", inquiry.ReplyWorkbook, err))
	}
	return reply, nil
}

// readReplyFolder also reads the folder that the supplier's program wrote, which has the archive.
func readReplyFolder(files fs.FS) (*Declaration, error) {
	archives, _ := fs.Glob(files, inquiry.ReplyPrefix+"*.zip") // the pattern is valid
	if len(archives) != 1 {
		return readReply(files)
	}
	content, err := readFile(files, archives[0])
	if err != nil {
		return nil, err
	}
	archive, err := wholezip.Open(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		return nil, cutShort(archives[0], err)
	}
	return readReply(archive)
}
