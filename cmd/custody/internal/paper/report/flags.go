package report

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Codes of flags. A stop or warning for which there is none has its summary.Code.
const (
	FlagCutLoss        = "cut-loss"         // unusually much was lost by cutting
	FlagNoKnownOutput  = "no-known-output"  // a mining country that is not known to mine this
	FlagCustomsOrigin  = "customs-origin"   // the mining country may have been copied from customs
	FlagWithdrawn      = "withdrawn-paper"  // a document that something relied on was withdrawn
	FlagFinding        = "finding"          // pieces of another nature were found
	FlagExpired        = "expired-paper"    // a document that something rests on has expired
	FlagContested      = "contested-number" // another live item claims the same outside id
	FlagIdentityStated = "identity-stated"  // goods came back and were recognised by nothing
	FlagDisputed       = "disputed"         // an origin or another claim is disputed
	FlagUpheld         = "dispute-upheld"   // associations upheld a dispute, and the ruling still counts
	FlagContrary       = "contrary-origin"  // a document names another origin than the record
	FlagDenied         = "denied-paper"     // an accredited issuer denied a filed copy
	FlagIssuerRevoked  = "issuer-revoked"   // the issuer of a document lost its accreditation for cause
	FlagRecalled       = "recalled"         // associations recalled the goods, or what they rest on
	FlagCorrected      = "corrected-origin" // the recorded origin was corrected
	FlagRestated       = "corrected-record" // the record was corrected after the last entry of the graph
	FlagDowngraded     = "downgraded"       // the nature or treatments were corrected
	FlagStolenNumber   = "stolen-number"    // goods reported stolen had one of its numbers first
	FlagReused         = "reused-paper"     // a document is used beyond what it covers
	FlagOmitted        = "omitted"          // chosen items that the report leaves out
	FlagSinceSale      = "since-sale"       // a node's word on a recall or repair after the record ends
)

var flagCodes = map[summary.Code]string{
	summary.CutLoss:           FlagCutLoss,
	summary.NoKnownOutput:     FlagNoKnownOutput,
	summary.CustomsOrigin:     FlagCustomsOrigin,
	summary.DocumentForged:    FlagWithdrawn,
	summary.DocumentWithdrawn: FlagWithdrawn,
	summary.FindingWithdrawn:  FlagWithdrawn,
	summary.FindingCleared:    FlagWithdrawn,
	summary.AnswerWithdrawn:   FlagWithdrawn,
	summary.NatureFound:       FlagFinding,
	summary.DocumentExpired:   FlagExpired,
	summary.NumberContested:   FlagContested,
	summary.ClaimedFirst:      FlagContested,
	summary.IdentityStated:    FlagIdentityStated,
	summary.DisputeOpen:       FlagDisputed,
	summary.DisputeUpheld:     FlagUpheld,
	summary.OriginFound:       FlagContrary,
	summary.DocumentsDiffer:   FlagContrary,
	summary.AnswerUnrecorded:  FlagContrary,
	summary.DocumentDenied:    FlagDenied,
	summary.DeniedByOther:     FlagDenied,
	summary.IssuerRevoked:     FlagIssuerRevoked,
	summary.Recalled:          FlagRecalled,
	summary.OriginCorrected:   FlagCorrected,
	summary.Downgraded:        FlagDowngraded,
	summary.StolenNumber:      FlagStolenNumber,
	summary.DocumentReused:    FlagReused,
}

// upstreamFlags name the item on which their entry was recorded, not the one that was asked about.
var upstreamFlags = []string{
	FlagCutLoss, FlagNoKnownOutput, FlagCustomsOrigin, FlagWithdrawn, FlagFinding, FlagExpired, FlagIdentityStated,
}

// FlagCode returns the code that a concern has among flags, or "" if it is not a flag.
func FlagCode(c summary.Concern) string {
	code := flagCodes[c.Code]
	switch {
	case c.Scope != "" || c.Code == summary.NotChecked || code == "" && c.Rank == summary.Note:
		return "" // Item has fields for these
	case c.Code == summary.DocumentsDiffer && c.Ground == "treatment":
		return FlagDisputed
	}
	return cmp.Or(code, string(c.Code))
}

// flagsOf returns the concerns of an item under the codes of flags.
func flagsOf(item ledger.ItemID, s *summary.Summary) (list []Flag) {
	for _, c := range telling.ConcernsIn(s, s.Concerns.Public()) {
		code := FlagCode(c.Concern)
		if code == "" {
			continue
		}
		about := item
		if slices.Contains(upstreamFlags, code) {
			about = cmp.Or(c.Cause.Item, item)
		}
		list = append(list, Flag{code, about.String(), c.Text})
	}
	for _, note := range telling.OriginNotesOf(s).WithCode(telling.StoneChanged) {
		list = append(list, Flag{string(note.Code), item.String(), note.Text})
	}
	for _, part := range s.Parts {
		if slices.ContainsFunc(part.Origins, func(o summary.Origin) bool { return o.Disputed }) {
			list = append(list, Flag{FlagDisputed, item.String(), "The origin of the " + telling.QualifiedNoun(part.Matter) + " is disputed."})
		}
	}
	return list
}
