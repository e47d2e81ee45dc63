package api

import (
	"context"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Bounds of one answer of ListCopies.
const (
	copiesSearchedMax = 20_000
	copiesListedMax   = 1_000
)

type issuerService struct {
	custodyv1.UnimplementedIssuerServiceServer
	node *ledgerService
}

// ListCopies lists the copies that name the caller as their issuer, and its own reviews.
func (s issuerService) ListCopies(ctx context.Context, request *custodyv1.ListCopiesRequest) (*custodyv1.ListCopiesResponse, error) {
	response := &custodyv1.ListCopiesResponse{}
	err := s.node.with(ctx, nil, func(snapshot *store.Snapshot) error {
		issuer, _ := snapshot.Party(callerOf(ctx).party)
		if issuer.Accreditation == nil || issuer.Accreditation.Revoked != 0 {
			return &fault{code: codes.PermissionDenied, reason: contract.ReasonNotPermitted, message: "only an accredited issuer may list copies of its documents"}
		}
		from := min(request.FromIndex, snapshot.Size())
		to := min(from+copiesSearchedMax, snapshot.Size())
		err := snapshot.Entries(from, to, func(index uint64, raw []byte) error {
			if len(response.Copies)+len(response.Reviews) == copiesListedMax {
				to = min(to, index)
				return nil
			}
			addCopy(response, snapshot, issuer, raw)
			return ctx.Err()
		})
		if to < snapshot.Size() {
			response.NextIndex = to
		}
		return err
	})
	return answer(response, err)
}

func addCopy(response *custodyv1.ListCopiesResponse, snapshot *store.Snapshot, issuer rules.Party, raw []byte) {
	entry, err := ledger.DecodeEntry(raw)
	if err != nil || entry.Kind != ledger.KindEvent {
		return
	}
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed)
	if rejection != nil {
		return
	}
	switch body := event.Body.(type) {
	case *custodyv1.AttestReview:
		if event.Party == issuer.ID {
			response.Reviews = append(response.Reviews, body)
		}
	case *custodyv1.Attest:
		if event.Party == issuer.ID || !issuer.Accreditation.Covers(body.Kind) || !provenance.NamesIssuer(body.Issuer, issuer.Accreditation.Name) {
			return
		}
		if filed, ok := snapshot.Attestation(event.ID); ok && !filed.Withdrawn {
			body.Part, body.BillLine, body.Drawn = nil, 0, nil
			response.Copies = append(response.Copies, &custodyv1.FiledCopy{Event: event.ID[:], Document: body})
		}
	}
}
