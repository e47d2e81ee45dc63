package stocklist

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// This file sees to it that all of a cell is recorded, kept in the private book, or named in a doubt.

// checkStatedAmounts holds the weights and counts in a piece's texts against its stones.
func (b billChecker) checkStatedAmounts() {
	if b.meantLoose {
		return
	}
	const slack = parse.MicrogramsPerCarat / 20 // names round
	for _, k := range b.claims {
		leavesAmountUnused := k.column.plays("stones", "materials") && b.hasUnusedAmount(k) ||
			k.column.plays("name", "description") && b.mayHaveUnusedWeight(k)
		if leavesAmountUnused {
			b.doubtCell(UnclearAmount, k.column)
		}
		for _, p := range k.Parts {
			if k.rank == inAside || !hasAmount(p) {
				continue
			}
			lines := b.linesOf(p)
			if len(lines) > 1 && outweighs(p, lines, slack) {
				b.doubtCell(Competing, k.column)
			}
			if len(lines) != 1 {
				continue
			}
			switch s := lines[0]; {
			case p.Micrograms != 0 && s.Micrograms == 0, p.Count != 0 && s.Count == 0:
				b.mark(UnclearAmount, partName(p))
			case p.Micrograms > s.Micrograms+slack, p.Count > s.Count: // less may be the center stone alone
				b.doubtCell(Competing, k.column)
				s.Micrograms, s.Count = 0, 0
			}
		}
	}
}

// outweighs reports whether stones are stated to weigh more than all their lines together, each of which is weighed.
func outweighs(stated parse.Part, lines []*stoneLine, slack uint64) bool {
	var sum uint64
	for _, s := range lines {
		if s.Micrograms == 0 {
			return false
		}
		sum += s.Micrograms
	}
	return stated.Micrograms > sum+slack
}

// bareNumber matches a whole number that has no unit, and is no part of a size or grade.
var bareNumber = lazyregexp.New(`(?i)(\pL +[x×]? ?|\()\d{1,4}\)?$`)

// hasUnusedAmount reports whether a cell of stones has a number, while its stones lack a weight or count.
func (b billChecker) hasUnusedAmount(k claim) bool {
	for _, p := range k.Parts {
		for _, s := range b.linesOf(p) {
			isUnused := s.Micrograms == 0 && slices.ContainsFunc(k.Amounts, b.isNoKarat) ||
				s.Count == 0 && k.Metals == nil && bareNumber.MatchString(b.text(k.column))
			if isUnused {
				return true
			}
		}
	}
	return false
}

var eachHeader = lazyregexp.New(`each|per(stone|pc|piece|unit)|avg|average`)

// mayWeighEachStone reports whether a header such as "Dia Wt Each" leaves open what a column of carats weighs. For a
// script, "each" beside a quantity means each piece.
func (t *table) mayWeighEachStone(c *column) bool {
	return c.use.Unit == "" && c.saysEach &&
		(t.isConfirmed || t.byRole["quantity"] == nil || strings.Contains(c.key, "perstone"))
}

func (r *reading) askEachStone(c *column) {
	r.doubtCell(UnclearAmount, c)
	if r.isConfirmed {
		r.blocking = append(r.blocking, &Question{
			Key: UnitKey(c.number), Column: c.number, Text: "Is " + quoted(c.name()) + " the weight of one stone, or of all together?",
			Choices: []string{caratsEach, "ct"}, Labels: map[string]string{caratsEach: "carats of one stone", "ct": "carats of all together"},
		})
	}
}

// askAboutSilentTreatments asks about a cell of treatments that names none, such as "Natural" or "None". Some shops
// mean untreated by that, and others only that they know of no treatment.
func (r *reading) askAboutSilentTreatments() {
	for _, c := range r.byRole["treatment"] {
		text, isAnswered := r.raw(c)
		if isAnswered || c.isEmpty(text) && !strings.EqualFold(text, "none") {
			continue
		}
		if codes, err := c.words.read(text, parse.Treatments); !c.isEmpty(text) && (codes != "" || err != nil) {
			continue
		}
		// "No" under "Heated" rules out one treatment only.
		rulesOutOnlyOne := isYesNo(text) && (len(r.byRole["treatment"]) > 1 || c.topics.Has(parse.Affirms) ||
			namesTreatmentCode(strings.TrimSuffix(c.text, "?")))
		if rulesOutOnlyOne {
			continue
		}
		r.doubtCell(UnusedCell, c)
		r.questions = append(r.questions, c.askMeaningOf(KeyTreatment, text, "untreated", unknownAnswer))
	}
}

// readSentence is parse.ReadStatement, but takes the "EF" of "VVS/EF diamond" for a range of color grades.
func readSentence(text string) *parse.Statement {
	st := parse.ReadStatement(text)
	isRange := func(word string) bool { return len(word) == 2 && strings.Contains("defghijklm", word) }
	if !slices.ContainsFunc(st.Unknown, isRange) || len(st.Parts) != 1 || st.Parts[0].Material != diamond {
		return st
	}
	st.Suspect = slices.DeleteFunc(slices.Clone(st.Suspect), isRange)
	st.Unknown = slices.DeleteFunc(st.Unknown, isRange)
	if len(st.Unknown) == 0 {
		st.Unknown, st.Suspect = nil, nil
	}
	return st
}
