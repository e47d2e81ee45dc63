package bundle

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger/merkle"
)

func TestDisplacing(t *testing.T) {
	kept := merkle.Hash{1}
	lost := merkle.Hash{2}
	keys := func(index uint64) mark { return mark{index: index, leaf: kept, changesKeys: true} }
	r := &Report{
		Recoveries: []Recovery{{Index: 9, Lost: 3, Cluster: 2}},
		marks:      []mark{{}, keys(2), {index: 3}, keys(5), keys(7), keys(8), {index: 9}, keys(10)},
	}
	for index := range uint64(12) {
		want := index == 7 || index == 8 // the changes directly before the recovery
		if got, ok := r.Displacing(index, lost); ok != want || ok && got != r.Recoveries[0] {
			t.Errorf("another entry at %d: %+v, %t; want %t", index, got, ok, want)
		}
		if _, ok := r.Displacing(index, kept); ok {
			t.Errorf("entry %d displaces itself", index)
		}
	}
}
