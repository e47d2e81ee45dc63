package workshop

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file has what PlanTransform adds for the cutting and the treating of stones.

// treatLossPercentMax is the most that the rules let a treatment lose.
const treatLossPercentMax = 5

// MayCutStones reports whether the rules let goods of a material be cut.
func MayCutStones(m custodyv1.Material) bool {
	return m == custodyv1.Material_MATERIAL_DIAMOND || m == custodyv1.Material_MATERIAL_GEM
}

// readTreatments reads typed treatments as the trade means them for the species of the goods.
func readTreatments(text string, goods *custodyv1.MatterView) (*custodyv1.Treatments, error) {
	if text == "" {
		return nil, nil
	}
	treatments, err := typedgoods.TreatmentsOf(text, goods.GetSpecies())
	if err != nil {
		return nil, typedgoods.ValueError("treatments", text, err)
	}
	return treatments, nil
}

// workedStones returns the goods that are cut or treated. If a split first takes them out of a parcel, they have the
// label of that part.
func (s *Service) workedStones(p *planning.Plan, splits []*planning.Plan) (*goods, error) {
	stones, err := (&job{Service: s}).goodsOf(p.Goods)
	if len(splits) > 0 {
		stones.label = splits[0].Change().Taken
	}
	return stones, err
}

// completeCutting gives each cut stone a stock number, and words the plan. The label's number is that of the first
// stone. Without one, the stones are numbered as parts of the rough.
func (s *Service) completeCutting(p *planning.Plan, splits []*planning.Plan, b *transformBuilder, label business.Label) error {
	rough, err := s.workedStones(p, splits)
	if err != nil {
		return err
	}
	var numbers []string
	if label.Stock == "" {
		numbers, err = s.PartNumbers(rough.label.Stock, p.Outputs)
	} else {
		numbers, err = s.runNumbers(Run{Count: uint32(p.Outputs), Label: label})
	}
	if err != nil {
		return err
	}
	if names := rough.label.Details[format.GemNamesKey]; names != "" { // the ledger calls such a species "other"
		details := map[string]string{format.GemNamesKey: names}
		maps.Copy(details, label.Details)
		label.Details = details
	}
	*p.Change() = planning.Change{OfOutput: true}
	stones := make([]*goods, p.Outputs)
	for i := range stones {
		label.Stock = numbers[i]
		stones[i] = made(p, i, rough, label)
	}
	p.SayOf("Cut", "Cut", nameOfWorked(p, rough, splits)+" into "+titles(stones))
	if len(b.lost) > 0 {
		p.Note(b.lossNote())
	}
	return nil
}

// completeTreatment words the plan of a treatment. If the goods lost more weight than the rules let a treatment lose,
// it also turns the plan into two events: a cut with the whole loss, and the treatment of what that cut leaves.
func (s *Service) completeTreatment(p *planning.Plan, splits []*planning.Plan, b *transformBuilder, after *custodyv1.Mass) error {
	stones, err := s.workedStones(p, splits)
	if err != nil {
		return err
	}
	p.SayOf("Record", "Recorded", nameOfWorked(p, stones, splits)+" as "+telling.TreatmentWords(b.body.Treatments.GetCodes()))
	if len(b.lost) > 0 {
		p.Note(b.lossNote())
	}
	if err := s.warnOfReports(p, stones, b.body.Treatments.GetCodes()); err != nil {
		return err
	}
	before := b.inputs[0].Matter
	lossMax := before.GetMicrograms() * treatLossPercentMax / 100
	if len(b.body.Balances) == 0 || b.body.Balances[0].LossMicrograms <= lossMax {
		return nil
	}
	if !MayCutStones(before.Material) {
		return fault.New(fault.Invalid, "mass", "only diamonds and gems can lose that much in a treatment; "+
			"these goods weigh %s, and may lose at most %d %%", telling.TagWeight(before.Micrograms, before.Material), treatLossPercentMax)
	}

	// The cut leaves the same stones at the same stage, and they keep their label.
	lighter := outputLike(p.Goods, after.Micrograms, after.Basis, before.Count)
	lighter.Mass = after
	lighter.EqualPieces = false
	if stones.sealed != "" { // discreet grades stay in the book
		lighter.Description = wire.SpeciesOnly(lighter.Description)
	}
	p.Then(planning.NewPlan(&custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_TREAT, Treatments: b.body.Treatments, Country: b.body.Country,
		Inputs: []*custodyv1.ItemRef{{Item: new(ledger.ItemID)[:]}},
	}))
	b.body.Process = custodyv1.Process_PROCESS_CUT
	b.body.Treatments = nil
	b.body.Country = "" // the country of a cut would become the goods' origin for customs
	b.body.Outputs = []*custodyv1.Output{lighter}
	p.Outputs = 1
	*p.Change() = planning.Change{OfOutput: true, Label: stones.label, Sealed: stones.sealed}
	note := fmt.Sprintf("The ledger lets a treatment lose only %d %%, so it shows this loss as cutting, followed by the treatment. "+
		"The goods get a new record under the same stock number.", treatLossPercentMax)
	if p.Goods.Report != "" {
		note += " The new record does not have the number " + p.Goods.Report + "."
	}
	p.Note(note)
	return nil
}

// ReportOutdated is the code of the warning that a treatment makes a laboratory's finding untrue.
const ReportOutdated fault.Code = "report-outdated"

// warnOfReports names the reports that rule out a new treatment, whether the ledger or only the book has their finding.
func (s *Service) warnOfReports(p *planning.Plan, stones *goods, codes []string) error {
	summaries, err := s.core.Records.Summaries(p.Item)
	if err != nil {
		return err
	}
	var findings []string
	if known := summaries[p.Item]; known != nil {
		for _, part := range known.Parts {
			for _, report := range part.Reports {
				if slices.Contains(report.Treatments, "N") {
					findings = append(findings, words.Join(" ", "report", report.Document.Issuer, report.Number, "says not treated"))
				}
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(stones.label.Details)) {
		text := stones.label.Details[name]
		if strings.HasPrefix(name, business.ReportNote) && len(parse.DeniedTreatments(text, codes)) > 0 {
			findings = append(findings, name+" says "+text)
		}
	}
	if len(findings) > 0 {
		p.Warn(business.Warning{Code: ReportOutdated, Routine: true, Message: telling.Capital(telling.List(findings, "and")) +
			". That is no longer true after this treatment, so do not sell the goods with that finding."})
	}
	return nil
}

func nameOfWorked(p *planning.Plan, stones *goods, splits []*planning.Plan) string {
	if len(splits) > 0 {
		return cmp.Or(stones.label.Stock, "that part")
	}
	return p.Goods.Title()
}
