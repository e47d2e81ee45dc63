package syncing

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/keylog"
)

// The kinds of notes whose values are types of this package. Package book describes each kind.
var (
	disputeKind = book.Bind[disputeNote](book.Dispute)
	keyMisuse   = book.Bind[keylog.Misuse](book.KeyMisuse)
)
