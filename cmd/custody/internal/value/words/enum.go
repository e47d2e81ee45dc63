// Package words holds the words that people read and type: names of the
// ledger's choices, times, and one sentence for every reason of a refusal.
package words

import (
	"fmt"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

// Enum is a choice of the ledger's protocol.
type Enum = vocabulary.Enum

// Of gives the word for a choice: NATURE_LAB_GROWN reads lab-grown. A number
// that this program does not know reads as the number, the zero value as "".
func Of(choice protoreflect.Enum) string {
	if choice.Number() == 0 {
		return ""
	}
	return OfNumber(choice.Descriptor(), choice.Number())
}

// InFull is Of for a sentence that people read: NATURE_LAB_GROWN reads laboratory-grown.
func InFull(choice protoreflect.Enum) string { return vocabulary.InFull(Of(choice)) }

// OfNumber is Of for a number of a choice.
func OfNumber(choice protoreflect.EnumDescriptor, number protoreflect.EnumNumber) string {
	value := choice.Values().ByNumber(number)
	if value == nil {
		return fmt.Sprintf("%d", number)
	}
	return vocabulary.Name(value)
}

// Parse finds the choice for a word that Of or InFull writes; case, spaces and
// underscores for hyphens are forgiven. The error lists the words.
func Parse[E Enum](text string) (E, error) {
	wanted := strings.NewReplacer(" ", "-", "_", "-").Replace(strings.ToLower(text))
	for _, choice := range vocabulary.Choices[E]() {
		if InFull(choice) == vocabulary.InFull(wanted) {
			return choice, nil
		}
	}
	return 0, fmt.Errorf("%.40q is not one of %s", text, strings.Join(Nearest(wanted, All[E]()), ", "))
}

// All lists the words of a choice in the order of their numbers.
func All[E Enum]() (all []string) {
	for _, choice := range vocabulary.Choices[E]() {
		all = append(all, Of(choice))
	}
	return all
}
