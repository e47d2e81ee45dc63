package main

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/offline"
	"github.com/custodyledger/custodyledger/node/host/paperkey"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func initCommand() *cobra.Command {
	command := &cobra.Command{
		Use:   "init",
		Short: "Found a ledger: keys, genesis, data folder",
		Args:  cobra.NoArgs,
	}
	command.AddCommand(initPilotCommand(), initNodeCommand(), initPartCommand(), initKeysCommand(), initTLSCommand(), initGenesisCommand(), initFingerprintCommand(), initFoundCommand())
	return command
}

// keyOptions apply to a new governance key. Tests lower the work factor.
var keyOptions keyfile.Options

func initNodeCommand() *cobra.Command {
	request := identity.Request{KeyOptions: keyOptions}
	var dir, passphraseFile, governanceKey, sheet string
	command := &cobra.Command{
		Use:   "node",
		Short: "Make a node's keys and its public part of the genesis",
		Long: `Makes the keys of a node and of its association in a new folder, and part.json,
which holds their public halves for the genesis.

The governance key admits the association's dealers. Its file is encrypted with
a passphrase; move it to where the association keeps its keys. The other keys
stay on the node. Back the folder up; never run two nodes with it.

The command also writes the association's recovery sheet. Print the sheet and delete
its file. If the node replaces a node of a member, that member keeps its earlier sheet.`,
		Example: `  custodyd init node --id node-a --association guild-a.example.org --country BE \
    --peer-address a.example.org:7401 --client-address a.example.org:7402 --dir identity`,
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) (err error) {
			if request.RulesVersion != ledger.RulesVersionNewest {
				return fmt.Errorf("--rules %d: a new ledger begins on rules version %d; leave the flag out", request.RulesVersion, ledger.RulesVersionNewest)
			}
			request.RecoverySheet = cmp.Or(sheet, filepath.Join(dir, paperkey.SheetFile))
			if _, err := os.Lstat(sheet); err == nil {
				return fmt.Errorf("%s exists already and may hold a key; name a new file with --sheet", sheet)
			}
			if governanceKey == "" {
				if request.Passphrase, err = keyfile.NewPassphrase(passphraseFile, keyfile.TerminalPrompt); err != nil {
					return err
				}
			} else {
				public, err := ledger.ParseKeyText(governanceKey)
				if err != nil {
					return fmt.Errorf("--governance-key: %w", err)
				}
				request.GovernanceKey = &public
			}
			request.Random, request.Now = rand.Reader, time.Now()
			part, err := identity.Create(dir, request)
			if err != nil {
				return err
			}
			command.PrintErrln(paperkey.SheetAdvice(request.RecoverySheet))
			return printIdentity(command.OutOrStdout(), dir, part)
		},
	}
	flags := command.Flags()
	flags.StringVar(&request.ID, "id", "", "id of the node: lower-case letters, digits and hyphens")
	flags.StringVar(&request.Association, "association", "", "name of the association, such as guild-a.example.org")
	flags.StringVar(&request.Country, "country", "", "country of the association, ISO 3166-1 alpha-2")
	flags.StringVar(&request.PeerAddress, "peer-address", "", "host:port where the other nodes reach this one")
	flags.StringVar(&request.ClientAddress, "client-address", "", "host:port where clients reach this one")
	flags.StringVar(&dir, "dir", "", "new folder for the keys")
	flags.StringVar(&passphraseFile, "passphrase-file", "", "file with the passphrase of the governance key (else $"+keyfile.PassphraseFileVariable+", else asked)")
	flags.StringVar(&governanceKey, "governance-key", "", "public governance key in hexadecimal, if the association has one already; none is made")
	flags.Uint32Var(&request.RulesVersion, "rules", ledger.RulesVersionNewest, "rules `version` of a new ledger, which must be the newest")
	flags.StringVar(&sheet, "sheet", "", "new `file` for the recovery sheet (default "+paperkey.SheetFile+" in --dir)")
	for _, name := range []string{"id", "association", "country", "peer-address", "client-address", "dir"} {
		command.MarkFlagRequired(name)
	}
	return command
}

func printIdentity(w io.Writer, dir string, part identity.Part) error {
	_, err := fmt.Fprintf(w, `identity of node %s in %s
association %s, party %s
public part for the genesis: %s
`, part.Node.ID, dir, part.Association.Name, part.Association.AssociationID(), filepath.Join(dir, "part.json"))
	return err
}

func initPartCommand() *cobra.Command {
	var dir string
	command := &cobra.Command{
		Use:   "part",
		Short: "Print part.json, for a container that has no shell to copy it with",
		Args:  cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			identity, err := identity.Load(dir)
			if err != nil {
				return err
			}
			return printJSON(command.OutOrStdout(), identity.Part)
		},
	}
	command.Flags().StringVar(&dir, "dir", "identity", "identity folder")
	return command
}

