package ledger

import "time"

// How long events, offers and memos may last, inclusively.
const (
	// NotAfterMax is how far past its recorded time an event's not_after may lie.
	NotAfterMax = 90 * 24 * time.Hour
	// NotAfterDefault is what clients put in unless told otherwise.
	NotAfterDefault = 7 * 24 * time.Hour
	// OccurredAheadMax is how far an event's own time may run ahead of the ledger's,
	// and so how far one on an item may lie behind the one before it.
	OccurredAheadMax = 5 * time.Minute
	// OfferTermMax is how far past its recorded time an offer may expire.
	OfferTermMax = 366 * 24 * time.Hour
	// NeverLeftMax is how long after a release a reentry may say that the goods never left.
	NeverLeftMax = 7 * 24 * time.Hour
	// MemoTermMax is how far past its recorded time a memo may end.
	MemoTermMax = 5 * 366 * 24 * time.Hour
)
