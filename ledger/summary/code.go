package summary

import (
	"fmt"
	"slices"
)

// Rank says how serious a concern is.
type Rank uint8

// The ranks, in ascending order. Zero stands for no concern.
const (
	Note    Rank = iota + 1 // shown in details only
	Warning                 // shown in every output, which is then never green
	Stop                    // shown first in every output; screening is never clear, and selling asks
)

var rankNames = []string{"", "note", "warning", "stop"}

// String returns "note", "warning", "stop", or "" for zero.
func (r Rank) String() string { return rankNames[min(r, Stop)] }

// MarshalText implements encoding.TextMarshaler.
func (r Rank) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (r *Rank) UnmarshalText(text []byte) error {
	at := slices.Index(rankNames, string(text))
	if at < 0 {
		return fmt.Errorf("summary: %.40q is not a rank", text)
	}
	*r = Rank(at)
	return nil
}

// Code identifies a kind of concern. Codes never change. A reader shows one that it does not know at its rank.
type Code string

// The stops. Comments name the values that a Concern may have.
const (
	Stolen         Code = "stolen"
	Lost           Code = "lost"
	Held           Code = "held"            // Ground: the authority
	Recalled       Code = "recalled"        // Ground; Detail: "item", "document" or a producer
	StolenNumber   Code = "stolen-number"   // Detail: the number
	DocumentForged Code = "document-forged" // Ground: "file" if another filing of the same file was withdrawn
	DocumentDenied Code = "document-denied" // Ground: "file" or "number" if another filing was denied
	DisputeUpheld  Code = "dispute-upheld"  // Ground, At; Detail: "inherited" if it was about other goods in the record
	OtherStop      Code = "other-stop"      // only with Past
)

// The warnings.
const (
	DisputeOpen       Code = "dispute-open"       // Ground
	NatureFound       Code = "nature-found"       // Found.Nature, Count
	OriginFound       Code = "origin-found"       // Found
	TreatmentFound    Code = "treatment-found"    // Found.Treatments
	DocumentsDiffer   Code = "documents-differ"   // Ground: "origin", with Found and Was, or "treatment"
	FindingWithdrawn  Code = "finding-withdrawn"  // Ground: the reason; Found
	DocumentWithdrawn Code = "document-withdrawn" // Ground: the reason
	DocumentReused    Code = "document-reused"    // Ground: "quantity", "number", "file" or, as a note, "dropped"; Detail: the number
	DeniedByOther     Code = "denied-by-other"    // Issuers: the accredited party that denied another issuer's document; or Ground: "file"
	IssuerRevoked     Code = "issuer-revoked"
	NumberContested   Code = "number-contested"
	OriginCorrected   Code = "origin-corrected" // Was, Found, At
	Downgraded        Code = "downgraded"       // Found
	Upgraded          Code = "upgraded"         // Changes, At; Ground: AfterSale, AfterDocument, AfterSplit or AtBorder
	LotAmended        Code = "lot-amended"      // Changes
	OtherWarning      Code = "other-warning"    // only with Past
	Damaged           Code = "damaged"
	NotChecked        Code = "not-checked" // Ground: NoAdvisories, NoRecalls, NoRecord, NoParts or NoNews
)

// The grounds of Upgraded.
const (
	AfterSale     = "sale"
	AfterDocument = "document"
	AfterSplit    = "split"  // the reader's entries do not show whether another item of the lot was sold
	AtBorder      = "border" // the goods crossed without a Kimberley certificate, and another record of them needs one
)

// The grounds of NotChecked.
const (
	NoAdvisories = "advisories" // later news on the documents and ancestors is missing
	NoRecalls    = "recalls"    // only news that names no item is missing, such as a producer's recall
	NoRecord     = "record"     // the reader has a node's description, but not the entries
	NoParts      = "parts"      // a bundle is about a piece, but not about the items set in it
	NoNews       = "news"       // the node does not say what became of goods that have left
)

// The private warnings, which only a dealer's book can raise. They are for whoever sells or prints.
const (
	SupplierListed   Code = "supplier-listed"   // Detail: the name
	ScreeningFlagged Code = "screening-flagged" // Detail: the rules; Ground: none, or Undetermined
	CountryListed    Code = "country-listed"    // Found.Countries; or Ground: ListedName, with the name in Detail
)

