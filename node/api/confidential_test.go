package api_test

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc/metadata"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/web"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Made-up weights in micrograms, each recognizable in a reply.
const (
	roughMass   = 31_000_019
	stoneMass   = 200_000
	siblingMass = 9_100_033
	parcelMass  = 10_000_079
	rivalMass   = 1_000_003
	partMass    = 400_000
)

// chain is a mine, a cutter and a wholesaler, and the wholesaler's customers.
type chain struct {
	*market
	t *testing.T
}

// impatient ends a watch once it has sent the past.
type impatient struct{ *apitest.Backend }

func (impatient) WaitSize(context.Context, uint64) error { return context.Canceled }

// newChain plays the trade up to the wholesaler's purchase of a stone, a ring and a parcel.
func newChain(t *testing.T, founding func(*ledger.Genesis)) chain {
	c := chain{newMarket(t, founding), t}
	for _, name := range []string{"mine", "cutter", "wholesaler", "prospect"} {
		c.parties[name] = c.Dealer()
	}
	c.server = c.Serve(0, impatient{c.Backend}, func(config *api.Config) {
		config.Finality = c.Backend
		config.StatementSigner = apitest.StatementSigner{World: c.World, Nodes: []int{0, 1}}
		config.Clock = c.Now
	})
	rough := apitest.Stone()
	rough.Stage = custodyv1.Stage_STAGE_ROUGH
	rough.Form = custodyv1.Form_FORM_COUNTED_PARCEL
	rough.Count = 103
	rough.Description = nil
	rough.Mass = mass(roughMass)
	rough.Origin[0].Micrograms = roughMass
	c.create("rough", "mine", ledger.EventOf(rough))
	c.pass("rough", "mine", "cutter", sale)
	cut := &custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_CUT, Inputs: []*custodyv1.ItemRef{c.named("rough")},
		Balances: []*custodyv1.Balance{{Material: rough.Material, LossMicrograms: roughMass - 2*stoneMass - siblingMass - parcelMass}},
	}
	for _, micrograms := range []uint64{stoneMass, stoneMass, siblingMass, parcelMass} {
		cut.Outputs = append(cut.Outputs, &custodyv1.Output{
			Material: rough.Material, Form: apitest.Stone().Form, Nature: rough.Nature, Stage: custodyv1.Stage_STAGE_POLISHED, Mass: mass(micrograms),
		})
	}
	cut.Outputs[3].Form = rough.Form
	cut.Outputs[3].Count = 100
	event, _ := c.transform("cutter", cut)
	for i, name := range []string{"stone", "set stone", "sibling", "parcel"} {
		c.made(name, event, uint32(i))
	}
	c.advance("parcel", "cutter", ledger.EventOf(&custodyv1.Correct{Item: c.named("parcel"), Reason: 1, ProcessedIn: "IN"}))
	c.file("stone", "cutter", gradingReport, "GIA", madeUpNumber)
	c.file("stone", "cutter", custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE, "Example Cutters", "INVOICE4711")
	c.set("set stone", "ring", "cutter")
	for _, name := range []string{"stone", "ring", "parcel"} {
		c.pass(name, "cutter", "wholesaler", sale)
	}
	return c
}

func (c chain) id(party string) []byte {
	id := c.parties[party].Party()
	return id[:]
}

func (c chain) offerPart(to string, micrograms uint64) *custodyv1.Portion {
	part := &custodyv1.Portion{Micrograms: micrograms, Count: 4}
	c.advance("parcel", "wholesaler", ledger.EventOf(&custodyv1.Offer{
		Item: c.named("parcel"), To: c.id(to), Mode: sale, ExpiresAtMs: c.Backend.Time() + 3_600_000, Part: part,
	}))
	return part
}

func (c chain) sellPart(name, to string, micrograms uint64) {
	part := c.offerPart(to, micrograms)
	ref := c.named("parcel")
	c.advance("parcel", to, ledger.EventOf(&custodyv1.Accept{Item: ref, Offer: ref.Prev, From: c.id("wholesaler"), Received: part}))
	c.made(name, c.prev[c.items["parcel"]], 0)
}

