package dealer

import (
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/proof"
	"github.com/custodyledger/custodyledger/deploy/policies"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// repairParts ties the goods that went from stock into customers' pieces to those pieces. The ledger lists such a part
// on the piece without its record, so only the book can carry the part's stops and warnings over.
type repairParts struct {
	byPart  map[ledger.ItemID]book.RepairPart
	inPiece map[ledger.ItemID][]ledger.ItemID // the parts that a piece still has
}

// repairParts reads the book once for each of its states. The result is shared.
func (s *Service) repairParts() (repairParts, error) {
	now, err := s.snapshot()
	if err != nil {
		return repairParts{}, err
	}
	return now.repairParts()
}

func (s *Service) readRepairParts() (repairParts, error) {
	all, err := s.Book.RepairParts()
	if err != nil {
		return repairParts{}, err
	}
	r := repairParts{byPart: map[ledger.ItemID]book.RepairPart{}, inPiece: map[ledger.ItemID][]ledger.ItemID{}}
	for _, p := range all {
		r.byPart[p.Part] = p
		if !p.Removed {
			r.inPiece[p.Piece] = append(r.inPiece[p.Piece], p.Part)
		}
	}
	return r, nil
}

// RepairedWith returns the customer's piece that an item went into during a repair.
func (s *Service) RepairedWith(item ledger.ItemID) (piece ledger.ItemID, found bool) {
	repairs, _ := s.repairParts() // lists and plans report the error
	p, found := repairs.byPart[item]
	return p.Piece, found
}

// repairMaterial names a part that a repair has set. The name differs from that of the piece's own parts, so that a
// concern of the new stone does not dispute the stones that the piece was sold with.
func repairMaterial(m rules.Matter) string { return summary.MaterialOf(m) + addedInRepair }

const addedInRepair = " added in a repair"

// IsOfRepairPart reports whether a piece has a concern from a part that a repair has set in it.
func IsOfRepairPart(c summary.Concern) bool { return strings.HasSuffix(c.Material, addedInRepair) }

// findUnrecorded adds to the contrary answers what the records of the parts of repairs say against the pieces.
func (p *snapshot) findUnrecorded() (map[ledger.ItemID]summary.Concerns, error) {
	answers, err := p.answers()
	if err != nil {
		return nil, err
	}
	repairs, err := p.repairParts()
	if err != nil || len(repairs.inPiece) == 0 {
		return answers, err
	}
	parts, err := p.service.Summaries(slices.Concat(slices.Collect(maps.Values(repairs.inPiece))...)...)
	if err != nil {
		return nil, err
	}
	all := map[ledger.ItemID]summary.Concerns{}
	maps.Copy(all, answers)
	for item, goods := range parts {
		if news := newsOfRepairPart(goods.Summary); len(news) > 0 {
			piece := repairs.byPart[item].Piece
			all[piece] = summary.List(slices.Concat(all[piece], news)...)
		}
	}
	return all, nil
}

// newsOfRepairPart returns the concerns summary.RepairPartUnrecorded that a part gives to the piece that it was set in.
func newsOfRepairPart(goods *summary.Summary) (news summary.Concerns) {
	if len(goods.Parts) == 0 {
		return nil
	}
	add := func(ground string, found summary.Finding) {
		news = append(news, summary.Concern{
			Code: summary.RepairPartUnrecorded, Material: repairMaterial(goods.Parts[0].Matter), Ground: ground, Found: found,
		})
	}
	var countries []string
	for _, part := range goods.Parts {
		countries = append(countries, policies.Listed(part)...)
	}
	for _, c := range goods.Concerns {
		switch {
		case !c.Unsettled() || !IsChecked(c) || c.Private():
		case c.Found.Nature != "":
			add(summary.OtherNature, summary.Finding{Nature: c.Found.Nature})
		case c.Found.Kind == labGrown:
			add(summary.OtherNature, summary.Finding{Nature: labGrown})
		case len(c.Found.Countries) > 0:
			countries = append(countries, c.Found.Countries...)
		default:
			add("", summary.Finding{})
		}
	}
	if len(countries) > 0 {
		slices.Sort(countries)
		add(summary.OtherOrigin, summary.Finding{Countries: slices.Compact(countries)})
	}
	return news
}

// repairConcerns returns the stops and warnings of the parts that repairs have set in a piece, as of the last sync.
func (s *Service) repairConcerns(
	piece ledger.ItemID, repairs repairParts, noted map[ledger.ItemID]summary.Concerns,
) (concerns summary.Concerns, _ error) {
	parts := repairs.inPiece[piece]
	if len(parts) == 0 {
		return nil, nil
	}
	rows, err := s.Book.Rows(book.WithID(parts...).At(book.Gone))
	if err != nil {
		return nil, err
	}
	for _, row := range rows {
		material := proof.MatterOf(row.ID, row.View.GetMatter())
		material.Species = row.View.GetMatter().GetSpecies()
		for _, c := range s.concernsOf(row).With(noted[row.ID]...) {
			// A corrected weight or karat is about the part's own record, and gives no figure of the piece.
			if !c.Unsettled() || !IsChecked(c) || c.Corrects() {
				continue
			}
			c.Part = 0
			c.Material = repairMaterial(material)
			concerns = concerns.With(c)
		}
	}
	return concerns, nil
}

// addRepairConcerns gives a piece its repairConcerns.
func (s *Service) addRepairConcerns(l *Line, repairs repairParts, noted map[ledger.ItemID]summary.Concerns) {
	concerns, err := s.repairConcerns(l.ID, repairs, noted)
	if err != nil {
		l.MarkUnchecked()
	} else if len(concerns) > 0 {
		l.Concerns = l.Concerns.With(concerns...)
	}
}

// ConcernsBeyondRecord returns, by item, all that speaks against goods and that their own record lacks: the
// NotedConcerns, and the concerns of the parts that repairs have set. It asks no node.
func (s *Service) ConcernsBeyondRecord() (map[ledger.ItemID]summary.Concerns, error) {
	noted, err := s.NotedConcerns()
	if err != nil {
		return nil, err
	}
	repairs, err := s.repairParts()
	if err != nil || len(repairs.inPiece) == 0 {
		return noted, err
	}
	unrecorded, err := s.ContraryAnswers()
	if err != nil {
		return nil, err
	}
	all := map[ledger.ItemID]summary.Concerns{}
	maps.Copy(all, noted)
	for piece := range repairs.inPiece {
		concerns, err := s.repairConcerns(piece, repairs, noted)
		if err != nil {
			return nil, err
		}
		concerns = concerns.With(unrecorded[piece]...)
		if len(concerns) > 0 {
			all[piece] = all[piece].With(concerns...)
		}
	}
	return all, nil
}

// piecesOf returns the pieces that still have one of some parts.
func piecesOf(r repairParts, parts []*Line) (pieces []ledger.ItemID) {
	for _, l := range parts {
		if p, found := r.byPart[l.ID]; found && !p.Removed {
			pieces = append(pieces, p.Piece)
		}
	}
	return pieces
}

// withRepairedPieces puts each piece in the place of the parts that repairs have set in it, since the piece is what its
// owner knows. A part stays if its piece was taken apart or has left the business.
func (s *Service) withRepairedPieces(lines []*Line) ([]*Line, error) {
	repairs, err := s.repairParts()
	if err != nil {
		return lines, err
	}
	ids := piecesOf(repairs, lines)
	if len(ids) == 0 {
		return lines, nil
	}
	pieces, err := s.Lines(book.WithID(ids...))
	if err != nil {
		return lines, err
	}
	for _, piece := range pieces {
		if piece.left {
			continue
		}
		lines = slices.DeleteFunc(lines, func(l *Line) bool {
			isPart := l.State == Gone && slices.Contains(repairs.inPiece[piece.ID], l.ID)
			return isPart || l.ID == piece.ID
		})
		lines = append(lines, piece)
	}
	return lines, nil
}
