package dealer

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// GoodsInDoubt is the code of the warning that goods have an advisory.
const GoodsInDoubt fault.Code = "goods-in-doubt"

// doubtTimeout bounds the wait for advisories, which may need a quorum: a trade must not hang on a warning.
const doubtTimeout = 5 * time.Second

const notChecked = "Recalls, withdrawn documents, findings and rulings against it could not be checked; look at it again later."

// AdvisoriesBehind is the code of the warning that the last sync could not get advisories.
const AdvisoriesBehind fault.Code = "advisories-behind"

// syncAdvisories copies a node's advisories on the party's goods into the book. A node whose index lags, as after
// a large import, does not fail the sync: the old copy stays, and the next sync asks again.
func (s *Service) syncAdvisories(ctx context.Context, ledgerGrew bool) error {
	wasBehind, err := s.Book.AdvisoriesBehind()
	if err != nil || !wasBehind && !ledgerGrew {
		return err
	}
	var notices []client.Notice
	listErr := s.awaitNews(ctx, func(ctx context.Context) (err error) {
		notices, err = s.Client.ListAdvisories(ctx, s.Book.Party)
		return err
	})
	if listErr == nil {
		all := map[ledger.ItemID]book.Advisories{}
		for _, n := range notices {
			all[n.Item] = book.Advisories{Counted: n.Advisories, Unconfirmed: n.Unconfirmed}
		}
		err = s.Book.SetAdvisories(all)
	}
	if behind := listErr != nil && !errors.Is(listErr, client.ErrNoAdvisories); err == nil && behind != wasBehind {
		err = s.Book.SetAdvisoriesBehind(behind)
	}
	return cmp.Or(err, ctx.Err())
}

// addAdvisories words a line's advisories: those against the goods themselves as alerts, the others as remarks.
func (l *Line) addAdvisories() {
	for _, a := range l.Advisories.Counted {
		if !a.Red() {
			l.Remarks = appendOnce(l.Remarks, clauseOf(advisoryText(a)))
			continue
		}
		l.Alerts = slices.DeleteFunc(l.Alerts, func(alert string) bool { return alert == vaguerAlerts[a.Kind] })
		l.Alerts = appendOnce(l.Alerts, clauseOf(advisoryText(a)))
	}
	for _, a := range l.Advisories.Unconfirmed {
		l.Remarks = appendOnce(l.Remarks, clauseOf(UnconfirmedText(a)))
	}
}

// vaguerAlerts are what an item's view says of the same cause.
var vaguerAlerts = map[advisory.Kind]string{advisory.Recalled: format.Recall, advisory.StolenNumber: format.StolenNumber}

func advisoryText(a advisory.Advisory) string {
	return words.OneLine(telling.Names{InWords: true}.Advisory(a, nil))
}

// UnconfirmedText words an advisory that rests on a stranger's document.
func UnconfirmedText(a advisory.Advisory) string {
	return "Unconfirmed, from a business that never had the goods: " + clauseOf(advisoryText(a)) + ". It does not count, and buyers do not see it."
}

// clauseOf turns a sentence into a part of one.
func clauseOf(sentence string) string {
	return strings.ToLower(sentence[:1]) + strings.TrimSuffix(strings.TrimSuffix(sentence[1:], telling.AskAssociation), ".")
}

func appendOnce(texts []string, text string) []string {
	if slices.Contains(texts, text) {
		return texts
	}
	return append(texts, text)
}

// MarkHandled takes the present advisories of items out of the inbox. They stay on the goods.
func (s *Service) MarkHandled(items ...ledger.ItemID) error {
	var handled []advisory.Advisory
	for _, item := range items {
		l, err := s.Item(item)
		if err != nil {
			return err
		}
		if len(l.Advisories.All()) == 0 {
			return fault.New(fault.Invalid, "", "%s has no advisory", l.Title())
		}
		handled = append(handled, l.Advisories.All()...)
	}
	return s.Book.Update(func(tx *book.Tx) error {
		for _, a := range handled {
			tx.SetHandled(a)
		}
		return nil
	})
}

// Doubts returns a sentence for each advisory of an item, or one that says that they could not be read. Those of
// goods that are offered to the shop are signed by a quorum; the others are one node's word.
func (s *Service) Doubts(ctx context.Context, view *custodyv1.ItemView) []string {
	ctx, cancel := context.WithTimeout(ctx, doubtTimeout)
	defer cancel()
	found, err := s.advisoriesOf(ctx, view)
	if errors.Is(err, client.ErrNoAdvisories) || refusedFor(err, client.ReasonNotPermitted) {
		return nil
	}
	if err != nil {
		return []string{notChecked}
	}
	return advisoryTexts(found)
}

// advisoryTexts returns a sentence for each advisory, without repeats.
func advisoryTexts(found book.Advisories) (texts []string) {
	for _, a := range found.Counted {
		texts = appendOnce(texts, advisoryText(a))
	}
	for _, a := range found.Unconfirmed {
		texts = appendOnce(texts, UnconfirmedText(a))
	}
	return texts
}

