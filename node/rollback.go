package node

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/custodyledger/custodyledger/ledger/strict"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const (
	// signedFile lies in the identity folder, so that it outlives a restore of the data folder.
	signedFile  = "signed.json"
	signedPause = 10 * time.Second
)

// signedNote is the content of signedFile: a head that a server has signed.
type signedNote struct {
	ServerID string `json:"server_id"`
	Size     uint64 `json:"size"`
	Root     string `json:"root"`
}

// watchRollback notices a data folder that was replaced by an older copy even if that was done
// to all nodes, so that none can tell another. It raises an alarm rather than refuse the start:
// there would be no node left to rejoin. It must be called before raft adds to the ledger.
func (n *Node) watchRollback() {
	path := filepath.Join(n.config.IdentityDir, signedFile)
	var noted signedNote
	b, err := keyfile.ReadLimited(path, smallFileBytesMax)
	if err == nil && strict.JSON(b, &noted) == nil && noted.ServerID == n.server.String() && !n.hasHead(noted) {
		n.cosigner.SetAlarm(alarmRolledBack, fmt.Sprintf("this node once signed a ledger of %d entries that its data folder does not have: "+
			"the folder is an older copy, and entries may be lost. Stop the node and call the other associations", noted.Size))
		return // the note stays, and with it the alarm
	}
	n.cosigner.SetAlarm(alarmRolledBack, "")
	n.running.Go(func() { n.noteSigned(path, noted) })
}

func (n *Node) hasHead(noted signedNote) bool {
	if size, _ := n.store.Head(); size < noted.Size {
		return false
	}
	root, err := ownLedger{n}.RootAt(noted.Size)
	return err == nil && root.String() == noted.Root
}

// noteSigned keeps the note up to date, for the last time when the node stops. The store has
// a head on disk before it is signed, so no crash leaves the note ahead of the ledger.
func (n *Node) noteSigned(path string, noted signedNote) {
	level := slog.LevelWarn
	for n.ctx.Err() == nil {
		n.sleep(signedPause)
		head, ok := n.store.SignedHead()
		next := signedNote{ServerID: n.server.String(), Size: head.Size, Root: head.Root.String()}
		if !ok || next == noted {
			continue
		}
		b, err := encodeJSON(next)
		if err == nil {
			err = keyfile.Write(path, b, 0o600)
		}
		if err != nil {
			n.logger.Log(n.ctx, level, "the last signed head cannot be noted in the identity folder; only other nodes will notice an old copy of the data folder", "error", err)
			level = slog.LevelDebug
			continue
		}
		noted = next
	}
}
