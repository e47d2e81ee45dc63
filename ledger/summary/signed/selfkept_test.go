package signed_test

import (
	"errors"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/bundle"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestSelfKeptIssuerConfirmsNothing(t *testing.T) {
	w := pt.NewVersion4(t)
	shop, lab := w.Admit(custodyv1.Role_ROLE_RETAILER, "US"), w.Admit(custodyv1.Role_ROLE_LABORATORY, "US")
	id := w.Make(shop, pt.Emerald(pt.Mined(pt.Carat, "CO")))[0]
	report := pt.OriginReport(id, "A1", "CO")
	w.Accredit(lab, "Example Laboratory", report.Kind)
	w.Do(lab, report)
	_, members := w.Bundle()
	check := func(body *summary.Summary) error {
		head := signed.Head{Version: signed.VersionOf(body), Ledger: w.ID, Size: members.Checkpoint.Size, Root: members.Checkpoint.Root, At: w.Now}
		head.Subject = signed.Subject{Item: id, CutOff: head.Size - 1}
		payload, err := signed.Encode(head, body)
		if err != nil {
			t.Fatal(err)
		}
		_, err = signed.Check(bundle.Statement{Payload: payload, Signatures: w.SignedByNodes(signed.PayloadType, payload)}, members)
		return err
	}
	confirmed := summary.Disclose(w.Graph().Item(id))
	w.Genesis.Name = selfkept.Host + "/shop"
	members.Genesis.Name = w.Genesis.Name
	if err := check(confirmed); !errors.Is(err, signed.ErrFormat) {
		t.Errorf("a summary with an issuer: %v", err)
	}
	alone := summary.Disclose(w.Graph().Item(id))
	if o := alone.Parts[0].Origins[0]; o.Word.Basis != provenance.BasisSeller || o.Level != custodyv1.Evidence_EVIDENCE_STATED || check(alone) != nil {
		t.Errorf("origin %+v: %v", o, check(alone))
	}
}
