package papers

import "github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"

// reservations returns what the book says against the records of goods, for a declaration.
func (s *Service) reservations(goods *selection) (declaration.Reservations, error) {
	corrections, err := s.core.Unrecorded.BookCorrections()
	if err != nil {
		return declaration.Reservations{}, err
	}
	answers, err := s.core.Unrecorded.ContraryAnswers()
	if err != nil {
		return declaration.Reservations{}, err
	}
	return declaration.Reservations{Corrections: goods.carryToLines(corrections), Answers: goods.carryToLines(answers)}, nil
}
