package account

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// agentVariable, set to off, has every command ask for the passphrase.
const agentVariable = "CUSTODY_AGENT"

// openKey is a key that is ready to sign.
type openKey struct {
	file  *keyfile.File
	open  *keyfile.Key // nil until it is needed
	agent *AgentConn   // nil unless an agent signs
}

// KeyFile returns the key file. It is read once, since it may be a pipe.
func (a *Account) KeyFile() (*keyfile.File, error) {
	if a.KeyPath == "" {
		return nil, fault.New(NoKey, "", "no key")
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.filePath != a.KeyPath {
		file, err := ReadKeyFile(a.KeyPath)
		if err != nil {
			return nil, err
		}
		a.file = file
		a.filePath = a.KeyPath
	}
	return a.file, nil
}

// ReadKeyFile is keyfile.Read with errors for people who do not know what a key file is.
func ReadKeyFile(path string) (*keyfile.File, error) {
	file, err := keyfile.Read(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, fault.New(BadKeyFile, "", "there is no key file at %s", path)
	case errors.Is(err, keyfile.ErrNotKeyFile):
		return nil, fault.New(BadKeyFile, "", "%s: this is not a key file, or it is damaged", path)
	}
	return file, err
}

// Agents are those that hold this user's keys.
func (a *Account) Agents() Agents {
	folder, _ := a.Home() // it only keeps their names apart
	return AgentsOf(a.Env, folder)
}

// OpenKey returns the key: from its agent, else by its passphrase. A key from an agent has no Seed.
func (a *Account) OpenKey() (keyfile.Key, error) { return a.OpenKeyWith(a.Prompt) }

// OpenKeyWith is like OpenKey with another prompt.
func (a *Account) OpenKeyWith(prompt keyfile.Prompt) (keyfile.Key, error) {
	if err := a.CheckInUse(); err != nil {
		return keyfile.Key{}, err
	}
	file, err := a.KeyFile()
	if err != nil {
		return keyfile.Key{}, err
	}
	a.opening.Lock()
	defer a.opening.Unlock()
	if a.key.file == file && a.key.open != nil && (a.key.agent == nil || a.key.agent.Alive()) {
		return *a.key.open, nil
	}
	if a.useAgent(file) {
		return *a.key.open, nil
	}
	if key, ok := a.Holder.open(file.Public); ok {
		return key, nil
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

func (a *Account) useAgent(file *keyfile.File) bool {
	a.closeKey()
	a.key.file = file
	if a.Env(agentVariable) != "off" {
		if key, conn := a.Agents().Open(file); conn != nil {
			a.key.open, a.key.agent = &key, conn
		}
	}
	return a.key.agent != nil
}

// CloseKey forgets the open key. An agent keeps its own copy.
func (a *Account) CloseKey() {
	a.opening.Lock()
	defer a.opening.Unlock()
	a.closeKey()
}

// AgentLost reports whether the agent that held the key has ended.
func (a *Account) AgentLost() bool {
	a.opening.Lock()
	defer a.opening.Unlock()
	return a.key.agent != nil && a.key.agent.Lost()
}

func (a *Account) closeKey() {
	if a.key.agent != nil {
		a.key.agent.Close()
	}
	a.key.open, a.key.agent = nil, nil
}

// DecryptKey opens the key file by its passphrase, whether or not an agent holds the key.
func (a *Account) DecryptKey() (keyfile.Key, error) { return a.decrypt(a.Prompt) }

func (a *Account) decrypt(prompt keyfile.Prompt) (keyfile.Key, error) {
	if _, err := a.KeyFile(); err != nil { // before anybody is asked
		return keyfile.Key{}, err
	}
	passphrase, err := keyfile.Passphrase(a.PassphrasePath, prompt)
	if err != nil {
		return keyfile.Key{}, fmt.Errorf("passphrase of %s: %w", a.KeyPath, err)
	}
	return a.DecryptKeyWith(passphrase)
}

// DecryptKeyWith opens the key file with a passphrase that a person has typed. It ignores any passphrase file.
func (a *Account) DecryptKeyWith(passphrase []byte) (keyfile.Key, error) {
	file, err := a.KeyFile()
	if err != nil {
		return keyfile.Key{}, err
	}
	if err := a.CheckInUse(); err != nil { // a restore may have ended while the prompt waited
		return keyfile.Key{}, err
	}
	key, err := file.Open(passphrase)
	if errors.Is(err, keyfile.ErrNotKeyFile) {
		return key, fault.New(BadKeyFile, "", "the key file %s is damaged", a.KeyPath)
	}
	return key, err
}

// KeepOpen hands the chosen key to an agent if a person has just typed its passphrase. Scripts
// and an association's keys get none unless they ask with 'custody unlock'.
func (a *Account) KeepOpen(key keyfile.Key) {
	scripted := a.PassphrasePath != "" || a.Env(keyfile.PassphraseFileVariable) != ""
	if scripted || a.AgentCommand == nil || a.Env(agentVariable) == "off" || a.IsAssociation(key.Party) {
		return
	}
	until := a.Now().Add(AgentLifetime)
	err := a.Agents().Start(a.AgentCommand, key, a.KeyPath, until)
	if err != nil && a.Holder != nil {
		err = a.Holder.hold(a.Agents(), key, a.KeyPath, until)
	}
	if err != nil {
		a.Warn(fmt.Errorf("your key cannot be kept open, so the next command will ask again: %w", err))
		return
	}
	if a.OnUnlock != nil {
		a.OnUnlock(until)
	}
}

// IsAssociation reports whether party is a present or former association.
func (a *Account) IsAssociation(party ledger.PartyID) bool {
	_, ok := a.knownAssociation(party.String())
	return ok
}

// CreateKeyFile writes a key to a new file, under a new passphrase.
func (a *Account) CreateKeyFile(path string, key keyfile.Key, workFactor int) error {
	passphrase, err := keyfile.NewPassphrase(a.PassphrasePath, a.Prompt)
	if err != nil {
		return err
	}
	return keyfile.Create(path, key, passphrase, keyfile.Options{WorkFactor: workFactor})
}