// trade plays the wholesaler's dealings with its customers.
func (c chain) trade() {
	c.pass("stone", "wholesaler", "rival", memo)
	c.pass("stone", "rival", "wholesaler", giveBack)
	offer := c.offer("stone", "wholesaler", "prospect", sale)
	c.advance("stone", "prospect", ledger.EventOf(&custodyv1.Decline{Item: c.named("stone"), Offer: offer[:], Reason: 1}))
	c.pass("stone", "wholesaler", "buyer", sale)
	c.file("stone", "cutter", custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE, "Example Cutters", "INVOICE4712")
	c.sell("stone", "buyer")
	c.sellPart("rival's part", "rival", rivalMass)
	c.sellPart("part", "buyer", partMass)
	c.offerPart("prospect", partMass)
	c.pass("ring", "wholesaler", "holder", custodyv1.Mode_MODE_CARRIER)
	c.offer("ring", "wholesaler", "prospect", custodyv1.Mode_MODE_TITLE)
	c.pass("sibling", "cutter", "wholesaler", sale)
	c.pass("sibling", "wholesaler", "last", memo)
	c.Finalize()
}

func (c chain) client(party string) *client.Client {
	return c.Client(func(config *client.Config) {
		config.Login = func(context.Context) (*tls.Certificate, error) { return c.Login(c.parties[party].Party()), nil }
	}, c.server)
}

func (c chain) link(party string, item ledger.ItemID) string {
	link := ledger.ShareLink{Item: item, Expires: uint32(time.Now().Add(time.Hour).Unix())}
	token, err := link.Sign(c.Ledger, c.KeyOf(c.parties[party].Party()))
	c.check(err)
	return token
}

func (c chain) get(path string) *httptest.ResponseRecorder {
	site := web.Handler(web.Config{Links: c.server.AnswerLink, Ledger: c.Ledger, Log: c.Backend.Store, OpenReads: true, Logger: slog.New(slog.DiscardHandler)})
	answer := httptest.NewRecorder()
	site.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, path, nil))
	return answer
}

func (c chain) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func refusedFor(err error) ledger.Reason {
	if refused, ok := errors.AsType[*client.Refused](err); ok {
		return refused.Reason
	}
	if err != nil {
		return ledger.Reason(err.Error())
	}
	return ""
}

func TestWhatSurvivesTheVote(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	c := newChain(t, ledgertest.OnVersion4)
	c.sellPart("old part", "maker", partMass)
	if from, err := c.client("buyer").Confidential(t.Context()); from != 0 || err != nil {
		t.Errorf("before the vote: %d, %v", from, err)
	}
	c.VoteConfidential()
	if from, err := c.client("buyer").Confidential(t.Context()); from != c.Backend.Store.Governance().Since+1 {
		t.Errorf("after the vote: %d, %v", from, err)
	}
	c.sell("old part", "maker")
	c.register("own", "buyer")
	c.trade()
	const confidential = client.ReasonConfidential
	for _, test := range []struct {
		who, item string
		bundle    ledger.Reason
		link      int // status of the link
	}{
		{"maker", "old part", "", 200}, {"maker", "parcel", "", 200}, {"maker", "rough", "", 200},
		{"cutter", "stone", "", 200}, {"cutter", "set stone", "", 200}, {"cutter", "sibling", "", 200},
		{"wholesaler", "stone", "", 200}, {"wholesaler", "parcel", "", 200}, {"wholesaler", "ring", "", 200},
		{"wholesaler", "rough", "", 200}, {"wholesaler", "sibling", confidential, 200},
		{"buyer", "own", "", 200}, {"buyer", "stone", confidential, 200}, {"buyer", "part", confidential, 200},
		{"buyer", "parcel", client.ReasonNotFound, 404}, {"prospect", "set stone", confidential, 200},
	} {
		_, _, err := c.client(test.who).Bundle(t.Context(), c.items[test.item])
		token := c.link(test.who, c.items[test.item])
		if status := c.get("/C/" + token).Code; refusedFor(err) != test.bundle || status != test.link {
			t.Errorf("%v: bundle %v, link %d", test, err, status)
		}
		_, _, err = c.client("rival").LinkedSummary(t.Context(), token)
		if want := test.link != 404; (err == nil) != want || signed.IsFile(c.get("/C/"+token+".summary").Body.Bytes()) != want {
			t.Errorf("%v: the link's summary: %v", test, err)
		}
		for _, err := range c.client(test.who).History(t.Context(), c.items[test.item], client.Linearizable) {
			if err != nil && !errors.Is(err, client.ErrPartial) && test.link != 404 {
				t.Errorf("%v: history: %v", test, err)
			}
		}
	}
}

