package demo

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/demo/story"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/merkle/tile"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

const (
	exportDir   = "ledger"
	forgedDir   = "ledger-rewritten"
	evidenceDir = "evidence"
)

// export writes the ledger as files and has the folder audited.
func (p *play) export(ctx context.Context, act *story.Act) {
	written := p.asAuditor(ctx, "export", exportDir)
	audited := p.custody(ctx, 0, "audit", "--dir", exportDir)
	act.Sentence = "The auditor exports everything that is final as files; an audit of the folder verifies all of it without a node."
	act.Details = []story.Detail{{Output: written}, {Output: audited}}
}

// convict rewrites an entry in a copy of the exported folder, rebuilds the tree and
// has two of the three associations sign the result with their own keys: as many
// as make a checkpoint final. The audit finds it and keeps what convicts them.
func (p *play) convict(ctx context.Context, act *story.Act) {
	liars := p.net.Nodes()[1:]
	check(os.CopyFS(p.path(forgedDir), os.DirFS(p.path(exportDir))))
	f := p.chooseForgery(ctx)
	p.rewrite(tileFolder(p.path(forgedDir)), f, liars)
	found := p.custody(ctx, exitTampered, "audit", "--dir", forgedDir, "--evidence", evidenceDir)
	mustSay(found, fmt.Sprintf("entry %d:", f.index))
	p.convicting = p.evidenceFile()
	convicted := p.offline(ctx, 0, "verify", "../"+p.convicting, "--genesis", "../"+genesisPath)
	var names []string
	for _, liar := range liars {
		names = append(names, strings.TrimSuffix(liar.Association, ".example.org"))
		mustSay(convicted, liar.Association)
	}
	if honest := p.net.Nodes()[0].Association; strings.Contains(convicted.Text, honest) {
		failf("the evidence names %s, which signed nothing wrong:\n%s", honest, convicted.Text)
	}
	act.Sentence = fmt.Sprintf("In a copy of the folder the last sale goes to somebody else, the tree is computed anew, and %s sign it, enough to make it final. "+
		"The audit names the entry and keeps a file, and the file convicts both; to check it one needs the genesis file, and no node.", strings.Join(names, " and "))
	act.Details = []story.Detail{
		story.Text("The made-up associations' real keys signed this. It is what no rule can prevent once most associations agree to lie; they cannot do it unseen, because they cannot sign in the seller's name."),
		{Output: found},
		{Output: convicted},
	}
}

// evidenceFile gives the one evidence file, below the demo's folder.
func (p *play) evidenceFile() string {
	files := must(os.ReadDir(p.path(evidenceDir)))
	if len(files) != 1 {
		failf("the audit kept %d evidence files, expected one", len(files))
	}
	return evidenceDir + "/" + files[0].Name()
}

// rewrite changes one byte of an entry in an exported folder and makes everything
// else fit: the hashes above it, and a checkpoint that liars sign.
func (p *play) rewrite(folder tileFolder, f forgery, liars []*localnet.Node) {
	raw := must(folder.file(tile.CheckpointPath))
	note := must(checkpoint.ParseNote(raw))
	leaf := folder.change(f, note.Size)
	folder.rehash(f.index, leaf, note.Size)
	forged := &checkpoint.Note{Checkpoint: note.Checkpoint}
	forged.Root = must(merkle.RootAt(tile.Reader{Size: note.Size, Read: folder.read}, note.Size))
	for _, liar := range liars {
		signatures := p.signAs(liar, forged.Checkpoint)
		forged.Add(signatures...)
	}
	check(os.WriteFile(filepath.Join(string(folder), tile.CheckpointPath), forged.Encode(), 0o644))
}

// signAs signs a head with a node's own keys, as its log and as a cosigner.
func (p *play) signAs(n *localnet.Node, head checkpoint.Checkpoint) []checkpoint.Signature {
	identity := must(identity.Load(n.IdentityDir()))
	policy := p.client.Genesis().Policy()
	signer, ok := policy.Node(n.Member.Node)
	if !ok {
		failf("the node is not in the policy")
	}
	now := uint64(time.Now().Unix())
	return []checkpoint.Signature{
		policy.LogKey(signer).Sign(identity.Log, head, now),
		policy.CosignerKey(signer).Sign(identity.Cosigner, head, now),
	}
}

// tileFolder is an exported folder.
type tileFolder string

func (d tileFolder) file(name string) ([]byte, error) {
	return os.ReadFile(filepath.Join(string(d), filepath.FromSlash(name)))
}

func (d tileFolder) read(t tile.Tile) ([]byte, error) { return d.file(t.Path()) }

func (d tileFolder) write(t tile.Tile, b []byte) {
	check(os.WriteFile(filepath.Join(string(d), filepath.FromSlash(t.Path())), b, 0o644))
}

// change flips a bit of an entry and gives its new leaf hash.
func (d tileFolder) change(f forgery, size uint64) merkle.Hash {
	t := tile.EntriesOf(f.index, size)
	b := must(d.read(t))
	entries := must(tile.ParseEntries(b, t.Width))
	at := f.index % tile.Width
	entries[at] = bytes.Clone(entries[at])
	entries[at][f.at] ^= 1
	var changed []byte
	for _, entry := range entries {
		changed = tile.AppendEntry(changed, entry)
	}
	d.write(t, changed)
	return merkle.LeafHash(entries[at])
}

// rehash writes a leaf hash and everything above it that is in tiles.
func (d tileFolder) rehash(at uint64, hash merkle.Hash, size uint64) {
	for level := uint8(0); ; level++ {
		t := tile.Of(level, at, size)
		b := must(d.read(t))
		hashes := must(tile.ParseHashes(b, t.Width))
		hashes[at%tile.Width] = hash
		d.write(t, tile.AppendHashes(nil, hashes))
		if t.Width < tile.Width {
			return
		}
		var above merkle.Frontier
		for _, h := range hashes {
			above.Append(h, nil)
		}
		hash, at = above.Root(), at/tile.Width
	}
}
