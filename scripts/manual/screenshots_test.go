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

	"github.com/custodyledger/custodyledger/ledger/report/browsertest"
)

var saveScreenshots = flag.Bool("screenshots", false, "rewrite the pictures in docs/images")

// shot is a picture of a page, which must show a text.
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
		shot{"report", "file://" + s.path("ring-origin.html"), "Canada", 900, 880},
		shot{"us-statement", "file://" + s.path("ring-us.html"), "Corner Shop", 760, 730},
		shot{"check", checkPage, "Canada", 420, 630},
	)
}

// paperScreenshots shows files that the later guides have written.
func (s *stage) paperScreenshots(t *testing.T) {
	takeShots(t,
		shot{"certificate", "file://" + s.path("ring-certificate.html"), "Canada", 800, 1080},
		shot{"audit-report", "file://" + s.path("report.html"), "Example Audit", 860, 760},
	)
}

func takeShots(t *testing.T, shots ...shot) {
	browser := browsertest.New(t)
	for _, shot := range shots {
		browser.Open(shot.address)
		browser.Shows(shot.text)
		picture := shrink(t, browser.Screenshot(shot.width, shot.height))
		if *saveScreenshots {
			must(t, os.WriteFile(filepath.Join(root, "docs/images", shot.name+".png"), picture, 0o644))
		}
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

// shrink encodes a PNG again with its 256 most frequent colors, because git keeps every version of it.
func shrink(t *testing.T, encoded []byte) []byte {
	picture, err := png.Decode(bytes.NewReader(encoded))
	must(t, err)
	bounds := picture.Bounds()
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
