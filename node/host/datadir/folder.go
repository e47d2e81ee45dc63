package datadir

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/strict"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/store"
)

// Format is the value of "format" in ServerFile.
const Format = "custody-data/v1"

// How a data folder came to be.
const (
	originFounded  = "founded"
	OriginRejoined = "rejoined"
)

// Server is the content of server.json.
type Server struct {
	Format   string `json:"format"`
	ServerID string `json:"server_id"`
	LedgerID string `json:"ledger_id"`
	Origin   string `json:"origin"`
	// Joined says that the cluster has given this server its vote. Founding
	// servers have it from the start.
	Joined bool `json:"joined"`
}

// ErrNoData is wrapped by the refusal to run without a data folder.
var ErrNoData = errors.New("there is no data folder to run on")

var errForeignFolder = errors.New("is not one that this program has written")

// NewerFolder refuses to go back to a release that cannot read a data folder.
func NewerFolder(dir, format string) error {
	return fmt.Errorf("a newer release wrote %s (%s), so install that release again and start it with `custodyd run`", dir, format)
}

// Found makes the data folder of a founding node, with the incarnation that
// the genesis names, once in the life of the identity: whoever lost the folder
// lost the votes in it, and must rejoin under a new incarnation.
func Found(c config.Config) error {
	self, genesis, file, err := identity.LoadWithGenesis(c)
	if err != nil {
		return err
	}
	own, err := self.InGenesis(genesis)
	if err = errors.Join(err, c.CheckAgainst(genesis)); err != nil {
		return err
	}
	s := Server{Format: Format, ServerID: own.ServerID(), LedgerID: ledger.GenesisID(file).String(), Origin: originFounded, Joined: true}
	marker := filepath.Join(c.IdentityDir, identity.FoundedFile)
	staging := filepath.Join(c.DataDir, FoundingFolder)
	released := c.DataDir + FoundingFolder // where releases up to 4e1d08d built it
	signed, err := identity.LoadSigned(c.IdentityDir)
	if err != nil {
		return err
	}
	switch _, err := os.Stat(staging); {
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	case nodefile.Exists(filepath.Join(c.DataDir, InstallingFolder)):
		return FinishInstall(c.DataDir)
	case nodefile.Exists(marker) && (!nodefile.Exists(staging) && !nodefile.Exists(released) || signed.Size > 0):
		return errors.New("this node was founded before; a second data folder would vote again under the same name. If the first one is lost, " + findWayBack(c).refill())
	}
	if err := RequireEmpty(c.DataDir, "Move it away first"); err != nil {
		return err
	}
	// A staging folder shows that nothing has voted yet. With the marker, it is complete.
	if !nodefile.Exists(marker) || nodefile.Exists(released) {
		if _, err := Build(c.DataDir, FoundingFolder, file, s); err != nil {
			return err
		}
	}
	if nodefile.Exists(released) {
		if err := errors.Join(os.RemoveAll(released), keyfile.SyncDir(filepath.Dir(released))); err != nil {
			return err
		}
	}
	if err := identity.MarkFounded(c, self); err != nil {
		return err
	}
	return Install(staging)
}

// Build returns a staging folder with a ledger that has only its genesis.
func Build(dir, name string, genesisFile []byte, s Server) (string, error) {
	staging, err := NewStaging(dir, name)
	if err != nil {
		return "", err
	}
	if err := store.Create(filepath.Join(staging, LedgerFolder), genesisFile, store.Options{}); err != nil {
		return "", err
	}
	return staging, s.Complete(staging, keyfile.WriteNew)
}

// Complete adds to a folder with a ledger an empty raft log and, last, whose folder it is.
func (s Server) Complete(dir string, write func(string, []byte, fs.FileMode) error) error {
	if err := os.Mkdir(filepath.Join(dir, RaftFolder), 0o700); err != nil {
		return err
	}
	return s.Write(dir, write)
}

// Write saves ServerFile in a folder.
func (s Server) Write(dir string, write func(string, []byte, fs.FileMode) error) error {
	b, err := nodefile.EncodeJSON(s)
	if err != nil {
		return err
	}
	return write(filepath.Join(dir, ServerFile), b, 0o600)
}

