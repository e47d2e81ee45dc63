package audit

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/screening"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

const releasedDeclarations = "../../paper/declaration/testdata/c7ac53a6/"

func verifyDeclared(t *testing.T, code int, args ...string) string {
	t.Helper()
	return custody(t, code, append([]string{"verify", "--genesis", releasedDeclarations + "recalled/genesis.json"}, args...)...)
}

func declaredJSON(t *testing.T, args ...string) (r declarationResult) {
	t.Helper()
	if err := json.Unmarshal([]byte(verifyDeclared(t, 0, append(args, "-o", "json")...)), &r); err != nil {
		t.Fatal(err)
	}
	return r
}

func contentOf(t *testing.T, dir, name string) []byte {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return content
}

func TestReleasedDeclarationFolder(t *testing.T) {
	t.Parallel()
	const dir = releasedDeclarations + "recalled"
	out := filepath.Join(t.TempDir(), "out")
	text := verifyDeclared(t, cli.ExitNotChecked, dir, "--out", out)
	demands(t, text, "nothing in its JSON was checked")
	old := declaredJSON(t, filepath.Join(dir, declaration.ArchiveFile))
	if !slices.Equal(old.Checked, []string{declaration.ArchiveFile}) || !slices.Equal(old.TextNotChecked, []string{"proof.zip/declaration.json"}) {
		t.Errorf("checked: %q; text not checked: %q", old.Checked, old.TextNotChecked)
	}
	r := declaredJSON(t, out)
	if !slices.Equal(r.Checked, declaration.Files) || r.Unadvised != 0 || len(r.Warnings) != 1 {
		t.Fatalf("%+v", r)
	}
	start, rest, _ := strings.Cut(text, r.Fingerprint)
	demands(t, start, r.Warnings[0].Text)
	demands(t, rest, "2027-02-04", "2030-06-01")
	write(t, out, declaration.DocumentFile, append(contentOf(t, out, declaration.DocumentFile), '.'))
	verifyDeclared(t, cli.ExitTampered, out)
}

func TestDeclarationLeadsWithMissingAdvisories(t *testing.T) {
	t.Parallel()
	const dir = releasedDeclarations + "unadvised"
	out := filepath.Join(t.TempDir(), "out")
	archive := filepath.Join(dir, declaration.ArchiveFile)
	r := declaredJSON(t, archive, "--out", out)
	for _, folder := range []string{archive, out} {
		if text := verifyDeclared(t, 0, folder); r.Unadvised != 1 || !strings.HasPrefix(text, unsignedNotice+r.Unchecked()) {
			t.Errorf("%d items without a list:\n%s", r.Unadvised, text)
		}
	}
	demands(t, string(contentOf(t, out, declaration.DocumentFile)), r.Unchecked(), r.Fingerprint, "2027-02-04")
}

func TestDeclarationInOtherWordsIsNotListedAsChecked(t *testing.T) {
	t.Parallel()
	const dir = releasedDeclarations + "unadvised"
	trust, err := bundle.TrustGenesis(contentOf(t, dir, "genesis.json"))
	if err != nil {
		t.Fatal(err)
	}
	archive := bytes.NewReader(contentOf(t, dir, declaration.ArchiveFile))
	p, err := declaration.Verify(archive, archive.Size(), func(b []byte) (*bundle.Report, error) { return bundle.Verify(b, trust) })
	if err != nil {
		t.Fatal(err)
	}
	p.Gaps[0].Text = "Other words." // the document does not print this one
	out := filepath.Join(t.TempDir(), "out")
	if err := cli.WriteDeclaration(out, p); err != nil {
		t.Fatal(err)
	}
	var r declarationResult
	if err := json.NewDecoder(strings.NewReader(verifyDeclared(t, cli.ExitNotChecked, out, "-o", "json"))).Decode(&r); err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(r.Checked, []string{declaration.DocumentFile, declaration.ArchiveFile}) || len(r.TextNotChecked) != 3 || !slices.Equal(r.NotChecked, r.TextNotChecked) || r.Release == "" {
		t.Errorf("%+v", r)
	}
	start, _, _ := strings.Cut(verifyDeclared(t, cli.ExitNotChecked, out), "\n")
	demands(t, start, declaration.WorkbookFile, declaration.JSONFile)
	verifyDeclared(t, cli.ExitNotChecked, filepath.Join(out, declaration.JSONFile))
	verifyDeclared(t, cli.ExitDone, filepath.Join(out, declaration.ArchiveFile))
}

func TestSignedDeclarationInOtherWordsIsCalm(t *testing.T) {
	t.Parallel()
	const dir = "../../../../../ledger/testdata/vectors/declarations/"
	text := verifyDeclared(t, 0, dir+"other-wording.zip", "--genesis", dir+"genesis.json")
	demands(t, text, `"INV-1"`, "destination  US", "sentences in that JSON were not checked")
	if strings.Contains(text, "ATTENTION") || strings.Contains(text, unsignedNotice) {
		t.Error(text)
	}
	if text := verifyDeclared(t, 0, dir+"unsigned.zip", "--genesis", dir+"genesis.json"); !strings.HasPrefix(text, unsignedNotice) {
		t.Error(text)
	}
}

func TestScreenLeadsWithAnUnsignedDeclaration(t *testing.T) {
	var text strings.Builder
	screenedDeclaration{Screening: &screening.Screening{}}.Text(&text)
	if !strings.HasPrefix(text.String(), unsignedNotice) {
		t.Error(text.String())
	}
}

func TestReleasedDeclarationLeadsWithWhatItsFilesLack(t *testing.T) {
	t.Parallel()
	const dir = releasedDeclarations + "wording"
	r := declaredJSON(t, dir+"/proof.zip", "--genesis", dir+"/genesis.json")
	start, _, _ := strings.Cut(verifyDeclared(t, 0, dir+"/proof.zip", "--genesis", dir+"/genesis.json"), "The declaration verifies")
	demands(t, start, "mined in Russia", r.Concerns[0].Ranked(), telling.Capital(telling.Route(r.Items[0].Route)))
	for _, s := range r.Statements {
		for _, c := range s.Warnings.Adverse() {
			demands(t, start, c.Text)
		}
	}
}

func TestClearPieceShowsTheVerdictOfItsLooseStones(t *testing.T) {
	var text strings.Builder
	ring := screening.ScreenedItem{Label: "R-1", Report: &screen.Report{Verdict: screen.Clear, Loose: screen.Flagged}}
	screeningResult{Screening: &screening.Screening{Items: []screening.ScreenedItem{ring}}, withOrigins: true}.Text(&text)
	if _, line, _ := strings.Cut(text.String(), ring.Label); !strings.Contains(line, screen.Flagged.String()) {
		t.Errorf("the ring's line is %q", line)
	}
}
