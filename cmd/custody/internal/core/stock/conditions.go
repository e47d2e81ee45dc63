package stock

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/finality"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// conditionItemsNamed is the number of items that the text of a condition names.
const conditionItemsNamed = 8

// Condition is a state that matters, or the news of its end. It stands for all book.Conditions that differ only in
// their goods. The command, the app and the web API all show these.
type Condition struct {
	Code     fault.Code      `json:"code"`
	HasEnded bool            `json:"ended"`
	Items    []ledger.ItemID `json:"items,omitempty"`
	Text     string          `json:"text"`
	// Key changes when the condition ends, begins again or says something else. It does not depend on names.
	Key string `json:"-"`
}

// Warning returns the condition as a routine warning.
func (c Condition) Warning() business.Warning {
	return business.Warning{Code: c.Code, Routine: true, Message: c.Text}
}

// Conditions returns the open conditions, and those that have ended lately. If items are given, it returns only the
// conditions of those items. It asks no node.
func (s *Service) Conditions(items ...ledger.ItemID) ([]Condition, error) {
	shown, err := s.shownConditions()
	if err != nil {
		return nil, err
	}
	wanted := business.SetOf(items)
	var groups []book.Condition
	for _, c := range shown {
		if len(items) > 0 {
			if c.Items = slices.DeleteFunc(c.Items, func(id ledger.ItemID) bool { return !wanted[id] }); len(c.Items) == 0 {
				continue
			}
		}
		if c.Code == business.RecallLifted || c.Code == business.RecallLeft {
			isRecalled, err := s.showsRecall(c.Items[0], c.Detail)
			if err != nil {
				return nil, err
			}
			if isRecalled {
				continue
			}
		}
		at := slices.IndexFunc(groups, func(g book.Condition) bool {
			return g.Code == c.Code && g.Party == c.Party && g.Detail == c.Detail && g.Ended.Equal(c.Ended)
		})
		if at < 0 {
			groups = append(groups, c)
		} else {
			groups[at].Items = append(groups[at].Items, c.Items...)
		}
	}
	var all []Condition
	for _, c := range groups {
		text, err := s.conditionText(c)
		if err != nil {
			return nil, err
		}
		key := business.Digest(c.Code, c.Subject, c.Items, c.Detail, c.Since.UnixMilli(), c.Ended.UnixMilli())
		all = append(all, Condition{Code: c.Code, HasEnded: !c.IsOpen(), Items: c.Items, Text: text, Key: key})
	}
	return all, nil
}

// shownConditions leaves out the conditions that are no news yet or no longer, and those that the shop has dealt with.
func (s *Service) shownConditions() (shown []book.Condition, _ error) {
	all, err := s.Book.Conditions()
	if err != nil {
		return nil, err
	}
	now := s.Now()
	for _, c := range all {
		isPassing := c.Quiet && now.Sub(c.Since).Abs() < finality.Wait
		isOld := !c.IsOpen() && now.Sub(c.Ended) > book.EndShown
		isShownElsewhere := c.Code == business.KeyNotice || c.Code == business.BackupOverdue && c.IsOpen()
		if isPassing || isOld || isShownElsewhere {
			continue
		}
		if c.Code == business.NeverArrived {
			isHandled, err := book.ConcernHandled.Get(s.Book, c.Event.String())
			if err != nil {
				return nil, err
			}
			if isHandled {
				continue
			}
		}
		shown = append(shown, c)
	}
	return shown, nil
}

// showsRecall reports whether an item has a recall on a ground. It has one until its signed summary agrees with the
// node that has reported the recall's end, and again after a new recall.
func (s *Service) showsRecall(id ledger.ItemID, ground string) (bool, error) {
	item, err := s.ItemOrNil(id)
	if item == nil {
		return false, err
	}
	return slices.ContainsFunc(item.Concerns, func(c summary.Concern) bool {
		return c.Code == summary.Recalled && c.Ground == ground && c.Scope != summary.Lifted
	}), nil
}

