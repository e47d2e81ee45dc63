package layout

import (
	"fmt"
	"path"
	"slices"
	"strings"
)

// file is one Go file of the module. Build constraints play no part: a file
// left out on this machine is checked as well.
type file struct {
	dir       string // slash-separated, relative to the root of the module
	name      string
	imports   []string
	timeNames []string // taken from package time, "*" if all by a dot import
}

func (f file) String() string { return f.dir + "/" + f.name }

// helpsTests reports whether dir is a package that only tests import.
func helpsTests(dir string) bool {
	base := path.Base(dir)
	return strings.HasSuffix(base, "test") && base != "test"
}

func (f file) isTest() bool {
	return strings.HasSuffix(f.name, "_test.go") || helpsTests(f.dir)
}

// check returns one sentence for every violation, sorted.
func check(files []file) []string {
	var bad []string
	dirs := map[string]bool{}
	for _, f := range files {
		if !dirs[f.dir] {
			dirs[f.dir] = true
			bad = append(bad, checkPlace(f.dir)...)
		}
		bad = append(bad, checkClock(f)...)
		bad = append(bad, checkClient(f)...)
		for _, imported := range f.imports {
			if dir, ours := cutModule(imported); ours {
				bad = append(bad, checkImport(f, dir)...)
			} else {
				bad = append(bad, checkLibrary(f, imported)...)
			}
		}
	}
	bad = append(bad, checkCircles(files)...)
	bad = append(bad, checkOneFile(files)...)
	bad = append(bad, checkNodeSize(files)...)
	slices.Sort(bad)
	return slices.Compact(bad)
}

func cutModule(imported string) (dir string, ours bool) {
	if imported == module {
		return ".", true
	}
	return strings.CutPrefix(imported, module+"/")
}

func checkPlace(dir string) (bad []string) {
	for _, parent := range []string{"", "node/", clientRoot} {
		rest, isBelow := strings.CutPrefix(dir, parent)
		name, _, _ := strings.Cut(rest, "/")
		if _, isGroup := groups[parent+name]; isBelow && !isGroup {
			bad = append(bad, fmt.Sprintf("%s: is in no group of scripts/layout", dir))
		}
	}
	if slices.Contains(namesRefused, path.Base(dir)) {
		bad = append(bad, fmt.Sprintf("%s: a package is named after what it is for", dir))
	}
	return bad
}

// siblings returns the two folders at which the paths of two packages part. They are empty if one package is below
// the other.
func siblings(a, b string) (aboveA, aboveB string) {
	as, bs := strings.Split(a, "/"), strings.Split(b, "/")
	for n := range min(len(as), len(bs)) {
		if as[n] != bs[n] {
			return path.Join(as[:n+1]...), path.Join(bs[:n+1]...)
		}
	}
	return "", ""
}

// checkImport judges an import from this module. A test may import any package, since it may run a whole ledger.
func checkImport(f file, imported string) []string {
	complain := func(why string) []string { return []string{fmt.Sprintf("%s: imports %s%s", f, imported, why)} }
	switch {
	case f.isTest():
		return nil
	case helpsTests(imported):
		return complain(", which is for tests")
	case imported == "node" && below(f.dir, "node"):
		return complain(", which starts its parts")
	}
	group, other := siblings(f.dir, imported)
	if allowed, isGroup := groups[group]; isGroup && !slices.Contains(strings.Fields(allowed), path.Base(other)) {
		return complain(fmt.Sprintf(", which %s may not", group))
	}
	for _, pair := range apart {
		if within(f.dir, strings.Fields(pair.importers)) != "" && within(imported, strings.Fields(pair.imported)) != "" {
			return complain(": " + pair.why)
		}
	}
	return nil
}

// within returns the first of some packages that a package is, or is below. It returns "" if there is none.
func within(dir string, packages []string) string {
	if at := slices.IndexFunc(packages, func(p string) bool { return below(dir, p) }); at >= 0 {
		return packages[at]
	}
	return ""
}

