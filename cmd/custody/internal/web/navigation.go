package web

import (
	"cmp"
	"slices"
	"strings"
)

// tab is a link of the main navigation.
type tab struct {
	Address, Text string
	Current       bool
	Folded        bool // a narrow screen has it under "More"
}

// navigation is the main navigation, in the order of a shop's work.
type navigation []tab

// tabOf has the tab of the pages that are not its own, by the start of their path.
var tabOf = map[string]string{"item": "stock", "stock-take": "stock", "tags": "stock", "shipment": "shipments", "bought": "suppliers", "trace": "recalls", "history": "cases"}

// Tabs returns the main navigation.
func (v *visit) Tabs() navigation {
	tabs := navigation{
		{Address: ".", Text: "Today"}, {Address: "stock", Text: "Stock"}, {Address: "shipments", Text: "Shipments"},
		{Address: "sales", Text: "Sales"}, {Address: "purchases", Text: "Purchases", Folded: true},
		{Address: "suppliers", Text: "Suppliers", Folded: true}, {Address: "screening", Text: "Screening", Folded: true},
		{Address: "declare", Text: "Declaration", Folded: true},
	}
	if v.desk != nil {
		tabs = officeTabs()
	}
	part, _, _ := strings.Cut(strings.TrimPrefix(v.r.URL.Path, "/"), "/")
	for i := range tabs {
		tabs[i].Current = tabs[i].Address == cmp.Or(v.tab, tabOf[part], part, ".")
	}
	return tabs
}

// InMore reports whether the current page is a folded one.
func (n navigation) InMore() bool {
	for _, t := range n {
		if t.Current {
			return t.Folded
		}
	}
	return false
}

// Here returns the page's address, which a link to a part of it needs because of the base element.
func (v *visit) Here() string { return v.Base + strings.TrimPrefix(v.r.URL.RequestURI(), "/") }

// IsLive reports whether the script keeps the page's content current.
func (v *visit) IsLive() bool {
	return slices.Contains([]string{"/", "/shipments", "/backup"}, v.r.URL.Path)
}
