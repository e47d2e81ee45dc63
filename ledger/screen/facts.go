package screen

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Facts are what a record says of one component, as far as rule files ask.
type Facts struct {
	Material custodyv1.Material
	Metal    custodyv1.Metal
	Species  string
	Nature   custodyv1.Nature
	Stage    custodyv1.Stage
	HSCode   string
	Set      bool
	// NatureOpen: its nature is unknown, was downgraded, or is left open by a finding or dispute.
	NatureOpen bool
	// Unlisted: it is whatever an incomplete bill leaves out.
	Unlisted bool
	// EarlierHS lists customs codes that corrections replaced, with "" if there was none.
	EarlierHS []string

	Kind           custodyv1.OriginKind
	Countries      []string // where it may be mined, farmed or grown; none: any
	Level          custodyv1.Evidence
	Disputed       bool // the claim of origin
	Mine           string
	Producer       string
	ProducerLevel  custodyv1.Evidence
	StateOwnership custodyv1.StateOwnership
	Refiner        string
	RefinerID      string
	RefinedBy      []string        // accredited refiners that refined it on the ledger
	Makers         []string        // stamps in the serial of a bar, which count as refiners
	Reported       bool            // the origin is from a later document
	Word           provenance.Word // on which the origin rests
	Mixed          bool            // it goes back to several registrations; known only if it has several issuers
	Suppliers      []string        // from whom the reader bought it, or what it was made of
	// Alternatives are other origins that were stated for all of it, and Earlier everything else
	// that was ever stated about it or upstream.
	Alternatives []rules.Source
	Earlier      provenance.Mentions

	Stone Range // micrograms of the largest stone; zero for what has none
	When  Range // unix milliseconds

	Hands  []Hand   // who had or owned it, here and upstream
	Places []Saying // what is said of places other than the mining country
	// importedTo are the countries that the goods entered. Goods that come from there, or through there, have left them,
	// even if the record lacks that crossing.
	importedTo []string
	// Gap tells that some of the hands are not on the record, and Silent which places
	// it does not name.
	Gap    bool
	Silent [placesCount]bool

	Doubts []Doubt
	// Alerts keep goods from being clear even if no rule is about them.
	Alerts []Doubt

	// Begun is when the last of the registrations and amendments behind it was recorded.
	Begun uint64
	// Shown tells whether documents locate all of it as an exemption asks; nil if none do.
	Shown func(Located) bool

	Former []Former // the records that amendments replaced

	former   bool     // these are the facts of a Former
	miscoded bool     // the goods contradict HSCode
	someFrom []string // the countries beside an unknown Kind

	formerIssuers  []string // stamps in the numbers that amendments replaced
	upstreamMakers []string // stamps of the bars that it was made of

	// These say what a summary leaves out.
	anonymous      bool // Hands and Word have no parties
	namesOmitted   bool
	makersOmitted  bool // the summary is older than version 4
	formerOmitted  bool
	issuersOmitted bool
	months         *summary.Dates // in place of Begun and Shown
}

// Range is from Low to High, both possible.
type Range struct{ Low, High uint64 }

// Hand is somebody who had or owned goods.
type Hand struct {
	Party   ledger.PartyID // zero if outside the ledger
	Country string         // of the party, or where the goods went
	Step    Step
	Voided  bool // the release to it was voided
}

// Place tells apart what a record says of places.
type Place uint8

const (
	ExportedFrom Place = iota
	ProcessedIn
	CustomsOrigin
	placesCount
)

// Saying is a country that the record names for a place.
type Saying struct {
	Place   Place
	Country string
	Step    Step
}

// Doubt is why goods cannot be clear under any rule that covers them.
type Doubt struct {
	Text string
	Step Step
}

// Step is a place in the record.
type Step struct {
	Item  ledger.ItemID
	Event ledger.EventID
	Index uint64 // of the entry
	What  string
}

// natural tells whether the goods are such that grow in the earth, so that
// something of them was mined somewhere.
func (f *Facts) natural() bool {
	stone := f.Material == custodyv1.Material_MATERIAL_DIAMOND || f.Material == custodyv1.Material_MATERIAL_GEM
	return stone && f.Nature == custodyv1.Nature_NATURE_NATURAL
}

// mayBeCultivated reports whether goods of unknown origin may be from a farm or a laboratory.
func (f *Facts) mayBeCultivated() bool {
	return telling.IsStone(f.Material) && f.Nature != custodyv1.Nature_NATURE_NATURAL && (f.Nature != 0 || len(f.someFrom) > 0)
}

// mined tells whether the component is said to come, or may come, out of a mine, so
// that it has a first producer.
func (f *Facts) mined() bool {
	switch f.Kind {
	case custodyv1.OriginKind_ORIGIN_KIND_RECYCLED, custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN:
		return false
	}
	return !provenance.Cultivated(f.Kind)
}

// withoutPlaceholder treats a producer such as "unknown" as none. That a state owns it still counts against the goods.
func (f *Facts) withoutPlaceholder() *Facts {
	if !telling.NamesNobody(f.Producer) {
		return f
	}
	unnamed := *f
	unnamed.Producer, unnamed.ProducerLevel = "", 0
	if f.StateOwnership == custodyv1.StateOwnership_STATE_OWNERSHIP_NONE {
		unnamed.StateOwnership = 0
	}
	return &unnamed
}
