//go:build unix

package main

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/feed"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/api"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

type object = map[string]any

// served is a business whose computer runs 'custody serve'. Its goods and names are made up.
type served struct {
	t       *testing.T
	command func(...string) invocation
	token   string // with all scopes
	keys    atomic.Int64
	url     atomic.Pointer[string]
	process *exec.Cmd
}

func serveAlone(t *testing.T) (*served, *loneComputer) {
	c := newLoneComputer(t)
	c.run("start", "--name=Corner Shop", "--country=US", "--work-factor=4")
	env := []string{"CUSTODY_HOME=" + c.home, "CUSTODY_PASSPHRASE_FILE=passphrase", "CUSTODY_AGENT=off"}
	return serve(t, func(args ...string) invocation { return newInvocation(t, c.home, env, args...) }), c
}

func serveMember(t *testing.T, d *pageDealer) *served {
	return serve(t, func(args ...string) invocation { return d.command(append(args, "--passphrase-file=passphrase")...) })
}

func serve(t *testing.T, command func(...string) invocation) *served {
	s := &served{t: t, command: command}
	s.token = s.newToken("all", "--scopes=read,write,prices")
	s.start()
	t.Cleanup(func() {
		if err := cmp.Or(s.process.Process.Signal(os.Interrupt), s.process.Wait()); err != nil {
			t.Errorf("custody serve after Ctrl-C: %v", err)
		}
	})
	return s
}

func (s *served) newToken(args ...string) string {
	return strings.TrimSpace(string(sure(s.command(append([]string{"serve", "token"}, args...)...).Output())))
}

func (s *served) start() {
	s.process = s.command("serve", "--listen=127.0.0.1:0", "-o", "json").Cmd
	s.process.Stderr = s.t.Output()
	out := sure(s.process.StdoutPipe())
	sure(0, s.process.Start())
	var ready struct{ URL string }
	sure(0, json.NewDecoder(out).Decode(&ready))
	s.url.Store(&ready.URL)
}

func (s *served) kill() {
	sure(0, s.process.Process.Kill())
	_ = s.process.Wait()
}

// try sends a POST if there is a body. Headers come as name and value. The status is 0 without an answer.
func (s *served) try(token, path string, body any, headers ...string) (status int, answer []byte) {
	r := sure(http.NewRequest(http.MethodGet, *s.url.Load()+"/v1"+strings.TrimPrefix(path, "/v1"), nil))
	if body != nil {
		r = sure(http.NewRequest(http.MethodPost, r.URL.String(), bytes.NewReader(sure(json.Marshal(body)))))
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Idempotency-Key", fmt.Sprint("key-", s.keys.Add(1)))
	}
	r.Header.Set("Authorization", "Bearer "+token)
	for pair := range slices.Chunk(headers, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	r.Host = r.Header.Get("Host")
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return 0, nil
	}
	defer response.Body.Close()
	if answer, err = io.ReadAll(response.Body); err != nil {
		return 0, nil
	}
	if isProblem := response.Header.Get("Content-Type") == "application/problem+json"; isProblem != (response.StatusCode >= 400) {
		s.t.Errorf("%s: status %d with %s", path, response.StatusCode, response.Header)
	}
	return response.StatusCode, answer
}

func ask[T any](s *served, path string, body any, headers ...string) (result T) {
	s.t.Helper()
	status, answer := s.try(s.token, path, body, headers...)
	if status != http.StatusOK {
		s.t.Fatalf("%s: status %d: %.1000s", path, status, answer)
	}
	sure(0, json.Unmarshal(answer, &result))
	return result
}

func (s *served) refuses(code fault.Code, token, path string, body any, headers ...string) (p api.Problem) {
	s.t.Helper()
	status, answer := s.try(token, path, body, headers...)
	if _ = json.Unmarshal(answer, &p); p.Code != code || p.Status != status {
		s.t.Errorf("%s: status %d, want the code %s: %.500s", path, status, code, answer)
	}
	return p
}

func (s *served) file(path string) api.Attachment {
	s.t.Helper()
	status, content := s.try(s.token, path, nil)
	if status != http.StatusOK {
		s.t.Fatalf("%s: status %d", path, status)
	}
	return api.Attachment{Name: path[strings.LastIndex(path, "/")+1:], Content: content}
}

