package cli

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

func TestOutcomeDecidesTheCode(t *testing.T) {
	for want, err := range map[fault.Code]error{
		"outcome-unknown": errors.Join(context.Canceled, &client.OutcomeUnknown{}),
		"not-final":       new(App).NotFinal(ledger.EventID{}),
		"not-verified":    &ExitError{Code: ExitTampered, Err: fs.ErrNotExist},
		"refused":         &client.Refused{Reason: ledger.StalePrev},
		"interrupted":     context.Canceled,
		"failed":          io.EOF,
	} {
		if got := codeOf(err); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
