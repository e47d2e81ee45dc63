package browsertest

import (
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

//go:embed inspect.js
var inspection string

// Hostile is a name that tries to be markup, a formula, and to reverse what follows it.
// HostileShown is what a page must make of it.
const (
	Hostile      = "=1+1 <script>x()</script>\"><marquee>\u202e"
	HostileShown = `=1+1 <script>x()</script>"><marquee>`
)

// Inspect checks labels, contrast, headings, overflow, broken words and injected markup, at
// 390 and 1,280 pixels, light and dark. If CUSTODY_SCREENSHOTS names a folder, it leaves pictures there.
func (b *Browser) Inspect(name string) {
	b.tb.Helper()
	b.Text()
	if b.audit != nil {
		defer b.beginAudit()()
	}
	for _, width := range []int64{390, 1280} {
		run(b, chromedp.EmulateViewport(width, 844))
		for _, scheme := range []string{"dark", "light"} {
			features := []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}
			call(b, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: features})
			view := fmt.Sprintf("%s-%d-%s", name, width, scheme)
			faults := Eval[[]string](b, inspection)
			if b.audit != nil && (width == 390) == (scheme == "dark") {
				faults = append(faults, b.axeFaults()...)
			}
			if b.audit != nil && width == 390 && scheme == "light" {
				faults = append(faults, b.keyboardFaults()...)
			}
			for _, fault := range faults {
				b.tb.Errorf("%s: %s", view, fault)
			}
			b.keep(view+".png", func() []byte { return run(b, chromedp.FullScreenshot(100)) })
		}
	}
}

// Screenshot returns the top of the page as a PNG of the given size.
func (b *Browser) Screenshot(width, height int64) []byte {
	b.tb.Helper()
	run(b, chromedp.EmulateViewport(width, height))
	b.Text()
	return run(b, chromedp.CaptureScreenshot())
}

func (b *Browser) keep(name string, content func() []byte) {
	if folder := os.Getenv("CUSTODY_SCREENSHOTS"); folder != "" {
		if err := os.WriteFile(filepath.Join(folder, name), content(), 0o644); err != nil {
			b.tb.Error(err)
		}
	}
}

var pdfPage = regexp.MustCompile(`/Type /Page\b`)

// Print demands a number of pages on both Letter and A4, and returns the PDF on A4.
func (b *Browser) Print(name string, pages int) []byte {
	b.tb.Helper()
	letter := run(b, chromedp.PrintToPDF(chromedp.PDFPaper(chromedp.PaperLetter), chromedp.PDFPreferCSSPageSize()))
	if got := len(pdfPage.FindAll(letter, -1)); got != pages {
		b.tb.Errorf("%s prints on %d pages of Letter, expected %d", name, got, pages)
	}
	pdf := run(b, chromedp.PrintToPDF(chromedp.PDFPaper(chromedp.PaperA4), chromedp.PDFPreferCSSPageSize()))
	b.keep(name+".pdf", func() []byte { return pdf })
	if got := len(pdfPage.FindAll(pdf, -1)); got != pages {
		b.tb.Errorf("%s prints on %d pages, expected %d", name, got, pages)
	}
	return pdf
}

// Scan reads the QR codes on the first page of a PDF, or skips the test without the programs for it.
func (b *Browser) Scan(pdf []byte) []string {
	b.tb.Helper()
	return b.scan(pdf, "-gray", "-r", "300", "-l", "1")
}

// ScanThermal is Scan for a page as a tag printer makes it: at 203 dpi, and without shades of grey.
func (b *Browser) ScanThermal(pdf []byte, page int) []string {
	b.tb.Helper()
	return b.scan(pdf, "-mono", "-r", "203", "-f", fmt.Sprint(page), "-l", fmt.Sprint(page))
}

// ScanArea is Scan for a part of the first page, given in inches from its top left corner.
func (b *Browser) ScanArea(pdf []byte, left, top, width, height float64) []string {
	b.tb.Helper()
	dots := func(inches float64) string { return fmt.Sprint(int(inches * 300)) }
	return b.scan(pdf, "-gray", "-r", "300", "-l", "1", "-x", dots(left), "-y", dots(top), "-W", dots(width), "-H", dots(height))
}

func (b *Browser) scan(pdf []byte, rasterFlags ...string) []string {
	b.tb.Helper()
	output := func(program string, args ...string) []byte {
		out, err := exec.Command(program, args...).Output()
		if errors.Is(err, exec.ErrNotFound) {
			suitetest.Missing(b.tb, "reading QR codes needs %s", program)
		} else if err != nil {
			b.tb.Fatalf("%s: %v", program, err)
		}
		return out
	}
	image := output("pdftoppm", append(rasterFlags, b.file("page.pdf", pdf))...)
	return strings.Fields(string(output("zbarimg", "--quiet", "--raw", "--nodbus", "-Sdisable", "-Sqrcode.enable", b.file("page.pnm", image))))
}
