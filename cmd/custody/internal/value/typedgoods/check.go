package typedgoods

import (
	"errors"
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/ledger/vocabulary/spelling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Check writes what people write in several ways the one way that the ledger
// knows, and finds what the ledger would refuse in a registration. It names the
// column, or flag, at fault; the error says what was expected.
func Check(r *custodyv1.ItemRegister) (columnName string, err error) {
	normalise(r)
	if name, err := CheckSense(r); err != nil {
		return name, err
	}
	return checkForm(r)
}

// normalise changes case, takes separators out of codes, and sets the stage.
func normalise(r *custodyv1.ItemRegister) {
	if r.Description != nil {
		spelling.Description(r.Description)
	}
	for _, id := range r.OutsideIds {
		Number(id)
	}
	SetStage(r)
}

// SetStage says of stones that they are polished, unless their shape or the list says rough.
func SetStage(r *custodyv1.ItemRegister) {
	stone := r.Material == custodyv1.Material_MATERIAL_DIAMOND || r.Material == custodyv1.Material_MATERIAL_GEM
	worked := r.Nature == custodyv1.Nature_NATURE_NATURAL || r.Nature == custodyv1.Nature_NATURE_LAB_GROWN
	if stone && worked && r.Stage == 0 {
		r.Stage = custodyv1.Stage_STAGE_POLISHED
		if strings.Contains(" "+r.GetDescription().GetShape()+" ", " rough ") {
			r.Stage = custodyv1.Stage_STAGE_ROUGH
		}
	}
}

// Number takes separators out of an outside id. The maker of a bar may have any name.
func Number(id *custodyv1.OutsideId) {
	name := id.Issuer
	id.Issuer, id.Number = spelling.Code(name), spelling.Code(id.Number)
	if id.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_BAR_SERIAL && vocabulary.CheckOutsideID(id.Kind, id.Issuer, "1") != nil {
		id.Issuer = screen.Stamp(name)
	}
}

var plainName = lazyregexp.New(`^[A-Za-z]+( [A-Za-z]+)*$`)

// IsName reports whether the ledger takes a text as the name of a mine, producer or refiner.
func IsName(text string) bool {
	if text == "" || len(text) <= ledger.StringBytesMax && plainName.MatchString(text) { // This saves encoding an event.
		return true
	}
	_, rejection := FormRejection(&custodyv1.ItemRegister{
		Form: custodyv1.Form_FORM_SINGLE, Acquisition: custodyv1.Acquisition_ACQUISITION_PRODUCED,
		Origin: []*custodyv1.OriginComponent{{Micrograms: 1, Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Mine: text}},
	})
	return rejection == nil
}

// SpelledName returns a whole name in letters that the ledger takes, or "" if it has no such form.
func SpelledName(name string) string {
	if IsName(name) {
		return name
	}
	if latin := screen.LatinName(name); latin != screen.Stamp(name) {
		return latin
	}
	return ""
}

// RefinerName returns a refiner's name in a form that the ledger takes: spelled, or else as a code that screening
// recognizes. It never cuts a name, since screening would miss what was cut off.
func RefinerName(name string) (string, error) {
	if spelled := SpelledName(name); spelled != "" || name == "" {
		return spelled, nil
	}
	if !screen.FitsStamp(name) {
		return "", shorterName(name, fmt.Sprintf("%d characters", ledger.StringBytesMax), IsName)
	}
	return screen.Stamp(name), nil
}

// CheckMaker refuses a name that the serial of a bar cannot have whole, unless sanctions rules list exactly that name
// and recognize its serial.
func CheckMaker(name string) error {
	if screen.FitsStamp(name) {
		return nil
	}
	_, isListed := builtin.ListedAs(name)
	if _, isRecognized := builtin.ListedAs(screen.Stamp(name)); isListed && isRecognized {
		return nil
	}
	return shorterName(name, "32 letters", screen.FitsStamp)
}

// shorterName returns the error for a name that is too long. If sanctions rules list the name, the error gives a short
// form that they list too.
func shorterName(name, limit string, fits func(string) bool) error {
	listed, _ := builtin.ListedAs(name)
	for listed != "" && !fits(listed) {
		listed = listed[:max(strings.LastIndex(listed, " "), 0)]
	}
	if listed != "" {
		return fmt.Errorf("a name of at most %s; sanctions rules list this one or a similar one, so if it is that firm, write %q", limit, listed)
	}
	return fmt.Errorf("a name of at most %s; shorten it, and keep the words that tell the firm from others", limit)
}

// CheckSense finds what does not fit together.
func CheckSense(r *custodyv1.ItemRegister) (columnName string, err error) {
	species, kind := r.GetDescription().GetSpecies(), r.Origin[0].Kind
	grown := kind == custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN || kind == grownIn
	mined := kind == custodyv1.OriginKind_ORIGIN_KIND_MINED || kind == custodyv1.OriginKind_ORIGIN_KIND_BY_PRODUCT
	pearl := r.Material == custodyv1.Material_MATERIAL_PEARL
	composite := r.Nature == custodyv1.Nature_NATURE_COMPOSITE
	switch {
	case r.Nature == 0:
		return "nature", fmt.Errorf("whether the goods are %s", telling.List(words.All[custodyv1.Nature](), "or"))
	case r.Material == custodyv1.Material_MATERIAL_GEM && species == "":
		return "species", errors.New("the species of a gem, such as ruby, sapphire or emerald")
	case r.Material == custodyv1.Material_MATERIAL_DIAMOND && species != "":
		return "species", fmt.Errorf("nothing here for a diamond; for %.40q, change the stone's material from diamond to gem or pearl", species)
	case r.Nature == custodyv1.Nature_NATURE_CULTURED && !pearl:
		return "nature", errors.New("cultured for pearls only; stones are natural or laboratory-grown")
	case r.Nature == custodyv1.Nature_NATURE_LAB_GROWN && pearl:
		return "nature", errors.New("natural or cultured for a pearl")
	case uint64(r.Count) > r.Mass.Micrograms:
		return "pieces", errors.New("fewer pieces: so many cannot weigh so little")
	case grown && r.Nature != custodyv1.Nature_NATURE_LAB_GROWN && !composite:
		return "origin", errors.New("lab-grown origin for laboratory-grown goods only")
	case !grown && kind != custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN && r.Nature == custodyv1.Nature_NATURE_LAB_GROWN:
		return "origin", errors.New(`lab-grown, unknown or nothing as the origin of laboratory-grown goods, or "grown in" and a country`)
	case kind == farmedIn && r.Nature != custodyv1.Nature_NATURE_CULTURED:
		return "origin", errors.New(`"farmed in" for cultured pearls only`)
	case mined && r.Nature != custodyv1.Nature_NATURE_NATURAL && !composite:
		return "origin", errors.New(`mining countries for natural and composite goods only; cultured pearls are "farmed in" a country`)
	}
	return "", nil
}

// formColumns names the column for a field of the registration.
var formColumns = map[string]string{
	"mass.micrograms":             "carat",
	"count":                       "pieces",
	"description.shape":           "shape",
	"description.species":         "species",
	"description.colour":          "colour",
	"description.clarity":         "clarity",
	"description.cut":             "cut",
	"description.length_um":       "length",
	"description.width_um":        "width",
	"description.height_um":       "height",
	"description.depth_permyriad": "depth",
	"description.table_permyriad": "table",
	"outside_ids.issuer":          "lab",
	"outside_ids.number":          "report",
	"origin.mine":                 "mine",
	"origin.producer":             "producer",
}

// Rejection returns why the ledger would refuse goods whatever its state, and the field at fault if it is known.
// It runs the ledger's own code, so that the two cannot disagree.
func Rejection(r *custodyv1.ItemRegister) (field string, rejection *ledger.Rejection) {
	if field, rejection = FormRejection(r); rejection != nil {
		return field, rejection
	}
	if rejection = rules.CheckRegistration(r); rejection != nil {
		field = strings.TrimSuffix(rejection.Field, "s")
	}
	return field, rejection
}

func checkForm(r *custodyv1.ItemRegister) (field string, err error) {
	if field, rejection := FormRejection(r); rejection != nil {
		return field, errors.New(ExpectedAt(field, rejection))
	}
	return "", nil
}

// CheckGrades returns an error if the ledger would refuse the shape, color or clarity of a description, which may be nil.
func CheckGrades(d *custodyv1.Description) error {
	grades := &custodyv1.Description{Shape: d.GetShape(), Colour: d.GetColour(), Clarity: d.GetClarity()}
	spelling.Description(grades)
	field, err := checkForm(&custodyv1.ItemRegister{
		Material: custodyv1.Material_MATERIAL_GEM, Form: custodyv1.Form_FORM_SINGLE,
		Acquisition: custodyv1.Acquisition_ACQUISITION_PRODUCED, Description: grades,
	})
	typed, isGrade := map[string]string{"shape": d.GetShape(), "colour": d.GetColour(), "clarity": d.GetClarity()}[field]
	if !isGrade {
		return nil
	}
	return fmt.Errorf("%.40q is not %w", typed, err)
}

// expectations say what to type in a field whose form the ledger refuses.
var expectations = map[string]string{
	"shape":   "a shape such as round, oval, cushion or pear",
	"species": "one kind of gem or pearl, such as ruby, sapphire or akoya, or other",
	"colour":  "a colour: a grade from D to Z, or words such as fancy yellow or blue",
	"clarity": "a clarity such as IF, VVS2, VS1, SI2 or eye-clean",
	"cut":     "a cut grade such as Excellent, Very Good or Good",
	"lab":     "the short name of a laboratory, such as GIA or IGI",
	"report":  "the number as the laboratory prints it, in letters and digits",
}

func ExpectedAt(field string, rejection *ledger.Rejection) string {
	if text := expectations[field]; text != "" {
		return text
	}
	return "another value: " + rejection.Message
}

func FormRejection(r *custodyv1.ItemRegister) (string, *ledger.Rejection) {
	draft, err := ledger.NewDraft(&custodyv1.Event{
		LedgerId: make([]byte, 32), Party: make([]byte, 20), Nonce: make([]byte, 16), OccurredAtMs: 1, NotAfterMs: 1,
		Body: &custodyv1.Event_ItemRegister{ItemRegister: r},
	}, anyKey)
	if err != nil {
		return "", &ledger.Rejection{Reason: ledger.FormInvalid, Message: err.Error()}
	}
	_, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, ledger.SignedEvent{Event: draft.Event, Signatures: [][]byte{make([]byte, sign.SignatureSize)}})
	if rejection == nil {
		return "", nil
	}
	field := strings.TrimPrefix(rejection.Field, "item_register.")
	return formColumns[field], rejection
}

