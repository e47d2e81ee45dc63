package auditor

import (
	"cmp"
	"fmt"
	"path/filepath"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditstore"
	"github.com/custodyledger/custodyledger/cmd/internal/settings"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
)

// What an audit keeps without being asked is in these folders of the user's settings folder.
const (
	auditsFolder   = "audits" // a checkpoint for each ledger
	evidenceFolder = "audits/evidence"
)

// useSettingsFolder chooses where the evidence goes, and has an audit without a state file recall the checkpoint of the
// user's earlier audits. An audit works without that folder, so every failure is only a warning.
func (s *session) useSettingsFolder() error {
	_, genesis, err := s.program.Access.Genesis()
	if err != nil {
		return err
	}
	// A folder may be an old copy, or hold a history that a recovery has dropped. A shop on its own is its ledger's only
	// signer, and begins another history whenever it brings back an older backup.
	readsFolders := len(s.options.Where.Dirs)+len(s.options.Where.Data) > 0
	remembers := s.options.State == "" && !readsFolders && !selfkept.Is(genesis.Name)

	home, err := settings.Folder(s.program.Env)
	if err != nil {
		if remembers {
			s.warnUnsaved("the newest checkpoint", err)
		}
		return nil
	}
	s.options.Evidence = cmp.Or(s.options.Evidence, filepath.Join(home, evidenceFolder))
	if !remembers {
		return nil
	}

	s.memory = auditstore.NewMemory(filepath.Join(home, auditsFolder), s.auditor.State.LedgerID())
	saved, err := s.memory.Load()
	if err != nil {
		fmt.Fprintf(s.program.Err, "warning: this audit cannot compare the ledger with the checkpoint in %s: %v\n", s.memory.Path(), err)
	}
	if saved != nil {
		s.auditor.State.Recall(saved)
		s.expected = saved
		s.recalledFrom = s.memory.Path()
	}
	return nil
}

// remember keeps the newest final checkpoint for the user's next audit. A watch warns once of a lasting failure.
func (s *session) remember() {
	if s.memory == nil {
		return
	}
	err := s.memory.Save(s.auditor.State)
	if !s.cannotRemember {
		s.warnUnsaved("the newest checkpoint to "+s.memory.Path(), err)
	}
	s.cannotRemember = err != nil
}

// memoryHint follows the advice about a finding. It names the file that the audit compared the ledger with, if any.
func (s *session) memoryHint() string {
	if s.recalledFrom == "" {
		return ""
	}
	return fmt.Sprintf(" The ledger was also compared with the checkpoint that an earlier audit saved in %s. "+
		"If the associations confirm that verified entries are gone, move that file away, and keep it.", s.recalledFrom)
}
