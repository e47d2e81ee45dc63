//go:build unix

package main

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// notScreens are the routes that answer with a file, a part of a page or a redirect.
var notScreens = []string{
	"/photo/{item}", "/file/{sum}", "/shipment/{id}/file", "/shipment/{id}/declare", "/ask/{job}/{kind}", "/computers/{job}",
	"/summary/{item}", "/job/{job}/proof", "/job/{job}/file", "/news", "/shipping-line", "/parts", "/blank-list",
	"/purchase/{offer}", "/start/resume", "/start/sample", "/start/state", "/start/answer",
	"/declare/{id}", // the result of /declare again, once signed; TestPageSignsADeclaration opens it
}

// TestEveryScreen checks each screen with axe-core and by keyboard. It fails for a route or form that it has not seen.
// All goods and names are made up.
func TestEveryScreen(t *testing.T) {
	t.Parallel()
	t.Run("start", func(t *testing.T) {
		t.Parallel()
		b := browsertest.New(t)
		b.Audit()
		first := newClickedComputer(t, b)
		first.doubleClick()
		for name, link := range map[string]string{"start-alone": "Start on my own", "start-restore": "Bring back my backup"} {
			first.Click(link)
			first.Inspect(name)
			first.Click("All ways to start")
		}
		b.Open(browsertest.Eval[string](b, `() => new URL('start/go-on', document.baseURI).href`)) // only a lost book links to it
		first.Inspect("start-go-on")
		first.Click("All ways to start")
		office := officeOf(t, pageLedger(t, 1))
		sheet := first.joins(office, "Corner Shop")
		first.Inspect("today-empty")
		first.addsStone("C-1")
		first.Click("Quit")
		first.Inspect("start-quit")
		first.Click("Back to my shop")
		addSecondComputer(first, newClickedComputer(t, b))
		recoverBySheet(newClickedComputer(t, b), sheet)
		askForNewKeys(newClickedComputer(t, b), office, enroll.ParseRecoverySheet(sheet))
		alone := newClickedComputer(t, b)
		alone.doubleClick()
		alone.startsAlone("Corner Shop")
		alone.replacesSheet()
		wantScreens(t, b.Audited(), true)
	})
	t.Run("shop", func(t *testing.T) {
		t.Parallel()
		s := newScreenTour(t)
		s.importAndAsk()
		s.ship()
		s.sell()
		s.waiting()
		s.printouts()
		s.forms()
		s.plainScreens()
		wantScreens(t, append(s.Audited(), s.copied...), false)
	})
}

// wantScreens demands that the addresses cover the start pages, or all others.
func wantScreens(t *testing.T, addresses []string, start bool) {
	routes, seen := http.NewServeMux(), map[string]bool{}
	for _, screen := range web.Screens() {
		routes.Handle(screen.Pattern, http.NotFoundHandler())
	}
	for _, address := range addresses {
		seen[patternOf(routes, address)] = true
	}
	for _, screen := range web.Screens() {
		if strings.HasPrefix(screen.Pattern, "/start/") == start && isScreen(screen) && !seen[screen.Pattern] {
			t.Errorf("%s was not checked: visit it in this test, or add it to notScreens", screen.Pattern)
		}
	}
	t.Logf("%d screens checked", len(addresses))
}

// patternOf returns the route of an address that begins with a page's secret.
func patternOf(routes *http.ServeMux, address string) string {
	_, path, _ := strings.Cut(strings.TrimPrefix(sure(url.Parse(address)).Path, "/"), "/")
	_, pattern := routes.Handler(&http.Request{Method: http.MethodGet, URL: &url.URL{Path: "/" + path}})
	return pattern
}

func isScreen(s site.Screen) bool {
	return !strings.HasSuffix(s.Pattern, ".js") && !slices.Contains(notScreens, s.Pattern)
}

// screenTour is a shop with some of everything, and its vendor.
type screenTour struct {
	*browsertest.Browser
	t            *testing.T
	net          *localnet.Net
	shop, vendor *pageDealer
	stone, ring  string
	copied       []string // addresses whose pages were checked as copies
}

