package admin

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

type joinFlags struct {
	enroll.Applicant
	code   string
	role   custodyv1.Role
	noWait bool

	carry, yes bool
	from       string
}

// Join is 'custody join'.
func Join(a *cli.App) *cobra.Command {
	var f joinFlags
	cmd := &cobra.Command{
		Use:   "join [LINK or FILE]",
		Short: "Join a ledger with the invitation that your association sent",
		Long: `Join a ledger with the invitation that your association sent: its link, or a file
with the e-mail. You are asked for your legal name, your country and a new
passphrase. Then your association compares four words with you by telephone, and
admits you. No other command needs to know more.

If you are interrupted, 'custody join' goes on, with the same keys.

If a restored ledger has lost your admission, a new invitation admits the same business
again. That takes your recovery sheet, typed in or named with --sheet.

If you kept your records alone before, 'custody join --carry' then shows what can move,
and carries your stock over. After an interruption, run it again.

A second computer joins with the file that 'custody computer invite' wrote on the first.`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error { return join(a, cmd, strings.Join(args, " "), f) },
	}
	cmd.Flags().StringVar(&f.Name, "name", "", "your legal name, as in the trade register")
	cmd.Flags().StringVar(&f.Country, "country", "", "where you are registered, such as Belgium or BE")
	cmd.Flags().StringVar(&f.SheetFile, "sheet", "", "`file` for your recovery sheet; default: recovery-NAME.txt in this folder")
	cmd.Flags().BoolVar(&f.noWait, "no-wait", false, "do not wait until you are admitted")
	cmd.Flags().StringVar(&f.code, "code", "", "for a second computer: the eight `words` that the first one showed; default: ask")
	cmd.Flags().BoolVar(&f.carry, "carry", false, "once admitted: carry over the stock that you recorded on your own")
	cmd.Flags().StringVar(&f.from, "from", "", "with --carry: the self-kept `profile`, if there are several")
	cmd.Flags().BoolVar(&f.yes, "yes", false, "with --carry: do not ask")
	a.DryRunFlag(cmd)
	cli.WorkFactorFlag(cmd, &f.Key.WorkFactor)
	cli.Choice(cmd, &f.role, "role", "what you do in the trade, by default as invited or else dealer")
	return cmd
}

func join(a *cli.App, cmd *cobra.Command, argument string, f joinFlags) (err error) {
	if len(a.Nodes) > 0 {
		fmt.Fprintln(a.Err, "warning: joining dials the address in the invitation; --node and CUSTODY_NODE do not replace it")
	}
	var j *enroll.Join
	switch {
	case f.carry && argument == "":
		return carryStock(a, f)
	case f.carry:
		return cli.Usage(cmd, "join first; once you are admitted, run 'custody join --carry' without the invitation")
	case a.DryRun || f.yes || f.from != "":
		return cli.Usage(cmd, "--dry-run, --from and --yes need --carry")
	case enroll.IsSealed(argument):
		return joinComputer(a, argument, f)
	case argument == "":
		j, err = onlyPendingJoin(a, cmd)
	default:
		j, err = startJoin(a, argument, f)
	}
	if err != nil {
		return err
	}
	if err = continueJoin(a, j, f); err != nil && cmd.Context().Err() != nil {
		return &cli.ExitError{Code: cli.ExitLocal, Err: errors.New("stopped before you were admitted"), Hint: "Nothing is lost: 'custody join' goes on."}
	}
	return withExitCode(err)
}

func onlyPendingJoin(a *cli.App, cmd *cobra.Command) (*enroll.Join, error) {
	known, err := enroll.PendingJoins(&a.Account)
	if err != nil {
		return nil, err
	}
	switch len(known) {
	case 0:
		return nil, cli.Usage(cmd, "which invitation? Give its link, which begins with custody-join:, or the file that your association sent")
	case 1:
		return known[0], nil
	}
	var names []string
	for _, j := range known {
		names = append(names, j.Status().Name)
	}
	return nil, cli.Usage(cmd, "several businesses are joining here: %s; give the invitation of the one that you mean", telling.List(names, "and"))
}

// startJoin returns the join of an invitation, and begins it if necessary.
func startJoin(a *cli.App, argument string, f joinFlags) (*enroll.Join, error) {
	invitation, err := enroll.LoadInvitation(argument)
	if err != nil {
		return nil, err
	}
	if j, err := enroll.FindJoin(&a.Account, invitation); j != nil || err != nil {
		return j, err
	}
	request := enroll.JoinRequest{Invitation: invitation, Cards: cli.ReadCards(argument), Role: f.role}
	plan, err := enroll.PlanJoin(a.Context(), &a.Account, request)
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(a.Err, "%s invites you to the ledger %s.\n", plan.Association, plan.Ledger)
	if plan.Again {
		fmt.Fprintf(a.Err, "The ledger has lost the admission of %s. Under that name you keep your party id, your book and your recovery sheet.\n",
			words.OneLine(plan.Name))
	}
	if f.Name == "" && a.Interactive() {
		f.Name, err = a.Ask("Your legal name, as in the trade register", plan.Name)
		if err != nil {
			return nil, err
		}
	}
	if f.Country == "" && a.Interactive() {
		f.Country, err = a.Ask("The country where you are registered", telling.Country(plan.Country))
		if err != nil {
			return nil, err
		}
	}
	f.Name = cmp.Or(f.Name, plan.Name)
	f.Country = cmp.Or(f.Country, plan.Country)
	if j, err := plan.Commit(f.Applicant); fault.CodeOf(err) != enroll.SheetIncomplete {
		return j, err
	}
	if f.RecoveryKey, err = recoveryKey(a, f.SheetFile); err != nil {
		return nil, err
	}
	j, err := plan.Commit(f.Applicant)
	if code := fault.CodeOf(err); code == enroll.SheetIncomplete || code == enroll.SheetMistyped {
		err = fault.At("sheet", err)
	}
	return j, err
}

