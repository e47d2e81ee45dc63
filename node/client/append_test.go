package client_test

import (
	"errors"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestPrivateDocumentIsNeverOpenedToANode(t *testing.T) {
	w := apitest.New(t)
	server := w.Serve(0, w.Backend, nil)
	c := w.Client(nil, server)
	event := w.Register(w.Dealer())
	for _, field := range []custodyv1.PrivateField{custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_ISSUER, custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_NUMBER} {
		ctx, opening := t.Context(), ledger.Opening{Field: field, Value: "Example Supplier"}
		write := client.Write{Event: event, Openings: []ledger.Opening{opening}}
		errs := map[string]error{}
		_, errs["Append"] = c.Append(ctx, event, opening)
		_, errs["AppendGroup"] = c.AppendGroup(ctx, []client.Write{write})
		_, _, errs["AppendFinal"] = c.AppendFinal(ctx, event, opening)
		_, errs["AppendReceived"] = c.AppendReceived(ctx, event, opening)
		_, errs["Stream.Send"] = new(client.Stream).Send(write)
		for method, err := range errs {
			if refused, ok := errors.AsType[*client.Refused](err); !ok || refused.Reason != ledger.InvalidField || refused.Node != "" {
				t.Errorf("%s: got %v, want a refusal that no node made", method, err)
			}
		}
	}
}