// anyKey stands in for the signer: form is checked, no signature is.
var anyKey = func() sign.PublicKey {
	key, err := sign.NewPrivateKey(make([]byte, sign.SeedSize))
	if err != nil {
		panic(err)
	}
	return key.Public()
}()

// OutsideIDs gives the outside ids for a report and an inscription of one
// issuer; an empty number gives none.
func OutsideIDs(issuer, report, inscription string) []*custodyv1.OutsideId {
	var ids []*custodyv1.OutsideId
	if report != "" {
		ids = append(ids, &custodyv1.OutsideId{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: issuer, Number: report})
	}
	if inscription != "" {
		ids = append(ids, &custodyv1.OutsideId{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_INSCRIPTION, Issuer: issuer, Number: inscription})
	}
	return ids
}

// CheckSourceName refuses a typed mine, producer or refiner that would be left out of the record as a remark.
// A plain "unknown" or "?" passes, since leaving that out loses nothing.
func CheckSourceName(text string) error {
	if !IsTakenForRemark(text) {
		return nil
	}
	return fmt.Errorf("%.40q reads like a remark, and cannot be recorded as a name; give the full name, "+
		"such as with its legal form or place, or leave it out if it is unknown", strings.TrimSpace(text))
}

// IsTakenForRemark reports whether a text names nobody by the ledger's rules, although it may be meant as a name.
func IsTakenForRemark(text string) bool {
	text = strings.ToLower(words.OneLine(text))
	isPlainlyUnknown := telling.IsPlaceholder(text) && (!strings.Contains(text, " ") || strings.Contains(text, "know"))
	return telling.NamesNobody(text) && !isPlainlyUnknown
}
