package node

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/offline"
	"github.com/custodyledger/custodyledger/node/replica"
	"github.com/custodyledger/custodyledger/node/replica/peer"
	"github.com/custodyledger/custodyledger/node/web"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func newKey(tb testing.TB) sign.PrivateKey {
	key, err := sign.GenerateKey(rand.Reader)
	must(tb, err)
	return key
}

func (c *cluster) identity(m *member) *identity.Identity {
	identity, err := identity.Load(m.config.IdentityDir)
	must(c.tb, err)
	return identity
}

// signAs signs an event with an association's governance key and further keys.
func (c *cluster) signAs(m *member, body proto.Message, keys ...sign.PrivateKey) ledger.SignedEvent {
	e, party, now := ledger.EventOf(body), ledger.NewPartyID(m.key.Public().ID()), time.Now()
	e.LedgerId, e.Party, e.Nonce = c.id[:], party[:], []byte(rand.Text()[:16])
	e.OccurredAtMs, e.NotAfterMs = uint64(now.UnixMilli()), uint64(now.Add(time.Hour).UnixMilli())
	signed, err := ledger.Sign(e, append(keys, m.key)...)
	must(c.tb, err)
	return signed
}

// carry has the first voter propose and the others approve, all through the last one's node.
func (c *cluster) carry(body proto.Message, keys []sign.PrivateKey, voters ...*member) {
	c.tb.Helper()
	proposal, at := c.signAs(voters[0], body, keys...), voters[len(voters)-1]
	id := proposal.ID()
	c.record(at, c.submission(proposal))
	for _, m := range voters[1:] {
		c.record(at, c.submission(c.signAs(m, &custodyv1.PolicyApprove{Proposal: id[:]})))
	}
}

func (c *cluster) vote(r ledger.Resolution, withKeys bool, voters ...*member) ledger.Resolution {
	id := r.MotionID()
	for _, m := range voters {
		if key := newKey(c.tb); withKeys {
			r.Votes = append(r.Votes, c.signAs(m, &custodyv1.Vote{Motion: id[:], RecoveryKey: key.Public().Bytes()}, key))
		} else {
			r.Votes = append(r.Votes, c.signAs(m, &custodyv1.Vote{Motion: id[:]}))
		}
	}
	return r
}

func (c *cluster) resolve(at *member, motion *custodyv1.Motion, leaveBehind bool, voters ...*member) (rejection *ledger.Rejection) {
	r, err := ledger.NewResolution(motion)
	must(c.tb, err)
	signed := c.vote(r, motion.GetActivate() != nil, voters...).Encode()
	eventually(c.tb, func() (err error) {
		rejection, err = at.running.Replica().SubmitResolution(c.tb.Context(), signed, leaveBehind)
		return err
	})
	return rejection
}

var version2 = &custodyv1.Motion{What: &custodyv1.Motion_Activate{Activate: &custodyv1.RulesRelease{Version: 2, Release: "v0.2.0"}}}

// votedToVersion2 founds a ledger on rules version 1, and votes it up.
func votedToVersion2(t *testing.T) *cluster {
	t.Parallel()
	c := serveOn(t, ledger.RulesVersion1)
	eventually(t, func() error {
		if rejection := c.resolve(c.members[0], version2, false, c.members...); rejection != nil {
			return rejection
		}
		return nil
	})
	return c
}

func serveInParallel(t *testing.T) *cluster {
	t.Parallel()
	return serve(t)
}

// newMachine makes a node of an association, without a data folder.
func (c *cluster) newMachine(id, association string, key sign.PrivateKey) *member {
	m := &member{config: c.members[0].config, key: key}
	dir := filepath.Join(filepath.Dir(m.config.Genesis), rand.Text())
	m.config.DataDir, m.config.IdentityDir = filepath.Join(dir, "data"), filepath.Join(dir, "identity")
	m.config.PeerListen, m.config.ClientListen = freeAddress(c.tb), freeAddress(c.tb)
	_, err := identity.Create(m.config.IdentityDir, identity.Request{
		ID: id, Association: association, Country: "IN", PeerAddress: m.config.PeerListen, ClientAddress: m.config.ClientListen,
		GovernanceKey: new(key.Public()), Random: rand.Reader, Now: time.Now(),
	})
	must(c.tb, err)
	c.members = append(c.members, m)
	return m
}

