package syncing

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// findArrivals compares an item's new summary with the cached summary. It sets stored.Origins for the parts whose
// origin is incomplete or was reported late, and stored.Arrived for those of the origins that have just changed.
// Goods that were just bought, divided or made have no cached summary. Their late origins count as changed if a node
// has reported late news for the goods.
func (s *Syncer) findArrivals(stored *book.Summary, row *book.Row, now *summary.Summary) error {
	// Decode the cached summary only if either summary may have a late origin.
	var before summary.Summary
	if row.Cached.At != 0 && now.LateNews {
		err := s.Book.Summaries([]ledger.ItemID{row.ID}, func(_ ledger.ItemID, body []byte) error {
			if !bytes.Contains(body, []byte(`"late":true`)) && !slices.ContainsFunc(now.Parts, hasLateOrigin) {
				return nil
			}
			return json.Unmarshal(body, &before)
		})
		if err != nil {
			return err
		}
	}
	for i, part := range now.Parts {
		if !hasLateOrigin(part) && !part.HasGap() {
			continue
		}
		origin := lateOriginOf(part)
		stored.Origins = append(stored.Origins, origin)
		if !hadOtherOwner(part) {
			continue
		}
		hasChanged := false
		isWithdrawn := now.Concerns.OfPart(i+1).Has(summary.AnswerWithdrawn, summary.FindingWithdrawn)
		if len(before.Parts) == len(now.Parts) {
			was := lateOriginOf(before.Parts[i])
			hasChanged = was.Material == origin.Material && was != origin
		} else if hasLateOrigin(part) || isWithdrawn && row.Cached.At == 0 {
			var err error
			if hasChanged, err = s.Book.HasUnreadLateNews(row.ID); err != nil {
				return err
			}
		}
		if hasChanged {
			stored.Arrived = append(stored.Arrived, origin)
		}
	}
	return nil
}

func hasLateOrigin(p summary.Part) bool {
	return slices.ContainsFunc(p.Origins, func(o summary.Origin) bool { return o.Late && !o.Unknown() })
}

// lateOriginOf returns the kind or the countries that documents report for a part, if one of them is late.
func lateOriginOf(p summary.Part) book.MaterialOrigin {
	found := book.MaterialOrigin{Material: summary.MaterialOf(p.Matter)}
	if !hasLateOrigin(p) {
		return found
	}
	var all summary.Finding
	for _, o := range p.Origins {
		if f := summary.FindingOf(o.Source); o.Recorded != nil && !o.Unknown() {
			all.Kind = cmp.Or(all.Kind, f.Kind)
			all.Countries = append(all.Countries, f.Countries...)
		}
	}
	all.Countries = slices.Compact(slices.Sorted(slices.Values(all.Countries)))
	found.Origin = book.JSONText(all)
	return found
}

// hadOtherOwner reports whether more than one member has owned a part. If not, the business itself has reported any
// late news about the part.
func hadOtherOwner(p summary.Part) bool {
	return slices.ContainsFunc(p.Chains, func(c summary.Chain) bool {
		members := slices.DeleteFunc(slices.Clone(c.Owners), func(o summary.Owner) bool {
			return o.Role == summary.Consumer || o.Role == summary.NonMember
		})
		isOther := func(o summary.Owner) bool { return !slices.Contains(members, o) }
		return len(members) > 1 || slices.ContainsFunc(c.Pooled, isOther)
	})
}
