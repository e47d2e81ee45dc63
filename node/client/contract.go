package client

import (
	"crypto/sha256"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Limits, error details and reason codes of nodes. Package [contract] describes each.
const (
	RequestBytesMax          = contract.RequestBytesMax
	InvitationCodeBytes      = contract.InvitationCodeBytes
	JoinRandomBytes          = contract.JoinRandomBytes
	ErrorDomain              = contract.ErrorDomain
	MetadataOutcome          = contract.MetadataOutcome
	MetadataLeader           = contract.MetadataLeader
	MetadataEvent            = contract.MetadataEvent
	OutcomeValueUnknown      = contract.OutcomeValueUnknown
	ReasonNoLeader           = contract.ReasonNoLeader
	ReasonOutcomeUnknown     = contract.ReasonOutcomeUnknown
	ReasonOverloaded         = contract.ReasonOverloaded
	ReasonCatchingUp         = contract.ReasonCatchingUp
	ReasonDiskFull           = contract.ReasonDiskFull
	ReasonStopping           = contract.ReasonStopping
	ReasonDeadline           = contract.ReasonDeadline
	ReasonDataFault          = contract.ReasonDataFault
	ReasonNodeFault          = contract.ReasonNodeFault
	ReasonInvalidArgument    = contract.ReasonInvalidArgument
	ReasonPageTokenInvalid   = contract.ReasonPageTokenInvalid
	ReasonOutOfRange         = contract.ReasonOutOfRange
	ReasonNotFound           = contract.ReasonNotFound
	ReasonReadsClosed        = contract.ReasonReadsClosed
	ReasonLoginInvalid       = contract.ReasonLoginInvalid
	ReasonLoginEnded         = contract.ReasonLoginEnded
	ReasonNotPermitted       = contract.ReasonNotPermitted
	ReasonConfidential       = contract.ReasonConfidential
	ReasonTooManyQuestions   = contract.ReasonTooManyQuestions
	ReasonNotCaller          = contract.ReasonNotCaller
	ReasonMethodClosed       = contract.ReasonMethodClosed
	ReasonNotTried           = contract.ReasonNotTried
	ReasonSlowReader         = contract.ReasonSlowReader
	ReasonMailboxFull        = contract.ReasonMailboxFull
	ReasonEmailNotSent       = contract.ReasonEmailNotSent
	ReasonNodesBehind        = contract.ReasonNodesBehind
	ReasonIdle               = contract.ReasonIdle
	ReasonInvitationUnknown  = contract.ReasonInvitationUnknown
	ReasonInvitationUsed     = contract.ReasonInvitationUsed
	ReasonInvitationEnded    = contract.ReasonInvitationEnded
	ReasonRequestDiffers     = contract.ReasonRequestDiffers
	ReasonTooManyInvitations = contract.ReasonTooManyInvitations
	ReasonNotFinal           = contract.ReasonNotFinal
	ReasonMovedOn            = contract.ReasonMovedOn
	ReasonItemMoved          = contract.ReasonItemMoved
	ReasonNoQuorum           = contract.ReasonNoQuorum
	ReasonNotSigning         = contract.ReasonNotSigning
	ReasonRecorded           = contract.ReasonRecorded
	ReasonTooEarly           = contract.ReasonTooEarly
)

// MatterView converts what an item consists of from the form of the rules to the form in a node's answers.
func MatterView(m rules.Matter) *custodyv1.MatterView { return contract.MatterView(m) }

// ItemOf builds an item's view from a signed statement of its state, the event that made the item, and the time at
// which that event was recorded. It does not verify signatures; [Client.FinalItem] does.
func ItemOf(s ledger.Statement, made *ledger.Event, registeredAt uint64) (*custodyv1.ItemView, error) {
	return contract.ItemOf(s, made, registeredAt)
}

// InvitationCodeHash returns the hash that a node stores in place of an invitation's code.
func InvitationCodeHash(code []byte) [sha256.Size]byte { return contract.InvitationCodeHash(code) }

// JoinCommitment returns the hash that commits a dealer to its request for admission, before the dealer learns the
// node's random bytes. See [JoinNode.Bind].
func JoinCommitment(request []byte, dealerRandom [JoinRandomBytes]byte) [sha256.Size]byte {
	return contract.JoinCommitment(request, dealerRandom)
}

// JoinHash returns the hash behind the words that a dealer and its association compare before an admission. It
// covers the request and the random bytes of both sides.
func JoinHash(request []byte, dealerRandom, nodeRandom [JoinRandomBytes]byte) [sha256.Size]byte {
	return contract.JoinHash(request, dealerRandom, nodeRandom)
}
