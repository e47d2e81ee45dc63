package rules

import (
	"cmp"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// checkPast checks the form of a past outside the ledger. Its content is the filer's word.
func checkPast(body *custodyv1.Attest, _ vocabulary.Document) *ledger.Rejection {
	const field = "attest.past"
	past := body.Past
	switch {
	case past == nil:
		return nil
	case body.Kind != custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION:
		return ledger.RejectField(ledger.PaperInvalid, field, "only a supplier's declaration has a past")
	case len(past.Owners) == 0 && (past.OwnersUnordered || past.FromSource):
		return ledger.RejectField(ledger.MissingField, field+".owners", "owners_unordered and from_source are about the owners; name them")
	}
	for _, owner := range past.Owners {
		switch {
		case owner.Consumer && owner.Role != 0:
			return ledger.RejectField(ledger.PaperInvalid, field+".owners.role", "a consumer has no role; leave it out")
		case owner.Country != "" && !ledger.IsCountry(owner.Country):
			return ledger.RejectField(ledger.CountryInvalid, field+".owners.country", "%q is not an ISO 3166-1 alpha-2 code", owner.Country)
		}
	}
	rejection := cmp.Or(
		checkCountryList(past.ProcessedIn, field+".processed_in"),
		checkCountryList(past.CustomsOrigin, field+".customs_origin"),
		checkCountryList(past.ExportedFrom, field+".exported_from"),
		checkCountryList(past.ImportedTo, field+".imported_to"),
		checkCountryList(past.StatedCountries, field+".stated_countries"),
		checkAscending(past.StatedProducers, field+".stated_producers"),
		checkAscending(past.StatedRefiners, field+".stated_refiners"),
	)
	for _, c := range past.Concerns {
		rejection = cmp.Or(rejection,
			checkCountryList(c.Countries, field+".concerns.countries"),
			checkAscending(c.Treatments.GetCodes(), field+".concerns.treatments.codes"))
	}
	return rejection
}

// checkCountryList checks that the codes are assigned and strictly ascending.
func checkCountryList(countries []string, field string) *ledger.Rejection {
	for i, code := range countries {
		if !ledger.IsCountry(code) {
			return ledger.RejectField(ledger.CountryInvalid, field, "%q is not an ISO 3166-1 alpha-2 code", code)
		}
		if i > 0 && code <= countries[i-1] {
			return ledger.RejectField(ledger.NonCanonical, field, "countries must stand in ascending order, each once")
		}
	}
	return nil
}

func checkAscending(values []string, field string) *ledger.Rejection {
	for i := 1; i < len(values); i++ {
		if values[i] <= values[i-1] {
			return ledger.RejectField(ledger.NonCanonical, field, "values must be in ascending order, each once")
		}
	}
	return nil
}
