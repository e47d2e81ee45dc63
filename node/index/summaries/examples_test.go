package summaries

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

const examplesFile = "../../../ledger/testdata/vectors/summaryexamples.jsonl"

// example is a made-up ledger that the specification cites by name.
type example struct {
	name string
	// play records the ledger and returns the subjects. It runs only until examplesFile has the ledger.
	play func(w *lateWorld) []signed.Subject
	// want has the outline of each subject in version 1. That of version 2 follows if it differs.
	want []string
}

// TestSpecExamples checks that the committed entries give the committed payloads, and that the payloads have the values
// which the specification states. With -update it appends the missing ledgers.
func TestSpecExamples(t *testing.T) {
	t.Parallel()
	spec := must(os.ReadFile("../../../ledger/spec/summaries.md"))
	file := must(os.ReadFile(examplesFile))
	committed := map[string]ledgerCase{}
	for line := range bytes.Lines(file) {
		var c ledgerCase
		must(0, json.Unmarshal(line, &c))
		committed[c.Name] = c
	}
	for _, e := range examples {
		t.Run(e.name, func(t *testing.T) {
			c, found := committed[e.name]
			if !found {
				if !*update {
					t.Fatal("the example has no vector; run with -update")
				}
				c = e.record(t)
				file = append(append(file, text(c)...), '\n')
				must(0, os.WriteFile(examplesFile, file, 0o644))
			}
			c.check(t, features{})
			if got := outlinesOf(c.Payloads); !slices.Equal(got, e.want) {
				t.Errorf("\n got %q\nwant %q", got, e.want)
			}
			if !bytes.Contains(spec, []byte("`"+e.name+"`")) {
				t.Error("the specification does not cite the example")
			}
		})
	}
}

// record plays the example, and computes both versions of each subject's summary.
func (e example) record(t *testing.T) ledgerCase {
	w := newRevisionWorld(t)
	subjects := e.play(w)
	_, report := w.Bundle()
	c := ledgerCase{Name: e.name, Genesis: w.GenesisFile, Entries: w.Entries()}
	c.read(t, func(s Source, whole *provenance.Graph) {
		s.Head.Root = report.Checkpoint.Root
		for _, subject := range subjects {
			bothVersions(t, s, whole, subject) // fails unless the whole log gives the same bytes
			for s.Head.Version = signed.Version; s.Head.Version <= signed.Version2; s.Head.Version++ {
				c.Payloads = append(c.Payloads, must(s.Payloads(t.Context(), []signed.Subject{subject}))...)
			}
		}
	})
	return c
}

func outlinesOf(payloads [][]byte) (outlines []string) {
	for pair := range slices.Chunk(payloads, 2) {
		first := outlineOf(must(signed.Parse(pair[0])).Body)
		outlines = append(outlines, first)
		if second := outlineOf(must(signed.Parse(pair[1])).Body); second != first {
			outlines = append(outlines, "version 2: "+second)
		}
	}
	return outlines
}

// outlineOf returns the main origins and the concerns of a summary on one line.
func outlineOf(s *summary.Summary) string {
	var clauses []string
	add := func(words ...string) {
		clauses = append(clauses, strings.Join(strings.Fields(strings.Join(words, " ")), " "))
	}
	for _, part := range s.Parts {
		for _, o := range part.Origins {
			if o.Alloying {
				continue
			}
			level := strings.ToLower(strings.TrimPrefix(o.Level.String(), "EVIDENCE_"))
			add(summary.MaterialOf(part.Matter), o.Countries, level, o.Word.Basis.String(),
				labeledList("mixed", o.Mixed), labeledList("earlier", o.Earlier.Countries),
				labeledList("slips", o.Slips.Countries), labeledList("businesses", part.Route.Businesses),
				wordIf(o.Disputed, "disputed"), wordIf(o.Late, "late"), wordIf(part.Grading.Regraded, "regraded"))
		}
	}
	for _, c := range s.Concerns {
		words := []string{c.Rank.String(), string(c.Code), string(c.Scope), c.Ground, string(c.Via)}
		for _, change := range c.Changes {
			words = append(words, fmt.Sprintf("%s:%s>%s", change.Field, change.Was, change.Now))
		}
		add(words...)
	}
	return strings.Join(clauses, "; ")
}

func labeledList(label string, values []string) string {
	return wordIf(len(values) > 0, label+"="+strings.Join(values, ","))
}

func wordIf(holds bool, word string) string {
	if holds {
		return word
	}
	return ""
}
