package dealer

import (
	"context"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of corrections that cannot be planned.
const (
	NotCorrectable fault.Code = "not-correctable"
	HolderOutside  fault.Code = "holder-outside"
)

// Correction replaces parts of a registration. Empty fields change nothing.
type Correction struct {
	Reason  custodyv1.CorrectReason
	Is      string   // description and numbers, as a line for stocklist.ParseGoods
	Origins []string // 1=BW/RU or 2=unknown, by origin component
	HSCode  string

	ProcessedIn, CustomsOrigin, ExportedFrom string
	// WithHolder makes it a draft that the holder countersigns.
	WithHolder bool
}

// PlanCorrection plans a correction.
func (s *Service) PlanCorrection(ctx context.Context, t Target, c Correction) (*Plan, error) {
	body, err := c.parse()
	if err != nil {
		return nil, err
	}
	p, err := s.newPlan(ctx, t)
	if err != nil {
		return nil, err
	}
	p.say("Correct the registration of", "Corrected the registration of")
	p.body = body
	body.Item = p.ref
	body.ProcessedIn = p.country("processed-in", c.ProcessedIn)
	body.CustomsOrigin = p.country("customs-origin", c.CustomsOrigin)
	body.ExportedFrom = p.country("exported-from", c.ExportedFrom)
	if c.WithHolder {
		if body.Holder = p.Line.View.GetCustody().GetParty(); len(body.Holder) == 0 {
			return nil, fault.New(HolderOutside, "", "the item is with somebody outside the ledger, who cannot countersign")
		}
		p.cosigners = &cosigners{ledger.ScopeReceive, []ledger.PartyID{wire.PartyID(body.Holder)}}
	}
	if len(body.OutsideIds) > 0 && p.item != nil && IsContested(p.item.View) {
		text := "The old number stays in the record, and so does any warning about it."
		if s.canVoid(p.item) {
			text += " To end that, void the registration and register the goods again."
		}
		p.warn(Warning{Code: OldNumberStays, Routine: true, Message: text})
	}
	return p, s.fitRules(ctx, body)
}

// OldNumberStays is the code of the warning that a correction does not end the concerns about a contested number.
const OldNumberStays fault.Code = "old-number-stays"

// canVoid reports whether the business registered an item, owns it alone, and has not offered or worked on it.
func (s *Service) canVoid(f *fetched) bool {
	for _, entry := range f.history {
		switch entry.Event.Body.(type) {
		case *custodyv1.Offer, *custodyv1.Release, *custodyv1.Transform:
			return false
		}
	}
	v := f.View
	return v.Registration != nil && s.isMe(v.RegisteredBy) && s.owns(v) && len(v.GetTitle().GetShares()) == 1
}

func (c Correction) parse() (*custodyv1.Correct, error) {
	goods, err := stocklist.ParseGoods(c.Is)
	if err != nil {
		return nil, fault.At("is", err)
	}
	err = goods.Refuse("a correction changes descriptions and numbers", "mass", "basis", "count", "equal", "material",
		"form", "nature", "stage", "alloy", "fineness", "treatments", "hs", "origin", "mine", "producer", "from", "line", "metal", "refiner", "refiner-id")
	if err != nil {
		return nil, fault.New(NotCorrectable, "is", "%w", err)
	}
	body := &custodyv1.Correct{Reason: c.Reason, HsCode: c.HSCode, Description: goods.Description, OutsideIds: goods.OutsideIDs}
	for _, text := range c.Origins {
		number, originText, _ := strings.Cut(text, "=")
		n, err := strconv.ParseUint(number, 10, 32)
		if err != nil || n == 0 {
			return nil, fault.New(fault.Invalid, "origin", "%q: expected N=COUNTRIES", text)
		}
		origin, err := stocklist.ParseOrigin(originText)
		if err != nil {
			return nil, fault.New(fault.Invalid, "origin", "%q: expected %w", text, err)
		}
		body.Origin = append(body.Origin, &custodyv1.OriginCorrection{Component: uint32(n), Countries: origin.Countries})
	}
	return body, nil
}

// Weighing is what the scales show now.
type Weighing struct {
	Mass  *custodyv1.Mass
	Count uint32 // zero: as before
}

// PlanReweigh plans a new weight for an item.
func (s *Service) PlanReweigh(ctx context.Context, t Target, w Weighing) (*Plan, error) {
	p, err := s.newPlan(ctx, t)
	if err != nil {
		return nil, err
	}
	p.say("Record a new weight for", "Recorded a new weight for")
	p.body = &custodyv1.Reweigh{Item: p.ref, Mass: w.Mass, Count: w.Count}
	m := p.Line.View.GetMatter()
	if hint := unitHint(w.Mass, m.GetMicrograms()); hint != "" {
		what := p.Line.Title() + " is recorded with another weight. " + hint
		p.Obstacle = &Refusal{&client.Refused{Reason: ledger.DifferenceTooLarge, Message: what}, fault.New(fault.Invalid, "mass", "%s", what)}
	}
	return p, nil
}

// unitHint suggests the unit in which a typed number fits the recorded weight, if it does not fit as typed.
func unitHint(typed *custodyv1.Mass, recorded uint64) string {
	if recorded == 0 || typed.GetDeclared() == "" || rules.WithinTolerance(recorded, typed.Micrograms) {
		return ""
	}
	for _, unit := range []custodyv1.Unit{
		custodyv1.Unit_UNIT_GRAM, custodyv1.Unit_UNIT_PENNYWEIGHT, custodyv1.Unit_UNIT_CARAT, custodyv1.Unit_UNIT_TROY_OUNCE,
	} {
		if micrograms, err := vocabulary.Micrograms(typed.Declared, unit); err == nil && rules.WithinTolerance(recorded, micrograms) {
			return "Did you mean " + typed.Declared + " " + vocabulary.UnitWord(unit) + "?"
		}
	}
	return ""
}
