package words

import (
	"cmp"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// Sentence says in one sentence what a reason means for the person who sent
// the event and what to do. It is empty for a reason that this program does
// not know.
func Sentence(reason ledger.Reason) string {
	_, sentence := reason.Explain()
	return cmp.Or(sentence, nodeSentences[reason])
}

// Reasons lists those that have a sentence.
func Reasons() []ledger.Reason {
	return slices.AppendSeq(slices.Clone(ledger.Reasons), maps.Keys(nodeSentences))
}

// nodeSentences are for the reasons that nodes add to those of the rules.
var nodeSentences = map[ledger.Reason]string{
	// Joining.
	client.ReasonInvitationUnknown:  "The association's node does not know this invitation; ask the association for a new one.",
	client.ReasonInvitationUsed:     "This invitation was used already, for another request; if that was not you, call the association before anybody is admitted.",
	client.ReasonInvitationEnded:    "This invitation is no longer valid; ask the association for a new one.",
	client.ReasonRequestDiffers:     "The request is not the one that the invitation was first used for; ask the association for a new invitation.",
	client.ReasonTooManyInvitations: "The association's node has reached its limit of invitations; refuse some that nobody needs.",

	// Nodes.
	client.ReasonNoLeader:         "The nodes have no leader at the moment; nothing was recorded, so try again in a few seconds.",
	client.ReasonOutcomeUnknown:   "It is not known whether the event was recorded.",
	client.ReasonOverloaded:       "The node has too much to do; nothing was recorded, so try again in a few seconds.",
	client.ReasonDiskFull:         "The node's disk is almost full; nothing was recorded, so ask another node and tell your association.",
	client.ReasonCatchingUp:       "The node is still fetching entries it missed; try again later, or ask another node.",
	client.ReasonStopping:         "The node is shutting down; ask another node.",
	client.ReasonReadsClosed:      "The node shows this only to members that it knows.",
	client.ReasonLoginInvalid:     "The node does not take your login: its key is not on the ledger, or is no longer valid.",
	client.ReasonLoginEnded:       "Your login has ended, or a clock is wrong; compare this computer's time with the node's.",
	client.ReasonNotPermitted:     "You may not see this: a party sees what it has, had or is offered, and proofs of what it owns, owned or may buy.",
	client.ReasonNotCaller:        "The event is signed by another party than the one that you are logged in as.",
	client.ReasonConfidential:     "Trade on this ledger is confidential, and this would show other businesses' trade; ask your association.",
	client.ReasonTooManyQuestions: "Your party has used up today's questions about report numbers; ask again tomorrow.",
	client.ReasonNotFound:         "The ledger does not have this, or does not show it to you; check the id.",
	client.ReasonOutOfRange:       "The ledger does not reach that far; ask for less.",
	client.ReasonInvalidArgument:  "The request says something that the node cannot understand; check what you typed.",
	client.ReasonPageTokenInvalid: "The list cannot be continued from there; begin it again.",
	client.ReasonDeadline:         "The node did not answer in time; whether something was recorded is not known, and sending the same event again is safe.",
	client.ReasonDataFault:        "The node found its own data damaged; ask another node and tell its operator.",
	client.ReasonNodeFault:        "The node had an internal error; ask another node and tell its operator.",
	client.ReasonMethodClosed:     "The node does not offer this to you; ask another node, or its operator.",
	client.ReasonNotTried:         "What was sent before it in the same load has no outcome yet, so it was not tried; send it again.",
	client.ReasonNotFinal:         "It is recorded, and the associations have not made it final yet; try again in a moment.",
	client.ReasonMovedOn:          "The ledger went on while the associations stated it; try again.",
	client.ReasonItemMoved:        "Something happened on the item that is not final yet; try again in a moment.",
	client.ReasonNoQuorum:         "Too few associations stated the same now; try again, and if it stays so tell an operator.",
	client.ReasonNotSigning:       "That node makes no statements now; ask another node.",
	client.ReasonRecorded:         "The event is on the ledger.",
	client.ReasonTooEarly:         "The ledger's final time is not past that one yet; try again later.",
	client.ReasonSlowReader:       "This program took the answers too slowly and the node hung up; try again.",
	client.ReasonEmailNotSent:     "No e-mail was sent: the association has no mail server, or that did not take the message.",
	client.ReasonMailboxFull:      "The mailbox or the backup has no room left; try later, or ask the association that runs the node.",
	client.ReasonNodesBehind:      "Some nodes are not ready for the new rules; ask their associations to upgrade and start them.",
	client.ReasonIdle:             "The node hung up because nothing was sent for too long; try again.",
}