// bringIn votes a machine in, with the other actions of a proposal, and starts it.
func (c *cluster) bringIn(m *member, body *custodyv1.MembersPropose, keys []sign.PrivateKey, voters ...*member) {
	c.tb.Helper()
	identity := c.identity(m)
	row, err := identity.Part.Node.Member()
	must(c.tb, err)
	join := func() error { _, err := offline.Rejoin(m.config, false, rand.Reader); return err }
	if join() == nil {
		c.tb.Fatal("a node joined that nobody voted for")
	}
	body.AddNode = row.Record()
	c.carry(body, append(keys, identity.Log, identity.Cosigner, identity.Statement), voters...)
	eventually(c.tb, join)
	c.start(m)
}

func (c *cluster) addAssociation(number int, voters ...*member) *member {
	c.tb.Helper()
	name, recovery := fmt.Sprintf("guild-%d.example.org", number), newKey(c.tb)
	m := c.newMachine(fmt.Sprint("node-", number), name, newKey(c.tb))
	association := &custodyv1.NewAssociation{Name: name, Country: "IN", GovernanceKey: m.key.Public().Bytes(), RecoveryKey: recovery.Public().Bytes()}
	c.bringIn(m, &custodyv1.MembersPropose{AddAssociation: association}, []sign.PrivateKey{m.key, recovery}, voters...)
	return m
}

func (c *cluster) removal(m *member) proto.Message {
	return &custodyv1.MembersPropose{RemoveAssociation: c.identity(m).Part.Association.Name}
}

// awaitSettled waits until some nodes agree on so many voters, nothing is under way, and all is final.
func (c *cluster) awaitSettled(voters int, at ...*member) {
	c.tb.Helper()
	eventually(c.tb, func() error {
		size, root := at[0].running.store.Head()
		for _, m := range at {
			p := m.running.Replica().Progress()
			final, _ := m.running.store.Final()
			if own, _ := m.running.store.Head(); len(p.Nodes) != voters || len(p.WaitsFor) > 0 || final.Root != root || own != size {
				return fmt.Errorf("%s: %d of %d entries final, %v", m.id(), final.Size, size, p)
			}
		}
		return nil
	})
}

func TestActivationWaitsForAllNodes(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := serveOn(t, ledger.RulesVersion1)
	_, others := c.leader()
	at, away := others[0], others[1]
	c.stop(away)
	for reason, voters := range map[ledger.Reason][]*member{ledger.VotesMissing: {at}, contract.ReasonNodesBehind: others} {
		if got := c.resolve(at, version2, false, voters...); got == nil || got.Reason != reason {
			t.Fatalf("%v, want %s", got, reason)
		}
	}
	for range 2 {
		if rejection := c.resolve(at, version2, true, others...); rejection != nil {
			t.Fatal(rejection)
		}
	}
	c.start(away)
	c.awaitSettled(3, c.members...)
}

// A founder is away while the members change so much that it knows none of today's keys.
func TestMembersComeAndGo(t *testing.T) {
	suitetest.NeedLong(t)
	c := serveInParallel(t)
	a, b, away := c.members[0], c.members[1], c.members[2]
	longRunning, err := client.Dial(t.Context(), client.Config{Genesis: c.genesis})
	must(t, err)
	defer longRunning.Close()
	dealer := c.dealer(a, "dealer")
	c.stop(away)
	d := c.addAssociation(3, a, b)
	c.awaitSettled(4, a, b, d)
	e := c.addAssociation(4, a, b, d)
	c.awaitSettled(5, a, b, d, e)
	c.carry(c.removal(a), nil, b, d, e)
	c.awaitSettled(4, b, d, e)
	c.awaitRedirect(a, b)
	c.stop(a)
	c.changeTLSKey(b)
	c.awaitSettled(4, b, d, e)
	eventually(t, func() error { // of what it knows, only the address of b is left
		_, _, err := longRunning.AppendFinal(t.Context(), c.registration(dealer))
		return err
	})
	c.start(away)
	c.awaitSettled(4, away, b, d, e)
	c.carry(c.removal(b), nil, away, d, e)
	c.awaitSettled(3, away, d, e)
}

// awaitRedirect waits until a former member's node sends share links to a member's site, which does not send them on.
func (c *cluster) awaitRedirect(former, to *member) {
	token, err := (&ledger.ShareLink{Item: ledger.ItemID{1}, Expires: 1}).Sign(c.id, newKey(c.tb))
	must(c.tb, err)
	path := ledger.ShareLinkPath + token + ".summary"
	location := func(m *member) string {
		response := httptest.NewRecorder()
		pages := web.Handler(web.Config{Links: m.running.answerLink, Logger: m.running.logger})
		pages.ServeHTTP(response, httptest.NewRequest(http.MethodGet, path, nil))
		return response.Header().Get("Location")
	}
	eventually(c.tb, func() error {
		if location(former) != "https://"+c.identity(to).Part.Association.Name+path || location(to) != "" {
			return fmt.Errorf("the former member redirects to %q, and the member to %q", location(former), location(to))
		}
		return nil
	})
}

