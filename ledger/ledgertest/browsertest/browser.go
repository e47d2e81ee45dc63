// Package browsertest lets tests use pages in headless Chromium as a person would: by the
// words on links, buttons and labels.
package browsertest

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// patience bounds each step. It only ends a test that has failed.
const patience = 90 * time.Second

// Browser is one window. Any step that fails ends the test.
type Browser struct {
	opened int // see Opened
	tb     testing.TB
	ctx    context.Context
	audit  *audit // nil until Audit
}

// New starts a browser that reaches nothing but 127.0.0.1 and 127.0.0.2, or skips the test if none is installed.
func New(tb testing.TB) *Browser {
	tb.Helper()
	suitetest.NeedLong(tb)
	names := []string{"chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"} // the first takes half the time
	at := slices.IndexFunc(names, func(name string) bool { _, err := exec.LookPath(name); return err == nil })
	if at < 0 {
		suitetest.Missing(tb, "this test needs a browser: none of %v is on PATH", names)
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(names[at]), chromedp.DisableGPU,
		chromedp.IgnoreCertErrors, // the shop's page signs its own certificate
		chromedp.WSURLReadTimeout(patience), chromedp.Flag("no-sandbox", os.Geteuid() == 0),
		chromedp.Flag("disable-component-update", true), chromedp.Flag("no-proxy-server", true),
		// Starting processes and frames would take a third of the time.
		chromedp.Flag("disable-features", "Translate,RenderDocument,SpareRendererForSitePerProcess"),
		chromedp.Flag("enable-features", "NetworkServiceInProcess2"),
		chromedp.Flag("disable-site-isolation-trials", true), chromedp.Flag("in-process-gpu", true),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE 127.0.0.2"))
	ctx, stop := chromedp.NewExecAllocator(context.Background(), options...)
	tb.Cleanup(stop)
	ctx, stop = chromedp.NewContext(ctx)
	tb.Cleanup(stop)
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(1280, 900)); err != nil {
		tb.Fatalf("start %s: %v", names[at], err)
	}
	return &Browser{tb: tb, ctx: ctx}
}

// For gives the same window to a subtest.
func (b *Browser) For(tb testing.TB) *Browser { return &Browser{0, tb, b.ctx, b.audit} }

func run[T any](b *Browser, action chromedp.Action[T]) T {
	b.tb.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, patience)
	defer cancel()
	result, err := chromedp.Run(ctx, action)
	if err != nil {
		b.tb.Fatal(err)
	}
	return result
}

func call[P, R any](b *Browser, command cdp.Command[P, R], params P) {
	b.tb.Helper()
	if _, err := chromedp.Call(b.ctx, command, params); err != nil {
		b.tb.Fatal(err)
	}
}

// Eval calls a JavaScript function with arguments that go through JSON, and awaits its result.
func Eval[T any](b *Browser, function string, arguments ...any) T {
	b.tb.Helper()
	encoded, err := json.Marshal(append([]any{}, arguments...))
	if err != nil {
		b.tb.Fatal(err)
	}
	return run(b, chromedp.Evaluate[T](fmt.Sprintf("(%s)(...%s)", function, encoded), chromedp.EvalAwaitPromise))
}

// Open goes to an address.
func (b *Browser) Open(address string) { b.tb.Helper(); run(b, chromedp.Navigate(address)) }

// Show opens a page from a file.
func (b *Browser) Show(page []byte) { b.tb.Helper(); b.Open("file://" + b.file("page.html", page)) }

func (b *Browser) file(name string, content []byte) string {
	path := filepath.Join(b.tb.TempDir(), name)
	if err := os.WriteFile(path, content, 0o600); err != nil {
		b.tb.Fatal(err)
	}
	return path
}

// Scripts switches the pages' JavaScript on or off.
func (b *Browser) Scripts(on bool) {
	call(b, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: !on})
}

// Text gives what the page shows, once it is loaded and not busy.
func (b *Browser) Text() string {
	b.tb.Helper()
	const settled = `document.readyState === 'complete' && !document.querySelector('[aria-busy]') ? document.body.innerText : ''`
	ctx, cancel := context.WithTimeout(b.ctx, patience)
	defer cancel()
	for tick := time.Tick(20 * time.Millisecond); ctx.Err() == nil; <-tick {
		if text, _ := chromedp.Run(ctx, chromedp.Evaluate[string](settled)); text != "" { // it fails between two pages
			return strings.Join(strings.Fields(text), " ")
		}
	}
	b.tb.Fatal("the page stays busy")
	return ""
}

