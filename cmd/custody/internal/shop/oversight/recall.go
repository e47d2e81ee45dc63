package oversight

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Recall warns of everything that rests on an item, a document or a producer. Exactly one of them is set.
type Recall struct {
	Item           ledger.ItemID // may be used up
	DocumentSHA256 []byte
	FileName       string // of the document, if it is known; only the book keeps it
	Producer       string
	Ground         custodyv1.RecallGround
	Second         ledger.PartyID // the association that countersigns; zero if the ledger has no other
}

// PlanRecall plans a recall.
func (s *Service) PlanRecall(ctx context.Context, r Recall) (*planning.Plan, error) {
	body := &custodyv1.Recall{
		Item: optionalItem(r.Item), DocumentSha256: r.DocumentSHA256, Producer: words.OneLine(r.Producer), Ground: r.Ground,
	}
	switch {
	case min(len(body.Item), 1)+min(len(body.DocumentSha256), 1)+min(len(body.Producer), 1) != 1:
		return nil, fault.New(fault.Invalid, "", "a recall is of an item, a document or a producer; name exactly one")
	case r.Ground == 0:
		return nil, fault.New(fault.Missing, "ground", "say why the goods are recalled")
	}
	p, err := s.newJointPlan(ctx, "a recall", r.Second)
	if err != nil {
		return nil, err
	}
	if err := s.checkNotRecalled(ctx, body, ledger.EventID{}); err != nil {
		return nil, err
	}
	// The name is kept now, because the other association may be the one that records the recall.
	if r.FileName != "" && !s.core.DryRun {
		if err := book.RecalledFile.Set(s.book, hex.EncodeToString(r.DocumentSHA256), words.OneLine(r.FileName)); err != nil {
			return nil, err
		}
	}
	body.Second = p.CosignWith(r.Second)
	p.SetBody(body)
	p.Item = r.Item
	p.SayOf("Recall", "Recalled", format.Recalled(body)+" ("+vocabulary.Word(r.Ground)+")")
	s.noteReach(ctx, p, r)
	s.warnOfOpenDraft(ctx, p, body)
	p.Warn(planning.ForGood)
	return p, nil
}

// RecalledAlready is the code of the error for a recall that is in force with the same ground.
const RecalledAlready fault.Code = "recalled-already"

// findRecall returns the entry of a recall that is in force and fits, or nil.
func (s *Service) findRecall(ctx context.Context, fits func(ledger.EventID, *custodyv1.Recall) bool) (*client.Entry, error) {
	request := &custodyv1.ListCasesRequest{Kind: custodyv1.CaseKind_CASE_KIND_RECALL}
	for {
		cases, next, err := s.core.Client.ListCases(ctx, request)
		if err != nil {
			return nil, err
		}
		for _, c := range cases {
			if recall, ok := c.Entry.Event.Body.(*custodyv1.Recall); ok && fits(c.Entry.Event.ID, recall) {
				return &c.Entry, nil
			}
		}
		if request.PageToken = next; len(next) == 0 {
			return nil, nil
		}
	}
}

// checkNotRecalled returns an error if another event than self has recalled the same on the same ground, and was not lifted.
func (s *Service) checkNotRecalled(ctx context.Context, r *custodyv1.Recall, self ledger.EventID) error {
	earlier, err := s.findRecall(ctx, func(id ledger.EventID, other *custodyv1.Recall) bool { return id != self && isSameRecall(other, r) })
	if earlier == nil {
		return err
	}
	return fault.New(RecalledAlready, "", "the recall of %s (%s) is in force already, since %s; nothing more needs to be signed",
		format.Recalled(earlier.Event.Body.(*custodyv1.Recall)), vocabulary.Word(r.Ground), telling.Day(earlier.RecordedAt))
}

// RecallDrafted is the code of the warning or error that a draft of the same recall waits for a signature.
const RecallDrafted fault.Code = "recall-drafted"

// OpenRecallDrafts returns the association's drafts of recalls that can still be signed.
func (s *Service) OpenRecallDrafts(ctx context.Context) ([]*outbox.PostedDraft, error) {
	if !s.core.MayPost() {
		return nil, nil
	}
	drafts, _, err := s.core.Outbox.Drafts.PostedDrafts(ctx)
	return slices.DeleteFunc(drafts, func(d *outbox.PostedDraft) bool {
		_, isRecall := d.Received.Event.Body.(*custodyv1.Recall)
		return !isRecall || !d.Open()
	}), err
}

// draftsThatMayRecall is OpenRecallDrafts for a decision, which a silent node must not hold up.
func (s *Service) draftsThatMayRecall(ctx context.Context) []*outbox.PostedDraft {
	ctx, cancel := context.WithTimeout(ctx, records.NewsTimeout)
	defer cancel()
	drafts, _ := s.OpenRecallDrafts(ctx)
	return drafts
}

// warnOfOpenDraft warns if a draft of the same recall can still be signed, and a node can tell.
func (s *Service) warnOfOpenDraft(ctx context.Context, p *planning.Plan, r *custodyv1.Recall) {
	for _, d := range s.draftsThatMayRecall(ctx) {
		if isSameRecall(d.Received.Event.Body.(*custodyv1.Recall), r) {
			p.Warn(business.Warning{Code: RecallDrafted, Routine: true, Message: "Your association has another draft of this recall (" +
				d.Status + "). Withdraw or decline it, or it could bring the recall back after you have lifted it."})
		}
	}
}

