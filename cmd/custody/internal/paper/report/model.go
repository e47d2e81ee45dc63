package report

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Format names the form of a report.
const Format = "custody-report/v1"

// Options say what a report has beside the graph.
type Options struct {
	Title string                    // "" for one made of what it is about
	Names map[ledger.PartyID]string // what the reader calls parties; the ledger has no names
	// Bundle is the file that the graph was made of; nil if it was made otherwise.
	Bundle []byte
	Attach bool // the HTML form carries the bundle

	// InWords writes goods, parties and countries as a customer reads them, not as programs match them.
	InWords    bool
	Pieces     map[ledger.ItemID]string // with InWords: what the reader calls pieces, such as "ring"
	Letterhead look.Letterhead          // of the HTML form

	// Since has what a node says of the items beyond the graph. It is listed first among the flags.
	Since []Flag
	// Summaries are used where given. Their private concerns are left out.
	Summaries summary.Known
	// Holdings has a node's word on who has the items for which PieceIsUnknown holds.
	Holdings map[ledger.ItemID]Holding
	// Summarized has further items, which the graph lacks.
	Summarized []*Summarized
}

// Report is the disclosure report of some items.
type Report struct {
	Format     string     `json:"format"`
	Title      string     `json:"title"`
	Ledger     string     `json:"ledger"`
	LedgerName string     `json:"ledger_name"`
	Notice     string     `json:"notice,omitempty"` // of a self-kept ledger
	Size       uint64     `json:"size"`
	Time       uint64     `json:"time_ms"`
	Bundle     *Bundle    `json:"bundle,omitempty"`
	Stated     bool       `json:"stated"`            // associations state that nothing followed up to Size
	Weakest    string     `json:"weakest"`           // level of the weakest component of all items
	Coverage   []Coverage `json:"coverage"`          // of all items together
	Totals     Totals     `json:"totals"`            // of all items together
	Items      []Item     `json:"items"`             // in the order of asking; summarized ones last
	Begins     []Begin    `json:"begins"`            // where the record of anything upstream begins
	Unknown    []string   `json:"unknown"`           // what is not known, in plain words
	Flags      []Flag     `json:"flags,omitempty"`   // Options.Since, then Concerns under older codes
	NotShown   []string   `json:"does_not_show"`     // what no report can show
	Changes    []Change   `json:"changes,omitempty"` // changes of matter upstream, by index
	Upstream   int        `json:"upstream_items"`    // items that these were made of, with themselves
	Parties    []Party    `json:"parties,omitempty"` // everybody named

	Concerns telling.ItemConcerns `json:"concerns"`

	since      []Flag
	pearls     bool
	attached   []byte
	letterhead look.Letterhead
	itemNames  map[string]string // of all items upstream, by id
}

// Bundle names the file that proves what the report says.
type Bundle struct {
	SHA256 string `json:"sha256"`
	Bytes  int    `json:"bytes"`
}

// Party is a pseudonym with what the ledger says of it.
type Party struct {
	Party    string   `json:"party"`
	Name     string   `json:"name,omitempty"` // the reader's own
	Role     string   `json:"role"`
	Country  string   `json:"country"`
	Sponsors []string `json:"sponsors"` // associations that stand for it
}

