// Package demo runs three nodes of made-up associations on one machine. It first shows the ledger: a signed sale,
// a refused double sale, a killed leader and a forged entry. A jeweler's story follows, from a stock list to a
// declaration and a customer's check. The last acts put the ledger under load. The story is told on the terminal and as a page.
//
// Every act checks what it says. One that does not hold ends the demo.
package demo

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/demo/story"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
)

// Options say where and with what the demo runs.
type Options struct {
	// Dir gets every file; it must be empty. Left out, a temporary folder is made.
	Dir string
	// Replace lets Dir hold the files of an earlier demo that has stopped. Everything in such a folder is deleted.
	Replace bool
	// Exit ends the demo after the last act. Otherwise the nodes serve until the
	// context ends.
	Exit bool
	// Custodyd is the node program, and Custody the program that dealers type into.
	Custodyd, Custody string
	// CustodyAudit is the auditor's program. If it is missing, the demo has no witness, and says so.
	CustodyAudit string
	Out          io.Writer
}

// ErrNoCustody says that the program custody is not there.
var ErrNoCustody = errors.New("the program custody is missing")

// play is one performance.
type play struct {
	options Options
	dir     string
	story   *story.Story
	told    *story.Terminal

	net          *localnet.Net
	client       *client.Client // to every node
	associations []trade.Dealer
	dealers      []trade.Dealer // in the order of cast
	stones       []trade.Stone  // in the order of the spreadsheet
	chains       []trade.Chain  // what will happen to them, in the same order

	first        firstStone
	ring         ring
	pages        []*exec.Cmd     // of custody open
	witness      *auditorWitness // nil without the program custody-audit
	trading      *trading
	killed       *localnet.Node
	seller       trade.Dealer                      // of the sale that becomes final
	convicting   string                            // the evidence file, below dir
	acknowledged map[ledger.EventID]ledger.Receipt // of everything the ledger said it has
	transfers    int
	final        client.TreeHead
}

// Run plays the demo. It returns when the story is told and, without
// Options.Exit, ctx has ended. The error says which act did not hold. Every
// process it started has ended by then.
func Run(ctx context.Context, options Options) error {
	if info, err := os.Stat(options.Custody); err != nil || info.IsDir() {
		return fmt.Errorf("%w: %s; build the programs with 'make build', they belong side by side", ErrNoCustody, options.Custody)
	}
	dir, lock, err := claimFolder(options.Dir, options.Replace)
	if err != nil {
		return err
	}
	defer lock.Close()
	p := &play{
		options:      options,
		dir:          dir,
		told:         story.NewTerminal(options.Out),
		acknowledged: map[ledger.EventID]ledger.Receipt{},
		story: &story.Story{
			Title: "A ledger for the origin of jewelry",
			Lead: "Three competing trade associations run a Raft cluster that replicates one hash-chained log. The businesses, " +
				"the jewelry and all trade are made up; the loose stones are those of a public data set.",
			Begun: time.Now(),
		},
	}
	defer p.close()
	p.told.Opening(p.story)
	switch err := p.acts(ctx); {
	case ctx.Err() != nil:
		return fmt.Errorf("interrupted; the nodes are stopped, the files so far lie in %s", p.dir)
	case err != nil:
		return fmt.Errorf("%w\n(everything lies in %s)", err, p.dir)
	}
	return attempt(func() { p.ending(ctx) })
}

// path gives a file of the demo.
func (p *play) path(name string) string { return filepath.Join(p.dir, name) }

func (p *play) write(name string, content []byte) { check(os.WriteFile(p.path(name), content, 0o600)) }

func (p *play) close() {
	for _, page := range p.pages {
		_ = errors.Join(page.Process.Kill(), page.Wait()) // Ctrl-C may have ended it already
	}
	if p.witness != nil && p.witness.process != nil {
		_ = errors.Join(p.witness.process.Process.Kill(), p.witness.process.Wait()) // it has saved every checkpoint
	}
	if p.client != nil {
		p.client.Close()
	}
	if p.net != nil {
		p.net.Close()
	}
}

// scene is an act before it is played.
type scene struct {
	title string
	play  func(context.Context, *story.Act)
}

// group is some scenes that the terminal tells in one line.
type group struct {
	outcome string
	scenes  []scene
}

func (p *play) witnessGroup() group {
	if p.witness == nil {
		return group{outcome: "The acts with an auditor's witness are left out, because the program custody-audit is not beside custodyd."}
	}
	return group{"The auditor's witness refuses to cosign a dishonest leader's second history.", []scene{
		{"A witness refuses a second history", p.secondHistory},
		{"The auditor reports to the boards", p.boardReport},
	}}
}

