package parse

// QuantityUnit is what a quantity counts. It is zero for a length, which is one piece however long it is.
type QuantityUnit struct {
	Pieces uint32 // in one unit, such as 12 in a dozen
	Mass   string // as MassUnit returns it, if the quantity is a weight
}

var quantityUnits = load("quantity-units")

// QuantityUnitOf reads a unit of measure, such as "ea", "Dozen", "ft" or "Gram".
func QuantityUnitOf(text string) (unit QuantityUnit, known bool) {
	key := Key(text)
	switch quantityUnits().byKey[key] {
	case "piece":
		return QuantityUnit{Pieces: 1}, true
	case "dozen":
		return QuantityUnit{Pieces: 12}, true
	case "gross":
		return QuantityUnit{Pieces: 144}, true
	case "length":
		return QuantityUnit{}, true
	}
	unit.Mass = massUnits().byKey[key]
	return unit, unit.Mass != ""
}
