package report

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditalarm"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/journal"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// verdictSentence states the grade with its gravest reason.
func verdictSentence(f *Facts, v Verdict) string {
	noFault := fmt.Sprintf("The audit found no fault in the whole ledger (%s)", count(f.Audit.Verified.Size, "entry", "entries"))
	switch v.Grade {
	case Clean:
		watch := "the auditor's watch"
		if f.Watch.FirstWatched.After(f.Period.From) {
			watch += ", which began on " + date(f.Watch.FirstWatched) + ","
		}
		return noFault + ", and " + watch + " saw nothing in the period that needs attention."
	case Remarks:
		others := ""
		if more := len(v.Reasons) - 1; more > 0 {
			others = fmt.Sprintf(", and %s attention", count(more, "more point needs", "more points need"))
		}
		return noFault + ", but " + reasonClause(f, v.Reasons[0]) + others + "."
	case Unfinished:
		return "The audit could not be finished, because " + reasonClause(f, v.Reasons[0]) + "."
	}
	return "Do not rely on the ledger until this is explained: " + reasonClause(f, v.Reasons[0]) + "."
}

func reasonClause(f *Facts, r Reason) string {
	switch r {
	case TwoHistories:
		return "there were two histories of the ledger" + convictionClause(f.convicted())
	case AuditFinding:
		return "the audit found a fault" + convictionClause(f.Audit.convicted())
	case SecondHistory:
		return "the auditor was shown a second history of the ledger, and refused to sign it"
	case WatchFinding:
		return "the auditor's watch found a fault" + convictionClause(f.Watch.convicted())
	case NothingRead:
		return "no copy of the ledger could be read to its end"
	case SourceUnread:
		return "not every copy of the ledger could be read"
	case SavedNotReached:
		return "the copies that could be read do not reach as far as the auditor's earlier record"
	case EntriesLost:
		if lost := f.lostEntries(); lost > 0 {
			return "the associations declared " + count(lost, "final entry", "final entries") + " lost in a recovery"
		}
		return "a recovery lost entries that the auditor had verified"
	case CheckpointGivenUp:
		return "the auditor gave up a checkpoint that it had signed as a witness"
	case Halted:
		halts, longest := f.Watch.halts()
		if halts > 1 {
			return "the watch saw the ledger stand still " + count(halts, "time", "times") + ", once for " + atLeast(longest)
		}
		return "the watch saw the ledger stand still for " + atLeast(longest)
	case NothingFinal:
		return "no signed checkpoint makes any of those entries final"
	case LedgerEndsEarly:
		return "the audited copies show nothing after " + moment(f.Audit.KnownUntil) + " UTC"
	case JournalUnreadable:
		return "a part of the auditor's journal could not be read"
	case NotWatched:
		if f.Watch.notWatched() == f.Period.Duration() {
			return "no watch is on record for the period"
		}
		return "the auditor did not watch the ledger for " + duration(f.Watch.missed(f.Period))
	case NoSavedCheckpoint:
		return "there was no earlier record to compare the ledger with"
	case WitnessStopped:
		return "the auditor stopped signing as a witness"
	case Recovered:
		return "the associations restarted the ledger in a recovery"
	case AlarmsRaised:
		return "the watch raised " + count(f.Watch.alarmsAfterSetup(), "alarm", "alarms")
	case GoodsGrew:
		return "the recorded weight of " + count(len(f.Goods.Grown), "item", "items") + " grew"
	}
	return string(r)
}

// convictionClause continues a sentence about a fault. It is empty if nobody is convicted.
func convictionClause(associations []string) string {
	if len(associations) == 0 {
		return ""
	}
	return ", and the evidence convicts " + telling.List(slices.Compact(slices.Sorted(slices.Values(associations))), "and")
}

