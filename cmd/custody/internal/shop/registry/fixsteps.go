package registry

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (s *Service) mayCorrect(v *custodyv1.ItemView) bool {
	return s.core.Holds(v) && s.core.IsMe(v.RegisteredBy) && (v.Registration != nil || v.Output != nil)
}

// fillIn returns the event that fills in unknown values of g, and changes g as the ledger will.
func fillIn(g, wanted *custodyv1.ItemRegister) *custodyv1.Specify {
	body := &custodyv1.Specify{}
	for i, line := range g.Bill {
		if d := fillInLine(line, wanted.Bill[i]); proto.Size(d) > 0 {
			d.Line = uint32(i + 1)
			body.Lines = append(body.Lines, d)
		}
	}
	if g.BillIncomplete {
		body.Added = wanted.Bill[len(g.Bill):]
		body.BillComplete = !wanted.BillIncomplete
		g.Bill = append(g.Bill, body.Added...)
		g.BillIncomplete = wanted.BillIncomplete
	}
	if g.Mass == nil {
		body.Mass = wanted.Mass
		g.Mass = wanted.Mass
	}
	return body
}

func fillInLine(l, wanted *custodyv1.BillLine) *custodyv1.LineDetails {
	d := &custodyv1.LineDetails{}
	if l.Mass == nil {
		d.Mass = wanted.Mass
		l.Mass = wanted.Mass
	}
	if l.Form == custodyv1.Form_FORM_BULK && l.Count == 0 && wanted.Form != l.Form {
		d.Count = max(wanted.Count, 1)
		l.Form = wanted.Form
		l.Count = wanted.Count
	}
	if l.Metal != 0 && l.FinenessPermyriad == 0 {
		d.FinenessPermyriad = wanted.FinenessPermyriad
		l.FinenessPermyriad = wanted.FinenessPermyriad
	}
	if l.NatureUnknown && wanted.Nature != 0 {
		d.Nature = wanted.Nature
		l.Nature = wanted.Nature
		l.NatureUnknown = false
		if l.Origin[0].Kind == unknownOrigin && wanted.Origin[0].Kind == custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN {
			l.Origin[0].Kind = wanted.Origin[0].Kind // it says no more than the nature
		}
	}
	return d
}

const unknownOrigin = custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN

func without(codes, others []string) []string {
	return slices.DeleteFunc(slices.Clone(codes), func(code string) bool { return slices.Contains(others, code) })
}

// correction is like fillIn for the event that corrects a description, numbers and places.
func correction(g, wanted, inherited *custodyv1.ItemRegister) *custodyv1.Correct {
	body := &custodyv1.Correct{}
	species := g.Description.GetSpecies()
	sameKind := species == "" || vocabulary.SpeciesGroup(species) == vocabulary.SpeciesGroup(wanted.Description.GetSpecies())
	if sameKind && wanted.Description != nil && !proto.Equal(g.Description, wanted.Description) {
		body.Description = wanted.Description
		g.Description = wanted.Description
	}
	if len(wanted.OutsideIds) > 0 && (len(newNumbers(g, wanted)) > 0 || len(newNumbers(wanted, g)) > 0) {
		body.OutsideIds = wanted.OutsideIds
		g.OutsideIds = wanted.OutsideIds
	}
	replace := func(signed, present *string, value string) {
		if value != "" && value != *present {
			*signed = value
			*present = value
		}
	}
	replace(&body.HsCode, &g.HsCode, wanted.HsCode)
	for i, place := range []*string{&body.ProcessedIn, &body.CustomsOrigin, &body.ExportedFrom} {
		if *typedgoods.Places(inherited)[i] == "" { // only an amendment replaces the lot's
			replace(place, typedgoods.Places(g)[i], *typedgoods.Places(wanted)[i])
		}
	}
	return body
}

func newNumbers(present, wanted *custodyv1.ItemRegister) []*custodyv1.OutsideId {
	return slices.DeleteFunc(slices.Clone(wanted.OutsideIds), func(id *custodyv1.OutsideId) bool {
		return slices.ContainsFunc(present.OutsideIds, func(old *custodyv1.OutsideId) bool { return proto.Equal(old, id) })
	})
}
