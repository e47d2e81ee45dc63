package dealer

func (s *Service) CanVoid(f *Fetched) bool {
	return s.canVoid(f)
}
