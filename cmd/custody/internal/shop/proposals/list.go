package proposals

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/proposal"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// State says where a proposal stands.
type State string

// The states of received proposals, and then those of sent ones.
const (
	Open     State = "open"
	Declined State = "declined"
	Settled  State = "settled" // none of the business's own records lacks it

	Sent      State = "sent"
	Delivered State = "delivered"
	Withdrawn State = "withdrawn"
)

// Proposal is a correction between the business and one seller or buyer.
type Proposal struct {
	ID       string
	Incoming bool
	State    State
	Partner  string
	Item     ledger.ItemID // as it was traded
	Goods    string        // the labels of the goods
	Changes  []proposal.Change
	// Remark says what a person has to do by hand.
	Remark                string
	MayAdopt, MayWithdraw bool

	changesText string
	serial      int64
	sale        ledger.EventID
	lacking     []proposal.Change // in the business's own records
	filings     []filing          // adopt the proposal, together with toFix
	toFix       []proposal.Change
	warns       bool // the papers of the goods warn of what they lack
	isFiled     bool // see unrecorded.Finder.IsFiled
}

// Text words the proposal with its old and new values.
func (p *Proposal) Text() string {
	start := "You propose to " + p.Partner
	switch {
	case p.State == Withdrawn:
		return words.Join(" ", "The proposal to "+p.Partner+" for "+p.Goods+" is withdrawn.", p.Remark)
	case p.isFiled:
		return "You have given " + p.Partner + " an origin for " + p.Goods + ": " + p.changesText + ". It is on record, so nobody has to adopt it."
	case p.Incoming && !slices.ContainsFunc(p.Changes, func(c proposal.Change) bool { return !c.Reverts }):
		start = p.Partner + " takes back a correction"
	case p.Incoming:
		start = p.Partner + " proposes a correction"
	case !p.MayWithdraw:
		start = "You pass a correction on to " + p.Partner
	}
	return words.Join(" ", start+" for "+p.Goods+": "+p.changesText+".", p.Remark)
}

// ProposedValue is one old and new value, for programs.
type ProposedValue struct {
	Item  string `json:"item"`
	Name  string `json:"name"` // as a fix takes it
	Was   string `json:"was"`
	Now   string `json:"now"`
	Mixed bool   `json:"mixed,omitempty"` // it holds for only some of the material
}

// Values returns all values of the proposal. The result is never nil.
func (p *Proposal) Values() []ProposedValue {
	all := []ProposedValue{}
	for _, c := range p.Changes {
		now := c.Values()
		was := proposal.Change{Line: c.Line, Now: c.Was}.Values()
		for _, name := range slices.Sorted(maps.Keys(now)) {
			all = append(all, ProposedValue{cmp.Or(c.Item, p.Item).String(), name, was[name], now[name], c.Mixed})
		}
	}
	return all
}

