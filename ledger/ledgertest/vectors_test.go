package ledgertest_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var update = flag.Bool("update", false, "write the vectors of the rules and EXAMPLES.md anew")

// vector is a line of a .jsonl file; see "Test vectors" in SPEC.md.
type vector struct {
	Genesis    string        `json:"genesis,omitempty"`
	Name       string        `json:"name,omitempty"`
	Reason     ledger.Reason `json:"reason,omitempty"`
	At         uint64        `json:"at_ms,omitempty"`
	Event      []byte        `json:"event,omitempty"`
	Signatures [][]byte      `json:"signatures,omitempty"`
	Group      []vector      `json:"group,omitempty"`
	Handover   string        `json:"handover,omitempty"`
	Resolution []byte        `json:"resolution,omitempty"`
	Order      []byte        `json:"order,omitempty"`
	Leaf       string        `json:"leaf,omitempty"`
	Policy     string        `json:"policy_id,omitempty"`
}

const examplesHead = `# Examples of the rules

One made-up ledger goes through [section 14](spec/rules.md#14-rules) of the specification. Each row is an event, judged after the rows above it; its bytes are in
[rules.jsonl](testdata/vectors/rules.jsonl). A, B and C are associations; Cutter (she), Dealer (he) and Shop (she) are parties. Masses are micrograms,
and times milliseconds. An outcome is a refusal, or what changed: an item's mass, count, origin components in brackets, holder and, if different, owners with their parts.

A test writes this page from [rules.txt](ledgertest/testdata/rules.txt): go test ./ledger/ledgertest -update
`

func reasonOf(r *ledger.Rejection) ledger.Reason {
	if r == nil {
		return ""
	}
	return r.Reason
}

func golden(t *testing.T, path string, content []byte) {
	if *update && !t.Failed() {
		if err := os.WriteFile(path, content, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if kept, _ := os.ReadFile(path); !bytes.Equal(kept, content) {
		t.Fatalf("%s is not what its script gives; if only the script has changed, run with -update", path)
	}
}

func TestVectors(t *testing.T) {
	suitetest.NeedLong(t)
	foundings := map[string][]func(*ledger.Genesis){
		"version4": {ledgertest.OnVersion3}, "stops": {ledgertest.OnVersion4},
		"confidential": {ledgertest.OnVersion3}, "format3": {ledgertest.Confidential},
		"version5": {ledgertest.OnVersion4}, "selfkept": {ledgertest.OnVersion3, selfKept},
		"revisions": {ledgertest.OnVersion5},
	}
	scripts := map[string]string{"stops": stopsScript(t)}
	for _, name := range []string{
		"rules", "goods", "members", "version3", "version4", "version5", "checks", "confidential", "format3", "selfkept",
		"revisions",
	} {
		scripts[name] = string(must(os.ReadFile("testdata/" + name + ".txt")))
	}
	for name, text := range scripts {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			associations := 3
			if name == "selfkept" {
				associations = 1
			}
			s := runScript(t, text, ledgertest.New(t, associations, foundings[name]...))
			var file []byte
			for _, v := range s.vectors {
				file = append(append(file, must(json.Marshal(v))...), '\n')
			}
			golden(t, "../testdata/vectors/"+name+".jsonl", file)
			if name == "rules" {
				golden(t, "../EXAMPLES.md", []byte(examplesHead+s.page.String()))
			}
			replay(t, file)
		})
	}
}

func TestEveryReasonHasAVector(t *testing.T) {
	notOfTheRules := map[ledger.Reason]string{
		ledger.OpeningMismatch: "openings travel beside the event",
		ledger.GroupTooLarge:   "it is a node's limit",
		ledger.TooManyOrigins:  "a bounded pool has at most 55 components",
	}
	given := map[ledger.Reason]bool{}
	pattern := regexp.MustCompile(`"reason": ?"(\w+)"`)
	for _, path := range must(filepath.Glob("../testdata/vectors/*.json*")) {
		for _, match := range pattern.FindAllSubmatch(must(os.ReadFile(path)), -1) {
			given[ledger.Reason(match[1])] = true
		}
	}
	for _, reason := range ledger.Reasons {
		if why, exempt := notOfTheRules[reason]; given[reason] == exempt {
			t.Errorf("%s: has a vector: %v; exemption: %q", reason, given[reason], why)
		}
	}
}

