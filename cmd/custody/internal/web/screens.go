package web

import (
	"maps"
	"slices"
	"strings"
)

// Screen is an address that a browser can open.
type Screen struct {
	Pattern string // of its path, as http.ServeMux reads it
	// The rest is about the page of a form.
	Form      string
	NeedsItem bool
	Prints    bool
}

// OfficeScreens lists the routes of an association's page, and its forms that have something to fill in.
func OfficeScreens() (all []Screen) {
	for _, route := range slices.Sorted(maps.Keys(officeRoutes())) {
		if path, ok := strings.CutPrefix(route, "GET "); ok && path != "/do/{form}" {
			all = append(all, Screen{Pattern: path})
		}
	}
	for _, f := range officeForms() {
		if f.Button != lookAgain {
			all = append(all, Screen{Pattern: "/do/" + f.Name, Form: f.Name})
		}
	}
	return all
}

// Screens lists the routes of the shop and the start pages, with one entry for each form. Tests use it to miss none.
func Screens() (all []Screen) {
	for _, route := range slices.Sorted(maps.Keys(shopRoutes())) {
		if path, ok := strings.CutPrefix(route, "GET "); ok && path != "/do/{form}" {
			all = append(all, Screen{Pattern: path})
		}
	}
	for _, f := range allForms() {
		if !f.fromShipment && f.Button != lookAgain {
			all = append(all, Screen{Pattern: "/do/" + f.Name, Form: f.Name, NeedsItem: f.scope != noItem, Prints: f.paper})
		}
	}
	for _, path := range append(slices.Sorted(maps.Keys(startSteps())), "quit") {
		if path != "" {
			all = append(all, Screen{Pattern: "/start/" + path})
		}
	}
	return all
}
