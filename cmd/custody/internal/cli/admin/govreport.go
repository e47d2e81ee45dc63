package admin

import (
	"encoding/hex"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (s *state) report() *governance {
	g := &governance{Size: s.policy.ReadAt.GetSize(), Rules: s.RulesVersion(), Cluster: s.Revision().Cluster}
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
		shown := association{Name: a.Name, Party: a.ID.String(), LeftAt: a.Left}
		for _, key := range a.Keys {
			shown.Keys = append(shown.Keys, ledger.KeyIDText(key.ID()))
		}
		g.Associations = append(g.Associations, shown)
		if s.Council != nil && a.Left == 0 && len(s.Parties[a.ID].Keys) == len(a.Keys) {
			g.Notes.add("%s has no recovery key; it proposes one with 'custody gov recovery-key'.", a.Name)
		}
	}
	s.reportProgress(g)
	return g
}

func (s *state) reportProgress(g *governance) {
	for _, step := range s.progress.GetWaitsFor() {
		g.WaitsFor.add("%s", words.OneLine(step))
	}
	if s.unproven() {
		g.WaitsFor.add("entry %d is not final yet, so what it changes is not shown", s.progress.ChangedIndex)
	}
	for _, n := range s.progress.GetNodes() {
		if n.SilentMs > 0 {
			g.Notes.add("Node %s has not answered for %v.", words.OneLine(n.NodeId), time.Duration(n.SilentMs/1000)*time.Second)
		}
		if n.RulesVersion > 0 && n.RulesVersion < s.RulesVersion() {
			g.Notes.add("Node %s knows only rules version %d, and stands still until it is upgraded.", words.OneLine(n.NodeId), n.RulesVersion)
		}
		if n.SetAsideUntilMs > 0 {
			g.Notes.add("Node %s is set aside until %s.", words.OneLine(n.NodeId), telling.Moment(n.SetAsideUntilMs))
		}
	}
}

func (s *state) reportCouncil(g *governance) {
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
		g.Notes.add("Rules version %d is adopted: all install release %s, then one runs 'custody gov activate'.", next.Version, next.Name)
		g.Notes.addCaution(next.Version)
	}
	g.Notes.addCaution(s.RulesVersion())
	for _, r := range s.Recoveries {
		g.Notes.add("The ledger began anew on %s at entry %d; final entries lost: %d.", telling.Day(r.At), r.Index, r.Lost)
	}
}

func (s *state) describe(p rules.Proposal) *proposal {
	next, rejection := p.Actions.Policy(s.InForce)
	d := &proposal{
		Event: p.Event.String(), Index: p.Index, Quorum: next.Quorum, Proposer: s.Name(p.Proposer), Ends: p.Ends,
		Changes: changes(p.Actions, s.Name(p.Proposer)), Consequences: consequences(next),
	}
	if rejection != nil {
		d.Consequences = sentences{"It cannot be adopted now: " + rejection.Message + "."}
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
func (s *state) reportVersion1(g *governance) {
	m := s.policy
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

func (s *state) describeVersion1(p *custodyv1.PolicyProposal) *proposal {
	d := &proposal{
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

func newPolicyNode(association string, keys *custodyv1.NodeKeys) *policyNode {
	return &policyNode{
		Node: keys.GetNodeId(), Association: association, LogKey: hex.EncodeToString(keys.GetLogKey()),
		CosignerKey: hex.EncodeToString(keys.GetCosignerKey()), Statement: hex.EncodeToString(keys.GetStatementKey()),
	}
}
