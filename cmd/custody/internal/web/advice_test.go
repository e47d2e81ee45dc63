package web

import (
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/node/client"
)

func TestNoTextNamesAFlagOrCommand(t *testing.T) {
	texts := slices.Collect(maps.Values(nextSteps))
	for _, reason := range words.Reasons() {
		texts = append(texts, problemOf(&client.Refused{Reason: reason}).String())
	}
	for _, err := range []error{client.ErrOtherHistory, client.ErrOutcomeUnknown, client.ErrUnreachable, client.ErrTampered} {
		texts = append(texts, problemOf(err).String())
	}
	for _, f := range slices.Concat(forms, supplierForms, screeningForms) {
		texts = append(texts, fmt.Sprint(f.Title, f.Note, f.Fields))
	}
	pages, _ := fs.Glob(assets, "assets/*.html")
	for _, name := range pages {
		page, _ := assets.ReadFile(name)
		texts = append(texts, string(page))
	}
	commandLine := regexp.MustCompile(`.*(--[a-z]|['">]custody\b|CUSTODY_).*`)
	for _, text := range texts {
		if line := commandLine.FindString(text); line != "" {
			t.Error(line)
		}
	}
}
