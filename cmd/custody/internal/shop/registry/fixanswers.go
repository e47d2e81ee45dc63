package registry

import (
	"cmp"
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// followsStones reports whether a line of the old bill is calculated metal that gets heavier only because the piece
// keeps its weight while other parts get lighter.
func (x *itemFix) followsStones(amendment *provenance.Amendment, oldLine int) bool {
	const calculated = custodyv1.MassBasis_MASS_BASIS_CALCULATED
	keepsTotal := x.public.Count == x.signed.Count && x.public.Mass.GetMicrograms() == x.signed.Mass.GetMicrograms()
	if !keepsTotal || oldLine < 1 || oldLine > len(x.public.Bill) || amendment.LineAfter(oldLine) == 0 {
		return false
	}
	newLine := amendment.LineAfter(oldLine)
	was, now := x.public.Bill[oldLine-1], x.signed.Bill[newLine-1]
	isCalculated := was.Mass.GetBasis() == calculated && now.Mass.GetBasis() == calculated
	if was.Material != custodyv1.Material_MATERIAL_METAL || !isCalculated || now.Mass.Micrograms <= was.Mass.Micrograms {
		return false
	}
	isOtherSource := func(c *custodyv1.OriginComponent) bool { return weightOfSource(was.Origin, c) == 0 }
	return !slices.ContainsFunc(typedgoods.MainSources(now), isOtherSource)
}

// refileAnswers files the business's suppliers' answers again if an amendment ends them by a change that they are not
// about: that of calculated metal which follows the stones, or of metal that gets its weight back in an undo.
func (s *Service) refileAnswers(x *itemFix, amendment *provenance.Amendment) error {
	isStillTrue := func(line int) bool {
		return x.undoesWork && (line == 0 || amendment.LineAfter(line) != 0) || x.followsStones(amendment, line)
	}
	if !slices.ContainsFunc(x.Goods.RawSummary().Places, func(p records.PartPlace) bool { return isStillTrue(int(p.Line)) }) {
		return nil
	}
	filings, filingsErr := s.book.FiledAnswers()
	splits, err := s.book.Splits()
	if err := cmp.Or(filingsErr, err); err != nil {
		return err
	}
	lot := []ledger.ItemID{x.Item}
	for _, split := range splits.Of(x.Item) {
		lot = append(lot, split.From)
	}
	x.refiled = map[uint32]bool{}
	for _, f := range slices.Backward(filings) {
		line := f.Attest.BillLine
		at := slices.Index(x.Goods.RawSummary().Places, records.PartPlace{Item: x.Item, Line: line})
		isOfPart := !f.Withdrawn && f.Attest.Part == nil && slices.Contains(lot, wire.ItemID(f.Attest.Item)) && at >= 0
		if !isOfPart || x.refiled[line] || amendment.KeepsOriginOf(int(line)) {
			continue
		}
		if !isStillTrue(int(line)) || !stillGives(f.Attest, x.Goods.RawSummary().Parts[at]) {
			continue
		}
		again := proto.CloneOf(f.Attest)
		if line > 0 {
			again.BillLine = uint32(amendment.LineAfter(int(line)))
		}
		if again.Item = x.Item[:]; again.Past != nil { // its concerns stay anyway, unless they were dismissed
			again.Past.Concerns = nil
		}
		if proto.Size(again.Past) == 0 {
			again.Past = nil
		}
		step := x.Step(again, x.Item)
		if err := step.Hide(custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_ISSUER, "supplier", f.Supplier); err != nil {
			return err
		}
		x.Then(step)
		x.refiled[line] = true
	}
	if len(x.refiled) > 0 {
		const remark = "The supplier's answer on its origin is filed again."
		x.Note(remark)
		x.remarks = append(x.remarks, remark)
	}
	return nil
}

// stillGives reports whether a part has the origin that an answer reported.
func stillGives(answer *custodyv1.Attest, p summary.Part) bool {
	said := provenance.Stated(answer)
	return answer.Quantity == nil && slices.ContainsFunc(p.Origins, func(o summary.Origin) bool {
		return o.Supplied && !o.Disputed && o.Kind == said.Kind && o.Countries == said.Countries
	})
}

// isAnswer reports whether a document is a supplier's answer.
func isAnswer(d summary.Document) bool {
	return d.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION
}

// OwnersTold is the code of the remark that the owners of a lot's sold goods see a corrected origin.
const OwnersTold fault.Code = "owners-told"

// whoIsTold says whom the countries and names of a fix reach.
func (s *Service) whoIsTold(ctx context.Context, x *itemFix) error {
	names := func(c summary.Change) bool {
		return c.Now != "" && slices.Contains([]summary.Field{summary.FieldCountries, summary.FieldProducer, summary.FieldRefiner}, c.Field)
	}
	if !slices.ContainsFunc(x.changes, names) {
		return nil
	}
	told, err := s.core.Lineage.WhoIsTold(x.Item)
	if told.Items > 0 {
		x.warn(OwnersTold, "the new origin also counts in the screening of "+told.String()+", and stays on their papers even if you correct it again")
	}
	return err
}
