package office

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/host/version"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Sentences are lines for people.
type Sentences []string

// Add appends a formatted line.
func (s *Sentences) Add(format string, args ...any) { *s = append(*s, fmt.Sprintf(format, args...)) }

func (s *Sentences) addKeys(n ledger.PolicyNode) {
	s.Add("  log key        %s", ledger.KeyText(n.Log))
	s.Add("  cosigner key   %s", ledger.KeyText(n.Cosigner))
	s.Add("  statement key  %s", ledger.KeyText(n.Statement))
}

// AddEndpoint appends the addresses and TLS key of a node.
func (s *Sentences) AddEndpoint(e ledger.Endpoint) {
	s.Add("  addresses      %s for nodes, %s for clients", e.PeerAddress, e.ClientAddress)
	s.Add("  TLS key        %x", e.TLSKey)
}

// meaning is what a proposal does, in two lengths.
type meaning struct {
	full  Sentences
	brief Sentences // without keys and addresses
}

// say adds a sentence to both lengths.
func (m *meaning) say(format string, args ...any) {
	m.full.Add(format, args...)
	m.brief.Add(format, args...)
}

// changes says what a proposal does.
func changes(a rules.Actions, proposer string) (m meaning) {
	if n := a.AddAssociation; n != nil {
		m.say("%s (%s) becomes a member. It can then admit dealers.", n.Name, telling.Country(n.Country))
		m.full.Add("  party id       %s", n.ID())
	}
	if a.RemoveAssociation != "" {
		m.say("%s leaves with its node, and its keys are revoked. Its dealers have 90 days to find another sponsor.", a.RemoveAssociation)
		m.say("Printed QR codes that lead to its web site stop working, unless its node keeps running or that site passes them on to a member's.")
		m.say("A dealer that finds no sponsor keeps only the links of pieces sold to customers.")
	}
	if a.RemoveNode != "" {
		m.say("Node %s is taken out.", a.RemoveNode)
	}
	if a.RemoveAssociation != "" || a.RemoveNode != "" {
		m.say("The backups of its dealers' books move to another node as each dealer syncs. A dealer who loses every computer before that " +
			"needs the old node, so it should run for 90 more days.")
	}
	if n := a.AddNode; n != nil {
		m.say("Node %s of %s gets the whole ledger, and a vote.", n.ID, n.Association)
		m.full.AddEndpoint(n.Endpoint)
		m.full.addKeys(*n)
	}
	if n := a.NodeKeys; n != nil {
		m.say("Node %s gets new keys.", n.ID)
		m.full.addKeys(*n)
	}
	if a.Quorum > 0 {
		m.say("The quorum is %d.", a.Quorum)
	}
	if a.Rules.Version > 0 {
		older := "before " + a.Rules.Name
		if version.IsDevelopment(a.Rules.Name) {
			older = "that lack it"
		}
		m.say("Rules version %d may be activated without another vote. Releases %s then stop.", a.Rules.Version, older)
		for _, change := range rulesChanges[a.Rules.Version] {
			m.say("%s", change)
		}
	}
	if a.Confidential {
		m.say("Trade becomes confidential, for good: buyers no longer see a seller's suppliers or other customers.")
		m.say("Buyers still see each earlier owner's role and country, also after a return, and the countries where goods were on memo. " +
			"That identifies a business if few members share them.")
		m.say("Dealers lose the history and the full proof of goods that they buy from then on. " +
			"They get a summary that the associations sign, and cannot screen earlier owners by name.")
		m.say("Every dealer and node needs this release (%s) or a later one. Nodes must not have open_reads.", version.Release())
		m.say("What dealers can read today stays readable, and printed QR codes keep working. Associations and auditors still see all trade.")
	}
	if a.RecoveryKey != nil {
		m.say("%s gets the recovery key %s, which can replace all its governance keys. Call it first: a thief would propose this too.", proposer, ledger.KeyIDText(a.RecoveryKey.ID()))
	}
	return m
}

