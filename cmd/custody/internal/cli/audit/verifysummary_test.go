package audit

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestSummaryVectors(t *testing.T) {
	t.Parallel()
	var vectors struct {
		Genesis string
		Files   []struct {
			Name, File string
			Accept     bool
		}
	}
	raw, err := os.ReadFile("../../../../../ledger/testdata/vectors/summaries.json")
	if err = cmp.Or(err, json.Unmarshal(raw, &vectors)); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	save := func(name, encoded string) string {
		content, _ := hex.DecodeString(encoded)
		return write(t, dir, name, content)
	}
	genesis := save("genesis.json", vectors.Genesis)
	policy := write(t, dir, "policy.txt", []byte(custody(t, cli.ExitDone, "--genesis", genesis, "policy")))
	for _, v := range vectors.Files {
		file, code := save(v.Name+signed.Extension, v.File), cli.ExitTampered
		if v.Accept {
			code = cli.ExitDone
		}
		text := custody(t, code, "verify", file, "--policy", policy)
		screened := custody(t, code, "screen", file, "--genesis", genesis, "--policy=us-russian-diamonds", "-o", "json")
		switch v.Name {
		case "recalled ring":
			demands(t, strings.Split(text, "\n")[1], "stop: ")
			demands(t, screened, `"recalled"`, `"checked": "signatures"`)
			demands(t, custody(t, code, "verify", file, "--genesis", genesis, "-o", "json"), `"recalled"`, `"checked": "signatures"`)
		case "calm ring":
			demands(t, strings.Split(text, "\n")[0], "verifies")
			demands(t, custody(t, code, "verify", file, "--genesis", genesis, "-o", "json"),
				`"body": {`, `"status": "live"`, `"material": "diamond"`, `"summary": {`, `"status": 1`, `"Material": 1`)
			custody(t, code, "screen", "--bundle", save("renamed", v.File), "--genesis", genesis, "--policy=us-russian-diamonds")
		}
	}
}

func TestSummaryDocuments(t *testing.T) {
	t.Parallel()
	w, dir := pt.NewVersion4(t), t.TempDir()
	shop := w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
	item := w.Make(shop, pt.Rough(pt.Mined(pt.Carat, "BW")))[0]
	attest := func(content string) []byte {
		answer, hash := w.Declaration(item, 0, "BW"), sha256.Sum256([]byte(content))
		answer.DocumentSha256 = hash[:]
		id := w.Do(shop, answer)
		return id[:]
	}
	attest("filed")
	w.Do(shop, &custodyv1.AttestWithdraw{
		Item: item[:], Attestation: attest("withdrawn"), Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE,
	})
	verify := func(content string, code int) {
		members, report := w.Bundle()
		payload, err := signed.Compute(w.Graph(), report.Checkpoint.Root, signed.Subject{Item: item, CutOff: w.Item(item).LastIndex})
		if err != nil {
			t.Fatal(err)
		}
		file, err := signed.EncodeFile(members, []*signed.Summary{{Payload: payload, Signatures: w.SignedByNodes(signed.PayloadType, payload)}})
		if err != nil {
			t.Fatal(err)
		}
		custody(t, code, "verify", write(t, dir, "stone.summary", file), "--document", write(t, dir, content, []byte(content)),
			"--genesis", write(t, dir, "genesis.json", w.GenesisFile), "--bundle", write(t, dir, "members.custody", members))
	}
	verify("filed", cli.ExitDone)
	verify("withdrawn", cli.ExitTampered)
	verify("other", cli.ExitTampered)
	recalled := sha256.Sum256([]byte("filed"))
	w.Recall(&custodyv1.Recall{DocumentSha256: recalled[:]})
	verify("filed", cli.ExitTampered)
}

func TestVerifyWarnsOfListedSources(t *testing.T) {
	t.Parallel()
	w := pt.NewVersion5(t)
	shop := w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
	bar := func(maker string) *custodyv1.ItemRegister {
		goods := pt.Metal(custodyv1.Form_FORM_SINGLE, pt.Of(custodyv1.Metal_METAL_GOLD, pt.Recycled(100*pt.Gram)))
		goods.OutsideIds = []*custodyv1.OutsideId{{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_BAR_SERIAL, Issuer: maker, Number: "A1"}}
		return goods
	}
	for _, c := range []struct {
		goods   *custodyv1.ItemRegister
		warning string
	}{
		{pt.Diamond(custodyv1.Nature_NATURE_NATURAL, pt.Mined(pt.Carat, "RU")), "came from Russia"},
		{bar("URALELECTROMED"), "URALELECTROMED as the maker of the gold"},
		{bar("EXAMPLE"), ""},
	} {
		item, dir := w.Make(shop, c.goods)[0], t.TempDir()
		members, report := w.Bundle()
		payload, err := signed.Compute(w.Graph(), report.Checkpoint.Root, signed.Subject{Item: item, CutOff: w.Item(item).LastIndex})
		if err != nil {
			t.Fatal(err)
		}
		summaryFile, err := signed.EncodeFile(members, []*signed.Summary{{Payload: payload, Signatures: w.SignedByNodes(signed.PayloadType, payload)}})
		if err != nil {
			t.Fatal(err)
		}
		bundleFile, _ := w.Bundle(item)
		genesis := write(t, dir, "genesis.json", w.GenesisFile)
		for name, file := range map[string][]byte{"a.summary": summaryFile, "b.custody": bundleFile} {
			args := []string{"verify", write(t, dir, name, file), "--genesis", genesis}
			lead, _, _ := strings.Cut(custody(t, cli.ExitDone, args...), "\n\n")
			if strings.HasPrefix(lead, "ATTENTION") != (c.warning != "") || !strings.Contains(lead, c.warning) {
				t.Errorf("%s begins with %q, want the warning %q", name, lead, c.warning)
			}
			var result struct{ Attention []attention }
			if err := json.Unmarshal([]byte(custody(t, cli.ExitDone, append(args, "-o", "json")...)), &result); err != nil {
				t.Fatal(err)
			}
			if c.warning != "" && (len(result.Attention) != 1 || !strings.Contains(result.Attention[0].Text, c.warning)) {
				t.Errorf("%s has the attention %v, want %q", name, result.Attention, c.warning)
			}
		}
	}
}
