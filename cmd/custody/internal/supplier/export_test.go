package supplier

func (s *Service) Materials() ([]*Material, error) {
	return s.materials()
}

const AnswerBatch = answerBatch