// eventsUntil reads the events after a cursor, which must be numbered in a row, until one is wanted.
func (s *served) eventsUntil(cursor *string, wanted func(api.Event) bool) (all []api.Event) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*time.Minute)
	defer cancel()
	for found := false; !found; {
		if ctx.Err() != nil {
			s.t.Fatalf("the event is not among %+v", all[max(0, len(all)-10):])
		}
		page := ask[api.EventList](s, "/events?wait=20&limit=1000&cursor="+*cursor, nil)
		for _, e := range page.Events {
			if len(all) > 0 && e.Number != all[len(all)-1].Number+1 {
				s.t.Fatalf("event %d follows %d", e.Number, all[len(all)-1].Number)
			}
			all, found = append(all, e), wanted(e) || found
		}
		*cursor = page.NextCursor
	}
	return all
}

func bands(stock string, count int, more object) object {
	mass := fmt.Sprint(4*count, "g")
	body := object{"stock": stock, "acquired": "bought-from-non-member", "goods": object{"form": "piece", "mass": mass}}
	body["parts"] = []object{{"metal": "gold 18K", "mass": mass}}
	if count > 1 {
		body["goods"].(object)["count"] = count
		body["goods"].(object)["equal"] = true
	}
	maps.Copy(body, more)
	return body
}

func diamond(stock, origin string) object {
	return object{"stock": stock, "acquired": "produced", "goods": object{
		"material": "diamond", "nature": "natural", "stage": "polished", "mass": "1.01 ct", "origin": origin,
	}}
}

