package tradeform

// These texts are our own. Their scope follows the guidance on third-country processed diamonds in Notice to
// Importers 2953 (18 December 2024), and General Trade Licence GBSAN0003 (24 April 2025).
const (
	ukDraft      = "DRAFT, not an official wording; Notice to Importers 2953 says what evidence customs may ask for: "
	ukEvidence   = " We hold evidence of the origin and weight of these diamonds, and will show it to customs on request."
	ukOriginText = ukDraft + "We declare that no natural diamond listed here was mined in Russia, wherever it was processed " +
		"afterward, and that none originates in or was consigned from Russia." + ukEvidence
	ukGrownText = ukDraft + "We declare that no laboratory-grown (synthetic) diamond listed here was manufactured in Russia, " +
		"wherever it was processed afterward, and that none originates in or was consigned from Russia." + ukEvidence
)

func (d *Document) uk() {
	d.Statement = ukOriginText
	if d.Kind == UKGrown {
		d.Statement = ukGrownText
	}
	d.importerStatement()
}
