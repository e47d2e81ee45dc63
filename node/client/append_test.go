package client_test

import (
	"errors"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A node refuses an opening that fits no commitment, so each of these writes shows that none was sent.
func TestOnlyALegalNameIsOpenedToANode(t *testing.T) {
	w := apitest.New(t)
	c := w.Client(nil, w.Serve(0, w.Finalizing(), func(c *api.Config) { c.Finality = w.Backend }))
	ctx, dealer := t.Context(), w.Dealer()
	for number := range custodyv1.PrivateField_name {
		field := custodyv1.PrivateField(number)
		opening := ledger.Opening{Field: field, Value: "Example Supplier"}
		errs := map[string]error{}
		_, errs["Append"] = c.Append(ctx, w.Register(dealer), opening)
		_, errs["AppendGroup"] = c.AppendGroup(ctx, []client.Write{{Event: w.Register(dealer), Openings: []ledger.Opening{opening}}})
		_, _, errs["AppendFinal"] = c.AppendFinal(ctx, w.Register(dealer), opening)
		for method, err := range errs {
			wasSent := errors.Is(err, &client.Refused{Reason: ledger.OpeningMismatch})
			if isName := field == custodyv1.PrivateField_PRIVATE_FIELD_LEGAL_NAME; wasSent != isName || !isName && err != nil {
				t.Errorf("%s with %s: %v", method, field, err)
			}
		}
	}
}
