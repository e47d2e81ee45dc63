package summaries

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var update = flag.Bool("update", false, "add the vectors that are missing")

const vectorsFile = "../../../ledger/testdata/vectors/summaries.json"

// vectors is described in SPEC.md, section 22.4.
type vectors struct {
	Genesis string       `json:"genesis"`
	Entries []string     `json:"entries"`
	Files   []fileVector `json:"files"`
}

type fileVector struct {
	Name    string `json:"name"`
	Accept  bool   `json:"accept"`
	File    string `json:"file"`
	Item    string `json:"item,omitempty"`
	Payload string `json:"payload,omitempty"`
}

// TestVectors reads the committed entries, so that a change of the test worlds cannot change a vector.
func TestVectors(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	if _, err := os.Stat(vectorsFile); *update && err != nil {
		writeVectors(t)
	}
	var v vectors
	must(0, json.Unmarshal(must(os.ReadFile(vectorsFile)), &v))
	c := ledgerCase{Name: vectorsFile, Genesis: must(hex.DecodeString(v.Genesis))}
	for _, entry := range v.Entries {
		c.Entries = append(c.Entries, must(hex.DecodeString(entry)))
	}
	for _, f := range v.Files {
		if f.Payload != "" {
			c.Payloads = append(c.Payloads, must(hex.DecodeString(f.Payload)))
		}
	}
	seen := features{}
	c.check(t, seen)
	checkCases(t, seen)
	checkVersion4Cases(t, seen)
	seen.wantAll(t)
}

func writeVectors(t *testing.T) {
	w := newWorld(t)
	mixed, _ := w.MixedRing()
	eventful, _ := w.EventfulRing()
	putRight, _ := w.PutRight()
	parcel := w.parcel("RU")
	w.Do(w.seller, w.Amendment(parcel, pt.Rough(pt.Mined(40*pt.Carat, "BW"))))
	w.locate(w.seller, parcel, "BE")
	offered, bought := w.sellPart(parcel, w.buyer, 2*pt.Carat)
	w.correct(w.seller, parcel, &custodyv1.Correct{ExportedFrom: "AE"})
	subjects := []signed.Subject{w.now(mixed), w.now(eventful), w.now(putRight), offered, w.now(bought), w.manyMines(), w.now(w.exportedBar())}
	names := []string{"calm ring", "recalled ring", "amended ring", "offered part after a slip", "part of a corrected lot", "melt", "exported bar"}

	members, report := w.Bundle()
	v := vectors{Genesis: hex.EncodeToString(w.GenesisFile)}
	for _, entry := range w.Entries() {
		v.Entries = append(v.Entries, hex.EncodeToString(entry))
	}
	var all []*signed.Summary
	w.read(func(s Source, _ *provenance.Graph) {
		s.Head.Root = report.Checkpoint.Root
		for i, payload := range must(s.Payloads(t.Context(), subjects)) {
			one := must(signed.Parse(payload))
			one.Signatures = w.SignedByNodes(signed.PayloadType, payload)
			all = append(all, one)
			file := must(signed.EncodeFile(members, all[i:]))
			v.Files = append(v.Files, fileVector{names[i], true, hex.EncodeToString(file), hex.EncodeToString(one.Item[:]), hex.EncodeToString(payload)})
		}
	})
	v.Files = append(v.Files, fileVector{Name: "two items", Accept: true, File: hex.EncodeToString(must(signed.EncodeFile(members, all[3:5])))})
	refused := w.badFiles(members, all[4], all[3])
	for _, name := range slices.Sorted(maps.Keys(refused)) {
		v.Files = append(v.Files, fileVector{Name: name, File: hex.EncodeToString(refused[name])})
	}

	must(0, os.WriteFile(vectorsFile, append(must(json.MarshalIndent(v, "", " ")), '\n'), 0o644))
}

