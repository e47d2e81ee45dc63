package datadir

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/host/reach"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/replica/roster"
)

// StoredProofs returns the proofs of members in the data folder, the identity folder and the configured file. They are unverified.
func StoredProofs(c config.Config) [][]byte {
	return nodefile.ReadProofs(filepath.Join(c.DataDir, MembersFile), filepath.Join(c.IdentityDir, MembersFile), c.Members)
}

// FormerProofPaths names the proofs in data folders that were moved away as the runbook says.
// Release 4e1d08d kept no other.
func FormerProofPaths(c config.Config) (paths []string) {
	dir := filepath.Clean(c.DataDir)
	for parent, prefix := range map[string]string{filepath.Dir(dir): filepath.Base(dir) + ".", dir: formerPrefix} {
		entries, _ := os.ReadDir(parent)
		for _, entry := range entries {
			if strings.HasPrefix(entry.Name(), prefix) {
				paths = append(paths, filepath.Join(parent, entry.Name(), MembersFile))
			}
		}
	}
	return paths
}

// SaveMembers writes the proof, if there is one, into a folder.
func SaveMembers(m identity.ProvenMembers, dir string) error {
	if m.Proof == nil {
		return nil
	}
	return keyfile.Write(filepath.Join(dir, MembersFile), m.Proof, 0o644)
}

// AskOwnNode gives its proof of members, if it answers.
func AskOwnNode(ctx context.Context, c config.Config) [][]byte {
	ctx, cancel := context.WithTimeout(ctx, reach.Timeout)
	defer cancel()
	return roster.Fetch(ctx, []string{cmp.Or(c.Follow, config.LocalAddress(c.ClientListen))}, rules.PolicyState{}.Revision())
}

// KnownMembers gives the newest members that can be proven without opening the ledger: by the
// node's files, and by the node itself if it runs.
func KnownMembers(c config.Config, genesis []byte) identity.ProvenMembers {
	return identity.NewestMembers(genesis, append(AskOwnNode(context.Background(), c), StoredProofs(c)...))
}

// MembersProof returns the newest proof of members that the node or its readable files have for a
// valid genesis file; nil if there is none. It needs no access to the node's keys.
func MembersProof(c config.Config, genesis []byte) []byte { return KnownMembers(c, genesis).Proof }
