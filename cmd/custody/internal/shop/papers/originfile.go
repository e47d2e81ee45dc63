package papers

import (
	"crypto/sha256"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/till/orderfile"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// OriginFile is list.File for the request r. For Shopify, it tells the texts of earlier files from the shop's own.
func (s *Service) OriginFile(list *OriginList, r OriginListRequest, as string, products *orderfile.Products) ([]byte, error) {
	if products == nil {
		return list.File(as, nil)
	}
	written, err := book.ExportedOrigin.All(s.book)
	if err != nil {
		return nil, err
	}
	hash := func(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }
	key := func(v orderfile.Value) string { return hash(fmt.Sprintf("%q %q", v.Handle, v.Text)) }
	products.Written = func(v orderfile.Value) bool {
		return written[key(v)] || v.Text != "" && written[hash(v.Text)]
	}
	products.Partial = r.Search != ""
	file, err := list.File(as, products)
	if err != nil {
		return nil, err
	}
	if products.Emptied != nil {
		list.Notes = append(list.Notes, "It empties what an earlier file set for products that are not in your stock: "+
			words.Some(products.Emptied, 10, "and")+".")
	}
	if products.Unsafe != nil {
		list.Notes = append(list.Notes, "It leaves out "+words.Some(products.Unsafe, len(products.Unsafe), "and")+
			": a title, option or SKU would run as a formula in a spreadsheet. Set or empty their origin in Shopify yourself.")
	}
	if products.Kept != nil {
		list.Notes = append(list.Notes, "It keeps the text or link of "+words.Some(products.Kept, len(products.Kept), "and")+
			", which may be your own. Check that it is still true. To have it replaced, empty it in Shopify and export again.")
	}
	if !products.ShowsOrigins() {
		list.Notes = append(list.Notes, "Your export has no column for custom.origin. If that field has text of your own, "+
			"do not import this file: define the field in Shopify, and export all columns again.")
	}
	var notes []book.Note
	for _, v := range products.Values {
		if !products.Written(v) {
			notes = append(notes, book.ExportedOrigin.Note(key(v), true))
		}
	}
	if notes == nil || s.core.Mail.CheckWrite() != nil {
		return file, nil
	}
	return file, s.core.WriteNotes(notes...)
}
