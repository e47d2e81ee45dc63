package agreement

import (
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	listedSupplier   = "Example Blocked Traders"
	listedProducer   = "Sample Forbidden Quarry"
	screeningFlagged = "warning screening-flagged"
	countryListed    = "warning country-listed"
)

type (
	steps   []step
	reasons map[placement]string
)

// row is one kind of news. Its subject is a diamond from Botswana, unless it says otherwise.
type row struct {
	news string
	// want has "RANK CODE", with commas between. The goods may have no other stop or warning, except those in may.
	want, may string
	// flag is what each business's own book raises. No file has it.
	flag string
	// vague is what a node's view and advisories make of it. It may stand beside "not checked".
	vague string
	// The steps run before the registration, before the subject is placed, and after the goods were handed on.
	is, early, late steps
	impossible      reasons

	says, never string // patterns for outputs that describe goods to a buyer
	against     string // the code of a fact against the statements on diamonds
	origin      string // a pattern for outputs that give the origin
	unknown     bool   // some of the subject's origin is a gap
	uncounted   bool   // nobody counted the stones, so no output may give their weight as that of one stone

	corrected bool // the seller's book corrects the record, which its papers may say
	ownWord   bool // want is a supplier's answer in the seller's book, which only the seller's own outputs give
	private   bool // want is for the seller alone
	inBook    bool // the seller's book has a part in it, so that the seller also cuts the ancestor
	blocked   bool // the rules refuse to sell the item that has it
	away      bool // the goods have left the stock
	unadvised bool // it is read from a bundle without its advisory file

	boughtBack bool // another member has owned its lot
	lateNews   bool // the row is played on both kinds of ledger
}

var (
	liveOnly  = reasons{ancestor: "the rules refuse this for goods that were used up, and refuse to cut goods that have it"}
	noNumber  = reasons{billLine: "a line has no number"}
	ownNumber = reasons{billLine: "a line has no number", ancestor: "only live goods contest a number"}
	noPast    = reasons{billLine: "a line has no earlier events"}
)

