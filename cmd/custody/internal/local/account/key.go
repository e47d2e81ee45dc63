package account

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/sshagent"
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

// KeyFile returns the key file. For a key in an SSH agent, the file has only the public key and its association.
func (a *Account) KeyFile() (*keyfile.File, error) {
	file, inSSHAgent, err := a.readChosenKey()
	if inSSHAgent && file.Party == (ledger.PartyID{}) {
		file = a.withAssociation(file)
	}
	return file, err
}

// readChosenKey reads the file only once, since it may be a pipe.
func (a *Account) readChosenKey() (_ *keyfile.File, inSSHAgent bool, _ error) {
	if a.KeyPath == "" {
		return nil, false, fault.New(NoKey, "", "no key")
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.filePath != a.KeyPath {
		file, inSSHAgent, err := ReadAnyKey(a.KeyPath)
		if err != nil {
			return nil, false, err
		}
		a.file, a.fileIsSSH = file, inSSHAgent
		a.filePath = a.KeyPath
	}
	return a.file, a.fileIsSSH, nil
}

// ReadKeyFile is ReadAnyKey for a caller that will open the file with a passphrase.
func ReadKeyFile(path string) (*keyfile.File, error) {
	file, inSSHAgent, err := ReadAnyKey(path)
	if inSSHAgent {
		return nil, errNeedsKeyFile(path)
	}
	return file, err
}

// ReadAnyKey is keyfile.Read with errors for people who do not know what a key file is. It also reads an OpenSSH
// public key file, which stands for a key in an SSH agent. The result then has only Public, and cannot be opened.
func ReadAnyKey(path string) (_ *keyfile.File, inSSHAgent bool, _ error) {
	file, err := keyfile.Read(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, false, fault.New(BadKeyFile, "", "there is no key file at %s", path)
	}
	if !errors.Is(err, keyfile.ErrNotKeyFile) {
		return file, false, err
	}
	var content []byte
	if isFile(path) { // a pipe cannot be read again
		content, _ = keyfile.ReadText(path, keyfile.FileBytesMax) // a longer file is neither kind
	}
	public, err := sshagent.ParsePublicKey(content)
	switch {
	case errors.Is(err, sshagent.ErrNotOpenSSH):
		return nil, false, fault.New(BadKeyFile, "", "%s: this is not a key file, or it is damaged", path)
	case err != nil:
		return nil, false, fmt.Errorf("%s: %w", path, err)
	}
	return &keyfile.File{Public: public}, true, nil
}

// Agents are those that hold this user's keys.
func (a *Account) Agents() Agents {
	folder, _ := a.Home() // it only keeps their names apart
	return AgentsOf(a.Env, folder)
}

// OpenKey returns the key: from an SSH agent or its own agent, else by its passphrase. A key from an agent has no Seed.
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
	if a.InSSHAgent() {
		return a.openInSSHAgent(file)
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

// CloseKey forgets the open key, and any failure of an SSH agent. An agent keeps its own copy.
func (a *Account) CloseKey() {
	a.opening.Lock()
	defer a.opening.Unlock()
	a.closeKey()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.sshAgent = nil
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
	if _, err := a.encryptedKey(); err != nil { // before anybody is asked
		return keyfile.Key{}, err
	}
	passphrase, err := keyfile.Passphrase(a.PassphrasePath, prompt)
	if err != nil {
		return keyfile.Key{}, fmt.Errorf("passphrase of %s: %w", a.KeyPath, err)
	}
	return a.DecryptKeyWith(passphrase)
}

// encryptedKey returns the chosen key file, unless an SSH agent has the key.
func (a *Account) encryptedKey() (*keyfile.File, error) {
	file, inSSHAgent, err := a.readChosenKey()
	if inSSHAgent {
		return nil, errNeedsKeyFile(a.KeyPath)
	}
	return file, err
}

// DecryptKeyWith opens the key file with a passphrase that a person has typed. It ignores any passphrase file.
func (a *Account) DecryptKeyWith(passphrase []byte) (keyfile.Key, error) {
	file, err := a.encryptedKey()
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
