package registry

import (
	"context"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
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
func (s *Service) PlanCorrection(ctx context.Context, t stock.Target, c Correction) (*planning.Plan, error) {
	body, err := c.parse()
	if err != nil {
		return nil, err
	}
	p, err := s.core.StartPlan(ctx, t)
	if err != nil {
		return nil, err
	}
	p.Say("Correct the registration of", "Corrected the registration of")
	p.SetBody(body)
	body.Item = p.Ref()
	body.ProcessedIn = p.Country("processed-in", c.ProcessedIn)
	body.CustomsOrigin = p.Country("customs-origin", c.CustomsOrigin)
	body.ExportedFrom = p.Country("exported-from", c.ExportedFrom)
	if c.WithHolder {
		if body.Holder = p.Goods.Raw().View.GetCustody().GetParty(); len(body.Holder) == 0 {
			return nil, fault.New(HolderOutside, "", "the item is with somebody outside the ledger, who cannot countersign; take the item back first")
		}
		p.Cosign(ledger.ScopeReceive, wire.PartyID(body.Holder))
	}
	if len(body.OutsideIds) > 0 && p.Record() != nil && records.IsContested(p.Record().View) {
		text := "The old number stays in the record. So does any warning about it, unless the other stone clearly has another weight " +
			"and yours was never sold with that number."
		if s.canVoid(p.Record()) {
			text += " To end the warning in any case, void the registration and register the goods again."
		}
		p.Warn(business.Warning{Code: OldNumberStays, Routine: true, Message: text})
	}
	if err := s.warnOfGainedNumbers(ctx, &record{Plan: p}, p.Goods.Raw().Goods.GetOutsideIds(), body.OutsideIds); err != nil {
		return nil, err
	}
	return p, nil
}

// OldNumberStays is the code of the warning that a correction may not end the concerns about a contested number.
const OldNumberStays fault.Code = "old-number-stays"

// canVoid reports whether the business registered an item, owns it alone, and has not offered or worked on it.
func (s *Service) canVoid(f *records.Record) bool {
	for _, entry := range f.History {
		switch entry.Event.Body.(type) {
		case *custodyv1.Offer, *custodyv1.Release, *custodyv1.Transform, *custodyv1.Reweigh:
			return false
		}
	}
	v := f.View
	return v.Registration != nil && s.core.IsMe(v.RegisteredBy) && s.core.Owns(v) && len(v.GetTitle().GetShares()) == 1
}

func (c Correction) parse() (*custodyv1.Correct, error) {
	goods, err := typedgoods.ParseGoods(c.Is)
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
		origin, err := typedgoods.ParseOrigin(originText)
		if err != nil {
			return nil, fault.New(fault.Invalid, "origin", "%q: expected %w", text, err)
		}
		body.Origin = append(body.Origin, &custodyv1.OriginCorrection{Component: uint32(n), Countries: origin.Countries})
	}
	return body, nil
}
