package registry

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// metalsOf returns the metals of known fineness by line; 0 stands for loose goods.
func metalsOf(g *custodyv1.ItemRegister) map[int]rules.Matter {
	metals := map[int]rules.Matter{}
	for n, line := range append([]*custodyv1.BillLine{typedgoods.AsLine(g)}, g.Bill...) {
		if m := telling.MatterOf(line); unrecorded.Fineness(m) > 0 && typedgoods.IsPrecious(provenance.MainMetal(m)) {
			metals[n] = m
		}
	}
	return metals
}

func materialName(line int) string {
	if line == 0 {
		return "material"
	}
	return typedgoods.LinePrefix(line) + "material"
}

// told returns the goods with those of the book's corrections that a fix can change. Their lines are the record's.
func (r *record) told() *custodyv1.ItemRegister {
	if r.revises {
		return r.corrected(slices.DeleteFunc(r.ownFigures(), isAbsent))
	}
	others := func(f book.Figure) bool { return f.Field != summary.FieldFineness }
	return unrecorded.WithFigures(r.goods, r.Item, slices.DeleteFunc(slices.Clone(r.Goods.Figures), others))
}

// isFrozen reports whether neither an amendment nor a new record can change the goods, now or once they are on the shelf.
func (s *Service) isFrozen(ctx context.Context, r *record) bool {
	v := r.Goods.Raw().View
	if !s.core.Owns(v) || len(v.Within) > 0 {
		return true
	}
	return !s.canVoid(r.Record()) && (!v.Amendable || fault.CodeOf(s.core.NeedRules(ctx, ledger.RulesVersion4, "")) == account.OldRules)
}

// keepKarats has the book keep a lower fineness that no event can record, or the return to the recorded one.
// It returns the other values.
func (s *Service) keepKarats(ctx context.Context, r *record, values typedgoods.Values) (typedgoods.Values, error) {
	numbers, err := s.book.LineNumbers()
	if err != nil {
		return nil, err
	}
	values = maps.Clone(values)
	recorded, told := metalsOf(r.goods), metalsOf(r.told())
	var changes summary.Changes
	for _, n := range slices.Sorted(maps.Keys(recorded)) {
		name := materialName(n)
		if values[name] == "" {
			continue
		}
		wanted, err := r.edit(r.goods, typedgoods.Values{name: values[name]})
		if err != nil {
			return nil, err
		}
		of, right := summary.MaterialOf(recorded[n]), metalsOf(wanted)[n]
		was, said, now := unrecorded.Fineness(recorded[n]), unrecorded.Fineness(told[n]), unrecorded.Fineness(right)
		isOpen := slices.ContainsFunc(r.Goods.Figures, func(f book.Figure) bool { return f.Item == r.Item && int(f.Line) == n && f.Now == "" })
		if summary.MaterialOf(right) != of || now == 0 || now > was || now < was && !s.isFrozen(ctx, r) || now == was && said == was && !isOpen {
			continue
		}
		if delete(values, name); now == said && !isOpen {
			continue
		}
		c := book.Correction{Size: s.core.Synced()}
		c.Change = summary.Change{Of: of, Field: summary.FieldFineness, Was: fmt.Sprint(was), Now: fmt.Sprint(now)}
		if n > 0 {
			c.Line = numbers.Removed(r.Item).Stable(uint32(n))
		}
		r.kept = append(r.kept, c.Note(r.Item))
		c.Was = fmt.Sprint(said)
		changes = append(changes, c.Change)
		if now < was && len(r.keptWarnings) == 0 {
			clause := "its record cannot be changed, " +
				"so your book keeps the correction. Your papers give the correction as your own statement." + s.core.Reader().Choose(" Earlier links and QR codes still show the record.", "")
			r.keptWarnings = []business.Warning{business.Warning{Code: KeptInBook, Routine: true}.About(r.Goods.Label, clause)}
		}
	}
	r.change = strings.Join(r.inTradeWords(changes), "; ")
	return values, nil
}

// lowersFineness reports whether changes do that, and nothing else.
func lowersFineness(changes summary.Changes) bool {
	return len(changes) > 0 && !slices.ContainsFunc(changes, func(c summary.Change) bool {
		return c.Field != summary.FieldAlloy && (c.Field != summary.FieldFineness || c.Upgrade || c.Was == "" || c.Now == "")
	})
}
