// Package version says which build of the programs this is, and what it can read.
package version

import (
	"cmp"
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/evidence"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// NodeFormats are the formats of a node's own files. They are spelled out so that custody
// need not link the node; a test of package node keeps them true.
const NodeFormats = "custody-data/v1, custody-backup/v1, store 7 to 11"

// Set by the linker in a release. Other builds have what the go command recorded.
var release, commit string

// Development is the version of this source code. It ends with "-dev" between two releases, which CHANGELOG.md lists.
const Development = "0.10.0-dev"

// Release is the version that a release was built with, or else Development. Text also names the commit.
func Release() string {
	tagged, _ := recorded()
	return cmp.Or(release, tagged, Development)
}

// IsDevelopment reports whether a name that Release returned, in this or an earlier program, is that of no release.
func IsDevelopment(name string) bool { return name == "development" || strings.Contains(name, "-dev") }

// Text is what --version prints after "PROGRAM version ". Its first line is Release.
func Text() string {
	_, revision := recorded()
	formats := []string{ledger.GenesisFormat, ledger.GenesisFormat2, ledger.GenesisFormat3, strings.TrimSpace(bundle.Magic), evidence.Format, keyfile.Format, NodeFormats}
	return fmt.Sprintf("%s\ncommit:  %s\nrules:   %d\nformats: entry %d, %s\nbuilt:   %s %s/%s",
		Release(), cmp.Or(commit, revision, "unknown"), ledger.RulesVersionNewest, ledger.EntryVersion,
		strings.Join(formats, ", "), runtime.Version(), runtime.GOOS, runtime.GOARCH)
}

// pseudoVersion ends with a commit, which is all that "go install" records of it.
var pseudoVersion = regexp.MustCompile(`\d{14}-([0-9a-f]{12})(\+dirty)?$`)

// recorded returns the tag and the commit that the go command has recorded. Either may be empty.
func recorded() (version, revision string) {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "", ""
	}
	if info.Main.Version != "(devel)" {
		version = info.Main.Version
	}
	if match := pseudoVersion.FindStringSubmatch(version); match != nil {
		version = ""
		revision = match[1]
	}
	for _, setting := range info.Settings {
		if setting.Key == "vcs.revision" {
			revision = setting.Value
		}
	}
	return version, revision
}
