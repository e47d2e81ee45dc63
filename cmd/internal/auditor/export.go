package auditor

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/export"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/node/client"
)

// ExportNodes exports the ledger of the first of some nodes that answers and admits the caller, under a checkpoint that
// was verified. Without nodes it asks today's members.
func ExportNodes(ctx context.Context, p Program, nodes []string, folder string) error {
	genesis, _, err := p.Access.Genesis()
	if err != nil {
		return err
	}
	c, err := p.Access.ClientOf(nodes)
	if err != nil {
		return err
	}
	if c, err = admittingClient(ctx, p.Access, c); err != nil {
		return err
	}
	_, note, err := c.Final(ctx)
	if err != nil {
		return err
	}
	return Export(ctx, p, export.Config{Folder: folder, Genesis: genesis, Note: note, Source: c})
}

// admittingClient returns the given client, unless the node that answers it refuses the entries. It then returns a
// client of the first of that client's nodes that gives them, or the refusal.
func admittingClient(ctx context.Context, access Access, all *client.Client) (*client.Client, error) {
	refusal := newNodeSource(all, "").CheckAccess(ctx)
	if !isNotAdmitted(refusal) {
		return all, refusal
	}
	for _, address := range all.Addresses() {
		one, err := access.ClientOf([]string{address})
		if err != nil {
			return nil, err
		}
		if err = newNodeSource(one, address).CheckAccess(ctx); err == nil {
			return one, nil
		} else if !isNotAdmitted(err) {
			refusal = err // the node that admits the caller may be the one that is down
		}
	}
	return nil, refusal
}

// Export writes or extends an export, and prints what it did. A config without a note means that nothing is final yet.
func Export(ctx context.Context, p Program, config export.Config) error {
	if config.Note == nil {
		return &exit.Error{Code: exit.Refused, Err: errors.New("nothing is final yet, so there is nothing to export"), Hint: p.RetryHint}
	}
	note, err := checkpoint.ParseNote(config.Note)
	if err != nil {
		return err
	}
	bar := p.newBar(note.Size, "export")
	config.Progress = bar.Set
	result, err := export.Write(ctx, config)
	bar.Done()
	switch {
	case errors.Is(err, export.ErrInconsistent):
		return &exit.Error{Code: exit.Tampered, Err: err, Hint: "Keep the folder: with its checkpoint it is evidence. " + p.auditHint()}
	case errors.Is(err, export.ErrDamaged):
		return &exit.Error{Code: exit.Tampered, Err: err, Hint: replaceCopy}
	case err != nil:
		return err
	}
	return p.Print(&exportResult{
		Folder: config.Folder, Before: result.Before, Size: result.Size, Root: result.Root.String(), Files: result.Files, Bytes: result.Bytes,
		program: p.Name,
	})
}

type exportResult struct {
	Folder string `json:"folder"`
	// Before and Size are of the folder's checkpoint, before and now.
	Before uint64 `json:"before"`
	Size   uint64 `json:"size"`
	Root   string `json:"root"`
	Files  int    `json:"files_written"`
	Bytes  int64  `json:"bytes_written"`

	program string // that prints the result
}

func (r *exportResult) Text(w io.Writer) {
	if r.Before == r.Size {
		fmt.Fprintf(w, "Folder %s holds %d entries already, all that is final there; nothing was written.\n"+
			"Its entries and hashes are whole. Only '%s audit' checks the signatures of its checkpoint.\n", r.Folder, r.Size, r.program)
		return
	}
	fmt.Fprintf(w, "Folder %s holds the %d final entries, %d of them new.\n  root   %s\n  files  %d written, %d bytes\n",
		r.Folder, r.Size, r.Size-r.Before, r.Root, r.Files, r.Bytes)
	fmt.Fprintf(w, "'%s audit' verifies it without a node. It shows the trade of all members: give it only to those who may see that.\n", r.program)
}
