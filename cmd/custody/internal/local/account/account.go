package account

import (
	"cmp"
	"context"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/finality"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/sshagent"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Codes of the errors of an Account.
const (
	NoLedger        fault.Code = "no-ledger"
	NoKey           fault.Code = "no-key"
	BadKeyFile      fault.Code = "bad-key-file"
	KeyWithoutParty fault.Code = "key-without-party"
	OldRules        fault.Code = "old-rules"
	SeveralProfiles fault.Code = "several-profiles"
	NoAssociation   fault.Code = "no-association"
	ForeignLogin    fault.Code = "foreign-login"

	NotGovernanceKey fault.Code = "not-governance-key"
	NeedsKeyFile     fault.Code = "needs-key-file"
)

// genesisHere is the genesis file that is found without being named, where no profile is.
const genesisHere = "genesis.json"

// GenesisSuffix, after the name of a key file, names the genesis that the key was made for.
const GenesisSuffix = ".genesis"

// Account opens what a user needs to act on a ledger, when it is first needed. Once its fields
// are set and a profile is chosen, it is safe for concurrent use.
type Account struct {
	Now    func() time.Time
	Random io.Reader
	Env    func(string) string
	// Lifetime, if set, ends the waits for an SSH agent when it is done.
	Lifetime context.Context
	// Prompt asks for a passphrase. Where nobody can be asked it is NoPrompt.
	Prompt keyfile.Prompt
	// AgentCommand runs ServeAgent. Without it no agent is started.
	AgentCommand []string
	// Holder, if set, keeps the key open when no agent starts. Forks share it.
	Holder *KeyHolder
	// OnWarning, if set, receives problems that do not stop the work.
	OnWarning func(error)
	// OnUnlock, if set, is called when an agent has taken the key.
	OnUnlock func(until time.Time)

	// Profile is the business to act for. It is nil if the paths below were given directly.
	Profile *Profile

	ProfileName    string
	GenesisPath    string
	Nodes          []string
	KeyPath        string
	PassphrasePath string
	PartyText      string // overrides the party of the key
	Timeout        time.Duration
	Discreet       bool // choose the business's separate party, and keep the details of goods off the ledger
	Public         bool // publish those details although Discreet is set
	ToLeader       bool

	unchosen    error  // why no profile was chosen, if there are some
	lostProfile string // if no profile was chosen, the folder of a business that has lost its profile.json

	opening sync.Mutex // held while the key is opened; taken before mu
	key     openKey    // guarded by opening

	askedForKey atomic.Bool // the nodes were asked whose key the SSH agent holds

	mu        sync.Mutex
	file      *keyfile.File     // guarded by mu
	filePath  string            // guarded by mu: of file
	fileIsSSH bool              // guarded by mu: file stands for an OpenSSH public key file
	sshAgent  *sshagent.Signer  // guarded by mu; nil until it is needed
	request   *finality.Request // guarded by mu; the last one for which a client has written
	clients   []madeClient      // guarded by mu
	stored    client.Members    // guarded by mu: as last read from disk
}

// NoPrompt is the Prompt of a caller that cannot ask. A locked key then gives an error that matches
// keyfile.ErrNoTerminal, but names no flag, because a page may show it.
func NoPrompt(string) ([]byte, error) { return nil, lockedError{} }

type lockedError struct{}

func (lockedError) Error() string { return "the key is locked" }

func (lockedError) Unwrap() error { return keyfile.ErrNoTerminal }

// Home returns the settings folder, which need not exist.
func (a *Account) Home() (string, error) { return Folder(a.Env) }

// ChooseProfile fills in what the command line and the environment leave open: from the
// chosen profile, or the genesis file in the current folder.
func (a *Account) ChooseProfile() error {
	if a.GenesisPath != "" && a.ProfileName == "" {
		return nil
	}
	folder, err := a.Home()
	if err == nil {
		var chosen *Profile
		if chosen, err = ChooseProfile(folder, a.ProfileName); chosen != nil {
			if a.Discreet {
				chosen = chosen.Discreet(folder)
			}
			a.Profile, a.Discreet = chosen, a.Discreet || chosen.DiscreetOf != ""
			a.GenesisPath = cmp.Or(a.GenesisPath, chosen.GenesisPath())
			a.KeyPath = cmp.Or(a.KeyPath, chosen.KeyPath())
		}
	}
	if a.ProfileName != "" {
		return fault.At("profile", err)
	}
	if a.Profile == nil {
		a.unchosen = err
		if err == nil {
			a.lostProfile = findLostProfile(folder)
		}
		if a.KeyPath != "" && isFile(a.KeyPath+GenesisSuffix) {
			a.GenesisPath = a.KeyPath + GenesisSuffix
		} else if isFile(genesisHere) {
			a.GenesisPath = genesisHere
		}
	}
	return nil
}

// Joined reports whether this computer has a business to act for, or several to choose from.
func (a *Account) Joined() bool { return a.unchosen != nil || a.KeyPath != "" && a.GenesisPath != "" }

// OwnParty returns the party to act for. It needs no passphrase.
func (a *Account) OwnParty() (ledger.PartyID, error) {
	switch {
	case a.PartyText != "":
		return a.actingFor(ledger.PartyID{})
	case a.KeyPath == "":
		return ledger.PartyID{}, fault.New(NoKey, "", "which party? This computer has joined no ledger")
	}
	file, err := a.KeyFile()
	if err != nil {
		return ledger.PartyID{}, err
	}
	if file.Party == (ledger.PartyID{}) {
		if a.InSSHAgent() {
			return ledger.PartyID{}, a.errNotGovernanceKey()
		}
		return ledger.PartyID{}, fault.New(KeyWithoutParty, "", "key %s names no party", a.KeyPath)
	}
	return file.Party, nil
}

// Use closes what is open and switches to another profile.
func (a *Account) Use(p *Profile) {
	a.Close()
	a.Profile = p
	a.GenesisPath = p.GenesisPath()
	a.KeyPath = p.KeyPath()
	a.filePath = ""
}

// Close closes the key and all clients.
func (a *Account) Close() {
	a.mu.Lock()
	request := a.request
	a.mu.Unlock()
	request.Await(cmp.Or(a.Lifetime, context.Background())) // now, because the wait needs the client that has written
	a.CloseKey()
	for _, c := range a.madeClients() {
		c.Close()
	}
}

func (a *Account) madeClients() []madeClient {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.clients
}

// Warn passes a problem that does not stop the work to OnWarning.
func (a *Account) Warn(err error) {
	if a.OnWarning != nil {
		a.OnWarning(err)
	}
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
