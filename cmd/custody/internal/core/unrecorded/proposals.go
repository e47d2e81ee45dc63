package unrecorded

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/proposal"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The book keeps what sellers have proposed, and never whether it was adopted. That follows from the records, so an undo,
// a fix by hand and a fix on another computer all count.

// Received is all that a seller proposes about one purchase. Each of its changes has an Item.
type Received struct {
	Item    ledger.ItemID     `json:"item"`          // as it was bought
	From    ledger.PartyID    `json:"from,omitzero"` // zero for a supplier outside the ledger
	Bought  uint64            `json:"bought"`        // the entry of the purchase
	Size    uint64            `json:"size"`          // of the ledger when the proposal came
	Serial  int64             `json:"serial"`
	Changes []proposal.Change `json:"changes"`
}

// Outgoing is what the business proposes about one sale, by itself or because of one proposal that it has received.
type Outgoing struct {
	Sale    ledger.EventID    `json:"sale"`
	Item    ledger.ItemID     `json:"item"`
	Entry   uint64            `json:"entry,omitzero"`   // of the sale; only in the business's own proposal
	IsPart  bool              `json:"is_part,omitzero"` // only a part of Item was sold
	To      ledger.PartyID    `json:"to,omitzero"`      // zero for a buyer outside the ledger
	Changes []proposal.Change `json:"changes"`
	// Source and Serial identify the received proposal that is passed on. They are never sent.
	Source string `json:"source,omitzero"`
	Serial int64  `json:"serial,omitzero"`
	// Declarations has the document hashes of the supplier's declarations that were filed with the proposal.
	Declarations [][]byte `json:"declarations,omitzero"`
}

// Note returns the note that stores the proposal.
func (o Outgoing) Note() book.Note {
	return OutgoingProposals.Note(words.Join(" ", o.Sale.String(), o.Source), o)
}

// ProposalID returns the id of the proposal about a trade, given its offer or the item that was registered for it.
func ProposalID(trade fmt.Stringer) string { return business.Digest("proposal", trade.String())[:12] }

// ProposalsBySale joins the outgoing proposals of each sale.
func (s *Finder) ProposalsBySale() (map[ledger.EventID]Outgoing, error) {
	notes, err := OutgoingProposals.All(s.Book)
	if err != nil {
		return nil, err
	}
	all := map[ledger.EventID]Outgoing{}
	for _, subject := range slices.Sorted(maps.Keys(notes)) {
		o := notes[subject]
		changes := all[o.Sale].Changes
		for _, c := range o.Changes {
			if o.Source != "" {
				c = c.Beside(notes[o.Sale.String()].Changes)
			}
			isRepeated := slices.ContainsFunc(changes, func(other proposal.Change) bool { return reflect.DeepEqual(c, other) })
			if len(c.Now) > 0 && !isRepeated {
				changes = append(changes, c)
			}
		}
		all[o.Sale] = Outgoing{Sale: o.Sale, Item: o.Item, IsPart: o.IsPart, To: o.To, Changes: changes}
	}
	return all, nil
}

// ToldProposalNote returns the note that the buyer of a sale knows of some changes.
func ToldProposalNote(sale ledger.EventID, changes []proposal.Change) book.Note {
	if len(changes) == 0 {
		return book.ToldProposals.Deletion(sale)
	}
	return book.ToldProposals.Note(sale, business.Digest(book.JSONText(changes)))
}

// untoldProposals is like untoldAnswers for the proposals that no reply has carried.
func (s *Finder) untoldProposals() (items []ledger.ItemID, _ error) {
	bySale, err := s.ProposalsBySale()
	if err != nil || len(bySale) == 0 {
		return nil, err
	}
	told, err := book.ToldProposals.All(s.Book)
	if err != nil {
		return nil, err
	}
	for sale, o := range bySale {
		if note := ToldProposalNote(sale, o.Changes); o.To != (ledger.PartyID{}) || told[note.Subject] == note.Value {
			continue
		}
		rows, err := s.Book.Rows(book.WithID(o.Item))
		if err != nil {
			return nil, err
		}
		sales, err := s.Book.TradesOf(o.Item, book.Sales)
		if err != nil {
			return nil, err
		}
		isLastSale := len(sales) > 0 && sales[len(sales)-1].Event == sale
		if len(rows) == 0 || !isLastSale || !s.IsCustomers(rows[0].View) {
			continue
		}
		followed, err := book.CustomerKnows.Get(s.Book, saleSubject(rows[0]))
		if err != nil {
			return nil, err
		}
		if followed != "" {
			items = append(items, o.Item)
		}
	}
	return items, nil
}

