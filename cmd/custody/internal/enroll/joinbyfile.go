package enroll

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// FileJoinRequest asks for admission without an invitation. The key goes to the account's KeyPath.
type FileJoinRequest struct {
	File        string // to write the request to; must not exist
	Name        string
	Country     string // ISO 3166-1 code
	Association string // name or party id
	Role        custodyv1.Role
	Scopes      ledger.Scopes // of the first key
	ValidFor    time.Duration
	Key         KeyOptions
}

// FileJoin is a saved request. Its sheet has the only copy of the recovery key.
type FileJoin struct {
	Request *Request
	Sheet   RecoverySheet
}

// JoinByFile generates the keys of a business, and writes the request that an association admits it by.
func JoinByFile(ctx context.Context, a *account.Account, r FileJoinRequest) (*FileJoin, error) {
	switch {
	case !r.Scopes.Has(ledger.ScopeAdminister):
		return nil, fault.New(fault.Invalid, "scopes", "expected all, or administer and others of %s", ledger.ScopesAll)
	case !ledger.IsCountry(r.Country):
		return nil, fault.New(fault.Invalid, "country", "%q: expected an ISO 3166-1 code of two letters such as BE", r.Country)
	case a.KeyPath == "":
		return nil, fault.New(fault.Missing, "key", "no key file: say where your new key is to be kept")
	}
	genesisFile, genesis, err := a.Genesis()
	if err != nil {
		return nil, err
	}

	if err := checkRoleExists(ctx, a, r.Role); err != nil {
		return nil, err
	}
	association, err := a.Association(ctx, r.Association)
	if err != nil {
		return nil, err
	}
	if err := account.MustBeNew(r.File); err != nil {
		return nil, err
	}
	recovery, err := sign.GenerateKey(a.Random)
	if err != nil {
		return nil, err
	}
	key, err := firstKey(a, keyfile.ReferenceSecretOf(recovery), r.Key)
	if err != nil {
		return nil, err
	}
	b, checked, err := NewRequest(client.AdmissionConfig{
		Ledger:      ledger.GenesisID(genesisFile),
		Association: association.ID,
		Governance:  association.Keys[0],
		Applicant:   client.Applicant{Scopes: r.Scopes, Country: r.Country, Role: r.Role},
		Now:         a.Now(), Random: a.Random, NotAfter: r.ValidFor,
	}, strings.TrimSpace(r.Name), key.Private, recovery)
	if err != nil {
		return nil, err
	}
	if err := keyfile.WriteNew(r.File, b, 0o644); err != nil {
		return nil, err
	}
	if err := rememberBusiness(a, checked, association.Name, genesisFile); err != nil {
		a.Warn(fmt.Errorf("your name and ledger could not be noted for later use: %w", err))
	}
	sheet := NewRecoverySheet(checked, EncodePaperKey(recovery), genesis.Name, a.MembersOf(genesisFile), association.Name)
	return &FileJoin{checked, sheet}, nil
}

// firstKey makes the key file, or takes the one that is there. The key names the party it founds
// from the start, and a new party's secret is one that the recovery key gives back.
func firstKey(a *account.Account, secret []byte, options KeyOptions) (key keyfile.Key, err error) {
	var passphrase []byte
	write := keyfile.Create
	if _, err = os.Lstat(a.KeyPath); err == nil {
		write = keyfile.Replace
		key, passphrase, err = unclaimedKey(a)
	} else if key.Private, err = sign.GenerateKey(a.Random); err == nil {
		passphrase, err = options.passphrase(a)
	}
	if err != nil {
		return key, err
	}
	if key.Party == (ledger.PartyID{}) {
		key.Party = ledger.NewPartyID(key.Private.Public().ID())
		key.ReferenceSecret = secret
	}
	return key, write(a.KeyPath, key, passphrase, keyfile.Options{WorkFactor: options.WorkFactor})
}

func unclaimedKey(a *account.Account) (key keyfile.Key, passphrase []byte, err error) {
	file, err := account.ReadKeyFile(a.KeyPath)
	if err != nil {
		return key, nil, err
	}
	if file.Party != (ledger.PartyID{}) && file.Party != ledger.NewPartyID(file.Public.ID()) {
		return key, nil, fmt.Errorf("%s is a key of party %s already; name a new file", a.KeyPath, file.Party)
	}
	if passphrase, err = keyfile.Passphrase(a.PassphrasePath, a.Prompt); err == nil {
		key, err = file.Open(passphrase)
	}
	return key, passphrase, err
}

// rememberBusiness does what a profile does for those who join by an invitation.
func rememberBusiness(a *account.Account, r *Request, association string, genesis []byte) error {
	b, err := a.Book()
	if err != nil {
		return err
	}
	defer b.Close()
	if err := b.SetBusiness(book.Business{Name: r.LegalName.Value, Country: r.Admit.Country}); err != nil {
		return err
	}
	if err := book.Association.Set(b, r.Party, association); err != nil {
		return err
	}
	return keyfile.Write(a.KeyPath+account.GenesisSuffix, genesis, 0o644)
}
