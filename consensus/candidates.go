package consensus

import (
	"slices"

	"github.com/hashicorp/raft"
)

// admitCandidate lets a member ask for this server's vote although the local configuration, which
// may be out of date, gives it none. raft v1.7.3 refuses such a request, and a server learns a new
// configuration only from a leader, so a running majority could stay without one.
//
// Raft's safety does not depend on that check (Ongaro's dissertation, section 4.1). raft reads the
// header's ID for nothing else: it records the vote under the header's address, and still compares
// terms and logs. Other requests are returned unchanged.
func (n *Node) admitCandidate(request any) any {
	switch r := request.(type) {
	case *raft.RequestPreVoteRequest:
		admitted := *r
		admitted.ID = n.candidateID(r.ID)
		return &admitted
	case *raft.RequestVoteRequest:
		admitted := *r
		admitted.ID = n.candidateID(r.ID)
		return &admitted
	}
	return request
}

// candidateID returns the ID of a local voter if the candidate may ask for a vote, and else its own.
func (n *Node) candidateID(id []byte) []byte {
	if _, started := n.view.get(); !started || n.Leader() != "" {
		return id
	}
	candidate, err := ParseServerID(string(id))
	if err != nil || !n.admits(candidate) {
		return id
	}
	servers := n.members().Servers
	voter := slices.IndexFunc(servers, func(s raft.Server) bool { return s.Suffrage == raft.Voter })
	if voter < 0 {
		return id
	}
	return []byte(servers[voter].ID)
}
