package papers

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/declaration"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// correctionTexts words an item's dealer.BookCorrections for a paper. who is "seller" or "declarant".
func correctionTexts(who string, goods *summary.Summary, corrections summary.Concerns) (texts []string) {
	for _, c := range corrections {
		texts = append(texts, declaration.CorrectionText(who, goods, c))
	}
	return texts
}

// reservations returns what the book says against the records of goods, for a declaration.
func (s *Service) reservations() (declaration.Reservations, error) {
	corrections, err := s.core.Unrecorded.BookCorrections()
	if err != nil {
		return declaration.Reservations{}, err
	}
	answers, err := s.core.Unrecorded.ContraryAnswers()
	if err != nil {
		return declaration.Reservations{}, err
	}
	return declaration.Reservations{Corrections: corrections, Answers: answers}, nil
}