// proposalDetail is the Detail of the concerns that proposals raise.
const proposalDetail = "proposal"

// IsProposal reports whether a concern stands for a proposal that the record lacks.
func IsProposal(c summary.Concern) bool { return c.IsContraryAnswer() && c.Detail == proposalDetail }

// findAnswersAndProposals adds to the contrary answers what the records lack of the proposals.
func (p *snapshot) findAnswersAndProposals() (map[ledger.ItemID]summary.Concerns, error) {
	answers, err := p.findAnswers()
	if err != nil || !p.hasProposals {
		return answers, err
	}
	traced, err := p.proposals()
	if err != nil {
		return nil, err
	}
	repairs, err := p.repairParts()
	if err != nil {
		return nil, err
	}
	all := map[ledger.ItemID]summary.Concerns{}
	maps.Copy(all, answers)
	for _, t := range traced {
		for _, reached := range t.Goods {
			for _, around := range reached.around {
				concerns := concernsOfChange(reached.toWarnOf(), around.present)
				if len(concerns) == 0 {
					continue
				}
				all[around.ID] = summary.List(slices.Concat(all[around.ID], concerns)...)
				if repair, wasSet := repairs.ByPart[around.ID]; wasSet && !repair.Removed && len(around.summary.Parts) == 1 {
					for _, c := range concerns {
						c.Material = repairMaterial(around.summary.Parts[0].Matter)
						all[repair.Piece] = summary.List(append(all[repair.Piece], c)...)
					}
				}
			}
		}
	}
	return all, nil
}

// concernsOfChange returns a change as contrary answers on goods that have its item.
func concernsOfChange(c proposal.Change, goods *records.Summary) (concerns summary.Concerns) {
	if len(c.Now) == 0 {
		return nil
	}
	nature, source, _ := c.Stated() // a value that cannot be read gives a concern without a finding
	part := slices.Index(goods.Places, records.PartPlace{Item: c.Item, Line: uint32(c.Line)}) + 1
	for name, value := range c.Now {
		answer := summary.Concern{Code: summary.AnswerUnrecorded, Detail: proposalDetail}
		isOnSource := name == "origin" || value != "" && (name == "producer" || name == "refiner")
		switch {
		case name == "nature" && nature == custodyv1.Nature_NATURE_LAB_GROWN && !c.Adds():
			answer.Ground, answer.Found.Nature = summary.OtherNature, labGrown
		case isOnSource && source != rules.Source{}:
			answer.Ground, answer.Found = summary.OtherOrigin, summary.FindingOf(source)
		case isOnSource: // the seller no longer vouches for the recorded origin
		case c.Adds() && name != "material":
			continue
		default:
			// An answer disputes the origin of the parts that its Material names. This answer is not about an origin,
			// so it names a value instead.
			answer.Material = c.Subject(name) + " (" + saidOf(c, name) + ")"
			concerns = append(concerns, answer)
			continue
		}
		if c.Adds() { // no recorded part is meant
			answer.Material = "unlisted " + proposal.Kind(c.Now["material"])
		}
		concerns = append(concerns, placeAnswers(goods, summary.Concerns{answer}, []int{part})...)
	}
	return concerns
}

func saidOf(c proposal.Change, name string) string {
	value := proposal.ValueText(c.Now, name)
	switch {
	case c.Adds():
		return "said to also include " + value
	case c.Drops():
		return "said to be absent"
	case c.Mixed:
		return "some said to be " + value
	}
	return "said to be " + value
}
