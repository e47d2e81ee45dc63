package shop

import (
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
)

// draftForms answer what an association has signed and posted.
var draftForms = []*form{
	{Name: "countersign", Title: "Sign what an association asks", Button: site.LookAgain,
		run: countersign, Fields: []site.Field{site.DraftID}},
	{Name: "close-draft", Title: "Decline or withdraw", Button: site.LookAgain, run: closeDraft, Fields: []site.Field{site.DraftID}},
}

// draftInterval is the least time between two requests of a shop's page for its drafts.
const draftInterval = 3 * time.Second

// shopDrafts are the drafts that wait for a shop's signature. They are read beside the sync, which they must not delay.
type shopDrafts struct {
	mu      sync.Mutex
	reading bool // guarded by mu, as are the fields below
	readAt  time.Time
	toSign  []*outbox.PostedDraft
}

func (s *server) refreshDrafts() {
	d := &s.drafts
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.reading || time.Since(d.readAt) < draftInterval {
		return
	}
	d.reading = true
	s.Running.Go(func() {
		drafts, _, err := s.Shop.Drafts.DraftInbox(s.Ctx)
		d.mu.Lock()
		defer d.mu.Unlock()
		d.reading = false
		d.readAt = time.Now()
		if err == nil { // else the last ones stay
			d.toSign = slices.DeleteFunc(drafts, func(d *outbox.PostedDraft) bool { return d.State != outbox.DraftToSign })
		}
	})
}

func (d *shopDrafts) waiting() []*outbox.PostedDraft {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.toSign
}

func (d *shopDrafts) remove(id ledger.EventID) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.toSign = slices.DeleteFunc(slices.Clone(d.toSign), func(d *outbox.PostedDraft) bool { return d.ID == id })
}

func (d *shopDrafts) topics() map[string]site.Topic {
	topics := map[string]site.Topic{}
	for _, draft := range d.waiting() {
		topics[draft.ID.String()] = site.Topic{Waits: true, Came: site.DraftArrival(draft)}
	}
	return topics
}

func countersign(t *task) error { return t.answeredDraft(t.Countersign(nil)) }

func closeDraft(t *task) error { return t.answeredDraft(t.CloseDraft(nil)) }

// answeredDraft takes the form's draft off the first page, unless the answer failed.
func (t *task) answeredDraft(err error) error {
	if err == nil {
		t.server.drafts.remove(site.Parsed(t, "draft", ledger.ParseEventID))
	}
	return err
}
