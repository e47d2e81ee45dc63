package offline

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract/delegation"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// FollowerRequest says what read-only follower to add.
type FollowerRequest struct {
	Name string
	// Dir gets all that the follower needs. It must not exist or be empty.
	Dir string
	// Follow is where the follower reaches the node; default: where clients do.
	Follow                   string
	ClientListen, HTTPListen string
	Expires                  time.Time
	Random                   io.Reader
}

const followerConfig = `# Read-only follower %s of node %s. Start it with: custodyd run --config THIS-FILE
follow: %q
genesis: genesis.json
identity_dir: identity
data_dir: data
client_listen: %q
http_listen: %q
local_reads: false
open_reads: %t
`

// AddFollower writes the folder of a new follower and gives its configuration file. The
// node lets it copy at once, without a restart.
func AddFollower(c config.Config, request FollowerRequest) (configPath string, err error) {
	self, genesis, file, err := identity.LoadWithGenesis(c)
	if err != nil {
		return "", err
	}
	members := datadir.KnownMembers(c, file)
	own, err := self.Among(members, genesis)
	if err != nil {
		return "", err
	}
	listed, err := unusedFollower(c, request.Name, members.InForce)
	if err != nil {
		return "", err
	}
	configPath = filepath.Join(request.Dir, "custodyd.yaml")
	settings := fmt.Appendf(nil, followerConfig, request.Name, own.ID, cmp.Or(request.Follow, c.ClientAddress, own.ClientAddress),
		request.ClientListen, request.HTTPListen, c.OpenReads)
	if _, err := config.Parse("the follower's configuration", settings); err != nil {
		return "", err
	}
	certificate, err := delegation.New(*self.Certificate(own.TLSKey), request.Name, request.Expires, request.Random)
	if err != nil {
		return "", err
	}
	if err := writeFollower(configPath, settings, file, certificate); err != nil {
		return "", err
	}
	if members.Proof != nil { // so that it can start while its node is down
		data := filepath.Join(request.Dir, "data")
		if err := errors.Join(os.Mkdir(data, 0o700), keyfile.WriteNew(filepath.Join(data, datadir.MembersFile), members.Proof, 0o644)); err != nil {
			return "", err
		}
	}
	// Readable by all, so that the node can read it even if root ran the command.
	if err := os.MkdirAll(filepath.Dir(listed), 0o755); err != nil {
		return "", err
	}
	return configPath, keyfile.WriteNew(listed, identity.CertificatePEM(certificate.Leaf.Raw), 0o644)
}

func unusedFollower(c config.Config, name string, members ledger.Policy) (path string, err error) {
	if path, err = identity.FollowerFile(c, name); err != nil {
		return "", err
	}
	if _, taken := members.Node(name); taken {
		return "", fmt.Errorf("%s is the name of a node; give the follower another one", name)
	}
	if _, err := os.Stat(path); err == nil {
		return "", fmt.Errorf("this node has a follower %s already; choose another name, or run `custodyd follower remove %s` first", name, name)
	}
	return path, nil
}

func writeFollower(configPath string, config, genesis []byte, certificate tls.Certificate) error {
	dir := filepath.Dir(configPath)
	if err := nodefile.MakeEmptyFolder(dir, 0o700); err != nil {
		return err
	}
	return errors.Join(
		nodefile.MakeEmptyFolder(filepath.Join(dir, "identity"), 0o700),
		identity.WriteTLS(filepath.Join(dir, "identity"), certificate.PrivateKey, certificate.Leaf.Raw),
		keyfile.WriteNew(filepath.Join(dir, "genesis.json"), genesis, 0o644),
		keyfile.WriteNew(configPath, config, 0o644),
	)
}
