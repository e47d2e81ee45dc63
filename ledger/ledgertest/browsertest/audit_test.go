package browsertest

import (
	"strings"
	"testing"
)

func TestAuditFindsFaults(t *testing.T) {
	b := New(t)
	b.Audit()
	b.Show([]byte(`<!DOCTYPE html><html lang="en"><title>Faults</title>
		<nav><a href="#a">One</a> <a href="#b" style="outline: 0">Two</a></nav>
		<main><h1>Faults</h1><button tabindex="-1">Three</button><input></main>`))
	defer b.beginAudit()()
	found := strings.Join(append(b.axeFaults(), b.keyboardFaults()...), "\n")
	for _, fault := range []string{"label (", "the focus is not visible", "Tab does not reach: <button", "does not skip"} {
		if !strings.Contains(found, fault) {
			t.Errorf("%q is not among the faults:\n%s", fault, found)
		}
	}
}
