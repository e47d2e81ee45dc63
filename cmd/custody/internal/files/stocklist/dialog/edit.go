package dialog

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// RowPrefix precedes the id of a row in the key of its answer.
const RowPrefix = "row:"

// Saved has what the shop said of materials before.
type Saved struct {
	Rows map[string]string // by row id
	// Groups are answers to proposals that name no rows. They hold only for Imported, by stock number and name.
	Groups   Answers
	Imported map[[2]string]bool
	// Stated are the answers of the command line. Its corrections of groups outrank Rows.
	Stated Answers
	// Words are the shop's own. An answer outranks them.
	Words parse.Glossary
}

// IsRowKey reports whether an answer is about the materials of some rows.
func IsRowKey(key string) bool {
	return strings.HasPrefix(key, ProposalPrefix) || strings.HasPrefix(key, RowPrefix)
}

// IsTyped reports whether an answer to a proposal names materials.
func IsTyped(answer string) bool {
	return !slices.Contains([]string{"", Confirmed, ConfirmPart, ConfirmNone, Skip, ConfirmLoose}, answer)
}

// Amounts are what an edit says of its whole row, as in "14K gold; gross weight 3.1 g; quantity 3 instead of 2".
// An empty field leaves the amount as the list has it.
type Amounts struct{ GrossWeight, Quantity string }

var typedAmount = lazyregexp.New(`(?i)^(?:gross weight:? (.+)|quantity:? (.+))$`)

// CutAmounts takes the amounts out of typed materials. A repeated amount stays in the materials, which are then refused.
func CutAmounts(text string) (a Amounts, materials string) {
	var rest []string
	for part := range strings.SplitSeq(strings.ReplaceAll(text, "\n", ";"), ";") {
		switch match := typedAmount.FindStringSubmatch(words.OneLine(part)); {
		case match != nil && match[1] != "" && a.GrossWeight == "":
			a.GrossWeight = match[1]
		case match != nil && match[2] != "" && a.Quantity == "":
			a.Quantity = match[2]
		default:
			rest = append(rest, part)
		}
	}
	return a, strings.Join(rest, ";")
}

// AddTo is the reverse of CutAmounts.
func (a Amounts) AddTo(materials string) string {
	return words.Join("; ", materials, words.After("gross weight ", a.GrossWeight), words.After("quantity ", a.Quantity))
}

// An edit outlasts a change of the row's quantity in a later list. A typed quantity therefore names the listed one that
// it corrects, after these words, and holds only as long as the list has that quantity.
const InsteadOf = " instead of "

// InsteadOf returns the amounts with their quantity tied to the listed one, which is 0 if the list gives none.
func (a Amounts) InsteadOf(listed uint32) Amounts {
	if terms.IsCount(a.Quantity) && listed != 0 {
		a.Quantity += fmt.Sprint(InsteadOf, listed)
	}
	return a
}

// TypedAmounts are Amounts that were read.
type TypedAmounts struct {
	HasGross bool
	Gross    uint64 // 0 if the shop says that it is unknown
	Quantity uint32 // 0 if none is typed
	Corrects uint32 // the listed quantity, or 0 if the edit names none
}

// ReadTyped parses the amounts. Its error says what was expected.
func (a Amounts) ReadTyped() (typed TypedAmounts, err error) {
	typed.HasGross = a.GrossWeight != ""
	if typed.HasGross && !strings.EqualFold(a.GrossWeight, UnknownAnswer) {
		typed.Gross, err = parse.Mass(a.GrossWeight, parse.Style{Decimal: parse.Point})
		if err != nil || typed.Gross == 0 {
			return typed, fmt.Errorf(`a gross weight such as 3.1 g or 2 dwt, or "unknown", in place of %s`, terms.Quoted(a.GrossWeight))
		}
	}
	if a.Quantity == "" {
		return typed, nil
	}
	quantity, listed, namesListed := strings.Cut(strings.ToLower(a.Quantity), InsteadOf)
	typed.Quantity, _ = parse.Count(quantity) // 0 after an error
	typed.Corrects, _ = parse.Count(listed)
	if typed.Quantity == 0 || namesListed && typed.Corrects == 0 {
		return typed, fmt.Errorf("a quantity that is a whole number above 0, in place of %s", terms.Quoted(a.Quantity))
	}
	return typed, nil
}

// Answers to a proposal. Any other text names the right materials.
const (
	Confirmed    = "yes"
	ConfirmPart  = "partly"
	ConfirmNone  = "unknown"
	Skip         = "skip"
	ConfirmLoose = "loose"
)

// ProposalPrefix precedes the materials of a proposal, or a stock number, in the key of its answer.
const ProposalPrefix = KeyConfirm + ":"

// IsProposal reports whether a question asks to confirm a Proposal.
func (q *Question) IsProposal() bool { return strings.HasPrefix(q.Key, ProposalPrefix) }

// kindPhrases begin typed materials that also say what the row is.
var kindPhrases = map[RowKind]string{Pieces: "as a piece", Stones: "as one stone", Parcels: "as a parcel"}

// WithKind returns typed materials that make their row a piece, a single stone or a parcel. Any other kind adds nothing.
func WithKind(kind RowKind, materials string) string {
	return words.Join("; ", kindPhrases[kind], materials)
}

// CutKind is the reverse of WithKind.
func CutKind(text string) (_ RowKind, materials string) {
	first, rest, _ := strings.Cut(text, ";")
	for kind, phrase := range kindPhrases {
		if strings.EqualFold(words.OneLine(first), phrase) {
			return kind, strings.TrimSpace(rest)
		}
	}
	return "", text
}