// acts plays the scenes in order; each depends on those before it. The terminal tells the opening and
// the jeweler's story act by act, and each later group in one line.
func (p *play) acts(ctx context.Context) error {
	for _, s := range []scene{
		{"Three associations start a ledger", p.setUp},
		{"A signed sale goes in over gRPC", p.signedSale},
		{"A double sale is refused", p.doubleSale},
		{"The leader is killed, and trade goes on", p.failover},
		{"An auditor finds a changed byte", p.tamper},
		{"A jeweler's stock list goes in", p.importJewelry},
		{"A supplier says where the materials came from", p.askSuppliers},
		{"The mistake is put right", p.correctSlip},
		{"Two pieces go out on an invoice", p.invoice},
		{"The invoice gets its declaration for US customs", p.declare},
		{"A customer buys a ring and checks it", p.customerChecks},
		{"A late answer reaches a ring that was sold", p.lateAnswer},
	} {
		p.told.Begin(len(p.story.Acts)+1, s.title)
		act, err := p.act(ctx, s)
		if err != nil {
			return err
		}
		p.told.End(act)
	}
	p.told.Heading("Then the ledger is tested under load:")
	groups := []group{
		{"One association's server crashes during thousands of sales and memos. Nothing is lost.", []scene{
			{"A spreadsheet of 1,000 stones becomes signed stock", p.stock},
			{"Stones change hands at full speed", p.trade},
			{"The leader is killed in the middle", p.kill},
			{"The killed node comes back, and nothing is missing", p.comeBack},
			{"What breaks a rule is refused", p.refusals},
		}},
		{"Another ring is followed from mine to customer. Four cheats are refused; no ledger can detect a fifth.", []scene{
			{"A ring is made of a stone, melee, an emerald and gold", p.makeRing},
			{"The ring goes on memo, is bought, and goes to a consumer", p.sellRing},
			{"Of five cheats around the ring, four are refused and one stays an unchecked statement", p.cheats},
			{"A report tells what is in the ring, and what is not known", p.answers},
			{"A sapphire of uncertain origin gets a certificate with a laboratory's opinion", p.followSapphire},
		}},
		{"An auditor checks every entry, and a buyer checks one stone offline.", []scene{
			{"A sale becomes final", p.finality},
			{"An auditor verifies everything on every node", p.audit},
			{"The history of one stone leaves nothing out", p.history},
			{"One file proves the stone, without any node", p.bundle},
			{"The seller shows an older file, which says how old it is", p.oldBundle},
		}},
		{"Two associations that rewrite history together are exposed.", []scene{
			{"The whole ledger as files, audited without any node", p.export},
			{"Two associations sign a rewritten ledger, and a file convicts them", p.convict},
		}},
		p.witnessGroup(),
	}
	for _, group := range groups {
		for _, s := range group.scenes {
			if _, err := p.act(ctx, s); err != nil {
				return err
			}
		}
		p.told.Line(group.outcome)
	}
	return nil
}

// act plays a scene and adds it to the story.
func (p *play) act(ctx context.Context, s scene) (story.Act, error) {
	act := story.Act{Number: len(p.story.Acts) + 1, Title: s.title}
	begun := time.Now()
	if err := attempt(func() { s.play(ctx, &act) }); err != nil {
		return act, fmt.Errorf("act %d, %q, does not hold: %w", act.Number, act.Title, err)
	}
	act.Took = time.Since(begun)
	p.story.Acts = append(p.story.Acts, act)
	return act, nil
}

// ending writes the page and the remaining files, and finishes.
func (p *play) ending(ctx context.Context) {
	p.facts()
	if !p.options.Exit {
		p.story.Commands = p.commands()
	}
	p.writePage(p.path(storyPage))
	p.certify(ctx)
	p.writeEnvFile()
	p.tellFiles()
	p.finish(ctx)
}

// finish prints the summary line. Without Options.Exit the nodes then serve until ctx ends or one of them stops.
func (p *play) finish(ctx context.Context) {
	out := p.options.Out
	summary := fmt.Sprintf("\nevents %d, transfers %d, nodes %d, root %s, audit: ok",
		p.final.Size-1, p.transfers, len(p.net.Nodes()), p.final.Root)
	if p.options.Exit {
		check(p.net.Stop(ctx))
		fmt.Fprintln(out, summary)
		return
	}
	fmt.Fprintln(out, summary)
	p.openPages(ctx)
	p.tellCommands()
	fmt.Fprintf(out, "\n%s\n", readyLine)
	p.serve(ctx)
}

const storyPage = "index.html"

// tellFiles lists the pages to open. The story's page lists the other files.
func (p *play) tellFiles() {
	p.told.Heading("Open in your browser:")
	for _, file := range []struct{ what, name string }{
		{"The invoice", invoiceFile},
		{"Its declaration", customsDocument},
		{"The customer's certificate", customerCertificate},
		{"The auditor's report", auditorReport},
		{"The whole story, in detail", storyPage},
	} {
		if file.name == auditorReport && p.witness == nil {
			continue
		}
		fmt.Fprintf(p.options.Out, "    %-28s %s\n", file.what, p.path(file.name))
	}
	p.told.Line(fmt.Sprintf("The certificate's link works on this computer while the demo runs. Afterward, open %s and drop %s on it.",
		checkPage, customerSummary))
}

const readyLine = "Press Ctrl-C to stop the nodes."

func (p *play) writePage(path string) {
	f := must(os.Create(path))
	check(errors.Join(p.story.WritePage(f), f.Close()))
}

// serve waits for the end and then stops the nodes.
func (p *play) serve(ctx context.Context) {
	check(p.net.Wait(ctx))
	fmt.Fprintln(p.options.Out, "Stopping.")
	check(p.net.Stop(context.WithoutCancel(ctx)))
}

func (p *play) facts() {
	p.story.Facts = []story.Fact{
		{Name: "ledger", Value: p.net.Name()},
		{Name: "fingerprint", Value: p.net.LedgerID().Fingerprint()},
		{Name: "nodes", Value: fmt.Sprint(len(p.net.Nodes()))},
		{Name: "events", Value: story.Count(p.final.Size - 1)},
		{Name: "transfers", Value: story.Count(p.transfers)},
		{Name: "tree root", Value: p.final.Root.String()},
		{Name: "audit", Value: "ok"},
		{Name: "declarations", Value: customsDir + ", " + declarationDir},
		{Name: "the stone's proof", Value: buyerDir + "/" + bundleFile},
		{Name: "its policy", Value: buyerDir + "/" + policyFile},
		{Name: "the second ring", Value: ringReport + ", " + ringCertificate},
		{Name: "offline check", Value: checkPage},
		{Name: "evidence", Value: p.convicting},
		{Name: "exported ledger", Value: exportDir},
	}
}
