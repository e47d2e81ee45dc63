package origin

import (
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of errors about suppliers and their answers.
const (
	UnknownSupplier  fault.Code = "unknown-supplier"
	UnknownInvoice   fault.Code = "unknown-invoice"
	NoGaps           fault.Code = "no-gaps"
	ForeignAnswer    fault.Code = "foreign-answer"  // another business asked
	UnknownRequest   fault.Code = "unknown-request" // another computer may have asked
	EmptyAnswer      fault.Code = "empty-answer"
	AnswerHasErrors  fault.Code = "answer-has-errors"
	NoStandingAnswer fault.Code = "no-standing-answer"
	LacksDeclaration fault.Code = "reply-lacks-declaration"
)

func equalNames(a, b string) bool { return parse.Key(a) == parse.Key(b) }

// checkSupplierName refuses a name that cannot be a document's private issuer.
func checkSupplierName(name string) error {
	if parse.Key(name) == "" {
		return fault.New(fault.Invalid, "supplier", "%.40q: expected the supplier's name", name)
	}
	return planning.NewPlan(nil).Hide(custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_ISSUER, "supplier", name)
}

// beginsLike returns a test of whether findSupplier may take a name for a text.
func beginsLike(text string) func(name string) bool {
	wanted := parse.Key(text)
	return func(name string) bool { return strings.HasPrefix(parse.Key(name), wanted) }
}

// findSupplier returns the name that text is, or else the only one that begins with it.
func findSupplier(text string, purchases ...map[ledger.ItemID]book.Trade) (string, error) {
	wanted := parse.Key(text)
	found := map[string]string{}
	for _, some := range purchases {
		for _, p := range some {
			if key := parse.Key(p.Name); wanted != "" && strings.HasPrefix(key, wanted) {
				found[key] = max(found[key], p.Name)
			}
		}
	}
	names := slices.Sorted(maps.Values(found))
	switch {
	case found[wanted] != "":
		return found[wanted], nil
	case len(names) == 0:
		return "", fault.New(UnknownSupplier, "", "your book has no purchase from %.60q", text)
	case len(names) > 1:
		return "", fault.New(fault.Invalid, "", "%.60q may be %s: expected the whole name", text, words.Some(names, 4, "or"))
	}
	return names[0], nil
}
