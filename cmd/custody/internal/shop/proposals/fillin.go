package proposals

import (
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/proposal"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// An origin that only fills a gap is adopted as what it is: the seller's declaration. A restatement would turn it into
// the buyer's own word, and would mark the goods as restated.

// filing is a declaration that an adoption files, or else the standing one that it withdraws.
type filing struct {
	body      *custodyv1.Attest
	change    proposal.Change // that body gives
	piece     ledger.ItemID   // the outermost item
	withdrawn book.FiledAnswer
}

// filingFor returns the declaration that gives goods in stock what they lack of a proposal, or nil if only a fix can.
func (s *Service) filingFor(r unrecorded.Reached) *custodyv1.Attest {
	piece := r.Outermost()
	if !r.FillsGap || !s.core.Owns(piece.View) {
		return nil
	}
	body := r.Lacking.Declaration(r.Change.Item)
	if body != nil && piece.ID != r.Change.Item {
		body.Item, body.Part = piece.ID[:], body.Item
	}
	return body
}

// adoptedFiling returns the standing declaration by which the business has adopted what a change takes back.
func adoptedFiling(c proposal.Change, standing map[string]book.FiledAnswer) (_ book.FiledAnswer, found bool) {
	adopted := proposal.Change{Line: c.Line, Material: c.Material, Now: c.Was}.Declaration(c.Item)
	if !c.Reverts || adopted == nil {
		return book.FiledAnswer{}, false
	}
	f, stands := standing[string(adopted.DocumentSha256)]
	return f, stands
}

// planAdoption plans the filings and fixes of a proposal. A piece that is restated anyway gets its sources by that fix.
func (s *Service) planAdoption(ctx context.Context, p *Proposal) (*planning.Batch, error) {
	toFix := slices.Clone(p.toFix)
	isRestated := map[ledger.ItemID]bool{}
	for _, c := range toFix {
		_, piece, err := s.core.Unrecorded.LastRecord(c.Item)
		if err != nil {
			return nil, err
		}
		if piece != nil {
			isRestated[piece.ID] = true
		}
	}
	var plans []*planning.Plan
	for _, f := range p.filings {
		switch {
		case f.body == nil:
			plans = append(plans, s.planWithdrawal(f.withdrawn))
		case isRestated[f.piece]:
			toFix = append(toFix, f.change)
		default:
			plan, err := s.planDeclaration(f.piece, f.body, p.Partner)
			if err != nil {
				return nil, err
			}
			plans = append(plans, plan)
		}
	}

	what := "what " + p.Partner + " now says of " + p.Goods + ", as your supplier's statement: " + p.changesText
	if len(toFix) == 0 {
		b := planning.OfNotes("Record "+what+"?", "Recorded "+what+".")
		b.Plans = plans
		b.Warnings = append(b.Warnings, planning.ForGood)
		return b, nil
	}
	fixes := map[ledger.ItemID]typedgoods.Values{}
	added := map[ledger.ItemID]int{}
	for _, c := range toFix {
		if c.Adds() { // each has the number after the last line
			c.Line += added[c.Item]
			added[c.Item]++
		}
		addFix(fixes, c)
	}
	b, _, err := s.registry.PlanFixes(ctx, fixes, len(plans) > 0)
	if err != nil {
		return nil, err
	}
	if len(plans) > 0 {
		b.Plans = append(b.Plans, plans...)
		b.Action.Question += " The other origins are recorded as your supplier's statement."
	}
	return b, nil
}
