package admin

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ballot is the file in which a motion collects its votes.
type ballot struct {
	ledger.Resolution
	motion *custodyv1.Motion
	path   string
	voters []ledger.PartyID // of each vote
}

func signCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "sign FILE --key GOVERNANCE_KEY",
		Short: "Read and sign an activation, a recovery record, or an order that sets a leader aside",
		Long: `Show what a file means and who has signed it, and add your association's vote to it.
Without --key it is only shown. No node is needed. Signing again replaces your vote.`,
		Args: cli.Arguments("FILE"),
	}
	sheet := sheetFlag(cmd)
	copies := cmd.Flags().StringArray("merge", nil, "add the votes of a `copy` that others signed; may be repeated")
	return signs(a, cmd, func(t *act, args []string) error {
		b, err := readBallot(a, args[0])
		if err != nil {
			return err
		}
		if err := b.merge(a, *copies); err != nil {
			return err
		}
		if err := t.withoutLeader(); err != nil {
			return err
		}
		if a.KeyPath != "" {
			if err := t.vote(b, *sheet); err != nil {
				return err
			}
		}
		return t.printTally(b)
	})
}

// withoutLeader makes do with what this computer, or any node that answers, can prove.
func (t *act) withoutLeader() (err error) {
	t.VoteState = &office.VoteState{}
	t.Members, err = t.app.AskMembers(t.app.Context())
	return err
}

func readBallot(a *cli.App, path string) (*ballot, error) {
	genesis, _, err := a.Genesis()
	if err != nil {
		return nil, err
	}
	file, err := keyfile.ReadText(path, ledger.ResolutionFileBytesMax)
	if err != nil {
		return nil, err
	}
	b := &ballot{path: path}
	if b.Resolution, b.motion, err = ledger.ParseResolutionFile(file); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	for i, vote := range b.Votes {
		event, rejection := rules.ReadVote(ledger.GenesisID(genesis), b.Resolution, vote)
		if rejection != nil {
			return nil, fmt.Errorf("%s, vote %d: %s; ask for the file again", path, i+1, rejection.Message)
		}
		b.voters = append(b.voters, event.Party)
	}
	return b, nil
}

func newBallot(path string, motion *custodyv1.Motion) (*ballot, error) {
	r, err := ledger.NewResolution(motion)
	return &ballot{Resolution: r, motion: motion, path: path}, cmp.Or(err, cli.MustBeNew(path))
}

// vote signs the motion and writes the file.
func (t *act) vote(b *ballot, sheet string) error {
	lines, err := office.MotionMeaning(b.motion, t.Members)
	if err != nil {
		return err
	}
	if err := t.openKey(); err != nil {
		return err
	}
	// One bad vote would spoil the whole file.
	if !t.InForce.Votes(t.own.ID) || !slices.Contains(t.own.Keys, t.key.Public()) {
		return fmt.Errorf("%s is not known as the governance key of a member with a node; name yours with --key, or run 'custody gov import' if members or keys have changed", t.app.KeyPath)
	}
	lines = append(lines, t.lockedOut(b.motion.GetActivate().GetVersion())...)
	if err := t.agree(lines...); err != nil {
		return err
	}
	vote, err := t.signVote(b, sheet)
	if err != nil {
		return err
	}
	if at := slices.Index(b.voters, t.own.ID); at >= 0 {
		b.Votes[at] = vote
		fmt.Fprintln(t.app.Err, "This replaces your earlier vote, and any recovery key that it named.")
	} else {
		b.Votes, b.voters = append(b.Votes, vote), append(b.voters, t.own.ID)
	}
	return keyfile.Write(b.path, b.File(), 0o644)
}

func (t *act) signVote(b *ballot, sheet string) (ledger.SignedEvent, error) {
	id := b.MotionID()
	if b.motion.GetRecover() != nil {
		// The note follows the signature, which an agent may refuse, and comes before the vote is written anywhere.
		vote, err := t.sign(&custodyv1.Vote{Motion: id[:]})
		if err == nil {
			err = t.noteRecovery(b)
		}
		if err != nil {
			return ledger.SignedEvent{}, err
		}
		return vote, nil
	}
	if b.motion.GetActivate() == nil {
		return t.sign(&custodyv1.Vote{Motion: id[:]})
	}
	recovery, err := t.newRecoveryKey(sheet)
	if err != nil {
		return ledger.SignedEvent{}, err
	}
	return t.sign(&custodyv1.Vote{Motion: id[:], RecoveryKey: recovery.Public().Bytes()}, recovery)
}

// noteRecovery keeps an association from convicting itself by mistake, where this computer
// can store anything.
func (t *act) noteRecovery(b *ballot) error {
	folder, err := account.Folder(t.app.Env)
	if err != nil || os.MkdirAll(folder, 0o700) != nil {
		return nil
	}
	cluster := b.motion.GetRecover().Cluster
	path := filepath.Join(folder, fmt.Sprintf("recovery-%s-%d.txt", t.own.ID, cluster))
	if earlier, err := readBallot(t.app, path); err == nil && earlier.MotionID() != b.MotionID() {
		return fmt.Errorf("you have signed another record for cluster %d, and two convict your association; use that one, or delete %s if your signature never left this computer", cluster, path)
	}
	return keyfile.Write(path, b.File(), 0o600)
}

// needed gives how many votes carry the motion.
func (t *act) needed(b *ballot) int {
	if b.motion.GetRecover() != nil {
		return int(t.InForce.Majority())
	}
	return int(cmp.Or(t.NodePolicy.GetQuorum(), t.InForce.Quorum))
}

type tally struct {
	File    string           `json:"file"`
	Meaning office.Sentences `json:"meaning"`
	Signed  []string         `json:"signed"`
	Needed  int              `json:"needed"`
	Next    string           `json:"next"`
	shown   bool             // Meaning was, before the signature
}

func (t *act) printTally(b *ballot) (err error) {
	r := &tally{File: b.path, Signed: []string{}, Needed: t.needed(b), shown: !t.key.IsZero()}
	if r.Meaning, err = office.MotionMeaning(b.motion, t.Members); err != nil {
		return err
	}
	for _, voter := range b.voters {
		r.Signed = append(r.Signed, t.Name(voter))
	}
	switch {
	case len(b.Votes) < r.Needed:
		r.Next = "Send the file to the next association, which runs: custody gov sign "
	case b.motion.GetActivate() != nil:
		r.Next = "Let all sign, so that each has a recovery key. Then one runs: custody gov activate "
	case b.motion.GetRecover() != nil:
		r.Next = "Send the file to every node's operator, who runs: custodyd recover begin "
	default:
		r.Next = "Hand it to the nodes: custody gov set-aside "
	}
	r.Next += words.Quote(b.path)
	return t.app.Print(r)
}

func (r *tally) Text(w io.Writer) {
	if !r.shown {
		fmt.Fprintln(w, strings.Join(r.Meaning, "\n"))
	}
	fmt.Fprintf(w, "%s, %d needed: %s\n%s\n", telling.Count(len(r.Signed), "vote"), r.Needed, cmp.Or(strings.Join(r.Signed, ", "), "nobody has signed"), r.Next)
}

// collect adds the vote of --key unless the file has it, and submits the motion once it is carried.
func (t *act) collect(b *ballot, sheet string, submit func() error) error {
	if party, err := t.app.OwnParty(); len(b.Votes) == 0 || err == nil && !slices.Contains(b.voters, party) {
		if err := t.vote(b, sheet); err != nil {
			return err
		}
		if len(b.Votes) < t.needed(b) {
			return t.printTally(b)
		}
	}
	return submit()
}
