package advisory

import "strings"

// Text returns one plain sentence for a reader. It may contain Detail, which must be escaped like any user's text.
func (a Advisory) Text() string {
	what := a.what()
	switch {
	case a.Scope == Related && a.Finding != Dropped:
		return "For other goods from the same parcel, " + what + "."
	case a.Scope == BehindMelt:
		return "For some metal that was melted into this, " + what + "."
	}
	return strings.ToUpper(what[:1]) + what[1:] + "."
}

var natureWords = strings.NewReplacer("lab_grown", "laboratory-grown", "_", "-")

func (a Advisory) what() string {
	switch a.Kind {
	case Withdrawn:
		if a.Finding == File {
			return "a document has the same file as one that an association withdrew as forged"
		}
		return "a document was withdrawn" + map[Finding]string{Retracted: " by its issuer", Mistake: " as a mistake", Forged: " as forged"}[a.Finding]
	case Denied:
		if a.Finding != "" {
			return "a document has the same " + string(a.Finding) + " as a copy that its issuer denied"
		}
		return "an accredited issuer denied a filed copy of a document"
	case Contrary:
		if a.Finding == Producer { // Detail is the document's producer, even if only its refiner differs
			return "a document that names " + a.Detail + " has another producer or refiner than the record"
		}
		return "a document finds another " + string(a.Finding) + " than the record has" + aside(natureWords.Replace(a.Detail))
	case IssuerRevoked:
		return "the issuer of a document lost its accreditation for cause"
	case Recalled:
		target := "goods from " + a.Detail
		switch a.Detail {
		case "item", "":
			target = "the goods or what they were made of"
		case "document":
			target = "goods that rest on one of the documents"
		}
		return "the associations recalled " + target + aside(string(a.Finding))
	case StolenNumber:
		return "goods that are reported stolen had the same number first" + aside(a.Detail)
	case Reused:
		switch a.Finding {
		case Quantity:
			return "a certificate was used for more than it covers" + aside(a.Detail)
		case Dropped:
			return "the record once had the number of another stone with a different weight, and was corrected"
		case File:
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
