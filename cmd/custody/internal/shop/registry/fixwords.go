package registry

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file words the changes of a fix for its preview.

// withKnownTotals returns the changes of the fix. A single stone has no value "total weight", so its own weight stands
// in when it becomes a parcel, or when a parcel becomes one stone.
func (x *itemFix) withKnownTotals() (changes summary.Changes) {
	weightIfSingle := func(goods *custodyv1.ItemRegister) string {
		if goods.Form == custodyv1.Form_FORM_PIECE || goods.Mass.GetMicrograms() == 0 {
			return ""
		}
		return strconv.FormatUint(goods.Mass.Micrograms, 10)
	}
	for _, c := range x.changes {
		if c.Field == summary.FieldTotalWeight {
			c.Was = cmp.Or(c.Was, weightIfSingle(x.goods))
			c.Now = cmp.Or(c.Now, weightIfSingle(x.wanted))
		}
		if c.Was != c.Now {
			changes = append(changes, c)
		}
	}
	return changes
}

// inTradeWords is like telling.Amended, with gold in karats, metal in the shop's unit, and the country in which goods
// were farmed or grown. An old and a new weight never look the same.
func (r *record) inTradeWords(changes summary.Changes) []string {
	clauses := telling.Amended(changes)
	for i, c := range changes {
		sameMetal := !slices.ContainsFunc(changes, func(d summary.Change) bool { return d.Of == c.Of && d.Field == summary.FieldMaterial })
		switch {
		case c.Field == summary.FieldFineness && c.Of == "gold" && sameMetal:
			clauses[i] = cmp.Or(karatClause(numberOf(c.Was), numberOf(c.Now)), clauses[i])
		case c.Field == summary.FieldWeight || c.Field == summary.FieldTotalWeight:
			clauses[i] = r.weightClause(c, changes)
		case c.Field == summary.FieldCountries && c.Now != "" && i > 0 && changes[i-1].Of == c.Of:
			if start, ok := strings.CutSuffix(clauses[i-1], "a named country"); ok {
				clauses[i-1] = start + telling.Names{InWords: true}.Countries(c.Now, "or")
			}
		}
	}
	return slices.DeleteFunc(clauses, func(clause string) bool { return clause == "" })
}

// karatClause words two finenesses of gold on one scale. It returns "" if one is unknown, or if neither is a karat mark.
func karatClause(was, now uint64) string {
	from, to := telling.Karats[was/10], telling.Karats[now/10]
	if was == 0 || now == 0 || from == 0 && to == 0 {
		return ""
	}
	if from == to { // such as 583 and 585
		return fmt.Sprintf("gold fineness was %g, now %g", float64(was)/10, float64(now)/10)
	}
	karats := func(permyriad uint64) string {
		if mark := telling.Karats[permyriad/10]; mark > 0 {
			return fmt.Sprintf("%dK", mark)
		}
		return fmt.Sprintf("about %.1fK", float64(permyriad)*24/10_000)
	}
	return "gold was " + karats(was) + ", now " + karats(now)
}

// weightClause words one of some changes. It returns "" for the average weight in a parcel if that moves too little to
// show, and only follows from the parcel's count or total weight.
func (r *record) weightClause(c summary.Change, all summary.Changes) string {
	was, now := numberOf(c.Was), numberOf(c.Now)
	material := custodyv1.Material_MATERIAL_GEM
	if c.Of == "" || c.Of == "metal" || slices.Contains(words.All[custodyv1.Metal](), c.Of) {
		material = custodyv1.Material_MATERIAL_METAL
	}
	isInPennyweights := material == custodyv1.Material_MATERIAL_METAL && r.weighsInPennyweights()
	looksSame := telling.TagWeight(was, material) == telling.TagWeight(now, material)
	isAverage := c.Field == summary.FieldWeight && r.goods.Form != custodyv1.Form_FORM_PIECE &&
		slices.ContainsFunc(all, func(d summary.Change) bool {
			return d.Field == summary.FieldCount || d.Field == summary.FieldTotalWeight
		})
	switch {
	case looksSame && isAverage:
		return ""
	case !looksSame && !isInPennyweights:
		return telling.Amended(summary.Changes{c})[0]
	}
	from, to := r.weights(was, now, material)
	return words.Join(" ", c.Of, "weight was", cmp.Or(from, "not given")+", now", cmp.Or(to, "not given"))
}

// numberOf returns the number in a value of a change, or 0 if the value is unknown.
func numberOf(value string) uint64 {
	n, _ := strconv.ParseUint(value, 10, 64)
	return n
}
