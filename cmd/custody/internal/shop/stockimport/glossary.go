package stockimport

import (
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Word is one of the shop's own words, with which its lists are read.
type Word struct {
	Word    string `json:"word"`
	Meaning string `json:"meaning"` // materials, or parse.NoMaterial
}

// Glossary keeps the shop's own words.
type Glossary struct{ book *book.Book }

// GlossaryIn returns the glossary of a book.
func GlossaryIn(b *book.Book) Glossary { return Glossary{b} }

// Glossary returns that of the business.
func (s *Service) Glossary() Glossary { return Glossary{s.book} }

// Words returns all words, those for materials first.
func (g Glossary) Words() ([]Word, error) {
	meanings, err := g.book.Words()
	materials, names := []Word{}, []Word{}
	for _, word := range slices.Sorted(maps.Keys(meanings)) {
		if w := (Word{word, meanings[word]}); w.Meaning == parse.NoMaterial {
			names = append(names, w)
		} else {
			materials = append(materials, w)
		}
	}
	return append(materials, names...), err
}

// Set saves all the changes, or none if one is wrong. An empty meaning forgets its word. A word's last change holds.
func (g Glossary) Set(changes ...Word) error {
	before, err := g.book.Words()
	if err != nil {
		return err
	}
	meanings := map[string]string{}
	for _, w := range changes {
		word, meaning := dialog.OwnWord(w.Word), words.OneLine(w.Meaning)
		switch {
		case meaning == "" && before[word] == "":
			return fault.New(fault.Invalid, "word", "%.40q is not one of your words; to add it, say what it stands for", w.Word)
		case meaning != "" && parse.MayDefine(word) && !parse.IsUnknown(word):
			return fault.New(fault.Invalid, "word", "what %q implies differs from list to list, so each import asks", word)
		case meaning != "" && meaning != before[word]:
			if err := dialog.CheckWord(word, meaning); err != nil {
				return fault.New(fault.Invalid, "word", "%v", err)
			}
		}
		meanings[word] = meaning
	}
	maps.DeleteFunc(meanings, func(word, meaning string) bool { return before[word] == meaning })
	return g.book.SaveWords(meanings)
}

// recallWords gives the file the shop's words, less any that a later release has come to understand.
func (i *Import) recallWords() error {
	meanings, err := i.book.Words()
	maps.DeleteFunc(meanings, func(word, meaning string) bool { return dialog.CheckWord(word, meaning) != nil })
	i.File.Saved.Words = meanings
	return err
}

// NewWords returns the words that the answers define for every list, and that the shop's own lack.
func (i *Import) NewWords() parse.Glossary {
	g := i.Answers.Glossary()
	maps.DeleteFunc(g, func(word, meaning string) bool { return i.File.Saved.Words[word] == meaning || !parse.IsUnknown(word) })
	return g
}

// KeepWords adds NewWords to the shop's own if keep is set, and takes back what it added before. It does so now or, if
// the shop has no book yet, when the list is committed.
func (i *Import) KeepWords(keep bool) error {
	changes := parse.Glossary{}
	for word := range i.kept {
		changes[word] = i.File.Saved.Words[word]
	}
	if i.kept = nil; keep {
		i.kept = i.NewWords()
	}
	if maps.Copy(changes, i.kept); i.book == nil {
		return nil
	}
	return i.book.SaveWords(changes)
}

// KeepsWords reports whether the last call of KeepWords kept them.
func (i *Import) KeepsWords() bool { return i.kept != nil }
