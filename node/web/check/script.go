package check

import (
	"embed"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	summaryv1 "github.com/custodyledger/custodyledger/proto/custody/summary/v1"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

//go:embed js
var modules embed.FS

var (
	importLine = regexp.MustCompile(`(?m)^import .* from '\./(.+)';\r?\n`)
	exportWord = regexp.MustCompile(`(?m)^export `)

	script = sync.OnceValue(func() string { return joinModules("main.js") })
)

// joinModules makes one script of modules and all that they import, because a page that is
// opened from a file may not load any. Their top-level names must differ.
func joinModules(names ...string) string {
	joined, seen := schemaModule(), map[string]bool{"schema.js": true}
	var add func(name string)
	add = func(name string) {
		if seen[name] {
			return
		}
		seen[name] = true
		source, err := modules.ReadFile("js/" + name)
		if err != nil {
			panic(err)
		}
		for _, match := range importLine.FindAllSubmatch(source, -1) {
			add(string(match[1]))
		}
		joined += "\n" + string(exportWord.ReplaceAll(importLine.ReplaceAll(source, nil), nil))
	}
	for _, name := range names {
		add(name)
	}
	return strings.ReplaceAll(joined, "\r", "") // a browser drops them before it hashes the script
}

// schema is what the script takes from Go instead of repeating it: the fields of events and summaries, and the vocabulary.
type schema struct {
	Bodies     []protoreflect.Name                                      `json:"bodies"`
	Messages   map[protoreflect.Name]map[protoreflect.FieldNumber]field `json:"messages"`
	Enums      map[protoreflect.Name]map[protoreflect.EnumNumber]string `json:"enums"`
	Words      map[protoreflect.Name]map[string]string                  `json:"words"`
	Treatments map[string]string                                        `json:"treatments"`
	Karats     map[uint64]int                                           `json:"karats"`
	Commercial []string                                                 `json:"commercial"` // kinds of documents
	Concerns   json.RawMessage                                          `json:"concerns"`
	Listed     json.RawMessage                                          `json:"listed"` // what the built-in import rules list
}

type field struct {
	Name protoreflect.Name `json:"name"`
	Type protoreflect.Name `json:"type"`
	List bool              `json:"list,omitempty"`
}

// schemaModule is what the modules import as schema.js.
func schemaModule() string {
	s := schema{
		Messages:   map[protoreflect.Name]map[protoreflect.FieldNumber]field{},
		Enums:      map[protoreflect.Name]map[protoreflect.EnumNumber]string{},
		Words:      map[protoreflect.Name]map[string]string{},
		Treatments: map[string]string{},
		Karats:     telling.Karats,
		Concerns:   telling.ScriptTable(),
		Listed:     builtin.ScriptTable(),
	}
	s.addMessage(new(custodyv1.Event).ProtoReflect().Descriptor())
	s.addMessage(new(custodyv1.Motion).ProtoReflect().Descriptor())
	s.addMessage(new(summaryv1.Summary).ProtoReflect().Descriptor())
	for _, t := range vocabulary.Treatments() {
		s.Treatments[t.Code] = t.Words
	}
	for kind, name := range s.Enums["DocumentKind"] {
		if vocabulary.IsCommercial(custodyv1.DocumentKind(kind)) {
			s.Commercial = append(s.Commercial, name)
		}
	}
	slices.Sort(s.Commercial)
	encoded, _ := json.Marshal(s) // of strings and numbers
	return fmt.Sprintf("const schema = %s;\n", encoded)
}

func (s *schema) addMessage(message protoreflect.MessageDescriptor) protoreflect.Name {
	if s.Messages[message.Name()] != nil {
		return message.Name()
	}
	fields := map[protoreflect.FieldNumber]field{}
	s.Messages[message.Name()] = fields
	for i := range message.Fields().Len() {
		f := message.Fields().Get(i)
		kind := protoreflect.Name(f.Kind().String())
		if f.Message() != nil {
			kind = s.addMessage(f.Message())
		} else if f.Enum() != nil {
			kind = s.addEnum(f.Enum())
		}
		if f.ContainingOneof() != nil && message.Name() == "Event" {
			s.Bodies = append(s.Bodies, f.Name())
		}
		fields[f.Number()] = field{f.Name(), kind, f.IsList()}
	}
	return message.Name()
}

// addEnum calls MODE_MEMO_TO_SALE memo_to_sale.
func (s *schema) addEnum(enum protoreflect.EnumDescriptor) protoreflect.Name {
	names, words := map[protoreflect.EnumNumber]string{}, map[string]string{}
	prefix := strings.TrimSuffix(string(enum.Values().Get(0).Name()), "UNSPECIFIED")
	for i := 1; i < enum.Values().Len(); i++ {
		value := enum.Values().Get(i)
		name := strings.ToLower(strings.TrimPrefix(string(value.Name()), prefix))
		names[value.Number()] = name
		words[name] = vocabulary.Word(dynamicpb.NewEnumType(enum).New(value.Number()))
	}
	s.Enums[enum.Name()] = names
	s.Words[enum.Name()] = words
	return enum.Name()
}
