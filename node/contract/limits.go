// Package contract is what nodes and their clients agree on beyond the protos: reason
// codes, size limits, the hashes of joining, and how an item's state becomes its view.
// Other programs reach these names through node/client.
//
// Below it are the certificates of logins and followers, and the queue that verifies signatures on both sides. Of the
// other folders of node, the group may import none.
package contract

// Sizes of messages.
const (
	// AnswerBytesMax is the largest answer a client reads. Nodes keep theirs to
	// a quarter of it.
	AnswerBytesMax = 8 << 20

	// RequestBytesMax is the largest request that nodes take: a group that fills
	// one Raft entry, and room for its frame.
	RequestBytesMax = 1 << 20
)
