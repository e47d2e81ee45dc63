package trade

import (
	"regexp"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protopath"
	"google.golang.org/protobuf/reflect/protorange"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var serialOfVersion1 = regexp.MustCompile(`^[A-Z0-9]*$`)

// fitRules refuses what a body says of goods that the rules in force cannot record, or puts
// it in their words. Nodes are asked only if it matters.
func fitRules(a *cli.App, body proto.Message) error {
	return protorange.Range(body.ProtoReflect(), func(path protopath.Values) error {
		part, ok := path.Index(-1).Value.Interface().(interface{ Interface() proto.Message })
		if !ok {
			return nil
		}
		switch part := part.Interface().(type) {
		case *custodyv1.Treatments:
			part.Codes = stocklist.TreatmentCodes(part.Codes, func() uint32 { return a.RulesVersion(a.Context()) })
		case *custodyv1.Description:
			if part.Grade != 0 {
				return a.NeedVersion2(a.Context(), "the grade "+words.Of(part.Grade))
			}
		case *custodyv1.OutsideId:
			if part.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_SGTIN && !serialOfVersion1.MatchString(part.Number) {
				return a.NeedVersion2(a.Context(), "a serial with small letters or signs")
			}
		}
		return nil
	})
}
