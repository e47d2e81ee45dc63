//go:build !unix

package profile

import "io/fs"

// OwnAlone relies on the settings folder, which is the user's own here.
func OwnAlone(fs.FileInfo) bool { return true }
