// Package demo runs three nodes of made-up associations on one machine. It first tells the main job:
// a jeweler's list, a supplier's answer, a sale, a declaration of origin and a customer's check.
// Acts on trade, faults and forgery follow. The story is told on the terminal and as a page.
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

	"github.com/custodyledger/custodyledger/cmd/custodyd/demo/story"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/localnet"
	"github.com/custodyledger/custodyledger/node/localnet/trade"
)

// Options say where and with what the demo runs.
type Options struct {
	// Dir gets every file; it must be empty. Left out, a temporary folder is made.
	Dir string
	// Exit ends the demo after the last act. Otherwise the nodes serve until the
	// context ends.
	Exit bool
	// Custodyd is the node program; Custody the program that dealers and auditors
	// type into.
	Custodyd, Custody string
	Out               io.Writer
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

	ring         ring
	pages        []*exec.Cmd // of custody open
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
		return fmt.Errorf("%w: %s; build both programs with 'make build', they belong side by side", ErrNoCustody, options.Custody)
	}
	dir, err := emptyDir(options.Dir)
	if err != nil {
		return err
	}
	p := &play{
		options:      options,
		dir:          dir,
		told:         story.NewTerminal(options.Out),
		acknowledged: map[ledger.EventID]ledger.Receipt{},
		story: &story.Story{
			Title: "From a jeweler's stock list to a declaration of origin",
			Lead: "Three competing trade associations run one ledger, which nobody can change unseen. The businesses, " +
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

func emptyDir(dir string) (string, error) {
	if dir == "" {
		return os.MkdirTemp("", "custody-demo-")
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	found, err := os.ReadDir(dir)
	if err != nil {
		return "", err
	}
	if len(found) > 0 {
		return "", fmt.Errorf("--dir %s is not empty; the demo founds a ledger and starts in an empty folder", dir)
	}
	return filepath.Abs(dir)
}

// path gives a file of the demo.
func (p *play) path(name string) string { return filepath.Join(p.dir, name) }

func (p *play) write(name string, content []byte) { check(os.WriteFile(p.path(name), content, 0o600)) }

func (p *play) close() {
	for _, page := range p.pages {
		_ = errors.Join(page.Process.Kill(), page.Wait()) // Ctrl-C may have ended it already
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

// acts plays them in order. Each stands on those before it. The terminal tells the jeweler's
// story in full, and the other acts in a line each.
func (p *play) acts(ctx context.Context) error {
	for _, part := range []struct {
		heading string // none for the part that is told in full
		scenes  []scene
	}{
		{"The stage:", []scene{
			{"Three associations found a ledger", p.founding},
			{"Five dealers are admitted", p.admission},
		}},
		{"", []scene{
			{"A jeweler's stock list goes in", p.importJewelry},
			{"A supplier says where the materials came from", p.askSuppliers},
			{"A ring is sold", p.sellJewelry},
			{"The jeweler declares the origin of the stock", p.declare},
			{"The customer checks the ring", p.customerChecks},
		}},
		{"Trade, faults and forgery; the page has the details:", []scene{
			{"A spreadsheet of 1,000 stones becomes signed stock", p.stock},
			{"Stones change hands at full speed", p.trade},
			{"The leader is killed in the middle", p.kill},
			{"The killed node comes back, and nothing is missing", p.comeBack},
			{"What breaks a rule is refused", p.refusals},
			{"A ring is made of a stone, melee, an emerald and gold", p.makeRing},
			{"The ring goes on memo, is bought, and goes to a consumer", p.sellRing},
			{"Of five cheats around the ring, four are refused and one stays somebody's word", p.cheats},
			{"A report tells what is in the ring, and what is not known", p.answers},
			{"A sale becomes final", p.finality},
			{"An auditor verifies everything on every node", p.audit},
			{"The history of one stone leaves nothing out", p.history},
			{"One file proves the stone, without any node", p.bundle},
			{"The seller shows an older file, which says how old it is", p.oldBundle},
			{"One byte is flipped, and the audit names the entry", p.tamper},
			{"The whole ledger as files, audited without any node", p.export},
			{"Two associations sign a rewritten ledger, and a file convicts them", p.convict},
		}},
	} {
		if part.heading != "" {
			p.told.Heading(part.heading)
		}
		for _, s := range part.scenes {
			if err := p.act(ctx, s, part.heading == ""); err != nil {
				return err
			}
		}
	}
	return nil
}

func (p *play) act(ctx context.Context, s scene, inFull bool) error {
	act := story.Act{Number: len(p.story.Acts) + 1, Title: s.title}
	tell := p.told.Line
	if inFull {
		p.told.Begin(act.Number, act.Title)
		tell = p.told.End
	}
	begun := time.Now()
	if err := attempt(func() { s.play(ctx, &act) }); err != nil {
		return fmt.Errorf("act %d, %q, does not hold: %w", act.Number, act.Title, err)
	}
	act.Took = time.Since(begun)
	p.story.Acts = append(p.story.Acts, act)
	tell(act)
	return nil
}

// ending writes the page and says the last line. Without Options.Exit the nodes
// serve until ctx ends or one of them stops by itself.
func (p *play) ending(ctx context.Context) {
	p.facts()
	if !p.options.Exit {
		p.story.Commands = p.commands()
	}
	page := p.path("index.html")
	p.writePage(page)
	out := p.options.Out
	fmt.Fprintf(out, "\nThe story as a page: %s\n", page)
	p.certify(ctx)
	p.tellFiles()
	summary := fmt.Sprintf("events %d, transfers %d, nodes %d, root %s, audit: ok",
		p.final.Size-1, p.transfers, len(p.net.Nodes()), p.final.Root)
	if p.options.Exit {
		check(p.net.Stop(ctx))
		fmt.Fprintln(out, summary)
		return
	}
	fmt.Fprintf(out, "%s\n\nThe nodes go on serving. Talk to them:\n", summary)
	for _, command := range p.story.Commands {
		fmt.Fprintf(out, "\n  # %s\n  %s\n", command.What, command.Line)
	}
	p.openPages(ctx)
	fmt.Fprintf(out, "\n%s\n", readyLine)
	p.serve(ctx)
}

// tellFiles says where the files lie that prove something to others.
func (p *play) tellFiles() {
	for _, file := range []struct{ what, name string }{
		{"The jeweler's declaration", declarationDir},
		{"The customer's certificate", customerDir},
		{"The stone's file", buyerDir + "/" + bundleFile},
		{"The policy to verify it with", buyerDir + "/" + policyFile},
		{"The ring's report, its lineage and its EPCIS file", ringDir},
		{"The ring's certificate", ringCertificate},
		{"The page that checks a file without a network", checkPage},
		{"The evidence", p.convicting},
		{"The whole ledger as files", exportDir},
	} {
		fmt.Fprintf(p.options.Out, "%s: %s\n", file.what, p.path(file.name))
	}
}

const readyLine = "Press Ctrl-C to stop them."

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
	}
}
