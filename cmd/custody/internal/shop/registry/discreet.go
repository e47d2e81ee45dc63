package registry

import (
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// seal splits goods into what the rules need, and a line of package describe with the rest.
func seal(goods *custodyv1.ItemRegister) (public *custodyv1.ItemRegister, sealed string, err error) {
	for _, line := range goods.Bill {
		if typedgoods.FormatGoods(line.Description, nil) != "" {
			return nil, "", fault.New(fault.Invalid, "bill",
				"the grades of a piece's parts cannot be sealed; register each stone discreetly, then assemble them")
		}
	}
	public = proto.CloneOf(goods)
	public.Description, public.OutsideIds = wire.SpeciesOnly(goods.Description), nil
	return public, typedgoods.FormatGoods(goods.Description, goods.OutsideIds), nil
}

func exposed(public *custodyv1.ItemRegister) string {
	return words.Join("; ", format.EventText(public), strings.Join(public.Treatments.GetCodes(), "+"),
		public.ProcessedIn, public.CustomsOrigin, public.ExportedFrom)
}
