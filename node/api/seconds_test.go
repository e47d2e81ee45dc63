package api_test

import (
	"errors"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestTimeInSecondsIsRefused(t *testing.T) {
	w := apitest.New(t)
	node := w.Client(nil, w.Serve(0, w.Backend, nil))
	dealer := w.Dealer()
	registerAt := func(occurredAt uint64) ledger.SignedEvent {
		var event custodyv1.Event
		noError(t, proto.Unmarshal(w.Register(dealer).Event, &event))
		event.OccurredAtMs = occurredAt
		return w.Signed(ledger.Sign(&event, w.KeyOf(dealer.Party())))
	}
	inSeconds := uint64(w.Now().Unix())
	for occurredAt, isRefused := range map[uint64]bool{
		inSeconds: true, 1e9 - 1: false, 1e9: true, 1e10 - 1: true, 1e10: false, inSeconds * 1000: false,
	} {
		_, err := node.Append(t.Context(), registerAt(occurredAt))
		refusal, _ := errors.AsType[*client.Refused](err)
		if isRefused && (refusal == nil || refusal.Reason != ledger.InvalidField || refusal.Field != "occurred_at_ms") || !isRefused && err != nil {
			t.Errorf("occurred_at_ms %d: %v", occurredAt, err)
		}
	}

	recorded := registerAt(inSeconds)
	w.Record(recorded)
	if receipt, err := node.Append(t.Context(), recorded); err != nil || !receipt.Duplicate {
		t.Errorf("the repeat of a recorded event: %+v, %v", receipt, err)
	}
}
