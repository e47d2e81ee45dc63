package enroll

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// PendingComputer is this computer between JoinComputerFrom and its admission. It is saved in the profile.
type PendingComputer struct {
	Answer  []byte // sealed, for the first computer
	Event   []byte // that adds the key, without signatures
	Expires time.Time
}

func pendingComputerPath(p *account.Profile) string { return filepath.Join(p.Dir, "admission.json") }

// FindPendingComputer returns what the account's profile waits for, or nil.
func FindPendingComputer(a *account.Account) (*PendingComputer, error) {
	if a.Profile == nil {
		return nil, nil
	}
	path := pendingComputerPath(a.Profile)
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	p := &PendingComputer{}
	if err == nil {
		err = json.Unmarshal(content, p)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return p, nil
}

// Wait blocks until the first computer has admitted this one. Nodes that do not answer are waited for.
func (p *PendingComputer) Wait(ctx context.Context, a *account.Account) error {
	c, err := a.Client()
	if err != nil {
		return err
	}
	for pause := pollMin; ; pause = min(pause*5/4, pollMax) {
		receipt, _, err := c.Receipt(ctx, ledger.SignedEvent{Event: p.Event}.ID(), client.Linearizable)
		switch {
		case receipt != nil:
			return endPendingComputer(a.Profile)
		case err == nil && a.Now().After(p.Expires):
			return errors.New("this computer was not let in within 7 days; begin again with a new invitation from the first computer")
		case err != nil && !errors.Is(err, client.ErrUnreachable):
			return err
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

func endPendingComputer(p *account.Profile) error {
	if err := os.Remove(pendingComputerPath(p)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
