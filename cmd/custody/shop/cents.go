package shop

// Cents reads an amount in the form of ParsePrice. Of any other text the currency is "".
func Cents(price string) (cents uint64, currency string) { return worth(price, 0) }
