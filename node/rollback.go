package node

import (
	"bytes"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const signedPause = time.Second

// refuseRollback notices a data folder that was replaced by an older copy even if that was done
// to all nodes, so that none can tell another. It must be called before raft adds to the ledger.
func (n *Node) refuseRollback() error {
	noted, err := datadir.CheckSigned(n.config.IdentityDir, n.server, n.store)
	if err != nil {
		return err
	}
	own := n.server.String()
	if noted.ServerID != own && noted.ServerID != "" {
		noted.Former = append(noted.Former, noted.ServerID)
	}
	n.signed = &signedKeeper{node: n, noted: noted, level: slog.LevelWarn}
	n.running.Go(n.signed.run)
	return nil
}

// signedKeeper copies the last signed head and the last final checkpoint into the identity folder. The store has
// a head on disk before it is signed, so no crash leaves the note ahead of the ledger.
type signedKeeper struct {
	node       *Node
	noted      identity.SignedNote
	savedFinal []byte
	level      slog.Level // of the next failure; only the first is a warning
}

// run saves until the node stops. Close saves once more, because raft may apply a checkpoint after that.
func (k *signedKeeper) run() {
	for k.node.ctx.Err() == nil {
		k.node.sleep(signedPause)
		k.save()
	}
}

func (k *signedKeeper) save() {
	n := k.node
	if final, ok := n.store.Final(); ok && !bytes.Equal(final.Note, k.savedFinal) &&
		keyfile.Write(filepath.Join(n.config.IdentityDir, identity.FinalFile), final.Note, 0o600) == nil { // a failure is logged below
		k.savedFinal = final.Note
	}
	head, ok := n.store.SignedHead()
	next := identity.SignedNote{ServerID: n.server.String(), Size: head.Size, Root: head.Root.String(), Former: k.noted.Former}
	if !ok || next.ServerID == k.noted.ServerID && next.Root == k.noted.Root {
		return
	}
	b, err := nodefile.EncodeJSON(next)
	if err == nil {
		err = keyfile.Write(filepath.Join(n.config.IdentityDir, identity.SignedFile), b, 0o600)
	}
	if err != nil {
		n.logger.Log(n.ctx, k.level, "failed to save signed tree head in the identity folder; only peers can detect a rollback of the data folder", "error", err)
		k.level = slog.LevelDebug
		return
	}
	k.noted = next
}
