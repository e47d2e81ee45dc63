package cli

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/pflag"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Environment variables that stand in for global flags.
const (
	GenesisVariable = "CUSTODY_GENESIS"
	nodeVariable    = "CUSTODY_NODE"
	keyVariable     = "CUSTODY_KEY"
	profileVariable = "CUSTODY_PROFILE"
)

// genesisHere is the genesis file that is found without being named, where no profile is.
const genesisHere = "genesis.json"

// GenesisSuffix, after the name of a key file, names the genesis that the key was made for.
const GenesisSuffix = ".genesis"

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
	flags.DurationVar(&a.Timeout, "timeout", client.PatienceDefault, "how long to go on trying when nodes do not answer")
}

func splitList(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' })
}

// Home gives the settings folder, which need not exist.
func (a *App) Home() (string, error) { return account.Folder(a.Env) }

// chooseProfile fills in what the command line and the environment leave open: from the
// chosen profile, or the genesis file in the current folder.
func (a *App) chooseProfile() error {
	if a.GenesisPath != "" && a.ProfileName == "" {
		return nil
	}
	folder, err := a.Home()
	if err == nil {
		var chosen *account.Profile
		if chosen, err = account.ChooseProfile(folder, a.ProfileName); chosen != nil {
			if a.Discreet {
				chosen = chosen.Discreet(folder)
			}
			a.Profile, a.Discreet = chosen, a.Discreet || chosen.DiscreetOf != ""
			a.GenesisPath = cmp.Or(a.GenesisPath, chosen.GenesisPath())
			a.KeyPath = cmp.Or(a.KeyPath, chosen.KeyPath())
		}
	}
	if a.ProfileName != "" {
		if err != nil {
			return fmt.Errorf("--profile: %w", err)
		}
		return nil
	}
	if a.Profile == nil {
		a.unchosen = err
		if a.KeyPath != "" && isFile(a.KeyPath+GenesisSuffix) {
			a.GenesisPath = a.KeyPath + GenesisSuffix
		} else if isFile(genesisHere) {
			a.GenesisPath = genesisHere
		}
	}
	return nil
}
