package registry

import (
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// tradeInPercentMax is how far a weight may be from the certificate's: rings wear, and set stones are estimated.
const tradeInPercentMax = 5

// compareEarlier says what the earlier record of a trade-in describes, and warns if the goods are different.
func (s *arrivalChecks) compareEarlier(ctx context.Context, p *planning.Plan, goods *custodyv1.ItemRegister, token string) error {
	const signed = "You sign, for good, that these are the goods of that record."
	earlier, err := s.earlierRecord(ctx, wire.ItemID(goods.EarlierItem), token)
	if err != nil {
		return err
	}
	if err := s.warnOfEarlier(ctx, p, wire.ItemID(goods.EarlierItem), earlier); err != nil {
		return err
	}
	if earlier == nil {
		p.Warn(business.Warning{
			Code: EarlierNamed, Field: "earlier", Routine: true,
			Message: "The earlier record was not checked, because no signed summary of it could be read. " +
				"Compare the goods with the certificate yourself. " + signed,
		})
		return nil
	}
	was := outline{Matter: earlier.Matter}
	var names []string
	for _, part := range earlier.Parts {
		names = append(names, words.Join(" ", telling.PartNameOf(part), telling.List(telling.NumbersOf(part.Numbers), "and")))
		was.Incomplete = was.Incomplete || part.Unlisted
		was.parts = append(was.parts, part.Matter)
	}
	what := words.Join("; ", names...)
	if was.Form == custodyv1.Form_FORM_PIECE {
		what = "a piece (" + telling.TagWeight(was.Mass, was.Material) + ") of " + what
	}
	p.Warn(business.Warning{
		Code: EarlierNamed, Field: "earlier", Routine: true, Message: "The certificate's verified record describes " + what + ". " + signed,
	})

	is := outline{Matter: rules.Registered(ledger.ItemID{}, goods)}
	if is.parts = is.Bill; is.Form != custodyv1.Form_FORM_PIECE {
		is.parts = []rules.Matter{is.Matter}
	}
	if differing := differences(was, is); differing != nil {
		p.Warn(business.Warning{
			Code: EarlierDiffers, Field: "earlier",
			Message: "What you entered differs from the certificate in " + telling.List(differing, "and") +
				". It may belong to other goods: check what you entered, or leave the certificate out.",
		})
	}
	return nil
}

// warnOfEarlier adds the concerns of a trade-in's earlier item. Its record may be nil.
func (s *arrivalChecks) warnOfEarlier(ctx context.Context, p *planning.Plan, item ledger.ItemID, record *summary.Summary) error {
	l, err := s.core.Stock.ItemOrNil(item)
	if err != nil {
		return err
	}
	switch {
	case l != nil:
		if err := s.core.Stock.CheckCopy(ctx, l); err != nil {
			return err
		}
	case record != nil:
		l = stock.Sketch("The earlier record", &book.Row{Copy: book.Copy{ID: item, Stone: telling.Goods(record.Matter)}})
	default:
		l = stock.Sketch("The earlier record", &book.Row{Copy: book.Copy{ID: item}})
		l.Concerns = summary.List(summary.Concern{Code: summary.NotChecked, Ground: summary.NoRecord})
	}
	if record != nil && !s.core.IsCustomers(l.Raw().View) { // else CheckCopy has read it
		l.Concerns = record.Concerns.With(l.Concerns...)
	}
	s.core.Planner.WarnOfConcerns(p, l)
	return nil
}

// earlierRecord returns the verified summary that a link shows, or that the business may read. Otherwise it returns nil.
func (s *arrivalChecks) earlierRecord(ctx context.Context, item ledger.ItemID, token string) (*summary.Summary, error) {
	ctx, cancel := context.WithTimeout(ctx, records.NewsTimeout)
	defer cancel()
	if _, err := ledger.ParseShareLink(token); err != nil {
		if own, _ := s.core.Records.FreshSummary(ctx, nil, item); own != nil {
			return own.Summary, nil
		}
		return nil, nil
	}
	_, linked, err := s.core.Client.LinkedSummary(ctx, token)
	if errors.Is(err, client.ErrTampered) {
		return nil, err
	}
	if err != nil {
		return nil, nil
	}
	return linked.Summaries[0].Body, nil
}

// outline is goods with all of their parts.
type outline struct {
	rules.Matter
	parts []rules.Matter
}

// kindTotal sums the parts of one metal or kind of stone. Mass and count are 0 if they are not known.
type kindTotal struct {
	isStone     bool
	mass, count uint64
	alloys      []string           // nil if one is not known
	natures     []custodyv1.Nature // likewise
}

func (o outline) kinds() map[string]kindTotal {
	groups := map[string][]rules.Matter{}
	for _, part := range o.parts {
		if one := part; part.Material != 0 {
			one.Count = 0
			groups[telling.Noun(one)] = append(groups[telling.Noun(one)], part)
		}
	}
	kinds := map[string]kindTotal{}
	for name, parts := range groups {
		k := kindTotal{isStone: telling.IsStone(parts[0].Material)}
		all := func(known func(rules.Matter) bool) bool {
			return !slices.ContainsFunc(parts, func(m rules.Matter) bool { return !known(m) })
		}
		weighed := all(func(m rules.Matter) bool { return m.Mass > 0 })
		counted := all(func(m rules.Matter) bool { return m.Form != custodyv1.Form_FORM_BULK })
		assayed := all(func(m rules.Matter) bool { return m.Metal == 0 || m.Fineness != 0 })
		tested := all(func(m rules.Matter) bool { return m.Nature != 0 })
		for _, m := range parts {
			if weighed {
				k.mass += m.Mass
			}
			if k.isStone && counted {
				k.count += uint64(max(m.Count, 1))
			}
			if k.isStone && tested {
				k.natures = append(k.natures, m.Nature)
			}
			if !k.isStone && assayed {
				k.alloys = append(k.alloys, telling.AlloyName(m))
			}
		}
		kinds[name] = k
	}
	return kinds
}

// differences names the respects in which goods contradict their earlier record. What is unknown contradicts nothing.
func differences(was, is outline) (respects []string) {
	apart := func(a, b uint64) bool { return a > 0 && b > 0 && max(a, b)-min(a, b) > a/100*tradeInPercentMax }
	differs := map[string]bool{"weight": apart(was.Mass, is.Mass)}
	respect := map[bool]string{false: "metal", true: "stones"}
	before, now := was.kinds(), is.kinds()
	for name, k := range before {
		if _, ok := now[name]; !ok && k.isStone && !is.Incomplete { // a form has room for one metal only
			differs["stones"] = true
		}
	}
	for name, k := range now {
		old, ok := before[name]
		if !ok && !was.Incomplete || lacksOne(old.alloys, k.alloys) || k.count > 0 && old.count > 0 && k.count != old.count {
			differs[respect[k.isStone]] = true
		}
		if apart(old.mass, k.mass) {
			differs[map[bool]string{false: "weight", true: "stones"}[k.isStone]] = true
		}
		if lacksOne(old.natures, k.natures) || lacksOne(k.natures, old.natures) {
			differs["whether the stones are natural"] = true
		}
	}
	for _, name := range []string{"metal", "weight", "stones", "whether the stones are natural"} {
		if differs[name] {
			respects = append(respects, name)
		}
	}
	return respects
}

// lacksOne reports whether a known list lacks one of the values.
func lacksOne[T comparable](known, values []T) bool {
	return known != nil && slices.ContainsFunc(values, func(v T) bool { return !slices.Contains(known, v) })
}
