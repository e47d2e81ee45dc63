package browsertest

import (
	_ "embed"
	"os"
	"path/filepath"
	"slices"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

//go:embed keyboard.js
var keyboardWalk string

// axeFile is where 'npm ci --prefix scripts/js' puts axe-core, below the module's root.
const axeFile = "scripts/js/node_modules/axe-core/axe.min.js"

// runAxe runs all rules that axe-core enables by default, and those of WCAG 2.2 AA. Frames are screens of their own.
const runAxe = `async () => {
	const result = await axe.run({ iframes: false, resultTypes: ['violations'], rules: { 'target-size': { enabled: true } } });
	return result.violations.map(v => v.id + ' (' + v.help + '): ' + v.nodes.slice(0, 3).map(n => n.html.slice(0, 120)).join(' | '));
}`

// extraTabs bounds the key presses beyond one for each control: a date or a frame takes several.
const extraTabs = 200

// audit is the state of a Browser whose Inspect also checks accessibility.
type audit struct {
	axe       string
	addresses []string
	frames    []string // the sets of controls around a main part that were walked through
}

// Audit makes each later Inspect also run axe-core, in dark at 390 pixels and in light at 1,280, and walk through the
// page by Tab: each control must be reached and show the focus, and the first must skip a navigation.
// It skips the test if axe-core is not installed.
func (b *Browser) Audit() {
	b.tb.Helper()
	folder, err := os.Getwd()
	for err == nil {
		if axe, err := os.ReadFile(filepath.Join(folder, axeFile)); err == nil {
			b.audit = &audit{axe: string(axe)}
			return
		}
		if _, err := os.Stat(filepath.Join(folder, "go.mod")); err == nil || folder == filepath.Dir(folder) {
			break
		}
		folder = filepath.Dir(folder)
	}
	suitetest.Missing(b.tb, "this test needs axe-core: run 'npm ci --prefix scripts/js'")
}

// Audited returns the addresses of the pages that were inspected since Audit.
func (b *Browser) Audited() []string { return b.audit.addresses }

// beginAudit marks the page as busy until end is called, so that a live page stays as it is.
func (b *Browser) beginAudit() (end func()) {
	b.tb.Helper()
	b.audit.addresses = append(b.audit.addresses, Eval[string](b, `() => (document.body.ariaBusy = 'true', location.href)`))
	if !Eval[bool](b, `() => Boolean(window.axe)`) {
		run(b, chromedp.Evaluate[bool](b.audit.axe+";true"))
	}
	return func() { Eval[bool](b, `() => (document.body.ariaBusy = null, true)`) }
}

// Violations returns what axe-core finds on the page as it is now. It needs Audit.
func (b *Browser) Violations() []string {
	b.tb.Helper()
	b.Text()
	defer b.beginAudit()()
	return b.axeFaults()
}

func (b *Browser) axeFaults() []string { b.tb.Helper(); return Eval[[]string](b, runAxe) }

func (b *Browser) keyboardFaults() []string {
	b.tb.Helper()
	presses := Eval[int](b, keyboardWalk, b.audit.frames)
	if frame := Eval[string](b, `() => tabFrame`); !slices.Contains(b.audit.frames, frame) {
		b.audit.frames = append(b.audit.frames, frame)
	}
	for left := presses + extraTabs; presses > 0 && left > 0; presses = Eval[int](b, `() => tabsMissing()`) {
		for range presses {
			call(b, input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: "rawKeyDown", Key: "Tab", Code: "Tab", WindowsVirtualKeyCode: 9})
		}
		left -= presses
	}
	return Eval[[]string](b, `() => tabFaults()`)
}
