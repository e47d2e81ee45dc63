package report

import (
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// precision is how a report writes weights: exactly for programs, or as a scale shows them for people.
type precision struct{ scale bool }

// sum is like telling.SumWeight.
func (p precision) sum(micrograms uint64, unweighed bool, m custodyv1.Material) string {
	switch {
	case !p.scale || micrograms == 0:
		return telling.SumWeight(micrograms, unweighed, m)
	case unweighed:
		return "more than " + telling.ScaleWeight(micrograms, m)
	}
	return telling.ScaleWeight(micrograms, m)
}

func (p precision) mass(micrograms uint64, m custodyv1.Material) Mass {
	return Mass{Micrograms: micrograms, Text: p.sum(micrograms, micrograms == 0, m), Unknown: micrograms == 0}
}
