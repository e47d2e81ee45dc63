package report

import (
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of flags.
const (
	FlagCutLoss        = "cut-loss"         // more than cutLossPermille was lost by cutting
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
	FlagDowngraded     = "downgraded"       // the nature or treatments were corrected
	FlagStolenNumber   = "stolen-number"    // goods reported stolen had one of its numbers first
	FlagReused         = "reused-paper"     // a document is used beyond what it covers
	FlagOmitted        = "omitted"          // chosen items that the report leaves out
	FlagSinceSale      = "since-sale"       // a node's word on a recall or repair after the record ends
)

var warningFlags = map[provenance.WarningCode]string{
	provenance.WarningContrary:      FlagContrary,
	provenance.WarningDenied:        FlagDenied,
	provenance.WarningIssuerRevoked: FlagIssuerRevoked,
	provenance.WarningRecalled:      FlagRecalled,
	provenance.WarningCorrected:     FlagCorrected,
	provenance.WarningDowngraded:    FlagDowngraded,
	provenance.WarningWithdrawn:     FlagWithdrawn,
	provenance.WarningStolenNumber:  FlagStolenNumber,
	provenance.WarningReused:        FlagReused,
}

// cutLossPermille is the loss above which a cut is flagged: rough of good shape keeps
// a third to a half, and little is left of a stone that was swapped.
const cutLossPermille = 850

func (b *builder) flags(items []*provenance.Item, parts []provenance.Part) []Flag {
	var list []Flag
	add := func(code string, item *provenance.Item, format string, args ...any) {
		list = append(list, Flag{Code: code, Item: item.ID.String(), Text: fmt.Sprintf(format, args...)})
	}
	for _, item := range items {
		for _, text := range b.names.UpheldDisputes(item) {
			add(FlagUpheld, item, "%s", text)
		}
	}
	cuts := map[*provenance.Event]bool{}
	for _, item := range b.upstream {
		if body, ok := item.MadeBy.Body.(*custodyv1.Transform); ok && !cuts[item.MadeBy] && body.Process == custodyv1.Process_PROCESS_CUT {
			cuts[item.MadeBy] = true
			for _, lost := range losses(item.MadeBy, body) {
				if lost.Permille > cutLossPermille {
					add(FlagCutLoss, item, "Cutting lost %s, %d of 1,000 parts of what went in.", lost.Mass.Text, lost.Permille)
				}
			}
		}
		b.flagOrigins(item, add)
		for _, e := range item.Events {
			if back, ok := e.Body.(*custodyv1.Reenter); ok && back.Identity == custodyv1.Identity_IDENTITY_STATED {
				add(FlagIdentityStated, item, "It came back from outside the ledger on %s, and only its holder's word says that it is the same.", b.names.Date(e.RecordedAt))
			}
		}
		for _, a := range item.Attestations {
			switch {
			case a.Unconfirmed:
			case a.Withdrawn != nil:
				add(FlagWithdrawn, item, "Relied on: the %s, entry %d, that was withdrawn: %s.", vocabulary.Word(a.Attest.Kind), a.Index, vocabulary.Word(a.Reason))
			case a.FindsOtherNature():
				add(FlagFinding, item, "The %s, entry %d, found %d of another nature than declared: %s%s.",
					vocabulary.Word(a.Attest.Kind), a.Index, a.Attest.FoundCount, vocabulary.Word(a.Attest.FoundNature), telling.ConfirmedBy(a))
			case a.Expired:
				add(FlagExpired, item, "The %s, entry %d, expired on %s.", vocabulary.Word(a.Attest.Kind), a.Index, b.names.Date(a.Attest.ExpiresMs))
			}
		}
		if item.Contested {
			add(FlagContested, item, "Another live item claims one of its numbers.")
		}
	}
	for _, part := range parts {
		for _, c := range part.Components {
			if c.Disputed {
				add(FlagDisputed, part.Item, "The origin of %s is disputed.", amount(c, part))
			}
		}
	}
	for _, item := range items {
		for _, w := range item.Warnings() {
			code := warningFlags[w.Code]
			if w.OfNature() {
				code = FlagFinding
			}
			if w.Advisory != nil || code != FlagWithdrawn && code != FlagFinding { // else the document has its flag
				add(code, item, "%s", b.names.Warning(w))
			}
		}
		for _, c := range item.Claims {
			if c.Disputed {
				add(FlagDisputed, item, "Its %s is disputed.", vocabulary.Word(c.Claim))
			}
		}
	}
	return list
}

// amount names a component by its weight, or by its part if that is unknown.
func amount(c provenance.Component, part provenance.Part) string {
	if c.Micrograms == 0 {
		return "the " + telling.Noun(part.Matter)
	}
	return telling.Weight(c.Micrograms, part.Matter.Material)
}

// flagOrigins looks at what a registration says of countries.
func (b *builder) flagOrigins(item *provenance.Item, add func(string, *provenance.Item, string, ...any)) {
	register, ok := item.MadeBy.Body.(*custodyv1.ItemRegister)
	if !ok {
		return
	}
	said := map[string]bool{}
	for _, c := range register.Origin {
		for _, country := range c.Countries {
			diamond := register.Material == custodyv1.Material_MATERIAL_DIAMOND && !vocabulary.MinesDiamonds(country)
			gold := c.Metal == custodyv1.Metal_METAL_GOLD && !vocabulary.MinesGold(country)
			if (diamond || gold) && !said[country] {
				said[country] = true
				add(FlagNoKnownOutput, item, "%s is not known to mine %s.", b.names.Countries(country, ""), telling.Substance(register.Material, c.Metal))
			}
		}
	}
	if register.CustomsOrigin == "" || len(item.Origin) == 0 {
		return
	}
	for _, c := range item.Origin {
		if strings.TrimSpace(c.Countries) != register.CustomsOrigin || c.Level > custodyv1.Evidence_EVIDENCE_STATED {
			return
		}
	}
	if register.Acquisition != custodyv1.Acquisition_ACQUISITION_PRODUCED {
		add(FlagCustomsOrigin, item, "The mining country %s is the customs origin too and only stated: it may have been copied. Customs call the country of cutting or manufacture the origin.", b.names.Countries(register.CustomsOrigin, ""))
	}
}
