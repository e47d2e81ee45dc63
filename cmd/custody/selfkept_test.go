package main

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"html"
	"io/fs"
	"mime/multipart"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/shop"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/node/web/check"
)

var (
	suggestsOthers = regexp.MustCompile(`(?i)(confirmed|associations?\b|\bnodes?\b|quorum|QR code|member of|cosigned by|https://self-kept).{0,60}`)
	// Styles, the names of JSON fields, and the way to join.
	noStatement = regexp.MustCompile(`(?s)<style.*?</style>|"\w+":|(?i:join(ing)? an association)`)
)

func wantNoOthers(t *testing.T, what, text string, withNotice bool) {
	t.Helper()
	text = html.UnescapeString(noStatement.ReplaceAllString(text, ""))
	if found := suggestsOthers.FindAllString(text, -1); found != nil {
		t.Errorf("%s says %q", what, found)
	}
	if withNotice && !strings.Contains(text, selfkept.Notice) {
		t.Errorf("%s lacks the notice", what)
	}
}

func newReader(t *testing.T) *pageDealer {
	d := &pageDealer{t: t, home: t.TempDir()}
	d.env = []string{"HOME=" + d.home, "CUSTODY_HOME=" + d.home}
	sure(0, os.WriteFile(filepath.Join(d.home, "passphrase"), []byte(pagePassphrase), 0o600))
	return d
}

func newSelfKeptShop(t *testing.T, name string, flags ...string) *pageDealer {
	d := newReader(t)
	t.Cleanup(func() {
		d.types("lock")
		for _, dir := range sure(filepath.Glob(filepath.Join(d.home, "profiles/*/node"))) {
			sure(0, ownnode.Dir(dir).Stop(context.Background()))
		}
	})
	programPath(t, "custodyd") // beside custody
	d.types(append([]string{"start", "--name", name, "--country=US", "--work-factor=4"}, flags...)...)
	return d
}

func TestSelfKeptOutputs(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	d, reader := newSelfKeptShop(t, "Example Gems"), newReader(t)
	sweep := func(withNotice bool, lines ...string) {
		for _, line := range lines {
			out, err := d.command(strings.Fields(line + " --passphrase-file=passphrase")...).CombinedOutput()
			if wantNoOthers(t, line, string(out), withNotice); err != nil {
				t.Errorf("%s: %v: %s", line, err, out)
			}
		}
	}
	const stone = "register --carat=1 --nature=natural --acquired=produced --origin=BW "
	sweep(false, stone+"--stock=S-1 --wait=final", stone+"--stock=S-2 --lab=GIA --report=2300000017", stone+"--stock=S-3",
		"incident S-2 stolen", "sell S-3 --to=Customer", "inbox", "advisories", "sales", "gaps", "undo", "bundle S-1 -o s.custody",
		"bundle S-1 --summary -o s.summary", "declare --all --out all", "declare S-1 S-2 --for US --out us",
		"paper certificate S-3 --html certificate.html", "paper labels --html labels.html", "report S-3 --html report.html",
		"paper eu-origin S-1 --html form.html", "origins --out origins.csv", "epcis S-1 --out epcis.json")
	sweep(true, "show S-2", "show S-3", "show S-1 --ids", "list", "list --owner --ids", "history S-2", "screen S-2 --policy us",
		"screen --stock --policy eu", "report S-2", "lineage S-1", "reconcile", "status", "paper eu-origin S-1")
	for _, pattern := range []string{"*.html", "origins.csv", "epcis.json", "*/declaration.*"} {
		for _, name := range sure(filepath.Glob(filepath.Join(d.home, pattern))) {
			content := sure(os.ReadFile(name))
			if z, err := zip.NewReader(bytes.NewReader(content), int64(len(content))); err == nil {
				content = nil
				for _, f := range z.File {
					content = append(content, sure(fs.ReadFile(z, f.Name))...)
				}
			}
			wantNoOthers(t, name, string(content), true)
		}
	}
	for _, line := range []string{"card", "share-link S-1"} {
		out, _ := d.command(strings.Fields(line + " -o json --passphrase-file=passphrase")...).CombinedOutput()
		wantText(t, string(out), `"self-kept"`)
	}
	for _, name := range []string{"us", "all/proof.zip", "s.custody", "s.summary"} {
		wantNoOthers(t, "verify "+name, reader.types("verify", filepath.Join(d.home, name)), true)
	}
	genesis := sure(filepath.Abs("../../ledger/testdata/vectors/declarations/genesis.json"))
	if out, err := reader.command("verify", filepath.Join(d.home, "us"), "--genesis", genesis).CombinedOutput(); err == nil {
		t.Errorf("it passes for a declaration of the ledger that was named: %s", out)
	}
	sweepPages(d)
	importByCommandAndPage(t, filepath.Join(d.home, "us"))
	t.Run("check page", func(t *testing.T) {
		b := browsertest.New(t)
		for _, name := range []string{"us/proof.zip", "all/proof.zip", "s.custody", "s.summary"} {
			b.Show(check.Offline(ledger.LedgerID{1}))
			b.Choose("Proof file", path.Base(name), sure(os.ReadFile(filepath.Join(d.home, name))))
			b.Shows(selfkept.Notice)
			b.Hides("Verified", "undefined")
			wantNoOthers(t, name, browsertest.Eval[string](b, `() => document.getElementById('result').textContent`), true)
		}
	})
}

