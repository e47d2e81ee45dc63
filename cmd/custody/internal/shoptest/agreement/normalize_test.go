package agreement

import (
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"
	"golang.org/x/net/html"
)

const month = `(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)[a-z]*`

// masks replace what differs from run to run, in this order.
var masks = []struct {
	pattern *regexp.Regexp
	with    string
}{
	{regexp.MustCompile(`127\.0\.0\.1:\d+`), "<host>"},
	{regexp.MustCompile(`\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:\d\d)?`), "<time>"},
	{regexp.MustCompile(`\d{4}-\d\d-\d\d|\d\d? ` + month + ` \d{4}|` + month + ` \d\d?, \d{4}`), "<day>"},
	{regexp.MustCompile(month + ` \d{4}|\b20\d\d-\d\d\b`), "<month>"},
	{regexp.MustCompile(`[+-]?\b\d\d:\d\d\b`), "<time>"},
	{regexp.MustCompile(`\b[0-9a-f]{32,}\b`), "<hex>"},
	{regexp.MustCompile(`(?m)(^|Shipment \| )[0-9a-f]{8}(  |$)`), "$1<hex>$2"},
	{regexp.MustCompile(`\b[0-9A-Z]{33,}\b`), "<id>"},
	{regexp.MustCompile(`\b[0-9A-Z]{5}(-[0-9A-Z]{5}){4}\b`), "<fingerprint>"},
	{regexp.MustCompile(`(by telephone:)( [a-z]+)+`), "$1 <words>"},
	{regexp.MustCompile(`\bQ-\w{4}-\w{8}`), "<request>"},
	{regexp.MustCompile(`\b\d{4}( \d{4}){3}\b`), "<tag>"},
}

// normalize returns an output in a form that is the same in every run, and that ends with a line break.
func (p *player) normalize(output string) string {
	if strings.TrimSpace(output) == "" {
		return ""
	}
	output = regexp.MustCompile(regexp.QuoteMeta(p.home)+`/\d+`).ReplaceAllString(output, "<folder>")
	for stock, id := range p.itemIDs { // goods without a stock number go by the start of their id
		output = regexp.MustCompile(`\b`+id[:6]+`\b`).ReplaceAllString(output, "<"+stock+">")
	}
	if !json.Valid([]byte(output)) {
		return strings.TrimRight(mask(output), "\n") + "\n"
	}
	var value any
	decoder := json.NewDecoder(strings.NewReader(output))
	decoder.UseNumber()
	must(0, decoder.Decode(&value))
	return formatJSON(value, "", "") + "\n"
}

func mask(text string) string {
	for _, m := range masks {
		text = m.pattern.ReplaceAllString(text, m.with)
	}
	return text
}

// formatJSON masks the value of a key, and prints it with sorted keys. Short objects and arrays take one line.
func formatJSON(value any, key, indent string) string {
	var members []string
	switch value := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			members = append(members, mask(key)+": "+formatJSON(value[key], key, indent+" "))
		}
		return enclose("{", members, "}", indent)
	case []any:
		if isBytes(value) {
			return "<bytes>"
		}
		for _, element := range value {
			members = append(members, formatJSON(element, key, indent+" "))
		}
		return enclose("[", members, "]", indent)
	case string:
		return fmt.Sprintf("%q", mask(value))
	case nil:
		return "null"
	default:
		if strings.HasSuffix(key, "_ms") && value != json.Number("0") {
			return "<ms>"
		}
		return fmt.Sprint(value)
	}
}

// isBytes reports whether an array is an id or a hash, which some outputs print as numbers.
func isBytes(array []any) bool {
	if len(array) != 20 && len(array) != 32 {
		return false
	}
	_, isNumber := array[0].(json.Number)
	return isNumber
}

// sortLists sorts a list of the web API by content, because its own order is that of random ids.
func sortLists(answer string) string {
	fields := decode[map[string]any](answer)
	for _, field := range fields {
		if list, ok := field.([]any); ok {
			slices.SortFunc(list, func(a, b any) int { return strings.Compare(formatJSON(a, "", ""), formatJSON(b, "", "")) })
		}
	}
	return string(must(json.Marshal(fields)))
}

func enclose(opening string, members []string, closing, indent string) string {
	const lineBytesMax = 140
	if line := strings.Join(members, ", "); len(line) <= lineBytesMax {
		return opening + line + closing
	}
	newLine := "\n " + indent
	return opening + newLine + strings.Join(members, newLine) + closing
}

// fileText returns what a person reads in a file, or "" for archives and other files that are not for reading.
func fileText(path string) string {
	switch filepath.Ext(path) {
	case ".html":
		return visibleText(read(path), "body")
	case ".xlsx":
		return workbookText(path)
	case ".csv", ".json", ".svg", ".txt":
		return read(path)
	}
	return ""
}

func workbookText(path string) string {
	workbook := must(excelize.OpenFile(path))
	defer workbook.Close()
	var text strings.Builder
	for _, sheet := range workbook.GetSheetList() {
		fmt.Fprintln(&text, "-- sheet", sheet)
		if !must(workbook.GetSheetVisible(sheet)) {
			continue
		}
		for _, cells := range must(workbook.GetRows(sheet)) {
			fmt.Fprintln(&text, strings.Join(cells, " | "))
		}
	}
	return text.String()
}

var (
	skippedElements = strings.Fields("head script style svg nav template datalist")
	blockElements   = strings.Fields("p div li tr dt h1 h2 h3 h4 section header footer summary form table ul dl")
)

// visibleText returns the text in a page's elements of one name, with a line for each paragraph or table row.
func visibleText(page, element string) string {
	var text strings.Builder
	var visit func(*html.Node)
	visit = func(n *html.Node) {
		switch {
		case n.Type == html.TextNode:
			text.WriteString(strings.ReplaceAll(n.Data, "\n", " ") + " ")
		case slices.Contains(skippedElements, n.Data):
			return
		case slices.Contains(blockElements, n.Data):
			text.WriteString("\n")
		case n.Data == "td" || n.Data == "th" || n.Data == "dd":
			text.WriteString("| ")
		}
		for child := range n.ChildNodes() {
			visit(child)
		}
	}
	root := must(html.Parse(strings.NewReader(page)))
	for n := range root.Descendants() {
		if n.Type == html.ElementNode && n.Data == element {
			visit(n)
		}
	}

	var lines []string
	for line := range strings.Lines(text.String()) {
		if words := strings.Fields(line); len(words) > 0 {
			lines = append(lines, strings.Join(words, " "))
		}
	}
	return strings.Join(lines, "\n")
}