// checkCircles finds the sibling folders that import each other, directly or through other siblings. The compiler
// refuses only a circle of packages.
func checkCircles(files []file) (bad []string) {
	imports := map[string][]string{}
	for _, f := range files {
		for _, imported := range f.imports {
			dir, ours := cutModule(imported)
			if from, to := siblings(f.dir, dir); ours && from != "" && !f.isTest() && !slices.Contains(imports[from], to) {
				imports[from] = append(imports[from], to)
			}
		}
	}
	for folder, direct := range imports {
		reached := slices.Clone(direct)
		for i := 0; i < len(reached); i++ {
			for _, next := range imports[reached[i]] {
				if !slices.Contains(reached, next) {
					reached = append(reached, next)
				}
			}
		}
		if slices.Contains(reached, folder) {
			bad = append(bad, fmt.Sprintf("%s: is imported by a sibling folder that it imports", folder))
		}
	}
	return bad
}

// purePart returns the pure package that a file belongs to, or "".
func purePart(f file) string {
	switch {
	case f.isTest():
		return ""
	case f.dir == "ledger":
		return f.dir
	}
	return within(f.dir, pure)
}

func checkLibrary(f file, imported string) []string {
	if imported == "C" {
		return []string{fmt.Sprintf("%s: uses cgo", f)}
	}
	var bad []string
	for _, fence := range fences {
		if !below(imported, fence.library) {
			continue
		}
		if fence.within != "" && !below(f.dir, fence.within) {
			bad = append(bad, fmt.Sprintf("%s: imports %s, which only %s may", f, imported, fence.within))
		}
		if fence.testsOnly && !f.isTest() {
			bad = append(bad, fmt.Sprintf("%s: imports %s, which only tests may", f, imported))
		}
	}
	if part := purePart(f); part != "" {
		for _, library := range impure {
			if below(imported, library) && !slices.Contains(harmless, imported) {
				bad = append(bad, fmt.Sprintf("%s: imports %s, but %s is pure", f, imported, part))
			}
		}
	}
	return bad
}

func checkClock(f file) []string {
	part := purePart(f)
	if part == "" {
		return nil
	}
	var bad []string
	for _, name := range f.timeNames {
		if !slices.Contains(timeAllowed, name) {
			bad = append(bad, fmt.Sprintf("%s: uses time.%s, but %s is pure", f, name, part))
		}
	}
	return bad
}

// below reports whether an import path is the library or a package in it, in
// whatever major version.
func below(imported, library string) bool {
	return imported == library || strings.HasPrefix(imported, library+"/")
}

func checkOneFile(files []file) []string {
	var bad []string
	for _, fence := range fences {
		if !fence.oneFile {
			continue
		}
		var users []string
		for _, f := range files {
			uses := func(imported string) bool { return below(imported, fence.library) }
			if !f.isTest() && slices.ContainsFunc(f.imports, uses) {
				users = append(users, f.String())
			}
		}
		if len(users) > 1 {
			slices.Sort(users)
			bad = append(bad, fmt.Sprintf("%s: imported by more than one file: %s",
				fence.library, strings.Join(users, ", ")))
		}
	}
	return bad
}

func checkNodeSize(files []file) []string {
	count := 0
	for _, f := range files {
		if f.dir == "node" && !f.isTest() {
			count++
		}
	}
	if count > nodeFilesMax {
		return []string{fmt.Sprintf("node: has %d files without tests, and may have %d; move a job to a package of its own", count, nodeFilesMax)}
	}
	return nil
}

// checkFolders takes the names of the folders at the top and the content of
// .gitignore; what that leaves out is no part of the repository.
func checkFolders(names []string, gitignore string) []string {
	ignored := strings.Split(gitignore, "\n")
	var bad []string
	for _, name := range names {
		matches := func(pattern string) bool {
			ok, _ := path.Match(pattern, "/"+name+"/")
			return ok
		}
		if !slices.Contains(folders, name) && !slices.ContainsFunc(ignored, matches) {
			bad = append(bad, fmt.Sprintf("%s: no such folder belongs at the top", name))
		}
	}
	return bad
}
