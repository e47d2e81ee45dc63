package relay

import "github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"

// The kinds of notes whose values are types of this package. Package book describes each kind.
var (
	customerNote = book.Bind[customer](book.AskingCustomer)
	requestNote  = book.Bind[request](book.CustomerRequest)
	matchNote    = book.Bind[handMatch](book.CustomerMatch)
	unpostedNote = book.Bind[unposted](book.UnpostedRequest)
)
