package registry

import "github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"

func (s *Service) CanVoid(f *dealer.Fetched) bool {
	return s.canVoid(f)
}
