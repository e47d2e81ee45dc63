package localnet_test

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// badNews is a made-up diamond that a business in a country first accepts, and then offers.
type badNews struct {
	name, country     string
	points            uint64 // hundredths of a carat
	minedIn, producer string
	reportedIn        string // the country in a supplier's later answer
	stops             string // the libraries' codes, sorted
}

var badNewsTable = []badNews{
	{name: "a supplier's answer", country: "CH", points: 30, reportedIn: "RU", stops: "country-listed"},
	{name: "a recalled producer", country: "CH", points: 101, minedIn: "BW", producer: serviceProducer, stops: "recalled"},
	{name: "no bad news", country: "US", points: 101, minedIn: "BW"},
	{name: "an unknown origin", country: "US", points: 101},
	{name: "a banned country", country: "US", points: 101, minedIn: "RU", stops: "us-1ct us-half-ct"},
	{name: "below the ban's size", country: "US", points: 30, minedIn: "RU"},
	{name: "only possibly banned", country: "US", points: 101, minedIn: "BW RU"},
	{name: "a banned producer", country: "US", points: 30, minedIn: "AO", producer: "PJSC ALROSA", stops: "us-alrosa"},
	{name: "a territory of the US", country: "PR", points: 70, minedIn: "RU", stops: "us-half-ct"},
	{name: "a region of the EU", country: "RE", points: 70, minedIn: "RU", stops: "eu-half-ct"},
	{name: "the UK", country: "GB", points: 70, minedIn: "RU", stops: "uk-half-ct"},
	{name: "Canada", country: "CA", points: 70, minedIn: "RU", stops: "ca-half-ct"},
	{name: "another country's ban", country: "CA", points: 70, minedIn: "IR"},
	{name: "a country without rules", country: "CH", points: 101, minedIn: "RU"},
}

// door records an acceptance or an offer, and returns the codes that stopped it at first. It then accepts them.
type door func(b *business, move move) (stops []string)

// move is the acceptance of the supplier's offer, or an offer back to the supplier.
type move struct {
	item     ledger.ItemID
	isAccept bool
}

// The command, the web API and both libraries refuse the same acceptances and offers, and then let a caller accept that.
func TestProgramsRefuseTheSameGoods(t *testing.T) {
	needOperations(t)
	m := emptyMarket(t)
	m.recall()
	doors := map[string]door{"command": (*business).byCommand, "web API": (*business).byAPI, "Go": (*business).byGo, "TypeScript": m.typeScriptDoor()}
	businesses := map[string]*business{}
	for _, row := range badNewsTable {
		if businesses[row.country] == nil {
			businesses[row.country] = m.newBusiness(row.country)
		}
		b := businesses[row.country]
		for name, through := range doors {
			item := b.getOffer(row)
			for _, isAccept := range []bool{true, false} {
				stops := through(b, move{item, isAccept})
				slices.Sort(stops)
				isLibrary := name == "Go" || name == "TypeScript"
				if (len(stops) > 0) != (row.stops != "") || isLibrary && strings.Join(stops, " ") != row.stops {
					t.Errorf("%s, by %s, accepting %t: stopped by %q, expected %q", row.name, name, isAccept, stops, row.stops)
				}
				if isAccept && name == "TypeScript" {
					b.checkMarks(row, item)
				}
			}
		}
	}
}

// business is a member with a book, a web API and a Go dealer. Its supplier is the market's first dealer.
type business struct {
	*market
	dealer            *client.Dealer
	key, api, apiAuth string
	env               []string
	requests          int
}

