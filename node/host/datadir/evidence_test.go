package datadir

import (
	"errors"
	"fmt"
	"path/filepath"
	"testing"
)

func TestEvidenceFolderIsBounded(t *testing.T) {
	kept, err := OpenEvidence(filepath.Join(t.TempDir(), "evidence"))
	must(t, err)
	for i := range evidencePerKindMax {
		fresh, err := kept.Keep(fmt.Sprintf("two-heads-%016x.json", i), []byte("{}"))
		if err != nil || !fresh {
			t.Fatal(fresh, err)
		}
	}
	if fresh, err := kept.Keep("two-heads-0000000000000001.json", []byte("{}")); err != nil || fresh {
		t.Errorf("the same fact again: %v, %v", fresh, err)
	}
	if _, err := kept.Keep("two-heads-ffffffffffffffff.json", []byte("{}")); !errors.Is(err, ErrEvidenceFull) {
		t.Errorf("one too many: %v", err)
	}
	if fresh, err := kept.Keep("two-proposals-0000000000000001.json", []byte("{}")); err != nil || !fresh {
		t.Errorf("another kind: %v, %v", fresh, err)
	}
	must(t, kept.KeepPair("final-differs", []byte("own\n"), []byte("note\n")))
}
