package main

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// index is the manual's first page. Its lists are the site's table of contents.
const index = "docs/README.md"

var (
	// codeOrLink takes code whole, so that nothing in it passes for a link. Its groups are the start of a link or of a
	// picture's source, the file, and the rest.
	codeOrLink = regexp.MustCompile("(?ms)^```.*?^```$|`[^`\n]*`|" + `(\]\(|<img src=")([\w./-]+)((?:#[^)\s]*)?[)"])`)
	// listedPage matches a line of the index that begins with a link.
	listedPage = regexp.MustCompile(`^- (\[[^\]]+\]\(([\w./-]+)\))`)
	firstTitle = regexp.MustCompile(`(?m)^# (.+)$`)
)

// sitePath returns where the site has a file of the repository. The manual is at the top, and the rest is below "source".
func sitePath(file string) string {
	if file == index {
		return "index.md"
	}
	if inManual, ok := strings.CutPrefix(file, "docs/"); ok {
		return inManual
	}
	return "source/" + file
}

// collect returns the index, all that can be reached from it by links, and the table of contents, by their paths in the site.
func collect(repository fs.FS) (map[string][]byte, error) {
	sources := map[string][]byte{}
	var add func(file, linkedFrom string) error
	add = func(file, linkedFrom string) error {
		if _, isKnown := sources[sitePath(file)]; isKnown {
			return nil
		}
		content, err := fs.ReadFile(repository, file)
		if err != nil {
			return fmt.Errorf("%s must link to a file of the repository: %w", linkedFrom, err)
		}
		var linked []string
		if path.Ext(file) == ".md" {
			content, linked = relink(file, content)
		}
		sources[sitePath(file)] = content
		for _, target := range linked {
			if err := add(target, file); err != nil {
				return err
			}
		}
		return nil
	}
	if err := add(index, "the site"); err != nil {
		return nil, err
	}
	sources["SUMMARY.md"] = contents(sources)
	return sources, nil
}

// relink makes a page's links lead to the paths of the site. It also returns the linked files of the repository.
func relink(page string, content []byte) (relinked []byte, linked []string) {
	toTop := strings.Repeat("../", strings.Count(sitePath(page), "/"))
	relinked = codeOrLink.ReplaceAllFunc(content, func(match []byte) []byte {
		groups := codeOrLink.FindSubmatch(match)
		if isCode := groups[1] == nil; isCode {
			return match
		}
		file := path.Join(path.Dir(page), string(groups[2]))
		linked = append(linked, file)
		return fmt.Appendf(nil, "%s%s%s%s", groups[1], toTop, sitePath(file), groups[3])
	})
	return relinked, linked
}

// contents returns mdbook's SUMMARY.md: the pages that the index lists under its headings, and then all other pages.
func contents(sources map[string][]byte) []byte {
	summary := []byte("[Manual](index.md)\n")
	listed := map[string]bool{"index.md": true}
	heading := "" // not written until a page follows it
	for line := range strings.Lines(string(sources["index.md"])) {
		if title, ok := strings.CutPrefix(line, "## "); ok {
			heading = "\n# " + title + "\n"
		} else if match := listedPage.FindStringSubmatch(line); match != nil {
			summary = fmt.Appendf(summary, "%s- %s\n", heading, match[1])
			listed[match[2]], heading = true, ""
		}
	}
	summary = append(summary, "- [Notes from the source code]()\n"...)
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		if path.Ext(name) != ".md" || listed[name] {
			continue
		}
		title := name
		if match := firstTitle.FindSubmatch(sources[name]); match != nil {
			title = string(match[1])
		}
		summary = fmt.Appendf(summary, "  - [%s](%s)\n", title, name)
	}
	return summary
}
