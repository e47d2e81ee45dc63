package api

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/undo"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// ItemValues is what a correction can change of an item.
type ItemValues struct {
	Values map[string]string `json:"values" doc:"By name. A part of a piece has its number first, as in 2.nature. An empty value is unknown."`
}

func getValues(c *call, in *itemPath) (ItemValues, error) {
	item, err := c.item(in.ID)
	if err != nil {
		return ItemValues{}, err
	}
	values, err := c.shop.Proposals.Values(c.ctx, stock.Target{Item: item})
	return ItemValues{values}, err
}

// CorrectionRequest says what an item really is.
type CorrectionRequest struct {
	Envelope
	Item   string            `json:"item" maxLength:"200" doc:"An id or stock number."`
	Values map[string]string `json:"values" minProperties:"1" maxProperties:"1000" doc:"The right values, named as in /items/{id}/values. The next number adds a part, and an empty material drops one."`
	Lot    bool              `json:"lot,omitempty" doc:"Also fix the other unsold items of the same lot."`
	Sold   bool              `json:"sold,omitempty" doc:"Also fix the items of the same lot that were sold. Members get a proposal."`

	Surplus       string `json:"surplus,omitempty" enum:"own,record" doc:"For a fix with the warning goods-added. With own, the item keeps its amount, and the surplus becomes a new item, the last of items. With record, or without this field, the item is restated, and every reader is told so."`
	SurplusOrigin string `json:"surplus_origin,omitempty" maxLength:"200" doc:"The origin of that new item, written like the value origin. Without it, the origin is unknown."`
	WrongInput    string `json:"wrong_input,omitempty" maxLength:"200" doc:"For the karat of a melt: the stock number or the origin of the input that was wrong. With all, or without this field, every origin changes in proportion."`
}

func correct(c *call, in CorrectionRequest) (Result, error) {
	return c.performOn(request.Of(registry.Fix{
		Values: in.Values, Lot: in.Lot, Sold: in.Sold,
		Surplus: registry.SurplusWay(in.Surplus), SurplusOrigin: in.SurplusOrigin, WrongInput: in.WrongInput,
	}), in.Item)
}

// UndoRequest takes back the last correction of an item, and of the items that were corrected with it.
type UndoRequest struct {
	Envelope
	Item string `json:"item" maxLength:"200" doc:"An id or stock number."`
}

// UndoResult says which records were restored.
type UndoResult struct {
	Outcome
	Items   []string `json:"items" doc:"The ids of the items that have their earlier record again."`
	Changed []string `json:"changed,omitempty" doc:"Other items of the correction, which have moved or changed since, and keep it."`
}

func undoCorrection(c *call, in UndoRequest) (UndoResult, error) {
	result := UndoResult{Items: []string{}}
	item, err := c.item(in.Item)
	if err != nil {
		return result, err
	}
	last, err := c.shop.Undo.LastFix(item)
	if err != nil {
		return result, err
	}
	reversal, err := c.shop.Undo.Plan(c.ctx, last.ID)
	if err != nil {
		return result, err
	}
	for _, line := range reversal.Lines {
		if line.Item == item && line.Outcome == undo.Stays {
			return result, fault.New(line.Code, "item", "%s", line.Text)
		}
	}
	if !slices.ContainsFunc(reversal.Lines, func(line *undo.Line) bool { return line.Outcome == undo.ToUndo }) {
		return result, fault.New(undo.NothingToUndo, "item",
			"the last correction of this item is undone already; to take back an earlier one, post the right values as a correction")
	}
	if err := c.shop.Undo.Commit(c.ctx, reversal, false); err != nil {
		return result, err
	}
	for _, line := range reversal.Lines {
		if line.Outcome == undo.Stays {
			result.Changed = append(result.Changed, line.Item.String())
		} else {
			result.Items = append(result.Items, line.Item.String())
		}
		if line.Outcome != undo.Stays && line.StolenNumbers != nil {
			theft := business.Warning{Code: registry.TheftReported, Routine: true, Message: line.Caveat}
			result.Warnings = append(result.Warnings, c.warnings([]business.Warning{theft})...)
		}
	}
	return result, nil
}
