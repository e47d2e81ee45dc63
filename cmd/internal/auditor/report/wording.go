package report

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditalarm"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/journal"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// verdictSentence states the grade with its gravest reason.
func verdictSentence(f *Facts, v Verdict) string {
	noFault := fmt.Sprintf("The audit found no fault in the ledger's %s", count(f.Audit.Verified.Size, "entry", "entries"))
	switch v.Grade {
	case Clean:
		return noFault + ", and the auditor's watch raised no alarm in the period."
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
	case AuditFinding:
		return "the audit found a fault"
	case SecondHistory:
		return "the auditor was shown a second history of the ledger, and refused to sign it"
	case WatchFinding:
		return "the auditor's watch found a fault"
	case NothingRead:
		return "no copy of the ledger could be read to its end"
	case SourceUnread:
		return "not every copy of the ledger could be read"
	case SavedNotReached:
		return "the copies that could be read do not reach as far as the auditor's earlier record"
	case EntriesLost:
		if lost := f.lostEntries(); lost > 0 {
			return "the ledger lost " + count(lost, "final entry", "final entries") + " in a recovery"
		}
		return "a recovery lost entries that the auditor had verified"
	case CheckpointGivenUp:
		return "the auditor gave up a checkpoint that it had signed as a witness"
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
		return "the auditor did not watch the ledger for " + duration(f.Watch.notWatched())
	case NoSavedCheckpoint:
		return "there was no earlier record to compare the ledger with"
	case WitnessStopped:
		return "the auditor stopped signing as a witness"
	case Recovered:
		return "the ledger had to be recovered after a failure"
	case AlarmsRaised:
		return "the watch raised " + count(len(f.Watch.Alarms), "alarm", "alarms")
	case GoodsGrew:
		return "the recorded weight of " + count(len(f.Goods.Grown), "item", "items") + " grew"
	}
	return string(r)
}

// reasonAdvice says what a reason means for a reader, or what to ask.
var reasonAdvice = map[Reason]string{
	AuditFinding:      "The list of copies below says where. Ask the associations to explain it.",
	SecondHistory:     "Different readers may have been told different things. Ask the associations which history they stand behind.",
	WatchFinding:      "A later audit without a fault does not explain an earlier one. Ask the auditor what became of it.",
	NothingRead:       "This report says nothing about whether the ledger is in order. Ask for a new report.",
	SourceUnread:      "A copy that was not read may hold a different history.",
	SavedNotReached:   "Entries that the auditor saw before may be missing. Ask for a new report.",
	EntriesLost:       "The associations declared the loss. Ask them what was lost, and whether the dealers know.",
	CheckpointGivenUp: "A person at the auditor's consented to that. Ask the auditor why.",
	NothingFinal:      "Until the associations sign, the entries can still change.",
	LedgerEndsEarly:   "The copies are old, or the ledger has stood still. Later entries are missing from this report, if there are any.",
	JournalUnreadable: "The timeline may lack events, even a fault. A power cut or a full disk can cause this.",
	NotWatched:        "Outages in that time are unknown, and a history that was shown only then would have gone unnoticed.",
	NoSavedCheckpoint: "This audit could not notice if all associations together had rewritten the past.",
	WitnessStopped:    "Dealers who demand the witness could not get final receipts from then on, until it signed again.",
	Recovered:         "The associations declared that no final entry was lost.",
	AlarmsRaised:      "An alarm means that something failed for too long. It does not mean that an entry is false.",
	GoodsGrew:         "That can be an honest correction. The auditor can ask the owners for their papers.",
}

var gradeTitles = map[Grade]string{
	Fault: "Fault found", Unfinished: "Audit not finished", Remarks: "No fault found, with remarks", Clean: "No fault found",
}

