// Package check makes the page on which anybody checks a piece. The page is one file that
// loads nothing; its script verifies a signed summary, a bundle or a declaration in the reader's browser.
// See docs/reference/declaration.md.
package check

import (
	"bytes"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"html/template"
	"sync"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
)

var (
	//go:embed check.html
	markup string
	//go:embed check.css
	style string
	//go:embed summary.css
	summaryStyle string

	templates = sync.OnceValue(func() *template.Template { return template.Must(look.New(style + summaryStyle).Parse(markup)) })
)

// Offline gives the page that checks summaries and bundles of one ledger from files. The same program
// always gives the same bytes, so that its hash can be published.
func Offline(id ledger.LedgerID) []byte { return Linked(id, "", nil) }

// Linked gives the page that answers a share link, with a file of signed summaries in it. It must be served at an
// address that ends in the token.
func Linked(id ledger.LedgerID, token string, summary []byte) []byte {
	hash := sha256.Sum256([]byte(script()))
	return render("check", map[string]any{
		"Ledger": id, "Token": token,
		"Summary":    base64.StdEncoding.EncodeToString(summary),
		"Script":     template.JS(script()),
		"ScriptHash": base64.StdEncoding.EncodeToString(hash[:]),
	})
}

// Notice gives a page that says why there is nothing to check.
func Notice(heading, text string) []byte {
	return render("notice", map[string]any{"Heading": heading, "Text": text})
}

func render(name string, data any) []byte {
	var page bytes.Buffer
	if err := look.Render(&page, templates(), name, data); err != nil {
		panic(err) // the templates only print strings
	}
	return page.Bytes()
}
