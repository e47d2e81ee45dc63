// Package tables writes an audited ledger as CSV files, with a script that loads them into SQLite. The script,
// schema.sql, explains every column. The rows are written during the audit, and are not kept in memory.
package tables

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger/durable"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

//go:embed schema.sql
var schema string

//go:embed views.sql
var views string

// Result says which ledger the tables show, and how large they are.
type Result struct {
	Folder string `json:"folder"`
	Ledger string `json:"ledger_id"`
	Size   uint64 `json:"size"`
	Root   string `json:"root"`
	Files  []File `json:"files"`
}

// File is one table.
type File struct {
	Name string `json:"name"`
	Rows uint64 `json:"rows"` // without the header
}

// Text prints the result for a person.
func (r *Result) Text(w io.Writer) {
	fmt.Fprintf(w, "tables: entries 0 to %d verified and final, root %s\n", r.Size-1, r.Root)
	for _, file := range r.Files {
		fmt.Fprintf(w, "  %-17s %9d rows\n", file.Name, file.Rows)
	}
	fmt.Fprintf(w, "Folder %s shows the trade of all members: give it only to those who may see that.\n", r.Folder)
	fmt.Fprintf(w, "To load the tables, run this in the folder: sqlite3 ledger.db \".read schema.sql\"\n")
}

// Write audits the sources, and writes the final entries into a new folder. After any error, that folder does not exist.
// The ledger must continue the checkpoint that was saved with stateFile, unless that name is empty.
func Write(ctx context.Context, p auditor.Program, where auditor.Where, stateFile, folder string) (*Result, error) {
	// 1. Find mistakes before the audit, which may take long.
	folder = filepath.Clean(folder)
	if _, err := os.Lstat(folder); err == nil {
		return nil, fmt.Errorf("%s exists already; name a new folder for the tables", folder)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	// 2. Write under a name that warns whoever finds the folder after a crash.
	parent := filepath.Dir(folder)
	unverified, err := os.MkdirTemp(parent, filepath.Base(folder)+".unverified-")
	if err != nil {
		return nil, fmt.Errorf("cannot make the folder %s: %w", folder, err)
	}
	defer durable.RemoveAll(unverified)
	result, err := fill(ctx, p, where, stateFile, unverified)
	if err != nil {
		return nil, err
	}

	// 3. The audit holds, so the folder gets its name.
	if err := durable.Rename(unverified, folder); err != nil {
		return nil, err
	}
	result.Folder = folder
	return result, durable.SyncDir(parent)
}

// fill writes all files into an existing folder.
func fill(ctx context.Context, p auditor.Program, where auditor.Where, stateFile, folder string) (*Result, error) {
	_, genesis, err := p.Access.Genesis()
	if err != nil {
		return nil, err
	}
	files := &fileSet{folder: folder}
	defer files.close()
	rows := newRowWriter(files)
	rows.writeGenesis(genesis)
	written := uint64(1) // entries

	// A full disk ends the audit at once.
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	state, err := auditor.ReplayAgainst(ctx, p, where, stateFile, func(applied provenance.Applied, state rules.View) error {
		after := state.(auditor.StateAfter)
		if applied.Index < after.FinalSize {
			rows.writeEntry(applied, after)
			written++
		}
		if applied.Index+1 == after.FinalSize {
			rows.writeParties(after)
		}
		if files.err != nil {
			stop()
		}
		return files.err
	})
	if files.err != nil {
		return nil, files.err
	}
	if err != nil {
		return nil, err
	}
	head, _ := state.Final()
	if head.Size != written || written == 1 {
		err := errors.New("tables: the sources have no final checkpoint of entries after the genesis, or did not give all its entries")
		return nil, &exit.Error{Code: exit.Unreachable, Err: err, Hint: p.RetryHint}
	}
	rows.writeRecalls()

	result := &Result{Ledger: state.LedgerID().String(), Size: head.Size, Root: head.Root.String()}
	if result.Files, err = files.finish(); err != nil {
		return nil, err
	}
	script := fmt.Sprintf("-- Ledger %s\n-- Entries 0 to %d, root %s\n%s", result.Ledger, result.Size-1, result.Root, schema+views)
	return result, keyfile.WriteNew(filepath.Join(folder, "schema.sql"), []byte(script), 0o600)
}