// reasonAdvice says what a reason means for a reader, or what to ask.
var reasonAdvice = map[Reason]string{
	TwoHistories:    "Readers of different nodes may have been told different things, and goods may have been sold twice. The section above has the details.",
	AuditFinding:    "The list of copies below says where. Ask the associations to explain it.",
	SecondHistory:   "Ask the associations which history they stand behind.",
	WatchFinding:    "A later audit without a fault does not explain an earlier one. Ask the auditor what became of it.",
	NothingRead:     "This report says nothing about whether the ledger is in order. Ask for a new report.",
	SourceUnread:    "A copy that was not read may hold a different history.",
	SavedNotReached: "Entries that the auditor saw before may be missing. Ask for a new report.",
	EntriesLost: "Final entries can be lost if the ledger is restarted from a copy that lacks them. The rules allow that if the associations declare it, " +
		"so it does not count as a fault. The audit cannot check their count. Ask them what was lost, and whether the dealers know.",
	Halted:            "No new checkpoint arrived, so no entry became final in that time, unless only the auditor's connection had failed. Ask the associations why.",
	CheckpointGivenUp: "The auditor consented to sign a history that may lack entries of that checkpoint. Dealers may hold receipts for them. Ask the auditor why.",
	NothingFinal:      "Until the associations sign, the entries can still change.",
	LedgerEndsEarly:   "The copies are old, or the ledger has stood still. Later entries are missing from this report, if there are any.",
	JournalUnreadable: "The timeline may lack events, even a fault. A power cut or a full disk can cause this.",
	NotWatched:        "Outages in that time are unknown, and a history that was shown only then would have gone unnoticed.",
	NoSavedCheckpoint: "This audit could not notice if all associations together had rewritten the past.",
	WitnessStopped:    "Dealers who demand the witness could not get final receipts from then on, until it signed again.",
	Recovered:         "Final entries may be lost, although none is declared: a recovery cannot declare the other history of a fork. Ask the associations what was lost.",
	AlarmsRaised:      "An alarm means that something failed for too long. It does not mean that an entry is false.",
	GoodsGrew:         "That can be an honest correction. The auditor can ask the owners for their papers.",
}

// adviceText adds to a reason's advice what holds only for some reports.
func adviceText(f *Facts, r Reason) string {
	if absent := f.Watch.witnessAbsentIn(f.Period); r == NotWatched && absent > 0 {
		return reasonAdvice[r] + " The watch is also a witness, so dealers who demand its signature got no final receipts for " + duration(absent) + "."
	}
	if r == WatchFinding && len(f.Forks) == 0 && f.Audit.Recoveries > 0 {
		return reasonAdvice[r] + " This report cannot exclude that there was a second history, which a recovery has dropped. " +
			"If the associations have kept one, the auditor can add its export to the report with --dir."
	}
	return reasonAdvice[r]
}

// gradeTitle keeps a loss of entries from hiding under a reassuring heading.
func gradeTitle(v Verdict) string {
	if v.Grade == Remarks && slices.Contains(v.Reasons, EntriesLost) {
		return "No fault found in what remains, but entries were declared lost"
	}
	return gradeTitles[v.Grade]
}

var gradeTitles = map[Grade]string{
	Fault: "Fault found", Unfinished: "Audit not finished", Remarks: "No fault found, with remarks", Clean: "No fault found",
}

var noteTexts = map[journal.Kind]string{
	journal.Finding:                 "The watch found a fault.",
	journal.WitnessRefusedHistory:   "The witness was shown a second history, and refused to sign it.",
	journal.WitnessGaveUpCheckpoint: "The auditor consented to have its witness give up a checkpoint that it had signed, and sign a history that may lack entries of that checkpoint.",
	journal.WitnessFollowedRecovery: "The auditor consented to have its witness sign the recovered ledger, which lacks the entries that were declared lost.",
	journal.WitnessStarted:          "The auditor set up a witness with a new key.",
	journal.WitnessStopped:          "The witness stopped signing checkpoints.",
}

func noteText(n Note) string {
	text := cmp.Or(noteTexts[n.Kind], "The journal has a note of a kind that this program does not know.")
	if len(n.Faults) > 0 {
		text += " " + faultsText(n.Faults)
	}
	if len(n.Convicted) > 0 {
		text += " " + convictionText(n.Convicted)
	}
	if n.Source != "" {
		text += " Source: " + n.Source + "."
	}
	return text
}

