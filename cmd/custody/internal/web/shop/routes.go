package shop

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/watchlist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

func routes() site.Routes[*visit] {
	return site.Routes[*visit]{
		"GET /{$}":                   (*visit).showDay,
		"GET /stock":                 (*visit).showStock,
		"GET /stock-take":            (*visit).showStockTake,
		"POST /stock-take":           (*visit).changeStockTake,
		"GET /stock-take/result":     (*visit).showStockTakeResult,
		"GET /tags":                  (*visit).showTags,
		"GET /tags/paper":            (*visit).sendTags,
		"GET /shipping-line":         (*visit).sendShippingLine,
		"GET /scan.js":               (*visit).sendShopScript,
		"GET /blank-list":            (*visit).sendBlankList,
		"GET /columns.js":            (*visit).sendShopScript,
		"GET /grid.js":               (*visit).sendShopScript,
		"GET /picker.js":             (*visit).sendShopScript,
		"GET /parts":                 (*visit).sendParts,
		"GET /item/{item}":           (*visit).showItem,
		"GET /photo/{item}":          (*visit).sendPhoto,
		"GET /summary/{item}":        (*visit).sendSummary,
		"GET /shipments":             (*visit).showShipments,
		"GET /shipment/{id}":         (*visit).showShipment,
		"GET /purchase/{offer}":      (*visit).showPurchaseInvoice,
		"GET /shipment/{id}/paper":   (*visit).sendShipmentPaper,
		"GET /shipment/{id}/file":    (*visit).sendShipmentFile,
		"GET /shipment/{id}/declare": (*visit).declareShipment,
		"GET /sales":                 (*visit).showSales,
		"GET /undo":                  (*visit).showActions,
		"GET /purchases":             (*visit).showPurchases,
		"GET /declare":               (*visit).showDeclaration,
		"POST /declare":              (*visit).showDeclaration,
		"GET /declare/{id}":          (*visit).showKeptDeclaration,
		"GET /declare/{id}/{file}":   (*visit).sendDeclaration,
		"GET /suppliers":             (*visit).showSuppliers,
		"GET /screening":             (*visit).showScreening,
		"GET /bought":                (*visit).showBought,
		"GET /file/{sum}":            (*visit).sendKeptFile,
		"GET /ask/{job}/{kind}":      (*visit).sendMail,
		"GET /backup":                (*visit).showBackup,
		"GET /computers":             (*visit).showComputers,
		"GET /computers/{job}":       (*visit).sendComputerInvitation,
		"GET /card":                  (*visit).showCard,
		"GET /phone":                 (*visit).ShowPhoneCode,
		"GET /do/{form}":             (*visit).showForm,
		"POST /do/{form}":            (*visit).startJob,
		"GET /job/{job}":             (*visit).showJob,
		"POST /job/{job}":            (*visit).AnswerJob,
		"POST /job/{job}/grid":       (*visit).editGrid,
		"GET /job/{job}/paper":       (*visit).sendPaper,
		"GET /job/{job}/proof":       (*visit).sendBundle,
		"GET /job/{job}/file":        (*visit).SendDownload,
		"GET /wait/{id}":             (*visit).showSlow,
		"POST /wait/{id}":            (*visit).stopSlow,
		"GET /news":                  (*visit).SendNews,
		"GET /live.js":               (*visit).SendScript,
		"GET /progress.js":           (*visit).SendScript,
		"GET /page.js":               (*visit).SendScript,
		"GET /controls.js":           (*visit).SendScript,
		"/":                          func(*visit) error { return site.ErrNoPage },
	}
}

// Screens lists the routes, with one entry for each form.
func Screens() []site.Screen {
	all := site.ScreensOf(routes())
	for _, f := range allForms() {
		if !f.fromShipment && f.Button != site.LookAgain {
			all = append(all, site.Screen{Pattern: "/do/" + f.Name, Form: f.Name, NeedsItem: f.scope != noItem, Prints: f.paper})
		}
	}
	return all
}

// WritingForms lists the forms that sign or write to the book.
func WritingForms() (names []string) {
	for _, f := range allForms() {
		if f.effect == changes {
			names = append(names, f.Name)
		}
	}
	return names
}

// tabOf has the tab of the pages that are not its own, by the start of their path.
var tabOf = map[string]string{"item": "stock", "tags": "stock", "shipment": "shipments", "bought": "suppliers"}

// Tabs returns the main navigation, in the order of a shop's work.
func (v *visit) Tabs() site.Navigation {
	tabs := site.Navigation{
		{Address: ".", Text: "Today", Icon: "today"},
		{Address: "stock", Text: "Stock", Icon: "stock"},
		{Address: "stock-take", Text: "Inventory count", Icon: "count", Folded: true},
		{Address: "shipments", Text: "Shipments", Icon: "ship"},
		{Address: "sales", Text: "Sales", Icon: "sales"},
		{Address: "purchases", Text: "Purchases", Icon: "buy", Folded: true},
		{Address: "suppliers", Text: "Suppliers", Icon: "vendor", Folded: true},
		{Address: "screening", Text: "Screening", Icon: "globe", Folded: true},
		{Address: "declare", Text: "Declaration", Icon: "doc", Folded: true},
	}
	return slices.DeleteFunc(v.MarkTab(tabs, tabOf), func(t site.Tab) bool { return !t.Current && v.Lacks(t.Address) })
}

// Lacks reports whether a screen has no content yet. Settings then leads to it, and the navigation does not.
func (v *visit) Lacks(address string) bool {
	switch address {
	case "shipments":
		has, err := v.Shop.Storage.HasShipments()
		return !has && err == nil
	case "screening":
		has, listsErr := v.Shop.Storage.HasSanctionsLists()
		rules, err := v.Shop.Watchlists.Rules()
		return !has && rules.Name == watchlist.NoRules && cmp.Or(listsErr, err) == nil
	}
	return false
}

// IsLive reports whether the script keeps the page's content current.
func (v *visit) IsLive() bool {
	return slices.Contains([]string{"/", "/shipments", "/backup"}, v.R.URL.Path)
}