// The grounds of the private warnings.
const (
	Undetermined = "undetermined" // a listed country or name was stated, but no rule matches for certain
	ListedName   = "name"         // of a refiner, or of the maker of a bar
)

// AnswerUnrecorded is the warning that a supplier's answer contradicts the record, and is not on the ledger. Only a
// dealer's book can raise it, but it is not private: that dealer's papers give it. Its Ground is OtherOrigin or OtherNature.
const AnswerUnrecorded Code = "answer-unrecorded"

// RepairPartUnrecorded is the warning that a part which a repair has set in a piece has bad news or a listed country in
// its own record. The record of the piece lacks that, so the repairer's papers give it from the book, like
// AnswerUnrecorded. Its Ground is OtherOrigin or OtherNature with Found, or none for any other stop or warning.
// No check page meets it, so it is not among Codes.
const RepairPartUnrecorded Code = "repair-part-unrecorded"

// Private warnings that a dealer's book raises against the record itself, each with one of Changes. The dealer's papers
// give them as its own word. No check page meets them, so they are not among Codes.
const (
	OriginMisread   Code = "origin-misread"    // an import took the countries from words that do not state them
	CorrectedInBook Code = "corrected-in-book" // the rules allowed no amendment
)

// The notes.
const (
	Amended         Code = "amended" // Changes; At, or the Ground ByOwner and Concern.RevisedMonth
	SaleVoided      Code = "sale-voided"
	AnswerWithdrawn Code = "answer-withdrawn" // Found
	FindingCleared  Code = "finding-cleared"  // Found
	ClaimedFirst    Code = "claimed-first"
	DocumentExpired Code = "document-expired" // At
	InTransit       Code = "in-transit"
	IdentityStated  Code = "identity-stated"
	CutLoss         Code = "cut-loss"        // Count: thousandths
	NoKnownOutput   Code = "no-known-output" // Found.Countries; Detail: "diamond" or "gold"
	CustomsOrigin   Code = "customs-origin"  // Found.Countries
	Sorted          Code = "sorted"          // only in version 2
)

var (
	stops    = []Code{Stolen, Lost, Held, Recalled, StolenNumber, DocumentForged, DocumentDenied, DisputeUpheld, OtherStop}
	private  = []Code{SupplierListed, ScreeningFlagged, CountryListed}
	ofBook   = []Code{SupplierListed, ScreeningFlagged, AnswerUnrecorded, CountryListed}
	warnings = []Code{
		DisputeOpen, NatureFound, OriginFound, TreatmentFound, DocumentsDiffer, FindingWithdrawn, DocumentWithdrawn,
		DocumentReused, DeniedByOther, IssuerRevoked, NumberContested, OriginCorrected, Downgraded, Upgraded, LotAmended,
		Damaged, OtherWarning, NotChecked,
	}
	notes = []Code{
		AnswerWithdrawn, FindingCleared, ClaimedFirst, DocumentExpired, InTransit, IdentityStated, CutLoss, NoKnownOutput,
		CustomsOrigin, Amended, SaleVoided, Sorted,
	}
	codes = slices.Concat(stops, ofBook, warnings, notes)
)

// Codes returns the codes, the most serious first.
func Codes() []Code { return slices.Clone(codes) }

// Rank returns the rank of the code where it is about the goods themselves. A slip that was put right before any
// sale makes OriginCorrected, Downgraded and DocumentWithdrawn notes.
func (c Code) Rank() Rank {
	switch {
	case slices.Contains(stops, c):
		return Stop
	case slices.Contains(notes, c):
		return Note
	}
	return Warning
}

// Scope says why a concern does not count against the goods themselves. A concern with a scope is a note.
type Scope string

// The scopes.
const (
	Related     Scope = "related"     // it is about other goods of the same parcel
	BehindMelt  Scope = "behind-melt" // it is about metal that went into a melt
	Lifted      Scope = "lifted"      // the entries raise it, but the associations do not list it
	Unconfirmed Scope = "unconfirmed" // it rests on a stranger's document, and only the owner sees it
)
