package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/api"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestEveryFrontEndDeclaresASetStoneAsLoose(t *testing.T) {
	t.Parallel()
	b := browsertest.New(t)
	n := pageLedger(t, 1)
	seller := newPageMember(t, n, 0, "Example Diamonds", "BE", custodyv1.Role_ROLE_DEALER)
	importer := newPageMember(t, n, 0, "Example Imports", "US", custodyv1.Role_ROLE_DEALER)
	seller.registers("D-1", `--is "material=diamond nature=natural stage=polished mass=0.69ct origin=BW"`)
	stone := seller.id("D-1")
	seller.says(`contact add "Example Imports" %s`, importer.author.Party())
	seller.says(`shipment send D-1=900USD --to "Example Imports" --number BE-1 --wait final --yes`)
	importer.says("shipment accept BE-1 --yes --wait final")
	importer.says(`transform assemble %s --add "gold 18k 4g" --stock R-1 --yes`, stone)

	wantLoose := func(frontEnd string, file []byte) {
		t.Helper()
		var d declaration.Declaration
		sure(0, json.Unmarshal(file, &d))
		if len(d.Statements) != 1 || d.Statements[0].Kind != "us-loose" || !d.Signed || !d.Declarant.Outdated {
			t.Errorf("%s declares %s", frontEnd, file)
		}
	}
	importer.says("declare --invoice BE-1 --for US --out entry")
	wantLoose("the command", sure(os.ReadFile(filepath.Join(importer.home, "entry", declaration.JSONFile))))

	s := serveMember(t, importer)
	paper := ask[api.Declaration](s, "/declarations", object{"shipment": "BE-1", "destination": "US"})
	wantLoose("the web API", s.file("/declarations/"+paper.ID+"/"+declaration.JSONFile).Content)
	if slices.ContainsFunc(paper.Warnings, func(w api.Warning) bool { return w.Code == string(papers.ChangedSinceShipped) }) {
		t.Errorf("the web API says that the proof is unsigned: %+v", paper.Warnings)
	}
	importer.says("verify entry")

	importer.open("--passphrase-file=passphrase")
	b.Open(importer.Address + "declare?shipment=BE-1&for=US")
	b.Shows("loose diamonds")
	if !browsertest.Eval[bool](b, `() => !!document.querySelector('a[href^="do/sign-declaration"]')`) {
		t.Error("the page offers no signature")
	}

	// After a correction, the page refuses, and leads to the goods.
	importer.says("correct %s --set origin=Namibia --yes", stone)
	for _, choice := range []string{"invoice=BE-1", "shipment=BE-1"} {
		b.Open(importer.Address + "declare?for=US&" + choice)
		b.Shows("cannot be declared as it was shipped")
		b.Hides("That did not work")
		b.Open(browsertest.Eval[string](b, `() => document.querySelector('#not-as-shipped a').href`))
		b.Shows("0.69")
	}
}
