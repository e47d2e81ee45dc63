package released

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func warningText(w provenance.Warning) string {
	if w.Advisory != nil {
		return advisoryText(*w.Advisory, w.Document)
	}
	document := ""
	if w.Document != nil {
		document = withArticle(enumWord(w.Document.Attest.Kind))
	}
	switch w.Code {
	case provenance.WarningContrary:
		return capital(document) + " " + finding(w.Document) + confirmedBy(w.Document) + "."
	case provenance.WarningWithdrawn:
		return fmt.Sprintf("%s was withdrawn: %s.", capital(document), enumWord(w.Document.Reason))
	case provenance.WarningDenied:
		if denier, ok := w.Document.Denier(); ok && w.Document.NamesOther(denier) {
			return fmt.Sprintf("%s denied the filed copy of %s. It is accredited, but is not the issuer that the copy names.", denier.Name, document)
		}
		return fmt.Sprintf("An accredited issuer denied the filed copy of %s.", document)
	case provenance.WarningIssuerRevoked:
		return fmt.Sprintf("The issuer of %s has lost its accreditation for cause.", document)
	case provenance.WarningCorrected:
		text := "The recorded origin was corrected on " + day(w.Event.RecordedAt)
		if c, ok := w.Event.Correction(); ok {
			c.Before = c.After
			text = strings.TrimSuffix(text+": "+strings.Replace(correctionText(c), "origin was", "it was", 1), ": ")
		}
		return text + "."
	case provenance.WarningDowngraded:
		return "Downgraded: " + downgraded(w.Event.Body.(*custodyv1.Downgrade)) + "."
	}
	recall, _ := w.Event.Body.(*custodyv1.Recall)
	return "Recalled by the associations: " + enumWord(recall.GetGround()) + "."
}

func finding(a *provenance.Attestation) string {
	b := a.Attest
	if a.FindsOtherNature() {
		return fmt.Sprintf("found %d of another nature than declared: %s", b.FoundCount, enumWord(b.FoundNature))
	}
	said := rules.Source{Kind: b.OriginKind, Countries: phrase(b.Countries...), Producer: b.Producer, Refiner: b.Refiner}
	return "names another origin: " + sourceText(said)
}

func downgraded(body *custodyv1.Downgrade) string {
	var what []string
	if body.Nature != 0 {
		what = append(what, enumWord(body.Nature)+", not natural")
	}
	for _, code := range body.Treatments.GetCodes() {
		what = append(what, treatmentWords[code])
	}
	return strings.Join(what, "; ")
}

var groundWords = map[custodyv1.DisputeGround]string{
	custodyv1.DisputeGround_DISPUTE_GROUND_TITLE:   "title (ownership)",
	custodyv1.DisputeGround_DISPUTE_GROUND_CUSTODY: "custody (possession)",
}

func groundName(ground custodyv1.DisputeGround) string {
	return cmp.Or(groundWords[ground], enumWord(ground))
}

func upheldDisputes(item *provenance.Item) (list []string) {
	for _, u := range item.UpheldDisputes() {
		about := "its " + groundName(u.Ground)
		if u.Item != item.ID {
			about = "the " + groundName(u.Ground) + " of goods in its record"
		}
		list = addOnce(list, fmt.Sprintf("Associations upheld a dispute about %s on %s.", about, day(u.At)))
	}
	return list
}

func notices(item *provenance.Item) (list []string) {
	for _, w := range item.Notices() {
		text := warningText(w)
		if w.Advisory == nil {
			text += " The associations do not list this against the goods."
		}
		list = addOnce(list, text)
	}
	return list
}

func advisoryText(a advisory.Advisory, document *provenance.Attestation) string {
	if len(provenance.FoundCountries(a)) > 0 {
		a.Detail = countryList(a.Detail, "or")
	}
	switch a.Scope {
	case advisory.Related:
		return "For other goods from the same parcel, " + advisoryClause(a) + "."
	case advisory.BehindMelt:
		return "For some metal that was melted into this, " + advisoryClause(a) + "."
	}
	text := capital(advisoryClause(a)) + "."
	if document != nil {
		name := withArticle(enumWord(document.Attest.Kind))
		if rest, ok := strings.CutPrefix(text, "A document"); ok {
			text = capital(name) + rest
		} else {
			text = strings.Replace(text, "of a document", "of "+name, 1)
		}
		if a.Kind == advisory.Contrary {
			text = strings.TrimSuffix(text, ".") + confirmedBy(document) + "."
		}
	}
	return text + " Ask your association."
}

var natureWords = strings.NewReplacer("lab_grown", "laboratory-grown", "_", "-")

func advisoryClause(a advisory.Advisory) string {
	switch a.Kind {
	case advisory.Withdrawn:
		if a.Finding == advisory.File {
			return "a document has the same file as one that an association withdrew as forged"
		}
		return "a document was withdrawn" + map[advisory.Finding]string{
			advisory.Retracted: " by its issuer", advisory.Mistake: " as a mistake", advisory.Forged: " as forged",
		}[a.Finding]
	case advisory.Denied:
		if a.Finding != "" {
			return "a document has the same " + string(a.Finding) + " as a copy that its issuer denied"
		}
		return "an accredited issuer denied a filed copy of a document"
	case advisory.Contrary:
		found := natureWords.Replace(a.Detail)
		if a.Finding == advisory.Producer {
			found = a.Detail
		}
		return "a document finds another " + string(a.Finding) + " than the record has" + aside(found)
	case advisory.IssuerRevoked:
		return "the issuer of a document lost its accreditation for cause"
	case advisory.Recalled:
		target := "goods from " + a.Detail
		switch a.Detail {
		case "item", "":
			target = "the goods or what they were made of"
		case "document":
			target = "goods that rest on one of the documents"
		}
		return "the associations recalled " + target + aside(string(a.Finding))
	case advisory.StolenNumber:
		return "goods that are reported stolen had the same number first" + aside(a.Detail)
	case advisory.Reused:
		switch a.Finding {
		case advisory.Quantity:
			return "a certificate was used for more than it covers" + aside(a.Detail)
		case advisory.File:
			return "another stone has an earlier or confirmed claim to the file of a report" + aside(a.Detail)
		}
		return "another stone has an earlier or confirmed claim to a report number" + aside(a.Detail)
	}
	return "there is an advisory of an unknown kind"
}

func aside(text string) string {
	if text == "" {
		return ""
	}
	return " (" + text + ")"
}

var treatmentWords = map[string]string{
	"ASBL": "assembled from two or more pieces", "B": "bleached", "C": "coated", "D": "dyed",
	"E": "enhanced as is usual for its kind", "F": "cavities or fissures filled",
	"FH": "fissures healed with flux in heat", "G": "irradiated by gamma rays or electrons", "H": "heated",
	"HP": "heated under pressure", "I": "impregnated with a colourless substance", "IMIT": "imitation",
	"L": "inclusions opened by laser", "N": "not treated", "O": "oiled or filled with resin", "R": "irradiated",
	"S": "stabilised with a colourless bonding agent", "SYN": "laboratory-grown", "U": "coloured by diffusion",
	"W": "waxed or oiled at the surface",
}
