package released

import custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"

// Declaration lists every material of some goods with its origin and owners.
type Declaration struct {
	Format string `json:"format"`
	Overview
	Statements []*Statement `json:"statements"`
	Items      []*Item      `json:"items"`
	Limits     []string     `json:"limits"`
}

// Overview is a declaration without its lines.
type Overview struct {
	Fingerprint string      `json:"fingerprint"` // SHA-256 of the manifest, which has that of each bundle
	Ledger      string      `json:"ledger"`
	LedgerName  string      `json:"ledger_name"`
	Size        uint64      `json:"size"` // of the ledger, in the oldest bundle
	Declarant   Heading     `json:"declarant"`
	Counts      Counts      `json:"counts"`
	Totals      []*Total    `json:"totals"`
	Refiners    []*Refiner  `json:"gold_refiners"`
	Suppliers   []*Supplier `json:"suppliers"`
	Gaps        []*Cause    `json:"gaps"`     // what is not known
	Warnings    []*Cause    `json:"warnings"` // what speaks against the goods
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
	HSCode    string      `json:"hs_code,omitempty"`
	Current   bool        `json:"current"` // associations state that nothing followed
	Materials []*Material `json:"materials"`

	within     []string // the pieces that it is set in
	owners     []string
	gaps       []Cause // without Items
	warnings   []Cause
	statements []itemStatement
}

// Material is a part of an item that has one origin. Each metal of an alloy is one.
type Material struct {
	Line     int    `json:"bill_line,omitempty"` // of the piece or set item that Of names
	Of       string `json:"of"`
	Part     string `json:"part"`     // such as "18 k gold 4.20 g"
	Material string `json:"material"` // such as "gold" or "natural ruby"
	Mass     Mass   `json:"mass"`     // of a metal: its fine content
	Alloying bool   `json:"alloying,omitempty"`
	Unlisted bool   `json:"unlisted,omitempty"` // stands for what an incomplete bill leaves out
	Origin
	Mine     string `json:"mine,omitempty"`
	Producer string `json:"producer,omitempty"`
	// ProducerSaysSo says whose word the producer is, if not that of the origin.
	ProducerSaysSo string `json:"producer_says_so,omitempty"`
	Refiner        string `json:"refiner,omitempty"`
	RefinerID      string `json:"refiner_id,omitempty"`
	ReportedOn     string `json:"reported_on,omitempty"` // set if the origin was unknown at first
	Earlier        string `json:"also_named,omitempty"`  // other origins that the record ever named

	Evidence  string   `json:"evidence"`
	Basis     string   `json:"basis,omitempty"`
	Issuers   []Issuer `json:"issuers,omitempty"`
	WhoSays   string   `json:"who_says_so,omitempty"`
	Documents []uint64 `json:"document_entries,omitempty"`
	Answered  bool     `json:"supplier_answered,omitempty"` // a supplier's declaration stands
	// Chains has the owners, oldest first, of each lot that went into the material.
	Chains   [][]Step `json:"chains"`
	MoreLots int      `json:"more_lots,omitempty"` // beyond lotsMax; they have no chain here

	unit       custodyv1.Material // decides between carats and grams
	gold       bool
	unasked    bool     // a request to a supplier has no row for it
	lots       []Step   // the first step of every lot
	supplied   bool     // a supplier's declaration gives its origin, and not only a name
	otherNames string   // Earlier without the countries, which Text has
	sayers     []string // the parties that stated the origin or filed the copies
}

// Origin is where a material is said to come from.
type Origin struct {
	Kind      string   `json:"origin_kind"`
	Countries []string `json:"possible_countries,omitempty"` // beside the kind "unknown": of a part of it
	Disputed  bool     `json:"disputed,omitempty"`           // Countries then has all that were ever stated
	Text      string   `json:"origin"`
}

const unknown = "unknown"

// Unknown reports whether nobody has said where all of the material came from.
func (o Origin) Unknown() bool { return o.Kind == unknown }

// Mass is a mass or a sum of masses. What nobody weighed is counted, and is in no sum.
type Mass struct {
	Micrograms uint64 `json:"micrograms,omitempty"`
	Unweighed  int    `json:"unweighed,omitempty"`
	Text       string `json:"text"`
}

// Step is an owner in a chain, or a gap in it.
type Step struct {
	Who   string `json:"who"`
	Party string `json:"party,omitempty"`
	Since string `json:"since,omitempty"`
	Entry uint64 `json:"entry,omitempty"`
	Gap   bool   `json:"gap,omitempty"` // the ledger does not show who owned the goods
	// Own has what the declarant says of this step.
	Own OwnStep `json:"own_word,omitzero"`

	lot        string // set in the step before a registration
	registrant string
}

// OwnStep is the declarant's word about a step.
type OwnStep struct {
	Name    string `json:"name,omitempty"`
	Invoice string `json:"invoice,omitempty"`
	Day     string `json:"day,omitempty"`
}

// Total is the sum of one material of one origin. No material is in two totals.
type Total struct {
	Material string `json:"material"`
	Origin
	Lines int  `json:"lines"`
	Mass  Mass `json:"mass"`

	unit custodyv1.Material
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

	replied bool // if only with the name of a refiner
}

// Cause is a gap or a warning, with the labels of all items that it concerns.
type Cause struct {
	Code  string   `json:"code,omitempty"`
	Text  string   `json:"text"`
	Items []string `json:"items"`

	last *Item
}

// Statement is a US or EU form for all goods that it applies to.
type Statement struct {
	Kind     string   `json:"kind"`
	Title    string   `json:"title"`
	Text     string   `json:"text"`
	Items    []string `json:"items"`
	Mass     Mass     `json:"mass"` // of their diamonds that are natural or may be
	Warnings []*Cause `json:"warnings"`
	Blanks   []string `json:"blanks"` // to fill in by hand
}

// Declarant is all that a declaration takes from the private book. None of it is proven, and all
// of it goes into the archive.
type Declarant struct {
	Heading
	Items     map[string]OwnItem  `json:"items,omitempty"`     // by id
	Purchases map[string]Purchase `json:"purchases,omitempty"` // by registered item
	Names     map[string]string   `json:"names,omitempty"`     // by party id
}

// Heading says who declares what, and when.
type Heading struct {
	Party      string `json:"party"`
	Name       string `json:"name,omitempty"`
	Address    string `json:"address,omitempty"`
	Day        string `json:"day"`
	WholeStock bool   `json:"whole_stock"`
	LeftOut    int    `json:"left_out,omitempty"` // items in stock that others own
}

// OwnItem is what the declarant calls an item.
type OwnItem struct {
	Stock string `json:"stock,omitempty"`
	Name  string `json:"name,omitempty"`
}

// Purchase is how the declarant got an item from outside the ledger.
type Purchase struct {
	Supplier string `json:"supplier"` // a name, or a stand-in such as "Supplier 1"
	Invoice  string `json:"invoice,omitempty"`
	Day      string `json:"day,omitempty"`
}

var limits = []string{
	"This is the declarant's statement, not that of an authority or association. Whoever signs it answers for it.",
	"The associations confirm who recorded what, and when. They do not confirm that an origin or a weight is true.",
	"The declarant's name, the date, the choice of goods, stock numbers, names of goods and businesses, suppliers and invoices " +
		"are the declarant's own word. The proof does not cover them.",
	"The ledger holds the hashes of documents, not their contents.",
	"Nothing here shows that an object in your hand is the one described.",
}

// Issuer is an accredited party that signed or confirmed a document.
type Issuer struct {
	Party        string   `json:"party"`
	Name         string   `json:"name"`
	Associations []string `json:"accredited_by"`
}
