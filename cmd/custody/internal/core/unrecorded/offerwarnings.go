package unrecorded

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// The warnings of a sender's book travel with an offer. The receiver's book keeps them by offer, and raises them like
// the answers of its own suppliers: from the moment of the offer, on all that is made of the goods, and in the next offer.

// WarningCause says what an OfferWarning is about.
type WarningCause string

// The causes. A reader takes a cause that it does not know for Contradicted.
const (
	Contradicted   WarningCause = "contradicted"    // the record is said to be wrong, and the sender does not know how
	SaidOrigin     WarningCause = "origin"          // another origin than the recorded one
	SaidNature     WarningCause = "nature"          // such as laboratory-grown
	SaidValue      WarningCause = "value"           // any other value, such as a treatment; Subject words it
	ListedSupplier WarningCause = "listed-supplier" // the sender or an earlier owner bought from a name on a sanctions list
)

// OfferWarning is one warning of a sender's book about offered goods. For its names, see withoutPrivateNames.
// It has no nested objects, because every release limits the number of objects in a letter.
type OfferWarning struct {
	Cause WarningCause `json:"cause"`
	// Proposed marks a correction that the sender will propose once the goods are bought.
	Proposed bool `json:"proposed,omitzero"`
	// Late marks a warning that reached an owner only after its purchase. The sender's LateWarnings can end it.
	Late bool `json:"late,omitzero"`

	// Placed says that the warning is about the material at Item and Line, and not about the goods as a whole.
	Placed bool          `json:"placed,omitzero"`
	Item   ledger.ItemID `json:"item,omitzero"` // set in the goods; zero for the goods themselves
	Line   uint32        `json:"line,omitzero"` // as the ledger numbers it, but a stable number in the receiver's book
	// Subject is the summary.Concern.Material of a warning that is not placed.
	Subject string `json:"subject,omitzero"`

	// What is said of the goods, as in a summary.Finding.
	Kind      string   `json:"origin_kind,omitzero"`
	Countries []string `json:"countries,omitempty"`
	Producer  string   `json:"producer,omitzero"`
	Refiner   string   `json:"refiner,omitzero"`
	Nature    string   `json:"nature,omitzero"`
	// Recorded has the countries that this was compared with.
	Recorded []string `json:"recorded,omitempty"`
}

// concern returns the concern that the warning raises in the receiver's book, without its part.
func (w OfferWarning) concern() summary.Concern {
	if w.Cause == ListedSupplier {
		return summary.Concern{Code: summary.SupplierListed, Detail: format.EarlierSupplier}
	}
	c := summary.Concern{
		Code: summary.AnswerUnrecorded, Material: w.Subject, Was: summary.Finding{Countries: w.Recorded},
		Found: summary.Finding{Kind: w.Kind, Countries: w.Countries, Producer: w.Producer, Refiner: w.Refiner, Nature: w.Nature},
	}
	switch w.Cause {
	case SaidOrigin:
		c.Ground = summary.OtherOrigin
	case SaidNature:
		c.Ground = summary.OtherNature
	}
	if w.Proposed {
		c.Detail = proposalDetail
	}
	return c
}

// news identifies what a warning says, whichever part it is about.
func (w OfferWarning) news() string { return book.JSONText(w.concern()) }

// OfferedWarningsNote returns the note that keeps the warnings of an offer. Without warnings, it clears that note.
func OfferedWarningsNote(offer ledger.EventID, warnings []OfferWarning) book.Note {
	if len(warnings) == 0 {
		return offeredWarnings.Deletion(offer)
	}
	return offeredWarnings.Note(offer, warnings)
}

// receivedWarning is a warning of an offer that the business has accepted, or can still accept.
type receivedWarning struct {
	OfferWarning
	sender ledger.PartyID
	entry  uint64        // of the offer
	goods  ledger.ItemID // as offered; an accepted part of a lot is a new item
}

// source returns the item whose heirs have the warning.
func (w receivedWarning) source() ledger.ItemID { return cmp.Or(w.Item, w.goods) }

// readReceivedWarnings returns the warnings that came with offers or after purchases, and that still count.
func readReceivedWarnings(b *book.Book) (all []receivedWarning, _ error) {
	lateLists, err := readLateLists(b)
	if err != nil {
		return nil, err
	}
	for _, list := range lateLists {
		for _, w := range list.warnings {
			o := list.purchase
			all = append(all, receivedWarning{OfferWarning: w, sender: o.Event.Party, entry: o.Entry, goods: o.Received})
		}
	}
	byOffer, err := offeredWarnings.All(b)
	if err != nil || len(byOffer) == 0 {
		return all, err
	}
	offers, err := b.OffersNoted(offeredWarnings.Kind())
	if err != nil {
		return nil, err
	}
	proposals, err := ReceivedProposals.All(b)
	if err != nil {
		return nil, err
	}
	for _, o := range offers {
		isOpen := o.Outcome == "" && o.Missed.IsZero()
		if !isOpen && o.Received == (ledger.ItemID{}) {
			continue
		}
		goods := cmp.Or(o.Received, wire.ItemID(o.Item.Item))

		// The proposal itself takes the place of its warnings, because it can be adopted and withdrawn.
		// The proposal on memo goods comes with their later sale, which is another offer.
		_, hasProposal := proposals[ProposalID(o.Event.ID)]
		for p := range maps.Values(proposals) {
			hasProposal = hasProposal || p.From == o.Event.Party && p.Item == goods && p.Bought >= o.Entry
		}
		for _, w := range byOffer.Of(o.Event.ID) {
			isReplaced := w.Proposed && hasProposal || w.Late && slices.ContainsFunc(lateLists, func(l lateList) bool { return l.replaces(o) })
			if !isReplaced {
				all = append(all, receivedWarning{OfferWarning: w, sender: o.Event.Party, entry: o.Entry, goods: goods})
			}
		}
	}
	return all, nil
}

