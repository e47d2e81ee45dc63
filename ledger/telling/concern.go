package telling

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Concern is a concern with its sentence, as every JSON output has it.
type Concern struct {
	summary.Concern
	Text string `json:"text"`
}

// Concerns words concerns for JSON and templates. The result is never nil.
func Concerns(list summary.Concerns) []Concern {
	worded := make([]Concern, len(list))
	for i, c := range list {
		worded[i] = Concern{c, Sentence(c)}
	}
	return worded
}

// Sentences returns the sentence of each concern, without repeats.
func Sentences(list summary.Concerns) (texts []string) {
	for _, c := range list {
		texts = addOnce(texts, Sentence(c))
	}
	return texts
}

// Clauses returns the clause of each concern, without repeats.
func Clauses(list summary.Concerns) (texts []string) {
	for _, c := range list {
		texts = addOnce(texts, Clause(c))
	}
	return texts
}

// Sentence returns Clause as a sentence.
func Sentence(c summary.Concern) string { return Capital(Clause(c)) + "." }

// Label returns a few words for a badge or a narrow column: "treatment found".
// It adds "in its lot" if the news is about other goods, as the check page's headingOf does.
func Label(c summary.Concern) string {
	switch {
	case c.Code == summary.ScreeningFlagged && c.Ground == summary.Undetermined:
		return "not cleared in screening"
	case c.Code == summary.CountryListed && c.Ground == summary.ListedName:
		return "listed name"
	case c.Via == summary.ViaLot || c.Via == summary.ViaSorting:
		return codeLabel(c.Code) + " in its lot"
	}
	return codeLabel(c.Code)
}

func codeLabel(code summary.Code) string { return cmp.Or(wordings[code].label, string(code)) }

// IsParcelFinding reports whether a concern is what a document says of other goods from the same parcel, and does not
// say that the issuer confirmed that. Any owner of such goods can cause it, and a summary does not say who did.
func IsParcelFinding(c summary.Concern) bool {
	isFinding := c.Code == summary.OriginFound || c.Code == summary.NatureFound || c.Code == summary.TreatmentFound
	return isFinding && c.Scope == summary.Related && len(c.Issuers) == 0 && c.Ground != summary.Confirmed
}

// WithoutParcelFindings returns a summary for a consumer, who cannot weigh a copy that a rival may have filed on other
// goods. A summary below version 4 keeps such findings, because it does not say which of them an issuer has confirmed.
func WithoutParcelFindings(s *summary.Summary) *summary.Summary {
	if !s.ListsMakers || !slices.ContainsFunc(s.Concerns, IsParcelFinding) {
		return s
	}
	told := *s
	told.Concerns = s.Concerns.Filter(func(c summary.Concern) bool { return !IsParcelFinding(c) })
	return &told
}

// Clause words a concern for every output. It may contain a user's text, and has no control characters.
func Clause(c summary.Concern) string {
	text := fmt.Sprintf("a %s that this program does not know (%s)", cmp.Or(c.Rank.String(), "concern"), c.Code)
	if w, ok := wordings[c.Code]; ok {
		text = w.clause(c)
	}
	switch {
	case c.Past && c.Via == summary.ViaRecorder:
		text = concernTemplate{text: latePastText}.clause(c)
	case c.Past:
		text = concernTemplate{text: pastText}.clause(c)
	}
	if format, ok := viaFormats[c.Via]; ok {
		text = fmt.Sprintf(format, text)
	}
	scope := c.Scope
	if IsParcelFinding(c) {
		scope = parcelFinding
	}
	if format, ok := scopeFormats[scope]; ok {
		text = fmt.Sprintf(format, text)
	}
	if c.Material != "" {
		text = c.Material + ": " + text
	}
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsGraphic(r) }), " ")
}

const (
	pastText     = "before this record, according to a supplier: {label}[ ({ground})][ ({found})]"
	latePastText = "{label}[ ({ground})][ ({found})], before this record began"
)

// LacksLateNews is what every reader of entries, or of a summary of version 1, says of them.
const LacksLateNews = "It lacks what earlier owners learned after the goods had left them, such as an origin."

// AncestorsLackLateNews is what an output says that describes goods by a signed summary, and their ancestors by entries.
const AncestorsLackLateNews = "What the goods were made of is shown without what its earlier owners learned later, such as an origin."