func TestEveryNewFieldHasAVector(t *testing.T) {
	wantFieldsAccepted(t, "4", "version4", "confidential")
	wantFieldsAccepted(t, "5", "version5")
}

// wantFieldsAccepted demands that each field which a rules version adds is in an accepted event of some vector files.
func wantFieldsAccepted(t *testing.T, version string, files ...string) {
	var accepted []byte
	for _, name := range files {
		for line := range bytes.Lines(must(os.ReadFile("../testdata/vectors/" + name + ".jsonl"))) {
			var v vector
			if must(0, json.Unmarshal(line, &v)); v.Reason == "" {
				event := &custodyv1.Event{}
				must(0, proto.Unmarshal(v.Event, event))
				accepted = must(protojson.MarshalOptions{UseProtoNames: true}.MarshalAppend(accepted, event))
			}
		}
	}
	row := regexp.MustCompile(`(?m)^\| \d+ \| (\w+) \|.*\| ` + version + ` \|$`)
	fields := row.FindAllSubmatch(must(os.ReadFile("../spec/log.md")), -1)
	if len(fields) == 0 {
		t.Fatalf("spec/log.md lists no field of version %s", version)
	}
	for _, field := range fields {
		if !bytes.Contains(accepted, []byte(`"`+string(field[1])+`"`)) {
			t.Errorf("no accepted event has %s", field[1])
		}
	}
}

// replay judges a file of vectors as another implementation would, with nothing beside it.
func replay(t *testing.T, file []byte) {
	var vectors []vector
	for line := range bytes.Lines(file) {
		var v vector
		if err := json.Unmarshal(line, &v); err != nil {
			t.Fatal(err)
		}
		vectors = append(vectors, v)
	}
	genesis := must(ledger.DecodeGenesis([]byte(vectors[0].Genesis)))
	l := must(play.NewLedger(genesis))
	for _, v := range vectors[1:] {
		got := v.apply(l, genesis, l.Root())
		if reasonOf(got) != v.Reason || v.Leaf != "" && v.Leaf != l.Head.LastLeaf.String() || v.Policy != "" && v.Policy != l.Policy().InForce.ID().String() {
			t.Fatalf("%s: got %v with leaf %s, want %q with leaf %s", v.Name, got, l.Head.LastLeaf, v.Reason, v.Leaf)
		}
	}
}

func (v vector) apply(l *play.Ledger, genesis *ledger.Genesis, root merkle.Hash) (rejection *ledger.Rejection) {
	var appended rules.Sequenced
	s := rules.NewSequencer(l.ID, genesis.RulesVersion, l, l.Head)
	switch {
	case v.Event != nil:
		submission, rejection := play.Decode(ledger.SignedEvent{Event: v.Event, Signatures: v.Signatures})
		if rejection != nil {
			return rejection
		}
		return l.Append(submission, v.At)
	case v.Group != nil:
		return v.appendGroup(l)
	case v.Order != nil:
		_, rejection = rules.CheckSetAside(l, l.ID, v.Order, v.At)
	case v.Resolution != nil:
		appended, rejection = s.Resolve(genesis, v.Resolution, root, v.At)
	default:
		appended, rejection = s.Handover([]byte(v.Handover), nil, root, v.At)
	}
	if appended.Entry != nil {
		l.Commit(s, appended)
	}
	return rejection
}

func (v vector) appendGroup(l *play.Ledger) *ledger.Rejection {
	var submission ledger.Submission
	var events []*ledger.Event
	for _, member := range v.Group {
		one, rejection := play.Decode(ledger.SignedEvent{Event: member.Event, Signatures: member.Signatures})
		if rejection != nil {
			return rejection
		}
		submission = append(submission, one...)
		events = append(events, one[0].Event)
	}
	if _, rejection := ledger.CheckGroup(events); rejection != nil {
		return rejection
	}
	return l.Append(submission, v.At)
}
