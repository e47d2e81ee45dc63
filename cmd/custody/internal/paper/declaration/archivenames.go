package declaration

import "strings"

// These phrases begin the sentences that follow an item's name in an archive; see Reservations. Issued archives have
// them, so they cannot change.
const (
	correctionPhrase = "The declarant corrects the record"
	answerPhrase     = "The declarant reports"
)

// readPlainNames recovers the names that Declarant.forArchive returned to the archive's writer. No other code searches
// a name for a phrase.
//
// The declarant's own name for an item may contain a phrase too. So the archive's data says how many sentences were
// appended, and only that many are cut from the end.
func (a *archive) readPlainNames() plainNames {
	own := a.Declarant
	names := plainNames{}
	for id, item := range own.Items {
		name := cutSentences(item.Name, answerPhrase, countAnswerPhrases(own.Answers[id]))
		if figures := own.Figures[id]; len(figures) > 0 {
			name = cutSentences(name, correctionPhrase, len(figures)+countSettled(own.Corrections[id]))
		}
		if name != item.Name {
			names[id] = name
		}
	}
	return names
}

// countAnswerPhrases counts one phrase for each answer, and any more in the names that a supplier gave.
func countAnswerPhrases(answers []Answer) (count int) {
	for _, answer := range answers {
		count += strings.Count(answerText(nil, answer.concern()), answerPhrase)
	}
	return count
}

// countSettled counts the corrections whose sentence begins with correctionPhrase.
func countSettled(corrections []Correction) (count int) {
	for _, c := range corrections {
		if !c.Unsettled {
			count++
		}
	}
	return count
}

// cutSentences cuts a name before the last occurrence of a phrase, at most count times.
func cutSentences(name, phrase string, count int) string {
	for range count {
		start := strings.LastIndex(name, phrase)
		if start < 0 {
			break
		}
		name = strings.TrimSuffix(name[:start], ". ")
	}
	return name
}
