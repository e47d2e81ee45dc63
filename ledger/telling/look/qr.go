package look

import (
	"fmt"
	"html/template"
	"regexp"
	"strings"

	qr "github.com/piglig/go-qr"
)

// quietZone is the white rim that scanners need, in dots.
const quietZone = 4

var schemeAndHost = regexp.MustCompile(`^https?://[a-z0-9.:-]+/`)

// encodeQR writes scheme and host in capitals: if the path is too, the code needs a third fewer dots.
func encodeQR(address string) (*qr.QrCode, error) {
	return qr.EncodeText(schemeAndHost.ReplaceAllStringFunc(address, strings.ToUpper), qr.Low)
}

func qrSVG(address string) (template.HTML, error) {
	code, err := encodeQR(address)
	if err != nil {
		return "", err
	}
	var path strings.Builder
	for y := range code.Size() {
		for x := 0; x < code.Size(); x++ {
			from := x
			for code.Module(x, y) {
				x++
			}
			if x > from {
				fmt.Fprintf(&path, "M%d %dh%dv1h-%[3]dz", from+quietZone, y+quietZone, x-from)
			}
		}
	}
	const svg = `<svg class="qr" viewBox="0 0 %d %[1]d" role="img" aria-label="QR code"><path d="%s"/></svg>`
	return template.HTML(fmt.Sprintf(svg, code.Size()+2*quietZone, &path)), nil
}

// QRText draws the QR code of an address for a terminal, black on white whatever its colours.
func QRText(address string) (string, error) {
	code, err := encodeQR(address)
	if err != nil {
		return "", err
	}
	blocks := map[[2]bool]rune{{false, false}: ' ', {true, false}: '▀', {false, true}: '▄', {true, true}: '█'}
	var text strings.Builder
	for y := -quietZone; y < code.Size()+quietZone; y += 2 {
		text.WriteString("\x1b[30;107m")
		for x := -quietZone; x < code.Size()+quietZone; x++ {
			text.WriteRune(blocks[[2]bool{code.Module(x, y), code.Module(x, y+1)}])
		}
		text.WriteString("\x1b[0m\n")
	}
	return text.String(), nil
}
