package stocklist

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// This file has the questions that keep a column of origins from being dropped. Each is asked once for the column.

// Answers to those questions.
const (
	originOfOne   = "that-stone"
	originOfAll   = "all-stones"
	originHolds   = "yes"
	originPrivate = "private"
)

// answerAboutOrigin returns the answer to a question about a column of origins. If there is none, it returns "" and the
// question. The key has the form of an answer about a cell, because older releases share the book and refuse other keys.
func (r originReader) answerAboutOrigin(c *column, subject, text string, choices ...string) (string, *Question) {
	key := "origin:" + subject + " under " + strings.ToLower(c.name())
	choices = append(choices, originPrivate)
	answer := r.list.answers[key]
	if answer == originPrivate {
		r.waived = append(r.waived, c)
	}
	if slices.Contains(choices, answer) {
		return answer, nil
	}
	return "", &Question{
		Key: key, Text: fmt.Sprintf(text, quoted(c.name())), Choices: choices,
		Labels: map[string]string{
			originOfOne: "yes, only of that stone", originOfAll: "it is the origin of all the stones", originPrivate: "no, or not sure: keep it in my private book",
		},
	}
}

// ownersOfOrigin returns those of several stones that a column of origins is about, or nil if that is open.
func (b stoneReader) ownersOfOrigin(c *column, stones []*stoneLine) []*stoneLine {
	subject := "center stone"
	one := slices.DeleteFunc(slices.Clone(stones), func(s *stoneLine) bool { return !isCenter(s.slot) })
	if len(one) != 1 {
		subject, one = "colored stone", slices.DeleteFunc(slices.Clone(stones), func(s *stoneLine) bool { return s.Material == diamond })
	}
	text, choices := "Some pieces have several kinds of stone. Is %s the origin of the "+subject+"?", []string{originOfOne, originOfAll}
	if len(one) != 1 {
		subject, text, choices = "several stones", "Some pieces have several kinds of stone, and no center stone. Is %s the origin of them all?", choices[1:]
	}
	switch answer, q := (originReader{b.reading}).answerAboutOrigin(c, subject, text, choices...); answer {
	case originOfOne:
		return one
	case originOfAll:
		return stones
	case "":
		b.questions = append(b.questions, q.optional())
	}
	return nil
}

func isCenter(group string) bool { return strings.HasPrefix(group, "center") }

// cultivatedBareOrigin returns the origin of cultured pearls or grown stones whose cell has only countries, if the shop
// has said that they were farmed or grown there. Otherwise the cell stays private.
func (r originReader) cultivatedBareOrigin(c *column, countries []string) *typedgoods.Origin {
	nature := r.Register.Nature
	subject, text, why := "grown stones", "Were the laboratory-grown stones grown in the country under %s?", grownIsNotMined
	if nature != labGrown {
		subject, text = "pearls", "Were the pearls farmed in the country under %s?"
		why = `cultured pearls have no mining country (write "farmed in" before it)`
	}
	switch answer, q := r.answerAboutOrigin(c, subject, text, originHolds); {
	case answer == originHolds:
		return r.cultivatedOrigin(&typedgoods.Origin{Kind: typedgoods.CultivationOf(nature), Countries: countries}, nature)
	case q != nil && r.list.RulesVersion() >= ledger.RulesVersion4:
		r.questions = append(r.questions, q.optional())
	}
	r.keepPrivately(c, why)
	return nil
}

// isMinedWithoutMines reports whether the shop stands by a country that is not known to mine diamonds.
func (r originReader) isMinedWithoutMines(c *column, country string) bool {
	const text = "%s has countries that are not known to mine diamonds. Were the diamonds mined there?"
	answer, q := r.answerAboutOrigin(c, "diamonds", text, originHolds)
	switch answer {
	case "":
		r.ask(c, "where it was mined, and "+telling.Country(country)+" has no diamond mines", q)
	case originPrivate:
		r.keepPrivately(c, "this country has no diamond mines")
	}
	return answer == originHolds
}
