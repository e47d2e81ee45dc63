package manual

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

const root = "../.."

var (
	fencedBlock = regexp.MustCompile("(?ms)^```.*?^```$")
	codeSpan    = regexp.MustCompile("`[^`\n]*`")
	link        = regexp.MustCompile(`(?m)(?:\]\(|^\[[^\]]+\]: +)([^)\s]+)`)
	heading     = regexp.MustCompile(`(?m)^#+ (.*)$`)
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readPage(t *testing.T, name string) string {
	text, err := os.ReadFile(path.Join(root, name))
	must(t, err)
	return string(text)
}

// readSources returns the repository's files with one of the extensions, by path.
func readSources(t *testing.T, extensions ...string) map[string]string {
	files := map[string]string{}
	must(t, fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", "bin", "testdata", "node_modules"}, entry.Name()):
			return fs.SkipDir
		case name == "demo" || name == "data": // ignored by git
			return fs.SkipDir
		case entry.Type().IsRegular() && slices.Contains(extensions, path.Ext(name)):
			files[name] = readPage(t, name)
		}
		return nil
	}))
	return files
}

func readPages(t *testing.T) map[string]string { return readSources(t, ".md") }

type target struct{ file, anchor string }

// links returns the targets in the repository of a page's links and images.
func links(page, text string) (targets []target) {
	prose := codeSpan.ReplaceAllString(fencedBlock.ReplaceAllString(text, ""), "")
	for _, match := range link.FindAllStringSubmatch(prose, -1) {
		if strings.Contains(match[1], "://") {
			continue
		}
		file, anchor, _ := strings.Cut(match[1], "#")
		if file == "" {
			file = path.Base(page)
		}
		targets = append(targets, target{path.Join(path.Dir(page), file), anchor})
	}
	return targets
}

// anchors returns the anchors that GitHub derives from a page's headings.
func anchors(text string) (names []string) {
	for _, match := range heading.FindAllStringSubmatch(fencedBlock.ReplaceAllString(text, ""), -1) {
		names = append(names, strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(match[1]), ""), " ", "-"))
	}
	return names
}

func TestLinks(t *testing.T) {
	pages := readPages(t)
	anchorsOf := map[string][]string{}
	for page, text := range pages {
		anchorsOf[page] = anchors(text)
	}
	for page, text := range pages {
		for _, to := range links(page, text) {
			if _, err := fs.Stat(os.DirFS(root), to.file); err != nil {
				t.Errorf("%s links to %s, which does not exist", page, to.file)
			} else if to.anchor != "" && !slices.Contains(anchorsOf[to.file], to.anchor) {
				t.Errorf("%s links to #%s, which is no heading of %s", page, to.anchor, to.file)
			}
		}
	}
}

// Error messages, comments and configuration files refer to pages by path.
func TestMentionedPagesExist(t *testing.T) {
	suitetest.NeedLong(t)
	mention := regexp.MustCompile(`\b(docs|deploy)/[\w/-]+\.md\b`)
	files := readSources(t, ".md", ".go", ".yaml", ".yml", ".conf", ".sh", "")
	for name, text := range files {
		for _, page := range mention.FindAllString(text, -1) {
			if files[page] == "" {
				t.Errorf("%s mentions %s, which does not exist", name, page)
			}
		}
	}
}

func TestManualIsWithinTwoLinksOfTheREADME(t *testing.T) {
	pages := readPages(t)
	reached := links("README.md", pages["README.md"])
	for _, first := range slices.Clone(reached) {
		reached = append(reached, links(first.file, pages[first.file])...)
	}
	wanted := []target{
		{"docs/dealer/start.md", ""},
		{"docs/dealer/import.md", ""},
		{"docs/dealer/declare-origin.md", ""},
		{"docs/association/found.md", ""},
		{"docs/association/runbook.md", "restore"},
		{"docs/auditor/verify.md", ""},
		{"cmd/custody/EXTENDING.md", ""},
	}
	for page := range pages {
		if strings.HasPrefix(page, "docs/") {
			wanted = append(wanted, target{file: page})
		}
	}
	for _, to := range wanted {
		if !slices.Contains(reached, to) {
			t.Errorf("%v is more than two links from README.md; list it in docs/README.md", to)
		}
	}
}
