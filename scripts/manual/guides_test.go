package manual

import (
	"errors"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/gofrs/flock"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/transcripttest"
)

var update = flag.Bool("update", false, "rewrite the output that the guides show")

// The guides tell one story, in this order. The screenshots show the shop between the two parts.
// A guide is a level-2 section, named by its anchor, or a page without the sections that are named.
var (
	shopGuides = []string{
		"docs/association/clerk.md#admit-a-dealer",
		"docs/dealer/start.md#join-a-ledger",
		"docs/dealer/import.md",
		"docs/dealer/trade.md",
		"docs/dealer/documents.md",
		"docs/dealer/make-a-piece.md",
		"docs/dealer/declare-origin.md",
	}
	laterGuides = []string{
		"docs/auditor/verify.md",
		"docs/dealer/sell.md",
		"docs/auditor/audit.md",
		"docs/auditor/tables.md",
		"docs/dealer/keys.md#back-up-your-private-book",
		"docs/dealer/import.md#enter-finished-jewelry",
		"docs/dealer/mistakes.md",
		"docs/dealer/sell.md#returns-repairs-and-trade-ins",
		"docs/association/clerk.md#accredit-issuers",
		"docs/association/clerk.md#trace-and-recall-goods",
		"docs/dealer/screening.md#when-bad-news-reaches-your-goods",
		"docs/dealer/origins.md",
		"docs/dealer/screening.md",
		"docs/dealer/trade.md#send-and-receive-whole-invoices-and-memos",
		"docs/association/clerk.md#disputes",
		"docs/developer/scripts.md",
		"docs/dealer/colored-stones.md",
		"docs/dealer/start.md#start-on-your-own",
		"docs/dealer/keys.md#add-a-second-computer",
		"docs/dealer/keys.md", // last, because it revokes the shop's key
	}
	story = slices.Concat(shopGuides, laterGuides)
)

func TestMain(m *testing.M) { os.Exit(programtest.Run(m)) }

func TestGuides(t *testing.T) {
	suitetest.NeedLong(t)
	s := newStage(t)
	defer s.run("shop", "custody lock") // in case a guide fails after it has started an agent
	defer s.stopOwnNodes()
	s.follow(shopGuides)
	t.Run("screenshots", s.screenshots)
	t.Run("import screenshots", s.importScreenshots)
	s.admitLaboratory()
	s.follow(laterGuides)
	t.Run("papers", s.paperScreenshots)
}

// stopOwnNodes ends the nodes that shops on their own have started.
func (s *stage) stopOwnNodes() {
	must(s.t, filepath.WalkDir(s.dir, func(path string, _ fs.DirEntry, _ error) error {
		if filepath.Base(path) != "node.lock" {
			return nil
		}
		_ = os.Remove(filepath.Join(filepath.Dir(path), "contact.json")) // it may have stopped by itself
		lock := flock.New(path)
		return errors.Join(lock.Lock(), lock.Unlock())
	}))
}

// blockOrSection takes fenced blocks whole, so that no line in one passes for a heading.
var blockOrSection = regexp.MustCompile(fencedBlock.String() + `|^## [^\n]*`)

// mapBlocks replaces the body of each console block of a page. It tells replace which guide the block belongs to.
func mapBlocks(page, text string, replace func(guide, body string) string) string {
	guide := page
	return blockOrSection.ReplaceAllStringFunc(text, func(match string) string {
		if block := consoleBlock.FindStringSubmatch(match); block != nil {
			return "```console\n" + replace(guide, block[1]) + "```"
		}
		if strings.HasPrefix(match, "## ") {
			if guide = page + "#" + anchors(match)[0]; !slices.Contains(story, guide) {
				guide = page
			}
		}
		return match
	})
}

