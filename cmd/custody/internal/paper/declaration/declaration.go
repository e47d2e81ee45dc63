// Package declaration makes and verifies declarations of origin.
//
//	signed summaries → Batch ┐
//	               Declarant ┴ New → Proof → Sign → document, workbook, JSON, archive
//
// A declaration is a function of verified summaries, of the bundles that archives up to release 0.8.0 may have, and
// of the declarant's own word.
// The archive holds them all, so Verify computes the declaration again.
// Its facts must agree; documents in other words must have
// the hashes in the manifest. Package released renders archives without hashes. Origins, treatments, routes and
// concerns come from the summary. docs/reference/declaration.md defines the files.
//
// The package uses no clock, network or private book.
package declaration

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/report"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Format names the JSON form of a declaration.
const Format = "custody-declaration/v1"

// Declaration lists every material of some goods with its origin and owners.
type Declaration struct {
	Format string `json:"format"`
	Overview
	Lines      []*Line      `json:"lines,omitempty"` // only with a destination
	Statements []*Statement `json:"statements"`
	// NoStatement says why a declaration for customs has no Statements.
	NoStatement []tradeform.Exemption `json:"no_statement,omitempty"`
	// LacksKimberley has the labels of the rough diamonds, if a shipment for customs names no certificate.
	LacksKimberley []string `json:"lacks_kimberley,omitempty"`
	Items          []*Item  `json:"items"`
	Limits         []string `json:"limits"`

	lines []*Line // also without a destination
}

// Overview is a declaration without its lines.
type Overview struct {
	// Unadvised counts the items for which the proof has no advisory list.
	Unadvised int `json:"advisories_not_checked,omitempty"`
	// Unsummarized counts the items for which it has no signed summary.
	Unsummarized int `json:"summaries_not_checked,omitempty"`
	// Basis is proof.ByEntries if the archive has bundles.
	Basis proof.Basis `json:"basis"`
	// Signed means that the archive has the declarant's signature and the associations' endorsement.
	Signed bool `json:"signed"`
	// SummaryVersion is the oldest version of the archive's summaries, or 0 if it has none.
	SummaryVersion uint8 `json:"-"`

	Fingerprint string      `json:"fingerprint"` // covers the bundles and the declarant's word
	Ledger      string      `json:"ledger"`
	LedgerName  string      `json:"ledger_name"`
	Notice      string      `json:"notice,omitempty"` // of a self-kept ledger
	Size        uint64      `json:"size"`             // of the ledger, in the oldest bundle
	ProofDay    string      `json:"proof_day"`        // of the oldest bundle, in UTC
	Declarant   Heading     `json:"declarant"`
	Counts      Counts      `json:"counts"`
	Totals      []*Total    `json:"totals"`
	Refiners    []*Refiner  `json:"gold_refiners"`
	Suppliers   []*Supplier `json:"suppliers"`
	Gaps        Causes      `json:"gaps"`     // what is not known
	Warnings    Causes      `json:"warnings"` // Concerns and corrections, under older codes

	Concerns telling.ItemConcerns `json:"concerns"`
	// soldItems counts the items whose record ends at a sale.
	soldItems int

	// These are grouped for display.
	concerns, againstStatements, sanctioned, listed, treatments, routes Causes
}

// Counts counts items and their materials. An alloy counts once, by its main metal.
type Counts struct {
	Items     int `json:"items"`
	Materials int `json:"materials"`
	Unknown   int `json:"unknown_origin"`
	Disputed  int `json:"disputed_origin,omitempty"` // of those that are not Unknown
	Unweighed int `json:"unweighed"`
}

// Item is a piece, a stone, a parcel or a lot of metal.
type Item struct {
	ID        string      `json:"item"`
	Label     string      `json:"label"` // the stock number, or else the start of ID
	Own       OwnItem     `json:"own_word,omitzero"`
	What      string      `json:"what"`
	Mass      Mass        `json:"mass"`
	Count     uint32      `json:"count,omitempty"`
	Portion   bool        `json:"portion,omitempty"` // the offered part of the item
	HSCode    string      `json:"hs_code,omitempty"`
	Current   bool        `json:"current"` // associations state that nothing followed
	Materials []*Material `json:"materials"`

	Concerns   []telling.Concern `json:"concerns"`
	Treatments string            `json:"treatments_in_words,omitempty"`
	Route      summary.Route     `json:"route"`
	// OriginNotes are no facts of SPEC.md 23.5, since earlier releases do not compute them.
	OriginNotes telling.OriginNotes `json:"origin_notes,omitempty"`
	// Reports are facts, and only a signed summary of version 3 gives any. Opinions words them, or those of the entries.
	Reports  []PartReports `json:"reports,omitempty"`
	Opinions []string      `json:"opinions,omitempty"`

	id                ledger.ItemID
	goods             *summary.Summary // see summary
	plainName         string           // see PlainName
	asLine            *Line            // by itself
	line              int              // its number
	numbered          bool             // the document prints that number
	summarized        bool             // the proof has its signed summary
	signed            *signed.Summary  // nil if the proof has its entries
	within            []string         // the pieces that it is set in
	owners            []string
	told              []telling.Concern // see Told
	worded            []telling.Concern // Concerns, with the nature of each stone that they name
	gaps              []Cause           // without Items
	route             string            // in words
	corrections       []Cause
	disowned          summary.Concerns // see Corrections
	figures           summary.Changes  // see Figures
	answers           summary.Concerns // see Answers
	ownWarnings       []Cause          // one for each of disowned, and then the others
	endsAtSale        bool
	lateNews          bool
	allLateNews       bool
	statedRole        string // see Heading.Role
	exportedFrom      string // the declarant's word
	againstStatements []Cause
	statements        []itemStatement
	exemptions        []tradeform.Exemption // if it has no statements
	needsKimberley    bool
}