func (c *cluster) changeTLSKey(m *member) {
	key, err := identity.AddTLSKey(m.config.IdentityDir, rand.Reader)
	must(c.tb, err)
	c.carry(&custodyv1.NodeEndpoint{PeerAddress: m.config.PeerListen, ClientAddress: m.config.ClientListen, TlsKeySha256: key[:]}, nil, m)
}

// callsAs calls the peer ports of the founders with a member's first TLS key, knowing only the genesis.
func (c *cluster) callsAs(m *member) *peer.Client {
	genesis, err := ledger.DecodeGenesis(c.genesis)
	must(c.tb, err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(c.tb, err)
	founders, identity := genesis.Members(genesis.Policy()), c.identity(m)
	port, err := consensus.ListenPeers(consensus.PeersConfig{
		Node: identity.Part.Node.ID, LedgerID: c.id, Certificate: identity.TLS, Keys: pinsOf(founders.Nodes), Listener: listener,
		Address: func(id string) (string, error) { node, _ := founders.Node(id); return node.PeerAddress, nil },
	})
	must(c.tb, err)
	calls := peer.NewClient(port)
	c.tb.Cleanup(func() { calls.Close(); port.Close() })
	return calls
}

// awaitAccess waits until a node gives entries and heads to a caller, or neither.
func (c *cluster) awaitAccess(calls *peer.Client, at *member, want bool) {
	c.tb.Helper()
	eventually(c.tb, func() error {
		entries := calls.Entries(c.tb.Context(), at.id(), 0, 1, func([]audit.Raw) error { return nil })
		if _, heads := calls.Heads(c.tb.Context(), at.id(), &custodyv1.HeadsRequest{}); (entries == nil) != want || (heads == nil) != want {
			return fmt.Errorf("at %s: entries: %v; heads: %v", at.id(), entries, heads)
		}
		return nil
	})
}

// No node is restarted, and a connection that was open under an old key is cut.
func TestTLSKeysChangeWhileNodesRun(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	c := serveInParallel(t)
	leader, others := c.leader()
	dealer := c.dealer(leader, "dealer")
	for _, m := range []*member{leader, others[0]} {
		old := c.callsAs(m)
		c.awaitAccess(old, others[1], true)
		c.changeTLSKey(m)
		c.awaitAccess(old, others[1], false)
		c.stone(m, dealer)
		c.awaitSettled(3, c.members...)
	}
}

// The expelled node keeps its data, its keys and its connections, and never hears of the vote.
func TestExpelledNodeCountsForNothing(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	c := serveInParallel(t)
	dealer := c.dealer(c.members[0], "dealer")
	c.awaitSettled(3, c.members...)
	target, rest := c.members[2], c.members[:2]
	calls, founders, server := c.callsAs(target), target.running.store.Policy(), target.running.server
	had := target.running.Replica().Size()
	c.stop(target)
	for _, m := range rest {
		c.awaitAccess(calls, m, true)
	}
	c.carry(c.removal(target), nil, rest...)
	c.awaitSettled(2, rest...)
	for _, m := range rest {
		c.awaitAccess(calls, m, false)
	}
	c.start(target)
	c.stone(rest[0], dealer)
	c.awaitSettled(2, rest...)

	// With one member it would have been a quorum. A later time makes a note the newer one.
	propose := func(signers ...*member) (err error) {
		head := checkpoint.Checkpoint{Origin: founders.Origin}
		head.Size, head.Root = rest[0].running.store.Head()
		note := &checkpoint.Note{Checkpoint: head}
		for _, m := range signers {
			node, _ := founders.Node(m.id())
			note.Signatures = append(note.Signatures, founders.LogKey(node).Sign(c.identity(m).Log, head, 0),
				founders.CosignerKey(node).Sign(c.identity(m).Cosigner, head, uint64(time.Now().Unix()+2)))
		}
		eventually(t, func() error {
			leader, _ := c.leader()
			if err = leader.running.Replica().ProposeFinal(t.Context(), note.Encode()); errors.Is(err, replica.ErrNoteRefused) {
				return nil
			}
			return err
		})
		return err
	}
	if propose(rest[0], target) == nil {
		t.Error("its cosignature counts")
	}
	must(t, propose(rest...))
	if refused := c.submit(rest[0], c.submission(c.signAs(target, c.removal(rest[0])))).Rejection; refused == nil || refused.Reason != ledger.FormerMember {
		t.Errorf("its proposal: %v", refused)
	}

	c.stop(rest[1])
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	if _, err := rest[0].running.Replica().Submit(ctx, c.submission(c.registration(dealer)), contract.UntilCommitted); err == nil || isVoter(rest[0], server) {
		t.Error("it makes a majority with one member")
	}
	if size := target.running.Replica().Size(); size != had {
		t.Errorf("it had %d entries and has %d", had, size)
	}
}

func TestExpelledLeaderGetsNothing(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	c := serveInParallel(t)
	target, rest := c.leader()
	now := uint64(time.Now().UnixMilli())
	order := &custodyv1.SetAside{NodeId: target.id(), FromMs: now, UntilMs: now + 3_600_000}
	if rejection := c.resolve(rest[0], &custodyv1.Motion{What: &custodyv1.Motion_SetAside{SetAside: order}}, false, rest...); rejection != nil {
		t.Fatal(rejection)
	}
	eventually(t, func() error {
		if leader, _ := c.leader(); leader == target {
			return errors.New("it still leads")
		}
		return nil
	})
	dealer := c.dealer(rest[0], "dealer")
	c.awaitEqual() // set aside, it still gets entries
	c.carry(c.removal(target), nil, rest...)
	c.awaitSettled(2, rest...)
	c.stone(rest[0], dealer)

	c.stop(target)
	must(t, os.RemoveAll(target.config.DataDir))
	server, err := offline.Rejoin(target.config, false, rand.Reader)
	must(t, err)
	c.start(target)
	for _, m := range rest {
		entries := target.running.peers.calls.Entries(t.Context(), m.id(), 1, 2, func([]audit.Raw) error { return nil })
		if entries == nil || target.running.peers.calls.Rejoin(t.Context(), m.id(), server) == nil || m.running.Replica().Rejoin(t.Context(), server) == nil {
			t.Errorf("%s serves the expelled node", m.id())
		}
	}
	if target.running.Replica().Size() != 1 || target.running.notMember() == "" {
		t.Errorf("%d entries, not ready because %q", target.running.Replica().Size(), target.running.NotReady())
	}
}

// With two nodes, and then one, every step needs the very node that it changes.
func TestChangesOfTheSmallestClusters(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	c := serveInParallel(t)
	a, b := c.members[0], c.members[1]
	c.carry(c.removal(c.members[2]), nil, b, a)
	c.awaitSettled(2, a, b)
	_, err := identity.AddNodeKeys(b.config.IdentityDir, rand.Reader)
	must(t, err)
	c.stop(b)
	c.start(b)
	c.changeTLSKey(b)
	c.changeNodeKeys(b, a)
	c.awaitSettled(2, a, b)
	c.carry(c.removal(b), nil, b, a)
	c.awaitSettled(1, a)
	next := c.newMachine("node-0b", "guild-0.example.org", a.key)
	c.bringIn(next, &custodyv1.MembersPropose{RemoveNode: a.id()}, nil, a)
	eventually(t, func() error { return atLeast(int(next.running.Replica().Size()), int(a.running.Replica().Size())) })
	c.awaitSettled(1, next)
}

// changeNodeKeys votes in the second keys of a node.
func (c *cluster) changeNodeKeys(m, approver *member) {
	more, base := c.identity(m).More, m.running.store.Policy().ID()
	c.carry(&custodyv1.PolicyPropose{Base: base[:], Quorum: 2, Node: &custodyv1.NodeKeys{
		NodeId: m.id(), LogKey: more.Log[0].Public().Bytes(), CosignerKey: more.Cosigner[0].Public().Bytes(), StatementKey: more.Statement[0].Public().Bytes(),
	}}, slices.Concat(more.Log, more.Cosigner, more.Statement), m, approver)
}

// Under rules version 1 no node says that keys have changed. A node that missed it believes the
// new keys only with a proof, and then only as a quorum.
func TestMissedKeysAreLearnedFromAProof(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := found(t)
	a, b := c.members[0], c.members[1]
	_, err := identity.AddNodeKeys(b.config.IdentityDir, rand.Reader)
	must(t, err)
	c.startWithoutWaiting(a, b)
	c.changeNodeKeys(b, a)
	c.awaitSettled(3, a, b)
	final, _ := a.running.store.Final()
	note, err := checkpoint.ParseNote(final.Note)
	must(t, err)

	away := c.members[2]
	away.config.PeerListen = freeAddress(t) // raft does not reach it
	away.config.PeerAddress = c.identity(away).Part.Node.PeerAddress
	c.start(away)
	known := away.running.roster
	if known.ProvesFinal(note) {
		t.Error("new keys count without a proof")
	}
	eventually(t, func() error {
		if away.running.fetchKeys(t.Context()); !known.ProvesFinal(note) {
			return errors.New("the new keys do not count")
		}
		return nil
	})
	note.Signatures = slices.DeleteFunc(note.Signatures, func(s checkpoint.Signature) bool { return strings.HasPrefix(s.Name, "guild-0") })
	if known.ProvesFinal(note) {
		t.Error("one node makes a checkpoint final")
	}
}

// Each mistake is refused with its reason, and neither ledger nor raft changes.
func TestMistakesOfAnAdministrator(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	c := serveInParallel(t)
	a, b := c.members[0], c.members[1]
	c.awaitSettled(3, c.members...)
	identity := c.identity(c.newMachine("node-3", "guild-0.example.org", a.key))
	row, err := identity.Part.Node.Member()
	must(t, err)
	keys := []sign.PrivateKey{identity.Log, identity.Cosigner, identity.Statement}
	replace := func(change func(*ledger.PolicyNode)) *custodyv1.MembersPropose {
		next := row
		change(&next)
		return &custodyv1.MembersPropose{RemoveNode: a.id(), AddNode: next.Record()}
	}
	refused := func(what string, want ledger.Reason, body proto.Message, keys ...sign.PrivateKey) {
		size := a.running.Replica().Size()
		if got := c.submit(a, c.submission(c.signAs(a, body, keys...))).Rejection; got == nil || got.Reason != want || a.running.Replica().Size() != size {
			t.Errorf("%s: %v, want %s", what, got, want)
		}
	}
	taken, _ := a.running.store.Policy().Node(b.id())
	refused("another node's id", ledger.ChangeInvalid, replace(func(n *ledger.PolicyNode) { n.ID = taken.ID }), keys...)
	refused("the same id again", ledger.ChangeInvalid, replace(func(n *ledger.PolicyNode) { n.ID = a.id() }), keys...)
	refused("another node's address", ledger.ChangeInvalid, replace(func(n *ledger.PolicyNode) { n.PeerAddress = taken.PeerAddress }), keys...)
	refused("another node's TLS key", ledger.ChangeInvalid, replace(func(n *ledger.PolicyNode) { n.TLSKey = taken.TLSKey }), keys...)
	refused("a second node", ledger.ChangeInvalid, &custodyv1.MembersPropose{AddNode: row.Record()}, keys...)
	refused("swapped addresses", ledger.ChangeInvalid, taken.Record().Endpoint)
	refused("an unknown node", ledger.UnknownNode, &custodyv1.MembersPropose{RemoveNode: "node-9"})
	refused("a quorum of a minority", ledger.QuorumInvalid, &custodyv1.MembersPropose{Quorum: 1})

	// A node that never starts costs no vote, and holds up other changes until it is withdrawn.
	never, second := c.signAs(a, replace(func(*ledger.PolicyNode) {}), keys...), c.signAs(b, c.removal(c.members[2]))
	neverID, secondID := never.ID(), second.ID()
	for _, event := range []ledger.SignedEvent{never, second, c.signAs(b, &custodyv1.PolicyApprove{Proposal: neverID[:]})} {
		c.record(a, c.submission(event))
	}
	c.stop(c.members[2])
	c.dealer(a, "dealer")
	refused("two changes at once", ledger.PolicyPending, &custodyv1.PolicyApprove{Proposal: secondID[:]})
	c.carry(&custodyv1.ProposalWithdraw{Proposal: neverID[:]}, nil, a)
	c.awaitSettled(3, a, b)
	c.carry(&custodyv1.PolicyApprove{Proposal: secondID[:]}, nil, a)
	c.awaitSettled(2, a, b)
	c.carry(c.removal(b), nil, b, a)
	c.awaitSettled(1, a)
	refused("the last node", ledger.ChangeInvalid, c.removal(a))
}

// A machine is lost with its disk and its keys.
func TestLostMachineIsReplaced(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	c := serveInParallel(t)
	lost, rest := c.leader()
	dealer, old := c.dealer(lost, "dealer"), c.identity(lost).Part.Node
	c.stop(lost)
	next := c.newMachine("node-3", old.Association, lost.key)
	c.bringIn(next, &custodyv1.MembersPropose{RemoveNode: old.ID}, nil, lost, rest[0])
	c.awaitSettled(3, rest[0], rest[1], next)
	c.stop(rest[1]) // so that its vote and its cosignature are needed
	c.stone(next, dealer)
	c.awaitSettled(3, next, rest[0])
}
