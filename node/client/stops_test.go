package client_test

import (
	"context"
	"crypto/tls"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const madeUpProducer = "Example Mining"

// recallWorld is a ledger with confidential trade, and two dealers.
type recallWorld struct {
	*apitest.World
	seller, buyer *client.Dealer
}

func newRecallWorld(t *testing.T) recallWorld {
	w := apitest.New(t, ledgertest.OnVersion5)
	w.VoteConfidential()
	server := exampleNode(w)
	newDealer := func() *client.Dealer {
		author := w.Dealer()
		return client.DealerOf(w.Client(func(c *client.Config) {
			c.Login = func(context.Context) (*tls.Certificate, error) { return w.Login(author.Party()), nil }
		}, server), author)
	}
	return recallWorld{w, newDealer(), newDealer()}
}

// stone registers a stone of the seller.
func (w recallWorld) stone(producer string) ledger.ItemRef {
	goods := apitest.Stone()
	goods.Origin = []*custodyv1.OriginComponent{{
		Micrograms: goods.Mass.Micrograms, Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: []string{"BW"}, Producer: producer,
	}}
	event := must(w.seller.Register(goods))
	must(w.seller.Record(w.TB.Context(), event))
	return client.RegisteredRef(event)
}

func (w recallWorld) offer(stone ledger.ItemRef) ledger.SignedEvent {
	return w.Offer(w.seller.Author, stone.Item, stone.Prev, w.buyer.Party())
}

// recall records a recall, and returns the index of its entry.
func (w recallWorld) recall(body *custodyv1.Recall) uint64 {
	second := w.Association(1).Party()
	body.Ground, body.Second = custodyv1.RecallGround_RECALL_GROUND_SANCTIONS, second[:]
	draft := must(w.Association(0).Draft(ledger.EventOf(body), nil, w.Governance[1].Public()))
	if err := draft.Sign(w.Governance[1]); err != nil {
		w.TB.Fatal(err)
	}
	index := w.Record(must(draft.Signed()))[0].Index
	w.Finalize(0, 1)
	return index
}

func TestDealerSendsNoGoodsWithAStop(t *testing.T) {
	w, ctx := newRecallWorld(t), t.Context()
	clean, kept, offered := w.stone("Another Mine"), w.stone(madeUpProducer), w.stone(madeUpProducer)
	earlier := w.offer(offered)
	must(w.seller.Record(ctx, earlier))
	w.recall(&custodyv1.Recall{Producer: madeUpProducer})

	offer := w.offer(kept)
	view := must(w.buyer.GetItem(ctx, offered.Item, client.Linearizable)).Item
	acceptance := must(w.buyer.Accept(client.RefOf(view), earlier.ID(), w.seller.Party()))
	release := must(w.seller.Release(kept, custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, "US"))
	stream := w.seller.Stream(ctx, 0, func(client.Result) {})
	defer stream.Close()
	errorOf := func(_ any, err error) error { return err }
	for name, err := range map[string]error{
		"an offer":         errorOf(w.seller.Record(ctx, offer)),
		"a promised offer": errorOf(w.seller.AppendReceived(ctx, offer)),
		"a streamed offer": errorOf(stream.Send(client.Write{Event: offer})),
		"another override": errorOf(w.seller.RecordDespite(ctx, []summary.Code{summary.Stolen}, offer)),
		"a release":        errorOf(w.seller.Append(ctx, release)),
		"an acceptance":    errorOf(w.buyer.Record(ctx, acceptance)),
	} {
		stopped, ok := errors.AsType[*client.Stopped](err)
		if !ok || !stopped.Stops.Has(summary.Recalled) || !errors.Is(err, client.ErrRefused) {
			t.Errorf("%s of a recalled stone ended with %v", name, err)
		}
	}
	_, err := w.seller.AppendGroup(ctx, []client.Write{{Event: w.offer(clean)}, {Event: offer}})
	if refused, ok := errors.AsType[*client.Refused](err); !ok || refused.Event != 1 {
		t.Errorf("a group whose second stone is recalled ended with %v", err)
	}
	_, err = w.seller.AppendGroup(ctx, []client.Write{{Event: offer, Despite: []summary.Code{summary.Recalled}}, {Event: release}})
	if stopped, ok := errors.AsType[*client.Stopped](err); !ok || stopped.Event != 1 {
		t.Errorf("a group in which only the first event accepts the recall ended with %v", err)
	}
	_, err = w.seller.Record(ctx, w.offer(ledger.ItemRef{Item: ledger.ItemID{1}, Prev: ledger.EventID{1}}))
	if stopped, ok := errors.AsType[*client.Stopped](err); !ok || !stopped.Stops.Has(summary.NotChecked) {
		t.Errorf("an offer of goods without a summary ended with %v", err)
	}

	for name, err := range map[string]error{
		"an offer of another stone":        errorOf(w.seller.Record(ctx, w.offer(clean))),
		"a repeat of a recorded offer":     errorOf(w.seller.Record(ctx, earlier)),
		"an offer that accepts the recall": errorOf(w.seller.RecordDespite(ctx, []summary.Code{summary.Recalled}, offer)),
	} {
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestDealerDescribesItemsWithTheirStops(t *testing.T) {
	w, ctx := newRecallWorld(t), t.Context()
	clean, recalled := w.stone("Another Mine").Item, w.stone(madeUpProducer).Item
	w.recall(&custodyv1.Recall{Producer: madeUpProducer})

	var views []*custodyv1.ItemView
	for _, item := range []ledger.ItemID{clean, recalled} {
		views = append(views, must(w.seller.GetItem(ctx, item, client.Linearizable)).Item, must(w.seller.FinalItem(ctx, item)).Item)
	}
	for view, err := range w.seller.ListItems(ctx, client.ItemQuery{Owner: new(w.seller.Party())}, client.Linearizable) {
		views = append(views, must(view, err))
	}
	if len(views) != 6 {
		t.Fatalf("got %d views, want 6", len(views))
	}
	for i, view := range views {
		want := ledger.ItemID(view.Item) == recalled
		if view.Recalled != want || slices.Contains(view.GetNews().GetCodes(), "recalled") != want {
			t.Errorf("view %d has recalled %t and the news %v, want recalled %t", i, view.Recalled, view.News, want)
		}
	}
}

func TestWatchChangesWakesForRecalls(t *testing.T) {
	w := newRecallWorld(t)
	byProducer, byID := w.stone(madeUpProducer).Item, w.stone("Another Mine").Item
	from := must(w.seller.Status(t.Context())).Size
	wanted := []ledger.ItemID{byProducer, byID}
	index := w.recall(&custodyv1.Recall{Producer: madeUpProducer})
	for changes, err := range w.seller.WatchChanges(t.Context(), from) {
		if err != nil || !slices.Equal(changes.Items, wanted[:1]) || changes.Next != index+1 {
			t.Fatalf("the watch gave %v and %v, want the item %s and the index %d", changes, err, wanted[0], index+1)
		}
		if wanted = wanted[1:]; len(wanted) == 0 {
			break
		}
		index = w.recall(&custodyv1.Recall{Item: byID[:]})
	}
}

func TestOffereeHearsOnlyOfNewsDuringItsOffer(t *testing.T) {
	w, ctx := newRecallWorld(t), t.Context()
	offered, later, withdrawn := w.stone(madeUpProducer), w.stone(madeUpProducer), w.stone(madeUpProducer)
	w.stone(madeUpProducer) // which is never offered
	ended := w.offer(withdrawn)
	must(w.seller.Record(ctx, w.offer(offered)))
	must(w.seller.Record(ctx, ended))
	view := must(w.seller.GetItem(ctx, withdrawn.Item, client.Linearizable)).Item
	must(w.seller.Record(ctx, must(w.seller.Withdraw(client.RefOf(view), ended.ID()))))
	index := w.recall(&custodyv1.Recall{Producer: madeUpProducer})
	must(w.seller.RecordDespite(ctx, []summary.Code{summary.Recalled}, w.offer(later)))

	for since, want := range map[uint64][]ledger.ItemID{1: {offered.Item}, index: {offered.Item}, index + 1: nil} {
		if got := must(w.buyer.ListChangedSummaries(ctx, w.buyer.Party(), since)); got.All || !slices.Equal(got.Items, want) {
			t.Errorf("since entry %d, the buyer hears of %v, want %v", since, got, want)
		}
	}
}

func TestStoppedAdvisesOnlyWhatTheLedgerAllows(t *testing.T) {
	for code, want := range map[summary.Code]bool{summary.Recalled: true, summary.Stolen: false, summary.Lost: false} {
		err := &client.Stopped{Stops: summary.Concerns{{Code: code}}}
		if strings.Contains(err.Error(), "RecordDespite") != want {
			t.Errorf("the stop %s has the message %q", code, err)
		}
	}
}
