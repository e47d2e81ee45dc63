package workshop

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// RunPiecesMax is the size of the largest run.
	RunPiecesMax = 5_000
	// batchPiecesMax bounds the outputs of a split, which is in the proof of each of its pieces. A larger run splits
	// each lot into batches, and those into portions.
	batchPiecesMax   = 32
	runPhotoBytesMax = 64 << 20 // of all copies
)

// Run makes equal pieces from the same lots.
type Run struct {
	Count uint32
	// Supplies are those of one piece. A pick without an amount is one of a counted lot.
	Supplies
	Country string
	// Label is that of each piece. Its stock number is the first: R-001 is followed by R-002, and R stands for R-1.
	Label business.Label
}

// PlanRun plans a production run. Result.Made returns the pieces. A single piece needs no stock number, takes all of a
// pick without an amount, and has its weights as they are given.
func (s *Service) PlanRun(ctx context.Context, r Run) (*planning.Plan, error) {
	numbers, err := s.runNumbers(r)
	if err != nil {
		return nil, err
	}
	j, lots, err := s.startOnPicks(ctx, r.Picks)
	if err != nil {
		return nil, err
	}
	additions, err := j.parseAdditions(ctx, r.Add)
	if err != nil {
		return nil, err
	}
	for _, line := range additions {
		if line.Mass.GetBasis() == weighed && r.Count > 1 {
			line.Mass.Basis = calculated
		}
	}
	portions := make([][]*goods, len(lots))
	var recipe []string
	for i, lot := range lots {
		if portions[i], err = j.portions(lot, r.Picks[i].Take, r.Count); err != nil {
			return nil, err
		}
		name := lot.line.Title()
		if one := portions[i][0]; one != lot {
			name = describePart(one.line.Raw().View.Output) + " out of " + lot.name()
		}
		recipe = append(recipe, name)
	}
	country := j.plan.Country("country", r.Country)
	pieces := make([]*goods, r.Count)
	for n := range pieces {
		out := &custodyv1.Output{Form: finished, Mass: typedgoods.BillMass(additions)}
		body := &custodyv1.Transform{
			Process: custodyv1.Process_PROCESS_ASSEMBLE, Country: country, Additions: additions, Outputs: []*custodyv1.Output{out},
		}
		for _, ofLot := range portions {
			body.Inputs = append(body.Inputs, ofLot[n].ref)
			if out.Mass != nil && ofLot[n].Micrograms != 0 {
				out.Mass.Micrograms += ofLot[n].Micrograms
			} else {
				out.Mass = nil
			}
		}
		step := j.record(body)
		r.Label.Stock = numbers[n]
		*step.Change() = planning.Change{OfOutput: true, Label: r.Label}
		pieces[n] = &goods{ref: step.Output(0)}
	}
	parts := telling.List(append(recipe, r.Add...), "and")
	if r.Count == 1 {
		return j.finish(ctx, "Make", "Made", "one piece of "+parts, pieces...)
	}
	j.plan.AllowGroups()
	j.notes = append(j.notes, "The weights of each piece are recorded as calculated.")
	what := fmt.Sprintf("%s, %s to %s, each of %s", telling.Count(len(pieces), "piece"), numbers[0], numbers[r.Count-1], parts)
	return j.finish(ctx, "Make", "Made", what, pieces...)
}

var serialEnd = lazyregexp.New(`\d{1,15}$`)

// runNumbers checks a run's size and label, and returns its stock numbers.
func (s *Service) runNumbers(r Run) (numbers []string, err error) {
	first := r.Label.Stock
	switch {
	case r.Count == 0 || r.Count > RunPiecesMax:
		return nil, fault.New(fault.Invalid, "count", "expected 1 to %d pieces", RunPiecesMax)
	case r.Count == 1:
		return []string{first}, s.core.CheckLabel(ledger.ItemID{}, r.Label)
	case first == "":
		return nil, fault.New(fault.Missing, "stock", "give the stock number of the first piece, such as R-001")
	case len(r.Label.Picture) > runPhotoBytesMax/int(r.Count):
		return nil, fault.New(fault.Invalid, "photo", "each piece gets a copy: expected at most %d KB", runPhotoBytesMax>>10/r.Count)
	case !serialEnd.MatchString(first):
		first = strings.TrimSuffix(first, "-") + "-1"
	}
	digits := serialEnd.FindString(first)
	start, _ := strconv.ParseUint(digits, 10, 64) // 15 digits fit
	for n := range uint64(r.Count) {
		number := fmt.Sprintf("%s%0*d", strings.TrimSuffix(first, digits), len(digits), start+n)
		if err := s.core.CheckLabel(ledger.ItemID{}, business.Label{Stock: number}); err != nil {
			return nil, err
		}
		numbers = append(numbers, number)
	}
	return numbers, s.core.CheckLabel(ledger.ItemID{}, business.Label{Picture: r.Label.Picture})
}

