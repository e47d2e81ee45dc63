package demo

import (
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/demo/story"
)

const flippedFile = "stone-with-a-flipped-bit.custody"

// bundle has the buyer verify one file about the stone with nothing but the
// policy file, and refuse a copy of it with one other bit.
func (p *play) bundle(ctx context.Context, act *story.Act) {
	item := p.stones[longest].Item.String()
	fetched := p.asAuditor(ctx, "bundle", item, "-o", buyerDir+"/"+bundleFile)
	policy := p.custody(ctx, 0, "policy")
	p.write(buyerDir+"/"+policyFile, []byte(policy.Text+"\n"))
	verified := p.offline(ctx, 0, "verify", bundleFile, "--policy", policyFile)
	mustSay(verified, "The bundle verifies.")
	file := must(os.ReadFile(p.path(buyerDir + "/" + bundleFile)))
	at := len(file) / 2
	file[at] ^= 1
	p.write(buyerDir+"/"+flippedFile, file)
	refused := p.offline(ctx, exitTampered, "verify", flippedFile, "--policy", policyFile)
	act.Sentence = fmt.Sprintf("The auditor writes the stone's history as one file of %s bytes. Anybody can verify it with nothing but the ledger's public keys: no node is asked. "+
		"In a copy one bit of byte %s is flipped, and the copy is refused.", story.Count(len(file)), story.Count(at))
	act.Details = []story.Detail{
		{Output: fetched},
		{Output: verdictOf(verified)},
		{Output: refused},
	}
}

// oldBundle shows what the file from before the sale says.
func (p *play) oldBundle(ctx context.Context, act *story.Act) {
	old := p.offline(ctx, 0, "verify", "../"+sellerDir+"/"+bundleFile, "--policy", policyFile)
	mustSay(old, p.seller.Party().String(), "the items may have been sold since. Ask for a newer bundle.")
	act.Sentence = fmt.Sprintf("%s shows somebody the file from before the sale, where the stone is still its own. Every byte of it is true, "+
		"so it verifies, and it says up to when: whoever buys asks for a newer one.", p.nameOf(p.seller.Party()))
	act.Details = []story.Detail{
		{Output: verdictOf(old)},
		story.Text("The sale cannot be cut out of a newer file: what several associations state there about the stone names its last event, and every event names the one before it."),
	}
}

// verdictOf leaves the stone's history out, which has an act of its own.
func verdictOf(o *story.Output) *story.Output {
	const begin = "\nThis proves\n"
	short := *o
	if head, rest, found := strings.Cut(o.Text, "\n\n"); found {
		if _, verdict, found := strings.Cut(rest, begin); found {
			short.Text = head + "\n[…]\n" + begin + verdict
		}
	}
	return &short
}

// offline runs the program custody in the buyer's folder, where it learns of no
// node and of no genesis.
func (p *play) offline(ctx context.Context, status int, arguments ...string) *story.Output {
	return p.run(ctx, buyerDir, []string{p.home(buyerDir)}, status, arguments...)
}
