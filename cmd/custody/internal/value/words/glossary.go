package words

import (
	_ "embed"
	"regexp"
	"slices"
	"strings"
)

// glossary has a line "term: meaning" for each row of docs/reference/glossary.md. TestGlossary writes it with -update.
//
//go:embed glossary.txt
var glossary string

// technicalTerms are the terms of the glossary that help and errors explain in place. Other forms follow a "|".
var technicalTerms = []string{
	"ledger", "node", "party|parties", "genesis", "event", "entry|entries", "committed", "final", "attest",
	"base 32", "bill line|bill", "borne out", "bundle", "checkpoint", "contested", "cosigned|cosign|cosigner",
	"countersign", "EPCIS", "governance key", "grandfathered", "leaf", "lineage", "live", "openings", "policy",
	"private book", "quorum", "root", "salted hash|hash|salt|SHA-256", "scope", "sponsor", "tlog|tiles",
	"weakest level|weakest",
}

// Glossary lists all terms with their meanings.
func Glossary() string {
	var b strings.Builder
	for line := range strings.Lines(glossary) {
		term, meaning, _ := strings.Cut(line, ": ")
		b.WriteString(definition(term, meaning))
	}
	return b.String()
}

// Meanings gives the first sentence of the meaning of each technical term in a text, except for the known terms.
func Meanings(text string, known ...string) string {
	var b strings.Builder
	for _, forms := range technicalTerms {
		term, _, _ := strings.Cut(forms, "|")
		if !slices.Contains(known, term) && regexp.MustCompile(`(?i)\b(`+forms+`)(s|ed|ation|ature)?\b`).MatchString(text) {
			b.WriteString(definition(term, strings.SplitAfter(meaningOf(term), ". ")[0]))
		}
	}
	return b.String()
}

// meaningOf returns "" for a term that the glossary lacks.
func meaningOf(term string) string {
	for line := range strings.Lines(glossary) {
		if meaning, ok := strings.CutPrefix(line, term+": "); ok {
			return meaning
		}
	}
	return ""
}

// definition sets a meaning beside its term, in lines that fit a terminal.
func definition(term, meaning string) string {
	const indent, width = 21, 80
	var done string
	line := "  " + term + ":"
	line += strings.Repeat(" ", max(indent-len(line), 0))
	for word := range strings.FieldsSeq(meaning) {
		if len(line)+1+len(word) > width {
			done += line + "\n"
			line = strings.Repeat(" ", indent)
		}
		line += " " + word
	}
	return done + line + "\n"
}
