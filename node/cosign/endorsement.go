package cosign

import (
	"context"

	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Endorse returns the payload for one run of a declaration.
type Endorse func(context.Context, *store.Snapshot, signed.Moment, *custodyv1.Declaration) ([]byte, error)

// Endorsement gathers a quorum's signatures on one run of a declaration. Errors are as those of Summaries.
func (s *Cosigner) Endorsement(ctx context.Context, request *custodyv1.GatherEndorsementRequest) (*custodyv1.FinalStatement, error) {
	b := s.endorsementBatch(request.Declaration)
	b.preferredSize = request.Size
	note, stated, err := s.gatherBatch(ctx, b, max(request.AtLeastSize, request.Size, 1))
	if err != nil {
		return nil, err
	}
	stated[0].Note = note
	return stated[0], nil
}

// SignEndorsement answers another node.
func (s *Cosigner) SignEndorsement(ctx context.Context, request *custodyv1.SignEndorsementRequest) ([]byte, error) {
	signatures, err := s.signBatch(ctx, s.endorsementBatch(request.Declaration), request.Size, request.Digest)
	if err != nil {
		return nil, err
	}
	return signatures[0], nil
}

func (s *Cosigner) endorsementBatch(d *custodyv1.Declaration) batch {
	return batch{
		name: "endorsements", payloadType: signed.EndorsementType, large: len(d.GetGoods()) > smallBatch,
		compute: func(ctx context.Context, size uint64) ([][]byte, error) {
			if s.config.Endorse == nil {
				return nil, contract.ErrNoSummaries
			}
			return s.computeAt(ctx, size, len(d.GetGoods()), func(snapshot *store.Snapshot, at signed.Moment) ([][]byte, error) {
				payload, err := s.config.Endorse(ctx, snapshot, at, d)
				return [][]byte{payload}, err
			})
		},
		ask: func(ctx context.Context, node string, size uint64, digest []byte) ([][]byte, error) {
			signature, err := s.config.SignEndorsement(ctx, node, &custodyv1.SignEndorsementRequest{Declaration: d, Size: size, Digest: digest})
			return [][]byte{signature}, err
		},
	}
}
