package main

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"mime/multipart"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var hiddenInput = regexp.MustCompile(`type="hidden" name="([^"]+)" value="([^"]*)"`)

// replies answers a job's prompts in order, and returns its last page.
func (d *pageDealer) replies(job string, answers ...string) (page string) {
	for page = "aria-busy"; strings.Contains(page, "aria-busy"); {
		_, page = pageGet(d.Address + job)
	}
	for _, values := range answers {
		for _, field := range hiddenInput.FindAllStringSubmatch(page, -1) {
			values += "&" + field[1] + "=" + field[2]
		}
		_, page = d.post(job, values)
	}
	return page
}

func TestRestockByPageAndCommand(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	d := newPageDealer(t, pageLedger(t, 1), 0, "Corner Shop")
	const list = "SKU,Name,Metal,Qty,Gold origin\nC-1,Chain,"
	imports := func(rows string, flags ...string) string {
		d.file("made-up.csv", list+rows)
		return d.types(append([]string{"import", "made-up.csv", "--confirm-materials", "--answer=quantity=each"}, flags...)...)
	}
	imports("14K,2,Peru\nR-1,Ring,14K,1,\n")
	peru := d.id("C-1")
	wantText(t, imports("14K,5,Canada\nR-1,Ring,10K,1,\n", "--update=all"), "changed 2", "registered 0")
	wantText(t, imports("14K,5,Canada\nR-1,Ring,10K,1,\n", "--record=delivery,R-1=correction"), "deliveries 1, corrected 1")

	d.open("--passphrase-file=passphrase")
	code := parse.TagCode(sure(ledger.ParseItemID(peru)))
	_, stock := pageGet(d.Address + "stock?q=" + code)
	wantText(t, stock, "tag="+code, "2 pieces · 14K gold")
	_, saleForm := pageGet(d.Address + "do/sell?item=" + peru + "&tag=" + code)
	wantText(t, saleForm, code)
	job, _ := d.post("do/sell", "pieces=1&item="+peru+"&tag="+code+"&request-id="+rand.Text())
	wantText(t, d.replies(job, "choice=yes"), "C-1.1")
	wantText(t, d.types("paper", "certificate", "C-1.1"), "mined in Peru", "/C/")
	_, stock = pageGet(d.Address + "stock?q=C-1")
	job, _ = d.post("do/sell", "pieces=2&"+regexp.MustCompile(`item=[\w-]+`).FindString(stock)+"&request-id="+rand.Text())
	wantText(t, d.replies(job, "choice=yes"), "C-1.2", "C-1.3")
	wantText(t, d.types("paper", "certificate", "C-1.2"), "Canada or Peru")
	_, row := pageGet(d.Address + "shipping-line?code=C-1")
	line := url.QueryEscape(hiddenInput.FindStringSubmatch(row)[2])
	job, _ = d.post("do/ship", "kind=sale&to=Example+Shop&membership=not-a-member&price=90+USD&line="+line+"&request-id="+rand.Text())
	wantText(t, d.replies(job), "scan the tag of the piece that you mean")
	_, row = pageGet(d.Address + "shipping-line?code=" + line[:6])
	wantText(t, row, `value="`+strings.Split(line, "+")[0]+`"`)

	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	sure(0, form.WriteField("request-id", rand.Text()))
	sure(sure(form.CreateFormFile("list", "made-up.csv")).Write([]byte(list + "14K,6,Ghana\nR-1,Ring,9K,1,\n")))
	sure(0, form.Close())
	answer := sure(http.Post(d.Address+"do/import", form.FormDataContentType(), &body))
	answer.Body.Close()
	job = strings.TrimPrefix(answer.Request.URL.String(), d.Address)
	for skips := 0; skips < 5 && !strings.Contains(d.replies(job), `name="row-1"`); skips++ {
		if strings.Contains(d.replies(job), `id="grid"`) {
			d.post(job+"/grid", "continue=yes")
		} else {
			d.replies(job, "continue=yes")
		}
	}
	wantText(t, d.replies(job, "all=delivery&row-1=correction", "choice=yes"), "among them: 1", "Corrected 1 line")

	const register = `register --stock C-1 --delivery --is form=piece --bill "gold 14k" --acquired produced --supplier West --invoice 7`
	d.says(register)
	d.isRefused("already", register)
	wantText(t, d.types("sell", "C-1", "--part=7", "--yes"), "any of 4 deliveries")
}

func TestPageShowsAllOfADividedSale(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	d := newPageMember(t, pageLedger(t, 1), 0, "Corner Shop", "US", custodyv1.Role_ROLE_RETAILER)
	deliver := func(count string, flags ...string) {
		d.file("made-up.csv", "SKU,Name,Metal,Qty,Gold origin\nC-1,Chain,14K,"+count+",Peru\n")
		d.types(append([]string{"import", "made-up.csv", "--confirm-materials", "--answer=quantity=each"}, flags...)...)
	}
	sales := func() (r retail.SalesRecords) {
		sure(0, json.Unmarshal([]byte(d.types("sales", "-o", "json")), &r))
		return r
	}
	deliver("75")
	first := d.id("C-1")
	deliver("195", "--record=delivery") // the list gives the new total

	// Neither part reaches the limit for cash, and no name or invoice links them.
	d.open("--passphrase-file=passphrase")
	job, _ := d.post("do/sell", "pieces=130&price=13000+USD&paid=cash&item="+first+"&request-id="+rand.Text())
	result := d.replies(job, "choice=yes")
	customers := sales().Customers
	if len(customers) != 1 || len(customers[0].Sales) != 2 || len(customers[0].Flags) != 1 {
		t.Fatalf("want one customer with two parts and one reminder, got %s after\n%s", sure(json.Marshal(customers)), result)
	}
	wantText(t, result, customers[0].Flags[0])
	for _, part := range customers[0].Sales {
		wantText(t, result, `name="item" value="`+part.Item, "do/void-sale?item="+part.Item)
	}

	action := regexp.MustCompile(`name="id" value="(\w+)"`).FindStringSubmatch(result)
	if action == nil {
		t.Fatalf("the result offers no undo:\n%s", result)
	}
	job, _ = d.post("do/undo", "id="+action[1]+"&request-id="+rand.Text())
	d.replies(job, "choice=yes&tick=0")
	if left := sales().Customers; len(left) > 0 {
		t.Errorf("the undo has left %s", sure(json.Marshal(left)))
	}
}
