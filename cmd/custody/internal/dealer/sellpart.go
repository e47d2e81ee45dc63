package dealer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// AllPiecesGo is the code of the warning that a sale is of all of several equal pieces.
const AllPiecesGo fault.Code = "all-pieces-go"

// The outputs of the split that comes before the sale of some equal pieces.
const (
	keptOutput = iota
	soldOutput
)

// separate makes a release one of count of several equal pieces. A count of 0 stands for all.
func (s *Service) separate(ctx context.Context, p *Plan, count uint32) error {
	m := p.Line.View.GetMatter()
	several := m.GetForm() == custodyv1.Form_FORM_PIECE && m.Count > 1
	switch {
	case count == 0 && several:
		p.warn(Warning{Code: AllPiecesGo, Routine: true, Message: fmt.Sprintf("All %d pieces go, and a price is for all of them.", m.Count)})
		return nil
	case count == 0, count == m.GetCount(), count == 1 && m.GetForm() == custodyv1.Form_FORM_PIECE && !several:
		return nil
	case !several:
		return fault.New(fault.Invalid, "part", "%s is not several equal pieces; sell all of it, or split it first", p.Line.Title())
	case count > m.Count:
		return fault.New(fault.Invalid, "part", "there are only %d pieces: expected 1 to %[1]d", m.Count)
	}
	split, err := s.PlanTransform(ctx, Transformation{
		Process: custodyv1.Process_PROCESS_SPLIT, Items: []ledger.ItemID{p.Item},
		Out: []string{keptOutput: equalPieces(m, m.Count-count), soldOutput: equalPieces(m, count)},
	})
	if err != nil {
		return err
	}
	if split.change.Label, err = s.labelOf(p.Item); err != nil {
		return err
	}
	p.change.Label = split.change.Label
	if p.change.Label.Stock, err = s.nextStockNumber(p.change.Label.Stock); err != nil {
		return err
	}
	p.split = split
	sold := *p.Line
	sold.Label = fmt.Sprintf("%d of %s", count, p.Line.Label)
	p.Line = &sold
	return nil
}

func equalPieces(m *custodyv1.MatterView, count uint32) string {
	text := "form=piece"
	if count > 1 {
		text += fmt.Sprint(" count=", count)
	}
	if each := m.Micrograms / uint64(m.Count); each > 0 {
		text += " mass=" + vocabulary.Decimal(each*uint64(count), custodyv1.Unit_UNIT_GRAM) + "g"
	}
	return text
}

func (s *Service) labelOf(item ledger.ItemID) (Label, error) {
	private, err := s.Book.PrivateOf(item)
	if err != nil {
		return Label{}, err
	}
	l := Label{Stock: private.Stock, Name: private.Name, Price: private.Price}
	if private.Details != "" {
		if err := json.Unmarshal([]byte(private.Details), &l.Details); err != nil {
			return Label{}, err
		}
	}
	l.Picture, _, err = s.Book.Picture(item)
	return l, err
}

// nextStockNumber returns the first of C-1.1, C-1.2 and so on that no item has had.
func (s *Service) nextStockNumber(stock string) (string, error) {
	if stock == "" {
		return "", nil
	}
	for n := 1; ; n++ {
		next := fmt.Sprint(stock, ".", n)
		if rows, err := s.Book.Rows(book.WithStock(next)); len(rows) == 0 || err != nil {
			return next, err
		}
	}
}

// after returns the release of the pieces that a signed split has separated.
func (p *Plan) after(split ledger.EventID) *Plan {
	next := *p
	next.Item = ledger.NewItemID(split, soldOutput)
	release := proto.CloneOf(p.body.(*custodyv1.Release))
	release.Item = &custodyv1.ItemRef{Item: next.Item[:], Prev: split[:]}
	next.body = release
	return &next
}

// ParseCount reads a number of pieces. Empty text is 0, which stands for all.
func ParseCount(text string) (uint32, error) {
	if text == "" {
		return 0, nil
	}
	count, err := strconv.ParseUint(text, 10, 32)
	if err != nil || count == 0 {
		return 0, errors.New("expected a number of pieces, such as 1")
	}
	return uint32(count), nil
}