// List returns the received proposals, and then those that were sent to members. It asks no node.
func (s *Service) List() ([]*Proposal, error) {
	if has, err := s.core.Unrecorded.HasProposals(); err != nil || !has {
		return nil, err
	}
	traced, err := s.core.Unrecorded.Proposals()
	if err != nil {
		return nil, err
	}
	standing, err := s.core.Unrecorded.StandingFilings()
	if err != nil {
		return nil, err
	}
	var all []*Proposal
	for _, t := range traced {
		if t.IsOwn {
			continue
		}
		p, err := s.received(t, standing)
		if err != nil {
			return nil, err
		}
		if len(p.Changes) > 0 {
			all = append(all, p)
		}
	}
	sent, err := s.sent()
	if err != nil {
		return nil, err
	}
	all = append(all, sent...)
	for _, p := range all {
		if p.changesText, err = s.changesText(p.Changes); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// changesText is proposal.Text that also says which of the items set in a piece each change means.
func (s *Service) changesText(changes []proposal.Change) (string, error) {
	var items []ledger.ItemID
	for _, c := range changes {
		items = append(items, c.Item)
	}
	rows, err := s.book.RowsByID(items)
	if err != nil {
		return "", err
	}
	var clauses []string
	meant := map[string][]string{}
	isOnSetItem := map[string]bool{}
	for _, c := range changes {
		clause := c.String()
		clauses = words.AppendOnce(clauses, clause)
		if row := rows[c.Item]; row != nil {
			meant[clause] = words.AppendOnce(meant[clause], s.core.RowLabel(row)+" ("+row.Stone+")")
			isOnSetItem[clause] = isOnSetItem[clause] || len(row.View.GetWithin()) > 0
		}
	}
	for i, clause := range clauses {
		if isOnSetItem[clause] {
			clauses[i] = "for " + words.Some(meant[clause], labelsMax, "and") + ", " + clause
		}
	}
	return strings.Join(clauses, "; "), nil
}

func (s *Service) received(t *unrecorded.Traced, standing map[string]book.FiledAnswer) (p *Proposal, err error) {
	// The id changes with each letter, so that nobody decides on other values than were shown.
	id := business.Digest(t.ID, book.JSONText(t.Changes))[:len(t.ID)]
	p = &Proposal{ID: id, Incoming: true, State: Open, Item: t.Item, serial: t.Serial}
	if t.From != (ledger.PartyID{}) {
		p.Partner = s.core.PartyName(t.From)
	} else if p.Partner, err = s.core.Lineage.SupplierOf(t.Item); err != nil {
		return nil, err
	}
	p.Partner = cmp.Or(p.Partner, "A supplier")

	var labels, mixed []string
	for _, r := range t.Goods {
		adopted, takesBackFiling := adoptedFiling(r.Change, standing)
		// A customer's goods could get an origin only by a restatement, which would leave their papers worse.
		staysOpen := r.IsHarmless && !s.core.Owns(r.Outermost().View)
		if !takesBackFiling && (len(r.Lacking.Now) == 0 || !s.isOwn(r.Outermost()) || staysOpen) {
			continue
		}
		label := s.core.RowLabel(r.Outermost())
		labels = words.AppendOnce(labels, label)
		if takesBackFiling {
			p.filings = append(p.filings, filing{withdrawn: adopted})
			p.MayAdopt = true
			if len(r.Lacking.Now) == 0 {
				p.lacking = append(p.lacking, r.Change)
				continue
			}
		}
		p.lacking = append(p.lacking, r.Lacking)
		p.warns = p.warns || !r.IsHarmless
		if r.Lacking.Mixed {
			mixed = words.AppendOnce(mixed, label)
			continue
		}
		p.MayAdopt = true
		if body := s.filingFor(r); body != nil {
			p.filings = append(p.filings, filing{body: body, change: r.Lacking, piece: r.Outermost().ID})
		} else {
			p.toFix = append(p.toFix, r.Lacking)
		}
	}
	slices.Sort(labels)
	p.Goods = cmp.Or(words.Some(labels, labelsMax, "and"), s.core.ItemName(t.Item))
	p.Changes = slices.Concat(p.lacking, t.Unplaced)
	if mixed != nil && t.Unplaced == nil {
		p.Remark = "The goods are mixed with others in " + words.Some(mixed, labelsMax, "and") + ", so fix that record by hand."
	}
	if t.Unplaced != nil {
		p.Remark = "The goods were mixed, divided or changed since, so not all of this fits a record. " +
			"Check them, fix them by hand and tell their buyers; then decline the rest."
	}

	var declined int64
	if _, err := book.DeclinedProposal.Read(s.book, p.ID, &declined); err != nil {
		return nil, err
	}
	if len(p.Changes) == 0 {
		p.State = Settled
		p.Changes = slices.DeleteFunc(slices.Clone(t.Changes), func(c proposal.Change) bool { return c.Reverts })
	} else if declined == t.Serial {
		p.State = Declined
	}
	return p, nil
}

func (s *Service) sent() (all []*Proposal, _ error) {
	bySale, err := s.core.Unrecorded.ProposalsBySale()
	if err != nil {
		return nil, err
	}
	letters, err := postedNote.All(s.book)
	if err != nil {
		return nil, err
	}
	for sale, o := range bySale {
		if o.To == (ledger.PartyID{}) {
			continue
		}
		own, err := s.ownProposal(sale)
		if err != nil {
			return nil, err
		}
		p := &Proposal{
			ID: unrecorded.ProposalID(sale), State: Sent, Partner: s.core.PartyName(o.To), Item: o.Item, Goods: s.soldAs(o),
			Changes: o.Changes, MayWithdraw: len(own.Changes) > 0, sale: sale,
		}
		if p.isFiled, err = s.core.Unrecorded.IsFiled(own); err != nil {
			return nil, err
		}
		p.isFiled = p.isFiled && len(own.Changes) == len(o.Changes)
		letter := letters[sale.String()]
		if len(o.Changes) == 0 {
			p.State = Withdrawn
		} else if letter.Confirmed {
			p.State = Delivered
		}
		isOverdue := !letter.Since.IsZero() && s.core.Now().Sub(letter.Since) > shipping.LateAfter
		if (letter.Problem != "" || isOverdue) && !letter.Confirmed && !p.isFiled {
			p.Remark = "This has not arrived: " + cmp.Or(letter.Problem, shipping.NotFetched) + ". Tell them yourself."
		}
		all = append(all, p)
	}
	slices.SortFunc(all, func(a, b *Proposal) int { return cmp.Or(cmp.Compare(a.Goods, b.Goods), cmp.Compare(a.ID, b.ID)) })
	return all, nil
}

// ownProposal returns what the business itself proposes about a sale.
func (s *Service) ownProposal(sale ledger.EventID) (unrecorded.Outgoing, error) {
	own := unrecorded.Outgoing{Sale: sale}
	_, err := unrecorded.OutgoingProposals.Read(s.book, own.Note().Subject, &own)
	return own, err
}

// Waiting returns the proposals that need a person: the open ones, and those that do not arrive. It asks no node.
func (s *Service) Waiting() ([]*Proposal, error) {
	all, err := s.List()
	return slices.DeleteFunc(all, func(p *Proposal) bool {
		isStuck := !p.Incoming && p.Remark != ""
		return p.State != Open && !isStuck
	}), err
}

// About returns the proposals on an item, or on what is set in it, that the business can still act on.
func (s *Service) About(item ledger.ItemID) ([]*Proposal, error) {
	all, err := s.List()
	if err != nil || len(all) == 0 {
		return nil, err
	}
	rows, err := s.book.Rows(book.WithID(item))
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	whole, err := s.core.Records.WithParts(rows[0].Copy, 0)
	if err != nil {
		return nil, err
	}
	items := whole.Items()
	return slices.DeleteFunc(all, func(p *Proposal) bool {
		isOnItem := func(c proposal.Change) bool { return slices.Contains(items, cmp.Or(c.Item, p.Item)) }
		return p.State == Settled || !slices.ContainsFunc(p.Changes, isOnItem)
	}), nil
}
