package mailbox

import (
	"context"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"os"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
)

// EachFile visits the entries of a folder in no particular order, until visit returns an error. Unlike os.ReadDir, it
// needs little memory for millions of files. A missing folder is empty.
func EachFile(ctx context.Context, dir string, visit func(fs.DirEntry) error) error {
	folder, err := os.Open(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer folder.Close()
	for {
		entries, err := folder.ReadDir(1024)
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		for _, entry := range entries {
			if err := ctx.Err(); err != nil {
				return err
			}
			if err := visit(entry); err != nil {
				return err
			}
		}
	}
}

// IsObjectFile reports whether a file of the folder is a finished object. Those never change in place.
func IsObjectFile(name string) bool {
	_, _, ok := parseFileName(name)
	return ok
}

// parseFileName reads the name PARTY.HANDLE. A regular expression would add seconds to the start of a full node.
func parseFileName(name string) (party ledger.PartyID, handle string, ok bool) {
	partyText, handle, _ := strings.Cut(name, ".")
	switch letter, rest, _ := strings.Cut(handle, "-"); letter {
	case "m", "k", "s":
		ok = isHex(rest, 72)
	case "b":
		ok = isHex(rest, 32)
	case "d":
		hash, ms, _ := strings.Cut(rest, "-")
		ok = isHex(hash, 32) && len(ms) >= 1 && len(ms) <= 18 && strings.TrimLeft(ms, "0123456789") == ""
	}
	if !ok || !isHex(partyText, 2*len(party)) {
		return party, "", false
	}
	_, err := hex.Decode(party[:], []byte(partyText))
	return party, handle, err == nil
}

func isHex(text string, length int) bool {
	return len(text) == length && strings.TrimLeft(text, "0123456789abcdef") == ""
}
