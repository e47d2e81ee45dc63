package identity

import (
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
)

// ProveMembers returns the proof of members under a ledger's last final checkpoint; nil without one.
func ProveMembers(s *store.Store) ([]byte, error) {
	snapshot := s.Snapshot()
	defer snapshot.Close()
	final, ok := snapshot.Final()
	if !ok {
		return nil, nil
	}
	note, noteErr := checkpoint.ParseNote(final.Note)
	governance, err := snapshot.GovernanceEntries(final.Size)
	if err := errors.Join(noteErr, err); err != nil {
		return nil, err
	}
	under := bundle.Final{Note: note, Policy: snapshot.Policy().For(final.Size), Governance: governance}
	proof, err := bundle.Build(snapshot, under, nil)
	if err != nil {
		return nil, err
	}
	return proof.Encode()
}

// CheckMember requires that an identity is in the genesis, or that the members have voted for it.
func (m ProvenMembers) CheckMember(identity *Identity, genesis *ledger.Genesis) error {
	_, err := identity.InGenesis(genesis)
	if err == nil || slices.ContainsFunc(m.Nodes(), identity.Holds) {
		return nil
	}
	return fmt.Errorf("%w. A node that has left or was expelled cannot come back with these keys. If this is a new node: nobody proves yet that the members have voted for it; "+
		"once they have, run `custodyd join` again. If they have already, no member answered at its recorded address: check the network, or %s", err, NameMembers)
}

// HasOnly reports whether the identity is that of the ledger's only node.
func (m ProvenMembers) HasOnly(identity *Identity) bool {
	nodes := m.Nodes()
	return len(nodes) == 1 && nodes[0].ID == identity.Part.Node.ID
}

// ErrNotMember is wrapped by the error for a node that was voted out, or is not voted in yet.
var ErrNotMember = errors.New("not among today's members")

// ProvenMembers have a complete table, and no proof while they are the founders.
type ProvenMembers struct {
	rules.PolicyState
	Proof []byte
}

// NewestMembers passes over proofs that do not hold.
func NewestMembers(genesisFile []byte, proofs [][]byte) (m ProvenMembers) {
	genesis, _ := ledger.DecodeGenesis(genesisFile) // the caller has decoded it
	trust, _ := bundle.TrustGenesis(genesisFile)
	m.PolicyState = rules.Founding(genesis)
	m.InForce = genesis.Members(m.InForce)
	for _, proof := range proofs {
		if report, err := bundle.Verify(proof, trust); err == nil && report.Governance.Revision().After(m.Revision()) {
			m = ProvenMembers{report.Governance, proof}
		}
	}
	return m
}

// Among finds the node's row in the table of members.
func (i *Identity) Among(members ProvenMembers, genesis *ledger.Genesis) (ledger.PolicyNode, error) {
	if _, err := i.InGenesis(genesis); err != nil && members.Proof == nil {
		return ledger.PolicyNode{}, err
	}
	nodes := members.Nodes()
	if at := slices.IndexFunc(nodes, i.Holds); at >= 0 {
		return nodes[at], nil
	}
	if _, isListed := (ledger.Policy{Nodes: nodes}).Node(i.Part.Node.ID); !isListed {
		return ledger.PolicyNode{}, fmt.Errorf("node %s is %w; `custody gov show` lists them", i.Part.Node.ID, ErrNotMember)
	}
	return ledger.PolicyNode{}, fmt.Errorf("node %s with these keys is not among today's members; `custody gov show` lists them", i.Part.Node.ID)
}

// NameMembers is the advice for a node that may not know today's members.
const NameMembers = "name a file from `custody gov export` under members in the configuration"
