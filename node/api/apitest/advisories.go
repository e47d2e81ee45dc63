package apitest

import (
	"context"

	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// advisories opens an index in memory, which is closed with the test.
func (w *World) advisories() *advisories.Index {
	w.TB.Helper()
	snapshot := w.Backend.Store.Snapshot()
	defer snapshot.Close()
	index, err := advisories.Open(advisories.Config{Genesis: w.Genesis, Ledger: w.Ledger, Store: w.Backend.Store}, snapshot)
	if err != nil {
		w.TB.Fatal(err)
	}
	w.TB.Cleanup(func() {
		if err := index.Close(); err != nil {
			w.TB.Errorf("close the index of advisories: %v", err)
		}
	})
	return index
}

// advisorySigner has the nodes of a StatementSigner sign what an index says.
type advisorySigner struct {
	StatementSigner
	index *advisories.Index
}

// Advisories implements api.AdvisorySigner. Like a node, it has the ledger made final if that is needed.
func (s advisorySigner) Advisories(ctx context.Context, size uint64, subjects []*custodyv1.AdvisorySubject) (*custodyv1.GetAdvisoriesResponse, error) {
	if final, _ := s.World.Backend.Final(); final.Size < size {
		s.World.Finalize()
	}
	response := &custodyv1.GetAdvisoriesResponse{}
	_, err := s.state(ctx, size, sign.AdvisoriesPayloadType, func(snapshot *store.Snapshot, final store.Final, at uint64) ([]byte, error) {
		payloads, err := s.index.Payloads(ctx, snapshot, advisory.List{Ledger: s.World.Ledger, Size: final.Size, Root: final.Root, At: at}, subjects)
		response.Note = final.Note
		for _, payload := range payloads {
			response.Lists = append(response.Lists, &custodyv1.FinalStatement{Payload: payload, Signatures: s.sign(sign.AdvisoriesPayloadType, payload)})
		}
		return nil, err
	})
	return response, err
}
