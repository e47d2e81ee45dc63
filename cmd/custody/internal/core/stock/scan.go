package stock

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Scanned returns the item of a tag, label, id, stock number or report number. Unlike ResolveItem it asks no node,
// and takes no name, and no part of an id other than the short id that messages show. A stray barcode could match those.
func (s *Service) Scanned(text string) (*Item, error) {
	text = strings.TrimSpace(text)
	if text == "" || len(text) > parse.ScanBytesMax {
		return nil, fault.New(fault.Invalid, "code", "expected a tag, a label or a stock number")
	}
	if id, err := ledger.ParseItemID(words.Unspaced(text)); err == nil {
		return s.Item(id)
	}
	byNumber := func(text string) ([]*book.Row, error) { return s.byNumber(text, nil) }
	for _, find := range []func(string) ([]*book.Row, error){s.byScan, byNumber, s.byReference, s.byShortID} {
		rows, err := find(text)
		if err != nil {
			return nil, err
		}
		if len(rows) == 0 {
			continue
		}
		id, err := s.only(text, rows, nil)
		if err != nil {
			return nil, fault.New(fault.Invalid, "code", "%w", err)
		}
		return s.Item(id)
	}
	return nil, fault.New(business.UnknownItem, "", "%w: none of your goods has the code %.60q%s", business.ErrUnknown, text, TypoHint(text))
}

// byShortID finds the item whose short id is exactly a text.
func (s *Service) byShortID(text string) ([]*book.Row, error) {
	prefix := strings.ToUpper(text)
	rows, err := s.Book.Rows(book.WithPrefix(prefix))
	return slices.DeleteFunc(rows, func(row *book.Row) bool { return s.ShortID(row.ID) != prefix }), err
}

// TypoHint returns a clause to append if a code looks like a mistyped tag, or "".
func TypoHint(code string) string {
	if parse.IsMistypedTag(code) {
		return "; if it is from a tag, a digit is wrong, so scan or type it again"
	}
	return ""
}

// scannedPrefix returns the id, or its start, that the text of a tag or share link stands for.
func scannedPrefix(b *book.Book, text string) (string, bool) {
	if item, ok := parse.ShareLink(text, b.Ledger); ok {
		return item.String(), true
	}
	return parse.Tag(text)
}

// byScan finds the goods that a tag or share link is on today.
func (s *Service) byScan(text string) ([]*book.Row, error) {
	prefix, ok := scannedPrefix(s.Book, text)
	if !ok {
		return nil, nil
	}
	rows, err := s.Book.Rows(book.WithPrefix(prefix))
	if err == nil && len(rows) == 0 {
		rows, err = s.Book.Rows(book.WithOldTag(prefix))
	}
	if err != nil {
		return nil, err
	}
	if len(rows) > 1 {
		return nil, fault.New(fault.Invalid, "code", "two of your items have this code; type the stock number instead")
	}
	return s.CurrentRows(rows)
}

// CurrentRows replaces used-up items by their successors, as far as the book knows any.
func (s *Service) CurrentRows(rows []*book.Row) (found []*book.Row, err error) {
	for ; len(rows) > 0; rows = rows[1:] {
		next, err := successors(s.Book, rows[0])
		if err != nil {
			return nil, err
		}
		if rows = append(rows, next...); len(next) == 0 {
			found = append(found, rows[0])
		}
	}
	return found, nil
}

// successors returns the new items that the same goods have become: the rest of a parcel, a reworked piece,
// a recut stone, or all parts of a split that has no rest. What was melted or made into something else has none.
func successors(b *book.Book, old *book.Row) ([]*book.Row, error) {
	outputs, err := b.OutputsOf(old)
	if len(outputs) == 0 || err != nil {
		return nil, err
	}
	rest, restErr := book.Rest.Get(b, outputs[0].ID)
	isSplit, splitErr := b.IsSplitOff(outputs[0].ID)
	if err := cmp.Or(restErr, splitErr); err != nil || rest {
		return outputs[:1], err
	}
	if isSplit {
		if i := slices.IndexFunc(outputs, func(r *book.Row) bool { return old.Stock != "" && r.Stock == old.Stock }); i >= 0 {
			return outputs[i : i+1], nil
		}
		return outputs, nil
	}
	was := old.View.GetMatter()
	return slices.DeleteFunc(outputs, func(r *book.Row) bool {
		is := r.View.GetMatter()
		return is.GetForm() != was.GetForm() || is.GetMaterial() != was.GetMaterial() || is.GetForm() == custodyv1.Form_FORM_BULK
	}), nil
}
