package backup

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// Generation is one backup file in a folder.
type Generation struct {
	Path    string    `json:"file"`
	Made    time.Time `json:"made"`
	Bytes   int64     `json:"bytes"`
	Damaged bool      `json:"damaged,omitzero"` // it was read, and that failed

	fingerprint string // of its ledger; empty if the header was not read
	ancestor    bool   // the keeper's book descends from it
}

// List returns the backups in a folder, newest first. It compares each with its checksum, if it has one.
func List(folder string) ([]Generation, error) {
	all, err := list(folder, (*Generation).readHeader)
	for i, g := range all {
		all[i].Damaged = verify(g.Path) != nil
	}
	return all, err
}

// list returns the files of a folder that are named like backups, newest first. identify fills in what each one is.
func list(folder string, identify func(*Generation)) (all []Generation, err error) {
	entries, err := os.ReadDir(folder)
	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), extension) || strings.HasPrefix(entry.Name(), ".") {
			continue
		}
		path := filepath.Join(folder, entry.Name())
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			g := Generation{Path: path, Made: info.ModTime(), Bytes: info.Size()}
			identify(&g)
			all = append(all, g)
		}
	}
	slices.SortStableFunc(all, func(a, b Generation) int { return b.Made.Compare(a.Made) })
	return all, err
}

func (g *Generation) readHeader() {
	h, err := headerOf(g.Path)
	if g.Damaged = err != nil; err == nil {
		g.Made = h.Made
		g.fingerprint = h.Fingerprint
	}
}

// olderBytesMax bounds the older generations together. The last of them is kept whatever its size.
const olderBytesMax = 2e9

// tiers keep the last generation of so many periods that have one. Counting periods instead of age makes a long pause
// or a wrong clock harmless. Within the size limit, earlier tiers come first.
var tiers = []struct {
	count  int
	period string // a time layout
}{
	{1, time.RFC3339Nano},
	{30, time.DateOnly},
	{24, "2006-01"},
	{24, "2006-01-02 15"},
	{10, time.RFC3339Nano},
}

// expired returns the generations that no tier keeps. older is sorted newest first.
func expired(older []Generation) []Generation {
	kept := map[string]bool{}
	var bytes int64
	for _, tier := range tiers {
		periods := map[string]bool{}
		for _, g := range older {
			period := g.Made.Format(tier.period)
			if periods[period] || len(periods) == tier.count {
				continue
			}
			periods[period] = true
			if !kept[g.Path] && (len(kept) == 0 || bytes+g.Bytes <= olderBytesMax) {
				kept[g.Path] = true
				bytes += g.Bytes
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(older), func(g Generation) bool { return kept[g.Path] })
}
