package builtin

import (
	"slices"
	"strings"
)

var euMembers = strings.Fields("AT BE BG CY CZ DE DK EE ES FI FR GR HR HU IE IT LT LU LV MT NL PL PT RO SE SI SK")

// Of returns the name of the built-in rules of a country, or "" if it has none.
func Of(country string) string {
	switch {
	case country == "US", country == "PR":
		return "us"
	case country == "GB":
		return "uk"
	case slices.Contains(euMembers, country):
		return "eu"
	}
	return ""
}
