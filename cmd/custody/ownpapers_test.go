package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/tradeform"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// A maker on its own states its role and its broker's wording, and sizes and sells a made-up ring.
func TestOwnTextsOnPapers(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	d, buyer := newSelfKeptShop(t, "Example Makers", "--role=cutter"), newSelfKeptShop(t, "Example Shop")
	read := func(name string) string { return string(sure(os.ReadFile(filepath.Join(d.home, name)))) }
	declare := func(folder string) *declaration.Statement {
		d.types("declare", "R-1", "--for=US", "--out", folder)
		var file struct{ Statements []*declaration.Statement }
		sure(0, json.Unmarshal([]byte(read(folder+"/declaration.json")), &file))
		return file.Statements[0]
	}
	const diamond = "material=diamond nature=natural stage=polished "
	d.types("register", "--stock=R-1", "--name=Halo ring sz 7", "--is=form=piece", "--bill=gold 18k 4g", "--acquired=produced",
		"--bill", diamond+"mass=1ct origin=RU", "--bill", diamond+"mass=0.24ct count=12", "--yes")
	if s := declare("draft"); !s.IsDraft() || s.UnknownOrigin.Micrograms != 48_000 {
		t.Errorf("the built-in statement: %+v", s)
	}
	wantText(t, read("draft/declaration.html"), "a cutter in")

	const wording = "A <made-up> text.\nIts second line."
	d.types("business", "--role=manufacturer", "--form=us-jewelry", "--wording", wording)
	if s := declare("own"); s.Text != wording || !s.OwnWording || len(s.Warnings.Adverse()) == 0 {
		t.Errorf("the reworded statement: %+v", s)
	}
	d.types("paper", "us-jewelry", "R-1", "--html=form.html")
	for name, times := range map[string]int{"own/declaration.html": 2, "form.html": 1} {
		page := read(name)
		wantText(t, page, "A &lt;made-up&gt; text.")
		if strings.Contains(page, "DRAFT") || strings.Count(page, tradeform.UnknownOriginLead+"0.24 ct") != times {
			t.Errorf("%s is a draft, or lacks the weight of unknown origin", name)
		}
	}
	wantText(t, read("own/declaration.html"), "a manufacturer* in")
	var verified struct {
		Checked []string `json:"files_checked"`
	}
	sure(0, json.Unmarshal([]byte(buyer.types("verify", filepath.Join(d.home, "own"), "-o", "json")), &verified))
	wantText(t, strings.Join(verified.Checked, " "), declaration.DocumentFile)

	d.types("transform", "size", "R-1", "--less=0.1g", "--yes")
	d.types("paper", "certificate", "R-1", "--html=certificate.html")
	above, below, _ := strings.Cut(read("certificate.html"), "<header>")
	if !strings.Contains(above, `data-listed="RU"`) || !strings.Contains(below, "Halo ring") || strings.Contains(above+below, "sz 7") {
		t.Errorf("the certificate buries Russia, or has the old size:\n%s", below)
	}

	// The role reaches the buyer's own declaration.
	d.types("shipment", "send", "R-1=900USD", "--to=Example Shop", "--non-member", "--number=I-1", "--yes")
	d.types("declare", "--sale=I-1", "--for=customer", "--out=sold")
	buyer.types("import", filepath.Join(d.home, "sold"), "--yes")
	buyer.types("declare", "--all", "--out=all")
	wantText(t, string(sure(os.ReadFile(filepath.Join(buyer.home, "all/declaration.html")))), "a manufacturer in")
}
