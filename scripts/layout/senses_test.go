package layout

import (
	"go/scanner"
	"go/token"
	"path"
	"regexp"
	"strings"
	"testing"
)

// oldSenses lists the files in which a word of the glossary could only have a sense that it has lost.
var oldSenses = []struct{ files, word, say string }{
	{`.`, `papers|(a|the|this|no|every|another) paper`, "document, form, printout or printed key"},
	{`^(consensus|node|ledger)/`, `journals?`, "write-ahead log"},
	{`^(consensus|ledger/evidence|node/cosign)/`, `proposals?`, "signed command"},
	{`^(ledger/screen|deploy/policies)/|/tell/screen`, `policy|policies`, "screening rules or rule file"},
	{`^ledger/(provenance|screen|telling|vocabulary)/`, `evidence`, "level"},
	{`^ledger/(audit|screen)/|/prove/audit`, `(the|its|every) report`, "result"},
}

// prose gives what people read of a file: of Go, the comments and the strings of several words.
func prose(name, text string) string {
	if path.Ext(name) != ".go" {
		return text
	}
	var s scanner.Scanner
	var found strings.Builder
	s.Init(token.NewFileSet().AddFile(name, -1, len(text)), []byte(text), nil, scanner.ScanComments)
	for _, kind, literal := s.Scan(); kind != token.EOF; _, kind, literal = s.Scan() {
		// The refusals of released rules keep their wording.
		if kind == token.COMMENT || kind == token.STRING && strings.Contains(literal, " ") && !strings.HasPrefix(name, "ledger/rules/") {
			found.WriteString(literal + "\n")
		}
	}
	return found.String()
}

// asWord finds a word in a sentence, and not in a path, a flag, code or the name that begins a doc comment.
func asWord(word string) *regexp.Regexp {
	return regexp.MustCompile(`(?m)[^/] (` + word + `)([ ,;:'")]|\.\W|$)`)
}

func TestWordsKeepOneSense(t *testing.T) {
	all := texts(t)
	delete(all, "ledger/GLOSSARY.md")
	for _, old := range oldSenses {
		files, word := regexp.MustCompile(old.files), asWord(old.word)
		for name, text := range all {
			if !files.MatchString(name) {
				continue
			}
			if found := word.FindStringSubmatch(prose(name, text)); found != nil {
				t.Errorf("%s says %q; say %s (ledger/GLOSSARY.md)", name, found[1], old.say)
			}
		}
	}
}

func TestOnlyProseIsChecked(t *testing.T) {
	for source, want := range map[string]bool{
		`// Open reads the journal.`:      true,
		`fail("no journal here")`:         true,
		`var journal = "journal"`:         false,
		`// See raft-journal/, --journal`: false,
	} {
		if got := asWord("journal").MatchString(prose("a.go", source)); got != want {
			t.Errorf("%s: found %t", source, got)
		}
	}
}
