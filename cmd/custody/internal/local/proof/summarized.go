package proof

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

// Basis says what was verified of goods.
type Basis string

// The bases of a summary.
const (
	BySignatures Basis = "signatures" // a quorum of the associations signed it
	ByEntries    Basis = "entries"    // it was computed here, and lacks later news of the goods' lots
)

// Text words a basis for a person.
func (b Basis) Text() string {
	return map[Basis]string{
		BySignatures: "the signatures on its summary",
		ByEntries:    "its entries, without a signed summary; later news of its lot may be missing",
	}[b]
}

// Summarized is an item's verified summary. At least one of Signed and Entries is set.
type Summarized struct {
	Item    ledger.ItemID
	Summary *summary.Summary // the signed one if there is one
	Signed  *signed.Summary
	Entries *provenance.Item
}

// Basis returns what Summary rests on.
func (r *Summarized) Basis() Basis {
	if r.Signed == nil {
		return ByEntries
	}
	return BySignatures
}

// Size returns that of the ledger when the item was summarized.
func (r *Summarized) Size() uint64 {
	if r.Signed == nil {
		return r.Entries.Graph().Size
	}
	return r.Signed.Size
}

// Detailed returns a summary for outputs that cite entries, which must be set. It has their parts, days and causes,
// and the signed summary's concerns and late news.
func (r *Summarized) Detailed() *summary.Summary {
	if r.Signed == nil {
		return r.Summary
	}
	s := summary.Of(r.Entries)
	sameParts := slices.EqualFunc(s.Parts, r.Summary.Parts, func(a, b summary.Part) bool { // unless repaired after a sale
		return a.Line == b.Line && a.Matter.Material == b.Matter.Material && a.Matter.Mass == b.Matter.Mass
	})
	concerns := s.Concerns.Filter(func(c summary.Concern) bool {
		return c.Code == summary.InTransit || c.Code == summary.ClaimedFirst || !sameParts && c.Part > 0
	})
	for _, c := range r.Summary.Concerns {
		if at := slices.IndexFunc(s.Concerns, func(own summary.Concern) bool { return isSameNews(own, c) }); at >= 0 {
			c = s.Concerns[at]
			s.Concerns = slices.Delete(s.Concerns, at, at+1)
		} else if !sameParts {
			c.Part = 0
		}
		concerns = append(concerns, c)
	}
	s.Concerns = summary.List(concerns...)
	s.TakeLateNews(r.Summary)
	if sameParts {
		s.EndsAtSale = false
		for i, part := range r.Summary.Parts {
			s.Parts[i].FoundTreatments = part.FoundTreatments
			s.Parts[i].NatureDisputed = part.NatureDisputed
		}
	}
	return s
}

// Joined is Detailed with the signed summary's owner, whom the entries of a set part do not show.
// Stored declarations are computed again with Detailed, so its result must not change.
func (r *Summarized) Joined() *summary.Summary {
	s := r.Detailed()
	s.Owner = r.Summary.Owner
	return s
}

// isSameNews ignores the values that nodes round or conceal.
func isSameNews(own, disclosed summary.Concern) bool {
	own.At = disclosed.At
	own.Count = disclosed.Count
	disclosed.Detail = cmp.Or(disclosed.Detail, own.Detail)
	if own.Code != summary.LotAmended {
		own.Changes = disclosed.Changes
	}
	a, _ := json.Marshal(own) // a Concern has only strings and numbers
	b, _ := json.Marshal(disclosed)
	return bytes.Equal(a, b)
}

// Screen screens the goods, by their entries too if it has those. The suppliers are from the reader's book.
func (r *Summarized) Screen(with *screen.Screener, asOf uint64, suppliers ...string) screen.Result {
	if r.Entries == nil {
		return with.Summary(r.Item, r.Summary, r.Signed.At, asOf, suppliers...)
	}
	result := with.Summarized(r.Entries, r.Detailed(), asOf)
	if r.Signed != nil {
		result.AdvisedUntil = max(result.AdvisedUntil, r.Signed.At)
	}
	return result
}

// Moves screens each movement in the entries, which must be set. noted has the concerns of the reader's book.
func (r *Summarized) Moves(with *screen.Screener, noted summary.Concerns) []screen.Moved {
	return with.SummarizedMoves(r.Entries, r.Detailed().WithAnswers(noted))
}

// Timeouts of one request for summaries.
const (
	summariesTimeout = 10 * time.Second
	summaryTimeout   = 30 * time.Millisecond // more for each item
)

// SignedSummaries is like client.Summaries, but returns nil on an open ledger while too few nodes sign.
// The caller then reads the entries.
func SignedSummaries(ctx context.Context, c *client.Client, ids ...ledger.ItemID) (map[ledger.ItemID]*signed.Summary, error) {
	limited, cancel := WhileSignersRun(ctx, c, summariesTimeout+time.Duration(len(ids))*summaryTimeout)
	defer cancel()
	found, err := c.Summaries(limited, ids...)
	if err == nil || errors.Is(err, client.ErrTampered) || ctx.Err() != nil {
		return found, err
	}
	if from, modeErr := c.Confidential(ctx); from == 0 {
		return nil, modeErr
	}
	if errors.Is(err, client.ErrRefused) && !errors.Is(err, client.ErrNoSummaries) {
		return nil, err
	}
	return nil, fault.New(NoSummary, "", "too few associations sign summaries just now: %w", err)
}

// SignedSummariesAsOf is client.SummariesAsOf with the timeout of SignedSummaries.
func SignedSummariesAsOf(ctx context.Context, c *client.Client, cutOffs map[ledger.ItemID]uint64) (map[ledger.ItemID]*signed.Summary, error) {
	ctx, cancel := WhileSignersRun(ctx, c, summariesTimeout+time.Duration(len(cutOffs))*summaryTimeout)
	defer cancel()
	return c.SummariesAsOf(ctx, cutOffs)
}

// CheckSigning tells why SignedSummaries gave none of an item. It returns nil if the nodes do sign summaries.
func CheckSigning(ctx context.Context, c *client.Client, item ledger.ItemID) error {
	limited, cancel := WhileSignersRun(ctx, c, summariesTimeout)
	defer cancel()
	if _, err := c.Summaries(limited, item); err != nil {
		return fault.New(NoSummary, "", "too few associations sign summaries just now: %w", err)
	}
	return nil
}

// NotWitnessedText tells whoever has made a file what it means that the file lacks the signatures of these witnesses.
func NotWitnessedText(missing []string) string {
	return "the proof lacks the signature of " + telling.List(missing, "and") + ", so a reader who demands that witness will refuse it; " +
		"make it again later, and tell your association if the signature stays missing"
}

// IsConfidential reports whether a node refused because it would show other businesses' trade.
func IsConfidential(err error) bool {
	return errors.Is(err, &client.Refused{Reason: client.ReasonConfidential})
}

// IsFix reports whether a concern is the note of a restatement under rules version 5.
func IsFix(c summary.Concern) bool { return c.Code == summary.Amended && c.Ground == summary.ByOwner }

// EntriesLackFix reports whether the signed summary has a fix that the entries lack. A seller's entries end at a repair
// of the sold piece, and so they still have the wrong values. Both Signed and Entries must be set.
func (r *Summarized) EntriesLackFix() bool {
	fixes := r.Summary.Concerns.Filter(IsFix)
	return len(fixes) > 0 && len(fixes) > len(summary.Of(r.Entries).Concerns.Filter(IsFix))
}
