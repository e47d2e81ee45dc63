package backup

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
)

// Generation is one backup file in a folder.
type Generation struct {
	Path    string    `json:"file"`
	Made    time.Time `json:"made"`
	Bytes   int64     `json:"bytes"`
	Damaged bool      `json:"damaged,omitzero"` // it was read, and that failed
	// InFuture says that Made is well after the clock. Only OrderByClock sets it.
	InFuture bool `json:"in_future,omitzero"`

	fingerprint string // of its ledger; empty if the header was not read
	position    int64  // of its stamp in the keeper's book; 0 unless that book descends from it
	// precedesJump protects the file from thinning and from deletion for room. See markJumps.
	precedesJump bool
}

func (g Generation) isAncestor() bool { return g.position > 0 }

// List returns the backups in a folder, newest first as far as their names and dates tell. It compares each with its checksum, if it has one.
func List(folder string) ([]Generation, error) {
	all, err := list(folder, (*Generation).readHeader)
	for i, g := range all {
		all[i].Damaged = verify(g.Path) != nil
	}
	return all, err
}

// list returns the files of a folder that are named like backups. identify fills in what each one is. The order is by
// date, except that the newest file of a series comes before the rest of that series. Only a book knows the true order.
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
	putNewestOfSeriesFirst(all)
	return all, err
}

// OrderByClock marks the backups that are dated after the clock, and moves them behind the others, since their dates
// say nothing about how recent they are. The newest file of a series still comes before the rest of that series.
func OrderByClock(all []Generation, now time.Time) []Generation {
	var past, future []Generation
	for _, g := range all {
		g.InFuture = g.Made.After(now.Add(ownnode.BehindMax))
		if g.InFuture {
			future = append(future, g)
		} else {
			past = append(past, g)
		}
	}
	slices.SortStableFunc(past, func(a, b Generation) int { return b.Made.Compare(a.Made) })
	ordered := slices.Concat(past, future)
	putNewestOfSeriesFirst(ordered)
	return ordered
}

func putNewestOfSeriesFirst(all []Generation) {
	for i, g := range all {
		if own := seriesOf(g.Path); g.Path == own.path() {
			first := slices.IndexFunc(all, func(other Generation) bool { return seriesOf(other.Path) == own })
			copy(all[first+1:], all[first:i])
			all[first] = g
		}
	}
}

func (g *Generation) readHeader() {
	h, err := headerOf(g.Path)
	if g.Damaged = err != nil; err == nil {
		g.Made = h.Made
		g.fingerprint = h.Fingerprint
	} else if made, dated := dateInName(g.Path); dated {
		g.Made = made
	}
}

// olderBytesMax bounds the older generations together. The last of them is kept whatever its size.
const olderBytesMax = 2e9

// tiers keep the last generation of so many periods that have one. Counting periods instead of age makes a long pause
// harmless. A period that the clock comes back to counts again.
// Within the size limit, earlier tiers come first.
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

// expired returns the generations that no tier keeps. older is in the order of descent, latest first.
// The last generation before a jump never expires, whatever its size.
func expired(older []Generation) []Generation {
	kept := map[string]bool{}
	var bytes int64
	for _, tier := range tiers {
		count, last := 0, ""
		for _, g := range older {
			period := g.Made.Format(tier.period)
			if period == last || count == tier.count {
				continue
			}
			count++
			last = period
			if !kept[g.Path] && (len(kept) == 0 || bytes+g.Bytes <= olderBytesMax) {
				kept[g.Path] = true
				bytes += g.Bytes
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(older), func(g Generation) bool { return kept[g.Path] || g.precedesJump })
}