// checkNoDraftUndoes refuses to lift a recall while the association has a draft of the same recall. The draft's signer
// cannot be warned later, because an association's key reads no lifted recalls.
func (s *Service) checkNoDraftUndoes(ctx context.Context, lifted ledger.EventID) error {
	for _, d := range s.draftsThatMayRecall(ctx) {
		entry, err := s.findRecall(ctx, func(id ledger.EventID, r *custodyv1.Recall) bool {
			return id == lifted && isSameRecall(d.Received.Event.Body.(*custodyv1.Recall), r)
		})
		if err != nil {
			return err
		}
		if entry != nil {
			return fault.New(RecallDrafted, "", "another draft of this recall (%s) would bring it back once somebody signs; "+
				"withdraw or decline that draft in your inbox, and then lift the recall", d.Status)
		}
	}
	return nil
}

func isSameRecall(a, b *custodyv1.Recall) bool {
	hasSameIDs := slices.Equal(a.Item, b.Item) && slices.Equal(a.DocumentSha256, b.DocumentSha256)
	return a.Ground == b.Ground && hasSameIDs && advisory.ProducerKeys(a.Producer) == advisory.ProducerKeys(b.Producer)
}

// RecalledFileName returns the name under which this computer was given a recalled document, or "".
func (s *Service) RecalledFileName(r *custodyv1.Recall) string {
	if len(r.DocumentSha256) == 0 {
		return ""
	}
	name, _ := book.RecalledFile.Get(s.book, hex.EncodeToString(r.DocumentSha256)) // the hash names the file in any case
	return name
}

// RecallReach is the code of the warning that says how many items a recall concerns.
const RecallReach fault.Code = "recall-reach"

// noteReach says how many items a recall concerns now, if a node can tell.
func (s *Service) noteReach(ctx context.Context, p *planning.Plan, r Recall) {
	from := client.TraceFrom{Item: r.Item, Producer: words.OneLine(r.Producer)}
	copy(from.Document[:], r.DocumentSHA256)
	ctx, cancel := context.WithTimeout(ctx, records.NewsTimeout)
	defer cancel()
	switch traced, err := s.core.Client.Trace(ctx, from); {
	case err != nil:
	case len(traced) == 0:
		p.Warn(business.Warning{Code: RecallReach, Routine: true,
			Message: "No goods on the ledger rest on this now. Check the spelling or the file: the recall would reach only later goods."})
	default:
		p.Warn(business.Warning{Code: RecallReach, Routine: true, Message: "It concerns " + telling.Count(len(traced), "item") + " now."})
	}
}

// Dismissal lifts a recall, or dismisses another warning.
type Dismissal struct {
	Event  ledger.EventID // the recall, or what raised the warning
	Item   ledger.ItemID  // that the event is about; zero if it is about none
	Second ledger.PartyID // as in a Recall
}

// ItemNotChecked is the code of the warning that a dismissal names no item, and the node does not show whether it should.
const ItemNotChecked fault.Code = "item-not-checked"

// PlanDismissal plans a dismissal. If the node shows the event, its item need not be given.
func (s *Service) PlanDismissal(ctx context.Context, d Dismissal) (*planning.Plan, error) {
	p, err := s.newJointPlan(ctx, "lifting a recall or warning", d.Second)
	if err != nil {
		return nil, err
	}
	if err := s.checkNoDraftUndoes(ctx, d.Event); err != nil {
		return nil, err
	}
	event, err := s.core.Records.RecordedEvent(ctx, d.Event)
	if err != nil {
		return nil, err
	}
	switch about, known := s.itemsOfCause(ctx, d.Event, event); {
	case !known && d.Item == (ledger.ItemID{}):
		p.Warn(business.Warning{Code: ItemNotChecked, Field: "item", Routine: true,
			Message: "No present advisory comes from that event. If it is about an item, name the item too, so that its record shows the dismissal."})
	case !known || slices.Contains(about, d.Item):
	case d.Item != (ledger.ItemID{}):
		return nil, fault.New(fault.Invalid, "item",
			"that event is not about item %s; leave it out, and the right one is filled in", d.Item)
	case len(about) > 0:
		d.Item = about[0]
	}
	p.SetBody(&custodyv1.Dismiss{Event: d.Event[:], Item: optionalItem(d.Item), Second: p.CosignWith(d.Second)})
	p.Item = d.Item
	p.SayOf("Lift", "Lifted", cmp.Or(s.core.Records.LateStatementText(ctx, d.Event, d.Item), records.DismissedText(d.Event, event)))
	p.Warn(planning.ForGood)
	return p, nil
}

// itemsOfCause returns the items that an event is about: from the event if the node shows it, else from the
// advisories that it raises.
func (s *Service) itemsOfCause(ctx context.Context, id ledger.EventID, event *ledger.Event) (items []ledger.ItemID, known bool) {
	if event != nil {
		return event.Touches(), true
	}
	ctx, cancel := context.WithTimeout(ctx, records.NewsTimeout)
	defer cancel()
	notices, _ := s.core.Client.ListAdvisories(ctx, ledger.PartyID{}) // the caller warns if it is not known
	for _, n := range notices {
		for _, cause := range n.Causes {
			if cause.Event != id {
				continue
			}
			if cause.Item != (ledger.ItemID{}) {
				items = append(items, cause.Item)
			}
			return items, true
		}
	}
	return nil, false
}

func optionalItem(id ledger.ItemID) []byte {
	if id == (ledger.ItemID{}) {
		return nil
	}
	return id[:]
}

// IsLateStatement reports whether a node lists an event as late news on an item.
func (s *Service) IsLateStatement(ctx context.Context, event ledger.EventID, item ledger.ItemID) bool {
	return s.core.Records.LateStatementText(ctx, event, item) != ""
}
