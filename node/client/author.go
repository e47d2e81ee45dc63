package client

import (
	"errors"
	"fmt"
	"io"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/vocabulary/spelling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// AuthorConfig configures an [Author]. Every field except NotAfter and Check is required.
type AuthorConfig struct {
	Ledger ledger.LedgerID
	Party  ledger.PartyID
	Key    sign.PrivateKey
	Now    func() time.Time
	Random io.Reader // a cryptographic source outside tests
	// NotAfter is for how long after its signing an event can still be recorded. Zero means
	// [ledger.NotAfterDefault], and the limit is [ledger.NotAfterMax].
	NotAfter time.Duration
	// Check, if set, sees each event before the event is signed, and prevents the signature by returning an error.
	Check func(*custodyv1.Event) error
}

// Author builds the events of one party, and signs them with one of the party's keys. Its methods send nothing:
// pass the event to [Client.Append] or [Dealer.Record]. An Author does not know the ledger's state, so a node may
// still refuse the event. It is safe for concurrent use if Now, Random and Check are.
//
// Each call makes a new event with a new id, even from the same arguments. To retry a write, send the same signed
// event again instead of building another.
//
// An event that changes an item takes a [ledger.ItemRef], which names the item and its last event; see [RefOf]. You
// can sign several events on one item before sending any: set Prev to the id of the event that you signed last.
//
// Parameters named private take values from [Author.Private], such as a price.
type Author struct {
	config   AuthorConfig
	group    *Group
	respells bool // it belongs to a Dealer
}

// NewAuthor returns an Author. It fails if the key, the clock or the source of randomness is missing, or if
// NotAfter is out of range.
func NewAuthor(config AuthorConfig) (*Author, error) {
	if config.NotAfter == 0 {
		config.NotAfter = ledger.NotAfterDefault
	}
	switch {
	case config.Key.IsZero():
		return nil, errors.New("an author needs a signing key")
	case config.Now == nil || config.Random == nil:
		return nil, errors.New("an author needs a clock and a source of randomness")
	case config.NotAfter < time.Millisecond || config.NotAfter > ledger.NotAfterMax:
		return nil, fmt.Errorf("an event may wait to be recorded for at most %v, got %v", ledger.NotAfterMax, config.NotAfter)
	}
	return &Author{config: config}, nil
}

// Party returns the party for which the author signs.
func (a *Author) Party() ledger.PartyID { return a.config.Party }

// Key returns the public half of the author's signing key.
func (a *Author) Key() sign.PublicKey { return a.config.Key.Public() }

// In returns a copy of the author whose events belong to a group. Each event takes the group's next position, and
// building more events than the group has positions fails. All events of a group must be by the same party, or the
// node refuses the group.
func (a *Author) In(group *Group) *Author {
	return &Author{config: a.config, group: group, respells: a.respells}
}

// Private prepares a value that must stay off the ledger, such as a price. It returns an opening, which is the
// value with a random salt. If you pass the opening to a method that builds an event, the event gets only a salted
// hash.
//
// Store the opening, because it is the only way to prove the value later. Pass it to [Client.Append] as well only
// if the nodes are to store the value.
func (a *Author) Private(field custodyv1.PrivateField, value string) (ledger.Opening, error) {
	return NewOpening(a.config.Random, field, value)
}

// NewOpening is like [Author.Private], for a caller that has no Author.
func NewOpening(random io.Reader, field custodyv1.PrivateField, value string) (ledger.Opening, error) {
	opening := ledger.Opening{Field: field, Value: value}
	if _, err := io.ReadFull(random, opening.Salt[:]); err != nil {
		return ledger.Opening{}, fmt.Errorf("draw a salt: %w", err)
	}
	return opening, nil
}

// RegisteredItem returns the id of the item that a registration creates.
func RegisteredItem(registration ledger.SignedEvent) ledger.ItemID {
	return ledger.NewItemID(registration.ID(), 0)
}

// Register signs an event that puts new goods on the ledger, held and owned by the author's party. [RegisteredItem]
// returns the new item's id.
//
// A plain stone needs Material, Form, Nature, Stage, Mass with Micrograms and Basis, Acquisition, and an Origin
// that sums to its mass; [Dealer.NaturalDiamond] fills in all but the Acquisition. If some are missing, the error is a
// [*Refused] that names them all.
func (a *Author) Register(goods *custodyv1.ItemRegister, private ...ledger.Opening) (ledger.SignedEvent, error) {
	if err := checkComplete(goods); err != nil {
		return ledger.SignedEvent{}, err
	}
	return a.sign(&custodyv1.Event{Body: &custodyv1.Event_ItemRegister{ItemRegister: goods}}, private)
}

// Void signs an event that cancels the party's own registration of an item. The ledger refuses it once the item has
// been offered to anybody.
func (a *Author) Void(item ledger.ItemRef, reason custodyv1.VoidReason) (ledger.SignedEvent, error) {
	body := &custodyv1.ItemVoid{Item: itemRef(item), Reason: reason}
	return a.sign(&custodyv1.Event{Body: &custodyv1.Event_ItemVoid{ItemVoid: body}}, nil)
}

// OfferTerms says to whom an item is offered, and on what terms. To, Mode and ExpiresAt are required. [Sale]
// returns the terms of a plain sale.
type OfferTerms struct {
	// To is the party that may accept the offer.
	To ledger.PartyID
	// Mode is the kind of transfer, such as a sale, a memo or a return.
	Mode custodyv1.Mode
	// ExpiresAt is when the offer lapses, at most 366 days ahead.
	ExpiresAt time.Time
	// GoodsLeft says that the goods have already been shipped. Such an offer does not lapse.
	GoodsLeft bool
	// Until is when the goods are due back. A memo, service or loan needs it, and an offer to a carrier may have
	// it. It must not be before ExpiresAt.
	Until time.Time
	// Part is the portion of a lot that is offered, or nil for the whole item.
	Part *custodyv1.Portion
	// Agent is a broker, who gets neither custody nor title, or zero for none.
	Agent ledger.PartyID
	// MayMemoOn lets the receiver of a memo give the goods on memo to a third party.
	MayMemoOn bool
}

// Offer signs the sender's half of a transfer. Custody and title stay as they are until the receiver records an
// [Author.Accept]. The returned event's id is also the id of the offer.
func (a *Author) Offer(item ledger.ItemRef, terms OfferTerms, private ...ledger.Opening) (ledger.SignedEvent, error) {
	body := &custodyv1.Offer{
		Item:        itemRef(item),
		To:          terms.To[:],
		Mode:        terms.Mode,
		ExpiresAtMs: milliseconds(terms.ExpiresAt),
		GoodsLeft:   terms.GoodsLeft,
		UntilMs:     milliseconds(terms.Until),
		Part:        terms.Part,
		MayMemoOn:   terms.MayMemoOn,
	}
	if terms.Agent != (ledger.PartyID{}) {
		body.Agent = terms.Agent[:]
	}
	return a.sign(&custodyv1.Event{Body: &custodyv1.Event_Offer{Offer: body}}, private)
}

// Accept signs the receiver's half of a transfer, for an offer of a whole item. Once it is recorded, custody, title
// or both pass to the author's party, as the offer's mode says.
//
// The parameter offer is the id of the offer's event, and from is the party that made the offer. Both are in the
// OpenOffers of the item's view. If the offer has a Part, use [Author.AcceptPart].
func (a *Author) Accept(item ledger.ItemRef, offer ledger.EventID, from ledger.PartyID, private ...ledger.Opening) (ledger.SignedEvent, error) {
	return a.AcceptPart(item, offer, from, nil, private...)
}

// AcceptPart is like [Author.Accept], for a receiver that gets less than the whole item. The parameter received
// says how much arrived.
//
// If a part was offered, received is that part or less, and becomes a new item of the receiver. If the whole item
// was offered, received is less than the whole, and the missing rest becomes a new item of the sender. In both
// cases, [OutputRef] with position 0 names the new item.
func (a *Author) AcceptPart(item ledger.ItemRef, offer ledger.EventID, from ledger.PartyID, received *custodyv1.Portion, private ...ledger.Opening) (ledger.SignedEvent, error) {
	body := &custodyv1.Accept{Item: itemRef(item), Offer: offer[:], From: from[:], Received: received}
	return a.sign(&custodyv1.Event{Body: &custodyv1.Event_Accept{Accept: body}}, private)
}

// Decline signs an event that turns down an offer to the author's party. If the goods had been shipped, the offer
// stays open until its sender withdraws it.
func (a *Author) Decline(item ledger.ItemRef, offer ledger.EventID, reason custodyv1.DeclineReason) (ledger.SignedEvent, error) {
	body := &custodyv1.Decline{Item: itemRef(item), Offer: offer[:], Reason: reason}
	return a.sign(&custodyv1.Event{Body: &custodyv1.Event_Decline{Decline: body}}, nil)
}

// Withdraw signs an event that takes back the party's own open offer. If the goods had been shipped, the event also
// states that they are back.
func (a *Author) Withdraw(item ledger.ItemRef, offer ledger.EventID) (ledger.SignedEvent, error) {
	body := &custodyv1.Withdraw{Item: itemRef(item), Offer: offer[:]}
	return a.sign(&custodyv1.Event{Body: &custodyv1.Event_Withdraw{Withdraw: body}}, nil)
}

// Release signs an event that sells or hands goods to somebody who is not on the ledger. The country is where the
// goods go, as an ISO 3166-1 alpha-2 code. Unless the reason is OUTSIDE_REASON_CONSUMER, private must have the
// receiver's name as PRIVATE_FIELD_COUNTERPARTY.
func (a *Author) Release(item ledger.ItemRef, reason custodyv1.OutsideReason, country string, private ...ledger.Opening) (ledger.SignedEvent, error) {
	body := &custodyv1.Release{Item: itemRef(item), Reason: reason, Country: country}
	return a.sign(&custodyv1.Event{Body: &custodyv1.Event_Release{Release: body}}, private)
}

// Reenter signs an event that says that goods which the party released are back. The identity says how the party
// recognized the goods. The mass and count are those found now; nil and 0 mean unchanged.
func (a *Author) Reenter(item ledger.ItemRef, identity custodyv1.Identity, mass *custodyv1.Mass, count uint32) (ledger.SignedEvent, error) {
	body := &custodyv1.Reenter{Item: itemRef(item), Identity: identity, Mass: mass, Count: count}
	return a.sign(&custodyv1.Event{Body: &custodyv1.Event_Reenter{Reenter: body}}, nil)
}

// Transform signs an event that cuts, splits, merges, melts, refines, treats, assembles, takes apart or reworks
// goods. The event's inputs are those in change, followed by inputs; change itself is not modified. Outputs and
// losses must add up to the inputs. [OutputRef] names the items that the event makes.
func (a *Author) Transform(inputs []ledger.ItemRef, change *custodyv1.Transform, private ...ledger.Opening) (ledger.SignedEvent, error) {
	body := &custodyv1.Transform{}
	proto.Merge(body, change)
	for _, input := range inputs {
		body.Inputs = append(body.Inputs, itemRef(input))
	}
	return a.sign(ledger.EventOf(body), private)
}

// Attest signs an event that files a document about an item, such as a grading report. The ledger gets the file's
// hash, and never the file. Filing does not change the item's [ledger.ItemRef], and document is not modified.
//
// Every later owner can read Issuer and Number. To hide a supplier, leave them out, and pass them as private values
// of the fields PRIVATE_FIELD_DOCUMENT_ISSUER and PRIVATE_FIELD_DOCUMENT_NUMBER.
func (a *Author) Attest(item ledger.ItemID, document *custodyv1.Attest, private ...ledger.Opening) (ledger.SignedEvent, error) {
	body := &custodyv1.Attest{}
	proto.Merge(body, document)
	body.Item = item[:]
	return a.sign(ledger.EventOf(body), private)
}

// AttestWithdraw signs an event that takes back a document which the party filed on an item. The parameter filing
// is the id of the event from [Author.Attest].
func (a *Author) AttestWithdraw(item ledger.ItemID, filing ledger.EventID, reason custodyv1.AttestWithdrawReason) (ledger.SignedEvent, error) {
	return a.sign(ledger.EventOf(&custodyv1.AttestWithdraw{Item: item[:], Attestation: filing[:], Reason: reason}), nil)
}

// KeyAdd returns a draft that adds a key to the author's party. The author's key needs [ledger.ScopeAdminister],
// and has signed the draft. Add the new key's signature with [ledger.Draft.Sign], and get the event from
// [ledger.Draft.Signed].
func (a *Author) KeyAdd(key sign.PublicKey, scopes ledger.Scopes) (*ledger.Draft, error) {
	body := &custodyv1.KeyAdd{Key: key.Bytes(), Scopes: uint32(scopes)}
	return a.Draft(&custodyv1.Event{Body: &custodyv1.Event_KeyAdd{KeyAdd: body}}, nil, key)
}

// KeyRevoke signs an event that revokes one of the party's keys. Entries that the key signed earlier stay valid.
// The author's key needs [ledger.ScopeAdminister].
func (a *Author) KeyRevoke(key sign.KeyID, reason custodyv1.RevokeReason) (ledger.SignedEvent, error) {
	body := &custodyv1.KeyRevoke{KeyId: key[:], Reason: reason}
	return a.sign(&custodyv1.Event{Body: &custodyv1.Event_KeyRevoke{KeyRevoke: body}}, nil)
}

// PartyAdmit returns a draft by which the author, an association, admits a new party. The author has signed the
// draft. The applicant's first key and its recovery key must still sign.
func (a *Author) PartyAdmit(applicant Applicant) (*ledger.Draft, error) {
	event, err := applicant.event()
	if err != nil {
		return nil, err
	}
	return a.Draft(event, []ledger.Opening{applicant.LegalName}, applicant.Key, applicant.RecoveryKey)
}

// PartySponsor signs an event by which the author, an association, becomes a sponsor of an existing party, or lifts
// its own suspension of that party.
func (a *Author) PartySponsor(party ledger.PartyID) (ledger.SignedEvent, error) {
	body := &custodyv1.PartySponsor{Party: party[:]}
	return a.sign(&custodyv1.Event{Body: &custodyv1.Event_PartySponsor{PartySponsor: body}}, nil)
}

// PartySuspend signs an event by which the author, an association, suspends a party's membership in that
// association.
func (a *Author) PartySuspend(party ledger.PartyID, reason custodyv1.SuspendReason) (ledger.SignedEvent, error) {
	body := &custodyv1.PartySuspend{Party: party[:], Reason: reason}
	return a.sign(&custodyv1.Event{Body: &custodyv1.Event_PartySuspend{PartySuspend: body}}, nil)
}

func (a *Author) sign(event *custodyv1.Event, private []ledger.Opening) (ledger.SignedEvent, error) {
	draft, err := a.Draft(event, private)
	if err != nil {
		return ledger.SignedEvent{}, err
	}
	return draft.Signed()
}

// Draft builds an event of any kind, including kinds that have no method here, and signs it with the author's key.
// Set only the Body of event; Draft fills in the other fields in place. The parameter others lists any further keys
// that must sign, which they do with [ledger.Draft.Sign]. [ledger.Draft.Signed] then returns the event to send.
func (a *Author) Draft(event *custodyv1.Event, private []ledger.Opening, others ...sign.PublicKey) (*ledger.Draft, error) {
	if a.respells {
		event.Body = proto.CloneOf(event).Body // the caller's goods stay as they are
		spelling.Event(event)
	}
	if a.config.Check != nil {
		if err := a.config.Check(event); err != nil {
			return nil, err
		}
	}
	frame := frame{Ledger: a.config.Ledger, Party: a.config.Party, Now: a.config.Now(), NotAfter: a.config.NotAfter, Random: a.config.Random, Group: a.group}
	if err := frame.fill(event, private); err != nil {
		return nil, err
	}
	draft, err := ledger.NewDraft(event, append(others, a.config.Key.Public())...)
	if err != nil {
		return nil, err
	}
	return draft, draft.Sign(a.config.Key)
}

func itemRef(ref ledger.ItemRef) *custodyv1.ItemRef {
	return &custodyv1.ItemRef{Item: ref.Item[:], Prev: ref.Prev[:]}
}

// milliseconds gives unix milliseconds, 0 for the zero time and all before 1970.
func milliseconds(t time.Time) uint64 {
	if t.IsZero() {
		return 0
	}
	return uint64(max(t.UnixMilli(), 0))
}

// Amend signs an event that replaces the description of goods which the party registered. The earlier description
// stays on record. It needs rules version 4, and is allowed only while the item's view is Amendable; otherwise use
// [Author.Restate].
//
// Describe the goods in full. Their Acquisition, Reference and EarlierItem are ignored, so you can pass an edited
// copy of the registration.
func (a *Author) Amend(item ledger.ItemRef, goods *custodyv1.ItemRegister, private ...ledger.Opening) (ledger.SignedEvent, error) {
	return a.sign(ledger.EventOf(&custodyv1.Amend{Item: itemRef(item), Goods: amendedGoods(goods)}), private)
}

// amendedGoods returns a copy of goods without the fields that only a registration has.
func amendedGoods(goods *custodyv1.ItemRegister) *custodyv1.ItemRegister {
	stated := &custodyv1.ItemRegister{}
	proto.Merge(stated, goods)
	stated.Acquisition = 0
	stated.Reference = nil
	stated.EarlierItem = nil
	return stated
}

// VoidRelease signs an event that says that an [Author.Release] was a mistake, and that the goods never left. It
// needs rules version 4, and must be recorded by the NeverLeftUntilMs of the item's view.
func (a *Author) VoidRelease(item ledger.ItemRef, private ...ledger.Opening) (ledger.SignedEvent, error) {
	body := &custodyv1.Reenter{Item: itemRef(item), Identity: custodyv1.Identity_IDENTITY_STATED, NeverLeft: true}
	return a.sign(ledger.EventOf(body), private)
}
