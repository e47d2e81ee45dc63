package manual

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// quotedFunction matches a code block below a comment such as <!-- excerpt: scripts/first/python/dealer.py buy -->.
var quotedFunction = regexp.MustCompile("(?ms)^(<!-- excerpt: (\\S+) (\\w+) -->\n```\\w+\n)(.*?)^```$")

func TestExcerptsMatchTheirFiles(t *testing.T) {
	for page, text := range readPages(t) {
		if strings.Count("\n"+text, "\n<!-- excerpt:") != len(quotedFunction.FindAllString(text, -1)) {
			t.Errorf("%s: each excerpt's comment must name a file and a function, and stand directly above a code block", page)
		}
		current := quotedFunction.ReplaceAllStringFunc(text, func(block string) string {
			match := quotedFunction.FindStringSubmatch(block)
			opening, file, name, shown := match[1], match[2], match[3], match[4]
			source := functionSource(readPage(t, file), name)
			if source == "" {
				t.Fatalf("%s quotes the function %s, which %s does not have", page, name, file)
			}
			if shown != source && !*update {
				t.Errorf("%s: the function %s differs from %s; -update rewrites the page", page, name, file)
			}
			return opening + source + "```"
		})
		if *update && current != text {
			must(t, os.WriteFile(filepath.Join(root, page), []byte(current), 0o644))
		}
	}
}

// functionSource returns a function or method in Go, Python or TypeScript with the comment above it, moved to the
// left margin. It returns "" if there is none of that name.
func functionSource(source, name string) string {
	declaration := regexp.MustCompile(`^\s*(func (\(.*?\) )?|def |(async )?function |async )` + name + `\(`)
	lines := strings.Split(source, "\n")
	start := slices.IndexFunc(lines, declaration.MatchString)
	if start < 0 {
		return ""
	}
	margin := strings.TrimSuffix(lines[start], strings.TrimLeft(lines[start], " \t"))

	// The body is what is indented further, and its closing brace.
	end := start + 1
	inBody := regexp.MustCompile(`^$|^` + margin + `(\s|}$)`)
	for end < len(lines) && inBody.MatchString(lines[end]) {
		end++
	}
	for start > 0 && strings.HasPrefix(lines[start-1], margin+"//") {
		start--
	}
	for i := start; i < end; i++ {
		lines[i] = strings.TrimPrefix(lines[i], margin)
	}
	return strings.TrimRight(strings.Join(lines[start:end], "\n"), "\n") + "\n"
}
