package cosign

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestWaitingForAllPeersHasNoTimeLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 3, 2)
		defer w.close()
		n := w.nodes[0]
		must(t, n.cosigner.Close())
		n.start(Config{})
		w.setCut("node-2", true)

		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()
		if err := n.cosigner.Recall(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("with a peer down: %v", err)
		}
		if missing := n.cosigner.WaitsFor(); !slices.Equal(missing, []string{"node-2"}) {
			t.Errorf("it waits for %q", missing)
		}
		w.setCut("node-2", false)
		must(t, n.cosigner.Recall(t.Context()))
		if missing := n.cosigner.WaitsFor(); missing != nil {
			t.Errorf("it still waits for %q", missing)
		}
	})
}

// A leader gathers a quorum and tells its client, and is restored before the other signer has applied the checkpoint.
func TestRestoredLeaderIsKnownByItsLogSignature(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 3, 2)
		defer w.close()
		leader, signer := w.nodes[0], w.nodes[1]
		must(t, signer.cosigner.Recall(t.Context()))
		w.grow(leader, signer)
		if response := signer.cosigner.Cosign(t.Context(), leader.id, asking(w, leader.id, 2, rootAt(t, signer, 2))); response.Refusal != "" {
			t.Fatal(response.Refusal)
		}
		must(t, leader.cosigner.Close())
		leader.size = 1
		leader.start(Config{})
		if err := leader.cosigner.Recall(t.Context()); !errors.Is(err, ErrRolledBack) {
			t.Errorf("the restored leader may run: %v", err)
		}
	})
}

// The other signer has lost power, and with it every signature of the restored node. It still knows its own head.
func TestNoSignatureUnderAHistoryThatLacksAPeersHead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 3, 2)
		defer w.close()
		restored, signer := w.nodes[0], w.nodes[1]
		must(t, signer.cosigner.Recall(t.Context()))
		w.grow(signer)
		if _, err := signer.cosigner.signAlone(2, rootAt(t, signer, 2)); err != nil {
			t.Fatal(err)
		}
		must(t, restored.cosigner.Close())
		restored.start(Config{})
		must(t, restored.cosigner.Recall(t.Context()))
		expect := func(what string, size uint64, want error) {
			t.Helper()
			if _, err := restored.cosigner.signAlone(size, rootAt(t, restored, size)); !errors.Is(err, want) {
				t.Errorf("%s: %v, expected %v", what, err, want)
			}
		}
		expect("a shorter history", 1, errNotSigning)
		w.grow(restored)
		restored.forked = 1
		expect("another history", 3, errNotSigning)
		restored.forked = 0
		expect("the peer's history, continued", 3, nil)
	})
}
