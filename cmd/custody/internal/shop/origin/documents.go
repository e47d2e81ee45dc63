package origin

import "github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"

// Documents plans events about documents.
type Documents struct {
	core *dealer.Service
}

// NewDocuments returns the service of a business.
func NewDocuments(core *dealer.Service) *Documents {
	return &Documents{core: core}
}
