package enroll

import (
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// passedAroundFor is how long an event may go from hand to hand before it is recorded.
const passedAroundFor = 60 * 24 * time.Hour

// Compose drafts a party's event and signs it with the keys at hand, of which there is at least one. Awaited keys sign
// later. It asks no node.
func Compose(
	a *account.Account, genesis []byte, party ledger.PartyID, body proto.Message, keys []sign.PrivateKey, awaited ...sign.PublicKey,
) (*ledger.Draft, error) {
	author, err := client.NewAuthor(client.AuthorConfig{
		Ledger: ledger.GenesisID(genesis), Party: party, Key: keys[0], Now: a.Now, Random: a.Random, NotAfter: passedAroundFor,
	})
	if err != nil {
		return nil, err
	}
	return account.Draft(author, body, keys[1:], awaited...)
}

// KeyRequest asks an association to replace all keys of a business.
type KeyRequest struct {
	Genesis     []byte
	Party       ledger.PartyID
	Business    string // may be empty
	Association client.Association
	Key         KeyOptions
	Awaited     []sign.PublicKey // sign later; one is the association's

	// A successor sets these.
	Succession *custodyv1.Succession
	AtHand     []sign.PrivateKey
}

// FindKeyRequest returns a request from those lines of a lost sheet that the association can tell: all but the key.
func FindKeyRequest(ctx context.Context, a *account.Account, lines RecoverySheet) (r KeyRequest, err error) {
	r.Business = lines.Business
	if r.Party, err = ledger.ParsePartyID(words.Unspaced(lines.Party)); err != nil {
		return r, fault.At(FieldParty, err)
	}
	fingerprint, err := parseFingerprint(lines.Fingerprint)
	if err != nil {
		return r, fault.At(FieldFingerprint, err)
	}
	if len(lines.Nodes) == 0 {
		return r, fault.New(fault.Missing, FieldNode, "type the address of your association's node")
	}
	if r.Genesis, err = client.FetchGenesis(ctx, fingerprint, lines.Nodes); err != nil {
		return r, fault.New(fault.Invalid, FieldNode, "%v; check the address and the fingerprint with your association", err)
	}
	members, err := a.FindMembers(ctx, r.Genesis, lines.Nodes)
	if err != nil {
		return r, err
	}
	if r.Association, err = account.AssociationAmong(members, lines.Association); err != nil {
		return r, fault.At("association", err)
	}
	r.Awaited = r.Association.Keys[:1]
	return r, nil
}

// AwaitedKey is the new key of a KeyRequest.
type AwaitedKey struct {
	KeyRequest
	KeyFile []byte
	Sheet   RecoverySheet
	// Files are for the association. The first gives notice, and the last completes the replacement.
	Files  [][]byte
	Notice ledger.EventID // the event of the first file
}

// RequestKey makes the key, the sheet and the files of a request. It saves nothing.
func RequestKey(a *account.Account, r KeyRequest) (*AwaitedKey, error) {
	genesis, err := ledger.DecodeGenesis(r.Genesis)
	if err != nil {
		return nil, err
	}
	recovery, err := sign.GenerateKey(a.Random)
	if err != nil {
		return nil, err
	}
	key, keyFile, err := newKey(a, r.Party, keyfile.ReferenceSecretOf(recovery), r.Key)
	if err != nil {
		return nil, err
	}
	whose := &Request{Party: r.Party, Ledger: ledger.GenesisID(r.Genesis), LegalName: ledger.Opening{Value: r.Business}}
	k := &AwaitedKey{KeyRequest: r, KeyFile: keyFile}
	k.Key = KeyOptions{} // the passphrase is not kept
	k.Sheet = NewRecoverySheet(whose, EncodePaperKey(recovery), genesis.Name, a.MembersOf(r.Genesis), r.Association.Name)

	completes := []bool{false, true}
	if r.Succession.GetAgreed() { // it needs no notice
		completes = completes[1:]
	}
	for i, isComplete := range completes {
		body := &custodyv1.PartyRecover{
			Party: r.Party[:], Key: key.Private.Public().Bytes(), RecoveryKey: recovery.Public().Bytes(),
			Succession: r.Succession, Complete: isComplete,
		}
		d, err := Compose(a, r.Genesis, r.Association.ID, body, append(slices.Clone(r.AtHand), key.Private, recovery), r.Awaited...)
		if err != nil {
			return nil, err
		}
		file, err := business.EncodeDraft(d)
		if err != nil {
			return nil, err
		}
		if k.Files = append(k.Files, file); i == 0 {
			k.Notice = ledger.SignedEvent{Event: d.Event}.ID()
		}
	}
	return k, nil
}

// AwaitKey sets the business up on this computer, so that it opens as usual once the key is in force. It returns nil
// and changes nothing if the computer has the business already, whose present key must work until then.
func AwaitKey(a *account.Account, k *AwaitedKey) (*account.Profile, error) {
	folder, err := a.Home()
	if err != nil {
		return nil, err
	}
	profiles, err := account.ListProfiles(folder)
	if err != nil || slices.ContainsFunc(profiles, func(p *account.Profile) bool { return p.Party == k.Party }) {
		return nil, err
	}
	if err := pinProfile(folder); err != nil {
		return nil, err
	}
	own, err := newProfile(folder, k.Business, account.Profile{Party: k.Party, Association: k.Association.Name}, k.Genesis)
	if err != nil {
		return nil, err
	}
	if err := account.SaveFile(own.KeyPath(), k.KeyFile); err != nil {
		return nil, err
	}
	shop := a.Fork(account.NoPrompt)
	defer shop.Close()
	shop.PartyText = ""
	shop.Use(own)
	b, err := shop.Book()
	if err != nil {
		return nil, err
	}
	defer b.Close()
	wait := book.Condition{Code: business.KeysAwaited, Detail: k.Association.Name, Event: k.Notice}
	if err := b.TrackCondition(wait, true, a.Now()); err != nil {
		return own, err
	}
	return own, b.SuggestBusiness(book.Business{Name: k.Business})
}
