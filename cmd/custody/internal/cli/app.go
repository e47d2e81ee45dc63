// Package cli is what every command of custody gets: an App with streams, clock, global
// flags, genesis, client and keys, and the ways in which a command reads its arguments,
// records an event, prints a result and ends with an exit code.
//
// Each command is a function that takes an App and returns a *cobra.Command; main lists
// them. Only this package and those below it know flags and terminals.
//
// Of the client's other folders, the group may import value, files, local, paper, core, shop, enroll, office and web.
package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/finality"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/version"
)

// App is one run of the program: where it reads and writes, and the global
// flags. One goroutine uses it.
type App struct {
	account.Account
	In       io.Reader
	Out, Err io.Writer

	Output string // --output
	IDs    bool   // --ids

	// Launched says that the window closes with the program, as it does after a double-click.
	Launched bool

	// AfterOutput is what a command that did its work and printed it ends with all the
	// same, for example because the answer was an old one.
	AfterOutput error
	// MarksOldJSON says that the command's JSON has the field from_book, so it may be what the book knew last.
	MarksOldJSON bool
	// IsFromBook says that the result is what the book knew last; see MakeDoWithBook.
	IsFromBook bool
	// Omitted has the chosen items that the output leaves out; see Omit.
	Omitted  records.Omissions
	DryRun   bool     // --dry-run
	accepted []string // --accept
	// writes tells whether the command records events.
	writes bool

	wait    waitFlag         // --wait
	request finality.Request // has all that the command records
	written []*Written       // the results that do not say yet whether they are final

	ctx          context.Context // of Run
	shop         *shop.Service   // nil until it is needed
	args         []string
	selfKeptFile bool // the command checks a file of a self-kept ledger
	running      *cobra.Command
	bookOpened   bool
	isInbox      bool // see InboxShop
	synced       bool
	syncErr      error
	keepsIDs     bool               // see KeepsIDs
	typedName    bool               // an argument was a name, not an id
	typedNames   []string           // see TypedNames
	items        []ledger.ItemID    // that the arguments named
	leftOut      []*holding.LeftOut // the other pieces of the stock numbers that they named
}

// Run executes one command line of the commands and gives the exit code.
func (a *App) Run(ctx context.Context, args []string, commands ...*cobra.Command) int {
	if a.Launched && len(args) == 0 {
		args = []string{"open"}
	}
	ctx = a.request.Attach(ctx)
	a.ctx, a.Lifetime = ctx, ctx
	a.args = args
	a.OnWarning = a.Warn
	a.OnUnlock = func(until time.Time) {
		fmt.Fprintf(a.Err, "Your key stays unlocked until %s. 'custody lock' locks it sooner.\n", until.Format("15:04"))
	}
	defer a.close()
	root := a.root(commands...)
	root.SetArgs(args)
	root.SetIn(a.In)
	root.SetOut(a.Out)
	root.SetErr(a.Err)
	err := root.ExecuteContext(ctx)
	if err == nil {
		err = a.concludeWrites()
	}
	if ExitCode(err) == ExitLocal {
		err = a.WithAgentError(err)
	}
	a.Remember(ctx)
	if err == nil {
		err = a.AfterOutput
	}
	code := ExitDone
	if err != nil {
		a.KeepPromises(err)
		code = a.report(err)
	}
	a.backUp(err)
	if err != nil && a.Launched && a.Interactive() {
		_, _ = a.Ask("Press Enter to close this window", "")
	}
	return code
}

// Context ends when the command is interrupted.
func (a *App) Context() context.Context { return cmp.Or(a.ctx, context.Background()) }

func (a *App) close() {
	a.Close()
	if a.shop != nil {
		_ = a.shop.Close() // every change is on disk already
		a.shop = nil
	}
}

// prepare runs before every command.
func (a *App) prepare(cmd *cobra.Command, _ []string) error {
	a.running = cmd
	a.writes = cmd.Annotations[recording] != ""
	for above := cmd; above != nil && !a.keepsIDs; above = above.Parent() {
		a.keepsIDs = above.Annotations[keepsIDs] != ""
	}
	if a.Output != "text" && a.Output != "json" {
		return Usage(cmd, "--output %q: expected text or json", a.Output)
	}
	if err := checkFlags(cmd); err != nil {
		if a.ChooseProfile() == nil { // a shop on its own should not hunt for the flags of a command that it cannot use
			return cmp.Or(a.checkNeedsOthers(cmd.CommandPath()), err)
		}
		return err
	}
	if err := checkLengths(cmd); err != nil {
		return err
	}
	if err := a.ChooseProfile(); err != nil {
		return err
	}
	a.limitWait()
	if !a.DryRun && !cmd.Hidden { // a hidden command, such as the agent, is not a person's
		enroll.SettleSheet(finality.Detach(a.Context()), &a.Account)
	}
	return a.checkNeedsOthers(cmd.CommandPath())
}

// alone is 'custody' without a command: the inbox, or help where no business has joined.
func (a *App) alone(root *cobra.Command, _ []string) error {
	inbox, _, err := root.Find([]string{"inbox"})
	if err != nil || inbox == root || !a.Joined() {
		return root.Help()
	}
	inbox.SetContext(root.Context())
	return inbox.RunE(inbox, nil)
}

func (a *App) root(commands ...*cobra.Command) *cobra.Command {
	root := &cobra.Command{
		Use:               "custody",
		Short:             "Record and verify who holds and who owns a stone, on a ledger run by several associations",
		Version:           version.Text(),
		SilenceUsage:      true,
		SilenceErrors:     true,
		PersistentPreRunE: a.prepare,
		Args:              noSuchCommand,
		RunE:              a.alone,
	}
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		if cmd.Flag("output") == root.Flag("output") { // 'custody bundle' names a file with it
			a.Output = cmp.Or(typedOutput(a.args), a.Output)
		}
		return flagError(cmd, err)
	})
	a.globalFlags(root.PersistentFlags())
	demandArguments(commands)
	a.addWithHelp(root, commands)
	return root
}
