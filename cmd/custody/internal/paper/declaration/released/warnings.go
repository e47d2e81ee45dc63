package released

import (
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (item *Item) warn(code string, texts ...string) {
	for _, text := range texts {
		item.warnings = append(item.warnings, Cause{Code: code, Text: text})
	}
}

var warningFlags = map[provenance.WarningCode]string{
	provenance.WarningContrary:      "contrary-origin",
	provenance.WarningDenied:        "denied-paper",
	provenance.WarningIssuerRevoked: "issuer-revoked",
	provenance.WarningRecalled:      "recalled",
	provenance.WarningCorrected:     "corrected-origin",
	provenance.WarningDowngraded:    "downgraded",
	provenance.WarningWithdrawn:     "withdrawn-paper",
	provenance.WarningStolenNumber:  "stolen-number",
	provenance.WarningReused:        "reused-paper",
}

func (item *Item) addWarnings(i *provenance.Item) {
	add := func(code, format string, args ...any) { item.warn(code, fmt.Sprintf(format, args...)) }
	item.warn("dispute-upheld", upheldDisputes(i)...)
	for _, i := range provenance.Upstream(i) {
		flagCutLoss(i.MadeBy, add)
		flagOrigins(i, add)
		for _, e := range i.Events {
			if back, ok := e.Body.(*custodyv1.Reenter); ok && back.Identity == custodyv1.Identity_IDENTITY_STATED {
				add("identity-stated", "It came back from outside the ledger on %s, and only its holder's word says that it is the same.", day(e.RecordedAt))
			}
		}
		for _, a := range i.Attestations {
			switch {
			case a.Unconfirmed:
			case a.Withdrawn != nil:
				add("withdrawn-paper", "Relied on: the %s, entry %d, that was withdrawn: %s.", enumWord(a.Attest.Kind), a.Index, enumWord(a.Reason))
			case a.FindsOtherNature():
				add("finding", "The %s, entry %d, found %d of another nature than declared: %s%s.",
					enumWord(a.Attest.Kind), a.Index, a.Attest.FoundCount, enumWord(a.Attest.FoundNature), confirmedBy(a))
			case a.Expired:
				add("expired-paper", "The %s, entry %d, expired on %s.", enumWord(a.Attest.Kind), a.Index, day(a.Attest.ExpiresMs))
			}
		}
		if i.Contested {
			add("contested-number", "Another live item claims one of its numbers.")
		}
	}
	for _, part := range i.Parts() {
		for _, c := range part.Components {
			if c.Disputed {
				add("disputed", "The origin of %s is disputed.", componentName(c, part))
			}
		}
	}
	for _, w := range i.Warnings() {
		code := warningFlags[w.Code]
		if w.OfNature() {
			code = "finding"
		}
		if w.Advisory != nil || code != "withdrawn-paper" && code != "finding" { // else the document has its flag
			add(code, "%s", warningText(w))
		}
	}
	for _, c := range i.Claims {
		if c.Disputed {
			add("disputed", "Its %s is disputed.", enumWord(c.Claim))
		}
	}
}

func flagOrigins(i *provenance.Item, add func(string, string, ...any)) {
	register, ok := i.MadeBy.Body.(*custodyv1.ItemRegister)
	if !ok {
		return
	}
	said := map[string]bool{}
	for _, c := range register.Origin {
		for _, country := range c.Countries {
			diamond := register.Material == custodyv1.Material_MATERIAL_DIAMOND && !strings.Contains(diamondCountries, country)
			gold := c.Metal == custodyv1.Metal_METAL_GOLD && !strings.Contains(goldCountries, country)
			if (diamond || gold) && !said[country] {
				said[country] = true
				add("no-known-output", "%s is not known to mine %s.", countryList(country, ""), substance(register.Material, c.Metal))
			}
		}
	}
	if register.CustomsOrigin == "" || len(i.Origin) == 0 {
		return
	}
	for _, c := range i.Origin {
		if strings.TrimSpace(c.Countries) != register.CustomsOrigin || c.Level > custodyv1.Evidence_EVIDENCE_STATED {
			return
		}
	}
	if register.Acquisition != custodyv1.Acquisition_ACQUISITION_PRODUCED {
		add("customs-origin", "The mining country %s is the customs origin too and only stated: it may have been copied. Customs call the country of cutting or manufacture the origin.", countryList(register.CustomsOrigin, ""))
	}
}

func flagCutLoss(e *provenance.Event, add func(string, string, ...any)) {
	body, _ := e.Body.(*custodyv1.Transform)
	if body.GetProcess() != custodyv1.Process_PROCESS_CUT {
		return
	}
	for _, b := range body.Balances {
		var in uint64
		for _, i := range e.Named {
			if i.Matter.Material == b.Material && b.Metal == 0 {
				in = provenance.Sum(in, i.Matter.Mass)
			}
		}
		if lost := b.LossMicrograms; in > 0 && permille(lost, in) > 850 {
			add("cut-loss", "Cutting lost %s, %d of 1,000 parts of what went in.", exactWeight(lost, b.Material), permille(lost, in))
		}
	}
}

func permille(part, whole uint64) uint64 {
	if part > 1<<53 {
		return part / max(whole/1000, 1)
	}
	return part * 1000 / whole
}

func componentName(c provenance.Component, part provenance.Part) string {
	if c.Micrograms == 0 {
		return "the " + noun(part.Matter)
	}
	return exactWeight(c.Micrograms, part.Matter.Material)
}

func obstacles(g *provenance.Graph, i *provenance.Item) []string {
	var list []string
	for _, d := range i.Disputes {
		list = append(list, fmt.Sprintf("%s disputes its %s", partyName(g, d.Party), enumWord(d.Ground)))
	}
	for _, h := range i.Holds {
		list = append(list, "held by order of: "+enumWord(h.Authority))
	}
	for _, state := range []struct {
		is   bool
		text string
	}{{i.Lost, "reported lost"}, {i.Stolen, "reported stolen"}, {i.Damaged, "reported damaged"}, {i.Contested, "another live item claims one of the same numbers"}} {
		if state.is {
			list = append(list, state.text)
		}
	}
	for _, o := range i.Offers {
		switch {
		case o.Declined:
			list = append(list, fmt.Sprintf("sent to %s, who declined; it is not back", partyName(g, o.To)))
		case !o.Lapsed(g.Time):
			list = append(list, fmt.Sprintf("offered to %s (%s), open until %s", partyName(g, o.To), enumWord(o.Mode), day(o.ExpiresAt)))
		}
	}
	return list
}

const diamondCountries = " AO AU BR BW CA CD CF CG CI CM CN GA GH GN GY ID IN LR LS ML NA RU SL TG TZ US VE ZA ZW "

const goldCountries = " AF AL AM AO AR AU AZ BA BF BG BI BJ BO BR BW BZ CA CD CF CG CI CL CM CN CO CR CU CY DO DZ " +
	"EC EG ER ES ET FI FJ GA GB GE GF GH GL GN GQ GR GT GW GY HN HT ID IE IN IR IT JM JP KE KG KH KP KR KZ LA LK LR " +
	"LS MA MG MK ML MM MN MR MW MX MY MZ NA NE NG NI NO NP NZ OM PA PE PG PH PK PL PT PY RO RS RU RW SA SB SD SE " +
	"SK SL SN SR SS SV SZ TD TH TJ TN TR TW TZ UA UG US UY UZ VE VN VU YE ZA ZM ZW "

func (item *Item) addCustodyGaps(g *provenance.Graph, i *provenance.Item) {
	for _, up := range provenance.Upstream(i) {
		for _, gap := range up.Gaps() {
			sold := gap.Kind == provenance.GapOutside && gap.To == nil && i.Owner().Outside != nil
			if gap.Kind != provenance.GapBegins && !sold {
				item.addGap("custody", gapText(gap, partyName(g, gap.From.Party)))
			}
		}
	}
}

func gapText(g provenance.Gap, party string) (text string) {
	from := day(g.From.RecordedAt)
	until := "and has not come back"
	if g.To != nil {
		until = "until " + day(g.To.RecordedAt)
	}
	switch g.Kind {
	case provenance.GapOutside:
		text = fmt.Sprintf("Somebody outside the ledger had it from %s %s.", from, until)
		if g.To != nil {
			if back, ok := g.To.Body.(*custodyv1.Reenter); ok {
				text = fmt.Sprintf("Somebody outside the ledger had it from %s %s; how it was recognised: %s.", from, until, enumWord(back.Identity))
			}
		}
	case provenance.GapOnTheWay:
		text = fmt.Sprintf("%s sent it off on %s and nobody acknowledged it %s.", party, from, until)
		if g.To == nil {
			text = fmt.Sprintf("%s sent it off on %s and nobody has acknowledged it.", party, from)
		}
		if g.Answer != nil {
			text += " The receiver answered: " + enumWord(g.Answer.Body.(*custodyv1.Decline).Reason) + "."
		}
	case provenance.GapShort:
		text = fmt.Sprintf("%s received less than was sent on %s.", party, from)
	case provenance.GapMissing:
		text = fmt.Sprintf("Reported %s from %s %s.", enumWord(g.From.Body.(*custodyv1.Incident).Kind), from, until)
	}
	return text
}
