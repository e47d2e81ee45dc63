package admin

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/host/nodekey"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func applyCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "apply FILE --identity DIR --sponsor ASSOCIATION",
		Short: "On a new node's machine: ask a member to propose it",
		Long: `Sign an application with the keys that 'custodyd init node' made. The file holds no secret.
Send it to the sponsor, a member, who proposes it with 'custody gov add'.

A new association also signs with its governance key (--key), and with the key on the recovery
sheet that 'custodyd init node' wrote. The command moves that sheet from the identity folder to
--sheet. If the file was deleted, the command asks for the key on the printed sheet.
A member whose node this one replaces needs no key here, and is its own sponsor.`,
		Args: cli.Arguments("FILE"),
	}
	identity, sheet := identityFlag(cmd), sheetFlag(cmd)
	sponsorName := cmd.Flags().String("sponsor", "", "`name` of the member that will propose it")
	with := cmd.Flags().StringSlice("with", nil, "`id` of the key that the sponsor will sign with; default: its oldest")
	return signs(a, cmd, func(t *act, args []string) error {
		if err := cmp.Or(cli.MustBeNew(args[0]), a.NeedVersion2(a.Context(), cmd.CommandPath()), t.withoutLeader()); err != nil {
			return err
		}
		m, err := t.readMachine(*identity)
		if err != nil {
			return err
		}
		_, isMember := t.InForce.Member(m.Association.Name)
		if _, votes := t.InForce.NodeOf(m.Association.Name); !votes && *sponsorName == "" {
			return cli.Usage(cmd, "%s has no vote; say with --sponsor which member proposes it", m.Association.Name)
		}
		sponsor, err := a.Association(a.Context(), cmp.Or(*sponsorName, m.Association.Name))
		if err == nil && !isMember {
			err = t.addAssociation(m, *sheet)
		}
		if err != nil {
			return err
		}
		if err := t.apply(args[0], m, sponsor, *with); err != nil {
			return err
		}
		return t.clearIdentityFolder(m)
	})
}

func (t *act) apply(path string, m *machine, sponsor client.Association, with []string) error {
	t.yes = true // it binds nobody, and is shown so that both sides can compare the keys
	if err := t.agreeToBody(m.body); err != nil {
		return err
	}
	d, err := t.compose(sponsor.ID, m.body, m.keys, cli.GovernanceKey(sponsor, with))
	if err != nil {
		return err
	}
	if err := cli.WriteDraft(path, d); err != nil {
		return err
	}
	return t.app.Say("Send %s to %s, which runs 'custody gov add'. Once it is adopted, run 'custodyd join' here.", path, sponsor.Name)
}

func identityFlag(cmd *cobra.Command) *string {
	dir := cmd.Flags().String("identity", "", "identity `folder` of the new node")
	cli.Require(cmd, "identity")
	return dir
}

// machine is a new node, the proposal that brings it in, and the keys which that introduces.
type machine struct {
	nodekey.Part
	sheet string // the recovery sheet's file in the identity folder, if it is still there
	body  *custodyv1.MembersPropose
	keys  []sign.PrivateKey
}

func (t *act) readMachine(dir string) (*machine, error) {
	part, err := nodekey.ReadPart(dir)
	if err != nil {
		return nil, err
	}
	row, err := part.Node.Member()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", dir, err)
	}
	replaced, _ := t.InForce.NodeOf(row.Association)
	m := &machine{Part: part, sheet: t.sheetOf(part, dir), body: &custodyv1.MembersPropose{AddNode: row.Record(), RemoveNode: replaced.ID}}
	for i, use := range []string{nodekey.Log, nodekey.Cosigner, nodekey.Statement} {
		key, _, err := nodekey.Read(dir, use, ledger.KeyText(row.Keys()[i]))
		if err != nil {
			return nil, err
		}
		m.keys = append(m.keys, key)
	}
	return m, nil
}

func (t *act) addAssociation(m *machine, sheet string) error {
	key, err := t.app.OpenApplicantKey()
	if err != nil {
		return err
	}
	governance := key.Private.Public()
	if !slices.Contains(m.Association.GovernanceKeys, ledger.KeyText(governance)) {
		return fmt.Errorf("%s is not the governance key in the node's part.json; name that one with --key", t.app.KeyPath)
	}
	t.own.Member = ledger.Member{Name: m.Association.Name, ID: ledger.NewPartyID(governance.ID())}
	recovery, err := t.applicantRecoveryKey(m, sheet)
	if err != nil {
		return err
	}
	m.body.AddAssociation = &custodyv1.NewAssociation{
		Name: m.Association.Name, Country: m.Association.Country, GovernanceKey: governance.Bytes(), RecoveryKey: recovery.Public().Bytes(),
	}
	m.keys = append(m.keys, key.Private, recovery)
	return nil
}

func addCommand(a *cli.App) *cobra.Command {
	return records(a, &cobra.Command{
		Use:   "add FILE --key GOVERNANCE_KEY",
		Short: "Propose the association or node that applied with 'custody gov apply'",
		Args:  cli.Arguments("FILE"),
	}, func(t *act, args []string) error {
		file, err := keyfile.ReadText(args[0], business.DraftBytesMax)
		if err != nil {
			return err
		}
		d, event, err := business.DecodeDraft(ledger.RulesVersionNewest, file)
		if err != nil {
			return fmt.Errorf("%s: %w; ask for the file that 'custody gov apply' wrote", args[0], err)
		}
		body, _ := event.Body.(*custodyv1.MembersPropose)
		if !t.isApplication(body) || event.Ledger != t.client.LedgerID() {
			return fmt.Errorf("%s is no application to this ledger, or asks for more; ask for the file that 'custody gov apply' wrote", args[0])
		}
		if event.Party != t.own.ID || d.Sign(t.key) != nil {
			return fmt.Errorf("%s is for another key, of %s; use that key, or ask for a file made with --sponsor %s --with %s",
				args[0], t.Name(event.Party), t.Name(t.own.ID), ledger.KeyIDText(t.key.Public().ID()))
		}
		signed, err := d.Signed()
		if err == nil {
			err = t.agreeToBody(body)
		}
		if err != nil {
			return err
		}
		return a.Append(t.cmd.Context(), t.client, signed, proposed)
	})
}

// isApplication keeps a stranger's draft from slipping in other actions.
func (t *act) isApplication(body *custodyv1.MembersPropose) bool {
	replaced, _ := t.InForce.NodeOf(body.GetAddNode().GetAssociation())
	return body.GetAddNode() != nil &&
		proto.Equal(body, &custodyv1.MembersPropose{AddAssociation: body.AddAssociation, AddNode: body.AddNode, RemoveNode: replaced.ID})
}

func replaceCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "replace --identity DIR --key GOVERNANCE_KEY",
		Short: "Propose a new machine, with a new id and keys, in place of your node",
		Long:  "Propose a new machine in place of your node. If the governance key is kept elsewhere,\nrun 'custody gov apply' on the machine and 'custody gov add' where the key is.",
		Args:  cli.Arguments(),
	}
	identity := identityFlag(cmd)
	return records(a, cmd, func(t *act, _ []string) error {
		m, err := t.readMachine(*identity)
		if err != nil {
			return err
		}
		if own := t.Name(t.own.ID); m.Association.Name != own {
			return fmt.Errorf("%s is a node of %s, and this key signs for %s; use that association's key, or 'custody gov apply'", m.Node.ID, m.Association.Name, own)
		}
		if err := t.propose(m.body, m.keys...); err != nil {
			return err
		}
		return t.clearIdentityFolder(m)
	})
}