var noteTexts = map[journal.Kind]string{
	journal.Finding:                 "The watch found a fault.",
	journal.WitnessRefusedHistory:   "The witness was shown a second history, and refused to sign it.",
	journal.WitnessGaveUpCheckpoint: "The witness gave up a checkpoint that it had signed, with its operator's consent.",
	journal.WitnessFollowedRecovery: "The witness went on with the recovered ledger, with its operator's consent.",
	journal.WitnessStarted:          "The auditor began to sign checkpoints as a witness.",
	journal.WitnessStopped:          "The witness stopped signing checkpoints.",
}

func noteText(n Note) string {
	text := cmp.Or(noteTexts[n.Kind], fmt.Sprintf("The journal has a note of the kind %q, which this program does not know.", n.Kind))
	if n.Source != "" {
		text += " Source: " + n.Source + "."
	}
	return text
}

func alarmText(p Problem) string {
	switch auditalarm.Kind(p.Alarm) {
	case auditalarm.Stale:
		return "The watch saw no new signed checkpoint in time"
	case auditalarm.Unreachable:
		return "The outage of " + p.Source + " went on too long"
	case auditalarm.Behind:
		return "The copy at " + p.Source + " lagged behind"
	case auditalarm.Unstable:
		return "Reading " + p.Source + " failed again and again"
	case auditalarm.EntriesLost:
		return "The watch saw that a recovery had lost final entries"
	case auditalarm.CannotSave:
		return "The auditor's computer could not save its records"
	}
	return strings.TrimSpace(fmt.Sprintf("The watch raised the alarm %q %s", p.Alarm, p.Source))
}

func changeText(c Change) string {
	switch c.Kind {
	case Recovery:
		if c.LostEntries == 0 {
			return "The associations restarted the ledger after a failure. They declared no final entry lost."
		}
		return "The associations restarted the ledger after a failure. They declared " + count(c.LostEntries, "final entry", "final entries") + " lost."
	case AssociationJoined:
		return "The association " + c.Association + " joined."
	case AssociationLeft:
		return "The association " + c.Association + " ceased to be a member."
	case AssociationKeys:
		return "The keys with which " + c.Association + " decides were changed."
	case NodeAdded:
		return "A node of " + c.Association + " was added."
	case NodeRemoved:
		return "The node of " + c.Association + " was removed."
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
	case s.Finding != nil:
		return fmt.Sprintf("Fault at entry %s: %s (%s).", number(s.Finding.Index), findingText(s.Finding), s.Finding.Kind)
	case s.Problem != "":
		return "The ledger could not be read to its end here."
	}
	return count(s.Size, "entry", "entries") + ", no fault found."
}

func findingText(f *audit.Finding) string {
	is := func(kinds ...audit.Kind) bool { return slices.Contains(kinds, f.Kind) }
	switch {
	case f.Damaged:
		return "this copy is damaged or was altered, which is no fault of the businesses in it"
	case is(audit.SizeShrunk, audit.CheckpointWentBack):
		return "this copy ends before what the auditor verified earlier, so it is outdated or has lost entries"
	case is(audit.NotConsistent):
		return "this copy does not continue what the auditor verified earlier"
	case is(audit.SourcesDiffer, audit.NodesFork, audit.SignedTwice):
		return "there are two different histories"
	case is(audit.GenesisDiffers):
		return "this is a copy of another ledger"
	case is(audit.RuleBroken, audit.EventInvalid, audit.EventRepeated, audit.HandoverWrong, audit.GroupBroken, audit.TimeBackwards):
		return "the entry breaks the ledger's rules"
	case is(audit.SignatureBad):
		return "the entry's signature is not valid"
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

// duration writes the two largest units of a time.
func duration(d time.Duration) string {
	units := []struct {
		length time.Duration
		name   string
	}{{day, "day"}, {time.Hour, "hour"}, {time.Minute, "minute"}}
	for i, unit := range units {
		if d < unit.length {
			continue
		}
		text := telling.Count(int(d/unit.length), unit.name)
		if rest := d % unit.length; i+1 < len(units) && rest >= units[i+1].length {
			text += " " + telling.Count(int(rest/units[i+1].length), units[i+1].name)
		}
		return text
	}
	return telling.Count(max(int(d/time.Second), 1), "second")
}
