package rules

import (
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// itemRegister: a party states that it holds and owns goods new to the ledger.
func (j *judge) itemRegister(body *custodyv1.ItemRegister) *ledger.Rejection {
	rejection := checkRegistration(body)
	if rejection == nil {
		rejection = j.checkAsOf(body)
	}
	if rejection != nil {
		rejection.Field = "item_register." + rejection.Field
		return rejection
	}
	if rejection := j.checkReference(body.Reference, "item_register.reference"); rejection != nil {
		return rejection
	}
	id := ledger.NewItemID(j.event.ID, 0)
	j.putReference(body.Reference, id)
	j.claim(id, body.OutsideIds)
	j.state.putMatter(Registered(id, body))
	j.state.putItem(Item{
		ID:         id,
		Status:     Live,
		Registrant: j.party.ID,
		Registered: j.index,
		Last:       j.event.ID,
		LastIndex:  j.index,
		Born:       j.event.OccurredAt,
		Occurred:   j.event.OccurredAt,
		Custody:    Inside(j.party.ID),
		Title:      Sole(Inside(j.party.ID)),
		Amendable:  true,
	})
	return nil
}

// checkReference refuses a reference under which the party already has a live item.
func (j *judge) checkReference(reference []byte, field string) *ledger.Rejection {
	if len(reference) == 0 {
		return nil
	}
	if earlier, ok := j.state.Registration(j.party.ID, ledger.Reference(reference)); ok && j.live(earlier) {
		return ledger.RejectField(ledger.ReferenceTaken, field, "item %s is registered under this reference already", earlier)
	}
	return nil
}

func (j *judge) putReference(reference []byte, id ledger.ItemID) {
	if len(reference) > 0 {
		j.state.putRegistration(Registration{Party: j.party.ID, Reference: ledger.Reference(reference), Item: id})
	}
}

func (j *judge) live(id ledger.ItemID) bool {
	item, ok := j.state.Item(id)
	return ok && item.Status == Live
}

// checkRegistration looks at nothing but what the registration says.
// In an amendment of a piece, set has the matter of the items that are set in the piece.
func checkRegistration(body *custodyv1.ItemRegister, set ...Matter) *ledger.Rejection {
	g := registeredGoods(body)
	if rejection := g.check(); rejection != nil {
		return rejection
	}
	if rejection := checkCountries(body.ProcessedIn, body.CustomsOrigin, body.ExportedFrom); rejection != nil {
		return rejection
	}
	if rejection := checkOutsideIDs(body.OutsideIds, body.Material, body.Form); rejection != nil {
		return rejection
	}
	if len(body.EarlierItem) > 0 && body.Acquisition != custodyv1.Acquisition_ACQUISITION_TRADE_IN {
		return ledger.RejectField(ledger.InvalidField, "earlier_item", "only a trade-in has an earlier record; leave it out")
	}
	if body.Form == piece {
		return checkPiece(body, set)
	}
	switch {
	case len(body.Bill) > 0 || body.BillIncomplete:
		return ledger.RejectField(ledger.FormInvalid, "bill", "only a piece has a bill of materials; leave it out")
	case len(body.Origin) == 0:
		return ledger.RejectField(ledger.MissingField, "origin", "goods say where they come from; if that is not known, that their origin is unknown")
	}
	if rejection := g.checkOrigin(body.Origin); rejection != nil {
		return rejection
	}
	return g.checkHS()
}

// checkPiece checks the registration of a piece. Its origin and treatments belong in its bill of materials, and its
// parts must fit its gross mass.
func checkPiece(body *custodyv1.ItemRegister, set []Matter) *ledger.Rejection {
	switch {
	case len(body.Origin) > 0:
		return ledger.RejectField(ledger.FormInvalid, "origin", "a piece has the origins of its bill; leave it out")
	case body.Treatments != nil:
		return ledger.RejectField(ledger.TreatmentInvalid, "treatments", "the parts of a piece are treated; say so in its bill")
	case len(body.Bill)+len(set) == 0 && !body.BillIncomplete:
		return ledger.RejectField(ledger.MissingField, "bill", "a piece says what it is made of")
	}
	parts := weightOf(set)
	for _, line := range body.Bill {
		if rejection := checkLine(line, body.Count); rejection != nil {
			rejection.Field = "bill." + rejection.Field
			return rejection
		}
		parts.add(line.Mass.GetMicrograms())
	}
	gross := body.Mass.GetMicrograms()
	if gross != 0 && parts.exact(body.BillIncomplete) && parts.known != gross {
		return ledger.RejectField(ledger.MassMismatch, "bill", "the lines add up to %d micrograms, the piece weighs %d", parts.known, gross)
	}
	if rejection := parts.within(gross, "bill"); rejection != nil || body.HsCode == "" {
		return rejection
	}
	return checkPieceHS(body.HsCode, append(lines(body.Bill), set...), body.BillIncomplete)
}

// checkLine validates a line of a bill of materials. For several equal pieces, the line must divide evenly among
// them.
func checkLine(line *custodyv1.BillLine, pieces uint32) *ledger.Rejection {
	if line.Form == piece {
		return ledger.RejectField(ledger.FormInvalid, "form", "a piece is no part of a bill; register it and set it in")
	}
	g := lineGoods(line)
	if rejection := g.check(); rejection != nil {
		return rejection
	}
	if len(line.Origin) > 0 {
		if rejection := g.checkOrigin(line.Origin); rejection != nil {
			return rejection
		}
	}
	if pieces < 2 {
		return nil
	}
	switch {
	case line.Form == single:
		return ledger.RejectField(ledger.CountInvalid, "form", "one thing is in one piece; of %d pieces the line is of as many parts", pieces)
	case line.Mass.GetMicrograms()%uint64(pieces) != 0 || line.Count%pieces != 0:
		return ledger.RejectField(ledger.CountInvalid, "count", "the line is not the same in each of %d equal pieces", pieces)
	}
	return nil
}

func checkCountries(processedIn, customsOrigin, exportedFrom string) *ledger.Rejection {
	for _, c := range [...]struct{ field, code string }{
		{"processed_in", processedIn}, {"customs_origin", customsOrigin}, {"exported_from", exportedFrom},
	} {
		if c.code != "" && !ledger.IsCountry(c.code) {
			return ledger.RejectField(ledger.CountryInvalid, c.field, "%q is not an ISO 3166-1 alpha-2 code", c.code)
		}
	}
	return nil
}

// checkAsOf refuses a statement about a producer's state ownership that is dated in the future.
func (j *judge) checkAsOf(body *custodyv1.ItemRegister) *ledger.Rejection {
	if rejection := j.asOf(body.Origin, "origin"); rejection != nil {
		return rejection
	}
	for _, line := range body.Bill {
		if rejection := j.asOf(line.Origin, "bill.origin"); rejection != nil {
			return rejection
		}
	}
	return nil
}

func (j *judge) asOf(origin []*custodyv1.OriginComponent, field string) *ledger.Rejection {
	for _, c := range origin {
		if c.OwnershipAsOfMs > later(j.now, ledger.OccurredAheadMax) {
			return ledger.RejectField(ledger.OccurredAhead, field+".ownership_as_of_ms", "%s is after ledger time %s", date(c.OwnershipAsOfMs), date(j.now))
		}
	}
	return nil
}

// checkOrigin validates the components of an origin. They must add up to the mass, for an alloy metal by metal.
func (g *goods) checkOrigin(origin []*custodyv1.OriginComponent) *ledger.Rejection {
	if g.mass == nil || g.metal != 0 {
		return g.checkWholeOrigin(origin)
	}
	var totals amounts
	for i, component := range origin {
		if component.Micrograms == 0 {
			return ledger.RejectField(ledger.MissingField, "origin.micrograms", "the goods have a mass, so each component has one")
		}
		for _, other := range origin[:i] {
			if sameOrigin(component, other) {
				return ledger.RejectField(ledger.RepeatedField, "origin", "two components differ in their micrograms only; add them up")
			}
		}
		if rejection := g.checkComponent(component); rejection != nil {
			return rejection
		}
		totals[metalSlot(component.Metal)] += component.Micrograms // at most 64 × 9·10^15
	}
	if g.material != metal {
		if total := totals[metalSlot(0)]; total != g.mass.Micrograms {
			return ledger.RejectField(ledger.MassMismatch, "origin", "the components add up to %d micrograms, the goods weigh %d", total, g.mass.Micrograms)
		}
		return nil
	}
	for _, c := range g.composition {
		if total := totals[metalSlot(c.Metal)]; total != c.Micrograms {
			return ledger.RejectField(ledger.MassMismatch, "origin", "the components of %s add up to %d micrograms, the composition has %d", vocabulary.Word(c.Metal), total, c.Micrograms)
		}
		totals[metalSlot(c.Metal)] = 0
	}
	for _, component := range origin {
		if totals[metalSlot(component.Metal)] != 0 {
			return ledger.RejectField(ledger.MassMismatch, "origin.metal", "the composition has no %s", vocabulary.Word(component.Metal))
		}
	}
	return nil
}

func sameOrigin(a, b *custodyv1.OriginComponent) bool {
	if a.Kind != b.Kind || a.Metal != b.Metal || len(a.Countries) != len(b.Countries) {
		return false
	}
	for i := range a.Countries {
		if a.Countries[i] != b.Countries[i] {
			return false
		}
	}
	return a.Mine == b.Mine && a.Producer == b.Producer && a.StateOwnership == b.StateOwnership && a.OwnershipAsOfMs == b.OwnershipAsOfMs &&
		a.Refiner == b.Refiner && a.RefinerId == b.RefinerId
}

func (g *goods) checkComponent(c *custodyv1.OriginComponent) *ledger.Rejection {
	if rejection := checkCountryList(c.Countries, "origin.countries"); rejection != nil {
		return rejection
	}
	if rejection := g.checkOriginKind(c.Kind); rejection != nil {
		return rejection
	}
	fromGround := mined(c.Kind)
	switch {
	case g.material == metal && c.Metal == 0:
		return ledger.RejectField(ledger.MissingField, "origin.metal", "of a metal, each component says which metal it is")
	case g.material != metal && c.Metal != 0:
		return ledger.RejectField(ledger.CompositionInvalid, "origin.metal", "only metals have components of a metal; leave it out")
	case fromGround && len(c.Countries) == 0:
		return ledger.RejectField(ledger.CountryInvalid, "origin.countries", "mined goods name every possible mining country; if none is known, the origin is unknown")
	case cultivated(c.Kind) && len(c.Countries) == 0:
		return ledger.RejectField(ledger.CountryInvalid, "origin.countries", "name every country that the goods may be farmed or grown in")
	case !fromGround && !cultivated(c.Kind) && c.Kind != custodyv1.OriginKind_ORIGIN_KIND_GRANDFATHERED && len(c.Countries) > 0:
		return ledger.RejectField(ledger.CountryInvalid, "origin.countries", "only mined and grandfathered goods have mining countries")
	case !fromGround && c.Mine != "":
		return ledger.RejectField(ledger.NatureMismatch, "origin.mine", "only mined goods have a mine")
	case c.StateOwnership != 0 && c.Producer == "":
		return ledger.RejectField(ledger.MissingField, "origin.producer", "state ownership is a statement about a producer; name it")
	case (c.StateOwnership == 0) != (c.OwnershipAsOfMs == 0):
		return ledger.RejectField(ledger.MissingField, "origin.ownership_as_of_ms", "state ownership and the day it was so stand together; give both or neither")
	}
	return checkRefiner(c.Refiner, c.RefinerId, g.material == metal, "origin.")
}

// checkRefiner checks the name and RMI id of a refiner. Either may be absent.
func checkRefiner(name, id string, ofMetal bool, path string) *ledger.Rejection {
	digits, isID := strings.CutPrefix(id, "CID")
	switch {
	case name == "" && id == "":
	case !ofMetal:
		return ledger.RejectField(ledger.MaterialMismatch, path+"refiner", "only metals have a refiner; in a piece, name the line of the metal")
	case name == "":
		return ledger.RejectField(ledger.MissingField, path+"refiner", "an RMI id stands beside the refiner's name")
	case id != "" && (!isID || strings.Trim(digits, "0123456789") != ""):
		return ledger.RejectField(ledger.InvalidField, path+"refiner_id", "%q is no RMI id; expected CID and six digits", id)
	}
	return nil
}

// checkOriginKind: what grew in a laboratory was not mined, and the other way round.
func (g *goods) checkOriginKind(kind custodyv1.OriginKind) *ledger.Rejection {
	grown := kind == custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN || kind == grownIn
	composite := g.nature == custodyv1.Nature_NATURE_COMPOSITE
	found := g.nature == custodyv1.Nature_NATURE_NATURAL || g.nature == 0 && !g.natureUnknown || composite
	switch {
	case grown && g.nature != custodyv1.Nature_NATURE_LAB_GROWN && !composite:
		return ledger.RejectField(ledger.NatureMismatch, "origin.kind", "only laboratory-grown and composite goods have laboratory-grown origin")
	case g.nature == custodyv1.Nature_NATURE_LAB_GROWN && !grown && kind != custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN:
		return ledger.RejectField(ledger.NatureMismatch, "origin.kind", "laboratory-grown goods have laboratory-grown or unknown origin")
	case kind == farmedIn && g.nature != custodyv1.Nature_NATURE_CULTURED:
		return ledger.RejectField(ledger.NatureMismatch, "origin.kind", "only cultured pearls are farmed")
	case mined(kind) && !found:
		return ledger.RejectField(ledger.NatureMismatch, "origin.kind", "only natural and composite goods, metals and other materials are mined")
	}
	return nil
}

// mined tells whether an origin is a place in the ground.
func mined(kind custodyv1.OriginKind) bool {
	return kind == custodyv1.OriginKind_ORIGIN_KIND_MINED || kind == custodyv1.OriginKind_ORIGIN_KIND_BY_PRODUCT
}

const (
	farmedIn = custodyv1.OriginKind_ORIGIN_KIND_FARMED_IN
	grownIn  = custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN
)

// cultivated reports whether an origin is the place of a farm or a laboratory.
func cultivated(kind custodyv1.OriginKind) bool { return kind == farmedIn || kind == grownIn }

// itemVoid: the registrant takes its registration back before the first offer.
func (j *judge) itemVoid(*custodyv1.ItemVoid) *ledger.Rejection {
	item, rejection := j.item()
	if rejection != nil {
		return rejection
	}
	switch {
	case item.Registrant != j.party.ID:
		return ledger.RejectField(ledger.NotRegistrant, "item_void.item", "another party registered the item; only the registrant may void it")
	case item.Offered:
		return ledger.RejectField(ledger.AlreadyOffered, "item_void.item", "the item was offered, released or worked on before; its registration can no longer be taken back")
	case j.version >= ledger.RulesVersion3 && (len(item.Title) > 1 || item.Owner().Party != j.party.ID):
		return ledger.RejectField(ledger.AlreadyOffered, "item_void.item", "another party has a share of the item; its registration can no longer be taken back")
	}
	if rejection := free(item, change); rejection != nil {
		return rejection
	}
	item.Status = Voided
	j.put(item)
	return nil
}

// Registered gives what a recorded registration says that an item is made of.
func Registered(id ledger.ItemID, body *custodyv1.ItemRegister) Matter {
	g := registeredGoods(body)
	m := g.matter()
	m.Item, m.Model = id, body.Model
	m.Origin = components(body.Origin)
	m.Bill, m.Incomplete = lines(body.Bill), body.BillIncomplete
	if m.Mass == 0 {
		m.deriveGross(weightOf(m.Bill))
	}
	return m
}

// Claimed gives the outside ids that a recorded registration claims; none for nil.
func Claimed(body *custodyv1.ItemRegister) []OutsideID {
	var ids []OutsideID
	for _, id := range body.GetOutsideIds() {
		ids = append(ids, outsideID(id))
	}
	return ids
}

func components(origin []*custodyv1.OriginComponent) []Component {
	if len(origin) == 0 {
		return nil
	}
	list := make([]Component, len(origin))
	for i, c := range origin {
		list[i] = Component{Micrograms: c.Micrograms, Source: Source{
			Metal: c.Metal, Kind: c.Kind, Countries: strings.Join(c.Countries, " "), Mine: c.Mine, Producer: c.Producer,
			StateOwnership: c.StateOwnership, OwnershipAsOf: c.OwnershipAsOfMs, Refiner: c.Refiner, RefinerID: c.RefinerId,
		}}
	}
	return list
}

// lines are the matter of checked bill lines. Where a line is silent about its
// origin, that is unknown.
func lines(bill []*custodyv1.BillLine) []Line {
	if len(bill) == 0 {
		return nil
	}
	list := make([]Line, len(bill))
	for i, line := range bill {
		g := lineGoods(line)
		list[i] = g.matter()
		list[i].Origin = components(line.Origin)
		if len(line.Origin) == 0 {
			list[i].Origin = unknown(list[i])
		}
		list[i].deriveComposition()
	}
	return list
}

// MassIn returns the micrograms of one metal in a valid line.
func MassIn(line *custodyv1.BillLine, metal custodyv1.Metal) (micrograms uint64) {
	for _, c := range lines([]*custodyv1.BillLine{line})[0].Origin {
		if c.Metal == metal {
			micrograms += c.Micrograms
		}
	}
	return micrograms
}
