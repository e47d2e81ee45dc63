package evidence

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// voter is a governance key.
type voter struct {
	rules.Key
	association string
}

// SetAssociations trusts the governance keys of a verified state in place of the founders'.
// It is not to be called once the trust is in use.
func (t *Trust) SetAssociations(parties map[ledger.PartyID]rules.Party, keys map[sign.KeyID]rules.Key) {
	t.voters = map[sign.PublicKey]voter{}
	for _, key := range keys {
		if party := parties[key.Party]; party.Association && key.Scopes != 0 {
			t.voters[key.Public] = voter{key, party.Name}
		}
	}
}

// TwoRecoveries makes evidence of two different recovery records with one cluster number.
func TwoRecoveries(trust *Trust, a, b ledger.Resolution) (*Evidence, error) {
	both := [][]byte{a.Encode(), b.Encode()}
	slices.SortFunc(both, bytes.Compare)
	return build(trust, KindTwoRecoveries, &twoRecoveries{octetList(both)})
}

type twoRecoveries struct {
	Resolutions []octets `json:"resolutions"`
}

// votedRecord is a recovery record and the associations that are known to have voted for it.
type votedRecord struct {
	*custodyv1.RecoveryRecord
	id     [32]byte
	voters []voter
}

func (r votedRecord) voter(party ledger.PartyID) int {
	return slices.IndexFunc(r.voters, func(v voter) bool { return v.Party == party })
}

// readRecord counts a vote only if its key was live where the record would stand.
func (t *Trust) readRecord(b []byte) (votedRecord, error) {
	resolution, motion, _ := ledger.DecodeResolution(b)
	r := votedRecord{RecoveryRecord: motion.GetRecover(), id: resolution.MotionID()}
	if r.RecoveryRecord == nil {
		return r, unproven("a resolution is not a recovery record")
	}
	for i, signed := range resolution.Votes {
		vote, rejection := rules.ReadVote(t.ledger, resolution, signed)
		if rejection != nil {
			return r, unproven("vote %d: %v", i+1, rejection)
		}
		if v, ok := t.voters[vote.Signers[0]]; ok && v.Party == vote.Party && v.Added < r.Size && (v.Live() || v.Revoked >= r.Size) && r.voter(v.Party) < 0 {
			r.voters = append(r.voters, v)
		}
	}
	return r, nil
}

func (c *twoRecoveries) verify(t *Trust) (v Verdict, _ error) {
	if len(c.Resolutions) != 2 {
		return v, unproven("%d resolutions, expected 2", len(c.Resolutions))
	}
	a, errA := t.readRecord(c.Resolutions[0])
	b, errB := t.readRecord(c.Resolutions[1])
	if err := cmp.Or(t.needGenesis(), errA, errB); err != nil {
		return v, err
	}
	if a.id == b.id || a.Cluster != b.Cluster {
		return v, unproven("the records are the same, or begin different clusters")
	}
	for _, first := range a.voters {
		at := b.voter(first.Party)
		if at < 0 {
			continue
		}
		second, who := b.voters[at], owner{name: "association " + first.association, association: first.association}
		v.Convicted = append(v.Convicted, who.accused(slices.Compact([]string{ledger.KeyText(first.Public), ledger.KeyText(second.Public)})...))
		if !first.Live() || !second.Live() {
			v.limit("that %s signed before its key was revoked", who.name)
		}
	}
	if len(v.Convicted) == 0 {
		return Verdict{}, unproven("no known association voted for both records")
	}
	v.prove("%s voted for two different records that begin cluster %d: motion %x after %d entries, and motion %x after %d.",
		names(v.Convicted), a.Cluster, a.id, a.Size, b.id, b.Size)
	v.limit("that nodes were started from both records, or which one is the true one")
	v.limit("whether those who signed meant it: a stolen key gives the same picture")
	return v, nil
}

func (c *twoRecoveries) fact() (motions []string) {
	for _, b := range c.Resolutions {
		resolution, _, _ := ledger.DecodeResolution(b)
		motions = append(motions, fmt.Sprintf("%x", resolution.MotionID()))
	}
	return motions
}
