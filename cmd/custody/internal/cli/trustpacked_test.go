package cli

import (
	"archive/zip"
	"bytes"
	"errors"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
)

func TestPackedFolderIsNotCalledWorthless(t *testing.T) {
	var file bytes.Buffer
	z := zip.NewWriter(&file)
	_, err := z.Create("folder/" + declaration.ArchiveFile)
	if err := errors.Join(err, z.Close()); err != nil {
		t.Fatal(err)
	}
	_, err = declaration.Verify(bytes.NewReader(file.Bytes()), int64(file.Len()), nil)
	if failed, ok := errors.AsType[*ExitError](NotProven("folder.zip", err)); !ok || failed.Hint == provesNothing {
		t.Error(failed)
	}
}
