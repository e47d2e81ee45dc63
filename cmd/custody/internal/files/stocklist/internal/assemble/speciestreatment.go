package assemble

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

// treatmentsOfSpecies reads a cell that has a degree, such as "minor oil" or H(b), or a meaning of its own for a kind of
// stone, such as jade's "Type B". It returns false for any other cell.
func treatmentsOfSpecies(r *draft.Reading, c *table.Column, stone string) (codes []string, ok bool) {
	cell := r.Cells.Cell(c.Index)
	if cell == "" || r.IsUnread(c) {
		return nil, false
	}
	read := c.BySpecies.Of(stone+":"+cell, func(string) table.SpeciesTreatments { return readForSpecies(cell, r.Text(c), stone) })
	if read.Codes == "" && read.Meanings == nil {
		return nil, false
	}
	r.Partly, r.Waived = append(r.Partly, c), append(r.Waived, c)
	if read.Meanings != nil {
		return answeredTreatments(r, askMeaningFor(cell, stone, read.Meanings...)), true
	}
	if read.HasDegree {
		r.Warn("the ledger records a treatment without its degree; the cell is kept in your private book", terms.Quoted(cell))
	}
	return strings.Fields(read.Codes), true
}

// readForSpecies takes a cell, and its text after the shop's answers. An answer about the cell's bare text counts only
// if the cell has no meaning of its own for this stone, because that answer is for the other stones.
func readForSpecies(cell, answered, stone string) table.SpeciesTreatments {
	text := cell
	spelled, meanings := parse.SpellOutTreatments(cell, stone)
	if meanings != nil {
		return table.SpeciesTreatments{Meanings: meanings}
	}
	if spelled == cell {
		if text, spelled = answered, answered; !parse.HasDegree(text) {
			return table.SpeciesTreatments{}
		}
	}
	codes, err := parse.Treatments(parse.WithoutDenials(spelled))
	if err != nil {
		return table.SpeciesTreatments{}
	}
	return table.SpeciesTreatments{Codes: codes, HasDegree: parse.HasDegree(text)}
}

// listTreatments returns the codes that the shop has stated for the whole list, unless the row speaks of treatment.
func listTreatments(r *draft.Reading, stone string) []string {
	text := r.ListTreatment()
	if text == "" {
		return nil
	}
	spelled, meanings := parse.SpellOutTreatments(text, stone)
	if meanings != nil {
		return answeredTreatments(r, askMeaningFor(text, stone, meanings...))
	}
	codes, _ := parse.Treatments(spelled) // Validate has checked the text
	return strings.Fields(codes)
}

// askMeaningFor returns the question what a text means for one kind of stone. Its answer holds for no other kind.
func askMeaningFor(text, stone string, meanings ...string) treatmentQuestion {
	text = words.OneLine(text)
	return askTreatment(text+" of "+stone, fmt.Sprintf("%s with %s", stone, terms.Quoted(text)), append(slices.Clip(meanings), dialog.UnknownAnswer))
}

// settleFilling decides what the code F means for a ruby or sapphire that is not known to be grown or composite.
// Glass makes the stone a composite, and the residue of heating does not.
func settleFilling(r *draft.Reading, species string, codes []string) (settled []string, isComposite bool) {
	if !slices.Contains(codes, "F") || vocabulary.SpeciesGroup(species) != "corundum" {
		return codes, false
	}
	if !saysGlassFilled(r) {
		_, text := r.RoleCell("treatment")
		if !strings.ContainsAny(text, "fF") { // the filling is named elsewhere
			text = "filled"
		}
		q := askMeaningFor(text, species, "flux healed", glassFilled)
		answer := r.List.Answers[q.Key]
		answered, _ := parse.Treatments(answer)
		saysUnknown := answer != "" && parse.Empty(answer)
		isUnanswered := answered == "" && !saysUnknown
		namesNoFiller := slices.Contains(strings.Fields(answered), "F") && !parse.SaysGlassFilled(answer)
		if isUnanswered || namesNoFiller { // either nature would be a guess, so the row waits
			r.Fail(nil, "to be told what fills the "+species+": flux from heating, or glass").Got = terms.Quoted(text)
			r.Questions = append(r.Questions, q.Question)
			return codes, true
		}
		codes = slices.Concat(slices.DeleteFunc(slices.Clone(codes), func(code string) bool { return code == "F" }), answeredTreatments(r, q))
		if slices.Sort(codes); !slices.Contains(codes, "F") {
			return slices.Compact(codes), false
		}
	}
	r.Warn("a glass-filled ruby or sapphire is recorded as composite, as the trade's rules demand", cmp.Or(r.Stock, terms.Quoted(r.Name)))
	return slices.Compact(codes), true
}

// saysGlassFilled reports whether the row, or an answer that was used for it, names glass as a filler.
func saysGlassFilled(r *draft.Reading) bool {
	isInColumn := slices.ContainsFunc(r.Columns, func(c *table.Column) bool {
		isInFurtherRow := slices.ContainsFunc(r.More, func(row sheet.Row) bool { return parse.SaysGlassFilled(row.Cell(c.Index)) })
		return isInFurtherRow || parse.SaysGlassFilled(c.Gloss(r.Text(c)).Text) || terms.IsYes(r.Text(c)) && parse.SaysGlassFilled(c.Text)
	})
	return isInColumn || parse.SaysGlassFilled(r.Answer) || slices.ContainsFunc(r.TreatmentAnswers, parse.SaysGlassFilled)
}
