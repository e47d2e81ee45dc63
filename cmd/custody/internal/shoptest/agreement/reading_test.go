package agreement

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// reading is what an output says of one item.
type reading struct {
	listed   bool
	concerns []string // "RANK CODE", in the output's order
	text     string   // of JSON, only the route and treatments
}

// reader finds an item in an output.
type reader func(*goods) reading

func name(c summary.Concern) string { return c.Rank.String() + " " + string(c.Code) }

func (g *goods) isIn(text string) bool {
	return strings.Contains(text, g.item.String()) || g.label != "" && strings.Contains(text, g.label)
}

// inJSON gives each "concerns" to the nearest "item" in or around it. Without any, it is about the goods asked for.
func inJSON(output string) reader {
	var root any
	must(0, json.Unmarshal([]byte(strings.ReplaceAll(output, `"custody:`, `"`)), &root))
	x := jsonIndex{map[string][]summary.Concern{}, map[string]string{}}
	x.add(root, "", "")
	return func(g *goods) (r reading) {
		r.text, r.listed = x.texts[g.item.String()]
		for _, c := range slices.Concat(x.concerns[g.item.String()], x.concerns[""]) {
			r.concerns = append(r.concerns, name(c))
			if !slices.ContainsFunc(g.told, func(known summary.Concern) bool { return reflect.DeepEqual(known, c) }) {
				g.told = append(g.told, c)
			}
		}
		return r
	}
}

type jsonIndex struct {
	concerns map[string][]summary.Concern
	texts    map[string]string
}

func (x jsonIndex) add(value any, key, item string) {
	if key == "past" { // the body of an event in EPCIS
		return
	}
	if key == "route" || strings.HasPrefix(key, "treatments") {
		x.texts[item] += fmt.Sprintln(value)
	}
	switch value := value.(type) {
	case []any:
		for _, element := range value {
			x.add(element, key, item)
		}
	case map[string]any:
		if bytes, ok := value["item"].([]any); ok { // as gaps and shipments have it
			value["item"] = decode[ledger.ItemID](string(must(json.Marshal(bytes)))).String()
		}
		if id, ok := value["item"].(string); ok && key != "parts" {
			item = id[strings.LastIndexAny(id, ":/")+1:]
			x.texts[item] += ""
		}
		if key != "concerns" {
			for _, key := range slices.Sorted(maps.Keys(value)) {
				x.add(value[key], key, item)
			}
		} else if value["items"] == nil { // a group repeats what its items have
			var c summary.Concern
			must(0, json.Unmarshal(must(json.Marshal(value)), &c))
			x.concerns[item] = append(x.concerns[item], c)
		}
	}
}

func attribute(n *html.Node, key string) string {
	if at := slices.IndexFunc(n.Attr, func(a html.Attribute) bool { return a.Key == key }); at >= 0 {
		return n.Attr[at].Val
	}
	return ""
}

// inHTML reads the elements of a tag or class that name the goods, or all of "body".
func inHTML(page, element string) reader {
	root := must(html.Parse(strings.NewReader(page)))
	byID := map[string]*html.Node{}
	for n := range root.Descendants() {
		byID[attribute(n, "id")] = n
	}
	var parts []reading
	for n := range root.Descendants() {
		if n.Type != html.ElementNode || n.Data != element && attribute(n, "class") != element {
			continue
		}
		part := readElement(n)
		for mark := range n.Descendants() {
			if id := attribute(mark, "aria-details"); id != "" { // it is worded elsewhere, before the list of its goods
				cause := readElement(byID[id])
				goods := readElement(byID[id].LastChild)
				part.concerns = append(part.concerns, cause.concerns...)
				part.text += strings.TrimSuffix(cause.text, goods.text)
			}
		}
		parts = append(parts, part)
	}
	return func(g *goods) (r reading) {
		for _, part := range parts {
			if element == "body" || g.isIn(part.text) {
				r = reading{true, append(r.concerns, part.concerns...), r.text + part.text}
			}
		}
		return r
	}
}

func readElement(element *html.Node) (r reading) {
	var text strings.Builder
	for _, n := range slices.AppendSeq([]*html.Node{element}, element.Descendants()) {
		if code := attribute(n, "data-concern"); code != "" {
			r.concerns = append(r.concerns, attribute(n, "data-rank")+" "+code)
		}
		if text.WriteString(attribute(n, "href")); n.Type == html.TextNode {
			text.WriteString(n.Data)
		}
	}
	r.text = text.String()
	return r
}

var alarm = regexp.MustCompile(`(?i:\b(stop|warning)(:|  )).*|ATTENTION.*`)

// inText finds telling's clauses for the concerns that JSON outputs gave. Any other alarm counts as a warning.
func inText(text string) reader {
	flat := strings.ToLower(strings.Join(strings.Fields(text), " "))
	return func(g *goods) reading {
		r := reading{listed: text != "", text: text}
		for _, c := range summary.List(g.told...) {
			if c.Material = ""; strings.Contains(flat, strings.ToLower(telling.Clause(c))) {
				r.concerns = append(r.concerns, name(c))
			}
		}
		if len(r.adverse()) == 0 {
			r.concerns = append(r.concerns, alarm.FindAllString(text, 1)...)
		}
		return r
	}
}

// listingAlone matches a lead of verify that has only the warning of a listed country or name.
var listingAlone = regexp.MustCompile(`\AATTENTION.*\n(.*The import rules of .*\n)+\n`)

