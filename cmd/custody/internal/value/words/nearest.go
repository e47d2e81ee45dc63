package words

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/agnivade/levenshtein"

	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Nearest sorts choices by how like the typed text they are.
func Nearest(typed string, choices []string) []string {
	distances := map[string]int{}
	for _, choice := range choices {
		distances[choice] = distance(typed, choice)
	}
	return slices.SortedStableFunc(slices.Values(choices), func(a, b string) int { return distances[a] - distances[b] })
}

func distance(typed, choice string) int {
	typed, choice = strings.ToLower(fmt.Sprintf("%.64s", typed)), strings.ToLower(choice)
	if len(typed) > 2 && strings.Contains(choice, typed) {
		return 0
	}
	start := []rune(choice)
	start = start[:min(len(start), utf8.RuneCountInString(typed))]
	return min(levenshtein.ComputeDistance(typed, choice), levenshtein.ComputeDistance(typed, string(start))+1)
}

// Suggest names the few choices that may have been meant, as " (did you mean a or b?)"; "" if none is near.
func Suggest(typed string, choices []string) string {
	near := slices.DeleteFunc(slices.Clone(choices), func(choice string) bool { return choice == "" || distance(typed, choice) > 1+len(typed)/4 })
	if slices.Sort(near); len(near) == 0 {
		return ""
	}
	near = Nearest(typed, slices.Compact(near))
	return " (did you mean " + telling.List(near[:min(len(near), 3)], "or") + "?)"
}
