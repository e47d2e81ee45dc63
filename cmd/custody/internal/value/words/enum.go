// Package words holds the words that people read and type: names of the
// ledger's choices, times, and one sentence for every reason of a refusal.
package words

import (
	"fmt"
	"strings"
	"sync"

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
	if choice, ok := Lookup[E](text); ok {
		return choice, nil
	}
	return 0, fmt.Errorf("%.40q is not one of %s", text, strings.Join(Nearest(hyphenated(text), All[E]()), ", "))
}

var hyphens = strings.NewReplacer(" ", "-", "_", "-")

func hyphenated(text string) string { return hyphens.Replace(strings.ToLower(text)) }

// choicesByWord has a map[string]E for the zero value of each E that was looked up.
var choicesByWord sync.Map

// Lookup is like Parse, but does not spend time on an error.
func Lookup[E Enum](text string) (choice E, ok bool) {
	known, ok := choicesByWord.Load(E(0))
	if !ok {
		byWord := map[string]E{}
		for _, choice := range vocabulary.Choices[E]() {
			byWord[InFull(choice)] = choice
		}
		known, _ = choicesByWord.LoadOrStore(E(0), byWord)
	}
	choice, ok = known.(map[string]E)[vocabulary.InFull(hyphenated(text))]
	return choice, ok
}

// All lists the words of a choice in the order of their numbers.
func All[E Enum]() (all []string) {
	for _, choice := range vocabulary.Choices[E]() {
		all = append(all, Of(choice))
	}
	return all
}
