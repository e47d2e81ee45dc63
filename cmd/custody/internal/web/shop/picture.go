package shop

import (
	"html/template"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Some of the drawings in the cuts.svg of package look.
const (
	stoneDrawing = "stone" // also what look.Drawn gives if it knows nothing of the goods
	ringDrawing  = "ring"  // it has a stone
	bandDrawing  = "band"
	metalDrawing = "metal"
)

// impliesRing matches the words by which a shop lists a ring without calling it one: its profile, or a finger size.
var impliesRing = lazyregexp.New(`(?i)\b(comfort[ -]fit|half[ -]round|signet|eternity|(sz|size)\W{0,3}([3-9]|1[0-5])\b)`)

func pictureOf(l *stock.Item) look.Picture {
	if l.HasPicture {
		return look.Picture{Photo: template.URL("photo/" + l.ID.String())}
	}
	g := l.Goods
	if g.GetForm() == custodyv1.Form_FORM_PIECE {
		return look.Picture{Drawing: pieceDrawing(l.Name, l.Details, l.IsPlainMetal())}
	}
	return look.Drawn(rules.Matter{Material: g.GetMaterial(), Stage: g.GetStage(), Count: g.GetCount()}, g.GetDescription().GetShape(), l.Name)
}

// pieceDrawing chooses the drawing for jewelry by the shop's name for it, or else by its notes, which may have a category.
// Several equal pieces have the drawing of one piece.
func pieceDrawing(name, notes string, isPlainMetal bool) string {
	drawing := look.Drawn(rules.Matter{}, "", name+"\n"+notes).Drawing
	if drawing == stoneDrawing && impliesRing.MatchString(name) {
		drawing = ringDrawing
	}
	switch {
	case isPlainMetal && drawing == ringDrawing:
		return bandDrawing
	case isPlainMetal && drawing == stoneDrawing:
		return metalDrawing
	}
	return drawing
}
