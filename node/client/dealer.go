package client

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
	logincert "github.com/custodyledger/custodyledger/node/login"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Dealer is a Client that is logged in and an Author, both with one key.
type Dealer struct {
	*Client
	*Author
	referenceSecret []byte
}

// Open reads the genesis and a key file, as 'custody join' leaves them. The passphrase comes
// from the file that $CUSTODY_PASSPHRASE_FILE names, or is asked for on the terminal. The
// caller closes the Dealer.
func Open(genesisPath, keyPath string) (*Dealer, error) {
	genesis, err := keyfile.ReadText(genesisPath, ledger.GenesisBytesMax)
	if err != nil {
		return nil, fmt.Errorf("genesis: %w", err)
	}
	file, err := keyfile.Read(keyPath)
	if err != nil {
		return nil, fmt.Errorf("key: %w", err)
	}
	passphrase, err := keyfile.Passphrase("", keyfile.TerminalPrompt)
	if err != nil {
		return nil, err
	}
	key, err := file.Open(passphrase)
	if err != nil {
		return nil, err
	}
	return NewDealer(Config{Genesis: genesis}, key)
}

// NewDealer is Open for a key that is open already. It sets config.Login.
func NewDealer(config Config, key keyfile.Key) (*Dealer, error) {
	if key.Party == (ledger.PartyID{}) {
		return nil, errors.New("the key acts for no party; use the key that 'custody join' made")
	}
	id := ledger.GenesisID(config.Genesis)
	author, err := NewAuthor(AuthorConfig{Ledger: id, Party: key.Party, Key: key.Private, Now: time.Now, Random: rand.Reader})
	if err != nil {
		return nil, err
	}
	config.Login = func(context.Context) (*tls.Certificate, error) {
		certificate, err := logincert.New(id, key.Party, key.Private, time.Now().Add(logincert.Lifetime), rand.Reader)
		return &certificate, err
	}
	c, err := New(config)
	return keep(&Dealer{c, author, key.ReferenceSecret}, err)
}

// NaturalDiamond describes one polished natural diamond of unknown origin that the dealer
// had before joining, under the reference of its stock number. Change what differs, and add
// a Description, before it is registered.
func (d *Dealer) NaturalDiamond(stockNumber, carats string) (*custodyv1.ItemRegister, error) {
	micrograms, err := Carats(carats)
	switch {
	case err != nil:
		return nil, err
	case strings.TrimSpace(stockNumber) == "":
		return nil, errors.New("the stock number is empty; give the number that the stone has in your stock list")
	case len(d.referenceSecret) == 0:
		return nil, errors.New("the key file has no secret to hide stock numbers with; use the key that 'custody join' made")
	}
	reference := StockReference(d.referenceSecret, stockNumber)
	return &custodyv1.ItemRegister{
		Reference:   reference[:],
		Material:    custodyv1.Material_MATERIAL_DIAMOND,
		Nature:      custodyv1.Nature_NATURE_NATURAL,
		Form:        custodyv1.Form_FORM_SINGLE,
		Stage:       custodyv1.Stage_STAGE_POLISHED,
		Acquisition: custodyv1.Acquisition_ACQUISITION_STOCK_BEFORE_JOINING,
		Mass:        &custodyv1.Mass{Micrograms: micrograms, Basis: custodyv1.MassBasis_MASS_BASIS_STATED},
		Origin:      []*custodyv1.OriginComponent{{Micrograms: micrograms, Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN}},
	}, nil
}

// ErrNotFinal says that an event is recorded, and was not final in time.
var ErrNotFinal = errors.New("recorded, but not final yet; send the same event again to get its proof")

// Record is AppendFinal for callers that need the proof: without one, the error is ErrNotFinal.
func (d *Dealer) Record(ctx context.Context, event ledger.SignedEvent, openings ...ledger.Opening) (*Proof, error) {
	_, proof, err := d.AppendFinal(ctx, event, openings...)
	if err == nil && proof == nil {
		err = ErrNotFinal
	}
	return proof, err
}
