package shop

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

var witnessForm = &form{
	Name: "witness", Title: "Witness", Button: "Save", run: saveWitnesses, fit: fitWitnesses,
	Note: "A witness is an auditor who signs only one history of the ledger, so that no association can show you a false one. " +
		"Paste the key that the auditor itself publishes. This computer then warns you whenever the ledger lacks that signature. " +
		"Leave the field empty to demand no witness.",
	Fields: []site.Field{{Name: "keys", Label: "The key of each witness that you demand", Type: "paragraphs", Wide: true}},
}

func fitWitnesses(v *visit, f *filled) error {
	all, err := v.Account.Witnesses()
	f.Values["keys"] = all.String()
	return err
}

func saveWitnesses(t *task) error {
	all, err := account.ParseWitnesses(t.Values["keys"])
	if err != nil {
		return fault.At("keys", err)
	}
	if err := t.Account.DemandWitnesses(all); err != nil {
		return err
	}
	if len(all) == 0 {
		t.Text = "You demand no witness."
		return nil
	}
	t.Text = "You demand the signature of " + telling.List(all.Names(), "and") + "."
	ctx, cancel := context.WithTimeout(t.Ctx, site.NodePatience)
	defer cancel()
	switch missing, err := all.Missing(ctx, t.Dealer.Client); {
	case err != nil:
		t.Text += " The ledger could not be asked whether it has that signature."
	case len(missing) > 0:
		t.Notices = append(t.Notices, site.Sentence(missing.NotWitnessedText()))
	default:
		t.Text += " The ledger's newest checkpoint has it."
	}
	return nil
}
