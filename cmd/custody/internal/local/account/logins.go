package account

import (
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/settings"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract/login"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// loginMargin is how long a login must last for another command to begin with it.
const loginMargin = 5 * time.Minute

// ErrForeignFile is wrapped by the refusal to use a login that somebody else could read
// or has put there.
var ErrForeignFile = errors.New("is not yours alone")

func loginPath(folder string, id ledger.LedgerID, key sign.KeyID) string {
	return filepath.Join(folder, "logins", hex.EncodeToString(id[:8])+"-"+hex.EncodeToString(key[:8])+".pem")
}

// LoadLogin gives the stored login of a party's key on a ledger; nil if there is none that
// lasts a while.
func LoadLogin(folder string, id ledger.LedgerID, party ledger.PartyID, key sign.KeyID, now time.Time) (*tls.Certificate, error) {
	path := loginPath(folder, id, key)
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if !OwnAlone(info) {
		return nil, fault.New(ForeignLogin, "", "the login %s %w: another user owns it or can read it; delete it", path, ErrForeignFile)
	}
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	certificate, claim, err := login.DecodePEM(b, b)
	if err != nil || claim.Ledger != id || claim.Party != party || claim.Key != key || claim.End().Before(now.Add(loginMargin)) {
		return nil, nil // a new one takes its place
	}
	return &certificate, nil
}

// SaveLogin stores a login for its owner's eyes only.
func SaveLogin(folder string, id ledger.LedgerID, key sign.KeyID, certificate tls.Certificate) error {
	public, private, err := login.EncodePEM(certificate)
	if err != nil {
		return err
	}
	return SaveFile(loginPath(folder, id, key), slices.Concat(public, private))
}

// Nodes is where the nodes of a ledger were reached last.
type Nodes struct {
	Answered string            `json:"answered,omitempty"` // address of the node that answered
	Since    time.Time         `json:"since"`              // when it was found
	Known    map[string]string `json:"known,omitempty"`    // node id to address, as the nodes said
	Final    uint64            `json:"final,omitempty"`    // the largest size seen to be final
	// Recoveries is how many were known then: after another one, Final no longer holds.
	Recoveries   int       `json:"recoveries,omitempty"`
	MembersAsked time.Time `json:"members_asked,omitzero"`
}

// LoadNodes gives what SaveNodes stored. It is a hint, so that whatever is wrong with it
// means that there is none.
func LoadNodes(folder string, id ledger.LedgerID) (n Nodes) {
	b, err := os.ReadFile(settings.NodesPath(folder, id))
	if err != nil || json.Unmarshal(b, &n) != nil {
		return Nodes{}
	}
	return n
}

// SaveNodes stores where the nodes of a ledger were reached.
func SaveNodes(folder string, id ledger.LedgerID, n Nodes) error {
	return saveJSON(settings.NodesPath(folder, id), n)
}

// SaveMembers writes the file at settings.MembersPath.
func SaveMembers(folder string, id ledger.LedgerID, proof []byte) error {
	return SaveFile(settings.MembersPath(folder, id), proof)
}

func saveJSON(path string, value any) error {
	b, err := json.MarshalIndent(value, "", "  ")
	if err != nil {
		return err
	}
	return SaveFile(path, append(b, '\n'))
}

// SaveRecord keeps a value as JSON in a folder of such files, named after its content.
func SaveRecord(dir string, value any) error {
	return saveJSON(filepath.Join(dir, fmt.Sprintf("%.8x.json", sha256.Sum256(fmt.Append(nil, value)))), value)
}

// SaveFile writes a file that only this user can read, and makes its folder if need be.
func SaveFile(path string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return keyfile.Write(path, content, 0o600)
}
