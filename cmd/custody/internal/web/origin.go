package web

import (
	"crypto/sha256"
	"errors"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var (
	permanent = dealer.Warning{Code: dealer.Irreversible, Message: "The ledger keeps this for good.", Routine: true}
	notSealed = dealer.Warning{Code: dealer.PartlyExposed, Message: "This cannot be kept discreet: every association can read its descriptions and numbers."}
)

func splitList(text, separators string) (parts []string) {
	for part := range strings.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune(separators, r) }) {
		if part = strings.TrimSpace(part); part != "" {
			parts = append(parts, part)
		}
	}
	return parts
}

func planDocument(t *task, item dealer.Target) (*dealer.Plan, error) {
	if len(t.upload) == 0 {
		return nil, fault.New(fault.Invalid, "file", "this file is empty")
	}
	sum := sha256.Sum256(t.upload)
	plan, err := t.shop.PlanDocument(t.ctx, item, dealer.Document{
		File:   new(t.file("file")),
		SHA256: sum[:], Claims: strings.Fields(t.Values["claims"]), Own: t.Values["own"] == "true",
		Issuer: t.Values["issuer"], Number: t.Values["number"], Country: t.Values["country"],
		Countries: t.Values["countries"], Producer: t.Values["producer"],
		Kind:       parsed(t, "kind", words.Parse[custodyv1.DocumentKind]),
		IssuedMs:   parsed(t, "issued", parse.DayStart),
		ExpiresMs:  parsed(t, "expires", parse.DayEnd),
		Quantity:   parsed(t, "quantity", stocklist.Portion),
		Drawn:      parsed(t, "drawn", stocklist.Portion),
		Treatments: parsed(t, "treatments", stocklist.Treatments),
	})
	if err == nil && t.account.Discreet {
		plan.Warnings = append(plan.Warnings, notSealed)
	}
	return plan, err
}

func planBorder(t *task, item dealer.Target) (*dealer.Plan, error) {
	return t.shop.PlanBorder(t.ctx, item, dealer.Crossing{
		From: t.Values["from"], To: t.Values["to"], HSCode: dealer.DocumentNumber(t.Values["hs"]),
		Certificate: parsed(t, "certificate", t.kimberleyFiling),
	})
}

// kimberleyFiling returns the event that filed the item's Kimberley certificate with a number.
func (t *task) kimberleyFiling(number string) ([]byte, error) {
	_, g, err := proof.UpstreamGraph(t.ctx, t.shop.Client, t.Line.ID)
	if err != nil {
		return nil, err
	}
	for _, a := range slices.Backward(g.Subjects[0].Papers()) {
		isKimberley := a.Attest.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_KIMBERLEY_CERTIFICATE
		if isKimberley && a.Withdrawn == nil && a.Attest.Number == dealer.DocumentNumber(number) {
			return a.ID[:], nil
		}
	}
	return nil, errors.New("these goods have no Kimberley certificate with this number; add it as a document first")
}
