package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// witnessPauses are the waits before a request is repeated because its checkpoint lacks a witness.
var witnessPauses = []time.Duration{50 * time.Millisecond, 200 * time.Millisecond, 400 * time.Millisecond, 800 * time.Millisecond}

// membersAtTimeout bounds the search for a node that proves the members at a given size.
const membersAtTimeout = 10 * time.Second

// Issuance is the making of files for a reader who may demand a witness. Such a reader accepts a summary only beside
// the proof of members of the same size, with the witness's signature. An Issuance is safe for concurrent use.
//
//	ctx, issuance, err := c.BeginIssuance(ctx)
//	file, report, err := c.SummaryFile(ctx, items...)
//	if missing := issuance.MissingWitnesses(); len(missing) > 0 { /* tell the user */ }
type Issuance struct {
	client *Client
	// earlier is no newer than anything that is fetched later. It serves if no node proves the members at a given size.
	earlier  verifiedBundle
	expected contract.WitnessDemand

	mu             sync.Mutex
	notes          map[uint64]*checkpoint.Note // of the answers so far, by size
	hasGivenUp     bool                        // on waiting for the witnesses
	hasProofFailed bool                        // no node has proved the members at a given size
	missing        []string
}

type issuanceKey struct{ client *Client }

// BeginIssuance returns a context under which the client repeats a request for summaries, a bundle or an endorsement
// for a moment, while the answer lacks the signature of an expected witness. It expects [Config.Witnesses] or, without
// any, the witnesses that a node says it uses. If ctx is that of an Issuance already, that Issuance goes on.
func (c *Client) BeginIssuance(ctx context.Context) (context.Context, *Issuance, error) {
	if begun := c.issuanceOf(ctx); begun != nil {
		return ctx, begun, nil
	}
	file, report, err := c.PolicyBundle(ctx)
	if err != nil {
		return ctx, nil, err
	}
	i := &Issuance{client: c, earlier: verifiedBundle{file, report}, expected: c.witnesses.demand, notes: map[uint64]*checkpoint.Note{}}
	if len(i.expected.Keys) == 0 {
		status, err := c.Status(ctx)
		if err != nil {
			return ctx, nil, err
		}
		for _, witness := range status.Witnesses {
			if key, err := checkpoint.ParseKey(witness.Vkey); err == nil {
				i.expected.Keys = append(i.expected.Keys, key)
			}
		}
	}
	return context.WithValue(ctx, issuanceKey{c}, i), i, nil
}

func (c *Client) issuanceOf(ctx context.Context) *Issuance {
	i, _ := ctx.Value(issuanceKey{c}).(*Issuance)
	return i
}

// MissingWitnesses names the expected witnesses under whose policy some file of the Issuance does not pass.
func (i *Issuance) MissingWitnesses() []string {
	i.mu.Lock()
	defer i.mu.Unlock()
	return slices.Compact(slices.Sorted(slices.Values(i.missing)))
}

// EncodeFile returns the file of one or more summaries that were fetched under the Issuance's context, and its contents.
// The file can pass a witness's policy only if the summaries have one size, as those of one request do.
func (i *Issuance) EncodeFile(ctx context.Context, list []*signed.Summary) ([]byte, *signed.Report, error) {
	if len(list) == 0 {
		return nil, nil, errors.New("a file of summaries needs at least one summary")
	}
	list = slices.SortedFunc(slices.Values(list), func(a, b *signed.Summary) int { return slices.Compare(a.Item[:], b.Item[:]) })
	bySize := func(a, b *signed.Summary) int { return cmp.Compare(a.Size, b.Size) }
	oldest, newest := slices.MinFunc(list, bySize), slices.MaxFunc(list, bySize)
	members, err := i.membersFor(ctx, oldest.Size, newest.Size)
	if err != nil {
		return nil, nil, err
	}
	if err := members.report.CheckQuorum(signed.PayloadType, newest.Payload, newest.Signatures); err != nil {
		return nil, nil, fmt.Errorf("the nodes' keys changed meanwhile; try again: %w", err)
	}
	file, err := signed.EncodeFile(members.file, list)
	if err != nil {
		return nil, nil, err
	}
	return file, &signed.Report{Members: members.report, Summaries: list}, nil
}

