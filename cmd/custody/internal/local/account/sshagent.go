package account

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/sshagent"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// ErrNotSigned is the error for a signature that an agent did not give. WithAgentError replaces it by its cause.
var ErrNotSigned = errors.New("the key did not sign; try again")

// InSSHAgent reports whether the chosen key is the public key of one that an SSH agent holds.
func (a *Account) InSSHAgent() bool {
	_, inSSHAgent, _ := a.readChosenKey()
	return inSSHAgent
}

// SSHAgentKey returns any key that the SSH agent holds. It is for a governance key that an event introduces, which
// the ledger cannot know yet.
func (a *Account) SSHAgentKey(public sign.PublicKey) (sign.PrivateKey, error) {
	a.mu.Lock()
	if a.sshAgent == nil {
		a.sshAgent = sshagent.New(a.lifetime(), a.Env(sshagent.SocketVariable))
	}
	signer := a.sshAgent
	a.mu.Unlock()
	return signer.Key(public)
}

// OpenApplicantKey is OpenKey for the governance key of an association that is not on the ledger yet.
func (a *Account) OpenApplicantKey() (key keyfile.Key, err error) {
	file, inSSHAgent, _ := a.readChosenKey()
	if !inSSHAgent {
		return a.OpenKey()
	}
	key.Private, err = a.SSHAgentKey(file.Public)
	return key, err
}

func (a *Account) openInSSHAgent(file *keyfile.File) (keyfile.Key, error) {
	if file.Party == (ledger.PartyID{}) {
		return keyfile.Key{}, a.errNotGovernanceKey()
	}
	private, err := a.SSHAgentKey(file.Public)
	if err != nil {
		return keyfile.Key{}, err
	}
	return keyfile.Key{Private: private, Party: file.Party}, nil
}

func (a *Account) errNotGovernanceKey() error {
	if _, _, err := a.Genesis(); err != nil {
		return err
	}
	return fault.New(NotGovernanceKey, "", "%s is not known as a governance key of this ledger, and no other key can be in an SSH agent", a.KeyPath)
}

func errNeedsKeyFile(path string) error {
	return fault.New(NeedsKeyFile, "", "%s stands for a key in an SSH agent, and this needs a key file with a passphrase", path)
}

// AssociationGovernedBy returns the association that has a governance key, or zero. It asks no node.
func (a *Account) AssociationGovernedBy(key sign.PublicKey) ledger.PartyID {
	members, _ := a.Members() // without a genesis there are none
	return governedBy(members, key)
}

func governedBy(members client.Members, key sign.PublicKey) ledger.PartyID {
	for _, association := range members.Associations {
		if slices.Contains(association.Keys, key) {
			return association.ID
		}
	}
	return ledger.PartyID{}
}

// withAssociation completes an OpenSSH public key file, which names no party, from the ledger's members.
func (a *Account) withAssociation(file *keyfile.File) *keyfile.File {
	party := a.AssociationGovernedBy(file.Public)
	if party == (ledger.PartyID{}) && !a.askedForKey.Swap(true) {
		// The key may be newer than what this computer knows. FindMembers needs no login, and so no key.
		if genesis, _, err := a.Genesis(); err == nil {
			ctx, cancel := context.WithTimeout(a.lifetime(), cmp.Or(a.Timeout, client.PatienceDefault))
			defer cancel()
			members, _ := a.FindMembers(ctx, genesis, a.Nodes) // without an answer, the key stays unknown
			party = governedBy(members, file.Public)
		}
	}
	if party == (ledger.PartyID{}) {
		return file
	}
	completed := &keyfile.File{Public: file.Public, Party: party}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.file == file {
		a.file = completed
	}
	return completed
}

func (a *Account) lifetime() context.Context { return cmp.Or(a.Lifetime, context.Background()) }

// sshAgentFailure returns the reason why the SSH agent signs nothing more for this account, or nil.
func (a *Account) sshAgentFailure() error {
	a.mu.Lock()
	signer := a.sshAgent
	a.mu.Unlock()
	if signer == nil {
		return nil
	}
	return signer.Err()
}

// WithAgentError returns the SSH agent's error in place of err, if the agent has failed to sign. The code that
// missed the signature cannot know the cause. What a node said about an earlier request is never replaced.
func (a *Account) WithAgentError(err error) error {
	isOutcome := errors.Is(err, client.ErrOutcomeUnknown) || errors.Is(err, client.ErrRefused) || errors.Is(err, client.ErrTampered)
	if err == nil || isOutcome {
		return err
	}
	return cmp.Or(a.sshAgentFailure(), err)
}

// CheckSigned returns ErrNotSigned if a draft lacks the signature of a key that is not awaited.
func CheckSigned(d *ledger.Draft, awaited []sign.PublicKey) error {
	for _, key := range d.Missing() {
		if !slices.Contains(awaited, key) {
			return ErrNotSigned
		}
	}
	return nil
}
