package web

import (
	"maps"
	"slices"

	shoppage "github.com/custodyledger/custodyledger/cmd/custody/internal/web/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// Screens lists the routes of the shop and the start pages, with one entry for each form. Tests use it to miss none.
func Screens() (all []site.Screen) {
	all = shoppage.Screens()
	for _, path := range append(slices.Sorted(maps.Keys(startSteps())), "quit") {
		if path != "" {
			all = append(all, site.Screen{Pattern: "/start/" + path})
		}
	}
	return all
}