func TestAPIAccess(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	s, c := serveAlone(t)
	tokens := map[string]string{}
	for _, scopes := range []string{"read", "write", "prices", "read,write", "read,prices", "write,prices"} {
		tokens[scopes] = s.newToken(strings.ReplaceAll(scopes, ",", "-"), "--scopes="+scopes)
	}
	tokens["read"] = s.newToken("default")
	revoked := s.newToken("old", "--scopes=read,write,prices")
	c.run("serve", "revoke", "old")
	c.fails(api.TokenExists, "serve", "token", "default")
	c.fails(api.NeedsTLS, "serve", "--listen=0.0.0.0:0")
	c.fails(feed.InUse, "serve", "--listen=127.0.0.1:0")

	// Nothing that a lesser token gets may have one of these.
	secret := regexp.MustCompile(`Hidden|7[,.]?654\.3|8[,.]?765\.4|6[,.]?543\.2`)
	for _, stock := range []string{"A/1", "B-1", "C-1", "D-1"} {
		ask[api.Result](s, "/items", bands(stock, 1, object{"price": "7654.31 USD", "cost": "6543.21 USD", "supplier": "Hidden Supplier", "invoice": "Hidden-1"}))
	}
	sold := ask[api.Result](s, "/sales", object{"item": "B-1", "customer": "Hidden Customer", "price": "8765.43 USD", "invoice": "S-1"})
	memo := ask[api.Result](s, "/shipments", object{
		"kind": "memo", "until": time.Now().AddDate(0, 1, 0).Format(time.DateOnly), "non_member": object{"name": "Hidden Store"}, "lines": []object{{"item": "C-1"}},
	})
	ofSale := ask[api.Declaration](s, "/declarations", object{"sale": "S-1", "destination": "customer"})
	ofStock := ask[api.Declaration](s, "/declarations", object{"all": true})
	request := ask[api.Paper](s, "/supplier-requests", object{"supplier": "Hidden Supplier"})
	if found := ask[api.ItemList](s, "/items?search=Hidden-1", nil).Items; len(found) != 3 {
		t.Errorf("the invoice finds %d items, want the 3 unsold ones", len(found))
	}
	s.eventsUntil(new(""), func(e api.Event) bool { return e.Entry != nil && *e.Entry == memo.Entries[0] })

	spec := ask[struct {
		Paths map[string]map[string]struct{ Security []struct{ Token []string } }
	}](s, "/openapi.json", nil)
	for pattern, methods := range spec.Paths {
		path := strings.NewReplacer("{id}", "x", "{file}", "a.b").Replace(pattern)
		for method, op := range methods {
			body := map[string]any{"post": object{}}[method]
			s.refuses(api.NoToken, "", path, body)
			s.refuses(api.NoToken, revoked, path, body)
			s.refuses(api.FromBrowser, s.token, path, body, "Origin", "https://shop.example.org")
			s.refuses(api.FromBrowser, s.token, path, body, "Sec-Fetch-Site", "cross-site")
			s.refuses(api.FromBrowser, s.token, path, body, "Host", "shop.example.org")
			needed := op.Security[0].Token
			if !slices.Contains(needed, map[string]string{"get": "read", "post": "write"}[method]) {
				t.Errorf("%s %s needs only %q", method, path, needed)
			}
			for scopes, token := range tokens {
				if slices.ContainsFunc(needed, func(scope string) bool { return !strings.Contains(scopes, scope) }) {
					s.refuses(api.LacksScope, token, path, body)
				}
			}
		}
	}

	lesser := tokens["read,write"]
	for _, path := range slices.Concat(ofSale.Files, request.Files, []string{"/items?search=Hidden"}) {
		s.refuses(api.LacksScope, lesser, path, nil)
	}
	s.refuses(api.LacksScope, lesser, "/declarations", object{"items": sold.Items})
	s.refuses(api.LacksScope, lesser, "/items", bands("E-1", 1, object{"price": "1 USD"}))
	s.refuses(api.LacksScope, tokens["read"], "/origins?links=true", nil)
	probes := map[string]any{
		"/items": nil, "/items?state=gone": nil, "/items?state=out": nil, "/items/A%2F1": nil, "/items/B-1": nil, "/items/C-1": nil, "/items/Hidden": nil,
		"/gaps": nil, "/origins": nil, "/shipments": nil, "/shipments/" + memo.Shipment: nil, "/events": nil,
		"/transformations":                        object{"process": "melt", "inputs": []object{{"item": "B-1"}}, "outputs": []object{{"mass": "4g"}}},
		"/shipments/" + memo.Shipment + "/answer": object{"take": "all"},
		"/declarations":                           object{"all": true, "dry_run": true},
	}
	for _, path := range ofStock.Files {
		probes[path] = nil
	}
	var withPrices []byte
	for path, body := range probes {
		_, answer := s.try(lesser, path, body)
		if found := secret.Find(unzipped(answer)); found != nil || answer == nil {
			t.Errorf("%s shows %q: %.600s", path, found, answer)
		}
		_, answer = s.try(s.token, path, body)
		withPrices = append(withPrices, answer...)
	}
	for _, known := range []string{"Hidden Customer", "Hidden Supplier", "Hidden Store", "7654.31"} {
		if !bytes.Contains(withPrices, []byte(known)) {
			t.Errorf("the probes would not find %s", known)
		}
	}

	ask[api.Result](s, "/items", bands("D-1", 1, object{"delivery": true}))
	if p := s.refuses(business.SeveralDeliveries, lesser, "/items/D-1", nil); len(p.Items) != 2 {
		t.Errorf("the deliveries are %q", p.Items)
	}
	ask[api.Result](s, "/sales", object{"item": "D-1"})

	s.refuses(api.TooLarge, s.token, "/sales", object{"item": strings.Repeat("x", 1<<20)})
	s.refuses(fault.Invalid, s.token, "/sales", object{"item": "D-1"}, "Idempotency-Key", "")
	s.refuses(fault.Invalid, s.token, "/sales", object{"item": "D-1", "prize": "1 USD"})
	s.refuses(feed.Missed, s.token, "/events?cursor=other.1", nil)
	s.refuses(api.NoSuchRoute, s.token, "/nothing", nil)
	c.run("book", "forget", "Hidden Customer", "--yes")
	s.refuses(api.UnknownFile, s.token, ofSale.Files[0], nil)
}

// unzipped returns all that an archive has, or else the content itself.
func unzipped(content []byte) (all []byte) {
	archive, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		return content
	}
	for _, f := range archive.File {
		all = append(all, unzipped(sure(io.ReadAll(sure(f.Open()))))...)
	}
	return all
}

