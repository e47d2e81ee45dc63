package manual

import (
	"bufio"
	"bytes"
	"cmp"
	"flag"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

var saveScreenshots = flag.Bool("screenshots", false, "rewrite the pictures in docs/images")

// shot is a picture of a page, which must show a text. The picture ends in the first gap from height on.
type shot struct {
	name, address, text string
	width, height       int64
}

func (s *stage) screenshots(t *testing.T) {
	link, ok := s.run("shop", "custody share-link R-1")
	if !ok {
		t.Fatal(link)
	}
	checkPage := "http://" + s.net.Nodes()[0].HTTPAddress + regexp.MustCompile(`/C/\S+`).FindString(link)
	takeShots(t,
		shot{"shop", s.openShopPage(t) + "stock", "R-1", 1280, 620},
		shot{"report", "file://" + s.path("ring-origin.html"), "Botswana", 900, 880},
		shot{"us-statement", "file://" + s.path("ring-us.html"), "Corner Shop", 760, 790},
		shot{"check", checkPage, "Canada", 420, 630},
	)
}

// paperScreenshots shows files that the later guides have written.
func (s *stage) paperScreenshots(t *testing.T) {
	takeShots(t,
		shot{"certificate", "file://" + s.path("ring-certificate.html"), "Canada", 800, 1150},
		shot{"audit-report", "file://" + s.path("report.html"), "Example Audit", 860, 640},
	)
}

func takeShots(t *testing.T, shots ...shot) {
	browser := browsertest.New(t)
	for _, shot := range shots {
		browser.Open(shot.address)
		browser.Shows(shot.text)
		takeShot(t, browser, shot.name, shot.width, shot.height)
	}
}

// firstGap returns the first height, from a given one down, at which a cut passes through no line of text, paragraph, row,
// field or picture, and parts no heading or label from what follows it. The end of the page is such a gap.
const firstGap = `from => {
	const shown = selector => [...document.querySelectorAll(selector)].filter(e => e.checkVisibility());
	const boxes = shown('p, li, tr, dl > div, input, select, button, .button, img, svg').map(e => e.getBoundingClientRect());
	for (const element of shown('body :not(.unseen)')) {
		const room = element.closest('h1, h2, h3, label, legend, thead') ? 32 : 0;
		for (const text of [...element.childNodes].filter(node => node.nodeType === Node.TEXT_NODE)) {
			const range = new Range();
			range.selectNode(text);
			boxes.push(...[...range.getClientRects()].map(line => ({ top: line.top, bottom: line.bottom + room })));
		}
	}
	const isGap = y => !boxes.some(box => Math.round(box.top) < y && y < Math.round(box.bottom));
	let cut = from;
	while (!isGap(cut)) cut++;
	// Keep some of the gap as a margin.
	for (let margin = 0; margin < 16 && isGap(cut + 1); margin++) cut++;
	return Math.min(cut, innerHeight);
}`

// takeShot takes a picture of the top of the open page, down to the first gap from heightMin on.
func takeShot(t *testing.T, browser *browsertest.Browser, name string, width, heightMin int64) {
	// The window gets the height of the page, so that no bar at its lower edge covers a line.
	browser.Screenshot(width, heightMin)
	whole := browser.Screenshot(width, browsertest.Eval[int64](browser, `() => document.documentElement.scrollHeight`))
	height := browsertest.Eval[int](browser, firstGap, heightMin)
	picture := shrink(t, whole, image.Rect(0, 0, int(width), height))
	if *saveScreenshots {
		must(t, os.WriteFile(filepath.Join(root, "docs/images", name+".png"), picture, 0o644))
	}
}

// openShopPage serves the shop's page until the test ends, and returns its address.
func (s *stage) openShopPage(t *testing.T) string {
	cmd := s.command("shop", "custody open --no-browser")
	cmd.Stderr = t.Output()
	stdout, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	t.Cleanup(func() {
		cmd.Process.Kill()
		cmd.Wait()
	})
	address := regexp.MustCompile(`http://127\.0\.0\.1:\S+`)
	for lines := bufio.NewScanner(stdout); lines.Scan(); {
		if found := address.FindString(lines.Text()); found != "" {
			return found
		}
	}
	t.Fatal("custody open printed no address")
	return ""
}

// shrink encodes a part of a PNG again with its 256 most frequent colors, because git keeps every version of it.
func shrink(t *testing.T, encoded []byte, bounds image.Rectangle) []byte {
	picture, err := png.Decode(bytes.NewReader(encoded))
	must(t, err)
	counts := map[color.Color]int{}
	var palette color.Palette
	for y := range bounds.Dy() {
		for x := range bounds.Dx() {
			pixel := picture.At(x, y)
			if counts[pixel]++; counts[pixel] == 1 {
				palette = append(palette, pixel)
			}
		}
	}
	slices.SortStableFunc(palette, func(a, b color.Color) int { return cmp.Compare(counts[b], counts[a]) })
	small := image.NewPaletted(bounds, palette[:min(len(palette), 256)])
	draw.Draw(small, bounds, picture, bounds.Min, draw.Src)
	var out bytes.Buffer
	encoder := png.Encoder{CompressionLevel: png.BestCompression}
	must(t, encoder.Encode(&out, small))
	return out.Bytes()
}