var viaFormats = map[summary.Via]string{
	summary.ViaRecorder: "reported later by " + Recorder + ": %s",
	summary.ViaLot:      "for other goods of the same unsorted lot, %s",
	summary.ViaSorting:  "for goods that these were mixed with and sorted from, %s",
	summary.ViaEarlier:  "in an earlier record of these goods or of their number, %s",
}

// parcelFinding is the key of the words for IsParcelFinding. No summary has this scope.
const parcelFinding summary.Scope = "parcel-finding"

var scopeFormats = map[summary.Scope]string{
	parcelFinding:       "for other goods from the same parcel, %s. That document may be another owner's copy, which nobody has checked",
	summary.Related:     "for other goods from the same parcel, %s",
	summary.BehindMelt:  "for some metal that was melted into this, %s",
	summary.Lifted:      "%s. The associations do not list this against the goods",
	summary.Unconfirmed: "unconfirmed, from a business that did not have the goods at the time: %s. It does not count, and papers leave it out, but a later owner sees this note too",
}

// concernTemplate has the words of one code. In its texts, a name in braces stands for a value of the concern; a text in
// square brackets is left out if its value is empty.
type concernTemplate struct {
	label, text string
	// cases replace text for a Ground or, after a colon, a Detail. The case "bare" is for a concern with neither.
	cases map[string]string
}

