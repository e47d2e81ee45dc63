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
	AnswerBytesMax           = contract.AnswerBytesMax
	RequestBytesMax          = contract.RequestBytesMax
	InvitationCodeBytes      = contract.InvitationCodeBytes
	JoinRandomBytes          = contract.JoinRandomBytes
	JoinRequestBytesMax      = contract.JoinRequestBytesMax
	ErrorDomain              = contract.ErrorDomain
	MetadataOutcome          = contract.MetadataOutcome
	MetadataLeader           = contract.MetadataLeader
	MetadataEvent            = contract.MetadataEvent
	MetadataSize             = contract.MetadataSize
	OutcomeValueNone         = contract.OutcomeValueNone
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

// MatterView is [contract.MatterView].
func MatterView(m rules.Matter) *custodyv1.MatterView { return contract.MatterView(m) }

// ItemOf is [contract.ItemOf].
func ItemOf(s ledger.Statement, made *ledger.Event, registeredAt uint64) (*custodyv1.ItemView, error) {
	return contract.ItemOf(s, made, registeredAt)
}

// MadeBy is [contract.MadeBy].
func MadeBy(view *custodyv1.ItemView, made *ledger.Event) error { return contract.MadeBy(view, made) }

// InvitationCodeHash is [contract.InvitationCodeHash].
func InvitationCodeHash(code []byte) [sha256.Size]byte { return contract.InvitationCodeHash(code) }

// JoinCommitment is [contract.JoinCommitment].
func JoinCommitment(request []byte, dealerRandom [JoinRandomBytes]byte) [sha256.Size]byte {
	return contract.JoinCommitment(request, dealerRandom)
}

// JoinHash is [contract.JoinHash].
func JoinHash(request []byte, dealerRandom, nodeRandom [JoinRandomBytes]byte) [sha256.Size]byte {
	return contract.JoinHash(request, dealerRandom, nodeRandom)
}
