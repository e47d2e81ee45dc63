package examples

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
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