func (m *market) newBusiness(country string) *business {
	node := m.Nodes()[0]
	member, err := trade.NewDealer(m.LedgerID(), strings.ToLower(country)+".example.org")
	m.must(err)
	association, err := trade.DealerOf(m.LedgerID(), node.Association, node.Governance)
	m.must(err)
	admission, _, err := member.Admit(association, country, custodyv1.Role_ROLE_RETAILER)
	m.record(admission, err)

	b := &business{market: m, key: filepath.Join(m.dir, country+".key"), api: m.unusedAddress()}
	key := keyfile.Key{Private: member.Key, Party: member.Party(), ReferenceSecret: make([]byte, keyfile.ReferenceSecretBytes)}
	m.must(keyfile.Create(b.key, key, []byte("made up"), keyfile.Options{WorkFactor: 2}))
	b.dealer, err = client.NewDealer(client.Config{Genesis: m.Genesis()}, key)
	m.must(err)
	m.t.Cleanup(func() { b.dealer.Close() })
	b.env = []string{
		"CUSTODY_HOME=" + m.t.TempDir(), "CUSTODY_GENESIS=" + m.GenesisPath(), "CUSTODY_KEY=" + b.key, keyfile.PassphraseFileVariable + "=" + m.dir + "/passphrase",
	}
	b.apiAuth = "Bearer " + strings.TrimSpace(m.shell("custody serve token test --scopes=read,write,prices 2>/dev/null", b.env...))
	printed := m.background(slices.Concat([]string{"env"}, b.env, []string{programtest.Path(m.t, "custody"), "serve", "--listen", b.api})...)
	m.await("the web API does not start", func() bool { return strings.Contains(printed(), b.api) })
	return b
}

func (m *market) record(event ledger.SignedEvent, err error) ledger.SignedEvent {
	m.t.Helper()
	m.must(err)
	_, err = m.client.Append(m.ctx, event)
	m.must(err)
	return event
}

// getOffer has the supplier register a row's stone, and offer it to the business.
func (b *business) getOffer(row badNews) ledger.ItemID {
	supplier, goods := b.dealers[0], trade.Polished(row.points*2000, nil)
	if origin := goods.Origin[0]; row.minedIn != "" {
		origin.Kind, origin.Countries, origin.Producer = custodyv1.OriginKind_ORIGIN_KIND_MINED, strings.Fields(row.minedIn), row.producer
	}
	stone := client.RegisteredRef(b.record(supplier.Register(goods)))
	if row.reportedIn != "" {
		b.record(supplier.Attest(stone.Item, &custodyv1.Attest{
			Kind: custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, Issuer: "Example Supplier",
			DocumentSha256: stone.Prev[:],
			Claims:         []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_ORIGIN, Level: custodyv1.Evidence_EVIDENCE_STATED}},
			Countries:      []string{row.reportedIn},
		}))
	}
	b.record(supplier.Offer(stone, client.Sale(b.dealer.Party())))
	return stone.Item
}

// checkMarks demands that the list and the inbox show exactly the stopped goods, which the book learns of only from the ledger.
func (b *business) checkMarks(row badNews, item ledger.ItemID) {
	for _, command := range []string{"list --contested", "inbox"} {
		output := b.shell("custody "+command+" -o json", b.env...)
		if isShown := strings.Contains(output, item.String()); isShown != (row.stops != "") {
			b.t.Errorf("%s: 'custody %s' shows the stone: %t\n%.3000s", row.name, command, isShown, output)
		}
	}
}

func (b *business) byCommand(m move) []string {
	command := fmt.Sprintf("custody send %s --to %s --mode sale", m.item, b.dealers[0].Party())
	if m.isAccept {
		command = "custody receive " + m.item.String()
	}
	output, err := shell(b.t, command+" -o json", b.env...)
	if err == nil {
		return nil
	}
	var failure struct{ Error struct{ Accept []string } }
	_, object, _ := strings.Cut(output, "{") // after the warnings
	if json.Unmarshal([]byte("{"+object), &failure) != nil || failure.Error.Accept == nil {
		b.t.Fatalf("%s: %v\n%s", command, err, output)
	}
	b.shell(command+" --accept "+strings.Join(failure.Error.Accept, ","), b.env...)
	return failure.Error.Accept
}