// Item is one item that was asked about.
type Item struct {
	Item          string     `json:"item"`
	What          string     `json:"what"`
	Status        string     `json:"status"`
	Material      string     `json:"material,omitempty"`
	Form          string     `json:"form"`
	Nature        string     `json:"nature,omitempty"`
	Stage         string     `json:"stage,omitempty"`
	Mass          Mass       `json:"mass"`
	Count         uint32     `json:"count,omitempty"`
	CountBasis    string     `json:"count_basis,omitempty"`
	Described     []Field    `json:"described,omitempty"`
	Treatments    []Field    `json:"treatments,omitempty"` // code and what it means; recorded or found
	HSCode        string     `json:"hs_code,omitempty"`
	HSWords       string     `json:"hs_words,omitempty"`
	ProcessedIn   string     `json:"processed_in,omitempty"`
	CustomsOrigin string     `json:"customs_origin,omitempty"`
	ExportedFrom  string     `json:"exported_from,omitempty"`
	Model         string     `json:"model,omitempty"` // ISO 22095
	OutsideIDs    []Number   `json:"outside_ids,omitempty"`
	Contested     bool       `json:"contested,omitempty"`
	Held          string     `json:"held_by"`
	Owned         []Owner    `json:"owned_by"`
	Weakest       string     `json:"weakest"`
	Coverage      []Coverage `json:"coverage"`
	Parts         []Part     `json:"parts"`
	Papers        []Paper    `json:"papers,omitempty"` // about the item and everything upstream
	Claims        []Claim    `json:"claims,omitempty"` // other than origin
	Holders       []Holder   `json:"holders"`
	Gaps          []Gap      `json:"gaps,omitempty"`        // of the item and everything upstream
	Open          []string   `json:"open,omitempty"`        // disputes, holds, losses and offers that stand
	Gradings      []string   `json:"gradings,omitempty"`    // whose word grades and report numbers are
	Corrections   []string   `json:"corrections,omitempty"` // with old and new values
	Notices       []string   `json:"notices,omitempty"`     // about related goods; they do not count against these

	// OriginNotes has what the fixes in the record mean for the origin and the earlier owners.
	OriginNotes telling.OriginNotes `json:"origin_notes,omitempty"`

	// UpstreamChecked: an advisory list, or statements for all ancestors, show what was said of them later.
	UpstreamChecked bool `json:"upstream_checked"`

	Route summary.Route `json:"route"`

	// Summarized means that the earlier entries are confidential. The next fields then stand for Holders and Papers.
	Summarized bool     `json:"summarized,omitempty"`
	Chains     []string `json:"chains,omitempty"`    // the owners, by role and country
	Documents  []string `json:"documents,omitempty"` // by kind and public issuer
	Entries    []Entry  `json:"entries,omitempty"`   // that the reader may see

	treated string // the treatments of all parts, in words
}

// Mass is a mass, and how it was found.
type Mass struct {
	Micrograms uint64 `json:"micrograms"`
	Text       string `json:"text"`
	Basis      string `json:"basis,omitempty"`
	Declared   string `json:"declared,omitempty"`
	Unknown    bool   `json:"unknown,omitempty"` // nobody weighed it; Micrograms is then no mass
}

// Field is a named value.
type Field struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Number is a number that somebody else gave an item.
type Number struct {
	Kind   string `json:"kind"`
	Issuer string `json:"issuer"`
	Number string `json:"number"`
	Struck bool   `json:"struck,omitempty"` // ruled not to be the item's
}

// Owner is one owner's part of the title.
type Owner struct {
	Owner string `json:"owner"`
	Parts uint32 `json:"parts"`
	Of    uint64 `json:"of"`
}

// Coverage is how much of one substance is borne out how well.
type Coverage struct {
	Substance     string `json:"substance"`
	Micrograms    uint64 `json:"micrograms"`
	Text          string `json:"text"`
	Weakest       string `json:"weakest"`
	Unknown       uint64 `json:"unknown_micrograms"`
	Stated        uint64 `json:"stated_micrograms"`
	Documented    uint64 `json:"documented_micrograms"`
	Examined      uint64 `json:"examined_micrograms"`
	SourceMatched uint64 `json:"source_matched_micrograms"`
	Unweighed     int    `json:"unweighed,omitempty"` // components of unknown mass, which are in no sum

	material  custodyv1.Material
	precision precision
}

// Part is goods with an origin of their own.
type Part struct {
	Item       string      `json:"item"`                // itself, or the piece whose bill has it
	Line       int         `json:"bill_line,omitempty"` // from 1
	What       string      `json:"what"`
	Mass       Mass        `json:"mass"`
	Count      uint32      `json:"count,omitempty"`
	Treatments []Field     `json:"treatments,omitempty"`
	Components []Component `json:"components"`

	Unlisted      bool `json:"unlisted,omitempty"` // it stands for whatever an incomplete bill leaves out
	NatureUnknown bool `json:"nature_unknown,omitempty"`
}

