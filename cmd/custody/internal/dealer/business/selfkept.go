package business

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
)

// SelfKept is the code of ErrSelfKept.
const SelfKept fault.Code = "self-kept"

// ErrSelfKept refuses what takes somebody else who can read the ledger, such as a card, a link or a dispute.
var ErrSelfKept = fault.New(SelfKept, "",
	"you keep your records alone, so nobody else can open them or take part; give others a declaration or a certificate instead")

// IsSelfKept reports whether the business keeps its ledger alone.
func (s *Business) IsSelfKept() bool { return s.Client != nil && selfkept.Is(s.Client.Genesis().Name) }

// Reader returns whom the service writes for.
func (s *Business) Reader() words.Reader {
	if s.IsSelfKept() {
		return words.Alone
	}
	return words.Member
}