func newScreenTour(t *testing.T) *screenTour {
	s := &screenTour{Browser: browsertest.New(t), t: t}
	s.Audit()
	s.net = pageLedger(t, 1)
	s.shop, s.vendor = newPageDealer(t, s.net, 0, "Corner Shop"), newPageDealer(t, s.net, 0, "North Gems")
	s.shop.says(`contact add "North Gems" %s`, s.vendor.author.Party())
	s.vendor.says(`contact add "Corner Shop" %s`, s.shop.author.Party())
	s.shop.registers("D-1", "--carat 1.05 --nature natural --shape oval --origin CA --price 4500EUR")
	s.shop.registers("D-2", "--carat 0.7 --nature natural --shape pear --price 2100EUR")
	s.shop.registers("L-1", "--carat 2 --nature laboratory-grown --shape round")
	s.stone = s.shop.id("D-1")
	s.shop.says("lock")
	s.shop.open()
	s.vendor.open("--passphrase-file=passphrase")
	return s
}

// see clicks, and checks the screen behind the last click.
func (s *screenTour) see(name string, clicks ...string) {
	s.t.Helper()
	s.Click(clicks...)
	s.Inspect(name)
}

// opens checks the screen at an address, which must not be an error's.
func (s *screenTour) opens(name, address string) {
	s.t.Helper()
	if s.Open(address); strings.Contains(s.Text(), "That did not work") {
		s.t.Errorf("%s needs more to open: %s", name, s.Text())
	}
	s.Inspect(name)
}

func (s *screenTour) importAndAsk() {
	s.Open(s.shop.Address + "do/import")
	s.Choose("Stock list", "made-up.csv", []byte("SKU,Name,Metal,Gross Wt (g),Dia Wt,Dia Pcs,Supplier\n"+
		"R-1,Halo ring,18K,4.5,1.00,8,Harbour & Sons\nR-2,Eternity ring,14K,3.5,0.50,12,Harbour & Sons\n"))
	s.Fill("How the new goods", "bought from a supplier")
	s.see("import-columns", "Look at it")
	continueImport(s.Browser, s, "Passphrase")
	s.Fill("Passphrase", "mistyped")
	s.see("passphrase", "Unlock")
	s.Fill("Passphrase", pagePassphrase)
	s.see("import-preview", "Unlock")
	s.see("import-done", "Yes, sign")
	s.ring = s.shop.id("R-1")

	s.see("request", "Suppliers", "Ask Harbour")
	s.Click("Suppliers", "Type an answer for gold")
	s.Fill("Source", "recycled")
	s.Fill("Only for these", "R-1")
	s.Choose("The supplier's letter", "letter.txt", []byte("A made-up letter."))
	s.see("answer-review", "Look at it")
	s.Click("Record ")
}

func (s *screenTour) ship() {
	for _, stock := range []string{"N-1", "N-2", "N-3"} {
		s.vendor.registers(stock, "--carat 0.9 --nature natural --shape cushion --origin BW --price 1900EUR")
	}
	s.vendor.says("send N-3 --mode sale --to Corner")
	s.vendor.looksFor(s.Browser, "2 items in stock")
	s.Open(s.vendor.Address + "stock?state=in-stock")
	s.Check("Select all")
	s.see("ship-form", "Send to a dealer")
	s.Fill("Dealer", "Corner Shop")
	s.see("ship-review", "Continue")
	s.Click("Sign and send", "See the shipment")
	s.Inspect("shipment-sent")
	s.see("shipment-paper", "Print")
	s.shop.looksFor(s.Browser, "Invoice INV-0001")
	s.see("shipment-incoming", "Look and answer")
}

