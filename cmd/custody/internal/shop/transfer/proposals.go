package transfer

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/proposal"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/matching"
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
	if _, err := unrecorded.ReceivedProposals.Read(n.book, id, &last); err != nil {
		return err
	}
	all := proposal.Replace(last.Changes, changes)
	if book.JSONText(all) == book.JSONText(last.Changes) {
		return nil
	}
	notice := "The supplier corrects your " + n.core.RowLabel(m.own) + ": " + proposal.Text(all) + "."
	n.Notices = append(n.Notices, notice+" After this import, you can adopt that proposal.")
	n.notes = append(n.notes, unrecorded.ReceivedProposals.Note(id, unrecorded.Received{
		Item: m.own.ID, Bought: m.own.View.GetRegisteredIndex(), Size: n.core.Synced(), Serial: last.Serial + 1, Changes: all,
	}))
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
	c.Reverts = false
	declared := l.asRegistration()
	return declared != nil && c.IsIn(declared)
}

// asRegistration returns the declared goods in the form that changes are compared with, or nil if they have none.
func (l *Line) asRegistration() *custodyv1.ItemRegister {
	_, goods := l.item.Goods()
	parts := make([]part, len(goods.Parts))
	for i, p := range goods.Parts {
		parts[i] = part{Part: p}
	}
	declared := &Restated{}
	if declared.register(goods, parts, custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER) != nil {
		return nil
	}
	return declared.Registration
}

// earlierFacts describes a line as it was before the corrections that come with it.
func (r *planner) earlierFacts(l *Line) (earlier []matching.Facts) {
	if changes := r.declaration.proposals[l.item.ID]; len(changes) > 0 {
		earlier = matching.BeforeChanges(l.asRegistration(), changes)
	}
	if l.item.Figures() != nil { // only the supplier's book has those corrections
		_, recorded := l.item.Goods()
		earlier = append(earlier, matching.OfSummary(recorded))
	}
	return earlier
}