func (b *business) byAPI(m move) (stops []string) {
	path := "/shipments"
	body := map[string]any{"kind": "sale", "to": b.dealers[0].Party().String(), "lines": []any{map[string]any{"item": m.item.String()}}}
	if m.isAccept {
		b.shell("custody inbox", b.env...) // the server would sync only after a while
		_, latest := b.ask(http.MethodGet, "/shipments?limit=1", nil)
		var list struct{ Shipments []struct{ ID string } }
		if json.Unmarshal([]byte(latest), &list) != nil || len(list.Shipments) == 0 {
			b.t.Fatal(latest)
		}
		path, body = "/shipments/"+list.Shipments[0].ID+"/answer", map[string]any{"take": "all"}
	}
	isDone, answer := b.ask(http.MethodPost, path, body)
	if isDone {
		return nil
	}
	var problem struct {
		Warnings []struct {
			Code  string
			Stops bool
		}
	}
	b.must(json.Unmarshal([]byte(answer), &problem))
	for _, warning := range problem.Warnings {
		if warning.Stops {
			stops = append(stops, warning.Code)
		}
	}
	body["accept"] = stops
	if isDone, again := b.ask(http.MethodPost, path, body); !isDone {
		b.t.Fatalf("%s: %s, and then %s", path, answer, again)
	}
	return stops
}

func (b *business) ask(method, path string, body any) (isDone bool, answer string) {
	text, err := json.Marshal(body)
	if b.must(err); body == nil {
		text = nil
	}
	request, err := http.NewRequestWithContext(b.ctx, method, "http://"+b.api+"/v1"+path, bytes.NewReader(text))
	b.must(err)
	b.requests++
	request.Header = http.Header{"Authorization": {b.apiAuth}, "Content-Type": {"application/json"}, "Idempotency-Key": {fmt.Sprint("key-", b.requests)}}
	response, err := http.DefaultClient.Do(request)
	b.must(err)
	defer response.Body.Close()
	text, err = io.ReadAll(response.Body)
	b.must(err)
	return response.StatusCode < http.StatusBadRequest, string(text)
}

// sign returns the event of a move, for either library to send.
func (b *business) sign(m move) ledger.SignedEvent {
	response, err := b.dealer.GetItem(b.ctx, m.item, client.Linearizable)
	b.must(err)
	view, supplier := response.Item, b.dealers[0].Party()
	event, err := b.dealer.Offer(client.RefOf(view), client.Sale(supplier))
	if m.isAccept {
		event, err = b.dealer.Accept(client.RefOf(view), ledger.EventID(view.OpenOffers[0].EventId), supplier)
	}
	b.must(err)
	return event
}

func (b *business) byGo(m move) (stops []string) {
	event := b.sign(m)
	_, err := b.dealer.Record(b.ctx, event)
	if stopped, ok := errors.AsType[*client.Stopped](err); ok {
		var codes []summary.Code
		for _, stop := range stopped.Stops {
			codes, stops = append(codes, stop.Code), append(stops, string(stop.Code))
		}
		_, err = b.dealer.RecordDespite(b.ctx, codes, event)
	}
	b.must(err)
	return stops
}

func (m *market) typeScriptDoor() door {
	m.buildAsTheGuideSays("TypeScript")
	program := exec.CommandContext(m.ctx, "node", filepath.Join(repository, packageFolder, "generated/js/test/doors.js"), m.GenesisPath(), m.dir+"/passphrase")
	program.Stderr = m.t.Output()
	input, err := program.StdinPipe()
	m.must(err)
	output, err := program.StdoutPipe()
	m.must(err)
	m.must(program.Start())
	m.t.Cleanup(func() { m.must(errors.Join(input.Close(), program.Wait())) })
	lines := bufio.NewReader(output)
	return func(b *business, move move) []string {
		event := b.sign(move)
		m.must(json.NewEncoder(input).Encode(map[string]any{"key": b.key, "event": event.Event, "signature": event.Signatures[0]}))
		line, err := lines.ReadString('\n')
		m.must(err)
		return strings.Fields(line)
	}
}