func TestVoteEndsOpenReads(t *testing.T) {
	t.Parallel()
	m := newMarket(t, ledgertest.OnVersion4)
	open := m.Serve(1, m.Backend, func(c *api.Config) {
		c.OpenReads = true
		c.Governance = m.Backend.Store.Governance
	})
	item, stranger := m.register("stone", "maker"), m.Client(apitest.AsStranger, open)
	if _, err := stranger.GetItem(t.Context(), item, client.Linearizable); err != nil {
		t.Fatal(err)
	}
	ctx := metadata.AppendToOutgoingContext(t.Context(), contract.RulesVersionHeader, "4")
	watch, err := custodyv1.NewLedgerServiceClient(connectAs(t, open, nil)).Watch(ctx, &custodyv1.WatchRequest{})
	if err == nil {
		_, err = watch.Recv()
	}
	if err != nil {
		t.Fatal(err)
	}
	m.VoteConfidential()
	m.offer("stone", "maker", "buyer", sale)
	for response, err := watch.Recv(); err == nil; response, err = watch.Recv() {
		if response.Entry.Index >= m.Backend.Store.Governance().ConfidentialFrom() {
			t.Fatal("a stranger's watch went on into confidential trade")
		}
	}
	if _, err := stranger.GetItem(t.Context(), item, client.Linearizable); refusedFor(err) != client.ReasonReadsClosed {
		t.Errorf("after the vote: %v", err)
	}
}

func TestConfidentialReadsSuffice(t *testing.T) {
	t.Parallel()
	c := newChain(t, ledgertest.Confidential)
	stone := c.viewAs(t, "wholesaler", c.named("stone").Item)
	if d := stone.Documents; !stone.Confidential || len(d) != 2 || d[0].Document.Number != madeUpNumber || d[1].Document.Number != "" {
		t.Errorf("documents: %v", stone)
	}
	c.trade()
	for who, item := range map[string]string{"buyer": "part", "prospect": "parcel"} {
		view := c.viewAs(t, who, c.named(item).Item)
		stated, err := c.client(who).FinalItem(t.Context(), c.items[item])
		c.check(err)
		if view.Details.ProcessedIn != "IN" || view.Matter.Micrograms != partMass || stated.Statement.Micrograms != partMass {
			t.Errorf("%s: %v, stated %+v", who, view, stated.Statement)
		}
	}
	sold := c.prev[c.items["stone"]]
	for who, want := range map[string]ledger.Reason{"buyer": "", "wholesaler": client.ReasonConfidential} {
		if _, _, err := c.client(who).Receipt(t.Context(), sold, client.Linearizable); refusedFor(err) != want {
			t.Errorf("receipt for %s: %v", who, err)
		}
	}
	event := c.Register(c.parties["buyer"])
	c.Record(event)
	_, err := c.Client(nil, c.server).ReceiptState(t.Context(), client.ReceiptQuery{Event: event.ID(), Signed: &event})
	c.check(err)

	repair := c.advance("stone", "buyer", ledger.EventOf(&custodyv1.Repair{Item: c.named("stone")}))
	c.advance("stone", "buyer", ledger.EventOf(&custodyv1.Repair{Item: c.named("stone"), HandBack: true}))
	for who, seesRepair := range map[string]bool{"buyer": true, "wholesaler": false} {
		found, err := c.client(who).Summaries(t.Context(), c.items["stone"])
		if s := found[c.items["stone"]]; s == nil || (s.CutOff >= repair) != seesRepair {
			t.Errorf("summary since the repair for %s: %+v, %v", who, s, err)
		}
	}
	ref := c.named("parcel")
	c.advance("parcel", "prospect", ledger.EventOf(&custodyv1.Decline{Item: ref, Offer: ref.Prev, Reason: 1}))
	if found, err := c.client("prospect").Summaries(t.Context(), c.items["parcel"]); len(found) > 0 || err != nil {
		t.Errorf("after declining: %v, %v", found, err)
	}
}

