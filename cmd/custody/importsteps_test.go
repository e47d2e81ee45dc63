package main

import (
	"cmp"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

// importer is a browser, or a person who counts clicks in one.
type importer interface {
	Text() string
	Click(texts ...string)
	Shows(texts ...string)
}

// usualAnswers are those of most made-up shops, by the key of their question.
var usualAnswers = map[string]string{"nature": "natural", "quantity": "each", "currency": "USD", "stage": "polished", "pearls": "cultured"}

// answerImport answers the question with a key on the first or second screen of an import.
func answerImport(b *browsertest.Browser, key, answer string) {
	b.Text()
	browsertest.Eval[bool](b, `(key, answer) => {
		const fields = [...[...document.querySelectorAll('[data-key]')].find(e => e.dataset.key === key).elements];
		const choice = fields.find(e => e.type === 'radio' && e.value === answer);
		if (choice) choice.click(); else fields.at(-1).value = answer;
		return true;
	}`, key, answer)
	b.Text()
}

// importKeys returns the keys of the questions that a selector finds.
func importKeys(b *browsertest.Browser, selector string) []string {
	b.Text()
	return browsertest.Eval[[]string](b, `selector => [...document.querySelectorAll(selector)].map(e => e.dataset.key)`, selector)
}

// continueImport gives the usual answers on an import's screens until the page shows a text. It keeps doubtful columns
// as notes, and says that new goods were bought. It returns the number of its answers.
func continueImport(b *browsertest.Browser, person importer, until string) (answers int) {
	for range 12 {
		if strings.Contains(person.Text(), until) {
			break
		}
		if due := importKeys(b, "[data-due]:not(:has(:checked))"); len(due) > 0 {
			answerImport(b, due[0], cmp.Or(usualAnswers[due[0]], "note"))
			answers++
		} else {
			person.Click("Continue")
		}
	}
	if person.Shows(until); strings.Contains(person.Text(), "How did the new goods") {
		b.Fill("How did the new goods", "bought from a supplier")
		answers++
	}
	return answers
}
