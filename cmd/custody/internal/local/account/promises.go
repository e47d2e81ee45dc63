package account

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/strict"
	"github.com/custodyledger/custodyledger/node/client"
)

// Promise is a node's signed word that an event is recorded or refused by a deadline.
type Promise struct {
	Payload   []byte `json:"payload"`
	Signature []byte `json:"signature"`
}

func promisesDir(folder string, event ledger.EventID) string {
	return filepath.Join(folder, "promises", event.String())
}

// SavePromise keeps a promise beside others about the same event.
func SavePromise(folder string, event ledger.EventID, p Promise) error {
	return SaveRecord(promisesDir(folder, event), p)
}

// LoadPromises returns those that were kept about an event, unverified.
func LoadPromises(folder string, event ledger.EventID) ([]Promise, error) {
	dir := promisesDir(folder, event)
	names, _ := fs.Glob(os.DirFS(dir), "*.json") // the pattern is well-formed
	promises := make([]Promise, len(names))
	for i, name := range names {
		path := filepath.Join(dir, name)
		b, err := os.ReadFile(path)
		if err := cmp.Or(err, strict.JSON(b, &promises[i])); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}
	return promises, nil
}

// KeepPromises saves what nodes promised about a write whose outcome is unknown. Without
// that, a leader could drop the write and leave no trace.
func (a *Account) KeepPromises(failure error) {
	unknown, ok := errors.AsType[*client.OutcomeUnknown](failure)
	if !ok {
		return
	}
	for _, p := range unknown.Promises {
		folder, err := a.Home()
		if err == nil {
			err = SavePromise(folder, unknown.Event, Promise{Payload: p.Payload, Signature: p.Signature})
		}
		if err != nil {
			a.Warn(fmt.Errorf("the promise of %s could not be saved: %w", p.Node, err))
		}
	}
}
