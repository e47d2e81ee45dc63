package bench

import (
	"math/rand/v2"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// sampleMax bounds how many events the loads that read choose from.
const sampleMax = 200_000

// sample keeps events with one signature each, without a pointer for any of them: the
// garbage collector would otherwise visit half a million while something is measured.
type sample struct {
	bytes []byte // event, signature, event, signature...
	ends  []int
}

// add keeps an event unless there are enough.
func (s *sample) add(event ledger.SignedEvent) {
	if len(s.ends) == sampleMax {
		return
	}
	s.bytes = append(append(s.bytes, event.Event...), event.Signatures[0]...)
	s.ends = append(s.ends, len(s.bytes))
}

// any gives one of the events.
func (s *sample) any() ledger.SignedEvent { return s.among(sampleMax) }

// among gives one of the first so many events.
func (s *sample) among(first int) ledger.SignedEvent {
	at, begin := rand.IntN(min(first, len(s.ends))), 0
	if at > 0 {
		begin = s.ends[at-1]
	}
	end := s.ends[at]
	signature := end - sign.SignatureSize
	return ledger.SignedEvent{Event: s.bytes[begin:signature:signature], Signatures: [][]byte{s.bytes[signature:end:end]}}
}
