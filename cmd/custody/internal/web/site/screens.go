package site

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

// ScreensOf lists the routes that a browser can open, without those of forms.
func ScreensOf[V any](routes Routes[V]) (all []Screen) {
	for _, route := range slices.Sorted(maps.Keys(routes)) {
		if path, ok := strings.CutPrefix(route, "GET "); ok && path != "/do/{form}" {
			all = append(all, Screen{Pattern: path})
		}
	}
	return all
}