// Shows demands texts on the page or in its menus.
func (b *Browser) Shows(texts ...string) { b.tb.Helper(); b.demand(true, texts) }

// Hides demands that texts are not on the page.
func (b *Browser) Hides(texts ...string) { b.tb.Helper(); b.demand(false, texts) }

func (b *Browser) demand(shown bool, texts []string) {
	b.tb.Helper()
	page := b.Text() + Eval[string](b, `() => [...document.querySelectorAll('.menu a')].map(a => '\n' + a.textContent).join('')`)
	for _, text := range texts {
		if strings.Contains(page, text) != shown {
			b.tb.Fatalf("%q on the page: %t, expected %t. It says:\n%s", text, !shown, shown, page)
		}
	}
}

// find selects the first visible element with a text, or else one that starts so; of a label, its field.
func (b *Browser) find(selector, text string) chromedp.JSPath {
	b.tb.Helper()
	return b.findAnd(selector, text, false)
}

// findAnd is find. With leave it marks the page as busy, so that a live page keeps the element.
func (b *Browser) findAnd(selector, text string, leave bool) chromedp.JSPath {
	b.tb.Helper()
	page := b.Text()
	opened := Eval[int](b, `(selector, text, leave) => {
		if (leave) document.body.ariaBusy = 'true';
		const all = [...document.querySelectorAll(selector)], shown = all.filter(e => e.checkVisibility());
		const folded = all.filter(e => e.closest('details:not([open])')?.checkVisibility());
		const says = e => e.querySelector('.unseen') ? e.innerText.replace(/\s+/g, ' ') : e.innerText;
		const found = shown.find(e => says(e) === text) ?? folded.find(e => e.textContent.trim() === text) ??
			shown.find(e => says(e).startsWith(text)) ?? folded.find(e => e.textContent.trim().startsWith(text));
		const fold = found?.closest('details:not([open])');
		fold?.querySelector('summary').click();
		if (leave) found?.scrollIntoView({ block: 'center' });
		window.found = found?.control ?? found;
		return found ? Number(Boolean(fold)) : -1;
	}`, selector, text, leave)
	if b.opened += max(opened, 0); opened < 0 {
		b.tb.Fatalf("no %s says %q on the page:\n%s", selector, text, page)
	}
	return "window.found"
}

// Opened returns how many menus and folds Click, Fill and Choose have opened since the last call. Each took a click.
func (b *Browser) Opened() int {
	opened := b.opened
	b.opened = 0
	return opened
}

// Unfold opens all folds of the content, but no menu.
func (b *Browser) Unfold() {
	b.tb.Helper()
	b.Text()
	Eval[bool](b, `() => (document.querySelectorAll('main details:not(.menu)').forEach(fold => fold.open = true), true)`)
}

// Check clicks the checkboxes with these labels.
func (b *Browser) Check(labels ...string) {
	b.tb.Helper()
	for _, label := range labels {
		b.find("label", label)
		Eval[bool](b, `() => (found.click(), true)`)
	}
}

// Click clicks links or buttons one after the other, and waits for the page behind each.
func (b *Browser) Click(texts ...string) {
	b.tb.Helper()
	for _, text := range texts {
		run(b, chromedp.Click(b.findAnd("a, button", text, true)))
		b.Text()
	}
}

// Fill sets the field with a label; of a list of choices, it takes the one with that text.
func (b *Browser) Fill(label, value string) {
	b.tb.Helper()
	b.find("label", label)
	Eval[string](b, `value => found.value = found.options ? [...found.options].find(o => o.text === value).value : value`, value)
}

// Choose gives a file to the field with a label.
func (b *Browser) Choose(label, name string, content []byte) {
	b.tb.Helper()
	run(b, chromedp.SetUploadFiles(b.find("label", label), []string{b.file(name, content)}))
}

// Type presses keys wherever the focus is, as a keyboard scanner does. "\r" is Enter.
func (b *Browser) Type(keys string) { b.tb.Helper(); run(b, chromedp.KeyEvent(keys)) }
