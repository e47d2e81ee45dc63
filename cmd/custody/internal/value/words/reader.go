package words

import (
	"cmp"
	"io"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// Reader is whom a sentence is written for. Choose by it where the sentence is made: finished text may contain a
// user's words, and is never reworded.
type Reader int

// The readers.
const (
	Member Reader = iota // a business on an association's ledger
	Alone                // a shop on its own, which has no association to call, no node to doubt and no QR code
	Clerk                // an association's own staff
)

// Choose returns alone for a shop on its own, and member for any other reader.
func (r Reader) Choose(member, alone string) string {
	if r == Alone {
		return alone
	}
	return member
}

// Sentence is like the function Sentence, for the reader.
func (r Reader) Sentence(reason ledger.Reason) string {
	return cmp.Or(r.Choose("", aloneSentences[reason]), Sentence(reason))
}

// aloneSentences take the place of nodeSentences where the node runs on the shop's own computer.
var aloneSentences = map[ledger.Reason]string{
	client.ReasonNoLeader:   "Your records are still opening; nothing was recorded, so try again in a few seconds.",
	client.ReasonOverloaded: "This computer has too much to do; nothing was recorded, so try again in a few seconds.",
	client.ReasonDiskFull:   "The disk is almost full; nothing was recorded, so free some space.",
	client.ReasonStopping:   "Your records are closing; try again.",
	client.ReasonDeadline:   "Your records did not answer in time; whether something was recorded is not known, and sending the same event again is safe.",
	client.ReasonDataFault:  "Your records are damaged; bring back your backup.",
	client.ReasonNodeFault:  "The program had an internal error; try again.",
}

// Output is a writer that knows its reader.
type Output struct {
	io.Writer
	Reader func() Reader
}

// ReaderOf returns the reader of an Output, and Member for any other writer.
func ReaderOf(w io.Writer) Reader {
	if out, ok := w.(Output); ok {
		return out.Reader()
	}
	return Member
}

// AsOneNodeSays returns the clause that marks an answer as unproven. It is empty for a shop on its own.
func AsOneNodeSays(w io.Writer) string { return ReaderOf(w).Choose(", as one node says", "") }
