package ledger

var eventV3 = eventV2.amended(nil).index()
