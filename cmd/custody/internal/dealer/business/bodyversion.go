package business

import (
	"context"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// anySigner stands in for the key of an event whose form alone is checked.
var anySigner = sync.OnceValues(func() (sign.PrivateKey, error) { return sign.NewPrivateKey(make([]byte, sign.SeedSize)) })

// NeedRulesOf is NeedRules for the version that a body needs. It leaves a malformed body to the ledger.
func (s *Business) NeedRulesOf(ctx context.Context, body proto.Message, what string) error {
	key, err := anySigner()
	if err != nil {
		return err
	}
	message := ledger.EventOf(body)
	message.LedgerId = s.Book.Ledger[:]
	message.Party = s.Book.Party[:]
	message.Nonce = make([]byte, 16)
	message.OccurredAtMs, message.NotAfterMs = 1, 1
	draft, err := ledger.NewDraft(message, key.Public())
	if err != nil {
		return nil
	}
	unsigned := ledger.SignedEvent{Event: draft.Event, Signatures: [][]byte{make([]byte, sign.SignatureSize)}}
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, unsigned)
	if rejection != nil || event.RulesVersion() < ledger.RulesVersion3 { // FitRules knows what needs version 2
		return nil
	}
	return s.NeedRules(ctx, event.RulesVersion(), what)
}

// OnVersion3 reports whether rules version 3 or a later one is in force.
func (s *Business) OnVersion3(ctx context.Context) (bool, error) {
	version, err := s.rulesInForce(ctx, ledger.RulesVersion3)
	return version >= ledger.RulesVersion3, err
}

// UnknownValuesText names what older rules cannot record of a piece.
const UnknownValuesText = "leaving out a weight, fineness or nature"
