package api

import (
	"context"
	"fmt"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// StatementSigner gathers what several associations state alike about a final size;
// *cosign.Cosigner is one. Its errors are gRPC statuses with a reason, those of a
// read, or of ctx.
type StatementSigner interface {
	// Statements gives what as many associations as the policy asks for state about
	// each item, all at one final size of at least size, which it waits for. What it
	// gives may be shared and must not be changed.
	Statements(ctx context.Context, size uint64, items ...ledger.ItemID) ([]*custodyv1.FinalStatement, error)
	// Absence gives what they state of an event that is not in the ledger of the
	// last final size, whose time must be past after.
	Absence(ctx context.Context, event ledger.EventID, after uint64) (*custodyv1.FinalStatement, error)
}

// noStatements is the fault of a node that gathers no statements.
func noStatements() *fault {
	return &fault{
		code: codes.FailedPrecondition, reason: contract.ReasonNotSigning,
		message: "this node makes no statements; ask another node",
	}
}

// GetAbsence gives the statements that an event is not in the ledger.
func (s *ledgerService) GetAbsence(ctx context.Context, request *custodyv1.GetAbsenceRequest) (*custodyv1.GetAbsenceResponse, error) {
	if f := fixed(request.EventId, len(ledger.EventID{}), "event_id", "an event id"); f != nil {
		return nil, f
	}
	if s.config.StatementSigner == nil {
		return nil, noStatements()
	}
	err := s.with(ctx, stale, func(snapshot *store.Snapshot) error {
		if index, ok := snapshot.EventIndex(ledger.EventID(request.EventId)); ok && callerOf(ctx).party != (ledger.PartyID{}) {
			return s.mayHaveReceipt(ctx, snapshot, index, nil) // the refusal names the entry
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	absence, err := s.config.StatementSigner.Absence(ctx, ledger.EventID(request.EventId), request.AfterMs)
	return answer(&custodyv1.GetAbsenceResponse{Absence: absence}, err)
}

// gone is the fault of asking what associations state now about an item that the caller
// has no longer.
func gone(sight access.Sight) *fault {
	return &fault{
		code: codes.PermissionDenied, reason: contract.ReasonNotPermitted, field: "consistency.final",
		message: fmt.Sprintf("the item left your party by entry %d, and associations state only how an item stands now; ask without final, or use the receipt of that entry", sight.State),
	}
}

// finalItem gives an item as several associations state it at the last final
// size. Nothing in the view comes from this node's own, newer state.
func (s *ledgerService) finalItem(ctx context.Context, id ledger.ItemID, withoutView bool) (*custodyv1.GetItemResponse, error) {
	if s.config.StatementSigner == nil {
		return nil, noStatements()
	}
	var least uint64
	var raw []byte
	var registration *ledger.Entry
	var event *ledger.Event
	err := s.with(ctx, stale, func(snapshot *store.Snapshot) error {
		item, sight, err := itemFor(ctx, snapshot, id[:], "item")
		if err != nil {
			return err
		}
		if sight.State != access.Now {
			return gone(sight)
		}
		v := viewer{callerOf(ctx), snapshot, id, sight}
		if v.missesEntries(v.cache.Past(snapshot)) {
			return errConfidential
		}
		known, err := v.knowsMakers(item)
		if err != nil {
			return err
		}
		if !known {
			return &fault{
				code: codes.PermissionDenied, reason: contract.ReasonNotPermitted, field: "consistency.final",
				message: "the proof names businesses that had the item before its owner; ask without final, or ask the owner for a bundle",
			}
		}
		least = max(snapshot.Policy().Since, item.LastIndex) + 1
		raw, registration, event, err = snapshot.Event(item.Registered)
		return err
	})
	if err != nil {
		return nil, err
	}
	stated, err := s.config.StatementSigner.Statements(ctx, least, id)
	if err != nil {
		return nil, err
	}
	statement, err := ledger.ParseStatement(stated[0].Payload)
	if err != nil {
		return nil, fmt.Errorf("api: this node's own statement on item %s: %w", id, err)
	}
	var view *custodyv1.ItemView
	if withoutView { // a damaged entry is still reported as that, lest the client call it a lie
		err = contract.MadeBy(&custodyv1.ItemView{Item: id[:]}, event)
	} else {
		view, err = contract.ItemOf(statement, event, registration.RecordedAt)
	}
	if err != nil {
		return nil, damaged(registration.Index, err)
	}
	return &custodyv1.GetItemResponse{
		ReadAt: &custodyv1.ReadAt{Size: statement.Size, LedgerTimeMs: statement.At, FinalSize: statement.Size},
		Final:  stated[0], Item: view, Registration: &custodyv1.RawEntry{Index: registration.Index, Entry: raw},
	}, nil
}
