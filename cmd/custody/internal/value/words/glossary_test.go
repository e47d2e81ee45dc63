package words

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestGlossary(t *testing.T) {
	page, err := os.ReadFile("../../../../../docs/reference/glossary.md")
	if err != nil {
		t.Fatal(err)
	}
	var want string
	for _, row := range regexp.MustCompile(`(?m)^\| (.+) \| (.+) \|$`).FindAllStringSubmatch(string(page), -1)[1:] {
		want += row[1] + ": " + row[2] + "\n"
	}
	if *update {
		if err := os.WriteFile("glossary.txt", []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if glossary != want {
		t.Error("glossary.txt differs from the manual's glossary; run this test with -update")
	}
	for _, forms := range technicalTerms {
		if term, _, _ := strings.Cut(forms, "|"); meaningOf(term) == "" {
			t.Errorf("the glossary lacks %q", term)
		}
	}
	if OneLine(Glossary()) != OneLine(want) {
		t.Error("the help differs from the glossary by more than its layout")
	}
}
