package cli

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// agentVariable, set to off, has every command ask for the passphrase.
const agentVariable = "CUSTODY_AGENT"

// chosenKey is what is known of the key at a path.
type chosenKey struct {
	path  string
	file  *keyfile.File
	open  *keyfile.Key       // nil before it is needed
	agent *account.AgentConn // nil unless an agent signs
}

// KeyFile reads the key file once, since it may be a pipe.
func (a *App) KeyFile() (*keyfile.File, error) {
	if a.KeyPath == "" {
		return nil, fmt.Errorf("no key: say --key FILE or set %s; 'custody join' makes one with your invitation", keyVariable)
	}
	if a.key.path != a.KeyPath {
		file, err := ReadKeyFile(a.KeyPath)
		if err != nil {
			return nil, err
		}
		a.key = chosenKey{path: a.KeyPath, file: file}
	}
	return a.key.file, nil
}

// ReadKeyFile is keyfile.Read with errors for people who do not know what a key file is.
func ReadKeyFile(path string) (*keyfile.File, error) {
	const hint = "A key file holds the key that signs for your business. Name yours with --key FILE or " + keyVariable +
		". If it is lost, 'custody recover' restores your access from the recovery sheet."
	file, err := keyfile.Read(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, &ExitError{Code: ExitLocal, Err: fmt.Errorf("there is no key file at %s", path), Hint: hint}
	case errors.Is(err, keyfile.ErrNotKeyFile):
		return nil, &ExitError{Code: ExitLocal, Err: fmt.Errorf("%s: this is not a key file, or it is damaged", path), Hint: hint}
	}
	return file, err
}

// Agents are those that hold this user's keys.
func (a *App) Agents() account.Agents {
	folder, _ := a.Home() // it only keeps their names apart
	return account.AgentsOf(a.Env, folder)
}

// OpenKey gives the key: from its agent, else by its passphrase. A key from an agent has no Seed.
func (a *App) OpenKey() (keyfile.Key, error) { return a.openKey(a.Prompt) }

func (a *App) openKey(prompt keyfile.Prompt) (keyfile.Key, error) {
	file, err := a.KeyFile()
	if err != nil {
		return keyfile.Key{}, err
	}
	if a.key.open != nil && (a.key.agent == nil || a.key.agent.Alive()) {
		return *a.key.open, nil
	}
	if a.useAgent(file) {
		return *a.key.open, nil
	}
	key, err := a.decrypt(prompt)
	if err != nil {
		return key, err
	}
	// A command that runs all day must not outlast 'custody lock' with a copy of its own.
	if a.KeepOpen(key); !a.useAgent(file) {
		a.key.open = &key
	}
	return *a.key.open, nil
}

func (a *App) useAgent(file *keyfile.File) bool {
	a.closeKey()
	if a.Env(agentVariable) != "off" {
		if key, conn := a.Agents().Open(file); conn != nil {
			a.key.open, a.key.agent = &key, conn
		}
	}
	return a.key.agent != nil
}

func (a *App) closeKey() {
	if a.key.agent != nil {
		a.key.agent.Close()
	}
	a.key.open, a.key.agent = nil, nil
}

// DecryptKey opens the key file by its passphrase, whether or not an agent holds the key.
func (a *App) DecryptKey() (keyfile.Key, error) { return a.decrypt(a.Prompt) }

func (a *App) decrypt(prompt keyfile.Prompt) (keyfile.Key, error) {
	file, err := a.KeyFile()
	if err != nil {
		return keyfile.Key{}, err
	}
	passphrase, err := keyfile.Passphrase(a.PassphrasePath, prompt)
	if err != nil {
		return keyfile.Key{}, fmt.Errorf("passphrase of %s: %w", a.KeyPath, err)
	}
	return file.Open(passphrase)
}

// KeepOpen hands the chosen key to an agent if a person has just typed its passphrase. Scripts
// and an association's keys get none unless they ask with 'custody unlock'.
func (a *App) KeepOpen(key keyfile.Key) {
	scripted := a.PassphrasePath != "" || a.Env(keyfile.PassphraseFileVariable) != ""
	if scripted || a.AgentCommand == nil || a.Env(agentVariable) == "off" || a.isAssociation(key.Party) {
		return
	}
	until := a.Now().Add(account.AgentLifetime)
	if err := a.Agents().Start(a.AgentCommand, key, a.KeyPath, until); err != nil {
		a.Warn(fmt.Errorf("your key cannot be kept open, so the next command will ask again: %w", err))
		return
	}
	fmt.Fprintf(a.Err, "Your key stays unlocked until %s. 'custody lock' locks it sooner.\n", until.Format("15:04"))
}

func (a *App) isAssociation(party ledger.PartyID) bool {
	_, ok := a.knownAssociation(party.String())
	return ok
}

// WorkFactorFlag adds the hidden --work-factor to a command that writes a key file.
func WorkFactorFlag(cmd *cobra.Command, factor *int) {
	cmd.Flags().IntVar(factor, "work-factor", 0, "cost of opening the key; a small one protects nothing and is for tests")
	cmd.Flags().Lookup("work-factor").Hidden = true
}

// CreateKeyFile writes a key to a new file, under a new passphrase.
func (a *App) CreateKeyFile(path string, key keyfile.Key, workFactor int) error {
	passphrase, err := keyfile.NewPassphrase(a.PassphrasePath, a.Prompt)
	if err != nil {
		return err
	}
	return keyfile.Create(path, key, passphrase, keyfile.Options{WorkFactor: workFactor})
}