// Component is a part of goods and where it came from.
type Component struct {
	Mass             Mass     `json:"mass"`
	Metal            string   `json:"metal,omitempty"`
	Kind             string   `json:"kind"`
	Countries        []string `json:"possible_countries,omitempty"`
	Opinion          []string `json:"laboratory_opinion,omitempty"`
	Mine             string   `json:"mine,omitempty"`
	Producer         string   `json:"producer,omitempty"`
	Ownership        string   `json:"state_ownership,omitempty"`
	OwnershipAsOf    uint64   `json:"ownership_as_of_ms,omitempty"`
	Evidence         string   `json:"evidence"`
	ProducerEvidence string   `json:"producer_evidence,omitempty"`
	Papers           []uint64 `json:"papers,omitempty"` // indexes of the entries of Papers
	Disputed         bool     `json:"disputed,omitempty"`
	Sorted           bool     `json:"sorted,omitempty"`
	Corrected        bool     `json:"corrected,omitempty"`
	Unknown          bool     `json:"unknown,omitempty"` // no kind is recorded or reported
	Text             string   `json:"text"`

	Refiner       string    `json:"refiner,omitempty"`
	RefinerID     string    `json:"refiner_id,omitempty"`
	RefinedBy     []string  `json:"refined_by,omitempty"` // accredited refiners, on the ledger
	Reported      *Reported `json:"reported,omitempty"`
	Basis         string    `json:"basis,omitempty"` // of Evidence: seller, copy or issuer
	WhoSays       string    `json:"who_says_so,omitempty"`
	Issuers       []Issuer  `json:"issuers,omitempty"`
	EverCountries []string  `json:"ever_countries,omitempty"` // all that were ever stated, upstream too
	EverProducers []string  `json:"ever_producers,omitempty"`
	EverRefiners  []string  `json:"ever_refiners,omitempty"`
	Warnings      []Warning `json:"warnings,omitempty"`
}

// Paper is a document that somebody attested.
type Paper struct {
	Index      uint64   `json:"index"`
	Event      string   `json:"event"`
	Time       uint64   `json:"time_ms"`
	Item       string   `json:"item"`
	Kind       string   `json:"kind"`
	Party      string   `json:"attested_by"`
	Issuer     string   `json:"issuer"` // the party itself, or a name
	Country    string   `json:"country,omitempty"`
	Number     string   `json:"number,omitempty"`
	Issued     uint64   `json:"issued_ms,omitempty"`
	Expires    uint64   `json:"expires_ms,omitempty"`
	Expired    bool     `json:"expired,omitempty"`
	Claims     []string `json:"claims,omitempty"`
	Countries  []string `json:"countries,omitempty"`
	Document   string   `json:"document_sha256,omitempty"`
	Withdrawn  string   `json:"withdrawn,omitempty"` // why, if it was
	FoundCount uint32   `json:"found_count,omitempty"`
	Found      string   `json:"found_nature,omitempty"`

	About         string   `json:"about"`               // Item, or the part set in it that the document names
	Line          uint32   `json:"bill_line,omitempty"` // of About, if the document is about that alone
	Refiner       string   `json:"refiner,omitempty"`
	Basis         string   `json:"basis"`
	WhoSays       string   `json:"who_says_so,omitempty"` // while it stands
	Issuers       []Issuer `json:"issuers,omitempty"`
	Unconfirmed   bool     `json:"unconfirmed,omitempty"` // filed by a stranger; it has no effect
	Late          bool     `json:"late,omitempty"`        // with Unconfirmed: by its first recorder; only a signed summary weighs it
	Denied        bool     `json:"denied,omitempty"`
	IssuerRevoked bool     `json:"issuer_revoked,omitempty"`
	Advisory      string   `json:"advisory,omitempty"` // why it does not count, if only a list shows that
}

