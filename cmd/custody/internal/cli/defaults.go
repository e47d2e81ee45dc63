package cli

import (
	"strings"

	"github.com/spf13/pflag"

	"github.com/custodyledger/custodyledger/cmd/internal/settings"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Environment variables that stand in for global flags.
const (
	GenesisVariable = "CUSTODY_GENESIS"
	nodeVariable    = "CUSTODY_NODE"
	keyVariable     = "CUSTODY_KEY"
	profileVariable = settings.ProfileVariable
)

// globalFlags adds the flags that every command has. What is used where the command
// line says nothing is decided here and nowhere else.
func (a *App) globalFlags(flags *pflag.FlagSet) {
	flags.StringVar(&a.ProfileName, "profile", a.Env(profileVariable), "`name` of the business on this computer to act for, as 'custody join' made it; default: the chosen or only one [$"+profileVariable+"]")
	flags.StringVar(&a.GenesisPath, "genesis", a.Env(GenesisVariable), "genesis `file` of the ledger [$"+GenesisVariable+"]")
	flags.StringArrayVar(&a.Nodes, "node", splitList(a.Env(nodeVariable)), "`host:port` or id=host:port of a node, may be repeated; default: those of today's members [$"+nodeVariable+", commas between]")
	flags.StringVar(&a.KeyPath, "key", a.Env(keyVariable), "key `file` to sign with [$"+keyVariable+"]")
	flags.StringVar(&a.PassphrasePath, "passphrase-file", "", "`file` with the passphrase of the key; default: ask [$"+keyfile.PassphraseFileVariable+"]")
	flags.StringVar(&a.PartyText, "party", "", "party `id` to act for; default: the one in the key file")
	flags.StringVarP(&a.Output, "output", "o", "text", "text or json")
	flags.BoolVar(&a.IDs, "ids", false, "show ids in full instead of names")
	flags.BoolVar(&a.Discreet, "discreet", false, "for remarkable goods: seal their description, and use your separate party id; see 'custody help discretion'")
	flags.BoolVar(&a.Public, "public", false, "with --discreet: go on, though every node can read what this says of the goods")
	flags.DurationVar(&a.Timeout, "timeout", client.PatienceDefault, "how long to go on trying when nodes do not answer")
}

func splitList(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' })
}
