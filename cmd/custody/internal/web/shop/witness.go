package shop

import (
	"context"
	"fmt"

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
	Fields: []site.Field{
		{Name: "keys", Label: "The key of each witness that you demand", Type: "paragraphs", Wide: true},
		{Name: "quorum", Label: "How many must sign, if not all; more than half"},
	},
}

func fitWitnesses(v *visit, f *filled) error {
	demand, err := v.Account.Demand()
	f.Values["keys"] = demand.Witnesses.String()
	if demand.Quorum > 0 {
		f.Values["quorum"] = fmt.Sprint(demand.Quorum)
	}
	return err
}

func saveWitnesses(t *task) error {
	all, err := account.ParseWitnesses(t.Values["keys"])
	if err != nil {
		return fault.At("keys", err)
	}
	demand := account.Demand{Witnesses: all}
	if len(all) > 0 {
		if demand.Quorum, err = account.ParseQuorum(t.Values["quorum"]); err != nil {
			return err
		}
	}
	if err := t.Account.SetDemand(demand); err != nil {
		return err
	}
	if len(all) == 0 {
		t.Text = "You demand no witness."
		return nil
	}
	t.Text = "You demand the signature of " + telling.List(all.Names(), "and") + "."
	if demand.Quorum > 0 {
		t.Text = fmt.Sprintf("You demand %d of the signatures of %s.", demand.Quorum, telling.List(all.Names(), "and"))
	}
	ctx, cancel := context.WithTimeout(t.Ctx, site.NodePatience)
	defer cancel()
	switch missing, isMet, err := demand.Check(ctx, t.Shop.Client); {
	case err != nil:
		t.Text += " The ledger could not be asked whether it has that signature."
	case !isMet:
		t.Notices = append(t.Notices, site.Sentence(missing.NotWitnessedText()))
	default:
		t.Text += " The ledger's newest checkpoint meets your demand."
		// A sync stores that the receipts so far are witnessed. That cannot be proved while a witness is down.
		if err := t.Shop.SyncCopy(t.Ctx); err != nil {
			t.Notices = append(t.Notices, site.Sentence("This computer has not stored which of your receipts are witnessed: "+err.Error()))
		}
	}
	return nil
}