func (s *Service) advisoriesOf(ctx context.Context, view *custodyv1.ItemView) (book.Advisories, error) {
	item := itemOf(view.Item)
	if !s.owns(view) && slices.ContainsFunc(view.OpenOffers, func(o *custodyv1.OpenOffer) bool { return s.isMe(o.To) }) {
		lists, err := s.Client.Advisories(ctx, item)
		return book.Advisories{Counted: lists[item].Advisories}, err
	}
	notice, err := s.Client.ItemNotice(ctx, item)
	return book.Advisories{Counted: notice.Advisories, Unconfirmed: notice.Unconfirmed}, err
}

// warnOfDoubts warns of what speaks against goods that change hands. An advisory stops nothing, so scripts go on.
func (s *Service) warnOfDoubts(ctx context.Context, p *Plan) {
	if p.item == nil || p.Obstacle != nil {
		return
	}
	s.warnOfLostSale(ctx, p)
	doubts := s.Doubts(ctx, p.item.View)
	p.warnOfDoubts(doubts)
	if slices.Contains(doubts, notChecked) {
		return // the record would take another timeout
	}
	var upheld upheldTexts
	var failure []Warning
	if s.owns(p.item.View) {
		upheld, failure = s.upheldOnOwnGoods(ctx, p.Item)
	} else if slices.ContainsFunc(p.item.View.OpenOffers, s.sellsToMe) {
		upheld, failure = s.upheldDisputes(ctx, p.Item)
	}
	p.warnOfEach(upheld[p.Item])
	p.Warnings = append(p.Warnings, failure...)
}

func (s *Service) sellsToMe(o *custodyv1.OpenOffer) bool { return s.isMe(o.To) && movesTitle(o.Mode) }

func (p *Plan) warnOfDoubts(doubts []string) {
	if p.item.View.Recalled && !format.TellsRecall(doubts) {
		doubts = append(doubts, telling.Capital(format.Recall)+".")
	}
	p.warnOfEach(doubts)
}

func (p *Plan) warnOfEach(doubts []string) {
	for _, text := range doubts {
		p.warn(Warning{Code: GoodsInDoubt, Routine: true, Message: p.Line.Title() + ": " + text})
	}
}

// Advised is an item with its advisories.
type Advised struct {
	Item       string            `json:"item"`
	Title      string            `json:"title"`
	Advisories []AdvisoryOnGoods `json:"advisories"`
}

// AdvisoryOnGoods is one advisory as a node lists it.
type AdvisoryOnGoods struct {
	Advisory    advisory.Advisory `json:"advisory"`
	Text        string            `json:"text"`
	Unconfirmed bool              `json:"unconfirmed,omitzero"`
	// Event raised it, and is about EventItem. Only associations and auditors get them.
	Event     string `json:"event,omitzero"`
	EventItem string `json:"event_item,omitzero"`
}

// Advisories lists the advisories of one item or, if that is zero, of a party's goods. An association or auditor
// that names neither gets those of the whole ledger.
func (s *Service) Advisories(ctx context.Context, item ledger.ItemID, party ledger.PartyID) ([]Advised, error) {
	notices, err := s.notices(ctx, item, party)
	all := []Advised{}
	for _, n := range notices {
		entry := Advised{Item: n.Item.String(), Title: n.Item.String()}
		if l, err := s.Item(n.Item); err == nil {
			entry.Title = l.Title()
		}
		for i, a := range slices.Concat(n.Advisories, n.Unconfirmed) {
			listed := AdvisoryOnGoods{Advisory: a, Text: advisoryText(a), Unconfirmed: i >= len(n.Advisories)}
			if listed.Unconfirmed {
				listed.Text = UnconfirmedText(a)
			}
			if at := slices.IndexFunc(n.Causes, func(c client.Cause) bool { return c.Handle == a.Handle }); at >= 0 {
				listed.Event = n.Causes[at].Event.String()
				if about := n.Causes[at].Item; about != (ledger.ItemID{}) {
					listed.EventItem = about.String()
				}
			}
			entry.Advisories = append(entry.Advisories, listed)
		}
		if len(entry.Advisories) > 0 {
			all = append(all, entry)
		}
	}
	return all, err
}

func (s *Service) notices(ctx context.Context, item ledger.ItemID, party ledger.PartyID) ([]client.Notice, error) {
	if item != (ledger.ItemID{}) {
		notice, err := s.Client.ItemNotice(ctx, item)
		return []client.Notice{notice}, err
	}
	oversees, err := s.oversees(ctx)
	if err != nil {
		return nil, err
	}
	if !oversees {
		party = cmp.Or(party, s.Book.Party)
	}
	return s.Client.ListAdvisories(ctx, party)
}

// oversees reports whether the caller is an association, an auditor or a reader without a party.
func (s *Service) oversees(ctx context.Context) (bool, error) {
	if s.Book.Party == (ledger.PartyID{}) {
		return true, nil
	}
	own, err := s.Client.GetParty(ctx, s.Book.Party, client.Linearizable)
	return own.GetParty().GetAssociation() || own.GetParty().GetRole() == custodyv1.Role_ROLE_AUDITOR, err
}