func TestEndorsement(t *testing.T) {
	t.Parallel()
	c := newChain(t, ledgertest.Confidential)
	subject := func(who, item string) signed.Subject {
		found, err := c.client(who).Summaries(t.Context(), c.items[item])
		c.check(err)
		return found[c.items[item]].Subject
	}
	declarant := func(who string) signed.Declarant {
		return signed.Declarant{Party: c.parties[who].Party(), Key: c.parties[who].Key().ID(), Manifest: [32]byte{1}}
	}
	whole := subject("wholesaler", "parcel")
	c.trade()
	for who, want := range map[string]map[signed.Subject]signed.Relation{
		"wholesaler": {whole: signed.Outdated, subject("wholesaler", "set stone"): signed.Owner, subject("wholesaler", "stone"): signed.FormerOwner},
		"cutter":     {subject("cutter", "set stone"): signed.FormerOwner, subject("buyer", "stone"): signed.Unrelated},
		"buyer":      {subject("buyer", "stone"): signed.Seller, subject("buyer", "part"): signed.Owner, whole: signed.Unrelated, {}: signed.Unrelated},
		"holder":     {subject("holder", "ring"): signed.Holder},
		"prospect": {
			subject("prospect", "parcel"): signed.Offered, subject("prospect", "ring"): signed.Offered, subject("wholesaler", "parcel"): signed.Unrelated,
		},
	} {
		goods := slices.Collect(maps.Keys(want))
		_, e, err := c.client(who).Endorse(t.Context(), declarant(who), goods)
		c.check(err)
		for i, got := range e.Relations {
			if got != want[goods[i]] {
				t.Errorf("%s: %s, want %s", who, got, want[goods[i]])
			}
		}
	}

	d, goods := declarant("buyer"), slices.Repeat([]signed.Subject{subject("buyer", "part")}, signed.RunGoods+1)
	file, _, err := c.client("buyer").Endorse(t.Context(), d, goods)
	c.check(err)
	trust, err := bundle.TrustGenesis(c.File)
	c.check(err)
	refuses := func(what string, file []byte, d signed.Declarant, goods []signed.Subject) {
		if _, err := signed.VerifyEndorsement(file, trust, d, goods); !errors.Is(err, signed.ErrEndorsement) {
			t.Errorf("%s: %v", what, err)
		}
	}
	refuses("another declarant", file, declarant("rival"), goods)
	refuses("another manifest", file, signed.Declarant{Party: d.Party, Key: d.Key}, goods)
	refuses("fewer goods", file, d, goods[1:])
	refuses("other goods", file, d, append(slices.Clone(goods[1:]), whole))
	refuses("cut short", file[:len(file)-1], d, goods)
	file[len(file)-1] ^= 1
	refuses("altered", file, d, goods)
	d.Key = declarant("rival").Key
	for d, want := range map[signed.Declarant]ledger.Reason{d: client.ReasonInvalidArgument, declarant("rival"): client.ReasonNotPermitted} {
		if _, _, err := c.client("buyer").Endorse(t.Context(), d, goods[:1]); refusedFor(err) != want {
			t.Errorf("%v, want %s", err, want)
		}
	}
}
