package office

import (
	"encoding/hex"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Governance is the policy in force and what is to follow.
type Governance struct {
	Policy    string        `json:"policy_id"`
	Quorum    uint32        `json:"quorum"`
	Since     uint64        `json:"since_index"`
	Nodes     []*PolicyNode `json:"nodes"`
	Proposals []*Proposal   `json:"proposals,omitempty"`
	Adopted   *Proposal     `json:"adopted,omitempty"`
	AdoptedAt uint64        `json:"adopted_index,omitempty"`
	Size      uint64        `json:"size"`

	Rules            uint32        `json:"rules_version"`
	ConfidentialFrom uint64        `json:"confidential_from,omitempty"` // absent while trade is open
	Cluster          uint32        `json:"cluster"`
	Associations     []Association `json:"associations"`
	WaitsFor         Sentences     `json:"waits_for,omitempty"`
	Notes            Sentences     `json:"notes,omitempty"`
}

// Association is a present or former member.
type Association struct {
	Name   string   `json:"name"`
	Party  string   `json:"party"`
	Keys   []string `json:"governance_key_ids,omitempty"`
	LeftAt uint64   `json:"left_at_ms,omitempty"`
}

// PolicyNode is a node with its keys.
type PolicyNode struct {
	Node          string `json:"node"`
	Association   string `json:"association"`
	LogKey        string `json:"log_key"`
	CosignerKey   string `json:"cosigner_key"`
	Statement     string `json:"statement_key"`
	PeerAddress   string `json:"peer_address,omitempty"`
	ClientAddress string `json:"client_address,omitempty"`
	TLSKey        string `json:"tls_key_sha256,omitempty"`
}

// Proposal is a change that associations vote on.
type Proposal struct {
	Event        string      `json:"event"`
	Index        uint64      `json:"index"`
	Quorum       uint32      `json:"quorum"`
	NewKeys      *PolicyNode `json:"new_keys,omitempty"`
	Approvals    []string    `json:"approvals"`
	Proposer     string      `json:"proposer,omitempty"`
	Ends         uint64      `json:"ends_ms,omitempty"`
	Changes      Sentences   `json:"changes,omitempty"`
	Consequences Sentences   `json:"consequences"`
	Rules        uint32      `json:"proposed_rules_version,omitempty"`

	briefChanges Sentences // Changes without keys and addresses
}

// Report describes the policy in force and what is to follow.
func (s *VoteState) Report() *Governance {
	g := &Governance{Size: s.NodePolicy.ReadAt.GetSize(), Rules: s.RulesVersion(), Cluster: s.Revision().Cluster}
	if g.ConfidentialFrom = s.ConfidentialFrom(); g.ConfidentialFrom != 0 {
		g.Notes.Add("Trade is confidential from entry %d on: buyers get a signed summary in place of the history.", g.ConfidentialFrom)
	} else if g.Rules >= ledger.RulesVersion4 {
		g.Notes.Add("Trade is open: buyers see sellers' suppliers and other customers. A vote can make it confidential.")
	}
	if s.Council == nil {
		s.reportVersion1(g)
	} else {
		s.reportCouncil(g)
	}
	for _, n := range g.Nodes {
		row, _ := s.InForce.Node(n.Node)
		n.PeerAddress, n.ClientAddress, n.TLSKey = row.PeerAddress, row.ClientAddress, hex.EncodeToString(row.TLSKey[:])
	}
	for _, a := range s.Associations {
		shown := Association{Name: a.Name, Party: a.ID.String(), LeftAt: a.Left}
		for _, key := range a.Keys {
			shown.Keys = append(shown.Keys, ledger.KeyIDText(key.ID()))
		}
		g.Associations = append(g.Associations, shown)
		if s.Council != nil && a.Left == 0 && len(s.Parties[a.ID].Keys) == len(a.Keys) {
			g.Notes.Add("%s has no recovery key%s.", a.Name, s.Advice.NoRecoveryKey)
		}
	}
	s.reportProgress(g)
	return g
}

func (s *VoteState) reportProgress(g *Governance) {
	for _, step := range s.NodeProgress.GetWaitsFor() {
		g.WaitsFor.Add("%s", words.OneLine(step))
	}
	if s.unproven() {
		g.WaitsFor.Add("entry %d is not final yet, so what it changes is not shown", s.NodeProgress.ChangedIndex)
	}
	for _, n := range s.NodeProgress.GetNodes() {
		if n.SilentMs > 0 {
			g.Notes.Add("Node %s has not answered for at least %v.", words.OneLine(n.NodeId), time.Duration(n.SilentMs/1000)*time.Second)
		}
		if n.RulesVersion > 0 && n.RulesVersion < s.RulesVersion() {
			g.Notes.Add("Node %s knows only rules version %d, and stands still until it is upgraded.", words.OneLine(n.NodeId), n.RulesVersion)
		}
		if n.SetAsideUntilMs > 0 {
			g.Notes.Add("Node %s is set aside until %s.", words.OneLine(n.NodeId), telling.Moment(n.SetAsideUntilMs))
		}
	}
}

func (s *VoteState) reportCouncil(g *Governance) {
	id := s.InForce.ID()
	g.Policy, g.Quorum, g.Since = hex.EncodeToString(id[:]), s.InForce.Quorum, s.Since
	for _, n := range s.InForce.Nodes {
		g.Nodes = append(g.Nodes, newPolicyNode(n.Association, keysOf(n)))
	}
	for _, p := range s.Council.Open {
		g.Proposals = append(g.Proposals, s.describe(p))
	}
	if a := s.Council.Adopted; a != nil {
		g.Adopted, g.AdoptedAt = s.describe(a.Proposal), a.Index
		g.Adopted.Ends = a.Lapses
	}
	if next := s.Council.NextRules; next.Version > s.RulesVersion() {
		g.Notes.Add("Rules version %d is adopted: all install release %s%s.", next.Version, next.Name, s.Advice.RulesAdopted)
	}
	for _, r := range s.Recoveries {
		g.Notes.Add("The ledger began anew at entry %d, by a recovery prepared on %s; %s.", r.Index, telling.Day(r.At), telling.RecoveryLoss(r.Lost))
	}
}

func (s *VoteState) describe(p rules.Proposal) *Proposal {
	next, rejection := p.Actions.Policy(s.InForce)
	changed := changes(p.Actions, s.Name(p.Proposer))
	d := &Proposal{
		Event: p.Event.String(), Index: p.Index, Quorum: next.Quorum, Proposer: s.Name(p.Proposer), Ends: p.Ends,
		Changes: changed.full, briefChanges: changed.brief, Consequences: consequences(next), Rules: p.Actions.Rules.Version,
	}
	if rejection != nil {
		d.Consequences = Sentences{"It cannot be adopted now: " + rejection.Message + "."}
	}
	if n := p.Actions.NodeKeys; n != nil {
		d.NewKeys = newPolicyNode(n.Association, keysOf(*n))
	}
	for _, approval := range p.Approvals {
		d.Approvals = append(d.Approvals, s.Name(approval.Association))
	}
	return d
}

// reportVersion1 takes the node's word: proofs of that version have no open proposals.
func (s *VoteState) reportVersion1(g *Governance) {
	m := s.NodePolicy
	g.Policy, g.Quorum, g.Since = hex.EncodeToString(m.Id), m.Quorum, m.SinceIndex
	for _, n := range m.Nodes {
		g.Nodes = append(g.Nodes, newPolicyNode(n.Association, n.Keys))
	}
	for _, p := range m.Proposals {
		g.Proposals = append(g.Proposals, s.describeVersion1(p))
	}
	if m.Adopted != nil {
		g.Adopted, g.AdoptedAt = s.describeVersion1(m.Adopted), m.AdoptedIndex
	}
}

func (s *VoteState) describeVersion1(p *custodyv1.PolicyProposal) *Proposal {
	d := &Proposal{
		Event: hex.EncodeToString(p.EventId), Index: p.Index, Quorum: p.Quorum,
		Consequences: consequences(ledger.Policy{Quorum: p.Quorum, Nodes: s.InForce.Nodes}),
	}
	if p.Node != nil {
		d.NewKeys = newPolicyNode("", p.Node)
	}
	for _, id := range p.Approvals {
		approver, _ := s.Association(format.Party(id))
		d.Approvals = append(d.Approvals, approver.Name)
	}
	return d
}

func keysOf(n ledger.PolicyNode) *custodyv1.NodeKeys {
	return &custodyv1.NodeKeys{NodeId: n.ID, LogKey: n.Log.Bytes(), CosignerKey: n.Cosigner.Bytes(), StatementKey: n.Statement.Bytes()}
}

func newPolicyNode(association string, keys *custodyv1.NodeKeys) *PolicyNode {
	return &PolicyNode{
		Node: keys.GetNodeId(), Association: association, LogKey: hex.EncodeToString(keys.GetLogKey()),
		CosignerKey: hex.EncodeToString(keys.GetCosignerKey()), Statement: hex.EncodeToString(keys.GetStatementKey()),
	}
}
