package settings

import (
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyExistingSettingsRoam(t *testing.T) {
	for name, c := range map[string]struct {
		existing []string
		want     string
	}{
		"a new user":                        {nil, "local"},
		"a profile of an earlier release":   {[]string{"roaming/profiles"}, "roaming"},
		"settings without a profile":        {[]string{"roaming/witnesses"}, "roaming"},
		"a local folder without a profile":  {[]string{"roaming/profiles", "local/programs"}, "roaming"},
		"a roaming folder that comes later": {[]string{"roaming/profiles", "local/profiles"}, "local"},
	} {
		user := t.TempDir()
		for _, folder := range c.existing {
			if err := os.MkdirAll(filepath.Join(user, folder), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		if got := preferLocal(filepath.Join(user, "local"), filepath.Join(user, "roaming")); got != filepath.Join(user, c.want) {
			t.Errorf("%s: the folder is %s, want %s", name, got, c.want)
		}
	}
}