// PartReports has the laboratory reports on one stone.
type PartReports struct {
	Part    int              `json:"part"` // from 1
	Reports []summary.Report `json:"reports,omitempty"`
	Omitted int              `json:"reports_omitted,omitempty"`
}

func reportsOf(signed *summary.Summary) (list []PartReports) {
	for i, part := range signed.Parts {
		if len(part.Reports) > 0 || part.ReportsOmitted > 0 {
			list = append(list, PartReports{i + 1, part.Reports, part.ReportsOmitted})
		}
	}
	return list
}

// Material is a part of an item that has one origin. Each metal of an alloy is one.
type Material struct {
	Line     int    `json:"bill_line,omitempty"` // of the piece or set item that Of names
	Of       string `json:"of"`
	Part     string `json:"part"`     // such as "18K gold 4.20 g"
	Material string `json:"material"` // such as "gold" or "natural ruby"
	Code     string `json:"material_code"`
	Mass     Mass   `json:"mass"` // of a metal: its fine content
	*Particulars
	// Bought is the declarant's word on its suppliers. With the entries, those outside the ledger are in Chains.
	Bought []Purchase `json:"bought_from,omitempty"`

	answers contraryAnswers // by the declarant's word
	// hasContraryReply means that one of the answers is a supplier's, and not the record of a part that a repair has set.
	hasContraryReply bool

	part       int             // index in the summary
	isRestated bool            // see telling.IsRestated
	plainName  string          // Material for the document
	mixed      bool            // the part has lots of several origins, so that its summary does not say who supplied this one
	owners     []string        // see ownerLines; shared
	correction *summary.Change // the declarant's, of the undocumented countries
}

// Particulars are the facts of a material that do not depend on its item. Materials share equal ones.
type Particulars struct {
	Alloying   bool     `json:"alloying,omitempty"`
	Unlisted   bool     `json:"unlisted,omitempty"`   // stands for what an incomplete bill leaves out
	Treatments []string `json:"treatments,omitempty"` // codes, recorded or found
	Origin
	Mine     string `json:"mine,omitempty"`
	Producer string `json:"producer,omitempty"`
	// ProducerSaysSo says whose word the producer is, if not that of the origin.
	ProducerSaysSo string   `json:"producer_says_so,omitempty"`
	Refiner        string   `json:"refiner,omitempty"`
	RefinerID      string   `json:"refiner_id,omitempty"`
	RefinedBy      []string `json:"refined_by,omitempty"`  // accredited refiners, on the ledger
	ReportedOn     string   `json:"reported_on,omitempty"` // set if the origin was unknown at first
	Earlier        string   `json:"also_named,omitempty"`  // other origins that the record ever named

	Evidence  string          `json:"evidence"`
	Basis     string          `json:"basis,omitempty"`
	Issuers   []report.Issuer `json:"issuers,omitempty"`
	WhoSays   string          `json:"who_says_so,omitempty"`
	Documents []uint64        `json:"document_entries,omitempty"`
	Answered  bool            `json:"supplier_answered,omitempty"` // a supplier's declaration stands
	// Chains has the owners, oldest first, of each lot that went into the material.
	Chains   [][]Step `json:"chains"`
	MoreLots int      `json:"more_lots,omitempty"` // beyond lotsMax; they have no chain here

	natureMark     string // these two are of its part in a signed summary
	kimberley      bool
	route          tradeform.PartRoute
	unit           custodyv1.Material // decides between carats and grams
	originDisputed bool               // Disputed also covers its nature
	late           bool               // see summary.Origin.Late
	gold           bool
	diamond        bool    // and no imitation
	listed         []Cause // see listedNames
	cultivated     bool
	unasked        bool   // a request to a supplier has no row for it
	lots           []Step // the first step of every lot
	supplied       bool   // a supplier's declaration gives its origin, and not only a name
	otherNames     string // Earlier without the countries, which Text has
	undocumented   string // the countries, if no document gives them
	word           summary.Word
	sayers         []string // the parties that stated the origin or filed the copies
}

// Origin is where a material is said to come from.
type Origin struct {
	Kind      string   `json:"origin_kind"`
	Countries []string `json:"possible_countries,omitempty"` // beside the kind "unknown": of a part of it
	Others    []string `json:"other_countries,omitempty"`    // that the record also names
	Disputed  bool     `json:"disputed,omitempty"`           // Countries then has all that were ever stated
	Text      string   `json:"origin"`

	// ofAlloy marks a lesser metal of an alloy that has only the origin that was stated for the alloy as a whole.
	ofAlloy bool
	// unattributed is Text without the removed stones that its other countries belong to. It is "" if there are none.
	unattributed string
}

