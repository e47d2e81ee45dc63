// Package spelling rewrites values that have only one meaning in the one form that the ledger takes, such as "Round" as
// "round". It never changes a value that the ledger takes, and it leaves the rest for the rules to refuse.
package spelling

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protopath"
	"google.golang.org/protobuf/reflect/protorange"
	"google.golang.org/protobuf/reflect/protoreflect"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Event rewrites the descriptions, numbers and countries in an event. The TypeScript package has a twin in spelling.ts.
func Event(event *custodyv1.Event) {
	_ = protorange.Range(event.ProtoReflect(), func(path protopath.Values) error { // which returns no error
		if message, ok := path.Index(-1).Value.Interface().(protoreflect.Message); ok {
			rewrite(message.Interface())
		}
		return nil
	})
}

func rewrite(message any) {
	switch m := message.(type) {
	case *custodyv1.Description:
		Description(m)
		m.Cut = eachWord(m.Cut, capitalized)
	case *custodyv1.OutsideId:
		if m.Kind != custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_SGTIN { // its serial may have any of these characters
			m.Issuer, m.Number = Code(m.Issuer), Code(m.Number)
		}
	case *custodyv1.Attest:
		m.Number, m.Country, m.Countries = Code(m.Number), country(m.Country), countries(m.Countries)
	case *custodyv1.OriginComponent:
		m.Countries = countries(m.Countries)
	case *custodyv1.ItemRegister:
		m.ProcessedIn, m.CustomsOrigin, m.ExportedFrom = country(m.ProcessedIn), country(m.CustomsOrigin), country(m.ExportedFrom)
	case *custodyv1.Transform:
		m.Country = country(m.Country)
	case *custodyv1.Release:
		m.Country = country(m.Country)
	}
}

// Description rewrites the case and the spaces of a shape, a species, a color and a clarity.
func Description(d *custodyv1.Description) {
	d.Shape, d.Species = eachWord(d.Shape, strings.ToLower), eachWord(d.Species, strings.ToLower)
	d.Colour, d.Clarity = eachWord(d.Colour, color), eachWord(d.Clarity, clarity)
}

var separators = strings.NewReplacer(" ", "", "-", "", ".", "", "/", "")

// Code writes a number or its issuer in capitals and without separators.
func Code(text string) string { return separators.Replace(strings.ToUpper(text)) }

func eachWord(text string, rewrite func(string) string) string {
	words := strings.Fields(text)
	for i, word := range words {
		words[i] = rewrite(word)
	}
	return strings.Join(words, " ")
}

func capitalized(word string) string {
	letters := []rune(strings.ToLower(word))
	return strings.ToUpper(string(letters[0])) + string(letters[1:])
}

func color(word string) string {
	if len(word) == 1 {
		return strings.ToUpper(word)
	}
	return strings.ToLower(word)
}

func clarity(word string) string {
	if len(word) <= 2 || strings.ContainsAny(word, "123") {
		return strings.ToUpper(word)
	}
	return strings.ToLower(word)
}

func country(code string) string { return strings.ToUpper(strings.TrimSpace(code)) }

func countries(codes []string) (all []string) {
	for _, code := range codes {
		all = append(all, country(code))
	}
	slices.Sort(all)
	return slices.Compact(all)
}
