package main

import (
	"bytes"
	"encoding/json"
	"mime/multipart"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/api"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// The stones and their report numbers are made up.
const (
	sealedReport = "2300000099"
	listedReport = "2300000071"
	discreetList = "Stock #,Shape,Weight,Color,Clarity,Lab,Report #,Type\nL-1,Oval,3.02,D,VS1,GIA," + listedReport + ",Natural\n"
)

// newDiscreetShop returns a shop with the sealed stone D-1 of Example Gems, and the public parcel P-1.
func newDiscreetShop(t *testing.T) *pageDealer {
	d := newSelfKeptShop(t, "Corner Shop")
	d.types("register", "--discreet", "--yes", "--stock=D-1", "--carat=9.5", "--nature=natural", "--shape=heart",
		"--lab=GIA", "--report="+sealedReport, "--acquired=bought-from-non-member", "--supplier=Example Gems")
	d.types("register", "--yes", "--stock=P-1", "--carat=2", "--pieces=10", "--nature=natural", "--shape=pear", "--acquired=produced")
	sure(0, os.WriteFile(filepath.Join(d.home, "list.csv"), []byte(discreetList), 0o600))
	return d
}

// hasPublished reports whether an export of the whole ledger has a text.
func (d *pageDealer) hasPublished(text string) (found bool) {
	folder := filepath.Join(d.t.TempDir(), "export")
	d.types("export", folder)
	sure(0, filepath.WalkDir(folder, func(path string, entry os.DirEntry, err error) error {
		found = found || err == nil && !entry.IsDir() && bytes.Contains(sure(os.ReadFile(path)), []byte(text))
		return err
	}))
	return found
}

func (d *pageDealer) wantUnpublished() {
	d.t.Helper()
	for _, text := range []string{sealedReport, listedReport, "heart", "oval"} {
		if d.hasPublished(text) {
			d.t.Errorf("the ledger has %q", text)
		}
	}
}

func TestDiscreetCommandsPublishNothing(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	d := newDiscreetShop(t)
	importing := []string{"import", "list.csv", "--discreet", "--yes", "--acquired=produced"}
	for _, args := range [][]string{
		importing,
		{"correct", "D-1", "--is=shape=oval", "--yes"},
		{"correct", "D-1", "--is=shape=oval", "--dry-run"},
		{"attest", "D-1", "--kind=grading-report", "--file=list.csv", "--claims=identity", "--issuer=GIA", "--number=" + sealedReport},
	} {
		out, err := d.command(append(args, "--discreet", "--passphrase-file=passphrase", "-o", "json")...).CombinedOutput()
		if err == nil || !strings.Contains(string(out), `"`+string(business.NotDiscreet)+`"`) {
			t.Errorf("custody %v: %v\n%s", args, err, out)
		}
	}
	d.wantUnpublished()

	// What the ledger shows already may be repeated, and --public allows the rest.
	d.types("transform", "split", "P-1", "--take=2", "--discreet", "--yes")
	if d.types(append(importing, "--public")...); !d.hasPublished(listedReport) {
		t.Error("--public did not publish the list")
	}
}

func TestDiscreetAPIPublishesNothing(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	d := newDiscreetShop(t)
	s := serve(t, func(args ...string) invocation {
		return d.command(append(args, "--discreet", "--passphrase-file=passphrase")...)
	})
	list := api.Attachment{Name: "list.csv", Content: []byte(discreetList)}
	accepted := []string{"grades-published", "lasting-warning"}
	for path, request := range map[string]object{
		"/imports":     {"file": list, "answers": object{"acquired": "produced"}},
		"/corrections": {"item": "D-1", "values": object{"shape": "oval"}, "accept": accepted},
		"/transformations": {
			"process": "cut", "inputs": []object{{"item": "D-1"}}, "outputs": []object{{"mass": "9 ct", "shape": "oval"}},
		},
		"/answers":   {"supplier": "Example Gems", "material": "diamond", "items": []string{"D-1"}, "countries": "Namibia", "by_phone": true},
		"/documents": {"item": "D-1", "kind": "grading-report", "file": list, "claims": []string{"identity"}, "issuer": "GIA", "number": sealedReport},
	} {
		s.refuses(business.NotDiscreet, s.token, path, request)
	}
	d.wantUnpublished()
}

func TestDiscreetAppAsksBeforeItPublishes(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	d := newDiscreetShop(t)
	item := decodeItemID(d.types("show", "D-1", "-o", "json"))
	d.open("--discreet", "--passphrase-file=passphrase")
	post := func(address string, values map[string]string) string {
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		for name, value := range values {
			sure(0, form.WriteField(name, value))
		}
		sure(sure(form.CreateFormFile("file", "report.pdf")).Write([]byte("a made-up report")))
		sure(0, form.Close())
		answer := sure(http.Post(address, form.FormDataContentType(), &body))
		answer.Body.Close()
		return answer.Request.URL.String()
	}
	// agreeUntil says yes to each question of a job, until its page has a text.
	agreeUntil := func(job, text string) {
		for end := time.Now().Add(patience); ; {
			_, page := pageGet(job)
			if strings.Contains(page, text) {
				return
			}
			if time.Now().After(end) || strings.Contains(page, "Not done") || strings.Contains(page, ">Done<") {
				t.Fatalf("no %q in %s", text, page)
			}
			if question := promptID.FindStringSubmatch(page); question != nil {
				post(job, map[string]string{"choice": "yes", "question": question[1]})
			}
		}
	}
	job := post(d.Address+"do/document", map[string]string{
		"item": item, "kind": "grading-report", "claims": "identity", "issuer": "GIA", "number": sealedReport,
	})
	agreeUntil(job, "Publish it all the same?")
	d.wantUnpublished()

	_, page := pageGet(job)
	post(job, map[string]string{"choice": "yes", "question": promptID.FindStringSubmatch(page)[1]})
	if agreeUntil(job, ">Done<"); !d.hasPublished(sealedReport) {
		t.Error("the document was not filed")
	}
}

func decodeItemID(shown string) string {
	var result struct{ Item string }
	sure(0, json.NewDecoder(strings.NewReader(shown)).Decode(&result))
	return result.Item
}
