package format

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// SizeNotNoted is the size of a piece that was sized without a word on its new size.
const SizeNotNoted = "not noted after sizing"

// namedSize matches a size in a name, such as "sz 7", "(size 6 1/2)" or "ring size N". Its two groups are the value.
var namedSize = lazyregexp.New(`(?i)[ ,;-]*\(?\b(?:finger )?(?:size|sz)` +
	`([ .:#=-]*(?:US ?)?\d{1,2}(?:[.,]\d{1,2}|[ -][13]/[24])?\b|[ .:]+[A-Z]\b(?: 1/2)?)( ?[¼½¾]| ?mm\b|")?\)?`)

// DetailKey returns the name under which an item has a detail, such as an imported list's "Ring Size".
func DetailKey(details map[string]string, name string) string {
	for _, key := range slices.Sorted(maps.Keys(details)) {
		if slices.Contains([]string{name, "ring " + name, "finger " + name, "chain " + name}, strings.ToLower(key)) {
			return key
		}
	}
	return name
}

// SizeIn returns the size in an item's details, which are JSON. It returns "" if the size is not known.
func SizeIn(details string) string {
	if size := notedSize(details); size != SizeNotNoted {
		return size
	}
	return ""
}

func notedSize(details string) string {
	var all map[string]string
	if json.Unmarshal([]byte(details), &all) != nil {
		return ""
	}
	return words.OneLine(all[DetailKey(all, "size")])
}

// NamesSize reports whether a name gives a size.
func NamesSize(name string) bool { return namedSize.MatchString(name) }

// WithoutOldSize takes the size out of a name if the item's details have another one, as they do after sizing.
func WithoutOldSize(name, details string) string {
	if details == "" {
		return name
	}
	for _, match := range namedSize.FindAllStringSubmatch(name, -1) {
		named := strings.TrimLeft(match[1], " .:#=-") + match[2]
		if size := notedSize(details); size == "" || size == named {
			continue
		}
		// A bracket that also encloses other words stays.
		kept := ""
		if opens, closes := strings.Contains(match[0], "("), strings.HasSuffix(match[0], ")"); opens && !closes {
			kept = " ("
		} else if closes && !opens {
			kept = ")"
		}
		before, after, _ := strings.Cut(name, match[0])
		if kept == " (" || before == "" {
			after = strings.TrimLeft(after, " ,;-")
		}
		name = strings.TrimSpace(before + kept + after)
	}
	return name
}