func (s *Service) conditionText(c book.Condition) (string, error) {
	names := make([]string, len(c.Items))
	for i := range min(len(names), conditionItemsNamed+1) {
		names[i] = s.ItemName(c.Items[i])
	}
	goods := words.Some(names, conditionItemsNamed, "and")
	if c.IsOpen() {
		return s.openConditionText(c, goods), nil
	}
	switch c.Code {
	case business.PurchaseNotFinal:
		return "Your receipt of " + goods + " is final now.", nil
	case business.SaleNotFinal:
		return "Your queued sale of " + goods + " is on the ledger now, and final.", nil
	case business.NeverArrived:
		return "The notice that " + goods + " never arrived at " + s.PartyName(c.Party) + " has ended with a later entry on the goods. " +
			"You need not do anything more about it.", nil
	case business.MessageWaits:
		return s.MessageWaitsText(c), nil
	case business.Suspended:
		return "This business is no longer suspended, and can trade again.", nil
	case business.KeysAwaited:
		return "Your new key is in force, and you can trade again. " + business.LostWithTheKeys, nil
	case business.BackupOverdue:
		return "Your backup works again, and has the changes that it lacked.", nil
	case business.MoveUnfinished:
		return "The move of your stock is finished now.", nil
	}
	text := "The recall of " + goods + " (" + c.Detail + ") was lifted."
	if c.Code == business.RecallLeft {
		text = "The recall (" + c.Detail + ") no longer applies to " + goods + "."
	}
	items, err := s.Items(book.WithID(c.Items...))
	if slices.ContainsFunc(items, func(item *Item) bool { return item.State == Gone }) {
		text += " If you have told a buyer of the recall, tell them this too."
	}
	return text, err
}

func (s *Service) openConditionText(c book.Condition, goods string) string {
	switch c.Code {
	case business.PurchaseNotFinal:
		return "Your receipt of " + goods + " is recorded, but not final yet. Do not pay for the goods or pass them on. " +
			"If that lasts, ask your association."
	case business.SaleNotFinal:
		return "Your queued sale of " + goods + " is recorded, but not final yet. Do not enter it again. If that lasts, ask your association."
	case business.NeverArrived:
		return s.PartyName(c.Party) + " says that " + goods + " never arrived. Find out where the goods are. " +
			"Report them lost, or mark them as dealt with once they have turned up."
	case business.MessageWaits:
		return s.MessageWaitsText(c)
	case business.Suspended:
		return business.SuspendedText(c)
	case business.KeysAwaited:
		return business.KeysAwaitedText(c, s.Now())
	}
	return business.MoveUnfinishedText(c.Detail)
}

// openConditionsByItem returns the shown conditions that are open, by item.
func (s *Service) openConditionsByItem() (map[ledger.ItemID][]book.Condition, error) {
	shown, err := s.shownConditions()
	byItem := map[ledger.ItemID][]book.Condition{}
	for _, c := range slices.DeleteFunc(shown, func(c book.Condition) bool { return !c.IsOpen() }) {
		for _, item := range c.Items {
			byItem[item] = append(byItem[item], c)
		}
	}
	return byItem, err
}

func (b *Builder) markConditions(item *Item) error {
	if b.conditions == nil {
		return nil
	}
	byItem, err := b.conditions()
	item.conditions = byItem[item.ID]
	return err
}

// ConditionCodes returns the codes of the item's open conditions.
func (item *Item) ConditionCodes() (codes []fault.Code) {
	for _, c := range item.conditions {
		codes = append(codes, c.Code)
	}
	return codes
}

// conditionStatus returns what the item's open conditions add to its status.
func (item *Item) conditionStatus() (text string) {
	for _, c := range item.conditions {
		switch c.Code {
		case business.PurchaseNotFinal:
			text += "; its receipt is not final yet"
		case business.SaleNotFinal:
			text += "; not final yet"
		case business.NeverArrived:
			text += "; it never arrived at " + item.builder.PartyName(c.Party)
		}
	}
	return text
}
