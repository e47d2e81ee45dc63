package check

import (
	"slices"
	"testing"
)

// The page joins its modules into one script, where a cycle would leave a constant unset while another module reads it.
func TestModulesHaveNoImportCycle(t *testing.T) {
	isDone := map[string]bool{"schema.js": true}
	var visit func(path []string, name string)
	visit = func(path []string, name string) {
		if at := slices.Index(path, name); at >= 0 {
			t.Fatalf("these modules import each other: %v", path[at:])
		}
		if isDone[name] {
			return
		}
		for _, match := range importLine.FindAllSubmatch(must(modules.ReadFile("js/"+name)), -1) {
			visit(append(path, name), string(match[1]))
		}
		isDone[name] = true
	}
	for _, file := range must(modules.ReadDir("js")) {
		visit(nil, file.Name())
	}
}
