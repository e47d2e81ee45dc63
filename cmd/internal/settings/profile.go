package settings

import (
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
)

// ProfileVariable names the profile where the command line does not.
const ProfileVariable = "CUSTODY_PROFILE"

// ChosenFile, in the settings folder, has the name of the profile that counts where none is named.
const ChosenFile = "chosen"

// The files in the folder of a profile.
const (
	GenesisFile = "genesis.json"
	KeyFile     = "key"
	ProfileFile = "profile.json"
)

// ErrSeveralProfiles means that the user has to name a profile.
var ErrSeveralProfiles = errors.New("several businesses use this computer")

// ProfileDir returns the folder of a profile, which need not exist.
func ProfileDir(folder, name string) string { return filepath.Join(folder, ProfilesFolder, name) }

// ChooseProfile picks one of the names of a settings folder's profiles: the wanted name or, if that is empty, the name
// that was chosen last, or the only one. It returns "" if there is no profile and none is wanted.
func ChooseProfile(folder string, names []string, wanted string) (string, error) {
	switch {
	case slices.Contains(names, wanted):
		return wanted, nil
	case wanted != "":
		return "", fmt.Errorf("there is no profile %q here; there are: %s; choose one of these", wanted, strings.Join(names, ", "))
	case len(names) == 0:
		return "", nil
	case len(names) == 1:
		return names[0], nil
	}
	file, _ := os.ReadFile(filepath.Join(folder, ChosenFile)) // without the file, nothing was chosen
	if chosen := strings.TrimSpace(string(file)); slices.Contains(names, chosen) {
		return chosen, nil
	}
	return "", fmt.Errorf("%w: %s", ErrSeveralProfiles, strings.Join(names, ", "))
}

// NodesPath returns the file that says where the nodes of a ledger were reached last.
func NodesPath(folder string, id ledger.LedgerID) string {
	return filepath.Join(folder, "nodes", hex.EncodeToString(id[:8])+".json")
}

// MembersPath returns the file with the newest proof of a ledger's members.
func MembersPath(folder string, id ledger.LedgerID) string {
	return strings.TrimSuffix(NodesPath(folder, id), ".json") + ".members"
}
