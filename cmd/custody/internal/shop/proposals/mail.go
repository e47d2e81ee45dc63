package proposals

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/proposal"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
)

// posted is the last letter about a sale.
type posted struct {
	Letter    proposal.Letter `json:"letter"`
	Since     time.Time       `json:"since"`
	Confirmed bool            `json:"confirmed,omitzero"`
	Problem   string          `json:"problem,omitzero"` // of the last try, unless it was a passing one
}

// Take stores a member's proposal, and reports whether the message is one. It refuses a proposal about goods that the
// business has not bought from the sender.
func (s *Service) Take(m *mail.Message) (bool, error) {
	if !bytes.HasPrefix(m.Body, []byte(proposal.LetterFormat)) {
		return false, nil
	}
	letter, err := proposal.ParseLetter(m.Body)
	if err != nil {
		return true, fault.New(mail.Altered, "", "a proposed correction cannot be read: %v", err)
	}
	purchases, err := s.book.PurchasesFrom(m.From)
	if err != nil {
		return true, err
	}
	at := slices.IndexFunc(purchases, func(t book.Trade) bool { return t.Event == letter.Sale })
	if at < 0 {
		return true, errNotSold
	}
	purchase := purchases[at]
	for i, c := range letter.Changes {
		letter.Changes[i].Item = cmp.Or(c.Item, purchase.Item)
		if err := s.checkCameWith(letter.Changes[i].Item, purchase); err != nil {
			return true, err
		}
	}
	id := unrecorded.ProposalID(letter.Sale)
	var last unrecorded.Received
	if _, err := unrecorded.ReceivedProposals.Read(s.book, id, &last); err != nil {
		return true, err
	}
	if letter.Serial <= last.Serial || s.core.DryRun {
		return true, nil
	}
	return true, unrecorded.ReceivedProposals.Set(s.book, id, unrecorded.Received{
		Item: purchase.Item, From: m.From, Bought: purchase.Entry, Size: s.core.Synced(), Serial: letter.Serial,
		Changes: proposal.Replace(last.Changes, letter.Changes),
	})
}

var errNotSold = fault.New(mail.Stranger, "", "a proposed correction is about goods that you have not bought from them; it was ignored, so call the sender if it should apply")

// checkCameWith returns errNotSold unless an item is what was bought, or was set in it then.
func (s *Service) checkCameWith(item ledger.ItemID, purchase book.Trade) error {
	if item == purchase.Item {
		return nil
	}
	rows, err := s.book.RowsByID([]ledger.ItemID{item, purchase.Item})
	if err != nil {
		return err
	}
	if rows[item] == nil || rows[purchase.Item] == nil || rows[item].View.GetRegisteredIndex() > purchase.Entry {
		return errNotSold
	}
	sources, err := s.book.SourcesOf([]ledger.ItemID{item})
	if err != nil {
		return err
	}
	whole, err := s.core.Records.WithParts(rows[purchase.Item].Copy, 0)
	if err != nil {
		return err
	}
	isSetInIt := slices.Contains(whole.Items(), item)
	if !isSetInIt && !slices.Contains(sources[item], purchase.Item) {
		return errNotSold
	}

	// The business may have set a stone of its own since. It had that stone, and had not sold it before the purchase.
	trades, err := s.book.TradesAbout([]ledger.ItemID{item, purchase.Item}, book.AllTrades)
	if err != nil {
		return err
	}
	ofItem := slices.IndexFunc(trades, func(t book.Trade) bool { return t.Item == item })
	hadIt := s.core.IsMe(rows[item].View.GetRegisteredBy()) || ofItem >= 0 && trades[ofItem].Purchase
	hadSoldIt := slices.ContainsFunc(trades, func(t book.Trade) bool { return !t.Purchase && t.Entry < purchase.Entry })
	if hadIt && !hadSoldIt {
		return errNotSold
	}
	return nil
}

// Exchange passes received proposals on to the business's own buyers, and posts the letters that members have not
// confirmed. Trouble with mail is no error: the next call tries again, and Waiting reports what lasts.
func (s *Service) Exchange(ctx context.Context) error {
	if hasWork, err := s.hasWork(); err != nil || !hasWork {
		return err
	}
	if err := s.passOn(); err != nil {
		return err
	}
	return s.postAll(ctx, true)
}

// Post sends the letters that are new since the last call.
func (s *Service) Post(ctx context.Context) error { return s.postAll(ctx, false) }

// hasWork reports whether the book has proposals, and may be written to.
func (s *Service) hasWork() (bool, error) {
	if s.book.Absent() || s.core.DryRun {
		return false, nil
	}
	has, err := s.core.Unrecorded.HasProposals()
	return has && s.core.Mail.CheckWrite() == nil, err
}

