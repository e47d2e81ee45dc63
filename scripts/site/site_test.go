package main

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

func files(texts map[string]string) fstest.MapFS {
	tree := fstest.MapFS{}
	for name, text := range texts {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return tree
}

func TestLinksLeadIntoTheSite(t *testing.T) {
	repository := files(map[string]string{
		index:                 "## Tasks\n- [Sell](dealer/sell.md), with [a note](../node/DESIGN.md)\n## Without pages\n",
		"docs/dealer/sell.md": "[a](../README.md#tasks) [b](../../node/a.yaml) [c](https://example.org/x.md) `[d](gone.md)`\n```\n[e](gone.md)\n```\n",
		"node/DESIGN.md":      "# Node\n[a](../docs/dealer/sell.md)",
		"node/a.yaml":         "[a](gone.md)",
		"node/unlinked.md":    "",
	})
	want := map[string]string{
		"index.md":              "## Tasks\n- [Sell](dealer/sell.md), with [a note](source/node/DESIGN.md)\n## Without pages\n",
		"dealer/sell.md":        "[a](../index.md#tasks) [b](../source/node/a.yaml) [c](https://example.org/x.md) `[d](gone.md)`\n```\n[e](gone.md)\n```\n",
		"source/node/DESIGN.md": "# Node\n[a](../../dealer/sell.md)",
		"source/node/a.yaml":    "[a](gone.md)",
		"SUMMARY.md":            "[Manual](index.md)\n\n# Tasks\n\n- [Sell](dealer/sell.md)\n- [Notes from the source code]()\n  - [Node](source/node/DESIGN.md)\n",
	}
	sources, err := collect(repository)
	if err != nil || len(sources) != len(want) {
		t.Fatalf("got %d files and %v, want %d files", len(sources), err, len(want))
	}
	for name, text := range want {
		if string(sources[name]) != text {
			t.Errorf("%s is\n%s\nwant\n%s", name, sources[name], text)
		}
	}
	delete(repository, "node/a.yaml")
	if _, err := collect(repository); err == nil {
		t.Error("a link to a missing file was accepted")
	}
}

func TestBrokenLinksFailTheBuild(t *testing.T) {
	for markup, isSound := range map[string]bool{
		`<a href="../b.html#there">`:                 true,
		`<a id="here" href="#here">`:                 true,
		`<a href="https://example.org/gone">`:        true,
		`<a href="../b.html#gone">`:                  false,
		`<a href="b.html">`:                          false,
		`<a href="#there">`:                          false,
		`<img src="gone.png">`:                       false,
		`<script src="//example.org/s.js">`:          false,
		`<link href="https://example.org/font.css">`: false,
	} {
		site := files(map[string]string{"shop/a.html": markup, "b.html": `<h2 id="there">`})
		if err := checkLinks(site); (err == nil) != isSound {
			t.Errorf("%s: got %v", markup, err)
		}
	}
}

// TestSite opens the real site from a folder, as a reader of a release's archive does.
func TestSite(t *testing.T) {
	suitetest.NeedLong(t)
	if _, err := exec.LookPath("mdbook"); err != nil {
		suitetest.Missing(t, "this test needs mdbook")
	}
	folder := t.TempDir()
	if err := build(os.DirFS("../.."), folder); err != nil {
		t.Fatal(err)
	}
	browser := browsertest.New(t)
	browser.Audit()
	top := "file://" + folder + "/"

	for words, page := range map[string]string{"lost key": "dealer/keys.html", "witness": "auditor/witness.html", "memo": "dealer/trade.html"} {
		browser.Open(top + "index.html?search=" + strings.ReplaceAll(words, " ", "+"))
		found := browsertest.Eval[[]string](browser, `() => new Promise(resolve => {
			const look = () => {
				const links = [...document.querySelectorAll('#mdbook-searchresults a')];
				links.length > 0 ? resolve(links.map(link => link.href)) : requestAnimationFrame(look);
			};
			look();
		})`)
		first := found[:min(3, len(found))]
		t.Logf("%s: %v", words, first)
		if !slices.ContainsFunc(first, func(address string) bool { return strings.HasPrefix(address, top+page) }) {
			t.Errorf("the first results for %q are %v, want %s among them", words, first, page)
		}
	}
	checkAccessibility(t, browser, "search results")

	sources, err := collect(os.DirFS("../.."))
	if err != nil {
		t.Fatal(err)
	}
	var pages []string
	for name := range sources {
		if page, isPage := strings.CutSuffix(name, ".md"); isPage && name != "SUMMARY.md" {
			pages = append(pages, page+".html")
		}
	}
	slices.Sort(pages)
	for _, page := range pages {
		browser.Open(top + page)
		checkAccessibility(t, browser, page)
	}
}

func checkAccessibility(t *testing.T, browser *browsertest.Browser, name string) {
	t.Helper()
	for _, fault := range browser.Violations() {
		t.Errorf("%s: %s", name, fault)
	}
}
