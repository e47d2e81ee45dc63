package filepin

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// 'make windows-test' runs this too, because Windows tells files apart in another way.
func TestPinnedFiles(t *testing.T) {
	write := func(path string) error { return os.WriteFile(path, []byte("content"), 0o600) }
	for name, c := range map[string]struct {
		change func(dir, pinned, required string) error
		want   string // the end of the error; "" for none
	}{
		"the pinned file is written to": {func(_, pinned, _ string) error { return write(pinned) }, ""},
		"the required file is replaced": {func(_, _, required string) error {
			return errors.Join(write(required+".new"), os.Rename(required+".new", required))
		}, ""},
		"the folder is moved and put back": {func(dir, _, _ string) error {
			return errors.Join(os.Rename(dir, dir+".away"), os.Rename(dir+".away", dir))
		}, ""},
		"the folder is moved":          {func(dir, _, _ string) error { return os.Rename(dir, dir+".away") }, "pinned is missing"},
		"the required file is deleted": {func(_, _, required string) error { return os.Remove(required) }, "required is missing"},
		"the folder is replaced by a copy": {func(dir, _, _ string) error {
			return errors.Join(os.Rename(dir, dir+".away"), os.CopyFS(dir, os.DirFS(dir+".away")))
		}, "pinned is another file than at the start"},
		"the folder is replaced by a file": {func(dir, _, _ string) error {
			return errors.Join(os.Rename(dir, dir+".away"), write(dir))
		}, "pinned is missing"},
	} {
		parent, err := os.MkdirTemp("", "custody-")
		if err != nil {
			t.Fatal(err)
		}
		defer os.RemoveAll(parent) // not t.TempDir, whose cleanup fails the test under Wine 8
		dir := filepath.Join(parent, "data")
		pinned, required := filepath.Join(dir, "pinned"), filepath.Join(dir, "required")
		var files Set
		if err := errors.Join(os.Mkdir(dir, 0o700), write(pinned), write(required), files.Pin(pinned)); err != nil {
			t.Fatal(err)
		}
		files.Require(required)
		if err := c.change(dir, pinned, required); err != nil {
			t.Fatal(err)
		}
		err = files.Check()
		if (err == nil) != (c.want == "") || err != nil && !strings.HasSuffix(err.Error(), c.want) {
			t.Errorf("%s: Check returned %v, want %q", name, err, c.want)
		}
	}
}