func initKeysCommand() *cobra.Command {
	var dir string
	command := &cobra.Command{
		Use:   "keys",
		Short: "Make further log, cosigner and statement keys for a change of keys",
		Long: `Makes a further log, cosigner and statement key beside those in an identity
folder and prints their public halves, for a policy that the association
proposes. A node reads its keys when it starts, so restart it before you propose
them. It signs with them once that policy is in force. Keep the old keys: they still tell the node
what it once signed.`,
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			part, err := identity.AddNodeKeys(dir, rand.Reader)
			if err != nil {
				return err
			}
			_, err = fmt.Fprintf(command.OutOrStdout(), "log_key       %s\ncosigner_key  %s\nstatement_key %s\n",
				part.Node.LogKey, part.Node.CosignerKey, part.Node.StatementKey)
			command.PrintErrln("If the node runs, start it again now, before you propose these keys: it does not know them yet.")
			return err
		},
	}
	command.Flags().StringVar(&dir, "dir", "identity", "identity folder")
	return command
}

func initGenesisCommand() *cobra.Command {
	var name, out, created string
	var quorum uint32
	var confidential bool
	command := &cobra.Command{
		Use:   "genesis part.json...",
		Short: "Put the genesis together from the members' public parts",
		Long: `Puts the genesis together from the public parts of all founding members. One of
them does it and gives the file to the others; the same parts, name, quorum and
time give the same file, in whatever order the parts are named. The ledger begins
on the newest rules version.

` + confidentialHelp,
		Args: cobra.MinimumNArgs(1),
		RunE: func(command *cobra.Command, paths []string) error {
			at := time.Now()
			if created != "" {
				var err error
				if at, err = time.Parse(time.RFC3339, created); err != nil {
					return fmt.Errorf("--created: %w", err)
				}
			}
			var parts []identity.Part
			for _, path := range paths {
				part, err := identity.ReadPart(path)
				if err != nil {
					return err
				}
				if part.FoundsOn() != ledger.RulesVersionNewest {
					return fmt.Errorf("%s was made for rules version %d, but a new ledger begins on version %d; "+
						"have %s run `custodyd init node` again with this release and a new --dir",
						path, part.FoundsOn(), ledger.RulesVersionNewest, part.Association.Name)
				}
				parts = append(parts, part)
			}
			file, err := identity.Founding{Name: name, Created: at, Quorum: quorum, Confidential: confidential}.Genesis(parts)
			if err != nil {
				return err
			}
			if err := keyfile.WriteNew(out, file, 0o644); err != nil {
				return err
			}
			return printGenesis(command, out, file)
		},
	}
	flags := command.Flags()
	flags.StringVar(&name, "name", "", "name of the ledger, such as ledger.example.org/trade")
	flags.StringVar(&out, "out", "genesis.json", "file to write; it must not exist")
	flags.Uint32Var(&quorum, "quorum", 0, "associations that make a checkpoint final (default a majority)")
	flags.StringVar(&created, "created", "", "time of the founding in RFC 3339 (default now)")
	flags.BoolVar(&confidential, "confidential", true, confidentialUsage)
	command.MarkFlagRequired("name")
	return command
}

func initFingerprintCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "fingerprint genesis.json",
		Short: "Show what a genesis founds, and its fingerprint",
		Args:  cobra.ExactArgs(1),
		RunE: func(command *cobra.Command, args []string) error {
			_, file, err := identity.ReadGenesis(args[0])
			if err != nil {
				return err
			}
			return printGenesis(command, args[0], file)
		},
	}
}

func printGenesis(command *cobra.Command, path string, file []byte) error {
	genesis, err := ledger.DecodeGenesis(file)
	if err != nil {
		return err
	}
	var text strings.Builder
	fmt.Fprintf(&text, "ledger %s in %s\n", genesis.Name, path)
	fmt.Fprintf(&text, "ledger id:   %s\n", ledger.GenesisID(file))
	fmt.Fprintf(&text, "fingerprint: %s\n", ledger.GenesisID(file).Fingerprint())
	fmt.Fprintf(&text, "founded:     %s, quorum %d of %d\n", time.UnixMilli(int64(genesis.CreatedMs)).UTC().Format(time.RFC3339), genesis.Quorum, len(genesis.Nodes))
	fmt.Fprintf(&text, "quorum:      %s\n", quorumMeans(genesis.Quorum, len(genesis.Nodes)))
	fmt.Fprintf(&text, "rules:       version %d\n", genesis.RulesVersion)
	fmt.Fprintf(&text, "trade:       %s\n", tradeMeans(genesis.Format == ledger.GenesisFormat3))
	for _, a := range genesis.Associations {
		fmt.Fprintf(&text, "association: %s, %s, party %s\n", a.Name, a.Country, a.AssociationID())
		if key, err := ledger.ParseKeyText(a.RecoveryKey); err == nil {
			fmt.Fprintf(&text, "             recovery key id %s\n", ledger.KeyIDText(key.ID()))
		}
	}
	for _, n := range genesis.Nodes {
		fmt.Fprintf(&text, "node:        %s of %s, peers %s, clients %s\n", n.ID, n.Association, n.PeerAddress, n.ClientAddress)
	}
	_, err = io.WriteString(command.OutOrStdout(), text.String())
	return err
}

