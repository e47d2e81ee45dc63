package declaration

import (
	"bytes"
	"encoding/json"
	"go/scanner"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

const vectorFolder = "../../../../../ledger/testdata/vectors/declarations"

type vector struct {
	Name        string `json:"name"`
	Result      string `json:"result"`
	Fingerprint string `json:"fingerprint,omitempty"`
}

func readVectors() (vectors []vector) {
	must(0, json.Unmarshal(readIn(vectorFolder, "vectors.json"), &vectors))
	return vectors
}

// markFields notes for each field below a value whether it is set anywhere.
func markFields(set map[string]bool, v reflect.Value) {
	switch v.Kind() {
	case reflect.Slice, reflect.Map:
		for _, element := range v.Seq2() {
			markFields(set, element)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).Tag.Get("json") == "-" { // no archive has this field
				continue
			}
			name, field := v.Type().Name()+"."+v.Type().Field(i).Name, v.Field(i)
			set[name] = set[name] || !field.IsZero() && (field.Kind() != reflect.Slice || field.Len() > 0)
			markFields(set, field)
		}
	}
}

// The vectors have every field of the manifest, every fact and every refusal. They are issued archives:
// add to them and never rewrite them.
func TestVectors(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	if *update {
		writeVectors(t)
	}
	var refusals []string
	set := map[string]bool{}
	genesis := readIn(vectorFolder, "genesis.json")
	for _, v := range readVectors() {
		got := vector{Name: v.Name, Result: "refused"}
		p, err := verifyWith(genesis, readIn(vectorFolder, v.Name+".zip"))
		if err == nil {
			got.Result = map[bool]string{true: "signed", false: "unsigned"}[p.Signed]
			got.Fingerprint = must(verifyWith(genesis, fileOf(p, ArchiveFile))).Fingerprint
			var f facts
			must(0, decodeJSON(fileOf(p, JSONFile), &f))
			markFields(set, reflect.ValueOf(f))
			markFields(set, reflect.ValueOf(p.manifest))
		} else {
			refusals = append(refusals, err.Error())
		}
		if got != v {
			t.Errorf("got %v, want %v: %v", got, v, err)
		}
	}
	delete(set, "Heading.Role")
	delete(set, "Heading.Outdated")
	delete(set, "Declarant.Added")
	delete(set, "Declarant.Wordings")
	delete(set, "Declarant.Figures")
	delete(set, "Declarant.Answers")
	delete(set, "Declarant.LaterNews")
	delete(set, "Declarant.Corrections") // no part of the frozen format: other verifiers ignore it (SPEC.md 23.2)
	for name, isSet := range set {
		if !isSet {
			t.Errorf("no vector has %s", name)
		}
	}
	refusals = append(refusals, refuseUnlistedJSON(t).Error())
	tooLargeToKeep := []string{"bundles have more than", "lists more than", "directory is too large"}
	if os.Getenv(rewordedBuild) == "" {
		suitetest.WantEveryError(t, refusals, tooLargeToKeep, "archive.go", "json.go", "verify.go", "extract.go", "signature.go")
	}
	if _, err := verifyWith(must(ledgertest.New(t, 1).Genesis.Encode()), readIn(vectorFolder, ArchiveFile)); err == nil {
		t.Error("it verifies under another genesis")
	}
	p := must(verifyWith(genesis, readIn(vectorFolder, ArchiveFile)))
	for _, file := range documents {
		match, err := p.Compare(bytes.NewReader(readIn(vectorFolder, file)), file)
		if err != nil || os.Getenv(rewordedBuild) != "" && match != Recorded {
			t.Errorf("%s: match %d: %v", file, match, err)
		}
	}
}

// refuseUnlistedJSON makes the vector json-not-listed anew, since its refusal needs a file in today's wording.
func refuseUnlistedJSON(t *testing.T) error {
	w := newIssuer(pt.NewVersion4(t))
	m := unpack(fileOf(w.signed(w.draft(w.ring("CA"))), ArchiveFile))
	own := m[JSONFile]
	m.replace(JSONFile, `"CA"`, `"AU"`)
	w.reseal(m, w.shop)
	m[JSONFile] = own
	_, err := verifyWith(w.GenesisFile, m.deflate(""))
	if err == nil {
		t.Fatal("a file that the manifest does not record verifies")
	}
	return err
}

func TestAReportIsAFact(t *testing.T) {
	w := newIssuer(pt.NewVersion4(t))
	m := unpack(fileOf(w.signed(w.withReports()), ArchiveFile))
	m.replace(JSONFile, `"1001"`, `"1002"`)
	w.reseal(m, w.shop)
	if _, err := verifyWith(w.GenesisFile, m.deflate("")); err == nil || !strings.Contains(err.Error(), "a fact") {
		t.Errorf("a declaration with another number of a report: %v", err)
	}
}

const rewordedBuild = "CUSTODY_TEST_REWORDED"

// TestRewordedBuild verifies the kept archives with a build in which every string of several words is changed.
func TestRewordedBuild(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	sentence := regexp.MustCompile(`^".*[a-z]{2} [a-z]{2}`)
	dir, replace := t.TempDir(), map[string]string{}
	for _, pkg := range []string{".", "../../../../../ledger/telling", "../tradeform"} {
		for _, path := range must(filepath.Glob(filepath.Join(must(filepath.Abs(pkg)), "*.go"))) {
			if strings.HasSuffix(path, "_test.go") || pkg == "." && filepath.Base(path) == "codes.go" {
				continue
			}
			source := must(os.ReadFile(path))
			var s scanner.Scanner
			s.Init(token.NewFileSet().AddFile(path, 1, len(source)), source, nil, 0)
			var changed []byte
			from := 0
			for at, kind, text := s.Scan(); kind != token.EOF; at, kind, text = s.Scan() {
				if kind == token.STRING && sentence.MatchString(text) {
					changed = append(append(changed, source[from:at]...), "reworded "...)
					from = int(at)
				}
			}
			replace[path] = filepath.Join(dir, hashOf([]byte(path)))
			must(0, os.WriteFile(replace[path], append(changed, source[from:]...), 0o600))
		}
	}
	overlay := filepath.Join(dir, "overlay.json")
	must(0, os.WriteFile(overlay, must(json.Marshal(map[string]any{"Replace": replace})), 0o600))
	cmd := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "-overlay", overlay, "-run", "^Test(Vectors|ReleasedDeclarations)$")
	cmd.Env = append(os.Environ(), rewordedBuild+"=1")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// FuzzDecodeJSON checks that decoding loses no name of an accepted text.
func FuzzDecodeJSON(f *testing.F) {
	f.Add([]byte(`{"a":[true,false,null,10,"\\\":"],"b":{"a":{}}}`))
	f.Add([]byte(`{"a":1,"a":2}`))
	quoted := regexp.MustCompile(`"([^"\\]|\\.)*"`)
	names := func(text []byte) int { return bytes.Count(quoted.ReplaceAll(text, nil), []byte(":")) }
	f.Fuzz(func(t *testing.T, text []byte) {
		var value any
		if decodeJSON(text, &value) == nil && names(text) != names(must(json.Marshal(value))) {
			t.Error("a name is lost")
		}
	})
}
