package cosign

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func TestBatchNeedsAQuorumThatAgrees(t *testing.T) {
	for _, test := range []struct {
		computed [3]string // by each node; empty for a node that refuses
		want     string
	}{
		{[3]string{"lie", "truth", "truth"}, "no quorum"},
		{[3]string{"truth", "lie", "truth"}, "signed"},
		{[3]string{"truth", "", "truth"}, "signed"},
		{[3]string{"truth", "truth", ""}, "signed"},
		{[3]string{"truth", "lie", ""}, "no quorum"},
		{[3]string{"truth", "lie", "lie"}, "no quorum"},
		{[3]string{"truth", "", ""}, "no quorum"},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, 3, 2)
			defer w.close()
			w.run(w.nodes...)
			w.grow(w.nodes...)
			untilFinal(t, w.nodes[0], 2)
			batchOf := func(payload string) batch {
				return batch{payloadType: "test", compute: func(context.Context, uint64) ([][]byte, error) {
					return [][]byte{[]byte(payload)}, nil
				}}
			}
			b := batchOf(test.computed[0])
			b.ask = func(ctx context.Context, id string, size uint64, digest []byte) ([][]byte, error) {
				payload := test.computed[slices.Index(w.nodes, w.node(id))]
				if payload == "" {
					return nil, status.Error(codes.Unimplemented, "unknown service")
				}
				return w.node(id).cosigner.signBatch(ctx, batchOf(payload), size, digest)
			}
			_, stated, err := w.nodes[0].cosigner.gatherBatch(t.Context(), b, 2)
			outcomes := map[string]bool{
				"signed":    err == nil && len(stated[0].Signatures) == 2,
				"no quorum": ReasonOf(err) == NoQuorum,
			}
			if !outcomes[test.want] {
				t.Errorf("%v: %v", test, err)
			}
		})
	}
}