// portions takes the share of each of so many pieces out of a lot.
func (j *job) portions(lot *goods, take *custodyv1.Portion, pieces uint32) (all []*goods, err error) {
	if pieces == 1 {
		one, err := j.take(lot, take, weighed)
		return []*goods{one}, err
	}
	each, err := portionOf(lot, take, pieces)
	if err != nil {
		return nil, err
	}
	ones := func(n uint32) []uint32 { return slices.Repeat([]uint32{1}, int(n)) }
	if pieces <= batchPiecesMax {
		return j.deal(lot, each, ones(pieces))
	}
	var sizes []uint32
	for done := uint32(0); done < pieces; done += batchPiecesMax {
		sizes = append(sizes, min(batchPiecesMax, pieces-done))
	}
	batches, err := j.deal(lot, each, sizes)
	for i := 0; i < len(batches) && err == nil; i++ {
		var some []*goods
		some, err = j.deal(batches[i], each, ones(sizes[i]))
		all = append(all, some...)
	}
	return all, err
}

// portionOf completes the share of one piece, and checks that the lot has enough for all.
func portionOf(lot *goods, take *custodyv1.Portion, pieces uint32) (*custodyv1.Portion, error) {
	invalid := func(problem string, args ...any) (*custodyv1.Portion, error) {
		return nil, fault.New(fault.Invalid, "take", "%s %s", lot.line.Title(), fmt.Sprintf(problem, args...))
	}
	take = cmp.Or(take, &custodyv1.Portion{Count: 1})
	n := uint64(pieces)
	if lot.Count > 1 && uint64(take.Count)*n > uint64(lot.Count) {
		return invalid("has %d, and %d pieces need %d", lot.Count, n, uint64(take.Count)*n)
	}
	outputs, err := parted(lot.line, take)
	if err != nil {
		return nil, err
	}
	one := outputs[planning.TakenOutput]
	each := &custodyv1.Portion{Micrograms: one.Mass.GetMicrograms()}
	if lot.Count > 1 {
		each.Count = max(one.Count, 1)
	}
	countLeft := int64(lot.Count) - int64(each.Count)*int64(n)
	switch {
	case each.Micrograms > lot.Micrograms/n || countLeft < 0:
		return invalid("has too little for %d pieces with %s each", n, describePart(one))
	case lot.Count <= 1 || take.Micrograms == 0:
	case wire.IsAlike(lot.MatterView) && each.Micrograms != lot.Micrograms/uint64(lot.Count)*uint64(each.Count),
		(countLeft == 0) != (each.Micrograms*n == lot.Micrograms):
		return invalid("would be left with a weight that does not fit its count; give only how many go into a piece")
	}
	return each, nil
}

// deal splits a lot once, into multiples of a portion and the rest, if there is one. It returns the multiples.
func (j *job) deal(lot *goods, each *custodyv1.Portion, multiples []uint32) ([]*goods, error) {
	mass := lot.Micrograms
	count := max(lot.Count, each.Count)
	alloy := lot.Composition
	var outputs []*custodyv1.Output
	for _, n := range multiples {
		share := each.Micrograms * uint64(n)
		if count -= each.Count * n; count == 0 && each.Count > 0 { // the last stones get what rounding has left
			share = mass
		}
		mass -= share
		o := outputLike(lot.line, share, calculated, each.Count*n)
		o.Composition, alloy = drawMetal(alloy, share)
		outputs = append(outputs, o)
	}
	hasRest := mass > 0 || count > 0
	if hasRest {
		rest := outputLike(lot.line, mass, calculated, count)
		rest.Composition = alloy
		outputs = slices.Insert(outputs, planning.KeptOutput, rest)
	}
	if len(outputs) == 1 {
		return []*goods{lot}, nil
	}
	parts, err := j.divide(lot, outputs, hasRest)
	if err != nil {
		return nil, err
	}
	return parts[len(parts)-len(multiples):], nil
}