// inVerified is inText for verify, which warns as a certificate does of goods that may be from a listed country.
func inVerified(text string) reader {
	return func(g *goods) reading {
		if g.against == "" {
			return inText(text)(g)
		}
		return inText(listingAlone.ReplaceAllString(text, ""))(g)
	}
}

func (r reading) adverse() []string { return slices.DeleteFunc(slices.Clone(r.concerns), isNote) }

// inLines reads the lines that name the goods.
func inLines(text string) reader {
	return func(g *goods) reading {
		lines := slices.DeleteFunc(strings.Split(text, "\n"), func(line string) bool { return !g.isIn(line) })
		return inText(strings.Join(lines, "\n"))(g)
	}
}

// inGroups reads an output that names only the first items of each concern. A wanted concern may be anywhere in it.
func inGroups(whole, named reader) reader {
	return func(g *goods) reading {
		r := whole(g)
		r.concerns = slices.DeleteFunc(r.concerns, func(c string) bool { return !slices.Contains(split(g.want), c) })
		r.concerns = append(r.concerns, named(g).concerns...)
		return r
	}
}

func inGroupedText(text string) reader { return inGroups(inText(text), inLines(text)) }
func inGroupedHTML(page string) reader { return inGroups(inHTML(page, "body"), inHTML(page, "li")) }

// duty says what an output owes beyond all public stops and warnings, and no others.
type duty uint

const (
	private   duty = 1 << iota // it has private concerns, which all others must lack
	details                    // it has notes
	describes                  // it has treatments and route
	statement                  // it has facts against the statements on diamonds
	newsOnly                   // it may leave out goods without a stop or warning
	partial                    // it may leave out any goods
	origins                    // it has the origin
	screened                   // it has a verdict in place of a flag
	unchecked                  // it may say "not checked" instead, since its reader gets no entries
)

// check compares an output with the rows of some goods.
func check(t *testing.T, output string, d duty, find reader, all ...*goods) {
	t.Helper()
	for _, g := range all {
		if fault := g.fault(find(g), d); fault != "" {
			t.Errorf("%s: %s: %s", output, g, fault)
		}
	}
}

func (g *goods) fault(r reading, d duty) string {
	const notChecked = "warning not-checked"
	want := g.adverse()
	if d&details != 0 {
		want = split(g.want)
	}
	if g.private && d&private == 0 {
		want = nil
	}
	if d&private != 0 && d&screened == 0 {
		want = append(want, split(g.flag)...)
	}
	allowed := slices.Concat(want, split(g.may))
	if d&private != 0 || g.seller == g.vendor { // only businesses read of the vendor's goods
		allowed = append(allowed, g.flag)
		if strings.Contains(g.against, "russia") { // the rules of the business's country may flag the goods
			allowed = append(allowed, screeningFlagged)
		}
	}
	if d&unchecked != 0 && slices.Contains(r.concerns, notChecked) {
		if allowed = append(allowed, notChecked, g.vague); !g.refused {
			want = nil
		}
	}
	if d&statement != 0 && g.against != "" {
		r.concerns = slices.DeleteFunc(r.concerns, isOfForm)
	}
	if g.corrected {
		others := slices.DeleteFunc(slices.Clone(r.concerns), func(c string) bool { return c == g.want || strings.Contains(c, "corrects the record") })
		if d&private != 0 && len(others) < len(r.concerns) {
			others = append(others, g.want)
		}
		if r.concerns = others; !r.listed && d&newsOnly != 0 { // the seller's own word is no news to it
			return ""
		}
	}
	isMissing := func(c string) bool { return !slices.Contains(r.concerns, c) }
	isExtra := func(c string) bool { return !slices.Contains(allowed, c) }
	has := func(pattern string) bool { return regexp.MustCompile("(?i)" + pattern).MatchString(r.text) }
	switch {
	case !r.listed && (d&partial != 0 || d&newsOnly != 0 && len(want) == 0):
	case !r.listed:
		return "it is left out"
	case slices.ContainsFunc(want, isMissing) || slices.ContainsFunc(r.adverse(), isExtra):
		return fmt.Sprintf("has %.90q, want %q", slices.Compact(r.concerns), want)
	case len(want) > 0 && strings.HasPrefix(want[0], "stop") && r.concerns[0] != want[0]:
		return "the stop is not first"
	case d&describes != 0 && !has(g.says):
		return "does not say " + g.says
	case d&origins != 0 && !has(g.origin):
		return "does not give the origin " + g.origin
	case g.uncounted && weightOfOneStone.MatchString(r.text):
		return "gives a total as the weight of one stone: " + weightOfOneStone.FindString(r.text)
	case g.never != "" && has(g.never):
		return "says " + g.never
	}
	return ""
}

// weightOfOneStone finds a stone's name or the label "Weight" before the carats of uncounted stones, if those are not
// marked as a total.
var weightOfOneStone = regexp.MustCompile(`(?i)(diamond|\bweight):? ?(2\.34|1\.17) ct($|[^w ]| [^t]| t[^o])`)

// isOfForm reports whether a concern, or a line of text, is a fact against a statement.
func isOfForm(concern string) bool {
	_, code, _ := strings.Cut(concern, " ")
	return tradeform.Point{Concern: summary.Concern{Code: summary.Code(code)}}.OfForm() || strings.Contains(concern, "Russia")
}
