package cosign

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/node/contract"
)

func TestBatchNeedsAQuorumThatAgrees(t *testing.T) {
	for _, test := range []struct {
		computed [3]string // by each node; empty for a release without summaries
		fallback bool
		want     string
	}{
		{[3]string{"lie", "truth", "truth"}, false, "no quorum"},
		{[3]string{"truth", "lie", "truth"}, false, "signed"},
		{[3]string{"truth", "", "truth"}, true, "signed"},
		{[3]string{"truth", "truth", ""}, false, "signed"},
		{[3]string{"truth", "lie", ""}, false, "no quorum"},
		{[3]string{"truth", "lie", ""}, true, "unsupported"},
		{[3]string{"truth", "lie", "lie"}, true, "no quorum"},
		{[3]string{"truth", "", ""}, false, "unsupported"},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, 3, 2)
			defer w.close()
			w.run(w.nodes...)
			w.grow(w.nodes...)
			untilFinal(t, w.nodes[0], 2)
			batchOf := func(payload string) batch {
				return batch{payloadType: "test", unsupported: contract.ErrNoSummaries, compute: func(context.Context, uint64) ([][]byte, error) {
					return [][]byte{[]byte(payload)}, nil
				}}
			}
			b := batchOf(test.computed[0])
			b.hasFallback = test.fallback
			b.ask = func(ctx context.Context, id string, size uint64, digest []byte) ([][]byte, error) {
				payload := test.computed[slices.Index(w.nodes, w.node(id))]
				if payload == "" {
					return nil, status.Error(codes.Unimplemented, "unknown service")
				}
				return w.node(id).cosigner.signBatch(ctx, batchOf(payload), size, digest)
			}
			_, stated, err := w.nodes[0].cosigner.gatherBatch(t.Context(), b, 2)
			outcomes := map[string]bool{
				"signed":      err == nil && len(stated[0].Signatures) == 2,
				"no quorum":   ReasonOf(err) == NoQuorum,
				"unsupported": errors.Is(err, contract.ErrNoSummaries),
			}
			if !outcomes[test.want] {
				t.Errorf("%v: %v", test, err)
			}
		})
	}
}
