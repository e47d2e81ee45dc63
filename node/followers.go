package node

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/delegation"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// followersFolder, in a node's identity folder, has NAME.crt for each follower that may copy.
const followersFolder = "followers"

var followerName = regexp.MustCompile(`^[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?$`)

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
local_reads: %t
open_reads: %t
`

// AddFollower writes the folder of a new follower and gives its configuration file. The
// node lets it copy at once, without a restart.
func AddFollower(c Config, request FollowerRequest) (configPath string, err error) {
	identity, genesis, file, err := loadMembership(c)
	if err != nil {
		return "", err
	}
	members := c.knownMembers(file)
	own, err := identity.among(members, genesis)
	if err != nil {
		return "", err
	}
	listed, err := c.unusedFollower(request.Name, members.InForce)
	if err != nil {
		return "", err
	}
	configPath = filepath.Join(request.Dir, "custodyd.yaml")
	config := fmt.Appendf(nil, followerConfig, request.Name, own.ID, cmp.Or(request.Follow, c.ClientAddress, own.ClientAddress),
		request.ClientListen, request.HTTPListen, c.LocalReads, c.OpenReads)
	if _, err := ParseConfig("the follower's configuration", config); err != nil {
		return "", err
	}
	certificate, err := delegation.New(*identity.certificate(own.TLSKey), request.Name, request.Expires, request.Random)
	if err != nil {
		return "", err
	}
	if err := writeFollower(configPath, config, file, certificate); err != nil {
		return "", err
	}
	if members.Proof != nil { // so that it can start while its node is down
		data := filepath.Join(request.Dir, "data")
		if err := errors.Join(os.Mkdir(data, 0o700), keyfile.WriteNew(filepath.Join(data, membersFile), members.Proof, 0o644)); err != nil {
			return "", err
		}
	}
	// Readable by all, so that the node can read it even if root ran the command.
	if err := os.MkdirAll(filepath.Dir(listed), 0o755); err != nil {
		return "", err
	}
	return configPath, keyfile.WriteNew(listed, certificatePEM(certificate.Leaf.Raw), 0o644)
}

func (c Config) unusedFollower(name string, members ledger.Policy) (path string, err error) {
	if path, err = c.followerFile(name); err != nil {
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
	if err := emptyFolder(dir, 0o700); err != nil {
		return err
	}
	return errors.Join(
		emptyFolder(filepath.Join(dir, "identity"), 0o700),
		writeTLS(filepath.Join(dir, "identity"), certificate.PrivateKey, certificate.Leaf.Raw),
		keyfile.WriteNew(filepath.Join(dir, "genesis.json"), genesis, 0o644),
		keyfile.WriteNew(configPath, config, 0o644),
	)
}

// RemoveFollower ends a follower's copying. It keeps what it has.
func RemoveFollower(c Config, name string) error {
	path, err := c.followerFile(name)
	if err == nil {
		err = os.Remove(path)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("this node has no follower %s; `custodyd follower list` names those it has", name)
	}
	if err != nil {
		return err
	}
	return keyfile.SyncDir(filepath.Dir(path))
}

// Followers gives the certificates of a node's followers, in the order of their names.
func Followers(c Config) ([]*x509.Certificate, error) {
	files, err := os.ReadDir(filepath.Join(c.IdentityDir, followersFolder))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var all []*x509.Certificate
	for _, file := range files {
		if name, ok := strings.CutSuffix(file.Name(), ".crt"); ok {
			certificate, err := c.readFollower(name)
			if err != nil {
				return nil, err
			}
			all = append(all, certificate)
		}
	}
	return all, nil
}

// isFollower tells whether a caller's certificate is listed and has not expired.
func (c Config) isFollower(shown *x509.Certificate) bool {
	listed, err := c.readFollower(shown.Subject.CommonName)
	return err == nil && listed.Equal(shown) && time.Now().Before(listed.NotAfter)
}

func (c Config) readFollower(name string) (*x509.Certificate, error) {
	path, err := c.followerFile(name)
	if err != nil {
		return nil, err
	}
	b, err := keyfile.ReadLimited(path, smallFileBytesMax)
	if err != nil {
		return nil, err
	}
	if block, _ := pem.Decode(b); block != nil {
		if certificate, err := x509.ParseCertificate(block.Bytes); err == nil {
			return certificate, nil
		}
	}
	return nil, fmt.Errorf("%s is not a certificate; run `custodyd follower remove %s`", path, name)
}

func (c Config) followerFile(name string) (string, error) {
	if !followerName.MatchString(name) {
		return "", fmt.Errorf("%.40q cannot name a follower: expected 1 to 32 lower-case letters, digits and hyphens", name)
	}
	return filepath.Join(c.IdentityDir, followersFolder, name+".crt"), nil
}
