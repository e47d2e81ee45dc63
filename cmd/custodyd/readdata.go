package main

import (
	"bytes"
	"context"
	"encoding/gob"
	"errors"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/offline"
	"github.com/custodyledger/custodyledger/node/office/mailbox"
	"github.com/custodyledger/custodyledger/node/store"
)

// folderPageEntries bounds one answer of read-data.
const folderPageEntries = 1024

// readDataCommand is what an audit or an export with --data starts; see contract.FolderSummary.
func readDataCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "read-data DIR",
		Hidden: true,
		Args:   cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return readData(cmd.Context(), args[0], gob.NewDecoder(cmd.InOrStdin()), gob.NewEncoder(cmd.OutOrStdout()))
		},
	}
}

func readData(ctx context.Context, path string, in *gob.Decoder, out *gob.Encoder) error {
	s, err := offline.OpenData(ctx, path)
	if err != nil {
		return out.Encode(contract.FolderSummary{Fault: folderFault(err)})
	}
	defer s.Close()
	snapshot := s.Snapshot()
	defer snapshot.Close()
	for err = out.Encode(folderSummary(s, snapshot)); err == nil; {
		var asked contract.FolderRange
		if in.Decode(&asked) != nil {
			return nil
		}
		if asked.Mail {
			err = out.Encode(contract.FolderPage{Fault: folderFault(backup.CheckMail(ctx, path))})
			continue
		}
		var page contract.FolderPage
		page.Fault = folderFault(snapshot.Entries(asked.From, min(asked.To, asked.From+folderPageEntries), func(_ uint64, entry []byte) error {
			page.Entries = append(page.Entries, bytes.Clone(entry))
			return nil
		}))
		err = out.Encode(page)
	}
	return err
}

func folderSummary(s *store.Store, snapshot *store.Snapshot) contract.FolderSummary {
	summary := contract.FolderSummary{Ledger: s.LedgerID()}
	summary.Size, summary.Root = s.Head()
	final, ok := s.Final()
	if !ok {
		return summary
	}
	summary.Final = final.Note
	policy := snapshot.Policy().For(final.Size)
	note, err := checkpoint.ParseNote(final.Note)
	if err = errors.Join(err, snapshot.Err()); err == nil {
		_, err = policy.Checkpoint().Verify(note)
	}
	if err != nil {
		summary.FinalFault = err.Error()
	}
	return summary
}

func folderFault(err error) *contract.FolderFault {
	if err == nil {
		return nil
	}
	fault := &contract.FolderFault{Message: err.Error(), Damaged: errors.Is(err, store.ErrCorrupt), Entry: store.NoEntry}
	if errors.Is(err, backup.ErrDamaged) {
		fault.Damaged = true
		fault.Message += ". Make a new backup, or use another one"
	}
	if _, ok := errors.AsType[mailbox.Damage](err); ok {
		fault.Damaged = true
	}
	if errors.Is(err, store.ErrLocked) {
		fault.Message = "a node is running on it; audit the node with --node, or stop it, or audit a copy"
	}
	if corrupt, ok := errors.AsType[*store.CorruptError](err); ok {
		fault.Entry = corrupt.Entry
	}
	return fault
}
