package stocklist

import (
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// typedGrade captures the name and the value of a grade, as in "diamond 1 ct, color G, clarity VS1".
var typedGrade = lazyregexp.New(`(?i), *(shape|colou?r|clarity|cut):? +([^,]+)`)

// cutGrades takes the grades out of one typed material. Each of them is a match of typedGrade.
func cutGrades(part string) (rest string, grades []string) {
	rest = typedGrade.ReplaceAllStringFunc(part, func(clause string) string {
		isNoGrade := parse.TopicsOf(clause).Has(parse.Treatment) || strings.Contains(parse.Key(clause), "change")
		if isNoGrade { // "clarity enhanced", "color change"
			return clause
		}
		grades = append(grades, clause)
		return ""
	})
	if parse.Stones(rest) == nil { // the color of gold is no grade
		return part, nil
	}
	return rest, grades
}

// setGrades puts typed grades in place of those from the row's columns. The value "unknown" removes a grade.
func setGrades(stones []*stoneLine, grades []string) error {
	for _, clause := range grades {
		match := typedGrade.FindStringSubmatch(clause)
		name, text := strings.ToLower(match[1]), strings.TrimSpace(match[2])
		if len(stones) != 1 || stones[0].Material == otherMaterial {
			return fmt.Errorf("one kind of stone before its %s", name)
		}
		s := stones[0]
		grade, read, example := &s.colour, parse.Colour, "G or blue"
		switch name {
		case "shape":
			grade, read, example = &s.shape, parse.Shape, "oval"
		case "clarity":
			grade, read, example = &s.clarity, parse.Clarity, "VS1"
		case "cut":
			grade, read, example = &s.cut, parse.Cut, "excellent"
			s.isCutTyped = true
		}
		if text == unknownAnswer {
			*grade = ""
			continue
		}
		word, err := read(text)
		if err != nil || word == "" {
			return fmt.Errorf(`a %s such as %s, or "unknown", in place of %s`, name, example, quoted(text))
		}
		if *grade = word; parse.IsLetterGrade(s.colour) && s.Material != diamond {
			return fmt.Errorf("a color in words in place of %s: letters are grades of diamonds only", quoted(text))
		}
	}
	return nil
}
