// Package report makes an auditor's report: facts that are gathered from an audit of the whole ledger and from the
// journal of a watch, and one HTML page that states those facts for a board.
//
//	record, err := report.ReadRecord(stateFile, genesis) // before the audit, which must reach its checkpoint
//	facts, err := report.Gather(ctx, report.Request{Genesis: genesis, Sources: sources, Record: record, ...})
//	err = report.WriteHTML(file, facts, report.ForBoard)
//
// Gather decides everything, including the verdict. WriteHTML only words and draws it.
package report

import (
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/journal"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/tally"
	"github.com/custodyledger/custodyledger/ledger/audit"
)

// Facts is all that a report knows, and its JSON. It includes what only the auditor's version of the page shows.
// All times are in UTC.
type Facts struct {
	Ledger    Ledger    `json:"ledger"`
	Auditor   string    `json:"auditor"`
	Remark    string    `json:"remark,omitempty"` // the auditor's own words, which change no grade
	Program   string    `json:"program,omitempty"`
	WrittenAt time.Time `json:"written_at"`
	Period    Span      `json:"period"`
	Verdict   Verdict   `json:"verdict"`
	Audit     Audit     `json:"audit"`
	Watch     Watch     `json:"watch"`
	Changes   []Change  `json:"changes"`
	Entries   Entries   `json:"entries"`
	Forks     []Fork    `json:"forks"`
	// SourceAssociations has the association of each source that is a node of the ledger, by the source's name.
	SourceAssociations map[string]string `json:"source_associations"`
	// Trade and Goods are nil unless a source was read to its end, and the audit has no finding except in
	// copies of a history that a recovery has dropped.
	Trade *Trade `json:"trade"`
	Goods *Goods `json:"goods"`
}