// A wholesaler sells to a member and to a shop on its own. The shop's question and the supplier's late answer travel by API.
func TestAPITrade(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	buying := newPageMember(t, n, 0, "South Jewels", "US", custodyv1.Role_ROLE_RETAILER)
	seller, buyer := serveMember(t, newPageDealer(t, n, 0, "North Gems")), serveMember(t, buying)
	shop, _ := serveAlone(t)
	cursor := ask[api.EventList](buyer, "/events?cursor=latest", nil).NextCursor

	list := object{"file": api.Attachment{Name: "list.csv", Content: []byte(
		"SKU,Name,Metal,Gross Wt (g),Supplier,Invoice No\nB-1,Band,14K gold,3.1,Example Castings,77\nB-2,Band,14K gold,3.2,Example Castings,77\n")}}
	list["confirm_materials"], list["dry_run"] = true, true
	if r := ask[api.ImportResult](seller, "/imports", list, "Idempotency-Key", "list"); r.Registered != 2 || len(ask[api.ItemList](seller, "/items", nil).Items) != 0 {
		t.Errorf("dry run: %+v", r)
	}
	delete(list, "dry_run")
	for i := range 2 {
		if r := ask[api.ImportResult](seller, "/imports", list, "Idempotency-Key", "list"); r.Registered != 2 || !r.Complete || r.Repeated != (i == 1) {
			t.Errorf("import %d: %+v", i, r)
		}
	}
	seller.refuses(outbox.RequestIDReused, seller.token, "/items", diamond("D-1", "CA"), "Idempotency-Key", "list")

	russian := diamond("D-1", "RU")
	stop := seller.refuses(api.NotAccepted, seller.token, "/items", russian)
	listed := []string{string(stock.GoodsListed)}
	if len(stop.Warnings) != 1 || stop.Warnings[0].Code != listed[0] {
		t.Fatalf("warnings: %+v", stop.Warnings)
	}
	russian["accept"] = listed
	ask[api.Result](seller, "/items", russian)
	stop = seller.refuses(api.NotAccepted, seller.token, "/declarations", object{"items": []string{"D-1"}})
	if !slices.ContainsFunc(stop.Warnings, func(w api.Warning) bool { return w.Code == "statement-contradicted" }) {
		t.Errorf("warnings of the declaration: %+v", stop.Warnings)
	}
	ask[api.Result](seller, "/documents", object{
		"item": "D-1", "kind": "grading-report", "claims": []string{"identity"}, "issuer": "Example Laboratory", "number": "1234567",
		"file": api.Attachment{Name: "report.txt", Content: []byte("made up")},
	})
	ring := ask[api.Result](seller, "/transformations", object{
		"process": "assemble", "stock": "R-1", "inputs": []object{{"item": "D-1"}}, "additions": []object{{"metal": "gold 18K", "mass": "4g"}},
	})
	if item := ask[api.Item](seller, "/items/R-1", nil); item.Item != ring.Items[0] || len(item.Parts) != 2 || item.Listed == "" {
		t.Errorf("the ring: %+v", item)
	}

	ask[api.Result](seller, "/items", diamond("D-2", "CA"))
	sent := ask[api.Result](seller, "/shipments", object{
		"kind": "sale", "to": buying.author.Party().String(), "lines": []object{{"item": "B-1", "price": "300 USD"}, {"item": "D-2", "price": "1 USD"}},
	})
	buyer.eventsUntil(&cursor, func(e api.Event) bool {
		return e.Type == "offer" && e.Shipment == sent.Shipment && e.Inbox == "waiting"
	})
	if sh := ask[api.Shipment](buyer, "/shipments/"+sent.Shipment, nil); sh.Lines[0].Price != "300 USD" || sh.Lines[0].Origins == nil {
		t.Errorf("the offer: %+v", sh)
	}
	if r := ask[api.Result](buyer, "/shipments/"+sent.Shipment+"/answer", object{"take": "listed", "items": sent.Items[:1]}); !slices.Equal(r.Items, sent.Items[:1]) {
		t.Errorf("accepted %q of %q", r.Items, sent.Items)
	}
	sent.Items = sent.Items[:1]
	outside := ask[api.Result](seller, "/shipments", object{
		"kind": "sale", "number": "N-9", "non_member": object{"name": "Corner Shop", "country": "US"}, "lines": []object{{"item": "B-2", "price": "310 USD"}},
	})
	first := ask[api.ShipmentList](seller, "/shipments?limit=1", nil)
	second := ask[api.ShipmentList](seller, "/shipments?limit=1&cursor="+first.NextCursor, nil)
	if first.Shipments[0].ID != outside.Shipment || second.Shipments[0].ID != sent.Shipment || second.NextCursor != "" {
		t.Errorf("pages: %+v, %+v", first, second)
	}

	ask[api.Result](shop, "/items", object{
		"stock": "B-2", "acquired": "bought-from-non-member", "supplier": "North Gems", "invoice": "N-9",
		"goods": object{"form": "piece", "mass": "3.2g"}, "parts": []object{{"metal": "gold 14K", "mass": "3.2g"}},
	})
	question := shop.file(ask[api.Paper](shop, "/supplier-requests", object{"supplier": "North Gems"}).Files[0])
	if opened := ask[api.Opened](seller, "/customer-requests", object{"customer": "Corner Shop", "file": question}); opened.Unmatched != nil {
		t.Errorf("the request: %+v", opened)
	}

	seller.refuses(origin.UnknownSupplier, seller.token, "/answers", object{"supplier": "Example", "material": "gold", "countries": "RU", "by_phone": true})
	seller.refuses(origin.UnknownSupplier, seller.token, "/supplier-requests", object{"supplier": "Example"})
	if r := ask[api.Paper](seller, "/replies", object{"customer": "Corner Shop", "dry_run": true}); r.Items != 1 || len(r.Files) != 0 {
		t.Errorf("dry run of a reply: %+v", r)
	}

	buyer.kill() // it misses nothing while it is away
	answer := ask[api.AnswerResult](seller, "/answers", object{"supplier": "Example Castings", "material": "gold", "countries": "PE", "by_phone": true})
	if customers := ask[api.CustomerList](seller, "/customer-requests", nil).Customers; answer.Recorded != 2 || len(customers) != 1 || !customers[0].Due {
		t.Errorf("the answer: %+v; customers: %+v", answer, customers)
	}
	buyer.start()
	buyer.eventsUntil(&cursor, func(e api.Event) bool { return e.Kind == "origin" && slices.Equal(e.Items, sent.Items) })
	ask[api.AnswerResult](shop, "/answers", object{"file": seller.file(ask[api.Paper](seller, "/replies", object{"customer": "Corner Shop"}).Files[0])})
	for s, name := range map[*served]string{buyer: sent.Items[0], shop: "B-2"} {
		item, gaps := ask[api.Item](s, "/items/"+name, nil), ask[api.GapList](s, "/gaps", nil)
		if !slices.Equal(item.Parts[0].Origins[0].Countries, []string{"PE"}) || len(gaps.Gaps) != 0 {
			t.Errorf("after the answer: %+v; gaps: %+v", item, gaps)
		}
	}

	buying.types("incident", sent.Items[0], "stolen")
	buyer.eventsUntil(&cursor, func(e api.Event) bool { return len(e.Concerns) > 0 && e.Concerns[0].Rank == "stop" })
}