// wordings is the one table of words for concerns.
var wordings = map[summary.Code]concernTemplate{
	summary.Stolen: {label: "stolen", text: "reported stolen"},
	summary.Lost:   {label: "lost", text: "reported lost"},
	summary.Held:   {label: "on hold", text: "held for an authority[ ({ground})]: it does not move"},
	summary.Recalled: {"recalled", "the associations recalled goods from {detail}[ ({ground})]", map[string]string{
		"bare":      "recalled by the associations",
		":":         "the associations recalled the goods or what they were made of[ ({ground})]",
		":item":     "the associations recalled the goods or what they were made of[ ({ground})]",
		":document": "the associations recalled goods that rest on one of the documents[ ({ground})]",
	}},
	summary.StolenNumber: {"number of stolen goods", "goods that are reported stolen had the same number first ({detail})", map[string]string{
		"bare": "goods with the same number are reported stolen",
	}},
	summary.DocumentForged: {"forged document", "{document} was withdrawn as forged", map[string]string{
		"file": "{document} has the same file as one that an association withdrew as forged",
	}},
	summary.DocumentDenied: {"document denied", "{document} has the same {ground} as a copy that its issuer denied", map[string]string{
		"": "an accredited issuer denied a filed copy of {document}",
	}},
	summary.DisputeUpheld: {"dispute upheld", "associations upheld a dispute[ about its {ground}][ on {day}]", map[string]string{
		":inherited": "associations upheld a dispute about the {ground} of goods in its record[ on {day}]",
	}},
	summary.OtherStop: {label: "serious concern", text: "it has a serious concern of another kind"},

	summary.SupplierListed: {label: "listed supplier", text: "its supplier[ {detail}] matches a name on a sanctions list"},
	summary.ScreeningFlagged: {"flagged in screening", "your screening flags it[ ({detail})]", map[string]string{
		summary.Undetermined: "your screening cannot clear it[ ({detail})]",
	}},
	summary.CountryListed: {"listed country", "its record now names {found}, which the import rules of the US, the EU or the UK list for it", map[string]string{
		summary.ListedName: "its record names {detail}, which the import rules of the US, the EU or the UK list for it",
	}},
	summary.AnswerUnrecorded: {"supplier disagrees", "a supplier's answer contradicts the record", map[string]string{
		summary.OtherOrigin: "a supplier declares an origin that is not on record: {found}",
		summary.OtherNature: "a supplier says that it is {found}, and the record does not",
	}},
	summary.RepairPartUnrecorded: {"part of a repair", "its own record has a stop or a warning, which the record of the piece lacks", map[string]string{
		summary.OtherOrigin: "its own record names {found}, and the record of the piece does not",
		summary.OtherNature: "a document finds that it is {found}, and the record of the piece does not say so",
	}},
	summary.OriginMisread:   {label: "origin misread", text: "the recorded origin was misread from your list[: {correction}]"},
	summary.CorrectedInBook: {label: "corrected in your book", text: "your book corrects the record[: {correction}]"},

	summary.DisputeOpen: {"disputed", "its {ground} is disputed: it cannot be sold or altered until a ruling", map[string]string{
		"": "disputed: it cannot be sold or altered until a ruling",
	}},
	summary.NatureFound:    {label: "other nature found", text: "{document} disagrees with the record on whether the material is natural[ ({found})][ in {stones}][; confirmed by {issuers}]"},
	summary.OriginFound:    {label: "other origin found", text: "{document} gives a different origin than the record[ ({found})][; confirmed by {issuers}]"},
	summary.TreatmentFound: {label: "treatment found", text: "{document} finds a treatment that the record does not disclose ({found})[; confirmed by {issuers}]"},
	summary.DocumentsDiffer: {"documents differ", "documents differ on its origin: {document} says {found}, and another document said {was}", map[string]string{
		"treatment": "laboratory reports differ on its treatments",
	}},
	summary.FindingWithdrawn: {label: "finding withdrawn", text: "{document} contradicted the record ({found}) and was withdrawn; nobody independent has cleared it"},
	summary.DocumentWithdrawn: {"document withdrawn", "{document} was withdrawn", map[string]string{
		"retracted": "{document} was withdrawn by its issuer",
		"mistake":   "{document} was withdrawn as a mistake",
	}},
	summary.DocumentReused: {"document reused", "another stone has an earlier or confirmed claim to a report number[ ({detail})]", map[string]string{
		"dropped":  "the record once had the number of another stone with a different weight, and was corrected",
		"quantity": "a certificate was used for more than it covers[ ({detail})]",
		"file":     "another stone has an earlier or confirmed claim to the file of a report[ ({detail})]",
	}},
	summary.DeniedByOther: {"document questioned", "{issuers}, denied the filed copy of {document}, but is not the issuer that the copy names", map[string]string{
		"file": "{document} has the same file as a copy that named another issuer, which denied it",
	}},
	summary.IssuerRevoked:   {label: "accreditation revoked", text: "the issuer of {document} lost its accreditation for cause"},
	summary.NumberContested: {label: "number contested", text: "contested: another item has the same report number"},
	summary.OriginCorrected: {label: "origin corrected", text: "the recorded origin was corrected[ on {day}][ in {month}][: it was {was}][, now {found}]"},
	summary.Downgraded:      {label: "downgraded", text: "an owner has disclosed what the record left out[: {found}]"},
	summary.Damaged:         {label: "damaged", text: "reported damaged"},
	summary.OtherWarning:    {label: "other concern", text: "it has a concern of another kind"},
	summary.LotAmended:      {label: "lot amended", text: "other goods of the same lot were amended, so this record may be wrong[: {changes}]"},
	summary.Upgraded: {"upgraded", "the record was changed in a way that may raise the value[: {changes}]", map[string]string{
		summary.AfterSale:     "the record was changed in a way that may raise the value, after these goods, or others recorded with them, changed owners[: {changes}]",
		summary.AfterDocument: "the record was changed in a way that may raise the value, after a document was filed[: {changes}]",
		summary.AtBorder:      "amended from or to rough natural diamonds, and crossed a border without a Kimberley certificate[: {changes}]",
		summary.AfterSplit:    "the record was changed in a way that may raise the value, after its lot was divided[: {changes}]",
	}},
	summary.NotChecked: {"not checked", "not checked: recalls, and whether a document on these goods, or on what they were made of, was withdrawn later", map[string]string{
		summary.NoParts:   "not checked: holds and disputes on the parts that are set in it",
		summary.NoRecalls: "not checked: recalls and other advisories",
		summary.NoNews:    "not checked: thefts, holds and disputes since the goods left",
		summary.NoRecord:  "not checked: its documents and history[ since {day}]",
	}},

	summary.Amended: {"amended", "the business that recorded it amended the record[ on {day}][: {changes}]", map[string]string{
		summary.ByOwner: "an owner amended the record[ in {month}][: {changes}]",
	}},
	summary.SaleVoided:      {label: "sale voided", text: "a sale or handover was entered by mistake and voided; the seller says that the goods never left"},
	summary.Sorted:          {label: "sorted", text: "it was sorted out of a lot of several origins, so its origin is only the sorter's statement"},
	summary.AnswerWithdrawn: {label: "answer withdrawn", text: "a supplier's answer[ ({found})] was withdrawn as a mistake"},
	summary.FindingCleared:  {label: "finding cleared", text: "{document} contradicted the record ({found}), and its issuer withdrew it"},
	summary.ClaimedFirst:    {label: "number claimed first", text: "another record has the same number; that is not listed against this piece"},
	summary.DocumentExpired: {label: "document expired", text: "{document} expired[ on {day}]"},
	summary.InTransit:       {label: "in transit", text: "in transit"},
	summary.IdentityStated:  {label: "taken back", text: "this item, or a lot that it belonged to, was taken back from outside the ledger; only its holder's statement shows that they are the same goods"},
	summary.CutLoss:         {label: "high loss in cutting", text: "cutting lost {count} of 1,000 parts of what went in"},
	summary.NoKnownOutput:   {label: "unusual country", text: "{found} is not known to mine {detail}"},
	summary.CustomsOrigin:   {label: "same as customs origin", text: "the stated origin ({found}) is also the customs origin, which is the country of cutting or manufacture; it may have been copied"},
}

