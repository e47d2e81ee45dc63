package outbox

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Drafts handles the events that several parties must sign. Outbox.Execute creates their drafts.
type Drafts struct {
	core *Outbox
}

const (
	// PostedDraftLifetime is how long the other signers have to answer.
	PostedDraftLifetime = 30 * 24 * time.Hour
	// outcomeShown is how long an ended draft stays in the inbox.
	outcomeShown = 7 * 24 * time.Hour
)

// Codes of errors and warnings about posted drafts.
const (
	UnknownDraft    fault.Code = "unknown-draft"
	DraftEnded      fault.Code = "draft-ended"
	DraftRefused    fault.Code = "draft-refused"     // the ledger would refuse its event
	DraftNotPosted  fault.Code = "draft-not-posted"  // no node took it
	DraftNodeMissed fault.Code = "draft-node-missed" // a warning: one node did not take it, or did not answer
	DraftOtherKey   fault.Code = "draft-other-key"
)

// DraftState says where a posted draft stands for the party.
type DraftState string

// The states of a posted draft.
const (
	DraftToSign    DraftState = "to-sign"
	DraftWaiting   DraftState = "waiting" // for others
	DraftStale     DraftState = "stale"   // the ledger would refuse it now
	DraftRecorded  DraftState = "recorded"
	DraftDeclined  DraftState = "declined"
	DraftWithdrawn DraftState = "withdrawn"
	DraftExpired   DraftState = "expired"
)

// PostedDraft is an association's event that was posted to the nodes for its other signers. It may have ended since.
type PostedDraft struct {
	ID      ledger.EventID `json:"event"`
	From    string         `json:"from"` // the association's name
	What    string         `json:"what"`
	State   DraftState     `json:"state"`
	Status  string         `json:"status"` // State in words
	Signers []DraftSigner  `json:"signers"`
	Made    time.Time      `json:"made"`
	Expires time.Time      `json:"expires"`
	Ended   time.Time      `json:"ended,omitzero"`
	Own     bool           `json:"own"`             // the party made it
	Number  int            `json:"number,omitzero"` // its position in the inbox, once the inbox is numbered
	// Fields has everything that the event says, one field to a line. Show it before signing.
	Fields string `json:"fields"`

	Received *planning.ReceivedDraft `json:"-"`
	posted   *custodyv1.PostedDraft
	closedBy ledger.PartyID
}

// DraftSigner is a party that has to sign.
type DraftSigner struct {
	Party  string `json:"party"`
	Name   string `json:"name"`
	Signed bool   `json:"signed"`
}

// MarshalJSON writes the id as text.
func (d *PostedDraft) MarshalJSON() ([]byte, error) {
	type fields PostedDraft
	return json.Marshal(struct {
		ID string `json:"event"`
		*fields
	}{d.ID.String(), (*fields)(d)})
}

// Open reports whether the draft can still be signed.
func (d *PostedDraft) Open() bool { return d.State == DraftToSign || d.State == DraftWaiting }

// Posting is a draft as the nodes have it after a change. Warnings name the nodes that missed the change.
type Posting struct {
	Draft    *PostedDraft
	Warnings []business.Warning
}

// postPlan signs a plan that needs a draft, and posts it for the other signers. It records nothing.
// If the same request is waiting already, it posts that again instead.
func (s *Drafts) postPlan(
	ctx context.Context, signer business.Signer, p *planning.Plan, keyIDs []string,
) (_ *Posting, err error) {
	signer.Author, err = client.NewAuthor(client.AuthorConfig{
		Ledger: s.core.Client.LedgerID(), Party: s.core.Book.Party, Key: signer.Key,
		Now: s.core.Now, Random: rand.Reader, NotAfter: PostedDraftLifetime, Check: s.core.Guard(),
	})
	if err != nil {
		return nil, err
	}
	d, err := s.draftBy(ctx, signer, p, keyIDs)
	if err != nil {
		return nil, err
	}
	earlier, _, _ := s.PostedDrafts(ctx) // posting reports the same failures
	for _, e := range earlier {
		isWaiting := e.Own && e.Open()
		if isWaiting && p.HasBody(e.Received.Event.Body) && slices.Equal(e.Received.Draft.Signers, d.Signers) {
			return s.deliver(ctx, e.posted)
		}
	}
	return s.PostDraft(ctx, d)
}

// PostDraft posts a draft that an association has signed as its own.
func (s *Drafts) PostDraft(ctx context.Context, d *ledger.Draft) (*Posting, error) {
	return s.deliver(ctx, contract.PostedDraft(d))
}

