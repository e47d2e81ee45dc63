package shop

// Weights writes the weights of a description in the shop's unit.
func (v *visit) Weights(text string) string {
	if v.unit == "" {
		v.unit = v.Dealer.MetalUnit()
	}
	return v.unit.Rewrite(text)
}