// Each write is sent twice at once, and again until it is answered, while the server is killed now and then.
func TestAPIWritesHappenOnce(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	writes := suitetest.Size(200, 1000)
	s := serveMember(t, newPageDealer(t, pageLedger(t, 1), 0, "North Gems"))
	cursor := ask[api.EventList](s, "/events?cursor=latest", nil).NextCursor
	var mu sync.Mutex
	recorded := map[api.Entry]bool{}
	progress := make(chan struct{}, writes)
	write := func(key, path string, body object) (first api.Result) {
		var results [2]api.Result
		var twins sync.WaitGroup
		for i := range results {
			twins.Go(func() {
				status, answer := s.try(s.token, path, body, "Idempotency-Key", key)
				for ; (status == 0 || status == http.StatusServiceUnavailable) && t.Context().Err() == nil; feed.Pause(t.Context(), 20*time.Millisecond) {
					status, answer = s.try(s.token, path, body, "Idempotency-Key", key)
				}
				if status != http.StatusOK || json.Unmarshal(answer, &results[i]) != nil {
					t.Errorf("%s: status %d: %s", key, status, answer)
				}
			})
		}
		if twins.Wait(); !slices.Equal(results[0].Entries, results[1].Entries) || !results[0].Repeated && !results[1].Repeated {
			t.Errorf("%s: the twins got %+v", key, results)
		}
		mu.Lock()
		defer mu.Unlock()
		for _, e := range results[0].Entries {
			recorded[e] = true
		}
		progress <- struct{}{}
		return results[0]
	}
	// A lot of three is registered, two pieces are sold, and one comes back.
	const workers, steps = 3, 4
	var working sync.WaitGroup
	for worker := range workers {
		working.Go(func() {
			for lot := worker; lot < writes/steps && !t.Failed(); lot += workers {
				stock := fmt.Sprint("L-", lot)
				write(stock, "/items", bands(stock, 3, nil))
				sold := write(stock+" first", "/sales", object{"item": stock, "price": "100 USD"})
				write(stock+" second", "/sales", object{"item": stock, "price": "100 USD"})
				write(stock+" back", "/returns", object{"item": strings.Join(sold.Items, "")})
			}
		})
	}
	go func() { working.Wait(); close(progress) }()
	for done := 1; ; done++ {
		if _, ok := <-progress; !ok {
			break
		} else if done%(writes/20+10) == 0 {
			feed.Pause(t.Context(), rand.N(30*time.Millisecond)) // anywhere in the next write
			s.kill()
			s.start()
		}
	}

	var pieces uint32
	for page := (api.ItemList{}); ; {
		page = ask[api.ItemList](s, "/items?limit=17&cursor="+page.NextCursor, nil)
		for _, item := range page.Items {
			pieces += max(item.Count, 1)
		}
		if page.NextCursor == "" {
			break
		}
	}
	var book struct{ Customers []struct{ Sales []object } }
	sure(0, json.Unmarshal(sure(s.command("sales", "-o", "json").Output()), &book))
	var sales int
	for _, c := range book.Customers {
		sales += len(c.Sales)
	}
	if lots := writes / steps; int(pieces) != 2*lots || sales != 2*lots {
		t.Fatalf("%d lots leave %d pieces and %d sales", lots, pieces, sales)
	}
	var last uint64
	s.eventsUntil(&cursor, func(e api.Event) bool {
		if e.Entry != nil {
			if last != 0 && e.Entry.Index != last+1 || e.Type != "transform" && !recorded[*e.Entry] {
				t.Errorf("after entry %d: %+v", last, e)
			}
			last = e.Entry.Index
			delete(recorded, *e.Entry)
		}
		return len(recorded) == 0
	})
}

