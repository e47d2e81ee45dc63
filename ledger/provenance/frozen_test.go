package provenance

import (
	"fmt"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Signed summaries depend on these tables of SPEC.md, section 19.

func TestFrozenMinorWords(t *testing.T) {
	last := len(minorWords) - 1
	suitetest.WantInSpec(t, `and without the words (.*?) and \w+\. A review`, minorWords[:last]...)
	suitetest.WantInSpec(t, `and without the words .*? and (\w+)\. A review`, minorWords[last])
}

func TestFrozenMainMetal(t *testing.T) {
	const gold, whole = custodyv1.Metal_METAL_GOLD, 10_000
	alloy := func(a custodyv1.Metal, share uint64, b custodyv1.Metal) rules.Matter {
		return rules.Matter{Mass: whole, Composition: []rules.Constituent{{Metal: a, Micrograms: share}, {Metal: b, Micrograms: whole - share}}}
	}
	share := uint64(1)
	for MainMetal(alloy(gold, share, custodyv1.Metal_METAL_SILVER)) != gold && share < whole {
		share++
	}
	suitetest.WantInSpec(t, `is gold if that is (\S+) %`, fmt.Sprintf("%d.%02d", share/100, share%100))
	for metal := gold; metal < custodyv1.Metal_METAL_OTHER; metal++ {
		if precious := MainMetal(alloy(metal, 1, custodyv1.Metal_METAL_OTHER)) == metal; precious != (metal <= 7) {
			t.Errorf("%v: precious is %v", metal, precious)
		}
	}
}

func TestFrozenFamiliesOfOrigins(t *testing.T) {
	for kind, want := range []custodyv1.OriginKind{0, mined, mined, 3, labGrown, 5, unknown, mined, labGrown} {
		if got := family(custodyv1.OriginKind(kind)); got != want {
			t.Errorf("kind %d counts as %v, want %v", kind, got, want)
		}
	}
}
