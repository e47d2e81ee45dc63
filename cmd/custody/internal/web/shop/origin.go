package shop

import (
	"crypto/sha256"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var permanent = business.Warning{Code: planning.Irreversible, Message: "The ledger keeps this for good.", Routine: true}

func readDocument(t *task, item stock.Target) (request.Request, error) {
	if len(t.Upload) == 0 {
		return request.Request{}, fault.New(fault.Invalid, "file", "this file is empty; choose another file")
	}
	sum := sha256.Sum256(t.Upload)
	return request.Of(origin.Document{
		File:   new(t.file("file")),
		SHA256: sum[:], Claims: strings.Fields(t.Values["claims"]), Own: t.Values["own"] == "true",
		Publish: t.Values["publish"] == "true",
		Issuer:  t.Values["issuer"], Number: t.Values["number"], Country: t.Values["country"],
		Countries: t.Values["countries"], Producer: t.Values["producer"],
		Kind:          site.Parsed(t, "kind", words.Parse[custodyv1.DocumentKind]),
		IssuedMs:      site.Parsed(t, "issued", parse.DayStart),
		ExpiresMs:     site.Parsed(t, "expires", parse.DayEnd),
		Quantity:      site.Parsed(t, "quantity", typedgoods.Portion),
		Drawn:         site.Parsed(t, "drawn", typedgoods.Portion),
		TreatmentText: strings.TrimSpace(t.Values["treatments"]),
	}, item), nil
}
