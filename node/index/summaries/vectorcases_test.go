package summaries

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	summaryv1 "github.com/custodyledger/custodyledger/proto/custody/summary/v1"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const casesFile = "../../../ledger/testdata/vectors/summarycases.jsonl"

// ledgerCase is a line of casesFile.
type ledgerCase struct {
	Name     string   `json:"name"`
	Genesis  []byte   `json:"genesis"`
	Entries  [][]byte `json:"entries"`
	Payloads [][]byte `json:"payloads"`
}

func (c *ledgerCase) read(t *testing.T, use func(Source, *provenance.Graph)) {
	withSource(t, must(ledger.DecodeGenesis(c.Genesis)), ledger.GenesisID(c.Genesis), c.Entries, len(c.Entries), use)
}

func (c *ledgerCase) check(t *testing.T, seen features) {
	c.read(t, func(s Source, _ *provenance.Graph) {
		for i, payload := range c.Payloads {
			want := must(signed.Parse(payload))
			s.Head.Root, s.Head.Version = want.Root, want.Version
			if got := must(s.Payloads(t.Context(), []signed.Subject{want.Subject}))[0]; !bytes.Equal(got, payload) {
				t.Errorf("%s: payload %d changed; that takes a new version\n got %s\nwant %s",
					c.Name, i, text(must(signed.Parse(got)).Body), text(want.Body))
			}
			seen.add(payload)
		}
	})
}

// checkCases checks casesFile. With -update it appends the missing ledgers, with each summary that has a new feature.
func checkCases(t *testing.T, seen features) {
	file := must(os.ReadFile(casesFile))
	missing := maps.Clone(caseLedgers)
	for line := range bytes.Lines(file) {
		var c ledgerCase
		must(0, json.Unmarshal(line, &c))
		c.check(t, seen)
		delete(missing, c.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(missing)) {
		if !*update {
			t.Fatalf("%s has no vectors; run with -update", name)
		}
		w := missing[name](t)
		_, report := w.Bundle()
		c := ledgerCase{Name: name, Genesis: w.GenesisFile, Entries: w.Entries()}
		c.read(t, func(s Source, g *provenance.Graph) {
			if s.Head.Root = report.Checkpoint.Root; strings.HasPrefix(name, "version 2") {
				s.Head.Version = signed.Version2
			}
			isVersion3 := strings.HasPrefix(name, "version 3")
			if isVersion3 {
				s.Head.Version = signed.Version3
			}
			subjects := subjectsOf(g)
			for _, e := range g.Events { // a buyer's first view, which conceals later numbers
				if _, isPurchase := e.Body.(*custodyv1.Accept); isPurchase && isVersion3 {
					subjects = append(subjects, signed.Subject{Item: e.Named[0].ID, CutOff: e.Index})
				}
			}
			hasAllGoods := s.Head.Version == signed.Version2 || name == "revisions"
			for _, payload := range must(s.Payloads(t.Context(), subjects)) {
				if seen.add(payload) || isVersion3 || hasAllGoods && isLastOfLeaf(g, payload) || isBeforeRevision(g, payload) {
					c.Payloads = append(c.Payloads, payload)
				}
			}
		})
		file = append(append(file, text(c)...), '\n')
		must(0, os.WriteFile(casesFile, file, 0o644))
	}
}

// isLastOfLeaf reports whether a summary is of live goods as they are today.
func isLastOfLeaf(g *provenance.Graph, payload []byte) bool {
	s := must(signed.Parse(payload))
	return s.Body.Status == rules.Live && !s.Portion && s.CutOff == g.Item(s.Item).LastIndex
}

// isBeforeRevision reports whether the goods of a summary were revised after its cut-off.
func isBeforeRevision(g *provenance.Graph, payload []byte) bool {
	s := must(signed.Parse(payload))
	return g.Item(s.Item).NextRevision(s.CutOff) != nil
}

// features are the fields, enum values and concerns that summaries have.
type features map[string]bool

// add reports whether a payload has a new feature.
func (f features) add(payload []byte) bool {
	before := len(f)
	body := &summaryv1.Summary{}
	must(0, proto.Unmarshal(payload[binary.Size(signed.Head{}):], body))
	f.addFields(body.ProtoReflect())
	for _, c := range body.Concerns {
		if !c.Past || strings.HasPrefix(c.Code, "other-") {
			f[c.Code] = true
			f[c.Scope] = true
			f[strings.Join([]string{c.Code, c.Rank.String(), c.Scope, c.Ground}, " ")] = true
		}
		f["via "+c.Via] = true
	}
	for _, part := range body.Parts {
		for _, gap := range part.Gaps {
			f[gap] = true
		}
	}
	return len(f) > before
}

func (f features) addFields(m protoreflect.Message) {
	for field, value := range m.Range {
		f[string(field.FullName())] = true
		switch {
		case field.IsList():
			if value.List().Len() > 1 {
				f["order of "+string(field.FullName())] = true
			}
			for i := 0; field.Message() != nil && i < value.List().Len(); i++ {
				f.addFields(value.List().Get(i).Message())
			}
		case field.Message() != nil:
			f.addFields(value.Message())
		case field.Enum() != nil:
			f[string(field.Enum().Values().ByNumber(value.Enum()).FullName())] = true
		}
	}
}

// wantAll demands every field and enum value of summary.proto, and exactly the codes that nodes sign.
func (f features) wantAll(t *testing.T) {
	wanted := []string{string(summary.Related), string(summary.BehindMelt), summary.GapMissing, summary.GapOutside}
	file := new(summaryv1.Summary).ProtoReflect().Descriptor().ParentFile()
	for i := range file.Messages().Len() {
		fields := file.Messages().Get(i).Fields()
		for n := range fields.Len() {
			wanted = append(wanted, string(fields.Get(n).FullName()))
			if fields.Get(n).IsList() && fields.Get(n).Message() != nil {
				wanted = append(wanted, "order of "+string(fields.Get(n).FullName()))
			}
		}
	}
	for i := range file.Enums().Len() {
		values := file.Enums().Get(i).Values()
		for n := 1; n < values.Len(); n++ {
			wanted = append(wanted, string(values.Get(n).FullName()))
		}
	}
	neverSigned := []summary.Code{summary.InTransit, summary.ClaimedFirst, summary.NumberContested, summary.NotChecked, summary.AnswerUnrecorded}
	for _, code := range summary.Codes() {
		if !slices.Contains(neverSigned, code) && !(summary.Concern{Code: code}).Private() {
			wanted = append(wanted, string(code))
		} else if f[string(code)] {
			t.Errorf("a summary has %s", code)
		}
	}
	if missing := slices.DeleteFunc(wanted, func(name string) bool { return f[name] }); len(missing) > 0 {
		t.Errorf("no vector has %q", missing)
	}
}
