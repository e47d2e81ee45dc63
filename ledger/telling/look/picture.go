package look

import (
	"encoding/base64"
	"html/template"
	"regexp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Picture stands for goods: a photo, or else a drawing.
type Picture struct {
	Photo   template.URL
	Drawing string // the name of one in cuts.svg
}

// jewelry matches the names of pieces. Each group is named after its drawing; the first that matches counts.
var jewelry = regexp.MustCompile(`(?i)\b(?:(?P<ring>rings?)|(?P<band>band|bangle|cuff)|(?P<hoops>hoops?|huggies)|(?P<studs>studs?|earrings?)|` +
	`(?P<pendant>pendant|necklace|charm|locket)|(?P<bracelet>bracelet|anklet)|(?P<pearls>strand)|(?P<links>chain))\b`)

// Drawn chooses the drawing for goods of a shape; own is what the shop calls a piece.
func Drawn(m rules.Matter, shape, own string) Picture {
	switch found := jewelry.FindStringSubmatch(own); {
	case found != nil:
		shape = jewelry.SubexpNames()[1+slices.Index(found[1:], found[0])]
	case m.Material == custodyv1.Material_MATERIAL_METAL || m.Material == custodyv1.Material_MATERIAL_OTHER:
		shape = "metal"
	case m.Count > 1:
		shape = "parcel"
	case m.Stage == custodyv1.Stage_STAGE_ROUGH:
		shape = "rough"
	case m.Material == custodyv1.Material_MATERIAL_PEARL:
		shape = "pearl"
	case !strings.Contains(cuts, `"cut-`+shape+`"`):
		shape = "stone"
	}
	return Picture{Drawing: shape}
}

// Photo is a picture that a page carries within itself. ok is false for a format that not
// every browser shows.
func Photo(image []byte, mediaType string) (p Picture, ok bool) {
	if !slices.Contains([]string{"image/jpeg", "image/png", "image/gif", "image/webp"}, mediaType) {
		return Picture{}, false
	}
	return Picture{Photo: template.URL("data:" + mediaType + ";base64," + base64.StdEncoding.EncodeToString(image))}, true
}
