package provenance_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var update = flag.Bool("update", false, "write the vectors anew")

const vectorsFile = "../testdata/vectors/origin.json"

// TestOriginVectors checks each case against its expectation, and its bundle and result against the vectors.
func TestOriginVectors(t *testing.T) {
	var vectors []pt.Vector
	for _, c := range originCases {
		w := newWorld(t)
		id := c.play(w)
		subjects := []ledger.ItemID{}
		for _, item := range provenance.Upstream(w.Graph().Item(id)) {
			subjects = append(subjects, item.ID)
		}
		file, report := w.Bundle(subjects...)
		g, err := provenance.OfBundle(report, id)
		if err != nil {
			t.Fatal(err)
		}
		parts := pt.Summarize(g.Item(id))
		if got := brief(parts); !slices.Equal(got, c.want) {
			t.Errorf("%s:\n got %q\nwant %q", c.name, got, c.want)
		}
		vectors = append(vectors, pt.Vector{Name: c.name, Item: fmt.Sprintf("%x", id[:]), Parts: parts, Bundle: file})
	}
	vectors = append(vectors, advisoryVectors(t)...)
	encoded, err := json.MarshalIndent(vectors, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	encoded = append(encoded, '\n')
	if *update {
		if err := os.WriteFile(vectorsFile, encoded, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if stored, err := os.ReadFile(vectorsFile); err != nil || !bytes.Equal(stored, encoded) {
		t.Errorf("%s is not what the cases give (%v); run with -update if the change is meant", vectorsFile, err)
	}
}

// brief returns one line for each component, without the rest of an alloy.
func brief(parts []pt.Part) (lines []string) {
	for _, part := range parts {
		for _, c := range part.Components {
			words := []string{c.Kind, c.Mined, c.Producer, c.Refiner}
			if r := c.Reported; r != nil {
				words = append(words, "reported", r.Kind, r.Mined, r.Producer, r.Refiner)
			}
			words = append(words, c.Level, c.Basis, fmt.Sprint(slices.Concat(c.Countries, c.Producers, c.Refiners)))
			for _, warning := range c.Warnings {
				words = append(words, strings.Fields(warning)[0])
			}
			for _, notice := range c.Notices {
				words = append(words, "notice:"+strings.Fields(notice)[0])
			}
			if len(c.Unconfirmed) > 0 {
				words = append(words, "unconfirmed")
			}
			if c.Metal != "other" {
				lines = append(lines, strings.Join(strings.Fields(strings.Join(words, " ")), " "))
			}
		}
	}
	return lines
}

// Recalls of a document or producer are about no item, so only a whole log has them.
func TestRecallOfDocumentOrProducer(t *testing.T) {
	w := newWorld(t)
	origin := pt.Mined(10*carat, "BW")
	origin.Producer = "Example Mining"
	rough := w.register(w.dealer, pt.Rough(origin))
	other := w.register(w.dealer, pt.Rough(pt.Mined(carat, "BW")))
	certificate := w.Certificate(rough, "BW0001", 10*carat, "BW")
	w.Do(w.dealer, certificate)
	planted := w.Declaration(other, 0, "BW")
	planted.DocumentSha256 = certificate.DocumentSha256
	w.Do(w.cutter, planted)
	half := w.halve(rough)
	w.Recall(&custodyv1.Recall{DocumentSha256: certificate.DocumentSha256})
	w.Recall(&custodyv1.Recall{Producer: "EXAMPLE MINING"})

	g := w.Graph()
	if got := provenance.Warnings(provenance.Origins(g.Item(half))...); len(got) != 2 {
		t.Errorf("a part of the recalled goods has %d warnings, want 2", len(got))
	}
	if got := provenance.Warnings(provenance.Origins(g.Item(other))...); len(got) != 0 {
		t.Errorf("a stranger's copy of a recalled document raises %v", got)
	}
}

func TestIssuerIsNamedAsOfItsEntry(t *testing.T) {
	w := newWorld(t)
	stone := w.register(w.dealer, pt.Emerald(pt.Mined(carat, "CO")))
	w.Do(w.lab, pt.OriginReport(stone, "R1", "CO"))
	w.Accredit(w.lab, "Renamed Laboratory", laboratoryKinds...)
	got := pt.Summarize(w.Graph().Item(stone))[0].Components[0].Issuers
	if want := []string{"Example Gem Laboratory: a.example.org, b.example.org"}; !slices.Equal(got, want) {
		t.Errorf("issuers %q, want %q", got, want)
	}
}