// membersFor returns the proof of members for a file whose statements have the sizes from oldest to newest. It notes
// the witnesses that the file lacks.
func (i *Issuance) membersFor(ctx context.Context, oldest, newest uint64) (verifiedBundle, error) {
	i.mu.Lock()
	note, hasFailed := i.notes[oldest], i.hasProofFailed
	i.mu.Unlock()
	members := i.earlier
	earlierWillDo := members.report.Checkpoint.Size == oldest && i.isWitnessed(members.report.Note)
	if note != nil && !earlierWillDo && !hasFailed {
		switch own, err := i.client.membersAt(ctx, note); {
		case err == nil:
			members = own
		case isTampered(err) || ctx.Err() != nil:
			return verifiedBundle{}, err
		default: // no node answered in time, so the earlier proof serves
			i.mu.Lock()
			i.hasProofFailed = true
			i.mu.Unlock()
		}
	}
	covering := members.report.Note
	if covering.Size != newest {
		covering = &checkpoint.Note{} // no signature covers the file
	}
	i.noteMissing(covering)
	return members, nil
}

func (i *Issuance) isWitnessed(note *checkpoint.Note) bool {
	_, isMet := i.expected.Judge(note)
	return isMet
}

// noteMissing records the witnesses that the checkpoint of a finished file lacks.
func (i *Issuance) noteMissing(note *checkpoint.Note) {
	missing, isMet := i.expected.Judge(note)
	if isMet {
		return
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	for _, key := range missing {
		i.missing = append(i.missing, key.Name)
	}
}

// untilWitnessed calls fetch, which returns an answer and its verified checkpoint, if the answer has one. Under an
// Issuance, it calls fetch again while that checkpoint lacks a witness. The Issuance waits in vain only once.
func untilWitnessed[T any](ctx context.Context, i *Issuance, fetch func() (T, *checkpoint.Note, error)) (T, error) {
	answer, note, err := fetch()
	if err != nil || note == nil || i == nil {
		return answer, err
	}
	for _, pause := range witnessPauses {
		i.mu.Lock()
		hasGivenUp := i.hasGivenUp
		i.mu.Unlock()
		if hasGivenUp || i.isWitnessed(note) {
			break
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done(): // the next fetch fails at once
		}
		later, laterNote, err := fetch()
		if isTampered(err) {
			return later, err
		}
		if err != nil || laterNote == nil {
			break // an answer without the witness is better than none
		}
		answer, note = later, laterNote
	}
	isWitnessed := i.isWitnessed(note)
	i.mu.Lock()
	defer i.mu.Unlock()
	i.hasGivenUp = i.hasGivenUp || !isWitnessed
	if isWitnessed || i.notes[note.Size] == nil {
		i.notes[note.Size] = note
	}
	return answer, nil
}

// membersAt fetches and verifies the proof of members under a verified checkpoint.
func (c *Client) membersAt(ctx context.Context, note *checkpoint.Note) (members verifiedBundle, err error) {
	ctx, cancel := context.WithTimeout(ctx, membersAtTimeout)
	defer cancel()
	request := &custodyv1.GetPolicyProofRequest{Note: note.Encode()}
	_, err = c.with(ctx, reading, func(ctx context.Context, n *node) error {
		stream, err := n.audit.GetPolicyProof(ctx, request)
		if err != nil {
			return err
		}
		if members.file, err = wholeBundle(n, stream.Recv); err != nil {
			return err
		}
		if _, members.report, err = c.verifyBundle(ctx, n, members.file); err != nil {
			return err
		}
		if members.report.Checkpoint != note.Checkpoint || len(members.report.Items) > 0 {
			return n.tampered("a proof of members other than that of %d entries", note.Size)
		}
		return nil
	})
	return members, err
}
