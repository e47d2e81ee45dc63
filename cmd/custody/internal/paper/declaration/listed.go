package declaration

import (
	"fmt"

	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// listedNames returns a line for each mine, producer, refiner and maker of an origin that the built-in rules list for
// its material.
func listedNames(part summary.Part, o summary.Origin) (list []Cause) {
	for _, listed := range builtin.ListedNames(part, o) {
		var by []string
		for _, of := range listed.By {
			by = append(by, "the "+of)
		}
		list = append(list, Cause{Text: fmt.Sprintf("The record names the %s %s. This program's import rules for %s list that name or one like it.",
			listed.Role, oneLine(listed.Name), telling.List(by, "and"))})
	}
	return list
}

func (item *Item) listedSources() (list []Cause) {
	for _, m := range item.Materials {
		list = append(list, m.listed...)
	}
	return list
}