// Span is the time from From up to, but not including, Until.
type Span struct {
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`
}

// Duration returns the length of the span.
func (s Span) Duration() time.Duration { return s.Until.Sub(s.From) }

func (s Span) contains(t time.Time) bool { return !t.Before(s.From) && t.Before(s.Until) }

// Ledger names the ledger. Its members and rules are those at the end of the period.
type Ledger struct {
	Name         string        `json:"name"`
	ID           string        `json:"id"`
	FoundedAt    time.Time     `json:"founded_at"`
	Associations []Association `json:"associations"`
	Nodes        int           `json:"nodes"`
	Quorum       uint32        `json:"quorum"`
	RulesVersion uint32        `json:"rules_version"`
}

// Association is a member of the ledger.
type Association struct {
	Name    string `json:"name"`
	Country string `json:"country"`
	HasNode bool   `json:"has_node"`
}

// Audit is what the report's own audit did. It covers the whole ledger, whatever the period.
type Audit struct {
	Verified audit.TreeHead `json:"verified"`
	// KnownUntil is the time up to which the verified entries are known to be all that there were.
	KnownUntil time.Time  `json:"known_until"`
	Sources    []Source   `json:"sources"`
	Saved      Comparison `json:"saved_checkpoint"`
	// Recoveries counts those among the verified entries, whatever the period.
	Recoveries int `json:"recoveries"`
	// Final is the last verified checkpoint, or nil.
	Final *Checkpoint `json:"final"`
	// PeriodEnd covers the entries that were recorded before the period's end. Unlike Final, it does not depend on
	// when the report is written. It is nil if Facts.Goods is.
	PeriodEnd *audit.TreeHead `json:"period_end"`

	verdict auditor.Verdict
}

// Source is a node, or a copy of the ledger. It has at most one of Finding and Problem.
type Source struct {
	Name     string           `json:"name"`
	Standing auditor.Standing `json:"standing"`
	Size     uint64           `json:"size"`
	Finding  *audit.Finding   `json:"finding,omitempty"`
	Problem  string           `json:"problem,omitempty"` // why it does not support the verified ledger
	// StoppedAtFork means that the node says so, which the audit cannot check.
	StoppedAtFork bool `json:"stopped_at_fork,omitempty"`
}

func (s Source) holds() bool {
	return s.Finding == nil && s.Problem == "" && s.Standing != auditor.Compared
}

// Comparison says how the ledger relates to the checkpoint that the auditor saved earlier.
type Comparison struct {
	Outcome Outcome `json:"outcome"`
	Size    uint64  `json:"size,omitempty"` // of the saved checkpoint
}

// Outcome is the result of a Comparison.
type Outcome string

// The outcomes.
const (
	NothingSaved   Outcome = "none"
	Continued      Outcome = "continued"
	LostInRecovery Outcome = "lost-in-recovery" // a recovery declares the loss of the checkpoint's last entries
	NotConfirmed   Outcome = "not-confirmed"    // the ledger differs or is shorter, or could not be read that far
)

// Checkpoint is a final checkpoint.
type Checkpoint struct {
	Origin string `json:"origin"`
	audit.TreeHead
	Cosigners []Cosigner `json:"cosigners"`
}

// Cosigner is a node that signed a checkpoint.
type Cosigner struct {
	Association string    `json:"association,omitempty"`
	Name        string    `json:"name"`
	At          time.Time `json:"at"`
}

// Watch is what the journal says about the period.
type Watch struct {
	HasJournal bool `json:"has_journal"`
	// FirstWatched is when the first watch on record began, or zero if none had by the period's end.
	FirstWatched time.Time `json:"first_watched,omitzero"`
	NotWatched   []Span    `json:"not_watched"`
	Outages      []Problem `json:"outages"`
	Alarms       []Problem `json:"alarms"`
	// NotYetRecorded is the end of the period that a running watch has not written down yet, which is a few seconds.
	// It is no part of NotWatched.
	NotYetRecorded *Span `json:"not_yet_recorded,omitempty"`
	// WitnessFrom is when the watch first served as a witness, or zero if it had not by the period's end.
	WitnessFrom time.Time `json:"witness_from,omitzero"`
	// Notes also has the findings and refused histories from after the period, because they may concern its entries.
	Notes []Note `json:"notes"`
	// UnreadableLines counts the torn or damaged lines that may be from the period or later.
	UnreadableLines int `json:"unreadable_lines"`
	// OpenFinding is the finding at which a watch has stopped, if its operator has not put it aside.
	OpenFinding *Note `json:"open_finding,omitempty"`
}

// Problem is the part of an outage or an alarm that lies in the period.
type Problem struct {
	Span
	Alarm  string `json:"alarm,omitempty"`
	Source string `json:"source,omitempty"`
	Detail string `json:"detail,omitempty"`
	// Ended is false if the problem still lasted when the period or the watch ended.
	Ended bool `json:"ended"`
	// OfSetup marks the alarm that a new witness raises until the nodes list its key.
	OfSetup bool `json:"of_setup,omitempty"`
}

// Note is an event in the journal.
type Note struct {
	At     time.Time    `json:"at,omitzero"`
	Kind   journal.Kind `json:"kind"`
	Source string       `json:"source,omitempty"`
	Detail string       `json:"detail,omitempty"`
	// Faults has the kinds of faults of a finding.
	Faults []audit.Kind `json:"faults,omitempty"`
	// Convicted has the associations that the evidence of a finding convicts.
	Convicted []string `json:"convicted,omitempty"`
	// IsRestart means that a witness started again with the key that it had before.
	IsRestart bool `json:"restart,omitempty"`
}

// Change is a recovery, or a change of members or rules, as the ledger records it. A report has those of its
// period, and a later recovery that may have lost entries of the period.
type Change struct {
	At          time.Time  `json:"at"`
	Entry       uint64     `json:"entry"`
	Kind        ChangeKind `json:"kind"`
	Association string     `json:"association,omitempty"`
	Number      uint32     `json:"number,omitempty"` // the new quorum or rules version
	LostEntries uint64     `json:"lost_entries,omitempty"`
}

// ChangeKind says what changed.
type ChangeKind string

// The kinds of changes.
const (
	Recovery          ChangeKind = "recovery"
	AssociationJoined ChangeKind = "association-joined"
	AssociationLeft   ChangeKind = "association-left"
	AssociationKeys   ChangeKind = "association-keys"
	NodeAdded         ChangeKind = "node-added"
	NodeRemoved       ChangeKind = "node-removed"
	NodeKeys          ChangeKind = "node-keys"
	NodeMoved         ChangeKind = "node-moved"
	Quorum            ChangeKind = "quorum"
	RulesVersion      ChangeKind = "rules-version"
	Confidential      ChangeKind = "confidential-trade"
)

// Entries counts the verified entries that were recorded in the period.
type Entries struct {
	Total   uint64   `json:"total"`
	Step    Step     `json:"step"`
	Buckets []Bucket `json:"over_time"`
}

// Bucket is the number of entries in one step of time, or in the part of that step that lies in the period.
type Bucket struct {
	Span
	Entries uint64 `json:"entries"`
}

// Trade counts the businesses, and what they recorded in the period. Auditors are not counted as businesses.
type Trade struct {
	Businesses       int `json:"businesses"`        // admitted by the period's end, even if suspended since
	ActiveBusinesses int `json:"active_businesses"` // that recorded an entry in the period
	tally.Tally
	Recalls Recalls `json:"recalls"`
}

// Recalls counts the associations' recalls of goods, documents and producers.
type Recalls struct {
	Issued  int `json:"issued"`   // in the period
	Lifted  int `json:"lifted"`   // in the period
	InForce int `json:"in_force"` // at the end of the period
}

// Goods is what the entries say about weights.
type Goods struct {
	Registered []Quarter `json:"registered"`
	Grown      []Growth  `json:"grown"`
}

// Quarter is the weight that was registered in a calendar quarter.
type Quarter struct {
	Span
	// Finished is false for a part of a quarter. Two reports with different parts could be subtracted from each
	// other, so the version for a board leaves such a quarter out.
	Finished bool     `json:"finished"`
	Weights  []Weight `json:"weights"`
	// LeftOut counts the figures that cover too few businesses. No other figure includes them.
	LeftOut int `json:"left_out"`
}

// Weight is what was registered of one material and origin.
type Weight struct {
	Material string `json:"material"`
	// Countries are the possible countries of origin, with a space between two; "" if the origin is unknown.
	Countries  string `json:"countries"`
	Micrograms uint64 `json:"micrograms"`
	IsStone    bool   `json:"stone"`
	// Partial means that some weight of this material and origin is left out.
	Partial bool `json:"partial,omitempty"`
}

// Growth is an item that weighs more than it would without its amendments and reweighings.
type Growth struct {
	Item    string `json:"item"`
	IsStone bool   `json:"stone"` // the weights are those of the item's stones, or else of its metal
	Before  uint64 `json:"micrograms_before"`
	After   uint64 `json:"micrograms_after"`
	// Amendments and Reweighings count the entries that raised the weight of the item, or of what it was made from.
	Amendments  int `json:"amendments"`
	Reweighings int `json:"reweighings"`
	// Entries has their numbers, ascending. Of more than 200, it has the first and the latest ones.
	Entries []uint64 `json:"entries"`
}
