package summaries

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"reflect"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	restatementsFile = "../../../ledger/testdata/vectors/summaryrestatements.jsonl"

	restatementEntries     = 50 // of one ledger
	restatementSubjectsMax = 10 // of one ledger in restatementsFile
)

// restatementSeeds are the ledgers of restatementsFile. Among the first 200 seeds, these reach the most lines of the
// second implementation, and the most kinds of concerns.
var restatementSeeds = []uint64{
	1, 2, 21, 39, 41, 47, 54, 56, 60, 65, 77, 88, 95, 103, 116, 143, 167, 180, seedWithTwoChains, seedWithRareEnding,
}

var (
	moreLedgers     = flag.Uint64("restatements", 0, "TestWriteMoreRestatements: the number of random ledgers to write")
	moreLedgersFile = flag.String("restatements-file", "", "TestWriteMoreRestatements: the file to write them to")
)

// restatementCase is a line of restatementsFile.
type restatementCase struct {
	ledgerCase
	// Marks has, for each payload, the numbers of the part and of the origin that have the mark of a restatement.
	Marks [][][2]int `json:"marks"`
}

// TestRestatementVectors checks that the committed entries give the committed payloads and marks, and that the vectors
// have each outcome of a restatement. With -update it appends the missing ledgers.
func TestRestatementVectors(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	file := must(os.ReadFile(restatementsFile))
	if *update {
		for _, seed := range restatementSeeds[bytes.Count(file, []byte("\n")):] {
			file = append(append(file, text(recordRestatements(t, seed))...), '\n')
		}
		must(0, os.WriteFile(restatementsFile, file, 0o644))
	}
	seen := features{}
	for line := range bytes.Lines(file) {
		var c restatementCase
		must(0, json.Unmarshal(line, &c))
		c.check(t, features{})
		if got := marksOf(c.Payloads); !reflect.DeepEqual(got, c.Marks) {
			t.Errorf("%s: the marks are %v, want %v", c.Name, got, c.Marks)
		}
		for _, payload := range c.Payloads {
			seen.addOutcomes(must(signed.Parse(payload)).Body)
		}
	}
	for _, outcome := range []string{
		"note amended owner", "warning upgraded sale", "warning upgraded document", "warning upgraded split", "warning upgraded ",
		"warning upgraded border", "note upgraded sale", "warning origin-corrected ", "warning downgraded ", "warning lot-amended ",
		"via first-recorder", "via lot", "via earlier-record", "marked true", "marked false", "former omitted",
	} {
		if !seen[outcome] {
			t.Errorf("no vector has the outcome %q", outcome)
		}
	}
}

// TestWriteMoreRestatements writes further ledgers in the format of restatementsFile, to test another implementation.
func TestWriteMoreRestatements(t *testing.T) {
	if *moreLedgers == 0 {
		t.Skip("needs -restatements and -restatements-file")
	}
	var file []byte
	for seed := *searchSeed; seed < *searchSeed+*moreLedgers; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			file = append(append(file, text(recordRestatements(t, seed))...), '\n')
		})
	}
	must(0, os.WriteFile(*moreLedgersFile, file, 0o644))
}

// recordRestatements plays a ledger, and computes both versions of the summaries of some subjects. It prefers the
// subjects that add an outcome, and leaves out those that repeat another subject's summary.
func recordRestatements(t *testing.T, seed uint64) restatementCase {
	w := playRestatements(t, seed, restatementEntries)
	_, report := w.Bundle()
	c := ledgerCase{Name: fmt.Sprint("seed ", seed), Genesis: w.GenesisFile, Entries: w.Entries()}
	c.read(t, func(s Source, whole *provenance.Graph) {
		s.Head.Root = report.Checkpoint.Root
		var novel, others [][][]byte
		outcomes, bodies := features{}, map[string]bool{}
		for _, subject := range restatedSubjects(whole) {
			_, late, _ := bothVersions(t, s, whole, subject) // fails unless the whole log gives the same bytes
			var pair [][]byte
			for s.Head.Version = signed.Version; s.Head.Version <= signed.Version2; s.Head.Version++ {
				pair = append(pair, must(s.Payloads(t.Context(), []signed.Subject{subject}))...)
			}
			switch body := string(pair[1][binary.Size(signed.Head{}):]); {
			case bodies[body]:
			case outcomes.addOutcomes(late):
				novel, bodies[body] = append(novel, pair), true
			default:
				others, bodies[body] = append(others, pair), true
			}
		}
		pairs := slices.Concat(novel, others)
		c.Payloads = slices.Concat(pairs[:min(len(pairs), restatementSubjectsMax)]...)
	})
	return restatementCase{c, marksOf(c.Payloads)}
}

// restatedSubjects returns each item as it is today, and then as it was at each sale, undone restatement and offer of a part.
func restatedSubjects(g *provenance.Graph) (list []signed.Subject) {
	for _, item := range slices.Backward(g.Items) {
		list = append(list, signed.Subject{Item: item.ID, CutOff: item.LastIndex})
	}
	for _, item := range g.Items {
		for _, e := range item.Events {
			subject := signed.Subject{Item: item.ID, CutOff: e.Index}
			switch body := e.Body.(type) {
			case *custodyv1.Release, *custodyv1.Accept:
				list = append(list, subject)
			case *custodyv1.Amend:
				if e.Amendment().IsUndone() {
					list = append(list, subject)
				}
			case *custodyv1.Offer:
				if subject.Portion = true; body.Part != nil {
					list = append(list, subject)
				}
			}
		}
	}
	return list
}

func marksOf(payloads [][]byte) (all [][][2]int) {
	for _, payload := range payloads {
		s, marks := must(signed.Parse(payload)).Body, [][2]int{}
		for index, part := range s.Parts {
			for n, origin := range part.Origins {
				if telling.IsRestated(s, index, origin) {
					marks = append(marks, [2]int{index + 1, n + 1})
				}
			}
		}
		all = append(all, marks)
	}
	return all
}

// addOutcomes adds what restatements did to a summary, and reports whether any of that is new.
func (f features) addOutcomes(s *summary.Summary) bool {
	before := len(f)
	for _, c := range s.Concerns {
		f[fmt.Sprint(c.Rank, " ", c.Code, " ", c.Ground)] = true
		f["via "+string(c.Via)] = true
		for _, change := range c.Changes {
			f[fmt.Sprint(c.Code, " ", change.Field, " ", change.Upgrade)] = true
		}
	}
	for index, part := range s.Parts {
		if part.Screening.FormerOmitted {
			f["former omitted"] = true
		}
		for _, origin := range part.Origins {
			if len(origin.Former) > 0 {
				f[fmt.Sprint("marked ", telling.IsRestated(s, index, origin))] = true
			}
		}
	}
	return len(f) > before
}
