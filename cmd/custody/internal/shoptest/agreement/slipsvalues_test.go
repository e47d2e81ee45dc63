package agreement

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

// values returns all that the record says of the cell's goods, by the names that a fix takes.
func (c *cell) values() map[string]string {
	id := c.expand("{"+c.stock+"}", "")
	return decode[struct{ Values map[string]string }](c.json("correct", id, "--values")).Values
}

// checkOnlyFixedValuesChanged reports each changed value that the person did not fix, and that may not follow.
func (c *cell) checkOnlyFixedValuesChanged(t *testing.T, before, after map[string]string) {
	var fixed []string
	for _, pair := range c.slip.fix {
		name, _, _ := strings.Cut(pair, "=")
		fixed = append(fixed, c.prefix()+name)
	}
	all := maps.Clone(before)
	maps.Copy(all, after)
	for name := range all {
		if before[name] != after[name] && !slices.Contains(fixed, name) && !c.mayFollow(name) {
			t.Errorf("the fix changed %s from %q to %q, which nobody fixed", name, before[name], after[name])
		}
	}
}

// mayFollow reports whether a value was calculated from the fixed one, or belongs to a part that comes or goes.
func (c *cell) mayFollow(name string) bool {
	if c.slip.name == lighterStone && !c.situation.reweighs {
		return name == "1.weight" // the total is from the scale
	}
	addsOrDropsPart := c.slip.name != lighterStone && c.slip.needsPiece()
	return c.isPiece && name == "weight" || addsOrDropsPart && strings.HasPrefix(name, c.prefix())
}
