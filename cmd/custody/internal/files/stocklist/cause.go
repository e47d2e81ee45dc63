package stocklist

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

const (
	causesMax = 40
	// plainWordsMax is the most words that one question takes for names and sales talk.
	plainWordsMax = 40
	// Fewer such words are asked about one by one.
	plainWordsMin = 3
)

// causeKind is what a Cause asks of its subject.
type causeKind int

const (
	shortWord    causeKind = iota // may be a material: "SS"
	impliedPart                   // "halo"
	bareMetal                     // "gold" may be a color
	unnamedMetal                  // no subject
	underPlating                  // no subject
	cellText                      // what a cell says; the subject is the key of its question
	rivalColumn                   // names materials that the others lack
	plainWords                    // all unknown words of a row with no other doubt, with commas between
)

type cause struct {
	kind    causeKind
	subject string
}

// causes returns what the doubts of a row come from, as far as one answer can settle that for other rows too.
func (r rowSummary) causes() (found []cause) {
	var plain []string
	for _, d := range r.Materials.Doubts {
		for _, word := range d.Words {
			switch {
			case d.Code != readout.UnknownWords || !r.List.MayDefine(word):
			case slices.Contains(r.Suspects, word) || r.List.Suggestions(word) != nil || terms.IsAbbreviation(word):
				found = append(found, cause{shortWord, word})
			default:
				plain = append(plain, word)
			}
		}
	}
	mayNameParts := found != nil // then the other doubts may go with these
	others := 0
	for _, d := range r.Materials.Doubts {
		if d.Code != readout.UnknownWords {
			others++
		}
		if d.Code == readout.NoMetalIsNamed && r.NamesNoMetal {
			found = append(found, cause{kind: unnamedMetal})
		}
		for _, word := range d.Words {
			switch {
			case d.Code == readout.MayBeColor && (word == dialog.KeyGold || word == dialog.KeySilver):
				found = append(found, cause{bareMetal, word})
			case d.Code != readout.UnnamedParts || mayNameParts:
			case word == draft.TheMetalUnderPlating:
				found = append(found, cause{kind: underPlating})
			case r.List.MayDefine(word):
				found = append(found, cause{impliedPart, word})
			}
		}
	}
	for _, c := range r.Rivals {
		if !r.IsConfirmed {
			found = append(found, cause{rivalColumn, c.Name()})
		}
	}
	if others == 0 && plain != nil {
		slices.Sort(plain)
		found = append(found, cause{plainWords, strings.Join(plain, ",")})
	}
	return found
}

// countCauses adds a row that the shop has not edited to its causes.
func (l *List) countCauses(r *draft.Reading) {
	if r.Materials.Sure() || dialog.IsTyped(r.Answer) {
		return
	}
	for _, key := range (rowSummary{r}).causes() {
		l.countCause(r, key, nil)
	}
}

// countCause adds a row to a cause. The question is nil for a cause that askCauses words later.
func (l *List) countCause(r *draft.Reading, key cause, q *dialog.Question) {
	c := l.causes[key]
	if c == nil {
		c = &readout.Cause{Question: q}
		l.causes[key] = c
	}
	if c.Lines++; c.Lines <= readout.CauseExamples {
		c.Examples = append(c.Examples, readout.Example{Place: r.Place, Found: rowSummary{r}.excerpt(key)})
	}
}

// excerptWords is how many words an example has on each side of its subject.
const excerptWords = 6

// excerpt returns the row's stock number and name, and the words around the subject if the name lacks it.
func (r rowSummary) excerpt(key cause) string {
	name := words.OneLine(fmt.Sprintf("%s %.70s", r.Stock, cmp.Or(r.ProposedFrom, r.Name)))
	word, _, _ := strings.Cut(strings.ReplaceAll(key.subject, " ", ","), ",")
	hasWord := func(text string) bool { return slices.Contains(parse.Words(text), word) }
	for _, cell := range r.Materials.Source {
		all := strings.Fields(cell.Text)
		at := slices.IndexFunc(all, hasWord)
		if cell.Header == key.subject {
			at = 0
		}
		if at >= 0 && !hasWord(name) {
			return fmt.Sprintf("%s; %s: %.100s", name, cell.Header, strings.Join(all[max(at-excerptWords, 0):min(at+excerptWords+1, len(all))], " "))
		}
	}
	return name
}

