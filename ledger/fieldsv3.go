package ledger

import "google.golang.org/protobuf/encoding/protowire"

const (
	documentKindsV3 = 17
	refinerIDBytes  = len("CID000000")
)

// in returns the table of the message that a path of field numbers leads to.
func (m *message) in(path ...protowire.Number) *message {
	for _, number := range path {
		m = m.field(number).message
	}
	return m
}

// with returns a copy of a table with some fields added or replaced.
func (m *message) with(fields ...field) *message {
	return m.amended(map[*message][]field{m: fields})
}

func refinerID(n protowire.Number) field {
	return field{number: n, name: "refiner_id", shape: shapeString, size: refinerIDBytes, alphabet: upperOrDigit}
}

var (
	treatmentsV2 = eventV2.in(32, 18)

	originV3 = originV1.with(name(10, "refiner"), refinerID(11))
	// partV3 may count equal pieces of unknown mass.
	partV3     = portionV1.with(number(1, "micrograms", MassMicrogramsMax))
	billLineV3 = eventV2.in(32, 21).with(
		nested(4, "mass", massV1),
		nested(11, "origin", originV3.with(number(1, "micrograms", MassMicrogramsMax))).upTo(OriginComponentsMax),
		choice(12, "metal", metalsV1),
		number(13, "fineness_permyriad", finenessMax),
		flag(14, "nature_unknown"),
	)
	lineDetailsV3 = &message{name: "LineDetails", fields: []field{
		number(1, "line", BillLinesMax).must(),
		nested(2, "mass", massV1),
		number(3, "count", PiecesMax),
		number(4, "fineness_permyriad", finenessMax),
		choice(5, "nature", 5),
	}}
	specifyV3 = &message{name: "Specify", fields: []field{
		nested(1, "item", itemRefV1).must(),
		nested(2, "mass", massV1),
		nested(3, "lines", lineDetailsV3).upTo(BillLinesMax),
		nested(4, "added", billLineV3).upTo(BillLinesMax),
		flag(5, "bill_complete"),
	}}
	downgradeV3 = &message{name: "Downgrade", fields: []field{
		nested(1, "item", itemRefV1).must(),
		nested(2, "part", itemRefV1),
		number(3, "bill_line", BillLinesMax),
		choice(4, "nature", 5),
		nested(5, "treatments", treatmentsV2),
	}}
	repairV3 = &message{name: "Repair", fields: []field{
		nested(1, "item", itemRefV1).must(),
		flag(2, "hand_back"),
	}}
	attestReviewV3 = &message{name: "AttestReview", fields: []field{
		fixed(1, "item", idBytes).must(),
		fixed(2, "attestation", hashBytes).must(),
		choice(3, "outcome", 2).must(),
	}}
	accreditedKindV3 = &message{name: "AccreditedKind", fields: []field{
		choice(1, "kind", documentKindsV3).must(),
	}}
	accreditV3 = &message{name: "Accredit", fields: []field{
		fixed(1, "party", idBytes).must(),
		name(2, "name").must(),
		nested(3, "kinds", accreditedKindV3).upTo(documentKindsV3).must(),
		fixed(4, "second", idBytes),
	}}
	accreditRevokeV3 = &message{name: "AccreditRevoke", fields: []field{
		fixed(1, "party", idBytes).must(),
		flag(2, "for_cause"),
	}}
	recallV3 = &message{name: "Recall", fields: []field{
		fixed(1, "item", idBytes),
		fixed(2, "document_sha256", hashBytes),
		name(3, "producer"),
		choice(4, "ground", 6).must(),
		fixed(5, "second", idBytes),
	}}
	lineLossV3 = &message{name: "LineLoss", fields: []field{
		number(1, "bill_line", BillLinesMax).must(),
		number(2, "micrograms", MassMicrogramsMax).must(),
	}}
	dismissV3 = &message{name: "Dismiss", fields: []field{
		fixed(1, "event", hashBytes).must(),
		fixed(2, "item", idBytes),
		fixed(3, "second", idBytes),
	}}

	eventV3 = eventV2.amended(map[*message][]field{
		eventV2: {
			nested(49, "specify", specifyV3),
			nested(50, "downgrade", downgradeV3),
			nested(51, "repair", repairV3),
			nested(59, "attest_review", attestReviewV3),
			nested(60, "accredit", accreditV3),
			nested(61, "accredit_revoke", accreditRevokeV3),
			nested(62, "recall", recallV3),
			nested(63, "dismiss", dismissV3),
		},
		eventV2.in(8): {choice(1, "field", 10).must()}, // Commitment
		eventV2.in(32): { // ItemRegister
			nested(4, "mass", massV1),
			nested(8, "origin", originV3).upTo(OriginComponentsMax),
			nested(21, "bill", billLineV3).upTo(BillLinesMax),
			flag(23, "bill_incomplete"),
			fixed(24, "earlier_item", idBytes),
		},
		eventV2.in(34): { // Transform
			nested(5, "additions", billLineV3).upTo(BillLinesMax),
			nested(10, "line_loss", lineLossV3),
		},
		eventV2.in(34, 3): {nested(4, "mass", massV1)},     // Output
		eventV2.in(40):    {nested(7, "part", partV3)},     // Offer
		eventV2.in(41):    {nested(4, "received", partV3)}, // Accept
		eventV2.in(52): { // Attest
			choice(2, "kind", documentKindsV3).must(),
			fixed(18, "part", idBytes),
			number(19, "bill_line", BillLinesMax),
			choice(20, "origin_kind", 6),
			name(21, "refiner"),
			refinerID(22),
		},
	}).index()
)

// RulesVersion returns the oldest rules version whose table of fields accepts the event.
func (e *Event) RulesVersion() uint32 { return e.version }
