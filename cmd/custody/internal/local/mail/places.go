package mail

import (
	"context"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Place is a node that may have objects of the party's book.
type Place struct {
	Node, Association string
	Left              bool // the node has left the ledger, and only hands out what it has
}

// Places says where the party's book is kept.
type Places struct {
	// Keepers should each have the whole book. The first is the party's home, where Put stores.
	Keepers []Place
	// Earlier may have been keepers.
	Earlier []Place
}

// home is the node that keeps a party's mail.
type home struct {
	node  string
	until time.Time
}

const homeCached = time.Minute

// Places returns the present and earlier keepers of the party's book.
func (b *Box) Places(ctx context.Context) (p Places, err error) {
	if b == nil {
		return p, errNoBox()
	}
	party, err := b.claimedParty(ctx, b.config.Party, nil)
	if err != nil {
		return p, err
	}
	_ = b.config.Client.RefreshMembers(ctx) // or else a node that has left refuses the next write
	home, err := b.findHome(ctx, b.config.Party, party)
	if err != nil {
		return p, err
	}
	members := b.config.Client.Members()
	former := members.FormerNodes()
	active := map[string]bool{} // by the name of each sponsor
	hadStandIn := false
	for _, m := range party.GetMemberships() {
		sponsor, _, hasNode := sponsorOf(members, m)
		_, lostNode := ledger.Policy{Nodes: former}.NodeOf(sponsor)
		active[sponsor] = active[sponsor] || hasNode && !m.Suspended
		hadStandIn = hadStandIn || !hasNode || lostNode
	}
	p.Keepers = []Place{{Node: home.ID, Association: home.Association}}
	for i, n := range slices.Concat(members.InForce.Nodes, former) {
		place := Place{n.ID, n.Association, i >= len(members.InForce.Nodes)}
		switch isActive, isSponsor := active[n.Association]; {
		case n.ID == home.ID:
		case isActive && !place.Left:
			p.Keepers = append(p.Keepers, place)
		case isSponsor || hadStandIn:
			p.Earlier = append(p.Earlier, place)
		}
	}
	return p, nil
}

// homeOf returns the id of the node that keeps a party's mail.
func (b *Box) homeOf(ctx context.Context, id ledger.PartyID, trade []byte) (string, error) {
	b.mu.Lock()
	known := b.homes[id]
	b.mu.Unlock()
	if _, present := b.config.Client.Members().InForce.Node(known.node); present && time.Now().Before(known.until) {
		return known.node, nil
	}
	party, err := b.claimedParty(ctx, id, trade)
	if err != nil {
		return "", err
	}
	node, err := b.findHome(ctx, id, party)
	return node.ID, err
}

func (b *Box) findHome(ctx context.Context, id ledger.PartyID, party *custodyv1.PartyView) (ledger.PolicyNode, error) {
	members := b.config.Client.Members()
	doubtful := slices.ContainsFunc(membershipsOf(party), func(m *custodyv1.MembershipView) bool {
		_, _, hasNode := sponsorOf(members, m)
		return !hasNode
	})
	if doubtful || party.GetSponsoredUntilMs() > 0 { // this computer's list may be outdated
		members, _ = b.config.Client.RecentMembers(ctx)
	}
	node, standIn := Home(members, party)
	if standIn && party.GetAssociation() {
		return node, fault.New(NoMailbox, "", "this association runs no node, so it has no mailbox")
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.homes[id] = home{node.ID, time.Now().Add(homeCached)}
	return node, nil
}

// Home returns the node that keeps a dealer's mail: that of its association with the lowest id that has one, even if
// it has suspended the dealer. If none has, the ledger's first node stands in.
func Home(members client.Members, party *custodyv1.PartyView) (node ledger.PolicyNode, standIn bool) {
	for _, m := range membershipsOf(party) {
		if _, node, ok := sponsorOf(members, m); ok {
			return node, false
		}
	}
	return members.InForce.Nodes[0], true
}

// membershipsOf counts an association as its own member.
func membershipsOf(party *custodyv1.PartyView) []*custodyv1.MembershipView {
	if party.GetAssociation() {
		return []*custodyv1.MembershipView{{Association: party.Party}}
	}
	return party.GetMemberships()
}

func sponsorOf(members client.Members, m *custodyv1.MembershipView) (name string, node ledger.PolicyNode, hasNode bool) {
	var id ledger.PartyID
	copy(id[:], m.Association)
	sponsor, _ := members.Association(id.String())
	node, hasNode = members.InForce.NodeOf(sponsor.Name)
	return sponsor.Name, node, hasNode && sponsor.Left == 0
}
