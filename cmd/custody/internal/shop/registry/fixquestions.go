package registry

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
)

// Questions are what a person should decide before a fix is signed. A batch with open questions is complete all the
// same: it has the result that a script gets, with a warning for each question. To use an answer, plan again:
//
//	b, err := s.PlanFix(ctx, item, fix)
//	if surplus := registry.QuestionsOf(b).Surplus; surplus != nil {
//		fix.Surplus = ask(surplus.Question, surplus.Ways)
//		b, err = s.PlanFix(ctx, item, fix)
//	}
//
// An answer can open the other question, so ask until none is left.
type Questions struct {
	Melt    *MeltQuestion    // nil unless Fix.WrongInput is needed; ask this first
	Surplus *SurplusQuestion // nil unless Fix.Surplus is needed
}

// Choice is one answer to a question.
type Choice struct {
	Value  string // for the field of Fix that the question names
	Label  string // short enough for a button
	Detail string // whole sentences on what follows; may be empty
}

// MeltQuestion asks which of the metals in a melt had another karat than was recorded.
type MeltQuestion struct {
	Question string
	Inputs   []Choice // for Fix.WrongInput; the last is AllInputs
}

// AllInputs is the Fix.WrongInput by which every input of a melt changes in proportion.
const AllInputs = "all"

// SurplusQuestion asks what to do about goods that a fix adds to what earlier owners had.
type SurplusQuestion struct {
	Question string
	// Ways are for Fix.Surplus. SurplusAsOwn comes first, and is left out if the surplus cannot be an item of its own.
	Ways []Choice
	// TakesOrigin says that SurplusAsOwn goes with a Fix.SurplusOrigin. Pieces of several parts have no single origin.
	TakesOrigin bool
}

// SurplusWay says how a fix records more goods than their earlier owners had.
type SurplusWay string

// The ways to record a surplus. The zero value has the result of SurplusOnRecord, and leaves the question open.
const (
	SurplusAsOwn    SurplusWay = "own"    // the item keeps its amount, and the surplus is registered as a new item
	SurplusOnRecord SurplusWay = "record" // the item is restated, and its readers are told so
)

// QuestionsOf returns the open questions of a batch from PlanFix. Any other batch has none, and so has nil.
func QuestionsOf(b *planning.Batch) Questions {
	if b == nil || b.Action == nil {
		return Questions{}
	}
	questions, _ := b.Action.Source.(Questions)
	return questions
}
