package joining

import (
	"fmt"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/contract"
)

// refuse is an error as package client reads it. Nothing of what was asked has happened.
func refuse(code codes.Code, reason ledger.Reason, field, message string) error {
	s, err := status.New(code, message).WithDetails(
		&errdetails.ErrorInfo{Reason: string(reason), Domain: contract.ErrorDomain, Metadata: map[string]string{contract.MetadataOutcome: contract.OutcomeValueNone}},
		&errdetails.BadRequest{FieldViolations: []*errdetails.BadRequest_FieldViolation{{Field: field, Description: message, Reason: string(reason)}}},
	)
	if err != nil {
		return err
	}
	return s.Err()
}

// sized demands a byte field of an exact length.
func sized(field string, value []byte, size int) error {
	if len(value) == size {
		return nil
	}
	return refuse(codes.InvalidArgument, contract.ReasonInvalidArgument, field, fmt.Sprintf("the field has %d bytes, got %d", size, len(value)))
}

func text(ms uint64) string { return time.UnixMilli(int64(ms)).UTC().Format(time.RFC3339) }
