package stock

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Reference gives the registration reference for what identifies goods: always the same for
// the same identity and secret, and without the secret a sign of nothing. The ledger refuses
// a second live registration under one reference.
func Reference(secret []byte, identity string) ledger.Reference {
	return client.Reference(secret, identity)
}

// StockReference gives the reference of goods with a stock number.
func StockReference(secret []byte, stock string) ledger.Reference {
	return client.StockReference(secret, stock)
}

// ReportOf gives the laboratory and number of the goods' first report, such as "GIA 2141438171", or "".
func ReportOf(goods *custodyv1.ItemRegister) string {
	for _, id := range goods.GetOutsideIds() {
		if id.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT {
			return id.Issuer + " " + id.Number
		}
	}
	return ""
}
