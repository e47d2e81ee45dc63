package cosign

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// received is when the last final note came.
type received struct {
	mu   sync.Mutex
	size uint64
	at   time.Time
}

func (r *received) note(final *checkpoint.Note, at time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.size, r.at = final.Size, at
}

// Describe fills in what GetStatus says about final checkpoints and alarms.
func (s *Cosigner) Describe(response *custodyv1.GetStatusResponse) {
	response.Alarms = s.alarms.sentences()
	final, _, err := s.final()
	for _, w := range s.outside {
		cosigned := final != nil && w.hasCosigned(final)
		response.Witnesses = append(response.Witnesses, &custodyv1.WitnessStatus{Name: w.Key.Name, Vkey: w.Key.String(), Cosigned: cosigned})
	}
	if err != nil || final == nil {
		return
	}
	response.FinalSize, response.FinalRoot = final.Size, final.Root[:]
	s.status.mu.Lock()
	if s.status.size == final.Size {
		response.FinalReceivedMs = uint64(max(0, s.status.at.UnixMilli()))
	}
	s.status.mu.Unlock()
	for _, n := range s.members().InForce.Nodes {
		if s.cosignedBy(n.ID, final) {
			response.FinalCosigners = append(response.FinalCosigners, n.Association)
		}
	}
}

// PeerState says which peers this node reaches and needs. It may be called before Run.
func (s *Cosigner) PeerState() *custodyv1.PeerState {
	members, holders := s.members(), slices.Sorted(maps.Keys(s.saved.get().Own))
	if slices.ContainsFunc(holders, s.config.IsSetAside) {
		holders = nil // a start does not rely on them
	}
	return &custodyv1.PeerState{
		Unreachable:   slices.DeleteFunc(s.comparedNodes(members), func(node string) bool { return !s.isUnreachable(node) }),
		Needed:        uint32(s.answersNeeded(members)),
		TicketHolders: holders,
		BoundTo:       s.holders(),
	}
}

// OwnNote gives the last head that this node signed; nil before there is one.
func (s *Cosigner) OwnNote() []byte { return encoded(s.notes.ownNote()) }
