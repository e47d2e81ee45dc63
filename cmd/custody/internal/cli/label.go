package cli

import (
	"fmt"
	"maps"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// LabelFlags fill the private book's record of an item.
type LabelFlags struct {
	Stock, Name, Price, Photo string
	Size, Model, Note         string
}

// Add adds them, but for a --model that means something else.
func (l *LabelFlags) Add(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringVar(&l.Stock, "stock", "", "your stock `number` for it")
	f.StringVar(&l.Name, "name", "", "what you call it, such as 'solitaire ring'; goes with the goods, not on the ledger")
	f.StringVar(&l.Price, "price", "", "your price, such as 4500EUR; no node can read it")
	f.StringVar(&l.Photo, "photo", "", "`file` with a picture for your lists and printouts")
	f.StringVar(&l.Size, "size", "", "size of a ring or length of a chain; stays in your book")
	f.StringVar(&l.Note, "note", "", "a remark; stays in your book")
	if f.Lookup("model") == nil {
		f.StringVar(&l.Model, "model", "", "the maker's model; stays in your book")
	}
}

// Read checks the flags and reads the picture.
func (l *LabelFlags) Read(a *App) (label business.Label, err error) {
	label = business.Label{Stock: l.Stock, Name: words.OneLine(l.Name), Details: map[string]string{"size": l.Size, "model": l.Model, "note": l.Note}}
	maps.DeleteFunc(label.Details, func(_, value string) bool { return value == "" })
	if label.Price, err = a.ParsePrice(l.Price); err != nil || l.Photo == "" {
		return label, err
	}
	picture, err := keyfile.ReadLimited(l.Photo, book.PictureBytesMax)
	if err == nil {
		err = book.CheckPicture(picture)
	}
	if err != nil {
		return label, fmt.Errorf("--photo: %w", err)
	}
	label.Picture = picture
	return label, nil
}
