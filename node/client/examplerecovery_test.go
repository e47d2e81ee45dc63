package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var (
	signedEvent ledger.SignedEvent
	outboxDir   string
)

// Handle each kind of error of a write. The order of the cases matters, because an unknown outcome wraps its cause.
func Example_errors() {
	receipt, err := wholesaler.Append(context.Background(), signedEvent)
	var refused *client.Refused
	switch {
	case err == nil:
		fmt.Println("recorded as entry", receipt.Index)
	case errors.Is(err, client.ErrOutcomeUnknown):
		fmt.Println("unknown: keep the event, and send the same bytes again later")
	case errors.Is(err, &client.Refused{Reason: ledger.StalePrev}):
		fmt.Println("outdated: the item has changed, so read it again before you sign a new event")
	case errors.As(err, &refused):
		fmt.Println("refused:", refused.Reason, refused.Message)
	case errors.Is(err, client.ErrUnreachable):
		fmt.Println("unreachable: this call recorded nothing, so send the event again later")
	case errors.Is(err, client.ErrTampered):
		fmt.Println("tampered: keep the event, and tell the node's association:", err)
	default:
		fmt.Println("failed:", err)
	}
}

// Save a signed event before sending it. After a crash or a timeout, the next run sends the same bytes,
// and the ledger still records the event only once.
func Example_saveBeforeSending() {
	path := filepath.Join(outboxDir, "register-D-102.json")
	saved, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		// This is the first run. WriteNew returns when the whole file is on disk.
		goods := must(wholesaler.NaturalDiamond("D-102", "0.50"))
		goods.Acquisition = custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER
		saved = must(json.Marshal(must(wholesaler.Register(goods))))
		err = keyfile.WriteNew(path, saved, 0o600)
	}
	if err != nil {
		log.Fatal(err)
	}

	var event ledger.SignedEvent
	if err := json.Unmarshal(saved, &event); err != nil {
		log.Fatal(err)
	}
	proof, err := wholesaler.Record(context.Background(), event)
	if err != nil {
		fmt.Println("not finished:", err) // the example on errors says when another run helps
		return
	}
	fmt.Println("final as entry", proof.Index)
}

// printed runs an example and returns its standard output.
func printed(t *testing.T, example func()) string {
	t.Helper()
	file := must(os.Create(filepath.Join(t.TempDir(), "output")))
	defer file.Close()
	original := os.Stdout
	os.Stdout = file
	defer func() { os.Stdout = original }()
	example()
	return string(must(os.ReadFile(file.Name())))
}

// losingAnswers returns a backend that records events, and never confirms one.
func losingAnswers(w *apitest.World) *apitest.Hooked {
	return &apitest.Hooked{Backend: w.Backend, After: func(context.Context, ledger.Submission) error { return consensus.ErrOutcomeUnknown }}
}

func TestExampleTellsErrorsApart(t *testing.T) {
	w := apitest.New(t)
	server := w.Serve(0, w.Backend, nil)
	wholesaler = exampleDealer(w, server)
	expect := func(event ledger.SignedEvent, kind string) error {
		signedEvent = event
		if got := printed(t, Example_errors); !strings.HasPrefix(got, kind) {
			return fmt.Errorf("the example printed %q, want %s", got, kind)
		}
		return nil
	}
	goods := must(wholesaler.NaturalDiamond("D-1", "1.00"))
	goods.Acquisition = custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER
	stone := must(wholesaler.Register(goods))
	buyer := w.Dealer().Party()
	offer := func() ledger.SignedEvent {
		return w.Offer(wholesaler.Author, client.RegisteredItem(stone), stone.ID(), buyer)
	}
	err := errors.Join(
		expect(stone, "recorded"),
		expect(must(wholesaler.Register(goods)), "refused: "+string(ledger.ReferenceTaken)),
		expect(offer(), "recorded"),
		expect(offer(), "outdated"),
	)
	if err != nil {
		t.Error(err)
	}

	losing := w.Serve(1, losingAnswers(w), nil)
	apitest.WithDeadlines(t, 200*time.Millisecond, func(limit time.Duration) error {
		wholesaler.Client = w.Client(func(c *client.Config) { c.Patience = limit }, losing)
		return expect(w.Register(wholesaler.Author), "unknown")
	})

	apitest.Stop(server.Server, 0)
	wholesaler.Client = w.Client(nil, server)
	if err := expect(w.Register(wholesaler.Author), "unreachable"); err != nil {
		t.Error(err)
	}
}

func TestExampleRecordsASavedEventOnce(t *testing.T) {
	w := apitest.New(t)
	wholesaler = exampleDealer(w, exampleNode(w))
	outboxDir = t.TempDir()
	before, _ := w.Backend.Store.Head()

	// The first run gets its event recorded, and does not learn of it.
	working := wholesaler.Client
	losing := w.Serve(1, losingAnswers(w), nil)
	apitest.WithDeadlines(t, 200*time.Millisecond, func(limit time.Duration) error {
		wholesaler.Client = w.Client(func(c *client.Config) { c.Patience = limit }, losing)
		got := printed(t, Example_saveBeforeSending)
		if size, _ := w.Backend.Store.Head(); size == before || !strings.HasPrefix(got, "not finished") {
			return fmt.Errorf("the ledger grew by %d entries, and the example printed %q", size-before, got)
		}
		return nil
	})

	wholesaler.Client = working
	if got, want := printed(t, Example_saveBeforeSending), fmt.Sprintln("final as entry", before); got != want {
		t.Errorf("the next run printed %q, want %q", got, want)
	}
	if size, _ := w.Backend.Store.Head(); size != before+1 {
		t.Errorf("%d entries for one event", size-before)
	}
}
