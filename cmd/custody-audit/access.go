package main

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/cmd/internal/settings"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract/login"
	"github.com/custodyledger/custodyledger/node/host/version"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// keyVariable names the file of --key where the command line does not.
const keyVariable = "CUSTODY_AUDIT_KEY"

// access reaches a ledger with the genesis, nodes and key of the command line, or with those of a profile. It writes
// nothing to the disk.
type access struct {
	env            func(string) string
	profileName    string
	genesisPath    string
	nodes          []string
	dataFolders    []string
	keyPath        string
	passphrasePath string
	timeout        time.Duration
	warn           func(error)

	readsEntries bool   // the command has the flag --key
	profileHome  string // the settings folder, if the genesis is that of a profile

	key     *keyfile.Key // nil until it is opened
	clients []*client.Client
}

func (a *access) addGenesisFlag(cmd *cobra.Command) {
	cmd.Flags().StringVar(&a.genesisPath, "genesis", "", "genesis `file` of the ledger, from an association that you trust; default: that of your profile")
	cmd.Flags().StringVar(&a.profileName, "profile", "", "`name` under which 'custody join' joined the ledger; default: the chosen or only one [$"+settings.ProfileVariable+"]")
	cmd.MarkFlagsMutuallyExclusive("genesis", "profile")
}

func (a *access) addPassphraseFlag(cmd *cobra.Command) {
	cmd.Flags().StringVar(&a.passphrasePath, "passphrase-file", "", "`file` with the passphrase of the key; default: ask [$"+keyfile.PassphraseFileVariable+"]")
}

func (a *access) addNodeFlags(cmd *cobra.Command, help string) {
	cmd.Flags().StringArrayVar(&a.nodes, "node", nil, "`host:port` or id=host:port of a node, may be repeated; "+help)
	cmd.Flags().DurationVar(&a.timeout, "timeout", client.PatienceDefault, "how long to go on trying when a node does not answer")
}

// addFlags adds the flags of a command that reads entries from nodes.
func (a *access) addFlags(cmd *cobra.Command) {
	a.addGenesisFlag(cmd)
	a.addNodeFlags(cmd, "default: those of today's members")
	cmd.Flags().StringVar(&a.keyPath, "key", os.Getenv(keyVariable), "`file` with the key that the nodes let you in by; default: that of your profile [$"+keyVariable+"]")
	cmd.PreRun = func(*cobra.Command, []string) { a.readsEntries = true }
	a.addPassphraseFlag(cmd)
}

// addSourceFlags adds the flags of a command that audits nodes, exports or tile servers, and returns what they name.
func (a *access) addSourceFlags(cmd *cobra.Command) func() auditor.Where {
	a.addFlags(cmd)
	dirs := cmd.Flags().StringArray("dir", nil, "`folder` that an export wrote; may be repeated")
	tiles := cmd.Flags().StringArray("tiles", nil, "`URL` below which a server has tiles; may be repeated")
	return func() auditor.Where {
		if cmd.Flags().Changed("key") && len(a.nodes) == 0 && len(*dirs)+len(*tiles)+len(a.dataFolders) > 0 {
			a.warn(errors.New("no node is read, because --data, --dir or --tiles names the sources; add --node for each node to compare them with"))
		}
		return auditor.Where{Nodes: a.nodes, Dirs: *dirs, Tiles: *tiles, Data: a.dataFolders}
	}
}

// Genesis implements auditor.Access.
func (a *access) Genesis() (file []byte, genesis *ledger.Genesis, err error) {
	if a.genesisPath == "" {
		if err := a.useProfile(); err != nil {
			return nil, nil, err
		}
	}
	if file, err = keyfile.ReadText(a.genesisPath, ledger.GenesisBytesMax); err != nil {
		return nil, nil, fmt.Errorf("genesis: %w", err)
	}
	if genesis, err = ledger.DecodeGenesis(file); err != nil {
		return nil, nil, fmt.Errorf("genesis %s: %w", a.genesisPath, err)
	}
	return file, genesis, nil
}

// ClientOf implements auditor.Access.
func (a *access) ClientOf(nodes []string) (*client.Client, error) {
	genesis, decoded, err := a.Genesis()
	if err != nil {
		return nil, err
	}
	if a.profileHome != "" && len(nodes) == 0 && selfkept.Is(decoded.Name) {
		return nil, &exit.Error{
			Code: exit.Local, Err: errors.New("the profile is that of a shop on its own, which has no node on the network"),
			Hint: "Audit an export of its ledger with --dir, or name another ledger with --profile or --genesis.",
		}
	}
	if a.timeout <= 0 {
		return nil, fmt.Errorf("--timeout %v: expected a duration above 0, such as 30s", a.timeout)
	}
	if err := a.openKey(); err != nil {
		return nil, err
	}
	config := client.Config{
		Genesis: genesis, Members: a.MembersOf(genesis).Proof, Addresses: nodes, Patience: a.timeout, Warn: a.warn,
		UserAgent: "custody-audit/" + version.Release(),
	}
	if key := a.key; key != nil {
		config.Login = func(context.Context) (*tls.Certificate, error) {
			made, err := login.New(ledger.GenesisID(genesis), key.Party, key.Private, time.Now().Add(login.Lifetime), rand.Reader)
			return &made, err
		}
	}
	c, err := client.New(config)
	if err == nil {
		a.clients = append(a.clients, c)
	}
	return c, err
}

// openKey opens the key of --key once, if there is one. A watch must not find out after a day that it cannot.
func (a *access) openKey() error {
	if a.keyPath == "" || a.key != nil {
		return nil
	}
	file, err := keyfile.Read(a.keyPath)
	if err != nil {
		return fmt.Errorf("--key: %w", err)
	}
	passphrase, err := keyfile.Passphrase(a.passphrasePath, keyfile.TerminalPrompt)
	if err != nil {
		return err
	}
	key, err := file.Open(passphrase)
	if err != nil {
		return fmt.Errorf("key %s: %w", a.keyPath, err)
	}
	a.key = &key
	return nil
}

// MembersOf implements auditor.Access. It knows what this run has learned, and the proof that custody keeps for a
// profile. The nodes of the genesis may all have moved since.
func (a *access) MembersOf(genesis []byte) client.Members {
	var proof []byte
	if a.profileHome != "" {
		proof, _ = keyfile.ReadLimited(settings.MembersPath(a.profileHome, ledger.GenesisID(genesis)), bundle.BytesMax) // it may be missing
	}
	members, err := client.ReadMembers(genesis, proof)
	if err != nil {
		members, _ = client.ReadMembers(genesis, nil) // the genesis was decoded before
	}
	for _, c := range a.clients {
		if c.Members().Succeeds(members) {
			members = c.Members()
		}
	}
	return members
}

func (a *access) close() {
	for _, c := range a.clients {
		c.Close()
	}
}