const (
	unknown   = "unknown"
	harvested = "harvested" // the kind of origin of pearls
)

// Unknown reports whether nobody has said where all of the material came from.
func (o Origin) Unknown() bool { return o.Kind == unknown }

// Mass is a mass or a sum of masses. What nobody weighed is counted, and is in no sum.
type Mass struct {
	Micrograms uint64 `json:"micrograms,omitempty"`
	Unweighed  int    `json:"unweighed,omitempty"`
	Text       string `json:"text"` // exact

	stone bool // it is given in carats
}

// Step is an owner in a chain, or a gap in it.
type Step struct {
	Who   string `json:"who"`
	Party string `json:"party,omitempty"`
	// A summary has Role and Country in place of Party, Since and Entry, and the owners before a melt as a set.
	Role    string          `json:"role,omitempty"`
	Country string          `json:"country,omitempty"`
	Pooled  []summary.Owner `json:"pooled,omitempty"`

	Since string `json:"since,omitempty"`
	Entry uint64 `json:"entry,omitempty"`
	Gap   bool   `json:"gap,omitempty"` // the ledger does not show who owned the goods
	// Earlier has the owners that a supplier names for the gap before a registration.
	Earlier *summary.Earlier `json:"supplier_word,omitempty"`
	// Own has what the declarant says of this step.
	Own OwnStep `json:"own_word,omitzero"`

	lot          string // set in the step before a registration
	registrant   string
	partyCountry string
}

// OwnStep is the declarant's word about a step.
type OwnStep struct {
	Role    string `json:"role,omitempty"`
	Name    string `json:"name,omitempty"`
	Invoice string `json:"invoice,omitempty"`
	Day     string `json:"day,omitempty"`
}

// Total is the sum of one material of one origin. No material is in two totals.
type Total struct {
	Material string `json:"material"`
	Code     string `json:"material_code"`
	Origin
	Lines     int `json:"lines"`
	Corrected int `json:"corrected_lines,omitempty"` // whose origin the declarant disowns
	// Contradicted counts the lines whose origin a supplier contradicts, by the declarant's word.
	Contradicted int  `json:"contradicted_lines,omitempty"`
	Mass         Mass `json:"mass"`

	unit       custodyv1.Material
	answers    contraryAnswers
	plainName  string
	alloyLines int // that have only the origin of their alloy
}

// Refiner is the sum of the gold of one refiner, or without a Name of all gold that names none.
type Refiner struct {
	Name  string `json:"name,omitempty"`
	ID    string `json:"id,omitempty"`
	Lines int    `json:"lines"`
	Mass  Mass   `json:"mass"`
}

// Supplier says how far a supplier outside the ledger has answered. Which goods came from it is
// the declarant's word.
type Supplier struct {
	Name      string `json:"name"`
	Answer    string `json:"answer"`    // full, part, none or not-needed
	Materials int    `json:"materials"` // that it is asked about: the sum of the next three
	Answered  int    `json:"answered"`
	Disputed  int    `json:"disputed_origin"`
	Unknown   int    `json:"unknown_origin"`
	Text      string `json:"text"`

	replied       bool // if only with the name of a refiner
	saidUnknown   bool
	answeredLater bool
}

// Statement is a form of package paper for all goods that it applies to.
type Statement struct {
	Kind     string            `json:"kind"`
	Title    string            `json:"title"`
	Text     string            `json:"text"`
	Source   string            `json:"wording_source,omitempty"` // of an official Text
	Items    []string          `json:"items"`
	Mass     Mass              `json:"mass"`     // of their diamonds that are natural or may be
	Warnings Causes            `json:"warnings"` // its notes are advice to the signer, and are not filed
	Filled   []tradeform.Field `json:"filled,omitempty"`
	Blanks   []string          `json:"blanks"` // to fill in by hand

	// OwnWording means that Text is the declarant's.
	OwnWording bool `json:"own_wording,omitempty"`
	// UnknownOrigin is the share of Mass for which the record gives no country.
	UnknownOrigin Mass `json:"unknown_origin,omitzero"`
}

// Limits says what no declaration shows.
var Limits = []string{
	"This is the declarant's statement, not that of an authority or association. Whoever signs it answers for it.",
	"The associations confirm who recorded what, and when. They do not confirm that an origin or a weight is true.",
	"The declarant's name, the date, the choice of goods, stock numbers, names of goods and businesses, suppliers and invoices " +
		"are the declarant's own statement. The proof does not cover them.",
	"The ledger holds the hashes of documents, not their contents.",
	"Nothing here shows that an object in your hand is the one described.",
}

// selfKeptLimits takes the place of Limits on a self-kept ledger.
var selfKeptLimits = append([]string{
	"This is the declarant's statement, not that of an authority. Whoever signs it answers for it.", selfkept.Notice,
}, Limits[2:]...)
