package offline

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// KeyChange is a change of an association's governance keys that the surviving ledger lacks.
type KeyChange struct {
	Association string
	Entry       uint64 // before the loss
	Problem     error  // why it could not be recorded again, or nil
}

// restoreKeys records again the lost changes of governance keys that the bundles among files have. That must precede
// the recovery record, or the revoked keys could sign it, and their successors could not. Each event keeps its
// signatures and its time, and the rules judge it anew.
func (s salvaged) restoreKeys(files [][]byte) (changes []KeyChange, err error) {
	_, genesis := s.Genesis()
	newest := identity.NewestMembers(genesis, files)
	if newest.Proof == nil || newest.Revision().Cluster != s.Governance().Revision().Cluster {
		return nil, nil
	}
	proof, _ := bundle.Parse(newest.Proof) // it is verified
	kept, _ := s.Head()
	for _, e := range proof.Entries {
		entry, _ := ledger.DecodeEntry(e.Bytes)
		event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed)
		if entry.Index < kept || rejection != nil {
			continue
		}
		if _, ok := event.Body.(*custodyv1.GovernanceKeys); !ok {
			continue
		}
		change := KeyChange{Association: event.Party.String(), Entry: entry.Index}
		for _, member := range newest.InForce.Associations {
			if member.ID == event.Party {
				change.Association = member.Name
			}
		}
		if rejection, err = s.record(event, entry.RecordedAt); err != nil {
			return nil, err
		}
		if rejection != nil {
			change.Problem = rejection
		}
		changes = append(changes, change)
	}
	return changes, nil
}

func (s salvaged) record(event *ledger.Event, at uint64) (*ledger.Rejection, error) {
	verified, rejections := ledger.Verify(sign.NewVerifier(0), []*ledger.Event{event})
	if rejections[0] != nil {
		return rejections[0], nil
	}
	position := s.Position()
	position.Index++
	submission := ledger.Submission{{VerifiedEvent: verified[0]}}
	outcomes, err := s.Apply(position, []store.Batch{{At: at, Submissions: []ledger.Submission{submission}}})
	if err != nil {
		return nil, err
	}
	return outcomes[0][0].Rejection, nil
}
