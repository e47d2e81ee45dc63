package ledger

// RevisionsMax is how often one owner may restate one item. An undo neither counts nor gives a restatement back.
const RevisionsMax = 16

var (
	droppedLineV5 = &message{name: "DroppedLine", fields: []field{
		number(1, "line", BillLinesMax).must(),
	}}
	revisionV5 = &message{name: "Revision", fields: []field{
		choice(1, "kind", 2).must(),
		nested(2, "pieces", itemRefV1).upTo(NestingMax),
		nested(3, "dropped", droppedLineV5).upTo(BillLinesMax),
	}}

	eventV5 = eventV4.amended(map[*message][]field{
		eventV4.in(37): { // Amend
			nested(2, "goods", eventV4.in(37, 2)), // an undo has none
			nested(3, "revision", revisionV5),
		},
	}).index()
)
