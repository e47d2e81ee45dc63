package ledger

// Limits of the format. Each holds inclusively and is tested at the limit and
// one past it.
const (
	// EntryBytesMax is the largest encoded entry (C2SP tlog-tiles entry bundles
	// carry a 16-bit length).
	EntryBytesMax = 65_535
	// EventBytesMax leaves room in an entry for eight signatures and all links.
	EventBytesMax = 56_000
	// SignersMax is the number of keys that may sign one event.
	SignersMax = 8
	// GroupEventsMax is the number of events in one group.
	GroupEventsMax = 1_000
	// ChangeItemsMax is the number of items a change of matter may name.
	ChangeItemsMax = 500
	// linksMax is the number of links of an entry: one for each party, of which an
	// event names at most as many as sign it beside the acting one, and one for each
	// item.
	linksMax = 1 + 2*SignersMax + ChangeItemsMax
	// handoverProofMax is the number of hashes of the consistency proof in a
	// handover: no tree of 2^64 leaves or fewer needs more.
	handoverProofMax = 65
	// CommitmentsMax is the number of private fields of one event.
	CommitmentsMax = 8
	// OriginComponentsMax is the number of origin components of one item.
	OriginComponentsMax = 64
	// CountriesMax is the number of possible countries of one component.
	CountriesMax = 64
	// BillLinesMax is the number of parts without ids of one piece, and of additions.
	BillLinesMax = 256
	// ChildrenMax is the number of items set in one piece; a piece can be taken
	// apart by one event.
	ChildrenMax = 400
	// NestingMax is how deep in a piece the part that a document names may be set.
	NestingMax = 8
	// balancesMax is the number of substances of one change of matter.
	balancesMax = 16
	// TreatmentsMax is the number of treatment codes of one item.
	TreatmentsMax = 19
	// TermsMax is how deep goods may be lent on.
	TermsMax = 8
	// DisputesMax and HoldsMax are the numbers of open ones on one item.
	DisputesMax = 16
	HoldsMax    = 16
	// PastValuesMax is the number of owners, of concerns and of each kind of name in a past outside the ledger.
	PastValuesMax = 64
	// TitlePartsMax is the largest number of parts of one owner.
	TitlePartsMax = 1_000_000
	// DeclaredBytesMax is the length of a mass as it was declared.
	DeclaredBytesMax = 24
	// OutsideIDsMax is the number of outside ids of one item.
	OutsideIDsMax = 8
	// StringBytesMax is the length of any string in an event, in bytes.
	StringBytesMax = 64
	// OpeningValueBytesMax is the length of an opened private value, in bytes.
	OpeningValueBytesMax = 256
	// MassMicrogramsMax is the largest mass, safe in a JSON number.
	MassMicrogramsMax = 9_000_000_000_000_000
	// PiecesMax is the largest count of a parcel.
	PiecesMax = 1_000_000_000
)