func (s *Service) postAll(ctx context.Context, retries bool) error {
	if hasWork, err := s.hasWork(); err != nil || !hasWork {
		return err
	}
	s.exchanging.Lock()
	defer s.exchanging.Unlock()
	bySale, err := s.core.Unrecorded.ProposalsBySale()
	if err != nil {
		return err
	}
	for _, o := range bySale {
		if o.To == (ledger.PartyID{}) {
			continue
		}
		if err := s.post(ctx, o, retries); err != nil {
			return err
		}
	}
	return nil
}

// passOn notes each received proposal for the sales that it concerns. A note stays as it is until the seller writes
// again, so adopting a proposal on the rest of a lot takes nothing from the buyer of a part.
func (s *Service) passOn() error {
	s.exchanging.Lock()
	defer s.exchanging.Unlock()
	traced, err := s.core.Unrecorded.Proposals()
	if err != nil {
		return err
	}
	stored, err := unrecorded.OutgoingProposals.All(s.book)
	if err != nil {
		return err
	}
	splits, err := s.book.Splits()
	if err != nil {
		return err
	}
	var notes []book.Note
	serials := map[string]int64{}
	for _, p := range traced {
		serials[p.ID] = p.Serial
		onward, err := s.onward(p, splits)
		if err != nil {
			return err
		}
		for _, o := range onward {
			if note := o.Note(); stored[note.Subject].Serial != p.Serial {
				notes = append(notes, note)
				stored[note.Subject] = o
			}
		}
	}
	for _, o := range stored {
		if isWithdrawn := o.Serial != serials[o.Source]; isWithdrawn {
			o.Serial, o.Changes = serials[o.Source], nil
			notes = append(notes, o.Note())
		}
	}
	return s.core.WriteNotes(notes...)
}

// onward returns what a received proposal means for each later sale of its goods.
func (s *Service) onward(p *unrecorded.Traced, splits book.Splits) (all []unrecorded.Outgoing, _ error) {
	reachedIn := map[ledger.ItemID][]unrecorded.Reached{}
	for _, r := range p.Goods {
		for _, item := range slices.Compact([]ledger.ItemID{r.Change.Item, r.Outermost().ID}) {
			reachedIn[item] = append(reachedIn[item], r)
		}
	}
	sales, err := s.book.TradesAbout(slices.Collect(maps.Keys(reachedIn)), book.Sales)
	if err != nil {
		return nil, err
	}
	for _, sale := range sales {
		if sale.Entry <= p.Bought || !sale.TakenBack.IsZero() {
			continue
		}
		o := unrecorded.Outgoing{
			Sale: sale.Event, Item: sale.Item, IsPart: isPart(sale, splits), To: sale.Partner, Source: p.ID, Serial: p.Serial,
		}
		for _, r := range reachedIn[sale.Item] {
			c := r.Lacking
			if sale.Entry < p.Size { // the book's copy may have got a fix since the sale, by the business or by the buyer
				c = r.Change
			}
			if isRest := len(splits.From(r.Change.Item)) > 1; isRest && len(c.Now) > len(r.Lacking.Now) {
				c = c.ForPart() // the buyer is not to learn the totals of the whole lot
			}
			if c = forBuyer(c, o); len(c.Now) > 0 {
				o.Changes = append(o.Changes, c)
			}
		}
		if o.Changes != nil {
			all = append(all, o)
		}
	}
	return all, nil
}

// post sends the letter about a sale, unless the buyer has confirmed it. Without retries, it sends only a new one.
func (s *Service) post(ctx context.Context, o unrecorded.Outgoing, retries bool) error {
	var p posted
	if _, err := postedNote.Read(s.book, o.Sale, &p); err != nil {
		return err
	}
	isNew := book.JSONText(p.Letter.Changes) != book.JSONText(o.Changes)
	if isNew {
		serial := max(p.Letter.Serial+1, s.core.Now().UnixMilli())
		p = posted{Since: s.core.Now(), Letter: proposal.Letter{Sale: o.Sale, Serial: serial, Changes: o.Changes}}
		if err := postedNote.Set(s.book, o.Sale, p); err != nil {
			return err
		}
	}
	if p.Confirmed || !isNew && !retries {
		return nil
	}
	before := book.JSONText(p)
	body := proposal.LetterFormat + book.JSONText(p.Letter)
	confirmed, err := s.mail.SendLetters(ctx, mail.Letter{To: o.To, ID: mail.IDOf(body), Trade: o.Sale, Body: []byte(body)})
	if err == nil {
		p.Confirmed, p.Problem = confirmed, ""
	} else if fault.CodeOf(err) != "" {
		p.Problem = err.Error()
	}
	if after := book.JSONText(p); after != before {
		return postedNote.Replace(s.book, o.Sale, before, after)
	}
	return nil
}