// faultsText says in whole sentences which kinds of faults a watch found.
func faultsText(kinds []audit.Kind) string {
	var sentences []string
	for _, kind := range kinds {
		if sentence := telling.Capital(findingText(&audit.Finding{Kind: kind}, "a copy of the ledger")) + "."; !slices.Contains(sentences, sentence) {
			sentences = append(sentences, sentence)
		}
	}
	return strings.Join(sentences, " ")
}

const unknownAlarm = "The watch raised an alarm of a kind that this program does not know"

func alarmText(f *Facts, p Problem) string {
	source := f.copyName(p.Source)
	switch auditalarm.Kind(p.Alarm) {
	case auditalarm.Stale:
		return "The watch saw no new signed checkpoint in time"
	case auditalarm.Unreachable:
		return "The outage of " + source + " went on too long"
	case auditalarm.Behind:
		return "The copy at " + source + " lagged behind"
	case auditalarm.Unstable:
		return "Reading " + source + " failed again and again"
	case auditalarm.EntriesLost:
		return "The watch saw a recovery in which the associations declared final entries lost"
	case auditalarm.Backdated:
		return "The watch saw an entry that was dated over ten minutes before it was recorded"
	case auditalarm.CannotSave:
		return "The auditor's computer could not save its records"
	case auditalarm.WitnessMissing:
		if p.OfSetup {
			return "The witness was new, and checkpoints lacked its signature. That is expected until the associations have listed its key"
		}
		return "Checkpoints lacked the signature of the auditor's witness, so dealers who demand it got no final receipts"
	case auditalarm.WitnessBlocked:
		return "The ledger did not continue what the witness had signed, so the witness signed nothing without the auditor's consent"
	case auditalarm.WitnessRefused:
		return "The witness was asked to sign a second history, and refused"
	}
	return unknownAlarm
}

func changeText(c Change) string {
	switch c.Kind {
	case Recovery:
		return "The associations restarted the ledger from one copy; " + telling.RecoveryLoss(c.LostEntries) + "."
	case AssociationJoined:
		return "The association " + c.Association + " joined."
	case AssociationLeft:
		return "The association " + c.Association + " ceased to be a member."
	case AssociationKeys:
		return "The keys with which " + c.Association + " decides were changed."
	case NodeAdded:
		return "A node of " + c.Association + " was added."
	case NodeRemoved:
		return "The node of " + c.Association + " was removed. That alone does not end the association's membership."
	case NodeKeys:
		return "The node of " + c.Association + " got new signing keys."
	case NodeMoved:
		return "The node of " + c.Association + " got a new address or connection key."
	case Quorum:
		return "From here on, " + count(c.Number, "association", "associations") + " must sign to make entries final."
	case RulesVersion:
		return fmt.Sprintf("Version %d of the ledger's rules came into force.", c.Number)
	case Confidential:
		return "Trade became confidential: buyers no longer see the earlier entries of their goods."
	}
	return string(c.Kind)
}

// sourceText says what became of a source.
func sourceText(s Source) string {
	switch {
	case s.Finding != nil && s.Finding.Index == ledger.NoLink:
		return "Fault: " + findingText(s.Finding, "this copy") + "."
	case s.Finding != nil:
		return fmt.Sprintf("Fault at entry %s: %s.", number(s.Finding.Index), findingText(s.Finding, "this copy"))
	case s.Standing == auditor.Lagging && s.Problem != "":
		return count(s.Size, "entry", "entries") + ", fewer than the auditor verified earlier. This copy may only lag behind."
	case s.Standing == auditor.Compared:
		return "This association has not admitted the auditor, so only its checkpoints were compared. They agree with the verified ledger."
	case s.StoppedAtFork:
		return "This node says that it has stopped, because its ledger contradicts another node's. There may be two histories."
	case s.Problem != "":
		return "The ledger could not be read to its end here."
	}
	return count(s.Size, "entry", "entries") + ", no fault found."
}