// recoveryKey reads the key of an existing sheet from its file, or asks for it.
func recoveryKey(a *cli.App, path string) (string, error) {
	switch {
	case path != "":
		text, err := keyfile.ReadLimited(path, sheetBytesMax)
		return enroll.ParseRecoverySheet(string(text)).Key, err
	case a.Interactive():
		return a.Ask("From the sheet, the recovery key", "")
	}
	return "", fault.New(fault.Missing, "sheet", "joining again needs your recovery sheet; name a file with its text")
}

func continueJoin(a *cli.App, j *enroll.Join, f joinFlags) error {
	recoveryKey, err := showSheet(a, j, cmp.Or(f.SheetFile, j.Status().SheetFile))
	if err != nil {
		return err
	}
	status, err := j.Send(a.Context())
	if err != nil {
		return err
	}
	result := &joined{
		State: "requested", Name: status.Name, Party: status.Party.String(), Association: status.Association,
		Words: status.Words, Profile: status.Profile, Sheet: status.SheetFile, RecoveryKey: recoveryKey,
	}
	if !status.Admitted {
		if err := showWords(a, result, f.noWait); err != nil || f.noWait {
			return err
		}
		fmt.Fprintln(a.Err, "Waiting until you are admitted. You may stop this with Ctrl-C: 'custody join' goes on.")
		status, err = j.Wait(a.Context())
		if err != nil {
			return err
		}
	}
	result.State = "admitted"
	result.NoRules = noRulesNotice(a)
	result.several = status.OtherProfiles
	result.isAuditor = status.Role == custodyv1.Role_ROLE_AUDITOR
	if s, err := a.Shop(); err == nil { // its backup at the end also publishes the mail key, which a first shipment needs
		result.mayCarry = s.WaitingProfiles(&a.Account) != nil
	}
	return a.Print(result)
}

// showSheet saves and prints the recovery sheet, unless an earlier run did, and returns the key on it.
func showSheet(a *cli.App, j *enroll.Join, path string) (string, error) {
	sheet, err := j.Prepare()
	if sheet == nil {
		return "", err
	}
	text := businessSheetText(*sheet)
	if err := keyfile.Write(path, []byte(text), 0o600); err != nil {
		return "", fmt.Errorf("the recovery sheet cannot be written; run 'custody join --sheet FILE' with another place: %w", err)
	}
	if a.Output == "text" {
		_, err := fmt.Fprintf(a.Out, "\n%s\nThis is in the file %s too. Delete it once you have it on paper.\n", text, path)
		if err != nil {
			return "", err
		}
	}
	return sheet.Key, j.SheetShown(path)
}

func showWords(a *cli.App, result *joined, noWait bool) error {
	if a.Output != "text" && !noWait { // the JSON result follows on admission
		fmt.Fprintf(a.Err, "The four words: %s\n", result.Words)
		return nil
	}
	if err := a.Print(result); err != nil {
		return err
	}
	if a.Output == "text" && noWait {
		fmt.Fprintln(a.Out, "After that, every command works. 'custody join' tells whether you are admitted.")
	}
	return nil
}

type joined struct {
	State       string `json:"state"` // requested or admitted
	Name        string `json:"name"`
	Party       string `json:"party"`
	Association string `json:"association"`
	Words       string `json:"words,omitempty"`
	Profile     string `json:"profile"`
	Sheet       string `json:"sheet"`
	RecoveryKey string `json:"recovery_key,omitempty"` // shown until it was once
	NoRules     string `json:"no_rules,omitempty"`
	several     bool
	mayCarry    bool
	isAuditor   bool
}

func (r *joined) Text(w io.Writer) {
	if r.State == "admitted" {
		fmt.Fprintf(w, "%s is admitted by %s. Your party id is %s.\n", r.Name, r.Association, r.Party)
		if r.several {
			fmt.Fprintf(w, "Several businesses use this computer; 'custody profile use %s' has commands act for this one.\n", r.Profile)
		}
		if r.isAuditor {
			fmt.Fprintln(w, "Next: 'custody-audit audit' verifies the ledger.")
			return
		}
		if r.mayCarry {
			fmt.Fprintln(w, "Next: 'custody join --carry' brings the stock that you recorded on your own.")
		} else {
			fmt.Fprintln(w, "Next: 'custody import LIST.csv' or 'custody register' puts your stock on the ledger.")
		}
		fmt.Fprintln(w, "'custody card' prints a line for your partners, so that they can call you by name.")
		if r.NoRules != "" {
			fmt.Fprintln(w, r.NoRules)
		}
		return
	}
	fmt.Fprintf(w, `
%s has your request. Read these four words to it by telephone, on a number
that you know from elsewhere:

    %s

It admits you if it sees the same words.
`, r.Association, r.Words)
}
