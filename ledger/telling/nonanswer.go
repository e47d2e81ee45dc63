package telling

import (
	"slices"
	"strings"
)

// nonAnswerWords are the words of remarks that stand in place of a name.
var nonAnswerWords = strings.Fields(`a about above advised an answer any applicable are as ask asked at attached attachment available
	awaiting be below by can cannot cant cert certificate checking company companies confirm confirmed data details determined did
	disclose disclosed do document documents does don dont email enclosed follow follows for from given has have i idea identified
	in info information invoice is it know knowledge known later letter listed market me mining moment name named not of on open
	our per please possible proprietary provide provided record recorded records refer report request requested s same say secret
	see shared sorry specified stated sure t tell the this time to told trace traceable trade unable unavailable uncertain unclear
	unsure untraceable upon us varies vendor vendors was we were will with withheld yet`)

// NamesNobody reports whether a text is a placeholder, or a remark such as "not known to us" or "see invoice".
// It decides what is recorded and screened. Released declarations depend on the narrower IsPlaceholder.
func NamesNobody(text string) bool {
	isName := func(word string) bool {
		return !slices.Contains(nonAnswerWords, word) && !slices.Contains(placeholders, word) && !slices.Contains(roleWords, word)
	}
	words := lowerWords(text)
	initials := !slices.ContainsFunc(words, func(word string) bool { return len(word) > 2 && word != "mining" && word != "company" })
	return IsPlaceholder(text) || !initials && !slices.ContainsFunc(words, isName)
}

// NameIn returns a text unless it names nobody.
func NameIn(text string) string {
	if NamesNobody(text) {
		return ""
	}
	return text
}