// The manual's story is played with its own lines, and by a client that is generated from the OpenAPI file.
func TestAPIStory(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	play := func(t *testing.T, program, script string, env ...string) {
		if _, err := exec.LookPath(program); err != nil {
			suitetest.Missing(t, "this test needs %s", program)
		}
		s, c := serveAlone(t)
		cmd := exec.Command("bash", "-ec", script)
		cmd.Dir, cmd.Env = c.home, slices.Concat(os.Environ(), env, []string{"API=" + *s.url.Load() + "/v1", "AUTH=Authorization: Bearer " + s.token})
		output, err := cmd.CombinedOutput()
		if paper, _ := os.ReadFile(c.path("declaration.html")); err != nil || !bytes.Contains(bytes.ToLower(paper), []byte("recycled")) {
			t.Errorf("%v: %s\n%.500s", err, output, paper)
		}
	}
	t.Run("curl", func(t *testing.T) {
		play(t, "curl", string(regexp.MustCompile("(?s)```sh\n(.*?)```").FindSubmatch(sure(os.ReadFile("../../docs/developer/api.md")))[1]))
	})
	t.Run("generated client", func(t *testing.T) {
		folder := sure(filepath.Abs("../../scripts/js"))
		if _, err := os.Stat(filepath.Join(folder, "node_modules/openapi-fetch")); err != nil {
			suitetest.Missing(t, "this test needs the packages that scripts/js/check.sh installs")
		}
		play(t, "node", `node "$JS/story.js"`, "JS="+folder)
	})
}
