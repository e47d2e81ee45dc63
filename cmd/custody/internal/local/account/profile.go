package account

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"unicode/utf8"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/internal/settings"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// This file keeps what a person uses on this computer between commands, in the
// system's usual settings folder:
//
//	profiles/NAME/genesis.json   the ledger
//	profiles/NAME/key            the business's everyday key, encrypted
//	profiles/NAME/profile.json   its party and association
//	profiles/NAME/node/          the ledger itself, if the business keeps it alone
//	chosen                       name of the profile that counts where none is named
//	backups/                     backups of shops on their own that have chosen no folder
//	audits/                      the checkpoints and the evidence that audits keep
//	logins/LEDGER-KEY.pem        logins, so that reading asks for no passphrase
//	nodes/LEDGER.json            where nodes were reached last
//	witnesses/LEDGER.txt         the keys of the witnesses that receipts need
//
// A profile is one business. Several on one computer have no key in common. Everything
// can be read by its owner only.

// HomeVariable names another folder than the system's.
const HomeVariable = settings.Variable

const (
	profileFormat = "custody-profile/v1"
	profilesDir   = settings.ProfilesFolder
	chosenFile    = settings.ChosenFile
	genesisFile   = settings.GenesisFile
	keyFile       = settings.KeyFile
	profileFile   = settings.ProfileFile
)

// Profile is one business on this computer.
type Profile struct {
	Name        string
	Dir         string
	Party       ledger.PartyID // zero until the business is admitted
	Association string         // by name, the one that admitted it
	DiscreetOf  string         // the profile whose remarkable goods this one trades under a party id of its own
	Sample      bool           // the made-up shop, which is not among the profiles
}

type stored struct {
	Format      string `json:"format"`
	Party       string `json:"party,omitempty"`
	Association string `json:"association,omitempty"`
	DiscreetOf  string `json:"discreet_of,omitempty"`
}

// Folder is the settings folder of this program, which need not exist.
func Folder(env func(string) string) (string, error) { return settings.Folder(env) }

// GenesisPath is where the genesis file of the profile's ledger is.
func (p *Profile) GenesisPath() string { return filepath.Join(p.Dir, genesisFile) }

// KeyPath is where the everyday key is.
func (p *Profile) KeyPath() string { return filepath.Join(p.Dir, keyFile) }

// Discreet gives the business's profile with a separate party id; p itself if it has none.
func (p *Profile) Discreet(folder string) *Profile {
	all, _ := ListProfiles(folder) // p came from the same list
	for _, other := range all {
		if other.DiscreetOf == p.Name {
			return other
		}
	}
	return p
}

// ProfileDir returns the folder of a profile, which need not exist.
func ProfileDir(folder, name string) string { return settings.ProfileDir(folder, name) }

var nameForm = lazyregexp.New(`^[\p{L}\p{N}][\p{L}\p{N}._-]*$`)

// CreateProfile makes a profile's folder. An error wraps fs.ErrExist if the name is taken. A folder
// that an interrupted Create left without a profile is reused.
func CreateProfile(folder, name string, p Profile) (*Profile, error) {
	if !nameForm.MatchString(name) || utf8.RuneCountInString(name) > 64 {
		return nil, fmt.Errorf("%.70q cannot name a profile: expected 1 to 64 letters, digits, dots and hyphens, such as north-gems", name)
	}
	if err := os.MkdirAll(filepath.Join(folder, profilesDir), 0o700); err != nil {
		return nil, err
	}
	p.Name, p.Dir = name, ProfileDir(folder, name)
	if err := os.Mkdir(p.Dir, 0o700); err != nil {
		if _, other := os.Stat(filepath.Join(p.Dir, profileFile)); !errors.Is(other, fs.ErrNotExist) {
			return nil, err
		}
	}
	return &p, p.Save()
}

// Save writes what the profile says beside its files.
func (p *Profile) Save() error {
	s := stored{Format: profileFormat, Association: p.Association, DiscreetOf: p.DiscreetOf}
	if p.Party != (ledger.PartyID{}) {
		s.Party = p.Party.String()
	}
	return saveJSON(filepath.Join(p.Dir, profileFile), s)
}

// ListProfiles gives all profiles by name; none if there is no folder.
func ListProfiles(folder string) ([]*Profile, error) {
	entries, err := os.ReadDir(filepath.Join(folder, profilesDir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var all []*Profile
	for _, e := range entries {
		if !e.IsDir() {
			continue
		}
		dir := ProfileDir(folder, e.Name())
		p, err := read(dir)
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, errProfileDamaged) {
			if own := deriveOwnShop(dir); own != nil {
				p, err = own, nil
			}
		}
		if errors.Is(err, fs.ErrNotExist) {
			continue // it is being made, or a folder of something else
		}
		if err != nil {
			return nil, err
		}
		all = append(all, p)
	}
	return all, nil
}

var errProfileDamaged = errors.New("not a profile of this program, or damaged")

// deriveOwnShop returns the profile of a shop on its own without its profile.json, which says nothing that the
// key file does not. It returns nil for any other folder.
func deriveOwnShop(dir string) *Profile {
	p := &Profile{Name: filepath.Base(dir), Dir: dir}
	genesis, _ := os.ReadFile(p.GenesisPath()) // a folder without it is no shop's
	key, err := keyfile.Read(p.KeyPath())
	if err != nil || !HasOwnNode(genesis) {
		return nil
	}
	p.Party = key.Party
	return p
}

// findLostProfile returns the folder of a business that has its key but has lost its profile.json, or "".
func findLostProfile(folder string) string {
	entries, _ := os.ReadDir(filepath.Join(folder, profilesDir)) // most computers without a profile have no such folder
	for _, e := range entries {
		dir := ProfileDir(folder, e.Name())
		if isFile(filepath.Join(dir, keyFile)) && !isFile(filepath.Join(dir, profileFile)) {
			return dir
		}
	}
	return ""
}

func read(dir string) (*Profile, error) {
	path := filepath.Join(dir, profileFile)
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var s stored
	if err := json.Unmarshal(b, &s); err != nil {
		return nil, fmt.Errorf("%s: %w", path, errProfileDamaged)
	}
	if s.Format != profileFormat {
		return nil, fmt.Errorf("%s: not a profile of this program (format %q, expected %q)", path, s.Format, profileFormat)
	}
	p := &Profile{Name: filepath.Base(dir), Dir: dir, Association: s.Association, DiscreetOf: s.DiscreetOf}
	if s.Party != "" {
		if p.Party, err = ledger.ParsePartyID(s.Party); err != nil {
			return nil, fmt.Errorf("%s: %w: %w", path, errProfileDamaged, err)
		}
	}
	return p, nil
}

// ChooseProfile gives the profile of a name, or without one the one that was chosen last, or the
// only one. It gives nil if there are none, and an error if several could be meant.
func ChooseProfile(folder, name string) (*Profile, error) {
	all, err := ListProfiles(folder)
	if err != nil {
		return nil, err
	}
	names := make([]string, len(all))
	for i, p := range all {
		names[i] = p.Name
	}
	name, err = settings.ChooseProfile(folder, names, name)
	if errors.Is(err, settings.ErrSeveralProfiles) {
		return nil, fault.New(SeveralProfiles, "", "%v", err)
	}
	if name == "" {
		return nil, err
	}
	return all[slices.Index(names, name)], nil
}

// UseProfile has a profile count where none is named.
func UseProfile(folder, name string) error {
	if _, err := ChooseProfile(folder, name); err != nil {
		return err
	}
	return keyfile.Write(filepath.Join(folder, chosenFile), []byte(name+"\n"), 0o600)
}