// askCauses words the causes that several rows share, those of most rows first.
func (l *List) askCauses() {
	l.gatherPlainWords()
	p := l.Preview
	for key, c := range l.causes {
		if key.kind == cellText {
			p.Causes = append(p.Causes, c)
			continue
		}
		isUsualShorthand := l.Mapping != nil && key.kind == shortWord && l.common.Suggestions(key.subject) != nil
		if c.Lines < max(2, p.Lines/200) && !isUsualShorthand {
			continue
		}
		if c.Question = l.questionOf(key, telling.Count(c.Lines, "line")); l.answers[c.Key] == "" {
			c.Optional = true
			if l.Mapping != nil && key.kind == shortWord {
				c.OfferUnknownNature(key.subject)
			}
			p.Causes = append(p.Causes, c)
		}
	}
	slices.SortFunc(p.Causes, func(a, b *readout.Cause) int { return cmp.Or(b.Lines-a.Lines, strings.Compare(a.Key, b.Key)) })
	p.Causes = p.Causes[:min(len(p.Causes), causesMax)]
}

// gatherPlainWords replaces the rows' sets of plain words by one cause, with the words that settle most rows.
func (l *List) gatherPlainWords() {
	var sets []cause
	for key := range l.causes {
		if key.kind == plainWords {
			sets = append(sets, key)
		}
	}
	size := func(key cause) int { return strings.Count(key.subject, ",") + 1 }
	slices.SortFunc(sets, func(a, b cause) int {
		return cmp.Or(l.causes[b].Lines*size(a)-l.causes[a].Lines*size(b), strings.Compare(a.subject, b.subject))
	})
	all := &readout.Cause{}
	chosen := map[string]*readout.Cause{}
	for _, key := range sets {
		set, c := strings.Split(key.subject, ","), l.causes[key]
		delete(l.causes, key)
		added := slices.DeleteFunc(slices.Clone(set), func(word string) bool { return chosen[word] != nil })
		if len(chosen)+len(added) > plainWordsMax {
			continue
		}
		all.Add(c)
		for _, word := range set {
			chosen[word] = cmp.Or(chosen[word], &readout.Cause{})
			chosen[word].Add(c)
		}
	}
	if len(chosen) >= plainWordsMin {
		l.causes[cause{plainWords, strings.Join(slices.Sorted(maps.Keys(chosen)), ",")}] = all
		return
	}
	for word, c := range chosen {
		key := cause{shortWord, word}
		l.causes[key] = cmp.Or(l.causes[key], &readout.Cause{})
		l.causes[key].Add(c)
	}
}

func (l *List) questionOf(key cause, lines string) *dialog.Question {
	switch word := key.subject; key.kind {
	case shortWord:
		choices := append(slices.Clone(l.common.Suggestions(word)), parse.NoMaterial)
		return &dialog.Question{
			Key: dialog.WordKey(word), Text: fmt.Sprintf("%s, in %s: what does it stand for?", strings.ToUpper(word), lines), Open: true,
			Choices: slices.DeleteFunc(choices, func(meaning string) bool { return parse.CheckMeaning(word, meaning) != nil }), Labels: map[string]string{parse.NoMaterial: "a name or style, not a material"},
		}
	case impliedPart:
		return &dialog.Question{
			Key: dialog.WordKey(word), Text: fmt.Sprintf("%q, in %s that do not say of what: is it the same in all of them?", word, lines), Open: true,
			Choices: []string{"diamond", "cubic zirconia", "other gem", "other material", parse.NoMaterial},
			Labels:  map[string]string{parse.NoMaterial: "only a style, with no further material"},
		}
	case bareMetal:
		return &dialog.Question{
			Key: word, Text: fmt.Sprintf("%q without a fineness, in %s: what is it?", word, lines), Choices: dialog.BareMetalChoices[:3],
			Labels: map[string]string{"solid": "solid " + word, "plated": word + " plating", "color": "only a color"},
		}
	case unnamedMetal:
		return &dialog.Question{
			Key: dialog.KeyUnnamedMetal, Text: fmt.Sprintf("No metal is named in %s. Is it the same in all of them?", lines), Open: true,
			Choices: []string{"14K gold", "sterling silver", "base metal"},
		}
	case underPlating:
		return &dialog.Question{
			Key: dialog.KeyUnderPlating, Text: fmt.Sprintf("What is under the plating, in %s that do not say?", lines), Open: true,
			Choices: []string{"base metal", "sterling silver"},
		}
	case rivalColumn:
		return &dialog.Question{
			Key: dialog.ColumnKey(word), Header: word, Choices: []string{"note", "description"},
			Text:   fmt.Sprintf("Column %q is not read, and names materials in %s. Are they in the pieces?", word, lines),
			Labels: map[string]string{"note": "no, it is only a note", "description": "yes, read it as a description"},
		}
	}
	all := strings.Split(key.subject, ",")
	return &dialog.Question{
		Key: dialog.WordKey(all...), Open: true, Choices: []string{parse.NoMaterial}, Labels: map[string]string{parse.NoMaterial: "none of them does"},
		Text: fmt.Sprintf("These words, in %s, look like names and sales talk: %s. Which of them name a material or a treatment?", lines, strings.Join(all, ", ")),
	}
}
