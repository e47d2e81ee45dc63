//go:build !unix

package doctor

import (
	"path/filepath"
	"strings"
)

// sameDisk reports whether two paths are on one volume.
func sameDisk(a, b string) bool {
	a, _ = filepath.Abs(a)
	b, _ = filepath.Abs(b)
	return strings.EqualFold(filepath.VolumeName(a), filepath.VolumeName(b))
}
