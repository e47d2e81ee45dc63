// Package settings finds the user's settings folder, which custody and custody-audit share.
package settings

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
)

// Variable names another folder than the system's.
const Variable = "CUSTODY_HOME"

// ProfilesFolder, in the settings folder, has a folder for each business.
const ProfilesFolder = "profiles"

const folderName = "custody"

// Folder returns the settings folder, which need not exist.
func Folder(env func(string) string) (string, error) {
	if home := env(Variable); home != "" {
		return home, nil
	}
	system, err := os.UserConfigDir()
	if err != nil {
		return "", fmt.Errorf("%w; set %s to a folder for this program's settings", err, Variable)
	}
	folder := filepath.Join(system, folderName)
	if local := env("LocalAppData"); runtime.GOOS == "windows" && local != "" {
		return preferLocal(filepath.Join(local, folderName), folder), nil
	}
	return folder, nil
}

// preferLocal chooses between the two places of the settings folder on Windows. Windows copies the roaming place to a
// domain's server and to the user's other computers, so that place is used only if the settings are there already.
// A roaming folder that arrives from another computer must not hide this computer's profiles.
func preferLocal(local, roaming string) string {
	if exists(roaming) && !exists(filepath.Join(local, ProfilesFolder)) {
		return roaming
	}
	return local
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