// Claim is what documents bear out beside the origin.
type Claim struct {
	Claim    string   `json:"claim"`
	Evidence string   `json:"evidence"`
	Disputed bool     `json:"disputed,omitempty"`
	Papers   []uint64 `json:"papers"`
}

// Holder is somebody who had the goods.
type Holder struct {
	Holder string `json:"holder"`
	Owner  string `json:"owner"`
	Under  string `json:"under,omitempty"` // memo, service, carrier or loan
	From   uint64 `json:"from_ms"`
	Index  uint64 `json:"from_index"`
	To     uint64 `json:"to_ms,omitempty"` // 0 for now
	How    string `json:"how"`
	// EndUnknown means that To is 0 only because the entries lack what became of the piece that the item is set in.
	EndUnknown bool `json:"end_unknown,omitempty"`
}

// Gap is something that the record of an item does not show.
type Gap struct {
	Item string `json:"item"`
	Kind string `json:"kind"` // outside, on the way, short, missing
	From uint64 `json:"from_ms"`
	To   uint64 `json:"to_ms,omitempty"` // 0 while it is open
	Text string `json:"text"`
}

// Begin is where the record of something begins.
type Begin struct {
	Item  string `json:"item"`
	What  string `json:"what"`
	Index uint64 `json:"index"`
	Time  uint64 `json:"time_ms"`
	Party string `json:"party"`
	How   string `json:"how"`
	// Acquired is How for a person.
	Acquired string `json:"-"`
	// EarlierItem is the id under which a trade-in was once sold, by the registrant's word alone.
	EarlierItem string `json:"earlier_item,omitempty"`
}

// Change is a change of matter.
type Change struct {
	Index   uint64   `json:"index"`
	Time    uint64   `json:"time_ms"`
	Party   string   `json:"party"`
	Process string   `json:"process"`
	Country string   `json:"country,omitempty"`
	Inputs  []string `json:"inputs"`
	Outputs []string `json:"outputs,omitempty"`
	Lost    []Lost   `json:"lost,omitempty"`
}

// Lost is what a change of matter lost of one substance.
type Lost struct {
	Substance string `json:"substance"`
	Mass      Mass   `json:"mass"`
	Permille  uint64 `json:"permille,omitempty"` // of what went in, where that is known
}

// Flag is something that a reader should look at. It is not a verdict.
type Flag struct {
	Code string `json:"code"`
	Item string `json:"item,omitempty"`
	Text string `json:"text"`
}

// Totals are sums over the items asked about. The mass of a piece counts under its
// own customs code, and its parts under their materials and countries.
type Totals struct {
	Items     int       `json:"items"`
	HS        []Total   `json:"by_hs_code"`
	Materials []Total   `json:"by_material"`
	Countries []Country `json:"by_mining_country"`
}

// Total is a sum.
type Total struct {
	Code       string `json:"code,omitempty"`
	Words      string `json:"words"`
	Items      int    `json:"items"`
	Count      uint64 `json:"count"` // pieces that are counted; a single is one
	Micrograms uint64 `json:"micrograms"`
	Text       string `json:"text"`
	Unweighed  int    `json:"unweighed,omitempty"` // items of unknown mass, which Micrograms leaves out
}

// Country is how much of a substance is from a mining country for sure, as far as
// the record goes, and how much more may be. What may be from several countries
// counts in full for each, so that these do not add up to the whole.
type Country struct {
	Country   string `json:"country"` // "" for unknown
	Substance string `json:"substance"`
	Only      uint64 `json:"only_micrograms"`
	OnlyText  string `json:"only_text"`
	May       uint64 `json:"may_micrograms"`
	MayText   string `json:"may_text"`
	// OnlyUnweighed and MayUnweighed count the components of unknown mass, which the sums leave out.
	OnlyUnweighed int `json:"only_unweighed,omitempty"`
	MayUnweighed  int `json:"may_unweighed,omitempty"`
}

const unnamedIssuer = "an issuer that is not named"

// NamesIssuer reports whether the record says who issued the document.
func (d Paper) NamesIssuer() bool { return d.Issuer != unnamedIssuer }