// findingText words a fault. The subject names the copy that has the fault.
func findingText(f *audit.Finding, subject string) string {
	is := func(kinds ...audit.Kind) bool { return slices.Contains(kinds, f.Kind) }
	switch {
	case f.Damaged:
		return subject + " is damaged or was altered, which is no fault of the businesses in it"
	case is(audit.SizeShrunk, audit.CheckpointWentBack):
		return subject + " ends before what the auditor verified earlier, so it is outdated or has lost entries"
	case is(audit.NotConsistent):
		return subject + " does not continue what the auditor verified earlier"
	case is(audit.SourcesDiffer, audit.NodesFork, audit.SignedTwice):
		return "there are two different histories"
	case is(auditor.AnswerContradicts):
		return subject + " gave answers that contradict each other"
	case is(audit.GenesisDiffers):
		return subject + " belongs to another ledger"
	case is(audit.RuleBroken, audit.EventInvalid, audit.EventRepeated, audit.HandoverWrong, audit.GroupBroken, audit.TimeBackwards):
		return "an entry breaks the ledger's rules"
	case is(audit.SignatureBad):
		return "an entry's signature is not valid"
	case is(audit.NotFinal, audit.CheckpointInvalid):
		return subject + " shows a checkpoint that is not validly signed for this ledger"
	case is(audit.EntryMissing, audit.EntryUndecodable, audit.TileMissing):
		return subject + " has entries that are missing or unreadable"
	}
	return "the entries and what was signed about them do not fit together"
}

// plain removes control characters, and the invisible marks with which a name could reverse the text around it.
func plain(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) {
			return ' '
		}
		return r
	}, text)
}

type integer interface{ int | uint32 | uint64 }

// number writes 1234567 as 1,234,567.
func number[N integer](n N) string { return grouped(strconv.FormatUint(uint64(n), 10)) }

// grouped puts commas into the digits with which a text begins.
func grouped(text string) string {
	digits := len(text) - len(strings.TrimLeft(text, "0123456789"))
	for at := digits - 3; at > 0; at -= 3 {
		text = text[:at] + "," + text[at:]
	}
	return text
}

func count[N integer](n N, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return number(n) + " " + many
}

// weightText writes carats or grams. It is exact only for a weight that would otherwise be rounded to nothing.
func weightText(micrograms uint64, isStone bool, places int) string {
	unit := custodyv1.Unit_UNIT_GRAM
	if isStone {
		unit = custodyv1.Unit_UNIT_CARAT
	}
	rounded := vocabulary.Rounded(micrograms, unit, places)
	if !strings.ContainsAny(rounded, "123456789") {
		return vocabulary.Format(micrograms, unit)
	}
	return grouped(rounded)
}

func originText(countries string) string {
	var names []string
	for code := range strings.FieldsSeq(countries) {
		names = append(names, telling.Country(code))
	}
	return cmp.Or(telling.List(names, "or"), "Origin unknown")
}

func date(t time.Time) string   { return t.Format("January 2, 2006") }
func moment(t time.Time) string { return t.Format("Jan 2, 2006, 15:04") }

// spanText names whole days by their dates, with the last day included.
func spanText(s Span) string {
	isMidnight := func(t time.Time) bool { return t.Equal(t.Truncate(day)) }
	from, until := date(s.From), date(s.Until.Add(-day))
	if !isMidnight(s.From) {
		from += s.From.Format(", 15:04")
	}
	if !isMidnight(s.Until) {
		until = date(s.Until) + s.Until.Format(", 15:04")
	}
	if from == until {
		return from
	}
	return from + " to " + until
}

// duration writes a time, rounded up so that it is never understated.
func duration(d time.Duration) string {
	step := precision(d)
	return inUnits(max((d + step - 1).Truncate(step), step))
}

// atLeast writes a lower bound, which must be rounded down to stay true.
func atLeast(d time.Duration) string {
	if d < time.Second {
		return "at least a moment"
	}
	return "at least " + inUnits(d.Truncate(precision(d)))
}

// precision returns the smallest unit in which a time is written.
func precision(d time.Duration) time.Duration {
	if d < time.Hour {
		return time.Second
	}
	return time.Minute
}

func inUnits(d time.Duration) string {
	var parts []string
	for _, unit := range []struct {
		length time.Duration
		name   string
	}{{day, "day"}, {time.Hour, "hour"}, {time.Minute, "minute"}, {time.Second, "second"}} {
		if d >= unit.length {
			parts = append(parts, telling.Count(int(d/unit.length), unit.name))
		}
		d %= unit.length
	}
	return strings.Join(parts, " ")
}
