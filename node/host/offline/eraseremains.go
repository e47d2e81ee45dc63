package offline

import (
	"fmt"
	"path/filepath"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
)

// Remainder is a place that may have personal data after Erase.
type Remainder struct {
	Kind    string   `json:"kind"`
	Paths   []string `json:"paths,omitempty"` // files and folders on this machine
	What    string   `json:"what"`
	Removal string   `json:"removal"`
}

func (e *Erasure) remain(kind, what, removal string, paths ...string) {
	e.Remains = append(e.Remains, Remainder{Kind: kind, Paths: paths, What: what, Removal: removal})
}

func (e *Erasure) findRemains(c config.Config, series backup.Series, now time.Time) error {
	for _, number := range e.namesakes {
		e.remain("invitation", fmt.Sprintf("Invitation %d has the same name, and may be somebody else's.", number),
			fmt.Sprintf("custodyd erase --invitation %d", number), filepath.Join(c.DataDir, datadir.RequestsFolder))
	}
	if kept := e.mail[e.MailFiles:]; len(kept) > 0 {
		e.remain("mail", fmt.Sprintf("The member's encrypted mail and the backup of its book (files: %d). This node cannot read them.", len(kept)),
			"Run this again with --mail. A member that still trades then loses its backup and its waiting mail.", filepath.Dir(kept[0]))
	}
	if e.Member {
		e.remainInRaft(c)
	}
	former, err := datadir.FormerFolders(c.DataDir)
	if err != nil {
		return err
	}
	if len(former) > 0 {
		e.remain("set-aside", "Folders that a rejoin, restore or recovery has set aside or prepared.",
			"Delete them once the node runs well and no recovery is under way.", former...)
	}
	e.remainInBackups(c.Backups, series, now)
	e.remain("backups", "Backups made with `custodyd backup`, and copies of the disk. Restoring one brings the data back.",
		"Make a new backup and delete the older ones. Erase again after restoring one.")
	if e.Member {
		e.remain("other-nodes", "Other associations' nodes, former ones included, and their backups: the request at the node that admitted "+
			"the member, and the name at all of them if it was admitted with --share-name. "+
			"This node fetches a shared name again if it rejoins without its ledger.",
			fmt.Sprintf("Each operator runs: custodyd erase %s", e.Party))
	}
	e.remain("private-book", "The clerks' private books and their copies, invitation letters, e-mail, and partners' address books.",
		"On each clerk's computer: custody book forget NAME --key governance.key. Delete letters and e-mail yourself; partners decide for themselves.")
	if e.Member {
		e.remain("ledger", "The ledger, followers, exports and bundles: the party's id, country, role, keys and trade, the salted hash of its "+
			"name, and a name that was published in an accreditation or as issuer, mine, producer or refiner.", "Never.")
	}
	return nil
}

// remainInRaft names the raft log, whose entries the leader has signed and other nodes may still need.
func (e *Erasure) remainInRaft(c config.Config) {
	what := "The raft log has the name if the member was admitted with --share-name."
	if len(e.Opened) > 0 {
		what = "The raft log may still have the name, because it was shared with all nodes."
	}
	e.remain("raft-log", what+" The node never copies it from there into this ledger again.",
		fmt.Sprintf("Once every node has dropped the admission from its log, which takes at least %d later raft entries, run "+
			"`custodyd rejoin --keep-ledger` and delete raft.old-N. A ledger's only node need not wait: "+
			"back up, move the data folder away, `custodyd recover` from that backup, and delete the old folder.",
			consensus.TrailingLogsMin),
		filepath.Join(c.DataDir, datadir.RaftFolder))
}

// remainInBackups names the folder of the scheduled backups if it cannot be listed, as when its disk is not mounted.
func (e *Erasure) remainInBackups(c config.Backups, series backup.Series, now time.Time) {
	if c.Dir == "" {
		return
	}
	all, err := series.List()
	if err != nil {
		e.remain("scheduled-backups", fmt.Sprintf("Scheduled backups, which cannot be listed: %v.", err), "Delete those made until now.", c.Dir)
		return
	}
	var paths []string
	for _, b := range all {
		paths = append(paths, b.Dir)
	}
	if partial := series.Partial(); nodefile.Exists(partial) {
		paths = append(paths, partial)
	}
	if len(paths) == 0 {
		return
	}
	// A backup goes when Keep newer ones exist and KeepDays have passed, at the next backup after that.
	gone := now.Add(max(time.Duration(c.Keep)*c.Every, time.Duration(c.KeepDays)*24*time.Hour+c.Every))
	e.remain("scheduled-backups", "Scheduled backups made before the erasure.",
		fmt.Sprintf("They expire by %s if the node keeps backing up. Or delete them once a newer one is there.", gone.UTC().Format("2006-01-02 15:04 UTC")),
		paths...)
}
