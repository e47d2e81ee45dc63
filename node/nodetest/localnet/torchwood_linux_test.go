package localnet_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// The manual's files let torchwood check every receipt, whichever nodes have signed its checkpoint.
func TestTorchwoodRecipe(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n, dir := start(t, nil), t.TempDir()
	recipe := commandsOf(t, "docs/auditor/verify.md")["Check a receipt with outside tools"]
	n.shell("cd "+dir+"\ncustody policy --out policy.txt\n"+strings.Join(recipe, "\n"), "CUSTODY_GENESIS="+n.GenesisPath())
	files, err := filepath.Glob(filepath.Join(dir, "torchwood-*.txt"))
	n.must(err)
	var policies []torchwood.Policy
	for _, file := range files {
		text, err := os.ReadFile(file)
		n.must(err)
		policy, err := torchwood.ParsePolicy(text)
		n.must(err)
		policies = append(policies, policy)
	}
	accepts := func(entry, receipt []byte) bool {
		return slices.ContainsFunc(policies, func(p torchwood.Policy) bool { return torchwood.VerifyProof(p, tlog.RecordHash(entry), receipt) == nil })
	}

	for _, absent := range n.Nodes() {
		n.must(absent.Stop(n.ctx))
		stone := n.stone()
		_, proof, err := n.client.AppendFinal(n.ctx, stone)
		if proof == nil {
			t.Fatalf("no receipt without %s: %v", absent.Member.Node, err)
		}
		parts, err := checkpoint.SplitProof(proof.Text)
		n.must(err)
		entry, err := ledger.EntryOf(parts.Extra, stone)
		n.must(err)
		if !accepts(entry, proof.Text) {
			t.Errorf("torchwood refuses a true receipt:\n%s", proof.Text)
		}
		if accepts(append(entry, 0), proof.Text) {
			t.Error("torchwood accepts the receipt for another entry")
		}
		n.must(absent.Restart(n.ctx))
	}
}
