package ledger

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Member is an association in the table of members. It may be without a node.
type Member struct {
	Name string
	ID   PartyID
}

// Endpoint says where a node is, and by which TLS key it is known.
type Endpoint struct {
	PeerAddress   string
	ClientAddress string
	TLSKey        [32]byte // SHA-256 of the SubjectPublicKeyInfo
}

// Members completes a policy of rules version 1, which has signing keys only, with the
// associations and endpoints of the genesis. A later policy is complete already.
func (g *Genesis) Members(p Policy) Policy {
	if p.Associations != nil {
		return p
	}
	for _, a := range g.Associations {
		p.Associations = append(p.Associations, Member{Name: a.Name, ID: a.AssociationID()})
	}
	p.Nodes = slices.Clone(p.Nodes)
	for i, n := range g.Nodes {
		key, _ := hex.DecodeString(n.TLSKeySHA256) // the genesis was validated
		p.Nodes[i].Duty = custodyv1.Duty_DUTY_FULL
		p.Nodes[i].Endpoint = Endpoint{PeerAddress: n.PeerAddress, ClientAddress: n.ClientAddress, TLSKey: [32]byte(key)}
	}
	return p
}

// OriginAfterLoss is the origin of checkpoints after a recovery that lost final entries:
// their sizes are used a second time, which one log must never do.
func (g *Genesis) OriginAfterLoss(cluster uint32) string {
	return fmt.Sprintf("%s/%d", g.Name, cluster)
}

// HasOrigin tells whether checkpoints of this ledger may have an origin, at any time.
func (g *Genesis) HasOrigin(origin string) bool {
	cluster, err := strconv.ParseUint(strings.TrimPrefix(origin, g.Name+"/"), 10, 32)
	return origin == g.Name || err == nil && origin == g.OriginAfterLoss(uint32(cluster))
}

// Member finds an association by its name.
func (p Policy) Member(name string) (Member, bool) {
	if at := slices.IndexFunc(p.Associations, func(m Member) bool { return m.Name == name }); at >= 0 {
		return p.Associations[at], true
	}
	return Member{}, false
}

// NodeOf finds the node of an association, by the association's name.
func (p Policy) NodeOf(association string) (PolicyNode, bool) {
	if at := slices.IndexFunc(p.Nodes, func(n PolicyNode) bool { return n.Association == association }); at >= 0 {
		return p.Nodes[at], true
	}
	return PolicyNode{}, false
}

// Votes tells whether a party is a member with a node.
func (p Policy) Votes(party PartyID) bool {
	at := slices.IndexFunc(p.Associations, func(m Member) bool { return m.ID == party })
	if at < 0 {
		return false
	}
	_, ok := p.NodeOf(p.Associations[at].Name)
	return ok
}

// Majority is the smallest quorum that the policy's nodes permit.
func (p Policy) Majority() uint32 { return uint32(len(p.Nodes)/2 + 1) }

// tableID hashes the whole table. Every cell, row and list has its length in front, so that
// later versions can add columns.
func (p Policy) tableID() PolicyID {
	row := func(cells ...[]byte) (b []byte) {
		for _, cell := range cells {
			b = appendPayload(b, cell)
		}
		return b
	}
	var associations, nodes, sharedKeys []byte
	for _, a := range p.Associations {
		associations = appendPayload(associations, row([]byte(a.Name), a.ID[:]))
	}
	for _, n := range p.Nodes {
		nodes = appendPayload(nodes, row([]byte(n.ID), []byte(n.Association), []byte{byte(n.Duty)},
			[]byte(n.PeerAddress), []byte(n.ClientAddress), n.TLSKey[:], n.Log.Bytes(), n.Cosigner.Bytes(), n.Statement.Bytes()))
	}
	return sign.TagMembers.Sum(row([]byte(p.Origin), binary.BigEndian.AppendUint32(nil, p.Quorum), associations, nodes, sharedKeys))
}

// Keys lists the node's log, cosigner and statement key.
func (n PolicyNode) Keys() []sign.PublicKey { return []sign.PublicKey{n.Log, n.Cosigner, n.Statement} }

// Record gives the node as events and motions name it.
func (n PolicyNode) Record() *custodyv1.NodeRecord {
	return &custodyv1.NodeRecord{
		Id: n.ID, Association: n.Association, Duty: n.Duty,
		Endpoint: &custodyv1.NodeEndpoint{PeerAddress: n.PeerAddress, ClientAddress: n.ClientAddress, TlsKeySha256: n.TLSKey[:]},
		LogKey:   n.Log.Bytes(), CosignerKey: n.Cosigner.Bytes(), StatementKey: n.Statement.Bytes(),
	}
}

// ParseNodeRecord demands of a record what a genesis demands of a node.
func ParseNodeRecord(r *custodyv1.NodeRecord) (n PolicyNode, err error) {
	if !isNodeName(r.GetId()) {
		return n, fmt.Errorf("node id %.40q: expected lower-case letters and digits, with hyphens between them", r.GetId())
	}
	n = PolicyNode{ID: r.Id, Association: r.Association, Duty: r.Duty}
	n.Endpoint, err = ParseEndpoint(r.Endpoint)
	key := func(wire []byte) (key sign.PublicKey) {
		if err == nil {
			key, err = sign.ParsePublicKey(wire)
		}
		if err == nil {
			err = key.CheckRegistrable()
		}
		return key
	}
	n.Log, n.Cosigner, n.Statement = key(r.LogKey), key(r.CosignerKey), key(r.StatementKey)
	return n, err
}

// ParseEndpoint demands addresses of the form host:port.
func ParseEndpoint(e *custodyv1.NodeEndpoint) (Endpoint, error) {
	for _, address := range []string{e.GetPeerAddress(), e.GetClientAddress()} {
		if !isHostPort(address) {
			return Endpoint{}, fmt.Errorf("address %.80q: expected host:port", address)
		}
	}
	if len(e.TlsKeySha256) != hashBytes {
		return Endpoint{}, fmt.Errorf("the hash of the TLS key has %d bytes, expected %d", len(e.TlsKeySha256), hashBytes)
	}
	return Endpoint{PeerAddress: e.PeerAddress, ClientAddress: e.ClientAddress, TLSKey: [32]byte(e.TlsKeySha256)}, nil
}

// IsAssociationName tells whether a genesis could have an association of this name.
func IsAssociationName(name string) bool { return isShortName(name) }

// Member gives a node of a genesis, or of a public part, as a row of the table of members.
func (n Node) Member() (PolicyNode, error) {
	raw := func(text string) []byte {
		b, _ := hex.DecodeString(text) // too short if it is malformed
		return b
	}
	return ParseNodeRecord(&custodyv1.NodeRecord{
		Id: n.ID, Association: n.Association, Duty: custodyv1.Duty_DUTY_FULL,
		Endpoint: &custodyv1.NodeEndpoint{PeerAddress: n.PeerAddress, ClientAddress: n.ClientAddress, TlsKeySha256: raw(n.TLSKeySHA256)},
		LogKey:   raw(n.LogKey), CosignerKey: raw(n.CosignerKey), StatementKey: raw(n.StatementKey),
	})
}
