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
	"github.com/custodyledger/custodyledger/ledger/summary"
	logincert "github.com/custodyledger/custodyledger/node/contract/login"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Dealer is what most programs use: an [Author] that signs with a business's key, and a [Client] that logs in with
// the same key. It has the methods of both. [Open] returns one.
//
// Before a Dealer sends an offer, an acceptance or a release, it reads the signed summary of the goods. If they have a
// stop, such as a recall, or if the built-in import rules of the business's country flag them, the error is a
// [*Stopped].
//
// Before a Dealer signs an event, it rewrites values that have only one meaning in the form that the ledger takes: the
// case of shapes and grades, the case and order of countries, and the case and separators of report numbers.
type Dealer struct {
	*Client
	*Author
	referenceSecret []byte
}

// Open returns a Dealer for a genesis file and a key file, such as those that 'custody join' writes. It contacts no
// node yet. The caller must close the Dealer.
//
// Open reads the key's passphrase from the file that $CUSTODY_PASSPHRASE_FILE names, or else asks on the terminal.
// The error matches [keyfile.ErrPassphrase] if the passphrase is wrong, and [keyfile.ErrNoTerminal] if there is
// nobody to ask.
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

// NewDealer is like [Open], for a program that has its own [Config] or has decrypted the key itself. It replaces
// [Config.Login]. It fails if the key belongs to no party.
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
	if err != nil {
		return nil, err
	}
	return dealerOf(c, author, key.ReferenceSecret), nil
}

func dealerOf(c *Client, author *Author, referenceSecret []byte) *Dealer {
	c.dealer = &Author{config: author.config, respells: true}
	return &Dealer{c, c.dealer, referenceSecret}
}

// NaturalDiamond returns the goods to pass to [Author.Register] for one polished natural diamond of unknown origin.
// Set their Acquisition, without which Register refuses them. Change the fields that differ, and add a Description.
//
// The weight is a decimal number such as "1.01". The stock number is stored only as its [StockReference].
// The ledger refuses a second live item under the same stock number with [ledger.ReferenceTaken].
// NaturalDiamond fails if the weight is invalid, the stock number is empty, or the key file has no reference
// secret.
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
		Reference: reference[:],
		Material:  custodyv1.Material_MATERIAL_DIAMOND,
		Nature:    custodyv1.Nature_NATURE_NATURAL,
		Form:      custodyv1.Form_FORM_SINGLE,
		Stage:     custodyv1.Stage_STAGE_POLISHED,
		Mass:      &custodyv1.Mass{Micrograms: micrograms, Basis: custodyv1.MassBasis_MASS_BASIS_STATED},
		Origin:    []*custodyv1.OriginComponent{{Micrograms: micrograms, Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN}},
	}, nil
}

// ErrNotFinal is the error of [Dealer.Record] for an event that is recorded, but did not become final in time. Send
// the same event again to get its proof.
var ErrNotFinal = errors.New("recorded, but not final yet; send the same event again to get its proof")

// Record sends one signed event, waits until it is final, and returns the verified proof. The error is
// [ErrNotFinal] if the event is recorded but not yet final when ctx ends or [Config.Patience] has passed. Other
// errors are as for [Client.AppendFinal]. It is always safe to call Record again with the same signed event.
func (d *Dealer) Record(ctx context.Context, event ledger.SignedEvent, openings ...ledger.Opening) (*Proof, error) {
	return d.RecordDespite(ctx, nil, event, openings...)
}

// RecordDespite is like [Dealer.Record], but sends the event although its goods have stops with these codes. The
// code of an import rule is its id, such as "us-1ct". Use it after a person has agreed, for example to return recalled
// goods to their supplier.
func (d *Dealer) RecordDespite(ctx context.Context, stops []summary.Code, event ledger.SignedEvent, openings ...ledger.Opening) (*Proof, error) {
	_, proof, err := d.appendFinal(ctx, Write{Event: event, Openings: openings, Despite: stops})
	if err == nil && proof == nil {
		err = ErrNotFinal
	}
	return proof, err
}