const (
	confidentialUsage = "hide sellers' suppliers and other customers from buyers; --confidential=false founds with open trade"
	confidentialHelp  = `Trade is confidential, and stays so. Buyers get a summary that the associations sign, in place
of the history, and cannot screen earlier owners by name. With --confidential=false, every offer
shows the seller's suppliers and other customers. See docs/reference/privacy.md.`
)

// tradeMeans describes the founders' choice.
func tradeMeans(confidential bool) string {
	if confidential {
		return "confidential: buyers see a signed summary, and no seller's suppliers or other customers"
	}
	return "open: buyers see sellers' suppliers and other customers"
}

// quorumMeans says what a quorum protects against. Two quorums share at least 2k-n
// associations, and two histories can be made final when all that they share lie.
func quorumMeans(quorum uint32, nodes int) string {
	down, liars := nodes-int(quorum), 2*int(quorum)-nodes
	var condition string
	if liars == 1 && nodes > 1 { // the nodes then compare heads
		condition = ", and two honest nodes that cannot reach each other"
	}
	return fmt.Sprintf("nodes that may be down while entries become final: %d of %d; liars that a second final history takes: %d of %d%s (docs/association/found.md)",
		down, nodes, liars, nodes, condition)
}

func initFoundCommand() *cobra.Command {
	command := &cobra.Command{
		Use:   "found",
		Short: "Make the data folder of a founding node, once",
		Long: `Makes the data folder of a founding node from the genesis. This works once: a
node that lost its data folder has forgotten what it voted for, and must come
back with 'custodyd rejoin'.

The command refuses while the recovery sheet is in the identity folder.`,
		Args: cobra.NoArgs,
	}
	return withConfig(command, func(command *cobra.Command, config config.Config, _ []string) error {
		if sheet := paperkey.FindSheet(config.IdentityDir); sheet != "" {
			return fmt.Errorf("%s is the recovery sheet, with which anybody who gets this folder or its backup can replace your governance keys; "+
				"print it, put the sheet in a safe, delete the file, and run this command again", sheet)
		}
		if err := datadir.Found(config); err != nil {
			return err
		}
		fmt.Fprintf(command.OutOrStdout(), "data folder %s is founded\n", config.DataDir)
		return startOrAdvise(command, false)
	})
}

func rejoinCommand() *cobra.Command {
	request := offline.RejoinRequest{Random: rand.Reader}
	var runAfter bool
	command := &cobra.Command{
		Use:   "rejoin",
		Short: "Bring a node back that lost its data folder",
		Long: `Makes a new data folder for a node that lost its own. The node gets a new
incarnation: its old votes are forgotten, so nothing may vote under the old name
again. When the node runs, it asks the leader to put the new server in the place
of the old one, fetches and verifies the whole ledger, and gets its vote back.
The cluster needs a majority without this node. The command refuses while the
node's former server still answers.

With --keep-ledger the ledger in the data folder is verified and kept, and only
the raft log is begun anew; the old one is kept beside it.`,
		Args: cobra.NoArgs,
	}
	command.Flags().BoolVar(&request.KeepLedger, "keep-ledger", false, "keep the ledger in the data folder, begin only the raft log anew")
	command.Flags().BoolVar(&request.Replace, "replace", false, replaceHelp)
	command.Flags().BoolVar(&runAfter, "run", false, "run the node at once")
	return withConfig(command, func(command *cobra.Command, config config.Config, _ []string) error {
		request.Checking = tenths(command.ErrOrStderr(), "checked", "entries")
		comeback, err := offline.RejoinContext(command.Context(), config, request)
		if err != nil {
			return err
		}
		fmt.Fprintf(command.OutOrStdout(), "data folder %s is made for server %s\n%s\n", config.DataDir, comeback.Server, comeback.Advice)
		return startOrAdvise(command, runAfter)
	})
}
