//go:build !unix

package account

import "io/fs"

// OwnAlone relies on the settings folder, which is the user's own here.
func OwnAlone(fs.FileInfo) bool { return true }
