package enroll

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// newProfile makes a profile that lacks only its key.
func newProfile(folder, name string, p account.Profile, genesis []byte) (*account.Profile, error) {
	name, err := unusedProfileName(folder, name)
	if err != nil {
		return nil, err
	}
	own, err := account.CreateProfile(folder, name, p)
	if err != nil {
		return nil, err
	}
	return own, keyfile.Write(own.GenesisPath(), genesis, 0o600)
}

// pinProfile keeps the current profile selected when a second one is added.
func pinProfile(folder string) error {
	if only, err := account.ChooseProfile(folder, ""); err == nil && only != nil {
		return account.UseProfile(folder, only.Name)
	}
	return nil
}

// unusedProfileName makes the name of a profile from a legal name.
func unusedProfileName(folder, legal string) (string, error) {
	parts := strings.FieldsFunc(strings.ToLower(legal), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	name := []rune(strings.Join(parts, "-"))
	name = name[:min(len(name), 40)]
	if len(name) == 0 {
		name = []rune("business")
	}
	profiles, err := account.ListProfiles(folder)
	if err != nil {
		return "", err
	}
	joining, err := loadPendingJoins(folder)
	if err != nil {
		return "", err
	}
	return unusedName(string(name), func(name string) bool {
		return slices.ContainsFunc(profiles, func(p *account.Profile) bool { return p.Name == name }) ||
			slices.ContainsFunc(joining, func(p *pendingJoin) bool { return p.Profile == name })
	}), nil
}

// unusedName returns name, with a number appended if it is taken.
func unusedName(name string, taken func(string) bool) string {
	for number, try := 2, name; ; number++ {
		if !taken(try) {
			return try
		}
		try = fmt.Sprintf("%s-%d", name, number)
	}
}

// openShop opens the book and client of the account's party. The caller closes the book.
func openShop(a *account.Account) (*shop.Service, error) {
	if _, _, err := a.Genesis(); err != nil {
		return nil, err
	}
	if _, err := a.KeyFile(); err != nil {
		return nil, err
	}
	if _, err := a.OwnParty(); err != nil {
		return nil, err
	}
	return shop.Open(a)
}
