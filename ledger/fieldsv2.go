package ledger

import (
	"math"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
)

// The rules versions after the first.
const (
	RulesVersion2 uint32 = 2
	RulesVersion3 uint32 = 3
	RulesVersion4 uint32 = 4
	RulesVersion5 uint32 = 5
)

// RulesVersionNewest is the newest that this program knows. Its table accepts what all
// earlier ones do, so a reader of recorded events can decode with it.
const RulesVersionNewest = RulesVersion5

// addressBytesMax is a host name, a colon and a port.
const addressBytesMax = 70

// text is a string whose form the rules judge.
func text(n protowire.Number, name string, max uint64) field {
	return field{number: n, name: name, shape: shapeString, max: max, alphabet: func(r rune) bool { return r > ' ' && r <= '~' }}
}

func blob(n protowire.Number, name string, max uint64) field {
	return field{number: n, name: name, shape: shapeBytes, max: max}
}

// gs1Character tells the 82 characters that GS1 permits in a serial number.
func gs1Character(r rune) bool {
	return upperOrDigit(r) || r >= 'a' && r <= 'z' || strings.ContainsRune(`!"%&'()*+,-./:;<=>?_`, r)
}

var (
	nodeEndpointV2 = &message{name: "NodeEndpoint", fields: []field{
		text(1, "peer_address", addressBytesMax).must(),
		text(2, "client_address", addressBytesMax).must(),
		fixed(3, "tls_key_sha256", hashBytes).must(),
	}}
	nodeRecordV2 = &message{name: "NodeRecord", fields: []field{
		nodeID(1, "id").must(),
		text(2, "association", StringBytesMax).must(),
		choice(3, "duty", 1).must(),
		nested(4, "endpoint", nodeEndpointV2).must(),
		publicKey(5, "log_key").must(),
		publicKey(6, "cosigner_key").must(),
		publicKey(7, "statement_key").must(),
	}}
	newAssociationV2 = &message{name: "NewAssociation", fields: []field{
		text(1, "name", StringBytesMax).must(),
		country(2, "country").must(),
		publicKey(3, "governance_key").must(),
		publicKey(4, "recovery_key").must(),
	}}
	rulesReleaseV2 = &message{name: "RulesRelease", fields: []field{
		number(1, "version", math.MaxUint32).must(),
		text(2, "release", StringBytesMax).must(),
	}}
	membersProposeV2 = &message{name: "MembersPropose", fields: []field{
		nested(1, "add_association", newAssociationV2),
		text(2, "remove_association", StringBytesMax),
		nested(3, "add_node", nodeRecordV2),
		nodeID(4, "remove_node"),
		number(5, "quorum", NodesMax),
		nested(6, "rules", rulesReleaseV2),
		publicKey(7, "recovery_key"),
	}}
	proposalWithdrawV2 = &message{name: "ProposalWithdraw", fields: []field{
		fixed(1, "proposal", hashBytes).must(),
	}}
	governanceKeysV2 = &message{name: "GovernanceKeys", fields: []field{
		publicKey(1, "add"),
		fixed(2, "revoke", idBytes).upTo(GovernanceKeysMax),
		publicKey(3, "recovery_key"),
	}}
	voteV2 = &message{name: "Vote", fields: []field{
		fixed(1, "motion", hashBytes).must(),
		publicKey(2, "recovery_key"),
	}}
	successionV2 = &message{name: "Succession", fields: []field{
		fixed(1, "successor", idBytes).must(),
		choice(2, "ground", 3).must(),
		flag(3, "agreed"),
	}}
	partyRecoverV2 = &message{name: "PartyRecover", fields: []field{
		fixed(1, "party", idBytes).must(),
		publicKey(2, "key").must(),
		publicKey(3, "recovery_key").must(),
		flag(4, "complete"),
		nested(5, "succession", successionV2),
	}}
	partyObjectV2 = &message{name: "PartyObject", fields: []field{
		fixed(1, "party", idBytes).must(),
	}}

	eventV2 = eventV1.amended(map[*message][]field{
		eventV1: {
			nested(23, "members_propose", membersProposeV2),
			nested(24, "proposal_withdraw", proposalWithdrawV2),
			nested(25, "node_endpoint", nodeEndpointV2),
			nested(26, "governance_keys", governanceKeysV2),
			nested(27, "vote", voteV2),
			nested(28, "party_recover", partyRecoverV2),
			nested(29, "party_object", partyObjectV2),
		},
		partyAdmitV1:  {number(2, "scopes", uint64(ScopesAll|ScopeRead)).must(), choice(5, "role", 9).must()},
		keyAddV1:      {number(2, "scopes", uint64(ScopesAll|ScopeRead)).must()},
		treatmentsV1:  {term(2, "codes", treatmentCodesV1+"S ").upTo(TreatmentsMax).must()},
		descriptionV1: {choice(13, "grade", 2)},
		outsideIDV1:   {{number: 3, name: "number", shape: shapeString, max: codeBytesMax, alphabet: gs1Character, required: true}},
	}).index()

	recoveryRecordV2 = &message{name: "RecoveryRecord", fields: []field{
		number(1, "cluster", math.MaxUint32).must(),
		number(2, "size", math.MaxInt64).must(),
		fixed(3, "root", hashBytes).must(),
		number(4, "at_ms", timeMax).must(),
		blob(5, "kept_note", EntryBytesMax).must(),
		fixed(6, "kept_proof", hashBytes).upTo(handoverProofMax),
		blob(7, "lost_note", EntryBytesMax),
		number(8, "quorum", NodesMax).must(),
		nested(9, "nodes", nodeRecordV2).upTo(NodesMax).must(),
	}}
	setAsideV2 = &message{name: "SetAside", fields: []field{
		nodeID(1, "node_id").must(),
		number(2, "from_ms", timeMax).must(),
		number(3, "until_ms", timeMax).must(),
	}}
	motionV2 = (&message{name: "Motion", choiceFirst: 1, choiceLast: 3, fields: []field{
		nested(1, "activate", rulesReleaseV2),
		nested(2, "recover", recoveryRecordV2),
		nested(3, "set_aside", setAsideV2),
	}}).index()
)

// amended copies a table, and those in it, with some fields added or replaced.
func (m *message) amended(changes map[*message][]field) *message {
	next := &message{name: m.name, choiceFirst: m.choiceFirst, choiceLast: m.choiceLast, fields: slices.Clone(changes[m])}
	for _, f := range m.fields {
		if f.message != nil {
			f.message = f.message.amended(changes)
		}
		if !slices.ContainsFunc(changes[m], func(c field) bool { return c.number == f.number }) {
			next.fields = append(next.fields, f)
		}
	}
	slices.SortFunc(next.fields, func(a, b field) int { return int(a.number - b.number) })
	return next
}

// firstVersion gives the oldest rules version, up to newest, whose table accepts an event.
func firstVersion(event []byte, newest uint32) (uint32, *Rejection) {
	for version := RulesVersion1; ; version++ {
		if rejection := eventFields(version).check(event); rejection == nil || version >= newest {
			return version, rejection
		}
	}
}

// CheckVersion refuses an event that needs newer rules, exactly as DecodeEvent of that
// version would.
func (e *Event) CheckVersion(inForce uint32) *Rejection {
	if e.version <= inForce {
		return nil
	}
	return eventFields(inForce).check(e.Signed.Event)
}
