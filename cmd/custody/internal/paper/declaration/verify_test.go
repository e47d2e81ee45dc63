package declaration

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

type sample struct {
	*Proof
	world *pt.World
}

func newSample(tb testing.TB) sample {
	w := pt.NewVersion3(tb)
	first, _ := w.MixedRing()
	second, _ := w.EventfulRing()
	return sample{declare(w, Declarant{Items: map[string]OwnItem{first.String(): {Stock: "R-1"}}}, first, second), w}
}

func (s sample) verify(file []byte) (*Proof, error) {
	return verifyWith(s.world.GenesisFile, file)
}

func verifyWith(genesis, file []byte) (*Proof, error) {
	trust := must(bundle.TrustGenesis(genesis))
	return Verify(bytes.NewReader(file), int64(len(file)), func(b []byte) (*bundle.Report, error) { return bundle.Verify(b, trust) })
}

type members map[string][]byte

func (s sample) members() members { return unpack(fileOf(s.Proof, ArchiveFile)) }

func unpack(file []byte) members {
	m := members{}
	for _, f := range must(zip.NewReader(bytes.NewReader(file), int64(len(file)))).File {
		m[f.Name] = must(io.ReadAll(must(f.Open())))
	}
	return m
}

func (m members) pack(more ...string) []byte {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, name := range append(slices.Sorted(maps.Keys(m)), more...) {
		must(must(z.CreateHeader(&zip.FileHeader{Name: name})).Write(m[name]))
	}
	must(0, z.Close())
	return b.Bytes()
}

func (m members) replace(name, old, with string) {
	m[name] = bytes.Replace(m[name], []byte(old), []byte(with), 1)
}

func (m members) edit(change func(*manifest)) {
	var decoded manifest
	must(0, json.Unmarshal(m[manifestFile], &decoded))
	change(&decoded)
	m[manifestFile] = must(json.Marshal(decoded))
}

// swap replaces the first bundle, and its hash in the manifest.
func (m members) swap(file []byte) {
	m[bundleName(0)] = file
	m.edit(func(d *manifest) { d.Bundles[0].SHA256 = hashOf(file) })
}

func TestVerifiedArchiveGivesTheSameFiles(t *testing.T) {
	s := newSample(t)
	again := must(s.verify(s.members().pack("bundles/")))
	for _, name := range Files {
		if !bytes.Equal(fileOf(again, name), fileOf(s.Proof, name)) {
			t.Errorf("%s differs", name)
		}
	}
	for _, name := range []string{DocumentFile, JSONFile} {
		text := string(fileOf(s.Proof, name))
		if match, err := again.Compare(strings.NewReader("\ufeff"+strings.ReplaceAll(text, "\n", "\r\n")), name); match != Recomputed {
			t.Errorf("%s as Windows saves it %v", name, err)
		}
		padded := text + strings.Repeat("\n", 3*len(text)) + "Canada"
		for _, altered := range []string{strings.Replace(text, "Botswana", "Canada", 1), text + "Canada", padded, text[:len(text)/2]} {
			if _, err := again.Compare(strings.NewReader(altered), name); err == nil {
				t.Errorf("an altered %s passes", name)
			}
		}
	}
}