// DrawIncarnation draws the server that takes the place of the one that lost its votes.
// From here on the first incarnation must not be used any more, whatever becomes of
// the new one.
func DrawIncarnation(c config.Config, self *identity.Identity, file []byte, random io.Reader) (Server, consensus.ServerID, error) {
	if _, err := identity.LoadSigned(c.IdentityDir); err != nil {
		return Server{}, consensus.ServerID{}, err
	}
	id, err := consensus.NewServerID(self.Part.Node.ID, random)
	if err == nil {
		err = os.RemoveAll(filepath.Join(c.DataDir, FoundingFolder))
	}
	if err == nil {
		err = identity.MarkFounded(c, self)
	}
	if err != nil {
		return Server{}, consensus.ServerID{}, err
	}
	return Server{Format: Format, ServerID: id.String(), LedgerID: ledger.GenesisID(file).String(), Origin: OriginRejoined}, id, nil
}

// Renew gives a folder with a ledger a new server and an empty raft log.
// The old raft log is kept beside it, for whoever looks into the loss.
func Renew(dir string, s Server) error {
	raftDir := filepath.Join(dir, RaftFolder)
	for n := 1; ; n++ {
		old := filepath.Join(dir, fmt.Sprint(formerRaftPrefix, n))
		_, err := os.Stat(old)
		if err == nil {
			continue
		}
		if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err := os.Rename(raftDir, old); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return s.Complete(dir, keyfile.Write)
	}
}

// Open reads whose data folder this is. It refuses one that is missing,
// empty, incomplete, or of another node or ledger.
func Open(dir string, node string, id ledger.LedgerID) (Server, consensus.ServerID, error) {
	b, err := keyfile.ReadLimited(filepath.Join(dir, ServerFile), nodefile.SmallBytesMax)
	if errors.Is(err, fs.ErrNotExist) {
		return Server{}, consensus.ServerID{}, fmt.Errorf("%w: %s is missing, empty or incomplete", ErrNoData, dir)
	}
	if err != nil {
		return Server{}, consensus.ServerID{}, err
	}
	var written struct{ Format string }
	if json.Unmarshal(b, &written) == nil && written.Format != Format && strings.HasPrefix(written.Format, "custody-data/") {
		return Server{}, consensus.ServerID{}, NewerFolder(dir, fmt.Sprintf("%.40q", written.Format))
	}
	var s Server
	if err := strict.JSON(b, &s); err != nil || s.Format != Format || s.Origin != originFounded && s.Origin != OriginRejoined {
		return Server{}, consensus.ServerID{}, fmt.Errorf("%s %w", filepath.Join(dir, ServerFile), errForeignFolder)
	}
	server, err := consensus.ParseServerID(s.ServerID)
	if err != nil {
		return s, server, err
	}
	if server.Node != node {
		return s, server, fmt.Errorf("data folder %s is that of node %s, the identity that of node %s; correct data_dir, or move the folder away, and run `custodyd doctor`", dir, server.Node, node)
	}
	if s.LedgerID != id.String() {
		return s, server, fmt.Errorf("data folder %s belongs to ledger %.16s…, the genesis is that of %.16s…; %s", dir, s.LedgerID, id, identity.CompareGenesis)
	}
	return s, server, nil
}

// PrepareFollower fills an empty data folder: unlike a node, a follower has no votes to forget.
func PrepareFollower(dir string, genesisFile []byte) error {
	if _, err := os.Stat(filepath.Join(dir, ServerFile)); err == nil {
		return fmt.Errorf("%s is the data folder of a node; give the follower a data_dir of its own and start it with `custodyd run`", dir)
	}
	ledgerDir := filepath.Join(dir, LedgerFolder)
	if _, err := os.Stat(ledgerDir); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	building := ledgerDir + FoundingFolder
	if err := errors.Join(os.MkdirAll(dir, 0o700), os.RemoveAll(building)); err != nil {
		return err
	}
	if err := store.Create(building, genesisFile, store.Options{}); err != nil {
		return err
	}
	return nodefile.RenameSynced(building, ledgerDir)
}

// CheckRaftFolder returns an error that wraps consensus.ErrStateLost if the raft log and the votes are gone.
func CheckRaftFolder(dataDir string) error {
	dir := filepath.Join(dataDir, RaftFolder)
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%w: the folder %s is gone", consensus.ErrStateLost, dir)
	}
	return nil
}
