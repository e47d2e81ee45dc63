package admin

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
)

// Gov is 'custody gov'. Alone it is 'custody gov show', where a ledger is known.
func Gov(a *cli.App) *cobra.Command {
	cmd := cli.Group("gov", "Associations: vote on members, nodes, keys and rules",
		govShowCommand(a), proposeCommand(a), approveCommand(a), withdrawCommand(a),
		activateCommand(a), signCommand(a), setAsideCommand(a),
		applyCommand(a), addCommand(a), replaceCommand(a), leaveCommand(a), expelCommand(a), quorumCommand(a), rulesCommand(a), confidentialCommand(a),
		moveCommand(a), keysCommand(a), recoveryKeyCommand(a), exportCommand(a), importCommand(a))
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if a.GenesisPath == "" {
			return cmd.Help()
		}
		return show(cmd.Context(), a)
	}
	return cli.KeepsIDs(cmd)
}

// act is one run of a command that signs for an association. Without a node it has no
// client, and of the state only Members.
type act struct {
	*office.VoteState
	app    *cli.App
	cmd    *cobra.Command
	yes    bool
	client *client.Client
	own    client.Association
	key    sign.PrivateKey
	// unsignedSheet is the file of a new recovery key that no signed event names yet.
	unsignedSheet string
}

// signs gives a command --yes, and has it run as an act.
func signs(a *cli.App, cmd *cobra.Command, run func(*act, []string) error) *cobra.Command {
	t := &act{app: a, cmd: cmd}
	cmd.Flags().BoolVar(&t.yes, "yes", false, "do not ask before signing")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		err := run(t, args)
		if t.client != nil {
			t.client.Close()
		}
		return err
	}
	return cmd
}

// records is signs for a command that records an event of rules version 2 with a governance key.
func records(a *cli.App, cmd *cobra.Command, run func(*act, []string) error) *cobra.Command {
	a.RecordsOne(cmd)
	return signs(a, cmd, func(t *act, args []string) error {
		if err := a.NeedVersion2(a.Context(), cmd.CommandPath()); err != nil {
			return err
		}
		if err := t.begin(); err != nil {
			return err
		}
		return run(t, args)
	})
}

func (t *act) connect() (err error) {
	if t.client, err = t.app.Client(); err == nil {
		t.VoteState, err = fetchState(t.cmd.Context(), t.app, t.client)
	}
	return err
}

func (t *act) begin() error {
	if err := t.connect(); err != nil {
		return err
	}
	return t.openKey()
}

// openKey leaves it to the ledger to refuse a key that is no member's.
func (t *act) openKey() error {
	key, err := t.app.OpenKey()
	if err != nil {
		return err
	}
	party, err := t.app.OwnParty()
	t.own, _ = t.Association(party.String())
	t.own.ID, t.key = party, key.Private
	return err
}

// agree shows what is about to be signed, and asks.
func (t *act) agree(lines ...string) error {
	fmt.Fprintln(t.app.Err, strings.Join(lines, "\n"))
	if t.yes {
		return nil
	}
	return t.app.Confirm("Sign this?")
}

// compose is enroll.Compose. If the event is not signed, the sheet of its new recovery key can never come into
// force, so compose deletes the sheet.
func (t *act) compose(party ledger.PartyID, body proto.Message, keys []sign.PrivateKey, awaited ...sign.PublicKey) (*ledger.Draft, error) {
	genesis, _, err := t.app.Genesis()
	if err != nil {
		return nil, err
	}
	d, err := enroll.Compose(&t.app.Account, genesis, party, body, keys, awaited...)
	if err != nil && t.unsignedSheet != "" && os.Remove(t.unsignedSheet) == nil {
		fmt.Fprintf(t.app.Err, "Nothing was signed, so the new sheet %s is of no use and was deleted.\n", t.unsignedSheet)
	}
	t.unsignedSheet = ""
	return d, err
}

// sign signs an event with the act's key and those that the event introduces.
func (t *act) sign(body proto.Message, introduced ...sign.PrivateKey) (ledger.SignedEvent, error) {
	d, err := t.compose(t.own.ID, body, append(introduced, t.key))
	if err != nil {
		return ledger.SignedEvent{}, err
	}
	return d.Signed()
}

func (t *act) record(done string, body proto.Message, introduced ...sign.PrivateKey) error {
	event, err := t.sign(body, introduced...)
	if err != nil {
		return err
	}
	return t.app.Append(t.cmd.Context(), t.client, event, done)
}

// recordWithProof is record, and caches the proof of the change. With that, this computer finds a node that has
// moved, and can bring the change through a recovery of the ledger.
func (t *act) recordWithProof(done string, body proto.Message, introduced ...sign.PrivateKey) error {
	if err := t.record(done, body, introduced...); err != nil {
		return err
	}
	_, _ = office.ReadVoteState(t.cmd.Context(), &t.app.Account, t.client) // the change stands regardless
	return nil
}
