package browsertest

import (
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

// Measure returns the larger number of pages on Letter and A4, and the size of the smallest printed type.
func (b *Browser) Measure(name string) (pages int, points float64) {
	b.tb.Helper()
	letter := run(b, chromedp.PrintToPDF(chromedp.PDFPaper(chromedp.PaperLetter), chromedp.PDFPreferCSSPageSize()))
	a4 := run(b, chromedp.PrintToPDF(chromedp.PDFPaper(chromedp.PaperA4), chromedp.PDFPreferCSSPageSize()))
	b.keep(name+".pdf", func() []byte { return letter })
	call(b, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Media: "print"})
	defer call(b, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{})
	pixels := Eval[float64](b, `() => Math.min(...[...document.body.querySelectorAll('*')]
		.filter(e => e.textContent.trim() && e.checkVisibility()).map(e => parseFloat(getComputedStyle(e).fontSize)))`)
	return max(len(pdfPage.FindAll(letter, -1)), len(pdfPage.FindAll(a4, -1))), pixels * 72 / 96
}
