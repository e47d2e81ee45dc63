//go:build !unix

package backup

import (
	"path/filepath"
	"strings"
)

// SameDisk reports whether two paths are on one volume.
func SameDisk(a, b string) bool {
	a, _ = filepath.Abs(a)
	b, _ = filepath.Abs(b)
	return strings.EqualFold(filepath.VolumeName(a), filepath.VolumeName(b))
}
