package identity

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract/delegation"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/host/reach"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// followersFolder, in a node's identity folder, has NAME.crt for each follower that may copy.
const followersFolder = "followers"

var followerName = regexp.MustCompile(`^[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?$`)

// RemoveFollower ends a follower's copying. It keeps what it has.
func RemoveFollower(c config.Config, name string) error {
	path, err := FollowerFile(c, name)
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
func Followers(c config.Config) ([]*x509.Certificate, error) {
	files, err := os.ReadDir(filepath.Join(c.IdentityDir, followersFolder))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var all []*x509.Certificate
	for _, file := range files {
		if name, ok := strings.CutSuffix(file.Name(), ".crt"); ok {
			certificate, err := readFollower(c, name)
			if err != nil {
				return nil, err
			}
			all = append(all, certificate)
		}
	}
	return all, nil
}

// IsFollower tells whether a caller's certificate is listed and has not expired.
func IsFollower(c config.Config, shown *x509.Certificate) bool {
	listed, err := readFollower(c, shown.Subject.CommonName)
	return err == nil && listed.Equal(shown) && time.Now().Before(listed.NotAfter)
}

func readFollower(c config.Config, name string) (*x509.Certificate, error) {
	path, err := FollowerFile(c, name)
	if err != nil {
		return nil, err
	}
	b, err := keyfile.ReadLimited(path, nodefile.SmallBytesMax)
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

// FollowerFile returns the path of a follower's certificate, or an error if no follower can have the name.
func FollowerFile(c config.Config, name string) (string, error) {
	if !followerName.MatchString(name) {
		return "", fmt.Errorf("%.40q cannot name a follower: expected 1 to 32 lower-case letters, digits and hyphens", name)
	}
	return filepath.Join(c.IdentityDir, followersFolder, name+".crt"), nil
}

// Follower is the key of a read-only follower, and the node that signed it.
type Follower struct {
	Name string
	TLS  tls.Certificate
	Node ledger.Node

	Members ProvenMembers
}

// LoadFollower reads the identity folder of a read-only follower.
func LoadFollower(dir string, members ProvenMembers, now time.Time) (Follower, error) {
	const renew = "make a new one at the node with `custodyd follower add`"
	certificate, err := ReadTLS(dir)
	if err != nil {
		return Follower{}, fmt.Errorf("identity folder %s: %w; %s", dir, err, renew)
	}
	signer, err := delegation.Verify(certificate.Leaf, now)
	if err != nil {
		return Follower{}, fmt.Errorf("identity folder %s: %w; %s", dir, err, renew)
	}
	for _, node := range members.InForce.Nodes {
		if node.TLSKey == signer {
			return Follower{Name: certificate.Leaf.Subject.CommonName, TLS: certificate, Node: reach.Node(node), Members: members}, nil
		}
	}
	return Follower{}, fmt.Errorf("identity folder %s: no node of this ledger signed it with its present TLS key; %s", dir, renew)
}
