package declaration

import (
	"bytes"
	"flag"
	"go/build"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var releasedFolders = flag.String("released", "testdata/c7ac53a6", "folder of declarations that c7ac53a6 wrote")

func readIn(dir, name string) []byte { return must(os.ReadFile(filepath.Join(dir, name))) }

func TestReleasedDeclarations(t *testing.T) {
	for _, entry := range must(os.ReadDir(*releasedFolders)) {
		t.Run(entry.Name(), func(t *testing.T) {
			t.Parallel()
			dir := filepath.Join(*releasedFolders, entry.Name())
			genesis, archive := readIn(dir, "genesis.json"), readIn(dir, ArchiveFile)
			p, err := verifyWith(genesis, archive)
			if err != nil {
				t.Fatal(err)
			}
			if must(p.expected.file(DocumentFile)).hash != string(readIn(dir, DocumentFile+".sha256")) {
				t.Error("the document differs")
			}
			if match, err := p.Compare(bytes.NewReader(readIn(dir, WorkbookFile)), WorkbookFile); match != Recomputed {
				t.Error("the workbook", err)
			}
			if again, err := verifyWith(genesis, fileOf(p, ArchiveFile)); err != nil || again.Fingerprint != p.Fingerprint {
				t.Errorf("written again, it fails or has another fingerprint: %v", err)
			}
			altered := unpack(archive)
			altered.replace(JSONFile, "do not confirm", "confirm")
			if _, err := verifyWith(genesis, altered.pack()); err == nil {
				t.Error("an altered sentence passes")
			}
		})
	}
}

func TestReleasedRendererImportsNoWording(t *testing.T) {
	allowed := []string{
		"ledger", "ledger/advisory", "ledger/provenance", "ledger/rules", "proto/custody/v1",
		"golang.org/x/text/unicode/rangetable", "google.golang.org/protobuf/reflect/protoreflect",
	}
	pkg := must(build.ImportDir("released", 0))
	for _, path := range pkg.Imports {
		name := strings.TrimPrefix(path, "github.com/custodyledger/custodyledger/")
		if strings.Contains(path, ".") && !slices.Contains(allowed, name) {
			t.Errorf("it imports %s", path)
		}
	}
	for _, file := range pkg.GoFiles {
		if bytes.Contains(readIn("released", file), []byte(".Text()")) {
			t.Errorf("%s uses the wording of package advisory", file)
		}
	}
}
