package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// describeAsOfNow replaces the description in a final view, which is that of the event that made the item, if the
// item's signed summary shows that the record was changed since.
func (c *Client) describeAsOfNow(ctx context.Context, stated *Stated) error {
	item := stated.Statement.Item
	found, err := c.Summaries(ctx, item)
	if err != nil && !errors.Is(err, ErrRefused) {
		return err
	}
	s := found[item]
	switch {
	case s == nil || s.Portion:
		stated.MayBeRestated = true
	case s.CutOff < stated.Statement.LastIndex:
		return fmt.Errorf("item %s: %w", item, ErrOldCutOff)
	case isChanged(s.Body):
		contract.AmendedBy(stated.Item, &custodyv1.Amend{Goods: recordOf(s.Body)})
	}
	return nil
}

// isChanged reports whether the goods, or what they were made of, were amended, corrected or downgraded.
func isChanged(s *summary.Summary) bool {
	return len(s.Corrections) > 0 || slices.ContainsFunc(s.Concerns, func(c summary.Concern) bool {
		return c.Code == summary.Amended || c.Code == summary.Downgraded || c.Code == summary.OriginCorrected
	})
}

// MatterOf returns what the goods of a summary consist of, as they are recorded. It lacks the items that are set in them.
func MatterOf(s *summary.Summary) *custodyv1.MatterView {
	if s.Matter.Form != custodyv1.Form_FORM_PIECE {
		return contract.MatterView(recordedMatter(s.Parts[0]))
	}
	matter, lines := s.Matter, billOf(s)
	for _, line := range lines {
		matter.Bill = append(matter.Bill, recordedMatter(line))
	}
	view := contract.MatterView(matter)
	for i, line := range lines {
		view.Bill[i].Description = cmp.Or(line.Description, view.Bill[i].Description)
	}
	return view
}

// recordOf describes the goods of a summary as a registration would.
func recordOf(s *summary.Summary) *custodyv1.ItemRegister {
	m, description := MatterOf(s), s.Description
	if m.Form != custodyv1.Form_FORM_PIECE {
		description = s.Parts[0].Description
	}
	goods := &custodyv1.ItemRegister{
		Material: m.Material, Form: m.Form, Nature: m.Nature, Stage: m.Stage, Count: m.Count, CountBasis: m.CountBasis,
		EqualPieces: m.EqualPieces, Composition: m.Composition, Treatments: m.Treatments, Origin: m.Origin, Model: m.Model,
		Bill: m.Bill, BillIncomplete: m.BillIncomplete, Description: description, HsCode: s.HSCode,
	}
	if m.Micrograms != 0 {
		goods.Mass = &custodyv1.Mass{Micrograms: m.Micrograms, Basis: m.Basis}
	}
	for _, id := range s.Numbers {
		goods.OutsideIds = append(goods.OutsideIds, &custodyv1.OutsideId{Kind: id.Kind, Issuer: id.Issuer, Number: id.Number})
	}
	return goods
}

// billOf returns the lines of a piece's own bill. They are its first parts, and those of set pieces count from 1 again.
func billOf(s *summary.Summary) []summary.Part {
	for i, part := range s.Parts {
		if part.Line != i+1 || part.Unlisted {
			return s.Parts[:i]
		}
	}
	return s.Parts
}

// recordedMatter returns a part with its origin as it is recorded, without what documents have reported.
func recordedMatter(part summary.Part) rules.Matter {
	matter := part.Matter
	matter.Origin = part.Components()
	return matter
}