// follow runs the console blocks of the guides.
func (s *stage) follow(guides []string) {
	for _, current := range guides {
		page, _, _ := strings.Cut(current, "#")
		text := mapBlocks(page, readPage(s.t, page), func(guide, body string) string {
			if guide != current {
				return body
			}
			var lines []string
			for _, step := range parseSteps(s.t, body) {
				lines = append(lines, step.actor+"> "+step.command)
				lines = append(lines, s.check(guide, step)...)
			}
			return strings.Join(lines, "\n") + "\n"
		})
		if *update {
			must(s.t, os.WriteFile(filepath.Join(root, page), []byte(text), 0o644))
		}
	}
}

// check runs a step and returns the output that the page should show.
func (s *stage) check(page string, step step) []string {
	output, ok := s.run(step.actor, step.command)
	printed := transcripttest.Lines(output)
	if !ok && !slices.Contains(step.shown, printed[len(printed)-1]) {
		s.t.Fatalf("%s: %s failed:\n%s", page, step.command, output)
	}
	if len(step.shown) == 0 {
		return nil
	}
	if lines, ok := transcripttest.Excerpt(step.shown, printed); ok {
		return lines
	}
	if !*update {
		s.t.Errorf("%s: %s printed\n%s\nbut the page shows this (-update rewrites it):\n%s",
			page, step.command, output, strings.Join(step.shown, "\n"))
	}
	return printed
}

func TestStoryRunsEveryBlockOnce(t *testing.T) {
	hasBlocks := map[string]bool{}
	for page, text := range readPages(t) {
		left := len(consoleBlock.FindAllString(text, -1))
		mapBlocks(page, text, func(guide, body string) string {
			if slices.Contains(story, guide) {
				hasBlocks[guide] = true
				left--
			}
			return body
		})
		if left != 0 {
			t.Errorf("TestGuides does not run %d of the console blocks of %s", left, page)
		}
	}
	for i, guide := range story {
		if !hasBlocks[guide] {
			t.Errorf("the story names %s, which is missing or has no console block", guide)
		}
		if slices.Contains(story[:i], guide) {
			t.Errorf("the story names %s twice", guide)
		}
	}
}

func TestEveryExampleIsRunAndPortable(t *testing.T) {
	commandLine := regexp.MustCompile(`(?m)^ *(\w*[$>] )?custody\b.*`)
	for page, text := range readPages(t) {
		for _, block := range consoleBlock.FindAllStringSubmatch(text, -1) {
			for _, step := range parseSteps(t, block[1]) {
				if !portable.MatchString(step.command) {
					t.Errorf("%s: %s: use double quotes, also around commas, and no redirection", page, step.command)
				}
			}
		}
		if strings.HasPrefix(page, "docs/dealer/") || strings.HasPrefix(page, "docs/auditor/") {
			if line := commandLine.FindString(consoleBlock.ReplaceAllString(text, "")); line != "" {
				t.Errorf("%s: %q is outside a console block, so nothing runs it", page, line)
			}
		}
	}
}

// TestMentionedCommandsExist covers the commands in running text and tables, which TestGuides does not run.
func TestMentionedCommandsExist(t *testing.T) {
	suitetest.NeedLong(t)
	s := &stage{t: t, dir: t.TempDir()}
	mention := regexp.MustCompile("`((?:custody-audit|custodyd?)(?: [a-z][a-z-]*)+)(\\s[^`]*)?`")
	flagName := regexp.MustCompile(`--[a-z-]+`)
	helps := map[string]string{}
	for page, text := range readPages(t) {
		if !strings.HasPrefix(page, "docs/") {
			continue
		}
		for _, match := range mention.FindAllStringSubmatch(text, -1) {
			command := match[1]
			if helps[command] == "" {
				helps[command] = s.mustRun("reader", command+" --help")
			}
			program := strings.Join(strings.Fields(command)[:2], " ")
			for _, word := range append(flagName.FindAllString(match[2], -1), program) {
				if !strings.Contains(helps[command], word) {
					t.Errorf("%s mentions %s, whose help lacks %q", page, match[0], word)
				}
			}
		}
	}
}