func (s *screenTour) sell() {
	s.Open(s.shop.Address + "sales")
	s.Click("Import sales")
	s.Choose("The export", "made-up.csv", []byte("receipt,date,SKU,quantity,price,payment\n1,2020-02-03,L-1,1,900 EUR,card\n1,2020-02-03,X-9,2,5 EUR,card\n"))
	s.see("orders-question", "Look at it")
	s.see("orders-preview", "It includes them, so record the sales")
	s.see("orders-done", "Sign 1 line")

	s.Open(s.shop.Address + "do/sell?item=" + s.stone)
	s.Fill("Price", "plenty")
	s.see("form-error", "Continue")
	s.Shows("Not done")
	s.Open(s.shop.Phone + "do/void?item=" + s.stone)
	s.see("phone-prepared", "Continue")
	s.Open(s.shop.Address)
	s.Click(browsertest.Eval[string](s.Browser, `() => document.querySelector('main a[href^="job/"]').innerText`))
	s.Inspect("phone-confirm")
	s.see("warning", "Go ahead")
	s.Click("No, go back")

	s.shop.post("do/rules", "rules=us-russian-diamonds")
	s.Open(s.shop.Address + "stock-take")
	s.Type("D-1\rwrong\r")
	s.shop.looksFor(s.Browser, "Origin of my stock")
	s.Unfold()
}

// plainScreens opens each route that needs no id, and those that need one.
func (s *screenTour) plainScreens() {
	paths := []string{"item/" + s.stone, "item/" + s.ring, "screening?stock=1", "suppliers?material=gold", "stock?q=nothing", "do/add?kind=stone", "do/add?kind=metal"}
	for _, screen := range web.Screens() {
		path := strings.TrimSuffix(screen.Pattern[1:], "{$}")
		if isScreen(screen) && screen.Form == "" && !strings.Contains(path, "{") && !strings.HasPrefix(path, "start/") {
			paths = append(paths, path+map[string]string{"bought": "?item=" + s.ring}[path])
		}
	}
	for _, path := range paths {
		name := strings.NewReplacer(s.stone, "stone", s.ring, "ring", "/", "-", "?", "-", "=", "-").Replace(path)
		s.opens("page-"+name, s.shop.Address+path)
	}
	s.Open(s.shop.Address + "item/nonsense")
	s.Inspect("page-error")
	s.Open(s.shop.Address + "declare")
	s.Text()
	s.Open(browsertest.Eval[string](s.Browser, `() => document.querySelector('main a[target]').href`))
	s.Inspect("paper-declaration")
}

func (s *screenTour) forms() {
	for _, screen := range web.Screens() {
		if screen.Form == "" {
			continue
		}
		address := s.shop.Address + "do/" + screen.Form + "?supplier=Harbour&material=gold"
		if screen.NeedsItem || screen.Form == "ship" {
			address += "&item=" + s.stone
		}
		s.opens("form-"+screen.Form, address)
	}
}

func (s *screenTour) printouts() {
	for _, screen := range web.Screens() {
		if !screen.Prints {
			continue
		}
		job, page := s.shop.post("do/"+screen.Form, "item="+s.stone)
		if !strings.Contains(page, "<iframe") {
			s.t.Errorf("%s made no printout: %.1500s", screen.Form, page)
			continue
		}
		if screen.Form == "certificate" {
			s.Open(s.shop.Address + job)
			s.Inspect("printed")
		}
		s.Open(s.shop.Address + job + "/paper")
		s.Inspect("paper-" + screen.Form)
	}
}

var pageScripts = regexp.MustCompile(`<script[^>]*></script>| aria-busy="true"`)

// waiting checks the screens of long work while the node hangs. It takes copies, because the pages go on by themselves.
func (s *screenTour) waiting() {
	node := s.net.Nodes()[0]
	sure(0, node.Signal(syscall.SIGSTOP))
	defer node.Signal(syscall.SIGCONT)
	for i, answer := range []*http.Response{
		sure(http.Get(s.shop.Address + "declare")),
		sure(http.PostForm(s.shop.Address+"do/report", url.Values{"item": {s.ring}})),
	} {
		page := string(sure(io.ReadAll(answer.Body)))
		answer.Body.Close()
		wantText(s.t, page, "<progress")
		// A copy has no script to handle the link, and no base element to stand in its way.
		page = regexp.MustCompile(`<base [^>]*>`).ReplaceAllString(pageScripts.ReplaceAllString(page, ""), "")
		s.Show([]byte(regexp.MustCompile(`href="[^"]*#main"`).ReplaceAllString(page, `href="#main"`)))
		s.Inspect(fmt.Sprint("waiting-", i))
		s.copied = append(s.copied, answer.Request.URL.String())
	}
}
