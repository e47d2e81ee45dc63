package shop

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// declarationsMax is the number of declarations whose files can still be downloaded.
const declarationsMax = 3

// declarations keeps the latest ones, so that a document and its proof come from one run.
type declarations struct {
	mu     sync.Mutex
	latest []*declarationPage
}

type declarationPage struct {
	Declared *papers.Declared // nil with a Problem or a Refusal
	*declarationChoice
	Problem site.Problem // of a field
	Refusal site.Problem // of an invoice that cannot be declared as it was shipped
	// GoodsAddress leads to the goods of the refused invoice.
	GoodsAddress string
}

const declarationTitle = "Declaration of origin"

var declarationForms = []*form{{
	Name: "sign-declaration", Title: "Sign the declaration", Button: "Sign", run: signDeclaration,
	Note:   "Your key signs its files. Nothing is recorded on the ledger.",
	Fields: []site.Field{{Name: "declaration", Type: "hidden", Required: true}},
}}

// signDeclaration signs what the person saw, or else offers the declaration as it is now.
func signDeclaration(t *task) error {
	kept := &t.work.server.declarations
	page := kept.find(t.Values["declaration"])
	if page == nil {
		return fault.New(papers.DeclarationOutdated, "", "this declaration is no longer open; declare the goods again")
	}
	d, err := t.Shop.Papers.SignDeclared(t.Ctx, page.Declared)
	if d != nil {
		kept.add(&declarationPage{Declared: d, declarationChoice: page.declarationChoice})
		t.Declaration = d.Fingerprint
	}
	if err != nil {
		return err
	}
	t.Text = "The declaration is signed. Save its files anew: those that you saved before are unsigned."
	return nil
}

func (v *visit) showKeptDeclaration() error {
	page := v.declarations.find(v.R.PathValue("id"))
	if page == nil {
		return site.ErrNoPage
	}
	return v.Render("declare", declarationTitle, page)
}

func (d *declarations) add(p *declarationPage) {
	d.mu.Lock()
	defer d.mu.Unlock()
	// Private concerns change no fingerprint.
	d.latest = slices.DeleteFunc(d.latest, func(old *declarationPage) bool { return old.Declared.Fingerprint == p.Declared.Fingerprint })
	if d.latest = append(d.latest, p); len(d.latest) > declarationsMax {
		d.latest = slices.Delete(d.latest, 0, 1)
	}
}

func (d *declarations) find(fingerprint string) *declarationPage {
	d.mu.Lock()
	defer d.mu.Unlock()
	if at := slices.IndexFunc(d.latest, func(p *declarationPage) bool { return p.Declared.Fingerprint == fingerprint }); at >= 0 {
		return d.latest[at]
	}
	return nil
}

var declarationTypes = map[string]string{
	declaration.DocumentFile: "text/html; charset=utf-8",
	declaration.WorkbookFile: tableTypes["xlsx"],
	declaration.JSONFile:     "application/json",
	declaration.ArchiveFile:  "application/zip",
}

func (v *visit) showDeclaration() error {
	// Without this check, a form that cannot be read would declare the whole stock.
	if err := v.R.ParseForm(); err != nil {
		return fault.New(declaration.TooLarge, "item", "the choice of goods cannot be read: %w", err)
	}
	if err := v.R.ParseMultipartForm(site.UploadBytesMax); err != nil && !errors.Is(err, http.ErrNotMultipart) {
		return fault.New(declaration.TooLarge, "item", "the choice of goods cannot be read: %w", err)
	}
	choice, err := readDeclarationChoice(v.R.Form)
	if err != nil {
		return err
	}
	v.Sync(site.PagePatience) // for the frame; it gives up waiting, which a declaration must not
	return v.renderSlowly("declare", declarationTitle, func(ctx context.Context) (any, error) {
		if err := v.Shop.Sync(ctx); err != nil {
			return nil, err
		}
		d, err := v.Shop.Papers.Declare(ctx, choice.Request)
		if fault.CodeOf(err) == papers.NotAsShipped {
			address, addressErr := v.goodsAddress(choice.Request)
			return &declarationPage{declarationChoice: choice, Refusal: v.Explain(err), GoodsAddress: address}, addressErr
		}
		if err != nil {
			if p := v.Explain(err); slices.ContainsFunc(entryFields, func(f site.Field) bool { return f.Name == p.Field }) {
				return &declarationPage{declarationChoice: choice, Problem: p}, nil
			}
			return nil, err
		}
		page := &declarationPage{Declared: d, declarationChoice: choice}
		v.declarations.add(page)
		return page, nil
	})
}

// goodsAddress returns a search of the stock, which finds the goods of an invoice and what was made of them.
// A shipment without a number has only its own page.
func (v *visit) goodsAddress(r papers.DeclareRequest) (string, error) {
	number := cmp.Or(r.Invoice, r.Sale)
	if r.Shipment != "" {
		sh, err := v.Shop.Shipments.FindShipment(r.Shipment, (*shipping.Shipment).Stands)
		if err != nil {
			return "", err
		}
		if number = sh.Number; number == "" {
			return "shipment/" + sh.ID, nil
		}
	}
	return "stock?q=" + url.QueryEscape(number), nil
}

func (v *visit) sendDeclaration() error {
	p, name := v.declarations.find(v.R.PathValue("id")), v.R.PathValue("file")
	if p == nil || declarationTypes[name] == "" {
		return site.ErrNoPage
	}
	var file bytes.Buffer
	if err := p.Declared.Write(&file, name); err != nil {
		return err
	}
	if v.R.FormValue("show") == "" {
		v.W.Header().Set("Content-Disposition", "attachment; filename="+name)
	}
	return v.Send(declarationTypes[name], file.Bytes())
}
