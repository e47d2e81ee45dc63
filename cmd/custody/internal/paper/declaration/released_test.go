package declaration

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

func readIn(dir, name string) []byte { return must(os.ReadFile(filepath.Join(dir, name))) }

// The archives of release 0.3.0 verify, and none of their documents counts as checked.
func TestReleasedDeclarations(t *testing.T) {
	for _, dir := range must(filepath.Glob("testdata/c7ac53a6/*")) {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			t.Parallel()
			genesis, archive := readIn(dir, "genesis.json"), readIn(dir, ArchiveFile)
			p, err := verifyWith(genesis, archive)
			if err != nil {
				t.Fatal(err)
			}
			archivedJSON := unpack(archive)[JSONFile]
			if !bytes.Contains(archivedJSON, []byte(p.Fingerprint)) || p.ArchivedJSON != Uncovered {
				t.Errorf("the fingerprint is %s, and the JSON has the match %d", p.Fingerprint, p.ArchivedJSON)
			}
			for file, content := range map[string][]byte{WorkbookFile: readIn(dir, WorkbookFile), JSONFile: archivedJSON} {
				if match, err := p.Compare(bytes.NewReader(content), file); match != Uncovered {
					t.Errorf("%s has the match %d: %v", file, match, err)
				}
			}
			again, err := verifyWith(genesis, fileOf(p, ArchiveFile))
			if err != nil || again.Fingerprint != p.Fingerprint || again.ArchivedJSON != Recomputed {
				t.Errorf("written again, it fails or has another fingerprint: %v", err)
			}

			// An altered JSON changes nothing of what the bundles say.
			altered := unpack(archive)
			altered.replace(JSONFile, "do not confirm", "confirm")
			if got, err := verifyWith(genesis, altered.pack()); err != nil || !bytes.Equal(fileOf(got, JSONFile), fileOf(p, JSONFile)) {
				t.Errorf("an altered JSON changes the result: %v", err)
			}
		})
	}
}
