// Package documents files and withdraws documents, and plans their issuers' reviews.
package documents

import "github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"

// Service plans events about documents.
type Service struct {
	core *dealer.Service
}

// New returns the service of a business.
func New(core *dealer.Service) *Service {
	return &Service{core: core}
}
