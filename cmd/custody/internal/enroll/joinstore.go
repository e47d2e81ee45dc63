package enroll

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const (
	pendingDir    = "joining"
	pendingFormat = "custody-joining/v1"
)

// pendingJoin is a business that has keys and is not admitted yet. It is saved first, and all other files
// derive from it, so an interruption at any point loses no key.
type pendingJoin struct {
	Format      string `json:"format"`
	Link        string `json:"link"`
	Profile     string `json:"profile"` // name of the one that is made
	Genesis     []byte `json:"genesis"`
	Association string `json:"association,omitempty"`
	KeyFile     []byte `json:"key_file"`
	Request     []byte `json:"request"`
	Random      []byte `json:"random"` // the dealer's part of the words
	// NodeRandom is the node's part, as it was said first. Once a node knows the request, it
	// could find other bytes that give the words it wants.
	NodeRandom []byte `json:"node_random,omitempty"`
	// Recovery is the recovery key as it stands on paper, until the sheet was written and
	// shown.
	Recovery   string   `json:"recovery,omitempty"`
	Sheet      string   `json:"sheet"`                 // its file
	Cards      []string `json:"cards,omitempty"`       // for the address book
	DiscreetOf string   `json:"discreet_of,omitempty"` // see account.Profile

	path       string
	invitation *Invitation
	genesis    *ledger.Genesis
	request    *Request
	event      ledger.EventID
	key        *keyfile.Key     // open, in the run that made it
	profile    *account.Profile // set by Join.Send
}

// pendingPath is where a business that joins by an invitation is kept.
func pendingPath(folder string, i *Invitation) string {
	hash := client.InvitationCodeHash(i.Code[:])
	return filepath.Join(folder, pendingDir, hex.EncodeToString(hash[:8])+".json")
}

// create saves it for the first time. Of two programs that join by one invitation at once,
// the second fails: it would take the first one's keys away.
func (p *pendingJoin) create() error {
	if err := os.MkdirAll(filepath.Dir(p.path), 0o700); err != nil {
		return err
	}
	err := p.write(keyfile.WriteNew)
	if errors.Is(err, fs.ErrExist) {
		return fault.New(JoinInProgress, "", "another program has just begun to join with this invitation")
	}
	return err
}

func (p *pendingJoin) save() error { return p.write(keyfile.Write) }

func (p *pendingJoin) write(to func(string, []byte, fs.FileMode) error) error {
	b, err := json.Marshal(p)
	if err != nil {
		return err
	}
	return to(p.path, b, 0o600)
}

// loadPendingJoin reads what save wrote.
func loadPendingJoin(path string) (*pendingJoin, error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	p := &pendingJoin{path: path}
	if err := json.Unmarshal(b, p); err != nil || p.Format != pendingFormat {
		return nil, fmt.Errorf("%s: not a file of this program (format %.40q, expected %q)", path, p.Format, pendingFormat)
	}
	return p, p.decode()
}

// decode fills in the unexported fields.
func (p *pendingJoin) decode() (err error) {
	if p.invitation, err = ReadInvitation(p.Link); err == nil {
		p.genesis, err = ledger.DecodeGenesis(p.Genesis)
	}
	if err == nil {
		p.request, err = DecodeRequest(ledger.RulesVersionNewest, p.Request)
	}
	if err == nil && (len(p.Random) != client.JoinRandomBytes || p.NodeRandom != nil && len(p.NodeRandom) != client.JoinRandomBytes) {
		err = errors.New("its random bytes are not complete; move the file away, and ask your association for a new invitation")
	}
	if err != nil {
		return fmt.Errorf("%s: %w", p.path, err)
	}
	p.event = ledger.SignedEvent{Event: p.request.Draft.Event}.ID()
	return nil
}

func (p *pendingJoin) random() [client.JoinRandomBytes]byte {
	return [client.JoinRandomBytes]byte(p.Random)
}

// association returns the name of the one that was asked.
func (p *pendingJoin) association() string {
	for _, a := range p.genesis.Associations {
		if a.AssociationID() == p.request.Association {
			return a.Name
		}
	}
	return cmp.Or(p.Association, p.request.Association.String())
}

// loadPendingJoins lists the businesses that are not admitted yet.
func loadPendingJoins(folder string) ([]*pendingJoin, error) {
	entries, err := os.ReadDir(filepath.Join(folder, pendingDir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var found []*pendingJoin
	for _, e := range entries {
		if filepath.Ext(e.Name()) != ".json" || e.Name()[0] == '.' {
			continue // a write that was interrupted
		}
		p, err := loadPendingJoin(filepath.Join(folder, pendingDir, e.Name()))
		if err != nil {
			return nil, err
		}
		found = append(found, p)
	}
	return found, nil
}

// endJoining deletes the pending joins of a party, which hold its old key.
func endJoining(folder string, party ledger.PartyID) error {
	joining, err := loadPendingJoins(folder)
	for _, p := range joining {
		if p.request.Party == party {
			err = os.Remove(p.path)
		}
	}
	return err
}
