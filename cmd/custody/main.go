// Command custody is what dealers, associations and auditors of a custody
// ledger type: keys, parties, goods, their way from hand to hand, and audits.
package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/desk"
	"github.com/custodyledger/custodyledger/cmd/custody/gov"
	"github.com/custodyledger/custodyledger/cmd/custody/interop"
	"github.com/custodyledger/custodyledger/cmd/custody/item"
	"github.com/custodyledger/custodyledger/cmd/custody/join"
	"github.com/custodyledger/custodyledger/cmd/custody/move"
	"github.com/custodyledger/custodyledger/cmd/custody/nodeprogram"
	"github.com/custodyledger/custodyledger/cmd/custody/page"
	"github.com/custodyledger/custodyledger/cmd/custody/party"
	"github.com/custodyledger/custodyledger/cmd/custody/prove"
	"github.com/custodyledger/custodyledger/cmd/custody/sales"
	"github.com/custodyledger/custodyledger/cmd/custody/tell"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	// The second signal ends a program that the first one could not: one that
	// waits for a pipe to be opened, say.
	context.AfterFunc(ctx, stop)
	a := &cli.App{
		In:     os.Stdin,
		Out:    os.Stdout,
		Err:    os.Stderr,
		Now:    time.Now,
		Random: rand.Reader,
		Prompt: cli.TerminalPrompt(ctx),
		Env:    os.Getenv,
	}
	program, _ := os.Executable()
	a.AgentCommand = []string{cmp.Or(program, os.Args[0]), "agent"}
	code := a.Run(ctx, os.Args[1:], commands(a)...)
	stop()
	os.Exit(code)
}

// commands are all that the program has; what is below one of them, its package adds.
func commands(a *cli.App) []*cobra.Command {
	return []*cobra.Command{
		cli.KeepsIDs(join.Command(a)),
		cli.KeepsIDs(party.Key(a)),
		join.Recover(a),
		join.Computer(a),
		party.Lock(a),
		party.Unlock(a),
		party.Agent(a),
		party.Command(a),
		party.Login(a),
		cli.KeepsIDs(party.Profile(a)),
		party.Book(a),
		item.Command(a),
		cli.Everyday(item.Register(a)),
		cli.Everyday(item.Void(a)),
		item.TakeIn(a),
		item.Public(a, item.Import(a)),
		item.Discretion(),
		desk.Label(a),
		desk.Pay(a),
		desk.Business(a),
		a.WithOutFlag(desk.Card(a)),
		desk.Contact(a),
		move.Sell(a),
		move.Memo(a),
		move.Return(a),
		move.Send(a),
		move.Receive(a),
		move.Decline(a),
		move.Withdraw(a),
		move.Release(a),
		move.Reenter(a),
		item.Public(a, item.Transform(a), "out"),
		item.Reweigh(a),
		item.Public(a, item.Correct(a), "is"),
		item.Public(a, item.Attest(a)),
		item.Border(a),
		item.Share(a),
		item.Reclaim(a),
		item.Incident(a),
		item.Dispute(a),
		item.Rule(a),
		item.Hold(a),
		item.Countersign(a),
		prove.Disclose(a),
		tell.Inbox(a),
		tell.Find(a),
		tell.Show(a),
		tell.List(a),
		a.WithOutFlag(tell.History(a)),
		tell.Watch(a),
		prove.Audit(a),
		prove.Receipt(a),
		prove.Absence(a),
		prove.TwoRecoveries(a),
		prove.Export(a),
		prove.EPCIS(a),
		a.WithOutFlag(tell.Screen(a)),
		tell.Paper(a),
		tell.ShareLink(a),
		tell.CheckPage(a),
		sales.Command(a),
		page.Command(a, commands),
		a.WithOutFlag(tell.Reconcile(a)),
		a.WithOutFlag(tell.Stats(a)),
		prove.Bundle(a),
		prove.Verify(a),
		a.WithOutFlag(tell.Lineage(a)),
		a.WithOutFlag(tell.Report(a)),
		a.WithOutFlag(prove.Policy(a)),
		a.WithOutFlag(interop.Certificate(a)),
		interop.ID(a),
		gov.Command(a),
		tell.Status(a),
		nodeprogram.Bench(a),
	}
}