// SignPosted adds the party's signature, unless the draft has ended meanwhile. If no signature is missing then, it
// returns the plan for Outbox.Execute. Otherwise it posts the signature.
func (s *Drafts) SignPosted(ctx context.Context, id ledger.EventID) (*planning.Plan, *Posting, error) {
	d, err := s.FindDraft(ctx, 0, id.String())
	if err != nil {
		return nil, nil, err
	}
	if err := d.Check(); err != nil {
		return nil, nil, err
	}
	if _, _, err := s.signerOf(d); err != nil && !s.core.DryRun {
		return nil, nil, err
	}
	if plan, err := s.Countersign(d.Received); plan != nil || err != nil {
		return plan, nil, err
	}
	posting, err := s.PostDraft(ctx, d.Received.Draft)
	return nil, posting, err
}

// Check returns an error that says why a draft cannot be signed, or nil.
func (d *PostedDraft) Check() error {
	if d.Open() {
		return nil
	}
	return fault.New(DraftEnded, "", "this draft cannot be signed: %s", d.Status)
}

// CloseDraft withdraws the party's own draft, or declines another's. It does not cancel a signature: a signer who
// kept a copy can still complete it until it expires.
func (s *Drafts) CloseDraft(ctx context.Context, id ledger.EventID) (*Posting, error) {
	d, err := s.FindDraft(ctx, 0, id.String())
	if err != nil {
		return nil, err
	}
	if d.State != DraftRecorded && d.closedBy == s.core.Book.Party {
		return s.deliver(ctx, d.posted)
	}
	if !d.Ended.IsZero() {
		return nil, fault.New(DraftEnded, "", "this draft needs no answer any more: %s", d.Status)
	}
	signer, at, err := s.signerOf(d)
	if err != nil {
		return nil, err
	}
	now := uint64(s.core.Now().UnixMilli())
	signature := signer.Key.Sign(contract.DraftClosingBytes(id, now))
	if signature == nil {
		return nil, account.ErrNotSigned
	}
	d.posted.Closing = &custodyv1.DraftClosing{Signer: uint32(at), ClosedMs: now, Signature: signature}
	return s.deliver(ctx, d.posted)
}

// signerOf opens the key and returns its position among a draft's signers.
func (s *Drafts) signerOf(d *PostedDraft) (business.Signer, int, error) {
	signer, err := s.core.Signer()
	if err != nil {
		return signer, 0, err
	}
	at := slices.Index(d.Received.Draft.Signers, signer.Key.Public())
	if at < 0 {
		return signer, 0, fault.New(DraftOtherKey, "", "this draft names another of your keys: "+
			"answer it where that key is, or ask %s for a new draft that names key %s",
			d.From, ledger.KeyIDText(signer.Key.Public().ID()))
	}
	return signer, at, nil
}

// DraftInbox returns the drafts for the inbox: those to sign first, then those that wait or ended in the last days.
// Only an association is warned of a node that does not keep drafts.
func (s *Drafts) DraftInbox(ctx context.Context) ([]*PostedDraft, []business.Warning, error) {
	drafts, warnings, err := s.PostedDrafts(ctx)
	if !s.core.MayPost() {
		warnings = slices.DeleteFunc(warnings, func(w business.Warning) bool { return w.Routine })
	}
	return slices.DeleteFunc(drafts, func(d *PostedDraft) bool {
		isOld := !d.Ended.IsZero() && s.core.Now().Sub(d.Ended) > outcomeShown
		isAnswered := !d.Own && (d.State == DraftRecorded || d.closedBy == s.core.Book.Party)
		return isOld || isAnswered
	}), warnings, err
}

// FindDraft returns a posted draft by its number in the inbox that a terminal window showed, or by the start of its id.
func (s *Drafts) FindDraft(ctx context.Context, terminal int, text string) (*PostedDraft, error) {
	prefix := strings.ToLower(text)
	if len(text) < business.ShortDigits {
		number, _ := strconv.Atoi(text) // other text gives 0, which is refused below
		shown, err := s.core.Book.ShownInbox(terminal)
		if err != nil {
			return nil, err
		}
		if number < 1 || number > len(shown) || shown[number-1].Draft == (ledger.EventID{}) {
			return nil, fault.New(UnknownDraft, "", "%q is not the number of a draft in the inbox as you last saw it", text)
		}
		prefix = shown[number-1].Draft.String()
	}
	drafts, warnings, err := s.PostedDrafts(ctx)
	if err != nil {
		return nil, err
	}
	drafts = slices.DeleteFunc(drafts, func(d *PostedDraft) bool { return !strings.HasPrefix(d.ID.String(), prefix) })
	switch {
	case len(drafts) > 1:
		return nil, fault.New(UnknownDraft, "", "%d drafts begin with %s; give more of the id", len(drafts), text)
	case len(drafts) == 0:
		return nil, fault.New(UnknownDraft, "", "%s",
			words.Join(". ", "no node has a draft "+prefix+" for you", messagesOf(warnings)))
	}
	s.nameDismissed(ctx, drafts[0])
	return drafts[0], nil
}

func messagesOf(warnings []business.Warning) (text string) {
	for _, w := range warnings {
		text = words.Join(" ", text, w.Message)
	}
	return text
}

