package shop

import (
	"net/url"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// itemActions divides what can be done with an item between its buttons and its menu.
type itemActions struct{ Main, More []site.Tab }

// family is several forms behind one action. Each of them has the others as tabs.
type family struct {
	title string
	forms []string
}

// families returns those of an item, with the forms that fit it, the likeliest first.
func (p *itemPage) families() (prints, bench, away, papers family) {
	prints.title, bench.title, away.title, papers.title = "Print", "Bench work", "Return or scrap", "Add a document or border crossing"
	isAnothers := (p.State == stock.Borrowed || p.State == stock.Waiting) && !p.Repair
	if p.Missing == "" && (len(p.Holders) > 0 || !isAnothers) {
		prints.forms = []string{"certificate", "label", "share", "transfer", "warranty", "report"}
		if p.Goods.GetMaterial() == custodyv1.Material_MATERIAL_DIAMOND {
			prints.forms = append(prints.forms, "us-grandfathered")
		}
	}
	if p.State == stock.InStock {
		away.forms = []string{"to-vendor", "to-refiner"}
	}
	if !p.isInBusiness() {
		return prints, bench, away, papers
	}
	for _, f := range p.BenchWork() {
		bench.forms = append(bench.forms, f.Name)
	}
	if at := slices.Index(bench.forms, "size"); at > 0 {
		bench.forms = slices.Insert(slices.Delete(bench.forms, at, at+1), 0, "size")
	}
	if papers.forms = []string{"document"}; p.State != stock.Out {
		papers.forms = append(papers.forms, "border")
	}
	return prints, bench, away, papers
}

func (p *itemPage) isInBusiness() bool {
	return slices.Contains([]stock.State{stock.InStock, stock.Borrowed, stock.Out, stock.Sent, stock.InRepair}, p.State)
}

// links leads to those of the forms that are offered.
func (p *itemPage) links(o offer, forms ...string) (links []site.Tab) {
	for _, name := range forms {
		if o.check(name) != nil {
			continue
		}
		link := site.Tab{Address: "do/" + name + "?item=" + p.ID.String(), Text: formNamed(name).Title}
		if name == "sell" && p.Tag != "" {
			link.Address += "&tag=" + url.QueryEscape(p.Tag)
		}
		links = append(links, link)
	}
	return links
}

// printLinks adds what is no form to the printouts.
func (p *itemPage) printLinks(o offer, prints family) []site.Tab {
	links := append(p.links(o, prints.forms...), site.Tab{Address: "tags?item=" + p.ID.String(), Text: "Print its tag"})
	if p.IsSigned && len(links) > 1 {
		links = append(links, site.Tab{Address: "summary/" + p.ID.String(), Text: "Save the signed summary"})
	}
	return links
}

// asOne returns the first of some links, under a title for all of them.
func asOne(title string, links []site.Tab) []site.Tab {
	if len(links) < 2 {
		return links
	}
	return []site.Tab{{Address: links[0].Address, Text: title}}
}

// actions returns at most 11; "Fix a mistake" stands beside them.
func (p *itemPage) actions(o offer) (a itemActions) {
	var usual, corrections []string
	for _, f := range actionsFor(p.Item) {
		if slices.Contains([]string{"void", "edit-sale", "void-sale"}, f.Name) {
			corrections = append(corrections, f.Name)
		} else {
			usual = append(usual, f.Name)
		}
	}
	inStock := p.State == stock.InStock
	if p.MayVoid && inStock && !slices.Contains(corrections, "void") {
		corrections = append(corrections, "void")
	}
	links := p.links(o, usual...)
	if inStock {
		links = slices.Insert(links, min(2, len(links)), site.Tab{Address: "declare?item=" + p.ID.String(), Text: "Declare origin"})
	}
	a.Main = slices.Clone(links[:min(3, len(links))])
	a.More = links[len(a.Main):]
	prints, bench, away, papers := p.families()
	a.Main = append(a.Main, asOne(prints.title, p.printLinks(o, prints))...)
	for _, f := range []family{bench, away, papers} {
		a.More = append(a.More, asOne(f.title, p.links(o, f.forms...))...)
	}
	if p.Outgoing != nil {
		a.More = append(a.More, site.Tab{Address: "shipment/" + p.Outgoing.Shipment, Text: "See the shipment"})
	}
	if p.isInBusiness() {
		a.More = append(a.More, p.links(o, "missing")...)
	}
	edit := p.links(o, "edit")
	for i := range edit {
		if edit[i].Text = "Change name, price or photo"; p.State == stock.Gone || p.SaleWaits {
			edit[i].Text = "Change name or photo"
		}
	}
	a.More = slices.Concat(a.More, edit, p.links(o, corrections...))
	return a
}

// formTabs returns the forms that belong with one, or nil.
func (v *visit) formTabs(f filled) (tabs []site.Tab, err error) {
	if f.form == addForm {
		return kindTabs(f.Values["kind"]), nil
	}
	if f.Line == nil {
		return nil, nil
	}
	p := &itemPage{Item: f.Line}
	if f.form.paper || f.Name == "share" { // only its record says what can be printed
		if p, err = v.readItem(f.Line); err != nil {
			return nil, err
		}
	}
	prints, bench, away, papers := p.families()
	for _, others := range []family{bench, away, papers} {
		if slices.Contains(others.forms, f.Name) {
			tabs = p.links(v.offer(), others.forms...)
		}
	}
	if slices.Contains(prints.forms, f.Name) {
		tabs = p.printLinks(v.offer(), prints)
	}
	if len(tabs) < 2 {
		return nil, nil
	}
	for i, tab := range tabs {
		tabs[i].Current = strings.HasPrefix(tab.Address, "do/"+f.Name+"?")
	}
	return tabs, nil
}
