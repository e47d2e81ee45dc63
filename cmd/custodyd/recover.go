package main

import (
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/offline"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func recoverCommand() *cobra.Command {
	command := &cobra.Command{
		Use:   "recover",
		Short: "Begin anew after most nodes have lost their data",
		Long: `Use this only after a fork, or when a majority of the nodes is gone for good. Stop all
nodes that are left.

  each survivor        custodyd recover inspect
  who lost a node      custodyd init node --governance-key ..., and sends its part.json
  the best survivor    custodyd recover prepare --new part.json ... -o recovery.txt
  most associations    custody gov sign recovery.txt, one after the other
  every node           custodyd recover begin recovery.txt, then custodyd run

If all that is left are backups or old copies, prepare with --from for each backup, --keep
for the other nodes, and --checkpoint for the latest receipt that anybody has. A node that
was restored from its backup counts as a survivor.

A ledger's only node comes back from its backup in this way too. It prepares with --from,
and with --checkpoint for the newest file of each auditor, witness or dealer who has one.
See "If the data folder is lost" in docs/association/pilot.md.

After a fork, prepare with --fork at a node that has the chosen history. See "Two final
histories" and "Two committed histories" in docs/association/runbook.md.`,
		Args: cobra.NoArgs,
	}
	command.AddCommand(recoverInspectCommand(), recoverPrepareCommand(), recoverBeginCommand())
	return command
}

func recoverInspectCommand() *cobra.Command {
	command := &cobra.Command{Use: "inspect", Short: "Say how far this node's raft log reaches", Args: cobra.NoArgs}
	return withConfig(command, func(command *cobra.Command, config config.Config, _ []string) error {
		_, genesis, err := identity.ReadGenesis(config.Genesis)
		if err != nil {
			return err
		}
		survivor, err := offline.InspectSurvivor(config.DataDir, ledger.GenesisID(genesis))
		if err != nil {
			return withDamageAdvice(config, err)
		}
		next := "The survivor with the highest cluster, then term, then index prepares the recovery."
		if survivor.ForkSign != "" {
			next = survivor.ForkSign + ` shows a fork, so these numbers rank nothing. Follow "A node that disagrees" in docs/association/runbook.md.`
		}
		fmt.Fprintf(command.OutOrStdout(), "%s\n%s\n", survivorText(survivor), next)
		return nil
	})
}

// withDamageAdvice adds the next step to an error that shows damage to the node's own ledger.
func withDamageAdvice(c config.Config, err error) error {
	if datadir.IsDamage(err) {
		return datadir.WithNextStep(c, err)
	}
	return err
}

func survivorText(s offline.Survivor) string {
	text := fmt.Sprintf("%s: cluster %d, term %d, index %d, %d entries applied", s.Dir, s.Cluster, s.Last.Term, s.Last.Index, s.Size)
	if s.IsLogDamaged {
		text += "; its raft log is damaged, so entries that were not final yet may be lost"
	}
	return text
}

func recoverPrepareCommand() *cobra.Command {
	var request offline.RecoveryRequest
	var parts []string
	var out string
	command := &cobra.Command{Use: "prepare", Short: "Gather what has survived, say what is missing, and write the record to sign", Args: cobra.NoArgs}
	flags := command.Flags()
	flags.StringArrayVar(&request.Folders, "data", nil, "copy of another survivor's data `folder`; the best raft log is taken")
	flags.StringArrayVar(&request.Copies, "from", nil, "`folder` of an export or a backup")
	flags.StringArrayVar(&request.Checkpoints, "checkpoint", nil, "receipt, bundle or checkpoint `file` that shows how much was final; a bundle also brings back changes of governance keys")
	flags.BoolVar(&request.NoCheckpoint, "no-checkpoint", false, "for a ledger's only node: state that no dealer, auditor or witness has a file for --checkpoint")
	flags.StringArrayVar(&request.Keep, "keep", nil, "`id` of another node that still has its data and keys")
	flags.StringArrayVar(&parts, "new", nil, "part.json `file` of a node with new keys")
	flags.BoolVar(&request.Fork, "fork", false, "of two histories, continue this node's, up to its last final checkpoint or a later --checkpoint")
	flags.Uint32Var(&request.Quorum, "quorum", 0, "associations that make a checkpoint final from now on; default: a majority, or the ledger's quorum if that was larger")
	flags.StringVarP(&out, "out", "o", "recovery.txt", "`file` for the record")
	command.MarkFlagsMutuallyExclusive("checkpoint", "no-checkpoint")
	return withConfig(command, func(command *cobra.Command, config config.Config, _ []string) error {
		if _, err := os.Stat(out); err == nil {
			return fmt.Errorf("%s is there already; delete it if nobody has signed it. Two signed records convict whoever signed both", out)
		}
		for _, path := range parts {
			part, err := identity.ReadPart(path)
			if err != nil {
				return err
			}
			request.New = append(request.New, part)
		}
		request.Now = time.Now()
		plan, err := offline.PrepareRecovery(command.Context(), config, request)
		if err != nil {
			return err
		}
		writePlan(command.OutOrStdout(), plan, out, command.Flag("config").Value.String())
		return keyfile.WriteNew(out, plan.Resolution.File(), 0o644)
	})
}

func writePlan(w io.Writer, p *offline.RecoveryPlan, file, config string) {
	if p.Forked {
		writeChosenHistory(w, p)
	} else {
		writeSalvage(w, p)
	}
	writeNextSteps(w, p, file, config)
}

