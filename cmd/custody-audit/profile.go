package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/cmd/internal/settings"
)

var errNoGenesis = &exit.Error{
	Code: exit.Local, Err: errors.New("no genesis file"),
	Hint: "Ask an association for its genesis.json, and name it with --genesis. An auditor who has joined the ledger on this computer needs no such file.",
}

// useProfile takes the genesis file from the profile that 'custody join' made. It takes the profile's key too, if the
// command needs a key and has none.
func (a *access) useProfile() error {
	home, err := settings.Folder(a.env)
	if err != nil {
		return errNoGenesis
	}
	names, err := profileNames(home)
	if err != nil {
		return err
	}
	name, err := settings.ChooseProfile(home, names, cmp.Or(a.profileName, a.env(settings.ProfileVariable)))
	switch {
	case errors.Is(err, settings.ErrSeveralProfiles):
		return &exit.Error{Code: exit.Local, Err: err, Hint: "Name the auditor's profile with --profile."}
	case err != nil:
		return fmt.Errorf("--profile: %w", err)
	case name == "":
		return errNoGenesis
	}
	profile := settings.ProfileDir(home, name)
	a.genesisPath = filepath.Join(profile, settings.GenesisFile)
	if a.readsEntries && a.keyPath == "" {
		a.keyPath = filepath.Join(profile, settings.KeyFile)
	}
	a.profileHome = home
	return nil
}

// profileNames lists the finished profiles in a settings folder.
func profileNames(home string) (names []string, _ error) {
	entries, err := os.ReadDir(filepath.Join(home, settings.ProfilesFolder))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, entry := range entries {
		if _, err := os.Stat(filepath.Join(settings.ProfileDir(home, entry.Name()), settings.ProfileFile)); err == nil {
			names = append(names, entry.Name())
		}
	}
	return names, nil
}
