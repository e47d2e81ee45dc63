package relay

import (
	"archive/zip"
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/proposal"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/ledger"
)

// addProposals adds the corrections of the declared goods to the archive of a reply, if they have any.
func (s *Service) addProposals(r *Reply, z *zip.Writer, sales []sold, declared map[ledger.ItemID]*declaration.Item) error {
	bySale, err := s.core.Unrecorded.ProposalsBySale()
	if err != nil {
		return err
	}
	byItem := map[string][]proposal.Change{}
	for _, sale := range sales {
		outgoing, isProposed := bySale[sale.Event]
		if !isProposed || declared[sale.Item] == nil {
			continue
		}
		r.notes = append(r.notes, unrecorded.ToldProposalNote(sale.Event, outgoing.Changes))
		whole, err := s.core.Records.WithParts(sale.row.Copy, 0)
		if err != nil {
			return err
		}
		places := whole.Places()
		changes := []proposal.Change{} // an empty list withdraws an earlier one
		for _, c := range outgoing.Changes {
			if c.Item != (ledger.ItemID{}) { // on another ledger, a set item is a line of its piece
				c.Line = cmp.Or(slices.Index(places, records.PartPlace{Item: c.Item, Line: uint32(c.Line)})+1, c.Line)
				c.Item = ledger.ItemID{}
			}
			changes = append(changes, c)
		}
		byItem[declared[sale.Item].ID] = changes
	}
	if len(byItem) == 0 {
		return nil
	}
	return addFile(z, proposal.ReplyFile, []byte(book.JSONText(byItem)))
}
