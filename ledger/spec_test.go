package ledger

import (
	"cmp"
	flags "flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	specFile      = "spec/log.md"
	specRulesFile = "spec/rules.md"
)

// TestSpecTables holds the field tables, word lists and choices of the specification against
// those of all rules versions. They stand between two marks.
func TestSpecTables(t *testing.T) {
	spec := readSpec(t, specFile)
	const begin, end = "<!-- tables: checked by TestSpecTables -->\n", "<!-- end of tables -->\n"
	_, rest, found := strings.Cut(spec, begin)
	got, _, closed := strings.Cut(rest, end)
	if !found || !closed {
		t.Fatal("the marks are missing")
	}
	want := specTables()
	if flags.Lookup("update").Value.String() == "true" {
		if err := os.WriteFile(specFile, []byte(strings.Replace(spec, got, want, 1)), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if got != want {
		t.Errorf("the tables of %s are not those of this program; run with -update, and review the changes", specFile)
	}
}

// TestSpecReasons demands a line for every reason code.
func TestSpecReasons(t *testing.T) {
	spec := readSpec(t, specRulesFile)
	for _, reason := range Reasons {
		if strings.Count(spec, "| `"+string(reason)+"` |") != 1 {
			t.Errorf("%s has no line in %s, or several", reason, specRulesFile)
		}
	}
}

// TestSpecLimits demands that every limit is written out.
func TestSpecLimits(t *testing.T) {
	spec := readSpec(t, specFile)
	for _, line := range []string{
		fmt.Sprintf("entry: %d bytes", EntryBytesMax), fmt.Sprintf("event: %d bytes", EventBytesMax), fmt.Sprintf("signers: %d", SignersMax),
		fmt.Sprintf("events of a group: %d", GroupEventsMax), fmt.Sprintf("links of an entry: %d", linksMax),
		fmt.Sprintf("opened value: %d bytes", OpeningValueBytesMax), fmt.Sprintf("genesis file: %d bytes", GenesisBytesMax),
	} {
		if !strings.Contains(spec, line) {
			t.Errorf("%q is missing in %s", line, specFile)
		}
	}
	for i, name := range scopeNames {
		if line := fmt.Sprintf("| %d | %s |", 1<<i, name); !strings.Contains(spec, line) {
			t.Errorf("%q is missing in %s", line, specFile)
		}
	}
}

func readSpec(t *testing.T, name string) string {
	t.Helper()
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// specRow is a field as it is from a rules version on.
type specRow struct {
	number protowire.Number
	text   string
}

// specWriter collects the tables of all rules versions, in the order in which they first appear.
type specWriter struct {
	messages []string
	rows     map[string][]specRow
	seen     map[string]bool
	words    []string
	choices  []protoreflect.EnumDescriptor
	users    map[protoreflect.Name][]string // the fields of each choice
}

func specTables() string {
	w := specWriter{rows: map[string][]specRow{}, seen: map[string]bool{}, users: map[protoreflect.Name][]string{}}
	for version := RulesVersion1; version <= RulesVersionNewest; version++ {
		w.add(version, "Event", eventFields(version), new(custodyv1.Event).ProtoReflect().Descriptor())
		if version == RulesVersion2 {
			w.add(version, "Motion", motionV2, new(custodyv1.Motion).ProtoReflect().Descriptor())
		}
	}
	var b strings.Builder
	for _, name := range w.messages {
		fmt.Fprintf(&b, "**%s**\n\n| no. | field | type | required | at most | limit | from |\n|---|---|---|---|---|---|---|\n", name)
		slices.SortStableFunc(w.rows[name], func(a, b specRow) int { return cmp.Compare(a.number, b.number) })
		for _, row := range w.rows[name] {
			b.WriteString(row.text)
		}
		b.WriteString("\n")
	}
	b.WriteString(strings.Join(w.words, ""))
	b.WriteString("| choice | fields | values |\n|---|---|---|\n")
	for _, enum := range w.choices {
		fmt.Fprintf(&b, "| %s | %s | %s |\n", enum.Name(), strings.Join(w.users[enum.Name()], ", "), specValues(enum))
	}
	return b.String() + "\n"
}

// first reports whether these words have not been asked about before.
func (w *specWriter) first(words ...string) bool {
	key := strings.Join(words, " ")
	defer func() { w.seen[key] = true }()
	return !w.seen[key]
}

func (w *specWriter) add(version uint32, name string, m *message, descriptor protoreflect.MessageDescriptor) {
	if w.first("message", name) {
		w.messages = append(w.messages, name)
	}
	for i := range m.fields {
		f := &m.fields[i]
		described := descriptor.Fields().ByNumber(f.number)
		row := fmt.Sprintf("| %d | %s | %s | %s | %d | %s |", f.number, f.name, specType(f), specRequired(m, f), max(1, f.repeated), specLimit(f))
		if w.first("row", name, row) {
			w.rows[name] = append(w.rows[name], specRow{f.number, fmt.Sprintf("%s %d |\n", row, version)})
		}
		if f.words != "" && w.first("words", f.name, f.words) {
			w.words = append(w.words, fmt.Sprintf("Words of `%s` from version %d: %s.\n\n", f.name, version, strings.Join(strings.Fields(f.words), " ")))
		}
		if enum := described.Enum(); enum != nil && w.first("user", name, f.name) {
			if w.first("choice", string(enum.Name())) {
				w.choices = append(w.choices, enum)
			}
			w.users[enum.Name()] = append(w.users[enum.Name()], name+"."+f.name)
		}
		if f.shape == shapeMessage {
			w.add(version, specType(f), f.message, described.Message())
		}
	}
}

func specValues(enum protoreflect.EnumDescriptor) string {
	prefix := strings.TrimSuffix(string(enum.Values().ByNumber(0).Name()), "UNSPECIFIED")
	var values []string
	for i := 1; i < enum.Values().Len(); i++ {
		value := enum.Values().Get(i)
		values = append(values, fmt.Sprint(value.Number(), " ", strings.ToLower(strings.TrimPrefix(string(value.Name()), prefix))))
	}
	return strings.Join(values, ", ")
}

// specWithoutMass names the messages that have a second table, in which micrograms may be left out.
var specWithoutMass = map[string]string{"OriginComponent": "LineOrigin", "Portion": "Part"}

func specType(f *field) string {
	switch f.shape {
	case shapeUint:
		return "number"
	case shapeBool:
		return "flag"
	case shapeEnum:
		return "choice"
	case shapeMessage:
		if name, ok := specWithoutMass[f.message.name]; ok && !f.message.fields[0].required {
			return name
		}
		if f.name == "goods" { // an ItemRegister without some fields
			return "Goods"
		}
		return f.message.name
	case shapeBytes:
		if f.first != 0 {
			return "key"
		}
		return "bytes"
	}
	switch {
	case f.size == 2:
		return "country"
	case f.words != "":
		return "term"
	case f.alphabet('~'):
		return "text"
	case f.alphabet('!'):
		return "serial"
	case f.alphabet('é'):
		return "name"
	case f.alphabet('a') && f.alphabet('A'):
		return "word"
	case f.alphabet('a'):
		return "node"
	case f.alphabet('.'):
		return "decimal"
	case !f.alphabet('A'):
		return "digits"
	}
	return "code"
}

func specRequired(m *message, f *field) string {
	switch {
	case f.number >= m.choiceFirst && f.number <= m.choiceLast:
		return "body"
	case f.required:
		return "yes"
	}
	return "no"
}

func specLimit(f *field) string {
	switch {
	case f.shape == shapeMessage || f.shape == shapeBool:
		return "-"
	case f.size > 0:
		return fmt.Sprintf("= %d bytes", f.size)
	case f.shape == shapeString || f.shape == shapeBytes:
		return fmt.Sprintf("%d bytes", f.max)
	}
	return fmt.Sprint(f.max)
}
