// Release builds everything that a release consists of. Run it in the top folder. It needs mdbook and npm.
//
//	release [-out FOLDER] [-version v1.2.3] [OS/ARCH...]
//
// The bytes depend on the commit and on the versions of Go and mdbook, and on nothing else: not on the
// time, the user, the folder or the machine.
package main

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"

	nodeversion "github.com/custodyledger/custodyledger/node/host/version"
)

const (
	product    = "custodyledger"
	modulePath = "github.com/custodyledger/custodyledger"
	sumsFile   = "SHA256SUMS"
)

var allTargets = []string{"linux/amd64", "linux/arm64", "darwin/amd64", "darwin/arm64", "windows/amd64", "windows/arm64"}

// release is what all files of one release share.
type release struct {
	version string // such as v1.2.3
	commit  string
	time    time.Time
	site    []file // the manual as a web site
}

func main() {
	out := flag.String("out", "bin/release", "folder to write; the files of an earlier release in it are removed")
	version := flag.String("version", "", "name of the release; default: the commit's tag, or its Go pseudo-version")
	flag.Parse()
	targets := flag.Args()
	if len(targets) == 0 {
		targets = allTargets
	}
	if err := run(*out, *version, targets); err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

func run(out, version string, targets []string) error {
	r := describeCommit()
	if r.version = cmp.Or(version, r.version); semver.Canonical(r.version) != r.version {
		return fmt.Errorf("version %q: expected one such as v1.2.3 or v1.2.3-rc.1", r.version)
	}
	var err error
	if r.site, err = buildSite(); err != nil {
		return err
	}
	typeScript, err := r.packTypeScript()
	if err != nil {
		return err
	}
	files := []file{typeScript}
	for _, target := range targets {
		if !slices.Contains(allTargets, target) {
			return fmt.Errorf("target %q: expected one of %s", target, strings.Join(allTargets, ", "))
		}
		fmt.Fprintln(os.Stderr, "release: building", r.version, "for", target)
		b, err := r.build(target)
		if err != nil {
			return err
		}
		packed, err := b.pack()
		if err != nil {
			return err
		}
		files = append(files, packed...)
	}
	return publish(out, files)
}

// describeCommit falls back to fixed values in a tree without its history.
func describeCommit() release {
	git := func(arguments ...string) string {
		output, _ := exec.Command("git", arguments...).Output() // empty where there is no answer
		return strings.TrimSpace(string(output))
	}
	// Only a tag makes the packages of a release. Those of any other commit must sort before that release.
	prerelease := "v" + strings.TrimSuffix(nodeversion.Development, "-dev") + "-dev"
	var r release
	var seconds int64
	if _, err := fmt.Sscan(git("show", "--no-patch", "--no-show-signature", "--format=%H %ct"), &r.commit, &seconds); err != nil {
		return release{version: prerelease, commit: "unknown", time: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)}
	}
	r.time = time.Unix(seconds, 0).UTC()
	r.version = cmp.Or(git("describe", "--tags", "--match=v[0-9]*", "--exact-match"),
		module.PseudoVersion("", prerelease, r.time, r.commit[:12]))
	if git("status", "--porcelain", "--untracked-files=no") != "" {
		r.version += "-dirty"
	}
	return r
}

func publish(out string, files []file) error {
	if err := os.MkdirAll(out, 0o755); err != nil {
		return err
	}
	earlier, err := fs.Glob(os.DirFS(out), product+"_*")
	for _, name := range earlier {
		err = errors.Join(err, os.Remove(filepath.Join(out, name)))
	}
	var sums []byte
	for _, f := range files {
		sums = fmt.Appendf(sums, "%x  %s\n", sha256.Sum256(f.data), f.name)
		err = errors.Join(err, os.WriteFile(filepath.Join(out, f.name), f.data, 0o644))
	}
	if err != nil {
		return err
	}
	fmt.Printf("%s", sums)
	return os.WriteFile(filepath.Join(out, sumsFile), sums, 0o644)
}
