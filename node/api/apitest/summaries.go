package apitest

import (
	"context"

	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/index/summaries"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// SummarySigner returns the signer that Serve would give a node, for a test to wrap. The nodes are positions in the genesis.
func (w *World) SummarySigner(nodes ...int) api.SummarySigner {
	return advisorySigner{StatementSigner{World: w, Nodes: nodes}, w.advisories()}
}

// Summaries implements api.SummarySigner.
func (s advisorySigner) Summaries(ctx context.Context, request *custodyv1.GatherSummariesRequest) (*custodyv1.GatherSummariesResponse, error) {
	if final, _ := s.World.Backend.Final(); final.Size < request.AtLeastSize {
		s.World.Finalize()
	}
	response := &custodyv1.GatherSummariesResponse{}
	_, err := s.state(ctx, request.AtLeastSize, signed.PayloadType, func(snapshot *store.Snapshot, final store.Final, at uint64) ([]byte, error) {
		head := signed.Head{Version: uint8(request.Version), Ledger: s.World.Ledger, Size: final.Size, Root: final.Root, At: at}
		payloads, withheld, err := summaries.New(s.World.Genesis, s.index).Payloads(ctx, snapshot, head, request.Subjects)
		response.Note, response.Withheld = final.Note, withheld
		for _, payload := range payloads {
			response.Summaries = append(response.Summaries, &custodyv1.FinalStatement{Payload: payload, Signatures: s.sign(signed.PayloadType, payload)})
		}
		return nil, err
	})
	return response, err
}

// Endorsement implements api.SummarySigner.
func (s advisorySigner) Endorsement(ctx context.Context, request *custodyv1.GatherEndorsementRequest) (*custodyv1.FinalStatement, error) {
	if final, _ := s.World.Backend.Final(); final.Size < request.AtLeastSize {
		s.World.Finalize()
	}
	return s.state(ctx, request.AtLeastSize, signed.EndorsementType, func(snapshot *store.Snapshot, final store.Final, at uint64) ([]byte, error) {
		moment := signed.Moment{Ledger: s.World.Ledger, Size: final.Size, Root: final.Root, At: at}
		return new(access.Cache).Endorse(ctx, snapshot, moment, request.Declaration)
	})
}
