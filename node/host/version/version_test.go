package version

import (
	"encoding/json"
	"os"
	"testing"
)

func TestTypeScriptPackageHasTheSameVersion(t *testing.T) {
	for _, path := range []string{"../../client/typescript/package.json", "../../client/typescript/package-lock.json"} {
		file, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		var manifest struct{ Version string }
		if err := json.Unmarshal(file, &manifest); err != nil || manifest.Version != Development {
			t.Errorf("%s has the version %q (%v); run 'npm version %s' in its folder", path, manifest.Version, err, Development)
		}
	}
}
