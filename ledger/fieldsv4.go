package ledger

import (
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

const (
	originKindsV4 = 8

	// pastConcernsV4 is closed, so that nobody can be named in a concern.
	pastConcernsV4 = " stolen lost held recalled stolen-number document-forged document-denied dispute-upheld other-stop" +
		" dispute-open nature-found origin-found treatment-found documents-differ finding-withdrawn document-withdrawn" +
		" document-reused denied-by-other issuer-revoked number-contested origin-corrected downgraded upgraded" +
		" lot-amended damaged not-checked other-warning "
)

// without returns a copy of a table that lacks some fields.
func (m *message) without(numbers ...protowire.Number) *message {
	next := m.with()
	next.fields = slices.DeleteFunc(next.fields, func(f field) bool { return slices.Contains(numbers, f.number) })
	return next
}

var (
	originKindV4 = choice(2, "kind", originKindsV4).must()

	billLineV4     = billLineV3.amended(map[*message][]field{eventV3.in(32, 21, 11): {originKindV4}})
	itemRegisterV4 = eventV3.in(32).with(
		nested(8, "origin", originV3.with(originKindV4)).upTo(OriginComponentsMax),
		nested(21, "bill", billLineV4).upTo(BillLinesMax),
	)
	amendV4 = &message{name: "Amend", fields: []field{
		nested(1, "item", itemRefV1).must(),
		nested(2, "goods", itemRegisterV4.without(7, 10, 24)).must(), // acquisition, reference, earlier_item
	}}
	lineRemovalV4 = &message{name: "LineRemoval", fields: []field{
		number(1, "bill_line", BillLinesMax).must(),
		number(2, "count", PiecesMax),
		number(3, "micrograms", MassMicrogramsMax),
	}}
	pastOwnerV4 = &message{name: "PastOwner", fields: []field{
		choice(1, "role", 8),
		country(2, "country"),
		flag(3, "consumer"),
	}}
	pastConcernV4 = &message{name: "PastConcern", fields: []field{
		{number: 1, name: "code", shape: shapeString, max: codeBytesMax, alphabet: lowerDigitHyphen, words: pastConcernsV4, required: true},
		country(2, "countries").upTo(CountriesMax),
		choice(3, "nature", 5),
		nested(4, "treatments", treatmentsV2),
	}}
	pastV4 = &message{name: "Past", fields: []field{
		nested(1, "owners", pastOwnerV4).upTo(PastValuesMax),
		flag(2, "owners_unordered"),
		flag(3, "from_source"),
		country(4, "processed_in").upTo(CountriesMax),
		country(5, "customs_origin").upTo(CountriesMax),
		country(6, "exported_from").upTo(CountriesMax),
		country(7, "imported_to").upTo(CountriesMax),
		country(8, "stated_countries").upTo(CountriesMax),
		name(9, "stated_producers").upTo(PastValuesMax),
		name(10, "stated_refiners").upTo(PastValuesMax),
		nested(11, "concerns", pastConcernV4).upTo(PastValuesMax),
	}}

	eventV4 = eventV3.amended(map[*message][]field{
		eventV3: {nested(32, "item_register", itemRegisterV4), nested(37, "amend", amendV4)},
		eventV3.in(34): { // Transform
			nested(5, "additions", billLineV4).upTo(BillLinesMax),
			nested(11, "line_removal", lineRemovalV4),
		},
		eventV3.in(23): {flag(8, "confidential")},                           // MembersPropose
		eventV3.in(45): {flag(5, "never_left")},                             // Reenter
		eventV3.in(49): {nested(4, "added", billLineV4).upTo(BillLinesMax)}, // Specify
		eventV3.in(52): { // Attest
			{number: 6, name: "number", shape: shapeString, max: StringBytesMax, alphabet: upperOrDigit},
			choice(20, "origin_kind", originKindsV4),
			nested(23, "past", pastV4),
		},
	}).index()
)
