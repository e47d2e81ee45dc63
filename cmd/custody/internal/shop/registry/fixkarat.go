package registry

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func materialName(line int) string {
	if line == 0 {
		return "material"
	}
	return typedgoods.LinePrefix(line) + "material"
}

// told returns the goods with those of the book's corrections that a fix can change. Their lines are the record's.
func (r *record) told() *custodyv1.ItemRegister {
	return r.corrected(slices.DeleteFunc(r.ownFigures(), isAbsent))
}
