package demo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/demo/story"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// exitTampered is custody's exit code for something that does not verify.
const exitTampered = 5

// forgery is one changed byte.
type forgery struct {
	index uint64
	at    int // offset in the entry
	what  string
}

// tamper changes one byte of one entry in a copy of a node's data and has the
// copy audited.
func (p *play) tamper(ctx context.Context, act *story.Act) {
	node := p.net.Nodes()[len(p.net.Nodes())-1]
	const honest, forged = "copy", "copy-with-a-flipped-byte"
	p.copyData(ctx, node, p.path(honest))
	f := p.chooseForgery(ctx)
	before, after := p.forge(p.path(honest+"/ledger"), p.path(forged), f)
	good := p.custody(ctx, 0, "audit", "--data", honest)
	bad := p.custody(ctx, exitTampered, "audit", "--data", forged)
	mustSay(bad, fmt.Sprintf("entry %d:", f.index))
	act.Excerpts = []story.Output{
		{Command: good.Command, Text: lineWith(good, "audit: ok") + "\n"},
		{Command: bad.Command, Text: lineWith(bad, fmt.Sprintf("entry %d:", f.index)) + "\n"},
	}
	act.Sentence = fmt.Sprintf("In a copy of %s's data, one byte of entry %d is changed, %s. The audit of the honest copy passes, and the audit of the changed copy names entry %d.",
		node.Member.Node, f.index, f.what, f.index)
	act.Details = []story.Detail{
		{Output: good},
		story.Text(fmt.Sprintf("Byte %d of entry %d was %02x and is %02x in a second copy. That one was written by the store's own code, "+
			"tree and head as they were, so that no checksum of the storage engine gives the change away; only the signatures and the chain do.",
			f.at, f.index, before, after)),
		{Output: bad},
	}
}

// copyData stops a node, copies its ledger and starts it again, so that the
// copy is of one moment.
func (p *play) copyData(ctx context.Context, node *localnet.Node, to string) {
	head := must(p.client.TreeHead(ctx, 0, client.Linearizable))
	check(node.WaitSize(ctx, head.Size))
	check(node.Stop(ctx))
	check(os.CopyFS(to, os.DirFS(node.DataDir())))
	check(node.Restart(ctx))
	check(node.WaitSize(ctx, head.Size))
}

// chooseForgery picks the last sale of the first stone: the
// byte to change is in the id of the buyer.
func (p *play) chooseForgery(ctx context.Context) forgery {
	var f forgery
	for entry, err := range p.client.History(ctx, p.first.Item, client.Linearizable) {
		check(err)
		offer, ok := entry.Event.Body.(*custodyv1.Offer)
		if !ok || offer.Mode != custodyv1.Mode_MODE_SALE {
			continue
		}
		f = forgery{
			index: entry.Index,
			at:    bytes.Index(entry.Bytes, offer.To) + len(offer.To) - 1,
			what:  "as if the stone had been sold to somebody else",
		}
	}
	if f.index == 0 {
		failf("no sale of the stone was found")
	}
	return f
}

// forge writes a copy of a ledger with one byte changed. Index, tree and head
// of the copy are those of the honest ledger, as a liar would have them.
func (p *play) forge(from, to string, f forgery) (before, after byte) {
	honest := must(store.Open(from, store.Options{ReadOnly: true}))
	defer honest.Close()
	check(store.Create(to, p.net.Genesis(), store.Options{}))
	forged := must(store.Open(to, store.Options{}))
	defer func() { check(forged.Close()) }()
	snapshot := honest.Snapshot()
	defer snapshot.Close()
	check(forged.SetTarget(targetOf(honest, snapshot)))
	before, after = p.replayForged(snapshot, forged, f)
	check(forged.AdoptTarget())
	return before, after
}

// targetOf names the end of a ledger as a catch-up does.
func targetOf(s *store.Store, snapshot *store.Snapshot) ledger.Pointer {
	position := s.Position()
	return ledger.Pointer{
		Cluster: position.Cluster, Index: position.Index, Term: position.Term,
		Size: snapshot.Size(), Root: snapshot.Root(),
		ConfigurationIndex: 1, Configuration: []byte("a copy takes part in no cluster"),
	}
}

// replayForged runs a ledger through the rules and appends what they give to
// the forged store, but for the one byte.
func (p *play) replayForged(snapshot *store.Snapshot, forged *store.Store, f forgery) (before, after byte) {
	state := must(audit.Start(p.net.Genesis()))
	replayer := state.Replayer()
	var raw []audit.Raw
	err := snapshot.Entries(1, snapshot.Size(), func(_ uint64, entry []byte) error {
		raw = append(raw, audit.Raw{Entry: bytes.Clone(entry)})
		return nil
	})
	check(err)
	confirmed := must(replayer.Replay(state, replayer.Verify(raw)))
	state.Apply(confirmed)
	rest := must(replayer.Finish(state, audit.TreeHead{Size: snapshot.Size(), Root: snapshot.Root()}))
	for i := range confirmed.Entries {
		if e := &confirmed.Entries[i]; e.Entry.Index == f.index {
			e.Bytes = bytes.Clone(e.Bytes)
			before = e.Bytes[f.at]
			e.Bytes[f.at] ^= 1
			after = e.Bytes[f.at]
		}
	}
	check(errors.Join(forged.Append(confirmed), forged.Append(rest)))
	return before, after
}