var placeholder = regexp.MustCompile(`\[([^{]*)\{(\w+)\}([^\]]*)\]|\{(\w+)\}`)

func (w concernTemplate) clause(c summary.Concern) string {
	text := cmp.Or(w.cases[c.Ground], w.cases[":"+c.Detail], w.text)
	if c.Ground == "" && c.Detail == "" {
		text = cmp.Or(w.cases["bare"], text)
	}
	return placeholder.ReplaceAllStringFunc(text, func(match string) string {
		m := placeholder.FindStringSubmatch(match)
		if value := valueOf(c, m[2]+m[4]); value != "" {
			return m[1] + value + m[3]
		}
		return ""
	})
}

func valueOf(c summary.Concern, name string) string {
	switch {
	case name == "ground":
		return cmp.Or(groundWords[enumOf[custodyv1.DisputeGround](c.Ground)], c.Ground)
	case name == "detail":
		return c.Detail
	case name == "document":
		return vocabulary.WithArticle(cmp.Or(Declared(enumOf[custodyv1.DocumentKind](c.Document)), "document"))
	case name == "issuers":
		return accreditedIssuersText(c.Issuers)
	case name == "found":
		return Finding(c.Found)
	case name == "label":
		return codeLabel(c.Code)
	case name == "changes":
		return strings.Join(Amended(c.Changes), "; ")
	case name == "correction":
		return Correction(c)
	case name == "was":
		return Finding(c.Was)
	case name == "day" && c.At != 0:
		return Day(c.At)
	case name == "month" && c.RevisedMonth() != 0:
		return Month(c.RevisedMonth())
	case name == "count":
		return strconv.FormatUint(c.Count, 10)
	case name == "stones" && c.Count > 0:
		return Count(int(c.Count), "stone")
	}
	return ""
}

// enumOf returns the value with a name in lower case, such as "lab-grown", or zero.
func enumOf[E interface {
	~int32
	protoreflect.Enum
}](name string) (none E) {
	values := none.Descriptor().Values()
	for i := range values.Len() {
		if vocabulary.Name(values.Get(i)) == name {
			return E(values.Get(i).Number())
		}
	}
	return none
}

// Finding words what a document or a correction says of goods: Peru, refined by Example Refinery.
func Finding(f summary.Finding) string {
	return joinClauses([]string{
		Declared(enumOf[custodyv1.Nature](f.Nature)),
		Names{InWords: true}.Countries(joinWords(f.Countries...), "or"),
		Declared(enumOf[custodyv1.OriginKind](f.Kind)),
		Names{}.Source(rules.Source{Producer: f.Producer, Refiner: f.Refiner}),
		TreatmentWords(f.Treatments),
	})
}

func accreditedIssuersText(issuers []summary.Issuer) string {
	var names []string
	for _, issuer := range issuers {
		names = addOnce(names, issuer.Name+", accredited by "+List(issuer.Associations, "and"))
	}
	return List(names, "and")
}
