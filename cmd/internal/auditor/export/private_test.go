//go:build unix

package export_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditortest"
)

func TestOnlyItsOwnerReadsAnExport(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "export")
	each := func(do func(path string, mode fs.FileMode) error) {
		err := filepath.Walk(folder, func(path string, info fs.FileInfo, err error) error {
			if err != nil {
				return err
			}
			return do(path, info.Mode().Perm())
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	first := auditortest.New(t)
	longer := first.Grown(2, time.Minute)
	for step, w := range []auditortest.World{first, longer, longer} {
		if _, err := w.Export(folder); err != nil {
			t.Fatal(err)
		}
		each(func(path string, mode fs.FileMode) error {
			if mode&0o077 != 0 {
				t.Errorf("after export %d, %s has the mode %v", step+1, path, mode)
			}
			return os.Chmod(path, mode|0o044) // as release 0.8.0 left it
		})
	}
}
