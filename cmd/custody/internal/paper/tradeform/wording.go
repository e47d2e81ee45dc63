package tradeform

var titles = map[Kind]string{
	Transfer:        "Chain of custody: transfer document",
	Warranty:        "Warranty of diamonds, for an invoice or memo",
	USLoose:         "Self-certification: loose diamonds (United States)",
	USJewelry:       "Self-certification: diamond jewelry and unsorted diamonds (United States)",
	USGrandfathered: "Self-certification: grandfathered diamonds (United States)",
	EUOrigin:        "Due diligence statement on diamond origin (European Union)",
	UKOrigin:        "Statement on the origin of natural diamonds (United Kingdom)",
	UKGrown:         "Statement on the origin of laboratory-grown diamonds (United Kingdom)",
}

// Title returns the heading of the form, without the mark of a draft.
func (k Kind) Title() string { return titles[k] }

// OwnWordingNote stands below a statement whose text the business has entered.
const OwnWordingNote = "This wording is the declarant's own."

// settleWording sets the title, and replaces the built-in statement if the business has its own.
func (d *Document) settleWording() {
	d.Title = d.Kind.Title()
	switch {
	case d.details.Wording != "":
		d.Statement = d.details.Wording
		d.Source = ""
		d.OwnWording = true
	case d.Source == "" && d.Kind.Destination() != "":
		d.Title = "DRAFT: " + d.Title
	}
}

// HowToFile says how a statement reaches the customs of "US", "EU" or "UK". It returns "" for any other destination.
// docs/dealer/declare-origin.md names the sources.
func HowToFile(destination string) string {
	const savePDF = "Open the statement in a browser, choose Print, and then Save as PDF. Sign it, and send it to your customs broker. "
	switch destination {
	case "US":
		return savePDF + "US Customs and Border Protection asks for one PDF for each entry, on the company's letterhead. " +
			"The broker uploads it to the Document Image System of ACE. The guidance of March 2024 gives the document code CBP03."
	case "EU":
		return savePDF + "The importer gives the statement in addition to the customs declaration."
	case "UK":
		return savePDF + "Ask the broker whether to file it with the customs declaration or to keep it as evidence."
	}
	return ""
}