// describeDraft verifies a draft, and describes the status that a node reports for it.
func (s *Drafts) describeDraft(n business.Namer, status *custodyv1.DraftStatus) (*PostedDraft, error) {
	draft, event, err := contract.OpenDraft(status.GetDraft())
	if err != nil {
		return nil, err
	}
	if len(status.Parties) != len(draft.Signers) {
		return nil, errors.New("it has not one party for each signer")
	}
	received, err := s.received(draft, event)
	if err != nil {
		return nil, err
	}
	var fields strings.Builder
	format.EventFields(&fields, received.Message)
	d := &PostedDraft{
		ID: event.ID, From: n.PartyName(event.Party),
		What: telling.Capital(n.Named(format.EventText(event.Body))), Fields: fields.String(),
		Made: time.UnixMilli(int64(event.OccurredAt)), Expires: time.UnixMilli(int64(event.NotAfter)),
		Own: event.Party == n.Book.Party, Received: received, posted: status.Draft,
	}
	if items := event.Names(); len(items) > 0 && !strings.Contains(format.EventText(event.Body), items[0].String()) {
		d.What = "Item " + n.ItemName(items[0]) + ": " + n.Named(format.EventText(event.Body))
	}
	for i, party := range status.Parties {
		if id := wire.PartyID(party); id != (ledger.PartyID{}) {
			d.Signers = append(d.Signers, DraftSigner{id.String(), n.PartyName(id), draft.Signatures[i] != nil})
		}
	}
	setDraftState(n, d, status)
	return d, nil
}

// setDraftState sets the State and Status of a draft and, if the draft has ended, the time of its end.
func setDraftState(n business.Namer, d *PostedDraft, status *custodyv1.DraftStatus) {
	var missing []string
	toSign := false
	for _, signer := range d.Signers {
		if !signer.Signed {
			missing = append(missing, signer.Name)
			toSign = toSign || signer.Party == n.Book.Party.String()
		}
	}
	end := func(state DraftState, ms uint64, how string) {
		d.State = state
		d.Ended = time.UnixMilli(int64(ms))
		d.Status = how + " on " + format.ISODay(d.Ended.In(n.At.Location()))
	}
	switch closing := d.posted.Closing; {
	case status.Receipt != nil:
		end(DraftRecorded, status.Receipt.RecordedAtMs, "signed by all and recorded")
		for i := range d.Signers {
			d.Signers[i].Signed = true
		}
	case closing != nil:
		d.closedBy = wire.PartyID(status.Parties[closing.Signer])
		state := DraftDeclined
		if d.closedBy == d.Received.Event.Party {
			state = DraftWithdrawn
		}
		end(state, closing.ClosedMs, string(state)+" by "+n.PartyName(d.closedBy))
	case n.At.After(d.Expires):
		end(DraftExpired, d.Received.Event.NotAfter, "not signed by all, and expired")
	case status.Obstacle != "":
		d.State = DraftStale
		d.Status = "the ledger would refuse it now (" + n.Named(words.OneLine(status.Obstacle)) + ")"
	case toSign || len(missing) == 0: // if the last two signers signed at the same time, either may record the draft
		d.State = DraftToSign
		d.Status = "from " + d.From + "; answer by " + n.Deadline(d.Expires)
	default:
		d.State = DraftWaiting
		d.Status = "waiting for " + telling.List(missing, "and") + " until " + n.Deadline(d.Expires)
	}
}

// compareDrafts orders drafts by state (to sign, waiting, stale, ended), and then by age.
func compareDrafts(a, b *PostedDraft) int {
	rank := func(d *PostedDraft) int {
		return -slices.Index([]DraftState{DraftStale, DraftWaiting, DraftToSign}, d.State)
	}
	return cmp.Or(rank(a)-rank(b), a.Made.Compare(b.Made), slices.Compare(a.ID[:], b.ID[:]))
}

// nameDismissed rewrites d.What of a dismissal to name the dismissed statement, if the node shows the statement.
func (s *Drafts) nameDismissed(ctx context.Context, d *PostedDraft) {
	if text := s.Dismisses(ctx, d.Received); text != "" {
		d.What = "Lifted " + text
	}
}

// Dismisses describes the statement that a draft dismisses. It returns "" if the draft is not a dismissal, or if the
// node does not show the statement.
func (s *Drafts) Dismisses(ctx context.Context, d *planning.ReceivedDraft) string {
	body, ok := d.Event.Body.(*custodyv1.Dismiss)
	if !ok {
		return ""
	}
	var id ledger.EventID
	copy(id[:], body.Event)
	if late := s.core.records.LateStatementText(ctx, id, wire.ItemID(body.Item)); late != "" {
		return late
	}
	if event, err := s.core.records.RecordedEvent(ctx, id); err == nil && event != nil {
		return s.core.Named(records.DismissedText(id, event))
	}
	return ""
}
