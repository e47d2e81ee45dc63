package main

import (
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"path"

	"golang.org/x/net/html"
)

// reference is an address in a page.
type reference struct {
	page, address string
	isLoaded      bool // by the browser, without a click
}

// checkLinks returns an error for each link to a file or anchor that the site lacks, and for anything that a page
// loads from another site.
func checkLinks(site fs.FS) error {
	targets := map[string]bool{} // files, and anchors as FILE#ID
	var references []reference
	err := fs.WalkDir(site, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		targets[name] = true
		if path.Ext(name) != ".html" {
			return nil
		}
		ids, found, err := readPage(site, name)
		for _, id := range ids {
			targets[name+"#"+id] = true
		}
		references = append(references, found...)
		return err
	})
	if err != nil {
		return err
	}
	var faults []error
	for _, r := range references {
		faults = append(faults, r.check(targets))
	}
	return errors.Join(faults...)
}

func readPage(site fs.FS, name string) (ids []string, references []reference, err error) {
	file, err := site.Open(name)
	if err != nil {
		return nil, nil, err
	}
	defer file.Close()
	document, err := html.Parse(file)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}
	for node := range document.Descendants() {
		for _, attribute := range node.Attr {
			switch attribute.Key {
			case "id":
				ids = append(ids, attribute.Val)
			case "href", "src":
				references = append(references, reference{name, attribute.Val, node.Data != "a"})
			}
		}
	}
	return ids, references, nil
}

func (r reference) check(targets map[string]bool) error {
	address, err := url.Parse(r.address)
	if err != nil {
		return fmt.Errorf("%s: %w", r.page, err)
	}
	if address.IsAbs() || address.Host != "" {
		if r.isLoaded {
			return fmt.Errorf("%s loads %s, so it would not work offline", r.page, r.address)
		}
		return nil
	}
	target := r.page
	if address.Path != "" {
		target = path.Join(path.Dir(r.page), address.Path)
	}
	if address.Fragment != "" {
		target += "#" + address.Fragment
	}
	if !targets[target] {
		return fmt.Errorf("%s links to %s, which the site does not have", r.page, r.address)
	}
	return nil
}
