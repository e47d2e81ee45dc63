package peer

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// rich has entries of one length, each with all the private values that an event may have.
type rich struct {
	backend
	entryBytes int
}

func (b *rich) Entries(from, to uint64, each func([]byte, []ledger.Opening) error) error {
	var openings []ledger.Opening
	for field := range ledger.CommitmentsMax {
		openings = append(openings, ledger.Opening{Field: custodyv1.PrivateField(field + 1), Value: strings.Repeat("x", ledger.OpeningValueBytesMax)})
	}
	for range to - from {
		if err := each(make([]byte, b.entryBytes), openings); err != nil {
			return err
		}
	}
	return nil
}

// A node catches up over any run of entries, with all their private values.
func TestRunWithAllOpenings(t *testing.T) {
	for _, entryBytes := range []int{1, 650, ledger.EntryBytesMax} {
		t.Run(fmt.Sprint(entryBytes), func(t *testing.T) {
			const count = 1000
			portA, portB := ports(t)
			server := Serve(portB.GRPC(), ServerConfig{
				Backend: &rich{entryBytes: entryBytes}, Logger: slog.New(slog.DiscardHandler),
			})
			t.Cleanup(server.Stop)
			client := NewClient(portA)
			t.Cleanup(func() { must(t, client.Close()) })
			got := 0
			must(t, client.Entries(t.Context(), "b", 0, count, func(run []audit.Raw) error {
				for _, entry := range run {
					if len(entry.Entry) == entryBytes && len(entry.Openings) == ledger.CommitmentsMax {
						got++
					}
				}
				return nil
			}))
			if got != count {
				t.Errorf("%d of %d entries", got, count)
			}
		})
	}
}

// A submission that is too long to be sent is refused; those beside it on the stream
// keep their answers.
func TestSubmissionTooLongToSend(t *testing.T) {
	held, release := make(chan struct{}), make(chan struct{})
	client, _, trade := connected(t, &backend{propose: func(_ context.Context, s ledger.Submission, _ contract.Wait) (ledger.Outcome, consensus.EntryID, error) {
		close(held)
		<-release
		return receiptsFor(s, 5), consensus.EntryID{Index: 6}, nil
	}})
	one := trade.Admit()
	beside := make(chan error, 1)
	go func() {
		_, _, err := client.Propose(t.Context(), "b", one, contract.UntilCommitted)
		beside <- err
	}()
	<-held
	var long ledger.Submission
	for each := proto.Size(submissionMessage(one)); len(long)*each < messageBytesMax; {
		long = append(long, one...)
	}
	outcome, _, err := client.Propose(t.Context(), "b", long, contract.UntilCommitted)
	close(release)
	if err != nil || outcome.Rejection == nil || outcome.Rejection.Reason != ledger.GroupTooLarge {
		t.Errorf("a submission of more than %d bytes: %+v, %v", messageBytesMax, outcome, err)
	}
	must(t, <-beside)
}
