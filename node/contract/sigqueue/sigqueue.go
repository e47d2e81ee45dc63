// Package sigqueue verifies the signatures of concurrent callers in one batch, in which each
// costs less than half. It has no goroutine and no timer: the first caller lets the goroutines
// run that are ready, and then verifies for all who came. A lone caller waits for nobody.
package sigqueue

import (
	"runtime"
	"sync"

	"github.com/custodyledger/custodyledger/ledger/sign"
)

const (
	// batchMin is from how many signatures on a batch costs less than one by one.
	batchMin = 4
	// groupMax is from how many on a group takes no further caller: a larger batch saves
	// little more, and leaves other cores idle.
	groupMax = 64
)

// Claim says that a key has signed a message.
type Claim struct {
	Key       sign.PublicKey
	Message   []byte
	Signature sign.Signature
}

// Queue is safe for concurrent use.
type Queue struct {
	verifier *sign.Verifier

	mu   sync.Mutex
	open *group // nil if nobody waits
}

// group is verified by the caller who began it, who then closes done.
type group struct {
	claims   []Claim
	verdicts []error
	done     chan struct{}
}

// New gives a queue that uses the prepared keys of a verifier.
func New(verifier *sign.Verifier) *Queue { return &Queue{verifier: verifier} }

// Verify gives for each claim what [sign.Verify] says of it, whatever other callers bring.
func (q *Queue) Verify(claims ...Claim) []error {
	g, at, first := q.join(claims)
	if first {
		runtime.Gosched()
		q.seal(g)
		g.verdicts = q.verify(g.claims)
		close(g.done)
	}
	<-g.done
	end := at + len(claims)
	return g.verdicts[at:end:end]
}

// join adds claims to the open group, and tells where they stand in it and whether they began it.
func (q *Queue) join(claims []Claim) (g *group, at int, first bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if first = q.open == nil || len(q.open.claims) >= groupMax; first {
		q.open = &group{done: make(chan struct{})}
	}
	g, at = q.open, len(q.open.claims)
	g.claims = append(g.claims, claims...)
	return g, at, first
}

// seal keeps further callers out of a group.
func (q *Queue) seal(g *group) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.open == g {
		q.open = nil
	}
}

func (q *Queue) verify(claims []Claim) []error {
	verdicts := make([]error, len(claims))
	if len(claims) < batchMin {
		for i, c := range claims {
			verdicts[i] = q.verifier.Verify(c.Key, c.Message, c.Signature)
		}
		return verdicts
	}
	batch := q.verifier.NewBatch()
	defer batch.Release()
	for _, c := range claims {
		batch.Add(c.Key, c.Message, c.Signature)
	}
	_, failures := batch.Verify() // none if all hold
	copy(verdicts, failures)
	return verdicts
}