func TestUnpackedAndRepackedArchive(t *testing.T) {
	s := newSample(t)
	trust := must(bundle.TrustGenesis(s.world.GenesisFile))
	verify := func(b []byte) (*bundle.Report, error) { return bundle.Verify(b, trust) }
	for added, valid := range map[string]bool{".DS_Store": true, "note.html": false, JSONFile: false} {
		original := s.members()
		original[added] = []byte("x")
		folder, mac, windows := fstest.MapFS{}, members{"proof 2/": nil}, members{}
		for name, data := range original {
			folder[name] = &fstest.MapFile{Data: data}
			mac["proof 2/"+name] = data
			windows[strings.ReplaceAll("proof/"+name, "/", `\`)] = data
		}
		if _, err := VerifyFolder(t.Context(), folder, verify, func(*provenance.Item, *summary.Summary) {}); (err == nil) != valid {
			t.Errorf("folder with %s: %v", added, err)
		}
		for _, file := range [][]byte{mac.pack("__MACOSX/proof 2/._manifest.json"), windows.pack()} {
			if _, err := s.verify(file); (err == nil) != valid {
				t.Errorf("archive with %s: %v", added, err)
			}
		}
	}
}

func TestAlteredArchiveFails(t *testing.T) {
	s := newSample(t)
	other := pt.New(t)
	ring, _ := other.Ring()
	foreign, _ := other.Bundle(ring)
	for _, c := range []struct {
		name   string
		change func(members)
		want   string
	}{
		{"country code", func(m members) { m.replace(JSONFile, `"BW"`, `"CA"`) }, `has "\"CA\"", expected "\"BW\""`},
		{"country name", func(m members) { m.replace(JSONFile, "Botswana", "Canada") }, "differs from what the proof gives"},
		{"country in a bundle", func(m members) { m.swap(bytes.ReplaceAll(m[bundleName(0)], []byte("BW"), []byte("CA"))) }, "00001.custody: "},
		{"stock number", func(m members) { m.replace(manifestFile, "R-1", "R-2") }, "differs"},
		{"missing bundle", func(m members) { delete(m, bundleName(1)) }, "00002.custody is missing"},
		{"missing and unlisted bundle", func(m members) {
			delete(m, bundleName(1))
			m.edit(func(d *manifest) { d.Bundles = d.Bundles[:1] })
		}, "what the proof gives"},
		{"replaced bundle", func(m members) { m[bundleName(0)] = foreign }, "is not the bundle"},
		{"bundle of another ledger", func(m members) { m.swap(foreign) }, "00001.custody: "},
		{"bundle of other goods", func(m members) { m.swap(m[bundleName(1)]) }, "is not about item"},
		{"added bundle", func(m members) { m[bundleName(2)] = foreign }, "does not belong"},
		{"path", func(m members) { m["../x"] = nil }, "does not belong"},
		{"no declaration", func(m members) { delete(m, JSONFile) }, "is missing"},
		{"no manifest", func(m members) { delete(m, manifestFile) }, "has no manifest"},
		{"newer format", func(m members) { m.replace(manifestFile, "/v2", "/v3") }, "this release reads"},
		{"older format", func(m members) { m.replace(manifestFile, "/v2", "/v1") }, "was edited"},
		{"no hashes", func(m members) { m.edit(func(d *manifest) { d.Files = nil }) }, "was edited"},
		{"field before the format", func(m members) { m.replace(manifestFile, "{", `{"x":1,`) }, "was edited"},
		{"item twice", func(m members) {
			m.edit(func(d *manifest) { d.Bundles[0].Items = slices.Repeat(d.Bundles[0].Items, 2) })
		}, "twice"},
		{"many items", func(m members) {
			m.edit(func(d *manifest) { d.Bundles[0].Items = slices.Repeat([]string{ledger.ItemID{}.String()}, ItemsMax) })
		}, "more than 50000"},
		{"many bundles", func(m members) { m.edit(func(d *manifest) { d.Bundles = make([]listedBundle, bundlesMax+1) }) }, "expected 1 to"},
		{"large manifest", func(m members) { m[manifestFile] = make([]byte, manifestBytesMax+1) }, "are allowed"},
		{"large bundle", func(m members) { m[bundleName(0)] = make([]byte, bundle.BytesMax+1) }, "are allowed"},
		{"many members", func(m members) {
			for i := range directoryBytesMax / 46 {
				m[fmt.Sprint(i)] = nil
			}
		}, "directory is too large"},
	} {
		m := s.members()
		c.change(m)
		if _, err := s.verify(m.pack()); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.name, err, c.want)
		}
	}
	if _, err := s.verify(s.members().pack(JSONFile)); err == nil || !strings.Contains(err.Error(), "twice") {
		t.Errorf("two declarations: %v", err)
	}
}

// FuzzVerify checks that whatever verifies says what the sample says.
func FuzzVerify(f *testing.F) {
	s := newSample(f)
	want := fileOf(s.Proof, JSONFile)
	f.Add(fileOf(s.Proof, ArchiveFile), false)
	f.Add(s.members().pack(), false)
	f.Add(s.members()[manifestFile], true)
	original := s.members()
	f.Fuzz(func(t *testing.T, data []byte, isManifest bool) {
		if isManifest { // packed here, since a changed member fails its checksum
			m := maps.Clone(original)
			m[manifestFile] = data
			data = m.pack()
		}
		if p, err := s.verify(data); err == nil && !bytes.Equal(fileOf(p, JSONFile), want) {
			t.Error("another declaration verifies")
		}
	})
}
