package book

import (
	"path/filepath"
	"strings"
	"testing"
)

// Every sale looks up its stock number, so that must not read all items.
func TestNumberIsFoundByIndex(t *testing.T) {
	b := openAt(t, filepath.Join(t.TempDir(), "book"))
	var id, parent, unused int
	var step string
	var plan []string
	err := b.each(`EXPLAIN QUERY PLAN SELECT i.item FROM items i WHERE `+isUnderNumber, []any{&id, &parent, &unused, &step}, func() error {
		plan = append(plan, step)
		return nil
	}, "L", "L.", "L/")
	if all := strings.Join(plan, "\n"); err != nil || strings.Contains(all, "SCAN") || !strings.Contains(all, "items_by_stock") {
		t.Errorf("%v\n%s", err, all)
	}
}
