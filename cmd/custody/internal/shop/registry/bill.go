package registry

import (
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
)

// Quantity is how goods, or one line of their bill of materials, are counted. A zero value was left out.
type Quantity struct {
	Form  string // as typed, such as "piece", "single" or "bulk"
	Count uint32
}

// IsLot reports whether the goods are several equal pieces of jewelry.
func (q Quantity) IsLot() bool { return q.Form == "piece" && q.Count > 1 }

// CompleteLotPart fills in what follows for one line of a lot's bill, which describes all pieces together.
// It refuses a line that reads as one stone or part, since several pieces cannot share that.
func CompleteLotPart(lot, part Quantity, isMetal bool) (Quantity, error) {
	hasFormOfSeveral := part.Form != "" && part.Form != "single"
	if part.Count > 1 || hasFormOfSeveral {
		return part, nil
	}
	if isMetal && part == (Quantity{}) { // each piece has one body of this metal
		return Quantity{Form: "part", Count: lot.Count}, nil
	}
	return part, fmt.Errorf(
		"give its count and mass in all %d pieces together, and no form; if it is not counted, give the form bulk", lot.Count)
}

// WeighMetal returns the first line of a complete bill, which is the metal, with the weight of the piece less its
// stones, as an import does. typedGross is the gross weight as a word of a line, such as "mass=5dwt".
// The line is unchanged if the metal has a weight, or a stone has none.
func WeighMetal(bill []string, grossMicrograms uint64, typedGross string) (string, error) {
	lines, err := typedgoods.ParseBill("metal", bill)
	if err != nil {
		return "", err
	}
	metal := bill[0]
	mass := typedGross
	stones := typedgoods.BillMass(lines[1:])
	switch {
	case lines[0].Mass != nil || stones == nil:
		return metal, nil
	case stones.Micrograms >= grossMicrograms:
		return "", fault.New(fault.Invalid, "mass", "the stones alone weigh that much; check the weights and their units")
	case stones.Micrograms > 0:
		rest := grossMicrograms - stones.Micrograms
		mass = fmt.Sprintf("mass=%d.%06dg basis=calculated", rest/1e6, rest%1e6)
	}

	// Some metal cannot have a weight, and the parser knows which.
	weighed := metal + " " + mass
	if _, err := typedgoods.ParseBill("metal", []string{weighed}); err == nil {
		return weighed, nil
	}
	return metal, nil
}
