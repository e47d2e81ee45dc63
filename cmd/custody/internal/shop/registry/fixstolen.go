package registry

import (
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TheftReported is the code of the warning that a fix or its undo gives an item a number of stolen goods, or takes such
// a number away. It has the value "number".
const TheftReported fault.Code = "theft-reported"

// warnOfStolenNumbers names each number of stolen goods that an item gains or loses by getting the wanted numbers.
// A typing error must be reversible, so a lost number only leaves a warning in the book. Wanted numbers that may be
// sealed are not looked up, because that would tell them to the node.
func (s *Service) warnOfStolenNumbers(ctx context.Context, r *record, wanted []*custodyv1.OutsideId, mayBeSealed bool) error {
	present := r.Goods.Raw().Goods.GetOutsideIds()
	if !mayBeSealed {
		if err := s.warnOfGainedNumbers(ctx, r, present, wanted); err != nil {
			return err
		}
	}

	var lost []string
	for _, number := range r.Goods.Raw().View.StolenNumbers {
		if hasNumber(present, number) && !hasNumber(wanted, number) {
			lost = append(lost, records.NumberText(number))
			r.warnOfTheft(number, "This takes the number off the record of "+r.Goods.Label+", and your book keeps a warning.")
		}
	}
	if lost == nil {
		return nil
	}
	known, err := book.FormerStolenNumbers.Get(s.book, r.Item)
	if err != nil {
		return err
	}
	all := slices.Compact(slices.Sorted(slices.Values(append(known, lost...))))
	r.Change().Notes = append(r.Change().Notes, book.FormerStolenNumbers.Note(r.Item, all))
	return nil
}

// warnOfGainedNumbers asks a node about each wanted number that the item does not have yet.
func (s *Service) warnOfGainedNumbers(ctx context.Context, r *record, present, wanted []*custodyv1.OutsideId) error {
	if s.core.IsDiscreet() { // the question would tell the node a number that will not be signed
		return nil
	}
	for i, number := range wanted {
		if hasNumber(present, number) || hasNumber(wanted[:i], number) {
			continue
		}
		claim, err := s.core.Client.FindClaim(ctx, number, client.Linearizable)
		switch {
		case errors.Is(err, client.ErrRefused): // a node may accept events and still refuse lookups
		case err != nil:
			return err
		case claim.Stolen:
			r.warnOfTheft(number, "With this number, "+r.Goods.Label+" gets a stop. Compare the number with the goods.")
		}
	}
	return nil
}

// warnOfTheft adds a warning, which the result of the fix repeats for those who were not asked.
func (r *record) warnOfTheft(number *custodyv1.OutsideId, consequence string) {
	text := words.OneLine(records.NumberText(number))
	theft := "Goods with the number " + text + " are reported stolen."
	r.thefts = append(r.thefts, theft)
	r.Warn(business.Warning{
		Code: TheftReported, Routine: true, Message: theft + " " + consequence, Values: map[string]string{"number": text},
	})
}

// hasNumber reports whether a list has a number, as a report or as an inscription.
func hasNumber(list []*custodyv1.OutsideId, number *custodyv1.OutsideId) bool {
	return slices.ContainsFunc(list, func(id *custodyv1.OutsideId) bool { return records.NumberText(id) == records.NumberText(number) })
}
