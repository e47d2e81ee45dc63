package identity

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/strict"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/store"
)

// SignedFile lies in the identity folder, so that it outlives a restore of the data folder.
const SignedFile = "signed.json"

// FinalFile, beside it, has the last final checkpoint. It proves to a recovery how much was lost.
const FinalFile = "final.checkpoint"

// SignedNote is the content of SignedFile: a head that a server has signed.
type SignedNote struct {
	ServerID string `json:"server_id"`
	Size     uint64 `json:"size"`
	Root     string `json:"root"`
	// Former are the servers that this node was before. Unlike a new one, they must have the head too.
	Former []string `json:"former,omitempty"`
}

// ErrSignedNote is wrapped by the refusal of a SignedFile whose content is invalid.
var ErrSignedNote = errors.New("the note of what this node has signed is damaged")

// LoadSigned returns zero only if the note is missing.
func LoadSigned(identityDir string) (noted SignedNote, err error) {
	path := filepath.Join(identityDir, SignedFile)
	b, isThere, err := nodefile.ReadMarker(path)
	if err != nil || !isThere {
		return SignedNote{}, err
	}
	if err := strict.JSON(b, &noted); err != nil {
		return SignedNote{}, fmt.Errorf("%s: %w (%v), so it cannot show whether the data folder is an older copy. "+
			"Make sure that the data folder is not one, delete the file, and run `custodyd doctor`", path, ErrSignedNote, err)
	}
	return noted, nil
}

// IsIn reports whether a ledger has the noted head.
func (noted SignedNote) IsIn(s *store.Store) bool {
	snapshot := s.Snapshot()
	defer snapshot.Close()
	if snapshot.Size() < noted.Size {
		return false
	}
	root, err := merkle.RootAt(snapshot, noted.Size)
	return err == nil && root.String() == noted.Root
}