// tracedWarning is a received warning on goods that it concerns today.
type tracedWarning struct {
	receivedWarning
	concerns summary.Concerns
}

// traceReceivedWarnings follows each received warning to the goods that have its material today.
func (p *snapshot) traceReceivedWarnings() (map[ledger.ItemID][]tracedWarning, error) {
	if len(p.received) == 0 {
		return nil, nil
	}
	var sources []ledger.ItemID
	for _, w := range p.received {
		sources = append(sources, w.source())
	}
	heirs, err := p.service.lineage.HeirsOf(sources)
	if err != nil {
		return nil, err
	}

	// Until an offered piece has a summary, the book does not know the piece as an heir of its stones.
	for _, w := range p.received {
		if !slices.Contains(heirs[w.source()], w.goods) && w.Item != (ledger.ItemID{}) {
			sources, err := p.service.Book.SourcesOf([]ledger.ItemID{w.goods})
			if err != nil {
				return nil, err
			}
			if len(sources[w.goods]) == 0 {
				heirs[w.source()] = append(heirs[w.source()], w.goods)
			}
		}
	}
	summaries, err := p.service.presentSummaries(slices.Concat(slices.Collect(maps.Values(heirs))...))
	if err != nil {
		return nil, err
	}
	numbers, err := p.service.Book.LineNumbers()
	if err != nil {
		return nil, err
	}
	all := map[ledger.ItemID][]tracedWarning{}
	for _, w := range p.received {
		for _, item := range heirs[w.source()] {
			concerns := summary.Concerns{w.concern()}
			switch goods := summaries[item]; {
			case goods == nil: // a part of a lot that was split off by its sale, so the book has no row for it
			case w.Placed:
				concerns = placeAnswers(goods, concerns, partsFrom(goods, heirs[w.source()], w.Line, numbers))
			case goods.HasAnswer(concerns[0]):
				concerns = nil
			}
			if len(concerns) > 0 {
				all[item] = append(all[item], tracedWarning{w, concerns})
			}
		}
	}
	return all, nil
}

// addReceived adds to some concerns those of the received warnings that have a code.
func (p *snapshot) addReceived(all map[ledger.ItemID]summary.Concerns, code summary.Code) error {
	traced, err := p.receivedByItem()
	if err != nil {
		return err
	}
	for item, warnings := range traced {
		for _, w := range warnings {
			if w.concerns.Has(code) {
				all[item] = summary.List(slices.Concat(all[item], w.concerns)...)
			}
		}
	}
	return nil
}

// addReceivedOfRepairs gives customers' pieces the received warnings of the parts that repairs have set in them.
func (p *snapshot) addReceivedOfRepairs(all map[ledger.ItemID]summary.Concerns, repairs RepairParts) error {
	traced, err := p.receivedByItem()
	if err != nil {
		return err
	}
	parts := slices.DeleteFunc(slices.Collect(maps.Keys(traced)), func(item ledger.ItemID) bool {
		repair, wasSet := repairs.ByPart[item]
		return !wasSet || repair.Removed
	})
	if len(parts) == 0 {
		return nil
	}
	summaries, err := p.service.presentSummaries(parts)
	if err != nil {
		return err
	}
	for item, goods := range summaries {
		piece := repairs.ByPart[item].Piece
		for _, w := range traced[item] {
			if c := w.concern(); c.IsContraryAnswer() && len(goods.Parts) == 1 {
				c.Material = repairMaterial(goods.Parts[0].Matter)
				all[piece] = summary.List(append(all[piece], c)...)
			}
		}
	}
	return nil
}

// SameWarnings reports whether two lists of WarningsForOffer say the same.
func SameWarnings(a, b []OfferWarning) bool {
	return slices.EqualFunc(a, b, func(a, b OfferWarning) bool { return compareWarnings(a, b) == 0 })
}

// JoinWarnings returns the known warnings, followed by those of a second list that are new.
func JoinWarnings(known, more []OfferWarning) []OfferWarning {
	all := slices.Clone(known)
	for _, w := range more {
		if !slices.ContainsFunc(all, func(other OfferWarning) bool { return compareWarnings(w, other) == 0 }) {
			all = append(all, w)
		}
	}
	return all
}

func compareWarnings(a, b OfferWarning) int {
	return strings.Compare(book.JSONText(a), book.JSONText(b))
}

// placeOf returns the place of the material that a concern of goods is about.
func placeOf(c summary.Concern, goods *records.Summary) (_ records.PartPlace, found bool) {
	switch {
	case goods == nil:
	case c.Part > 0 && c.Part <= len(goods.Places):
		return goods.Places[c.Part-1], true
	case c.Material == "" && len(goods.Places) == 1:
		return goods.Places[0], true
	}
	return records.PartPlace{}, false
}
