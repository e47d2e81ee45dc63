package doctor

import (
	"path/filepath"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/pilot"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/paperkey"
)

// checkRules warns of rules version 1. It takes the newest version that any node reports,
// since one that was left behind still reports the one before.
func (e *examination) checkRules(lines []*line) {
	version := e.setup.RulesVersion
	var confidentialFrom uint64
	for _, l := range lines {
		confidentialFrom = max(confidentialFrom, l.GetConfidentialFrom())
		version = max(version, l.GetRulesVersion())
	}
	switch answered := slices.ContainsFunc(lines, func(l *line) bool { return l.GetRulesVersion() > 0 }); {
	case confidentialFrom != 0 && e.config.OpenReads:
		e.add("trade", Warning, "trade is confidential, so this node ignores open_reads and will not start again with it; set open_reads: false")
	case confidentialFrom != 0:
		e.add("trade", OK, "confidential from entry %d on", confidentialFrom)
	case answered && version >= ledger.RulesVersion4:
		e.add("trade", OK, "open: buyers see sellers' suppliers and other customers; `custody gov confidential` proposes to end that")
	}
	if version > ledger.RulesVersion1 {
		e.add("rules", OK, "the ledger follows rules version %d", version)
		return
	}
	e.add("rules", Warning, "the ledger follows rules version 1, which has no recovery: if most nodes lose their disks, such as two of three, "+
		"it ends in spite of backups; vote for version 2 with `custody gov activate votes.txt` (docs/association/members.md)")
}

// checkRecoverySheet warns of a founder's recovery key that was left on the node.
func (e *examination) checkRecoverySheet() {
	for _, dir := range []string{e.config.IdentityDir, filepath.Join(filepath.Dir(e.config.IdentityDir), pilot.OfficeFolder)} {
		if path := paperkey.FindSheet(dir); path != "" {
			e.add("rules", Warning, "%s can replace the association's governance keys; print it, put the sheet in a safe, and delete the file", path)
		}
	}
}
