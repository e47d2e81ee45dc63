// Command custody is what dealers, associations and auditors of a custody
// ledger type: keys, parties, goods, their way from hand to hand, and audits.
package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/inconshreveable/mousetrap"
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli/admin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli/audit"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli/trade"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/internal/collector"
)

func main() {
	collector.Tune()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	// The second signal ends a program that the first one could not: one that
	// waits for a pipe to be opened, say.
	context.AfterFunc(ctx, stop)
	cobra.MousetrapHelpText = "" // a double-click on Windows opens the page
	program, _ := os.Executable()
	code := run(ctx, cmp.Or(program, os.Args[0]), os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// run executes a command line and returns its exit code. The agent that keeps a key unlocked is started from program.
func run(ctx context.Context, program string, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	a := &cli.App{
		In:       stdin,
		Out:      stdout,
		Err:      stderr,
		Launched: mousetrap.StartedByExplorer(),
		Account: account.Account{
			Now:          time.Now,
			Random:       rand.Reader,
			Prompt:       cli.TerminalPrompt(ctx),
			Env:          os.Getenv,
			AgentCommand: []string{program, "agent"},
		},
	}
	return a.Run(ctx, args, commands(a)...)
}

// commands are all that the program has; what is below one of them, its package adds.
func commands(a *cli.App) []*cobra.Command {
	return []*cobra.Command{
		cli.KeepsIDs(admin.Start(a)),
		cli.KeepsIDs(admin.Join(a)),
		cli.KeepsIDs(admin.Key(a)),
		admin.Recover(a),
		admin.Computer(a),
		cli.KeepsIDs(admin.Witness(a)),
		admin.Lock(a),
		admin.Unlock(a),
		admin.Agent(a),
		admin.Party(a),
		admin.Login(a),
		cli.KeepsIDs(admin.Profile(a)),
		admin.Book(a),
		trade.Register(a),
		trade.Void(a),
		trade.TakeIn(a),
		trade.Repair(a),
		trade.Import(a),
		trade.Discretion(),
		trade.Label(a),
		trade.Pay(a),
		trade.Undo(a),
		trade.Business(a),
		trade.Notices(a),
		a.WithOutFlag(trade.Card(a)),
		trade.Contact(a),
		trade.Sell(a),
		trade.Memo(a),
		trade.Return(a),
		trade.Shipment(a),
		trade.Send(a),
		trade.Receive(a),
		trade.Decline(a),
		trade.Withdraw(a),
		trade.Release(a),
		trade.Reenter(a),
		trade.Transform(a),
		trade.Reweigh(a),
		trade.FillIn(a),
		trade.Correct(a),
		trade.Proposals(a),
		trade.Attest(a),
		trade.Border(a),
		trade.Share(a),
		trade.Reclaim(a),
		trade.Incident(a),
		trade.Dispute(a),
		trade.Rule(a),
		trade.Hold(a),
		trade.Accredit(a),
		trade.Recall(a),
		trade.Dismiss(a),
		trade.Advisories(a),
		a.WithOutFlag(trade.Trace(a)),
		trade.Countersign(a),
		audit.Disclose(a),
		trade.Inbox(a),
		trade.Find(a),
		trade.Show(a),
		a.WithProgress(trade.List(a)),
		trade.StockTake(a),
		a.WithOutFlag(trade.History(a)),
		trade.Watch(a),
		trade.Serve(a),
		audit.Audit(a),
		audit.Receipt(a),
		audit.Absence(a),
		audit.TwoRecoveries(a),
		audit.Export(a),
		audit.EPCIS(a),
		a.WithOutFlag(a.WithProgress(audit.Screen(a))),
		audit.Sanctions(a),
		trade.Paper(a),
		a.WithProgress(trade.Declare(a)),
		trade.ShareLink(a),
		trade.CheckPage(a),
		trade.Sales(a),
		trade.Orders(a),
		trade.Origins(a),
		a.WithOutFlag(trade.Purchases(a)),
		trade.Bought(a),
		a.WithOutFlag(a.WithProgress(trade.Gaps(a))),
		trade.Ask(a),
		a.WithProgress(trade.Reply(a)),
		trade.Answer(a),
		trade.Files(a),
		trade.Open(a),
		a.WithOutFlag(trade.Reconcile(a)),
		a.WithOutFlag(audit.Stats(a)),
		audit.Bundle(a),
		a.WithProgress(audit.Verify(a)),
		a.WithOutFlag(trade.Lineage(a)),
		a.WithOutFlag(trade.Report(a)),
		a.WithOutFlag(audit.Policy(a)),
		a.WithOutFlag(audit.Certificate(a)),
		audit.ID(a),
		admin.Gov(a),
		admin.Health(a),
		admin.Reads(a),
		trade.Status(a),
	}
}
