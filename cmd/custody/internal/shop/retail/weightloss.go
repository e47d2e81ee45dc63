package retail

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes about goods that come back with another weight than scales can explain.
const (
	WeightLost   fault.Code = "weight-lost" // a warning
	WeightGained fault.Code = "weight-gained"
	NotPolishing fault.Code = "not-polishing" // more, or something else, is missing than bench work takes
	WhichMetal   fault.Code = "which-metal"
)

// lossPercentMax is the most of a metal part that counts as lost at the bench, as for a melt.
const lossPercentMax = 10

// weighedPiece is a piece with the items that are set in it. A piece that is not made yet has no id.
type weighedPiece struct {
	view     *custodyv1.ItemView
	children []*custodyv1.ItemView
	name     string
}

// piecePart is an item set in a piece, or a line of its bill.
type piecePart struct {
	rules.Matter
	name        string
	composition []*custodyv1.Constituent // nil if it is not known
	item        *custodyv1.ItemRef
	line        uint32
}

func newPiecePart(goods *custodyv1.BillLine) piecePart {
	return piecePart{Matter: telling.MatterOf(goods), name: format.Name(goods), composition: goods.Composition}
}

func (w weighedPiece) parts() (parts []piecePart) {
	for _, child := range w.children {
		m := child.Matter
		part := newPiecePart(&custodyv1.BillLine{
			Material: m.GetMaterial(), Form: m.GetForm(), Count: m.GetCount(), Composition: m.GetComposition(),
			Mass: &custodyv1.Mass{Micrograms: m.GetMicrograms()},
		})
		part.item = &custodyv1.ItemRef{Item: child.Item, Prev: child.Prev}
		parts = append(parts, part)
	}
	for i, line := range w.view.Matter.GetBill() {
		part := newPiecePart(line)
		part.line = uint32(i + 1)
		parts = append(parts, part)
	}
	return parts
}

// recorded returns the weight that the ledger compares a new one with.
func (w weighedPiece) recorded() (sum uint64) {
	if m := w.view.Matter; m.GetMaterial() != 0 { // loose goods are compared with what their origin accounts for
		for _, component := range m.Origin {
			sum += component.Micrograms
		}
		return sum
	}
	for _, part := range w.parts() {
		if part.Mass == 0 || w.view.Matter.GetBillIncomplete() {
			return w.view.Matter.GetMicrograms()
		}
		sum += part.Mass
	}
	return cmp.Or(sum, w.view.Matter.GetMicrograms())
}

func (w weighedPiece) fitsScales(now *custodyv1.Mass) bool {
	return rules.WithinTolerance(w.recorded(), now.Micrograms)
}

// weighReturn turns the new weight of a piece that comes back lighter into a loss of metal.
func (s *Returns) weighReturn(ctx context.Context, p *planning.Plan, in TakingIn) error {
	if in.Mass == nil || p.Obstacle != nil || p.Record() == nil {
		return nil
	}
	piece := weighedPiece{view: p.Record().View, name: p.Goods.Label}
	for _, child := range piece.view.Matter.GetChildren() {
		found, err := s.core.Client.GetItem(ctx, wire.ItemID(child), client.Linearizable)
		if err != nil {
			return err
		}
		piece.children = append(piece.children, found.Item)
	}
	if piece.recorded() == 0 || piece.fitsScales(in.Mass) {
		return nil
	}
	if err := s.addLoss(ctx, p, piece, in); err != nil {
		return err
	}
	p.Body().(*custodyv1.Reenter).Mass = nil
	return nil
}

// addLoss adds to a plan the rework that records what a piece has lost. Only metal is lost in this way.
func (s *Returns) addLoss(ctx context.Context, p *planning.Plan, piece weighedPiece, in TakingIn) error {
	was, now := piece.recorded(), in.Mass.Micrograms
	weight := func(micrograms uint64) string {
		return vocabulary.Rounded(micrograms, cmp.Or(in.Mass.Unit, custodyv1.Unit_UNIT_GRAM), 3)
	}
	refuse := func(code fault.Code, field, why string) error {
		what := fmt.Sprintf("%s weighs %s, and the record says %s. %s", piece.name,
			weight(now), weight(was), cmp.Or(workshop.UnitHint(in.Mass, was), why))
		return &business.Refusal{
			Refused: &client.Refused{Reason: ledger.DifferenceTooLarge, Message: what}, Fault: fault.New(code, field, "%s", what),
		}
	}
	if now > was {
		return refuse(WeightGained, "mass", "A gain is no loss: something was added, or these are other goods.")
	}
	lost := was - now
	var metals []piecePart
	var listed []string
	stoneFits := false
	for _, part := range piece.parts() {
		if part.Material == custodyv1.Material_MATERIAL_METAL {
			metals = append(metals, part)
			listed = append(listed, fmt.Sprintf("%d for %s", len(metals), part.name))
		}
		stoneFits = stoneFits || telling.IsStone(part.Material) && part.Mass/uint64(max(part.Count, 1)) <= lost
	}
	switch m := piece.view.Matter; {
	case len(metals) == 0 && telling.IsStone(m.GetMaterial()):
		return refuse(NotPolishing, "mass", "Stones do not lose weight by themselves: one may be missing, chipped, recut, heated or exchanged.")
	case len(metals) == 0 || m.GetCount() > 1:
		return refuse(NotPolishing, "mass", "A loss is recorded only for the metal of one finished piece.")
	case int(in.Metal) > len(metals), in.Metal == 0 && len(metals) > 1:
		return refuse(WhichMetal, "metal", "Say which metal was worked on: "+strings.Join(listed, ", ")+".")
	}
	metal := metals[max(in.Metal, 1)-1]
	if lost > cmp.Or(metal.Mass, was)*lossPercentMax/100 {
		return refuse(NotPolishing, "mass",
			fmt.Sprintf("That is over %d %% of its metal, more than setting and polishing take.", lossPercentMax))
	}
	body := &custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_REWORK, Inputs: []*custodyv1.ItemRef{{Item: piece.view.Item, Prev: piece.view.Prev}},
	}
	if metal.item != nil {
		body.Filings = []*custodyv1.Filing{{Item: metal.item, Micrograms: lost}}
		for _, c := range typedgoods.Composition(typedgoods.Proportions(metal.composition), lost) {
			body.Balances = append(body.Balances, &custodyv1.Balance{
				Material: metal.Material, Metal: c.Metal, LossMicrograms: c.Micrograms,
			})
		}
	} else {
		body.LineLoss = &custodyv1.LineLoss{BillLine: metal.line, Micrograms: lost}
	}
	p.Then(p.Step(body, wire.ItemID(piece.view.Item)))
	message := fmt.Sprintf("It is %s lighter: %s instead of %s. You sign that only metal was lost (%s), and that every stone is there, unchanged.",
		weight(lost), weight(now), weight(was), metal.name)
	if stoneFits {
		message += " A missing stone could weigh as much, so count them."
	}
	p.Warn(business.Warning{Code: WeightLost, Field: "mass", Message: message})
	p.Text += fmt.Sprintf(" It has lost %s of metal, and now weighs %s.", weight(lost), weight(now))
	return nil
}
