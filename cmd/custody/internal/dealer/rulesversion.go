package dealer

import (
	"context"
	"regexp"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protopath"
	"google.golang.org/protobuf/reflect/protorange"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var serialOfVersion1 = regexp.MustCompile(`^[A-Z0-9]*$`)

// fitRules adapts an event body to the rules in force, or refuses what they cannot record.
// It asks a node only if the version matters.
func (s *Service) fitRules(ctx context.Context, body proto.Message) error {
	return protorange.Range(body.ProtoReflect(), func(path protopath.Values) error {
		part, ok := path.Index(-1).Value.Interface().(interface{ Interface() proto.Message })
		if !ok {
			return nil
		}
		switch part := part.Interface().(type) {
		case *custodyv1.Treatments:
			var err error
			part.Codes = stocklist.TreatmentCodes(part.Codes, func() (version uint32) {
				version, err = s.rulesInForce(ctx)
				return version
			})
			return err
		case *custodyv1.Description:
			if part.Grade != 0 {
				return s.needVersion2(ctx, "the grade "+words.Of(part.Grade))
			}
		case *custodyv1.OutsideId:
			if part.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_SGTIN && !serialOfVersion1.MatchString(part.Number) {
				return s.needVersion2(ctx, "a serial with small letters or signs")
			}
		}
		return nil
	})
}

func (s *Service) rulesInForce(ctx context.Context) (uint32, error) {
	if known := s.Client.Members().RulesVersion(); known >= ledger.RulesVersionNewest {
		return known, nil
	}
	status, err := s.Client.Status(ctx)
	return status.GetRulesVersion(), err
}

func (s *Service) needVersion2(ctx context.Context, what string) error {
	if version, err := s.rulesInForce(ctx); err != nil || version >= ledger.RulesVersion2 {
		return err
	}
	return fault.New(account.OldRules, "", "%s needs rules version 2, and this ledger follows version 1", what)
}
