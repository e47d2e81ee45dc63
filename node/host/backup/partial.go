package backup

import "path/filepath"

// Partial returns the folder of the series' backup that is being written or removed, which a crash may leave behind.
func (s Series) Partial() string { return filepath.Join(s.Dir, partialPrefix+s.Node) }
