package screen

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// lateNewsUnchecked is the reason of a component that would be clear by its entries.
const lateNewsUnchecked = "not checked: what earlier owners learned after the goods had left them; " +
	"that takes a signed summary, such as the .summary file that belongs beside a bundle"

// clearOnlyIfChecked returns the result with no clear component, if the result lacks late news.
func (r Result) clearOnlyIfChecked() Result {
	if !r.LacksLateNews {
		return r
	}
	r.Verdict = max(r.Verdict, Undetermined)
	r.Components = slices.Clone(r.Components)
	for i, c := range r.Components {
		if c.Verdict == Clear {
			r.Components[i].Verdict = Undetermined
			r.Components[i].Reasons = append(slices.Clip(c.Reasons), Reason{Verdict: Undetermined, Texts: []string{lateNewsUnchecked}, BadNews: true})
		}
	}
	return r
}

// lateNews is what the summary of an item knows beyond the item's entries.
type lateNews struct {
	parts      []partNews
	notChecked summary.Concerns // the item's advisories cover its ancestors too
	isComplete bool             // the summary has all late news
}

// partNews is the late news of one part.
type partNews struct {
	part      summary.Part
	ancestors map[ledger.ItemID]bool // the part's own item, and what that was made of
	names     provenance.Mentions
	concerns  summary.Concerns
}

// newsOf compares the summary of an item with that of its entries. Both have the same parts.
func newsOf(item *provenance.Item, today *summary.Summary) lateNews {
	news := lateNews{notChecked: today.Concerns.Filter(isNotChecked), isComplete: !today.LacksLateNews()}
	recorded := summary.Of(item)
	ancestors := map[*provenance.Item]map[ledger.ItemID]bool{}
	for n, part := range item.Parts() {
		if ancestors[part.Item] == nil {
			ancestors[part.Item] = map[ledger.ItemID]bool{}
			for _, at := range provenance.Upstream(part.Item) {
				isOtherPart := at != part.Item && at.Set() && at.Outermost() == item.Outermost()
				ancestors[part.Item][at.ID] = !isOtherPart
			}
		}
		isNew := func(c summary.Concern) bool { return c.Unsettled() && !recorded.Concerns.OfPart(n+1).Has(c.Code) }
		news.parts = append(news.parts, partNews{
			part: today.Parts[n], ancestors: ancestors[part.Item],
			names:    mentionsOf(today.Parts[n]).Without(mentionsOf(recorded.Parts[n])),
			concerns: today.Concerns.OfPart(n + 1).Filter(isNew),
		})
	}
	return news
}

// addTo returns the summary of an ancestor with the late news of the parts that were made of it. The news does not say
// which ancestor it is about, so its names count as once stated: they keep a move from being clear, and flag none.
func (news lateNews) addTo(ancestor *provenance.Item) *summary.Summary {
	goods := summary.Of(ancestor)
	goods.Concerns = slices.DeleteFunc(goods.Concerns, isNotChecked).With(news.notChecked...)
	goods.LateNews = news.isComplete
	for n := range goods.Parts {
		part := &goods.Parts[n]
		isCovered := false
		for _, made := range news.parts {
			if !made.ancestors[ancestor.ID] || made.part.Matter.Material != part.Matter.Material {
				continue
			}
			isCovered = true
			for i := range part.Origins {
				part.Origins[i].Earlier = part.Origins[i].Earlier.Union(made.names)
			}
			for _, c := range made.concerns {
				c.Part = n + 1
				goods.Concerns = goods.Concerns.With(c)
			}
		}
		goods.LateNews = goods.LateNews && isCovered // the summary says nothing of matter that the goods no longer have
	}
	return goods
}

// mentionsOf returns every country and name that a part has or had.
func mentionsOf(part summary.Part) (all provenance.Mentions) {
	for _, o := range part.Origins {
		all = all.Union(o.Earlier).Union(provenance.MentionsOf(o.Source))
	}
	return all
}