// consequences says what holds under a policy, and what it makes impossible.
func consequences(p ledger.Policy) (s Sentences) {
	var voters []string
	for _, n := range p.Nodes {
		voters = append(voters, n.Association)
	}
	s.Add("Afterwards %d of %d associations make a checkpoint final and carry a vote: %s.", p.Quorum, len(voters), telling.List(voters, "and"))
	if spare := len(voters) - int(p.Quorum); spare > 0 {
		s.Add("%s may be down while entries become final.", telling.Count(spare, "node"))
	} else {
		s.Add("With a quorum of all, nobody can be removed against its will, no leader can be set aside, and nothing becomes final while one node is down.")
	}
	for _, m := range p.Associations {
		if !slices.Contains(voters, m.Name) {
			s.Add("%s has no node, and so no vote.", m.Name)
		}
	}
	return s
}

// MotionMeaning says what a vote for a motion agrees to.
func MotionMeaning(m *custodyv1.Motion, known client.Members) (s Sentences, _ error) {
	switch what := m.What.(type) {
	case *custodyv1.Motion_Activate:
		s.Add("Rules version %d comes into force, for good. Open proposals end.", what.Activate.Version)
		s.Add("Nodes, dealers and auditors need release %s or later from then on.", what.Activate.Release)
		s.Add("Members can then be added and expelled by vote. Each vote names a new recovery key of its association.")
	case *custodyv1.Motion_SetAside:
		order := what.SetAside
		node, _ := known.InForce.Node(order.NodeId)
		s.Add("Node %s of %s may not lead from %s until %s.", order.NodeId, cmp.Or(node.Association, "an unknown association"), telling.Moment(order.FromMs), telling.Moment(order.UntilMs))
		s.Add("It still gets all entries. The order cannot be taken back.")
	case *custodyv1.Motion_Recover:
		return recoveryMeaning(what.Recover, known)
	}
	return s, nil
}

func recoveryMeaning(r *custodyv1.RecoveryRecord, known client.Members) (s Sentences, _ error) {
	s.Add("The ledger begins anew as cluster %d, dated %s. All nodes of the old cluster stop.", r.Cluster, telling.Moment(r.AtMs))
	s.Add("It keeps %d entries, root %x. Whatever was recorded after them is lost.", r.Size, r.Root)
	s.Add("If this recovery ends a fork, all entries that only the other history has are lost too, even final sales. " +
		"The record can show neither a fork nor those entries, so ask whoever prepared it before you sign.")
	if lost, err := checkpoint.ParseNote(r.LostNote); err == nil && lost.Checkpoint.Size > r.Size {
		s.Add("LOST: entries %d to %d were final. Look for an export or a backup with them before you sign.", r.Size, lost.Checkpoint.Size-1)
	}
	if last := known.Revision(); last.Cluster < r.Cluster && last.Index >= r.Size {
		s.Add("LOST: this computer has proof of a vote or a change of members or keys in entry %d.", last.Index)
		s.Add("If governance keys were changed, sign only if the operator's preparation lists that as recorded again. " +
			"Otherwise export the members on this computer, and have the operator prepare anew with that file.")
	}
	next := ledger.Policy{Quorum: r.Quorum, Associations: known.InForce.Associations}
	for _, record := range r.Nodes {
		n, err := ledger.ParseNodeRecord(record)
		if err != nil {
			return nil, err
		}
		next.Nodes = append(next.Nodes, n)
		if slices.Contains(known.InForce.Nodes, n) {
			s.Add("Node %s of %s stays as it is.", n.ID, n.Association)
			continue
		}
		s.Add("Node %s of %s is new or changed; have that association read these to you:", n.ID, n.Association)
		s.AddEndpoint(n.Endpoint)
		s.addKeys(n)
	}
	s = append(s, consequences(next)...)
	s.Add("Sign only one record for cluster %d: two convict your association.", r.Cluster)
	return s, nil
}

// rulesChanges tells voters what a rules version brings.
var rulesChanges = map[uint32][]string{
	ledger.RulesVersion4: {
		"A business can amend goods that it registered and no other member has had, even after selling part of the lot. " +
			"The old values stay on record.",
		"A shop can void a sale within 7 days if the goods never left, and downgrade a piece that it sold.",
		"Members can record a replaced stone, where goods were farmed or grown, and their past outside the ledger.",
	},
	ledger.RulesVersion5: {
		"An owner can fix the record of goods that it bought, worked on, lent or set in a piece. " +
			"So can a shop that sold them to a consumer or a non-member.",
		"The old values stay on record and in screening. A fix adds no evidence, and ends no stop or warning.",
		"The last fix can be undone until anything else is recorded on the goods.",
	},
}
