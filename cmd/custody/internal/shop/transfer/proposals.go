package transfer

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/proposal"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// readProposals returns the proposals in the folder of a reply, by declared item.
func readProposals(folder fs.FS) (map[string][]proposal.Change, error) {
	text, err := readFile(folder, proposal.ReplyFile)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	byItem, err := proposal.ParseReply(text)
	if err != nil {
		return nil, altered(fmt.Errorf("%s: %w", proposal.ReplyFile, err))
	}
	return byItem, nil
}

// noteProposal has the book keep what a reply proposes about matched goods.
func (n *newsPlanner) noteProposal(ctx context.Context, m *match) error {
	changes, isProposed := n.proposedFor(m)
	if !isProposed {
		return nil
	}
	id := unrecorded.ProposalID(m.own.ID)
	var last unrecorded.Received
	if _, err := n.book.DecodeNote(unrecorded.ReceivedProposals, id, &last); err != nil {
		return err
	}
	all := proposal.Replace(last.Changes, changes)
	if book.JSONText(all) == book.JSONText(last.Changes) {
		return nil
	}
	mayAdopt, err := n.core.OnVersion5(ctx)
	if err != nil {
		return err
	}
	notice := "The supplier corrects your " + n.core.RowLabel(m.own) + ": " + proposal.Text(all) + "."
	advice := " After this import, you can adopt that proposal."
	if !mayAdopt {
		advice = " Your papers warn of that until you fix the record by hand, or adopt the proposal under rules version 5."
	}
	n.Notices = append(n.Notices, notice+advice)
	n.notes = append(n.notes, book.Note{Kind: unrecorded.ReceivedProposals, Subject: id, Value: book.JSONText(unrecorded.Received{
		Item: m.own.ID, Bought: m.own.View.GetRegisteredIndex(), Size: n.core.Synced(), Serial: last.Serial + 1, Changes: all,
	})})
	return nil
}

// proposedFor returns the changes of the lines that some goods may be. No changes with isProposed are a withdrawal.
func (n *newsPlanner) proposedFor(m *match) (changes []proposal.Change, isProposed bool) {
	lines := map[string]int{} // that have each change
	for _, l := range m.lines {
		listed, has := n.declaration.proposals[l.item.ID]
		if !has || l.from.checkSold(l.item) != nil {
			continue
		}
		isProposed = isProposed || len(listed) == 0
		for _, c := range listed {
			if !l.bearsOut(c) {
				n.Notices = words.AppendOnce(n.Notices, "The reply proposes a correction of "+l.Stock+
					" that its declaration does not show, so it is left out: "+c.String()+". Ask the supplier.")
				continue
			}
			isProposed = true
			c.Item = m.own.ID
			c.Now = maps.Clone(c.Now)
			for _, name := range []string{"mine", "producer", "refiner"} {
				if n.filer.IsPrivate(c.Now[name]) { // it would name the supplier on the ledger
					c.Now[name] = ""
				}
			}
			key := book.JSONText(c)
			if lines[key] == 0 && len(changes) < proposal.ChangesMax {
				changes = append(changes, c)
			}
			lines[key]++
		}
	}
	for i, c := range changes {
		changes[i].Mixed = c.Mixed || lines[book.JSONText(c)] < len(m.lines)
	}
	return changes, isProposed
}

// bearsOut reports whether the verified declaration supports a change, whose own file nobody has signed: the declared
// goods have the new values, or the declarant reports that its own supplier contradicts them.
func (l *Line) bearsOut(c proposal.Change) bool {
	if len(l.item.Answers()) > 0 {
		return true
	}
	_, goods := l.item.Goods()
	parts := make([]part, len(goods.Parts))
	for i, p := range goods.Parts {
		parts[i] = part{Part: p}
	}
	declared := &Restated{}
	c.Reverts = false
	err := declared.register(goods, parts, custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER)
	return err == nil && c.IsIn(declared.Registration)
}

// mayBeCorrected is like mayBe, but also takes a line that differs from the goods only by what the reply corrects.
func (r *planner) mayBeCorrected(p origin.Purchased) func(*Line) bool {
	fitsAsRegistered := mayBe(p.ID, p.View.Registration)
	return func(l *Line) bool {
		if fitsAsRegistered(l) {
			return true
		}
		values := typedgoods.Values{}
		for _, c := range r.declaration.proposals[l.item.ID] {
			before := proposal.Change{Line: c.Line, Material: c.Material, Now: c.Was}
			if lacking, _ := c.Against(p.View.Registration); c.Adds() || c.Drops() || before.IsIn(p.View.Registration) {
				maps.Copy(values, lacking.Values())
			}
		}
		if len(values) == 0 {
			return false
		}
		corrected, _, err := typedgoods.Restate(p.View.Registration, values, nil)
		return err == nil && mayBe(p.ID, corrected)(l)
	}
}
