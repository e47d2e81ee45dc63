package business

import (
	"context"
	"sync"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protopath"
	"google.golang.org/protobuf/reflect/protorange"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// MoveUpFirst is account.OldRules for a shop on its own, which needs no vote.
const MoveUpFirst fault.Code = "move-up-first"

var serialOfVersion1 = lazyregexp.New(`^[A-Z0-9]*$`)

// FitRules adapts an event body to the rules in force, or refuses what they cannot record.
// It asks a node only if the version matters.
func (s *Business) FitRules(ctx context.Context, body proto.Message) error {
	return protorange.Range(body.ProtoReflect(), func(path protopath.Values) error {
		part, ok := path.Index(-1).Value.Interface().(interface{ Interface() proto.Message })
		if !ok {
			return nil
		}
		switch part := part.Interface().(type) {
		case *custodyv1.Treatments:
			var err error
			part.Codes = typedgoods.TreatmentCodes(part.Codes, func() (version uint32) {
				version, err = s.rulesInForce(ctx, ledger.RulesVersion2)
				return version
			})
			return err
		case *custodyv1.Description:
			if part.Grade != 0 {
				return s.NeedRules(ctx, ledger.RulesVersion2, "the grade "+words.Of(part.Grade))
			}
		case *custodyv1.OutsideId:
			if part.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_SGTIN && !serialOfVersion1.MatchString(part.Number) {
				return s.NeedRules(ctx, ledger.RulesVersion2, "a serial with small letters or signs")
			}
		}
		return nil
	})
}

// NeedRules returns nil if the ledger follows at least the given rules version. Otherwise its
// account.OldRules error names the feature (what), the version that it needs, and the votes that are missing.
func (s *Business) NeedRules(ctx context.Context, version uint32, what string) error {
	inForce, err := s.rulesInForce(ctx, version)
	if err != nil {
		return err
	}
	if inForce < version && s.IsSelfKept() {
		return fault.New(MoveUpFirst, "", "%s needs rules version %d, and your records follow version %d", what, version, inForce)
	}
	return account.RequireRules(inForce, version, what)
}

// rulesInForce returns the rules version in force. If the client already has proof of version enough or a later
// version, it returns the proven version without asking a node.
func (s *Business) rulesInForce(ctx context.Context, enough uint32) (uint32, error) {
	known := s.Client.Members().RulesVersion()
	if known >= enough {
		return known, nil
	}
	status, err := s.Client.Status(ctx)
	return max(known, status.GetRulesVersion()), err
}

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
	message.OccurredAtMs = 1
	message.NotAfterMs = 1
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

// OnVersion5 reports whether rules version 5 or a later one is in force, so that an owner can restate any goods.
func (s *Business) OnVersion5(ctx context.Context) (bool, error) {
	version, err := s.rulesInForce(ctx, ledger.RulesVersion5)
	return version >= ledger.RulesVersion5, err
}

// KnownOnVersion5 is like OnVersion5, but goes by what a node last said, and so needs no network.
func (s *Business) KnownOnVersion5() bool {
	return s.Client.Members().RulesVersion() >= ledger.RulesVersion5
}