// writeChosenHistory says what a recovery after a fork keeps and drops.
func writeChosenHistory(w io.Writer, p *offline.RecoveryPlan) {
	fmt.Fprintf(w, "Taken from %s, without its raft log.\n", p.From.Dir)
	fmt.Fprintf(w, "Kept: %d entries, all of them final, root %x\n", p.Record.Size, p.Record.Root)
	fmt.Fprintf(w, "Dropped: %d later entries of this node, which may mix both histories.\n", p.Dropped)
	fmt.Fprintf(w, "The last kept entry is from %s. If a dealer or an auditor has a later receipt of this history, "+
		"delete the record, and prepare anew with --checkpoint and that receipt.\n", p.LastEntry.UTC().Format(time.RFC3339))
	fmt.Fprintln(w, "FORKED: the entries that only the other history has are dropped too, even if they were final, "+
		"and the record cannot declare them. Tell everybody who signs it.")
	fmt.Fprintln(w, "Ask each clerk whether governance keys were changed lately. If such a change is dropped, the revoked keys come back, "+
		"and computers that saw the change refuse the recovered ledger.")
}

// writeSalvage says what has survived the loss of nodes, and what is missing.
func writeSalvage(w io.Writer, p *offline.RecoveryPlan) {
	record, since := p.Record, p.LastEntry.UTC().Format(time.RFC3339)
	if p.Restored {
		fmt.Fprintln(w, "This node had no ledger, so its backup was put into the data folder.")
	}
	fmt.Fprintf(w, "Taken from %s\n", survivorText(p.From))
	if p.TailDropped {
		fmt.Fprintln(w, "The end of its raft log contradicts what was committed later, and is left out.")
	}
	fmt.Fprintf(w, "Its raft log adds %d entries, exports and backups %d.\n", p.FromLog, p.FromCopies)
	fmt.Fprintf(w, "Kept: %d entries, %d of them final, root %x\n", record.Size, p.FinalSize, record.Root)
	if p.Lost > 0 {
		fmt.Fprintf(w, "MISSING: %d final entries, %d to %d, recorded after %s. Look for an export or a backup that has them.\n",
			p.Lost, p.Kept, p.Kept+p.Lost-1, since)
		fmt.Fprintln(w, "That count is too low if a node has recorded anything on an old copy of its data, which a checkpoint cannot show: "+
			"such entries have replaced final ones. Look for the alarm entries_lost, and tell everybody who signs the record.")
	} else {
		fmt.Fprintf(w, "Missing: whatever was recorded after %s. Nothing given shows that there is any; ask auditors and dealers for later receipts.\n", since)
	}
	writeKeyChanges(w, p.KeyChanges)
}

func writeNextSteps(w io.Writer, p *offline.RecoveryPlan, file, config string) {
	record := p.Record
	fmt.Fprintf(w, "Cluster %d has a quorum of %d of these nodes:\n", record.Cluster, record.Quorum)
	for _, n := range record.Nodes {
		fmt.Fprintf(w, "  %s of %s at %s\n", n.Id, n.Association, n.Endpoint.PeerAddress)
	}
	if len(p.Without) > 0 {
		fmt.Fprintf(w, "Left out: %s. Name them with --keep or --new if they go on.\n", strings.Join(p.Without, ", "))
	}
	signers := fmt.Sprintf("%d associations sign", p.Votes)
	if p.Votes == 1 {
		signers = "the clerk signs"
	}
	fmt.Fprintf(w, "Next, %s: custody gov sign %s --key governance.key\n", signers, file)
	fmt.Fprintf(w, "Then, at every node: custodyd recover begin %s --config %s\n", file, config)
	fmt.Fprintln(w, "Afterwards, dealers and clerks find what was lost in their inboxes, and can record it again.")
	fmt.Fprintln(w, revivedKeysAdvice)
}

const revivedKeysAdvice = "A computer that a dealer removed in the lost time can sign again until the dealer records that again. " +
	"Tell all dealers to open their inboxes as soon as the node runs."

func writeKeyChanges(w io.Writer, changes []offline.KeyChange) {
	for _, c := range changes {
		if c.Problem == nil {
			fmt.Fprintf(w, "Recorded again, and counted as kept: the change of governance keys of %s in entry %d.\n", c.Association, c.Entry)
		} else {
			fmt.Fprintf(w, "LOST: the change of governance keys of %s in entry %d: %v\n", c.Association, c.Entry, c.Problem)
		}
	}
	fmt.Fprintln(w, "Ask each clerk whether governance keys were changed lately. A lost change that is not listed here brings "+
		"the revoked keys back: delete the record, and prepare anew with --checkpoint and the clerk's file from 'custody gov export'.")
}

func recoverBeginCommand() *cobra.Command {
	command := &cobra.Command{Use: "begin RECORD", Short: "Make this node's data folder for the cluster that a signed record begins", Args: cobra.ExactArgs(1)}
	return withConfig(command, func(command *cobra.Command, config config.Config, args []string) error {
		err := offline.BeginRecovery(config, args[0], rand.Reader)
		if err == nil {
			fmt.Fprintf(command.OutOrStdout(), "data folder %s is ready; now start the node with `custodyd run`\n", config.DataDir)
			fmt.Fprintln(command.OutOrStdout(), revivedKeysAdvice)
		}
		return err
	})
}
