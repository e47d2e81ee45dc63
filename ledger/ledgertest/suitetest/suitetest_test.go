package suitetest

import (
	"fmt"
	"slices"
	"testing"
)

func TestSize(t *testing.T) {
	for _, c := range []struct {
		long, quickSearches string
		want                int
	}{{"", "", 1}, {"", "1", 1}, {"1", "1", 1}, {"1", "", 2}} {
		t.Setenv("CUSTODY_LONG_TESTS", c.long)
		t.Setenv("CUSTODY_QUICK_SEARCHES", c.quickSearches)
		if got := Size(1, 2); got != c.want {
			t.Errorf("%+v: the size is %d", c, got)
		}
	}
}

func TestEveryCaseIsInOneSlice(t *testing.T) {
	const count = 3
	cases := []int{0, 1, 2, 3, 4, 5, 6}
	for _, first := range []uint64{0, 1 << 63} {
		var all []int
		for n := range uint64(count) {
			all = append(all, sliceOf(cases, count, first+n)...)
		}
		if slices.Sort(all); !slices.Equal(all, cases) {
			t.Errorf("the slices from number %d on have the cases %v", first, all)
		}
	}
}

func TestSliceHasEveryCaseWithoutTheQuickSwitch(t *testing.T) {
	t.Setenv("CUSTODY_QUICK_SEARCHES", "")
	t.Setenv("CUSTODY_SLICE", "1")
	if got := fmt.Sprint(Slice(t, 2, []int{0, 1, 2})); got != "[0 1 2]" {
		t.Errorf("the cases are %s", got)
	}
}
