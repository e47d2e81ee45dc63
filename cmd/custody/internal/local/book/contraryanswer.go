package book

import (
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ContraryAnswer is what a supplier has said of one material against the record, and what is not on the ledger.
// It is printed on papers, so it never has the supplier's name.
type ContraryAnswer struct {
	Material  string               `json:"material"` // as summary.MaterialOf names it
	Kind      custodyv1.OriginKind `json:"kind,omitzero"`
	Countries []string             `json:"countries,omitzero"`
	Producer  string               `json:"producer,omitzero"`
	Refiner   string               `json:"refiner,omitzero"`
	RefinerID string               `json:"refiner_id,omitzero"`
	// Beside has the countries that the supplier named beside "recycled", and that sanctions rules list.
	Beside []string `json:"beside,omitzero"`
	// Grown means that the supplier calls stones laboratory-grown, and the record does not.
	Grown bool `json:"grown,omitzero"`
	// Recorded is the origin that the answer was compared with.
	Recorded summary.Finding `json:"recorded,omitzero"`
	// File is the SHA-256 of the supplier's workbook or letter, in hexadecimal.
	File string `json:"file"`
}

// IsObjection reports whether the value of a SupplierSaid note says that an answer contradicts the record.
func IsObjection(said string) bool { return said == SaidGrown || said == SaidContrary }