// sweepPages reads every form, and every page that needs no more than an item.
func sweepPages(d *pageDealer) {
	d.open("--passphrase-file=passphrase")
	_, stock := pageGet(d.Address + "stock?q=S-2")
	item := regexp.MustCompile(`item/(\w+)`).FindStringSubmatch(stock)[1]
	read := 0
	for _, screen := range shop.Screens() {
		address := strings.NewReplacer("GET /", "", "/do/", "do/", "{$}", "", "item/{item}", "item/"+item).Replace(screen.Pattern)
		address = strings.TrimPrefix(address, "/")
		if screen.NeedsItem {
			address += "?item=" + item
		}
		// Two pages have a code of their own, and one waits for news.
		if !strings.ContainsAny(address, "{ .") && !slices.Contains([]string{"phone", "tags/paper", "news"}, address) {
			status, page := pageGet(d.Address + address)
			if status == http.StatusOK {
				read++
			}
			wantNoOthers(d.t, "page "+address, page, strings.Contains(page, `id="main"`))
		}
	}
	if read < 70 {
		d.t.Errorf("only %d pages were read", read)
	}
}

func importByCommandAndPage(t *testing.T, folder string) {
	buyer := newSelfKeptShop(t, "Corner Shop")
	wantText(t, buyer.types("import", folder, "--dry-run"), "2 items to register", "stolen", "will not reach you")
	refusal, _ := buyer.command("screen", folder, "--policy=us").CombinedOutput()
	shoptest.WantText(t, string(refusal), anchor.ErrSelfKept.Error())
	buyer.open("--passphrase-file=passphrase")
	post := func(address, until string, fill func(*multipart.Writer)) string {
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		fill(form)
		sure(0, form.Close())
		answer := sure(http.Post(address, form.FormDataContentType(), &body))
		answer.Body.Close()
		for end := time.Now().Add(patience); ; {
			if _, page := pageGet(answer.Request.URL.String()); strings.Contains(page, until) {
				return answer.Request.URL.String()
			} else if time.Now().After(end) || strings.Contains(page, "Not done") {
				t.Fatalf("no %q in %s", until, noStatement.ReplaceAllString(page, ""))
			}
		}
	}
	job := post(buyer.Address+"do/import", `data-concern="stolen"`, func(w *multipart.Writer) {
		sure(sure(w.CreateFormFile("list", "proof.zip")).Write(sure(os.ReadFile(filepath.Join(folder, "proof.zip")))))
	})
	_, preview := pageGet(job)
	post(job, "2 items registered", func(w *multipart.Writer) {
		sure(0, errors.Join(w.WriteField("choice", "yes"), w.WriteField("invoice", "4411")))
		for _, field := range regexp.MustCompile(`<input [^>]*name="([\w-]+)" value="([^"]+)"`).FindAllStringSubmatch(preview, -1) {
			sure(0, w.WriteField(field[1], field[2]))
		}
	})
	wantText(t, buyer.types("import", folder), "2 items imported before")
	wantText(t, buyer.types("purchases"), "Example Gems", "4411")
}
