package audit

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func orPanic[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// exporter writes the summaries and declarations of made-up goods, in any version.
type exporter struct {
	*pt.World
	t     *testing.T
	party *pt.Party
}

func newExporter(t *testing.T) *exporter {
	w := pt.NewVersion5(t)
	return &exporter{w, t, w.Admit(custodyv1.Role_ROLE_REFINER, "BE")}
}

func (e *exporter) custody(code int, args ...string) string {
	e.t.Helper()
	return custody(e.t, code, append(args, "--genesis", write(e.t, e.t.TempDir(), "genesis.json", e.GenesisFile))...)
}

func (e *exporter) summaryFile(item ledger.ItemID, edition provenance.Edition) string {
	members, report := e.Bundle()
	body := summary.Disclose(e.GraphOf(edition).Item(item))
	body.Concerns = body.Concerns.Filter(func(c summary.Concern) bool { return c.Code != summary.NotChecked })
	head := signed.Head{Version: uint8(edition), Ledger: e.ID, Size: report.Checkpoint.Size, Root: report.Checkpoint.Root, At: e.Now}
	head.Subject = signed.Subject{Item: item, CutOff: head.Size - 1}
	payload := orPanic(signed.Encode(head, body))
	file := orPanic(signed.EncodeFile(members, []*signed.Summary{{Payload: payload, Signatures: e.SignedByNodes(signed.PayloadType, payload)}}))
	return write(e.t, e.t.TempDir(), "goods.summary", file)
}

// declare returns the folder of an unsigned declaration.
func (e *exporter) declare(item ledger.ItemID, edition provenance.Edition) string {
	file := contentOf(e.t, e.summaryFile(item, edition), "")
	report := orPanic(signed.Verify(file, orPanic(bundle.TrustGenesis(e.GenesisFile))))
	own := declaration.Declarant{Heading: declaration.Heading{Party: e.party.ID.String()}}
	p := orPanic(declaration.New(own, []*declaration.Batch{orPanic(declaration.ExtractSummaries(file, report))}))
	folder := filepath.Join(e.t.TempDir(), "declaration")
	orPanic(0, cli.WriteDeclaration(folder, p))
	return folder
}

func (e *exporter) meltedBar(maker string) ledger.ItemID {
	bar := pt.Metal(custodyv1.Form_FORM_SINGLE, pt.Of(custodyv1.Metal_METAL_GOLD, pt.Mined(100*pt.Gram, "CA")))
	bar.OutsideIds = []*custodyv1.OutsideId{{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_BAR_SERIAL, Issuer: maker, Number: "1"}}
	melted := &custodyv1.Output{Material: bar.Material, Form: bar.Form, Mass: bar.Mass, Composition: bar.Composition}
	return e.Make(e.party, e.Change(custodyv1.Process_PROCESS_MELT, e.Make(e.party, bar), melted))[0]
}

// file records a document whose content is its name, and returns the path of the file.
func (e *exporter) file(document *custodyv1.Attest, name string) string {
	hash := sha256.Sum256([]byte(name))
	document.DocumentSha256 = hash[:]
	e.Do(e.party, document)
	return write(e.t, e.t.TempDir(), name, []byte(name))
}

// forgeDocument changes a country in a folder's document, and puts the new hash into the manifest.
func forgeDocument(t *testing.T, folder, country, with string) {
	genuine := contentOf(t, folder, declaration.DocumentFile)
	forged := bytes.ReplaceAll(genuine, []byte(country), []byte(with))
	write(t, folder, declaration.DocumentFile, forged)
	hashOf := func(text []byte) []byte {
		return fmt.Appendf(nil, "%x", sha256.Sum256(fmt.Appendf(nil, "%s\n", bytes.TrimRight(text, "\n"))))
	}
	archive := contentOf(t, folder, declaration.ArchiveFile)
	var packed bytes.Buffer
	z := zip.NewWriter(&packed)
	for _, member := range orPanic(zip.NewReader(bytes.NewReader(archive), int64(len(archive)))).File {
		content := orPanic(io.ReadAll(orPanic(member.Open())))
		orPanic(orPanic(z.Create(member.Name)).Write(bytes.ReplaceAll(content, hashOf(genuine), hashOf(forged))))
	}
	orPanic(0, z.Close())
	write(t, folder, declaration.ArchiveFile, packed.Bytes())
}

func TestDocumentWithAForgedHashDoesNotPass(t *testing.T) {
	t.Parallel()
	e := newExporter(t)
	folder := e.declare(e.Make(e.party, pt.Rough(pt.Mined(pt.Carat, "RU")))[0], provenance.Newest)
	genuine := contentOf(t, folder, declaration.DocumentFile)
	e.custody(cli.ExitDone, "verify", folder)
	forgeDocument(t, folder, "Russia", "Canada")

	text := e.custody(cli.ExitNotChecked, "verify", folder)
	demands(t, strings.Split(text, "\n")[0], "NOT CHECKED", declaration.DocumentFile)
	demands(t, e.custody(cli.ExitNotChecked, "verify", folder, "-o", "json"), `"text-not-checked"`, "--out")
	demands(t, e.custody(cli.ExitDone, "screen", folder, "--policy=us", "-o", "json"), `"text_not_checked"`)
	e.custody(cli.ExitDone, "verify", filepath.Join(folder, declaration.ArchiveFile))
	e.custody(cli.ExitTampered, "verify", folder, "--document", write(t, t.TempDir(), "other.pdf", []byte("other")))

	fresh := filepath.Join(t.TempDir(), "fresh")
	e.custody(cli.ExitNotChecked, "verify", folder, "--out", fresh)
	e.custody(cli.ExitDone, "verify", fresh)
	if !bytes.Equal(contentOf(t, fresh, declaration.DocumentFile), genuine) {
		t.Error("the fresh document is not the genuine one")
	}
}

func TestRenamedDocumentIsCompared(t *testing.T) {
	t.Parallel()
	e := newExporter(t)
	folder := e.declare(e.Make(e.party, pt.Rough(pt.Mined(pt.Carat, "RU")))[0], provenance.Newest)
	genuine := contentOf(t, folder, declaration.DocumentFile)
	write(t, folder, "Declaration (1).html", genuine)
	write(t, folder, "._declaration.html", []byte("attributes"))
	write(t, folder, "invoice.html", []byte("an invoice"))
	e.custody(cli.ExitDone, "verify", folder)
	write(t, folder, "Declaration (1).html", bytes.ReplaceAll(genuine, []byte("Russia"), []byte("Canada")))
	e.custody(cli.ExitTampered, "verify", folder)
}

func TestFileInPlaceOfTheDocumentIsCompared(t *testing.T) {
	t.Parallel()
	e := newExporter(t)
	folder := e.declare(e.Make(e.party, pt.Rough(pt.Mined(pt.Carat, "RU")))[0], provenance.Newest)
	genuine := contentOf(t, folder, declaration.DocumentFile)
	if err := os.Rename(filepath.Join(folder, declaration.DocumentFile), filepath.Join(folder, "Origin statement.html")); err != nil {
		t.Fatal(err)
	}
	e.custody(cli.ExitDone, "verify", folder)
	write(t, folder, "Origin statement.html", bytes.ReplaceAll(genuine, []byte("Russia"), []byte("Canada")))
	e.custody(cli.ExitNotChecked, "verify", folder)
}

func TestDeclarationOfChangedGoodsSaysSoFirst(t *testing.T) {
	t.Parallel()
	const dir = "../../../../../ledger/testdata/vectors/declarations/"
	for _, command := range [][]string{{"verify"}, {"screen", "--policy=us"}} {
		args := append(command, dir+"as-shipped.zip", "--genesis", dir+"genesis.json")
		demands(t, strings.Split(custody(t, cli.ExitDone, args...), "\n")[0], "have changed since", "later corrections are not shown")
		demands(t, custody(t, cli.ExitDone, append(args, "-o", "json")...), `"goods_changed": true`, `"signed": true`)
	}
}

const listedRefinery = `format: custody-screen/2
name: Made up
unknown_producer: permitted
rules:
- id: listed
  because: made up
  metals: [gold]
  producers: [North Refinery]
  unknown: permitted
`

func TestDeclarationCarriesMakersToScreening(t *testing.T) {
	t.Parallel()
	e := newExporter(t)
	listed, honest := e.meltedBar("NORTHREFINERY"), e.meltedBar("SOUTHREFINERY")
	rules := write(t, t.TempDir(), "rules.yaml", []byte(listedRefinery))
	for _, c := range []struct {
		item    ledger.ItemID
		edition provenance.Edition
		want    []string
	}{
		{listed, provenance.Edition4, []string{`"undetermined": 1`, "NORTHREFINERY"}},
		{honest, provenance.Edition4, []string{`"clear": 1`}},
		{listed, provenance.Edition3, []string{`"undetermined": 1`}},
		{honest, provenance.Edition3, []string{`"undetermined": 1`}},
	} {
		demands(t, e.custody(cli.ExitDone, "screen", e.declare(c.item, c.edition), "--policy", rules, "-o", "json"), c.want...)
	}
}

func TestOlderSummaryIsNamedOnce(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	e := newExporter(t)
	stone := e.Make(e.party, pt.Rough(pt.Mined(pt.Carat, "BW")))[0]
	for edition, want := range map[provenance.Edition]uint8{provenance.Edition1: 1, provenance.Edition3: 3, provenance.Edition4: 0} {
		for _, file := range []string{e.summaryFile(stone, edition), e.declare(stone, edition)} {
			for _, args := range [][]string{{"verify", file}, {"screen", file, "--policy=us"}} {
				text := e.custody(cli.ExitDone, args...)
				if strings.Count(text, "older version") != int(min(want, 1)) || want > 0 && !strings.Contains(text, fmt.Sprint("older version ", want)) {
					t.Errorf("%s, of version %d:\n%s", args, edition, text)
				}
				var got olderSummary
				orPanic(0, json.Unmarshal([]byte(e.custody(cli.ExitDone, append(args, "-o", "json")...)), &got))
				if got.OlderVersion != want || !strings.Contains(text, got.OlderNotice) || (got.OlderNotice == "") != (want == 0) {
					t.Errorf("%s, of version %d: %+v", args, edition, got)
				}
			}
		}
	}
}

func TestUnlistedDocumentIsNoForgery(t *testing.T) {
	t.Parallel()
	e := newExporter(t)
	stone := e.Make(e.party, pt.Rough(pt.Mined(pt.Carat, "BW")))[0]
	other := write(t, t.TempDir(), "other.pdf", []byte("other"))
	verify := func(code int, goods, document string) string {
		t.Helper()
		return e.custody(code, "verify", goods, "--document", document, "-o", "json")
	}
	first := e.file(e.Declaration(stone, 0, "BW"), "first.pdf")
	for n := range 15 {
		e.file(e.Declaration(stone, 0, "BW"), fmt.Sprint(n, ".pdf"))
	}
	verify(cli.ExitDone, e.summaryFile(stone, provenance.Edition3), first)
	verify(cli.ExitTampered, e.summaryFile(stone, provenance.Edition3), other)

	last := e.file(e.Declaration(stone, 0, "BW"), "last.pdf")
	for _, goods := range []string{e.summaryFile(stone, provenance.Edition3), e.declare(stone, provenance.Edition3)} {
		demands(t, verify(cli.ExitNotChecked, goods, first), `"cannot_tell": true`, `"cannot-tell"`)
		verify(cli.ExitDone, goods, last)
	}
	verify(cli.ExitDone, e.summaryFile(stone, provenance.Edition4), first)
	verify(cli.ExitTampered, e.summaryFile(stone, provenance.Edition4), other)
	verify(cli.ExitNotChecked, e.summaryFile(e.meltedBar("SOUTHREFINERY"), provenance.Edition4), other)
}

func TestListedReportIsFoundBehindLaterDocuments(t *testing.T) {
	t.Parallel()
	e := newExporter(t)
	stone := e.Make(e.party, pt.Gem("sapphire", "oval", pt.Mined(pt.Carat, "LK")))[0]
	filedCopy := pt.OriginReport(stone, "1001", "LK")
	filedCopy.Own, filedCopy.Issuer = false, "Example Laboratory"
	filedCopy.Claims[0].Level = custodyv1.Evidence_EVIDENCE_DOCUMENTED
	report := e.file(filedCopy, "report.pdf")
	for n := range 16 {
		e.file(e.Declaration(stone, 0, "LK"), fmt.Sprint(n, ".pdf"))
	}
	e.custody(cli.ExitDone, "verify", e.summaryFile(stone, provenance.Edition3), "--document", report)
}