// manyMines melts more sources than an item can keep apart.
func (w *world) manyMines() signed.Subject {
	var bars []ledger.ItemID
	for _, country := range []string{"AU", "CA", "PE"} {
		var origin []*custodyv1.OriginComponent
		for i := range 22 {
			origin = append(origin, pt.Of(custodyv1.Metal_METAL_GOLD, pt.Mined(pt.Gram, country)))
			origin[i].Producer = fmt.Sprint("Mine ", country, i)
		}
		bars = append(bars, w.Make(w.seller, pt.Metal(custodyv1.Form_FORM_BULK, origin...))...)
	}
	return w.now(w.Make(w.seller, w.Change(custodyv1.Process_PROCESS_MELT, bars, pt.GoldOutput(custodyv1.Form_FORM_BULK, 66*pt.Gram)))[0])
}

// badFiles returns files with one fault each. The summary must have a concern.
func (w *world) badFiles(members []byte, s, other *signed.Summary) map[string][]byte {
	file := func(payload []byte, signatures ...bundle.Signature) []byte {
		return must(signed.EncodeFile(members, []*signed.Summary{{Payload: payload, Signatures: signatures}}))
	}
	resigned := func(payload []byte) []byte { return file(payload, w.SignedByNodes(signed.PayloadType, payload)...) }
	edited := func(edit func(*signed.Summary)) []byte {
		c := must(signed.Parse(s.Payload))
		edit(c)
		return must(signed.Encode(c.Head, c.Body))
	}
	good := file(s.Payload, s.Signatures...)
	withGoods, _ := w.Bundle(s.Item)
	return map[string][]byte{
		"other magic":            append([]byte("C"), good[1:]...),
		"members with goods":     must(signed.EncodeFile(withGoods, []*signed.Summary{s})),
		"version 0":              resigned(edited(func(c *signed.Summary) { c.Version = 0 })),
		"no status":              resigned(edited(func(c *signed.Summary) { c.Body.Status = 0 })),
		"no part":                resigned(edited(func(c *signed.Summary) { c.Body.Parts = nil })),
		"unknown enum value":     resigned(edited(func(c *signed.Summary) { c.Body.Status = 9 })),
		"concern without a code": resigned(edited(func(c *signed.Summary) { c.Body.Concerns[0].Code = "" })),
		"concern without a rank": resigned(edited(func(c *signed.Summary) { c.Body.Concerns[0].Rank = 0 })),
		"65 origins":             resigned(edited(func(c *signed.Summary) { c.Body.Parts[0].Origins = make([]summary.Origin, 65) })),
		"field out of order":     resigned(append(bytes.Clone(s.Payload), 0x08, 1)),
		"truncated":              good[:len(good)-1],
		"trailing byte":          append(bytes.Clone(good), 0),
		"no summary":             must(signed.EncodeFile(members, nil)),
		"repeated item":          must(signed.EncodeFile(members, []*signed.Summary{s, {Payload: s.Payload, Signatures: s.Signatures}})),
		"concerns removed":       file(edited(func(c *signed.Summary) { c.Body.Concerns = nil }), s.Signatures...),
		"swapped item":           file(edited(func(c *signed.Summary) { c.Item = other.Item }), s.Signatures...),
		"swapped signatures":     file(s.Payload, other.Signatures...),
		"no quorum":              file(s.Payload, s.Signatures[0]),
		"one node twice":         file(s.Payload, s.Signatures[0], s.Signatures[0]),
		"other payload type":     file(s.Payload, w.SignedByNodes(sign.AdvisoriesPayloadType, s.Payload)...),
		"other ledger":           resigned(edited(func(c *signed.Summary) { c.Ledger[0]++ })),
		"other root":             resigned(edited(func(c *signed.Summary) { c.Root[0]++ })),
		"older than the members": resigned(edited(func(c *signed.Summary) { c.Size-- })),
		"cut-off at the size":    resigned(edited(func(c *signed.Summary) { c.CutOff = c.Size })),
		"newer version":          resigned(edited(func(c *signed.Summary) { c.Version++ })),
		"concern of no part":     resigned(edited(func(c *signed.Summary) { c.Body.Concerns[0].Part = 9 })),
		"control character":      resigned(edited(func(c *signed.Summary) { c.Body.HSCode = "\x1b" })),
		"unknown field":          resigned(append(bytes.Clone(s.Payload), 0xf8, 0x07, 1)),
	}
}
