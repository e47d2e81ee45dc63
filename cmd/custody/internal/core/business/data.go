package business

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
)

// Data is the part of the book that front ends may use. Nothing in it changes goods, trade or the outbox.
type Data struct {
	Party    ledger.PartyID // zero for a reader that has none
	Settings Settings
	Files    Files
	Storage  Storage
	Lookups  Lookups
}

// DataOf returns the data of an open book.
func DataOf(b *book.Book) Data { return Data{b.Party, Settings{b}, Files{b}, Storage{b}, Lookups{b}} }

// Peek calls read if the account has a book that opens. It creates none, and needs no node.
func Peek(a *account.Account, read func(Data)) {
	if a.BookPath() == "" {
		return
	}
	if b, err := a.Book(); err == nil {
		defer b.Close()
		read(DataOf(b))
	}
}