var rows = []*row{
	{news: "stolen", want: "stop stolen", blocked: true, impossible: liveOnly,
		late: steps{reported(custodyv1.IncidentKind_INCIDENT_KIND_STOLEN)}},
	{news: "lost", want: "stop lost", blocked: true, impossible: liveOnly,
		late: steps{reported(custodyv1.IncidentKind_INCIDENT_KIND_LOST)}},
	{news: "sanctions hold", want: "stop held", blocked: true, impossible: liveOnly, late: steps{held}},
	{news: "recall", want: "stop recalled", late: steps{recalled}},
	{news: "recall, then a melt", want: "stop recalled", is: steps{gold}, early: steps{recalled, melted},
		impossible: reasons{billLine: noPast[billLine], ancestor: "metal is not cut"}},
	{news: "number of a stolen stone", want: "stop stolen-number", may: "warning document-reused",
		impossible: noNumber, is: steps{numbered, stolenTwin}},
	{news: "forged document", want: "stop document-forged", early: steps{declared("BW")}, late: steps{forged}},
	{news: "denied copy", want: "stop document-denied", early: steps{copyOf("Example Laboratory")}, late: steps{denied}},
	{news: "upheld dispute", want: "stop dispute-upheld", against: "origin-disputed", early: steps{upheld}},

	{news: "open dispute", want: "warning dispute-open", blocked: true, impossible: liveOnly, late: steps{disputed}},
	{news: "other nature", want: "warning nature-found", early: steps{foundGrown}},
	{news: "other origin", want: "warning origin-found", against: "russia-once-stated", early: steps{declared("RU")}},
	{news: "treatment found", want: "warning treatment-found", says: "fill", early: steps{found("F")}},
	{news: "Botswana, then Russia", want: "warning documents-differ", against: "mined-in-russia",
		is: steps{unknownOrigin}, early: steps{declared("BW"), declared("RU")}},
	{news: "second answer on the item", want: "warning documents-differ", against: "mined-in-russia",
		inBook: true, is: steps{unknownOrigin},
		early: steps{boughtFrom(""), answer("--countries=BW"), answerOnItem("--countries=RU")}},
	{news: "second answer on no item", want: "warning documents-differ", against: "mined-in-russia",
		inBook: true, is: steps{unknownOrigin},
		early: steps{boughtFrom(""), answer("--countries=BW"), answer("--countries=RU")}},
	{news: "seller withdraws a finding", want: "warning finding-withdrawn", vague: "warning document-withdrawn",
		against: "russia-once-stated", early: steps{declared("RU"), mistaken}},
	{news: "report retracted", want: "warning document-withdrawn", early: steps{found("N")}, late: steps{retracted}},
	{news: "number used before", want: "warning document-reused",
		impossible: ownNumber, is: steps{numbered, twin}},
	{news: "issuer revoked", want: "warning issuer-revoked", early: steps{issuerRevoked}},
	{news: "corrected from Russia", want: "warning origin-corrected", unknown: true, against: "russia-once-stated",
		impossible: reasons{billLine: "a correction names no line"}, is: steps{minedIn("RU")}, early: steps{copyOf("Example Laboratory"), corrected}},
	{news: "downgraded", want: "warning downgraded", says: "fill", early: steps{copyOf("Example Laboratory"), downgraded}},
	{news: "amended after a report", want: "warning upgraded, note amended",
		early: steps{copyOf("Example Laboratory"), heavier, amended}},
	{news: "rest of the lot amended", want: "warning lot-amended", impossible: noPast,
		is: steps{parcel}, early: steps{halved}, late: steps{restAmended}},
	{news: "stop in its past", want: "stop other-stop", early: steps{hadElsewhere("other-stop")}},
	{news: "warning in its past", want: "warning other-warning", early: steps{hadElsewhere("other-warning")}},
	{news: "damaged", want: "warning damaged", impossible: reasons{ancestor: "damage ends with the item"},
		late: steps{reported(custodyv1.IncidentKind_INCIDENT_KIND_DAMAGED)}},
	{news: "no advisory file", want: "warning not-checked", unadvised: true},
	{news: "number used before, no advisory file", want: "warning number-contested, warning not-checked", unadvised: true,
		impossible: ownNumber, is: steps{numbered, twin}},
	{news: "denied by a rival, no advisory file", want: "warning denied-by-other, warning not-checked", unadvised: true,
		early: steps{copyOf("Other Institute"), denied}},

	{news: "late Russia", lateNews: true, flag: countryListed, origin: `Russia|\bRU\b`, against: "mined-in-russia",
		is: steps{unknownOrigin, byMaker}, early: steps{fromMaker}, late: steps{makerAnswers(&custodyv1.Attest{Countries: []string{"RU"}})}},
	{news: "late recycled", lateNews: true, origin: "recycled",
		impossible: reasons{ancestor: "metal is not cut", billLine: "a line of the piece has the gold"},
		is:         steps{gold, unknownGold, byMaker}, early: steps{fromMaker},
		late: steps{makerAnswers(&custodyv1.Attest{OriginKind: custodyv1.OriginKind_ORIGIN_KIND_RECYCLED})}},
	{news: "late stop", lateNews: true, want: "stop stolen", unknown: true, is: steps{unknownOrigin, byMaker}, early: steps{fromMaker},
		late: steps{makerAnswers(&custodyv1.Attest{Past: &custodyv1.Past{Concerns: []*custodyv1.PastConcern{{Code: "stolen"}}}})}},
	{news: "rest of the lot is grown", lateNews: true, want: "warning nature-found", impossible: noPast,
		is: steps{parcel}, early: steps{halved}, late: steps{restFoundGrown}},
	{news: "Russia sorted away", lateNews: true, want: "note sorted", flag: countryListed,
		origin: `Russia|\bRU\b`, against: "russia-once-stated",
		impossible: noPast, is: steps{parcel}, early: steps{sortedFromRussian}},

	{news: "listed supplier", want: "warning supplier-listed", private: true, inBook: true, early: steps{boughtFrom(listedSupplier)}},
	{news: "listed producer", want: screeningFlagged, private: true, is: steps{fromListedProducer}},
	{news: "bar of a listed maker", want: screeningFlagged, private: true, is: steps{barOfListedMaker}, impossible: onlyBars},
	{news: "supplier says laboratory-grown", want: "warning answer-unrecorded", ownWord: true, inBook: true, unknown: true,
		is: steps{unknownOrigin}, early: steps{boughtFrom(""), answer("--source=laboratory-grown")}},
	{news: "supplier says Russia", want: "warning answer-unrecorded", ownWord: true, inBook: true, against: "russia-once-stated",
		origin: `Russia`, early: steps{boughtFrom(""), answerOnItem("--countries=RU")}},
	{news: "supplier says Russia, filed", want: "warning origin-found", inBook: true, against: "russia-once-stated",
		origin: `Russia|\bRU\b`, early: steps{boughtFrom(""), answerOnItem("--countries=RU"), filedAsFinding}},

	{news: "route through Russia", says: `Russia\b|\bRU\b`, against: "exported-from-russia", is: steps{throughRussia}},
	{news: "mined in Russia", against: "mined-in-russia", is: steps{minedIn("RU")}},
	{news: "recorded treatment", says: "fill", is: steps{treated("F")}},

	{news: "answer withdrawn", want: "note answer-withdrawn", vague: "warning document-withdrawn",
		unknown: true, is: steps{unknownOrigin}, early: steps{declared("CA"), mistaken}},
	{news: "finding cleared", want: "note finding-cleared", vague: "warning document-withdrawn", early: steps{found("F"), retracted}},
	{news: "denied by a rival", want: "note denied-by-other", early: steps{copyOf("Other Institute"), denied}},
	{news: "number copied by another", want: "note claimed-first", vague: "warning number-contested",
		impossible: ownNumber, is: steps{numbered}, early: steps{twin}},
	{news: "expired report", want: "note document-expired", early: steps{expiredReport}},
	{news: "in transit", want: "note in-transit", away: true, late: steps{shipped}},
	{news: "came back", want: "note identity-stated", early: steps{cameBack}},
	{news: "sale voided", want: "note sale-voided", early: steps{saleVoided}},
	{news: "downgraded at once", want: "note downgraded", says: "fill", early: steps{downgraded}},
	{news: "amended from Russia", want: "note amended", against: "russia-once-stated",
		is: steps{minedIn("RU")}, early: steps{minedIn("BW"), amended}},
	{news: "high loss", want: "note cut-loss", impossible: noPast, early: steps{cutToATenth}},
	{news: "diamond from Belgium", want: "note no-known-output", is: steps{minedIn("BE")}},
	{news: "origin like the customs origin", want: "note customs-origin",
		impossible: reasons{billLine: "a line has no customs origin"}, is: steps{minedIn("IN"), customsOrigin("IN")}},

	{news: "no news"},
	{news: "unknown origin", unknown: true, is: steps{unknownOrigin}},
	{news: "stones of unknown count", uncounted: true, is: steps{uncounted}},
	{news: "answer on a mixed lot", unknown: true, impossible: noPast,
		is: steps{parcel, minedIn("BW", "CA")}, early: steps{unknownOrigin, merged, declared("BW")}},
	{news: "pearls", never: "mined in (Japan|JP)", is: steps{pearl, unknownOrigin}, early: steps{declared("JP")},
		impossible: reasons{ancestor: "the rules refuse to cut pearls"}},
	{news: "farmed pearls", never: "mined in (Japan|JP)", is: steps{pearl, minedIn("JP"), farmed},
		impossible: reasons{ancestor: "the rules refuse to cut pearls"}},
	{news: "Sri Lankan rough", is: steps{sapphire, rough, minedIn("LK"), customsOrigin("LK")}},
	{news: "heated, as its report says", says: "heat", is: steps{sapphire, minedIn("LK"), treated("H")}, early: steps{found("H")}},
	{news: "melted gold", is: steps{gold}, early: steps{melted},
		impossible: reasons{billLine: noPast[billLine], ancestor: "metal is not cut; the inputs of the melt are its ancestors"}},
	{news: "part of a parcel", boughtBack: true, impossible: noPast, is: steps{parcel}, early: steps{halfBoughtBack}},

	{news: "karat lowered in the book", want: "warning corrected-in-book", private: true, corrected: true, inBook: true,
		is: steps{gold}, early: steps{melted, lowerKarat},
		impossible: reasons{billLine: noPast[billLine], ancestor: "metal is not cut"}},
}

func split(list string) []string {
	return slices.DeleteFunc(strings.Split(list, ", "), func(s string) bool { return s == "" })
}

func isNote(concern string) bool { return strings.HasPrefix(concern, "note ") }

// adverse returns the stops and warnings of want.
func (r *row) adverse() []string { return slices.DeleteFunc(split(r.want), isNote) }

func TestEveryCodeHasARow(t *testing.T) {
	for _, code := range summary.Codes() {
		concern := name(summary.Concern{Code: code, Rank: code.Rank()})
		if !slices.ContainsFunc(rows, func(r *row) bool { return r.flag == concern || slices.Contains(split(r.want), concern) }) {
			t.Errorf("no row wants %q", concern)
		}
	}
}
