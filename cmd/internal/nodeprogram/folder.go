package nodeprogram

import (
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/node/contract"
)

// dataDamaged is the finding for an entry that cannot be read at all.
const dataDamaged audit.Kind = "data-damaged"

// DataFolder is the data folder of a node that is not running, or a copy, as custodyd reads
// it. It is an audit.CheckpointSource, and safe for concurrent use.
type DataFolder struct {
	contract.FolderSummary
	path    string
	process *exec.Cmd
	input   io.Closer

	mu        sync.Mutex // one question at a time
	questions *gob.Encoder
	answers   *gob.Decoder
}

// OpenDataFolder opens a data folder of the ledger. The caller closes it.
func OpenDataFolder(path string, id ledger.LedgerID) (*DataFolder, error) {
	process, err := command(context.Background(), "read-data", "--", path)
	if err != nil {
		return nil, fmt.Errorf("--data: %w", err)
	}
	input, inputErr := process.StdinPipe()
	output, outputErr := process.StdoutPipe()
	if err := errors.Join(inputErr, outputErr, process.Start()); err != nil {
		return nil, err
	}
	f := &DataFolder{path: path, process: process, input: input, questions: gob.NewEncoder(input), answers: gob.NewDecoder(output)}
	switch {
	case f.answers.Decode(&f.FolderSummary) != nil:
		err = fmt.Errorf("%s did not read %s; install the custodyd of the same release as this program", process.Path, path)
	case f.Fault != nil:
		err = f.errorOf(f.Fault)
	case f.Ledger != id:
		err = fmt.Errorf("%s holds ledger %s, the genesis file is of ledger %s", path, f.Ledger, id)
	default:
		return f, nil
	}
	f.Close()
	return nil, err
}

// Close returns when the folder is no longer locked.
func (f *DataFolder) Close() error { return errors.Join(f.input.Close(), f.process.Wait()) }

// IsCopy implements audit.Copy.
func (f *DataFolder) IsCopy() {}

func (f *DataFolder) Name() string { return "folder " + f.path }

func (f *DataFolder) Head(context.Context) (audit.TreeHead, error) {
	return audit.TreeHead{Size: f.Size, Root: f.Root}, nil
}

func (f *DataFolder) Checkpoint(context.Context) (final, own []byte, err error) {
	return f.Final, nil, nil
}

// Entries ends where the ledger does.
func (f *DataFolder) Entries(ctx context.Context, from, to uint64, yield func([]byte) error) error {
	for to = min(to, f.Size); from < to && ctx.Err() == nil; {
		page, err := f.page(contract.FolderRange{From: from, To: to})
		if err != nil {
			return fmt.Errorf("custodyd ended while it read %s (%w); try again", f.path, err)
		}
		for _, entry := range page.Entries {
			if err := yield(entry); err != nil {
				return err
			}
			from++
		}
		if page.Fault != nil {
			return f.errorOf(page.Fault)
		}
	}
	return ctx.Err()
}

// CheckMail verifies the members' encrypted books and mail.
func (f *DataFolder) CheckMail() error {
	page, err := f.page(contract.FolderRange{Mail: true})
	if err != nil || page.Fault == nil {
		return err
	}
	return f.errorOf(page.Fault)
}

func (f *DataFolder) page(asked contract.FolderRange) (page contract.FolderPage, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if err = f.questions.Encode(asked); err == nil {
		err = f.answers.Decode(&page)
	}
	return page, err
}

// errorOf makes damage an audit's finding.
func (f *DataFolder) errorOf(fault *contract.FolderFault) error {
	switch {
	case !fault.Damaged:
		return fmt.Errorf("%s: %s", f.path, fault.Message)
	case fault.Entry < 0:
		return &exit.Error{Code: exit.Tampered, Err: fmt.Errorf("%s: %s: %s", f.Name(), dataDamaged, fault.Message)}
	}
	return &exit.Error{Code: exit.Tampered, Err: &audit.Finding{Source: f.Name(), Index: uint64(fault.Entry), Kind: dataDamaged, Message: fault.Message, Damaged: true}}
}
