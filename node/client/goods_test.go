package client_test

import (
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestChecksWithoutANodeNeverRefuseWhatTheLedgerTakes(t *testing.T) {
	cast, _ := ledgertest.New(t, 2).Cast(1)
	author, caught := madeUpDealer(t), 0
	for seed := range uint64(20) {
		world := play.New(cast, play.Options{Seed: seed, Mix: play.Everything, StepMs: 3_600_000})
		for range 100 {
			step := world.Next()
			err := client.CheckEvent(step.Signed[0], time.UnixMilli(int64(step.At)))
			if step.Got != nil {
				if err != nil {
					caught++
				}
				continue
			}
			if goods, ok := step.Submission[0].Body.(*custodyv1.ItemRegister); ok && err == nil {
				_, err = author.Register(goods)
			}
			if err != nil {
				t.Errorf("seed %d, %s: %v", seed, step.Action, err)
			}
		}
	}
	if caught == 0 {
		t.Error("none of the wrong events was caught")
	}
}

func madeUpDealer(t *testing.T) *client.Dealer {
	t.Helper()
	l := ledgertest.New(t, 2, ledgertest.Loopback)
	dealer, err := client.NewDealer(client.Config{Genesis: l.File}, keyfile.Key{Private: l.Founders[0].Key, Party: ledger.PartyID{1}, ReferenceSecret: []byte{1}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { dealer.Close() })
	return dealer
}

func TestMistakesAreNamedBeforeAnythingIsSent(t *testing.T) {
	dealer := madeUpDealer(t)
	_, err := dealer.Register(&custodyv1.ItemRegister{})
	for _, field := range []string{"material", "form", "nature", "stage", "mass.micrograms", "mass.basis", "acquisition", "origin"} {
		if !errors.Is(err, client.ErrRefused) || !strings.Contains(err.Error(), field+" (") {
			t.Errorf("%s is not asked for: %v", field, err)
		}
	}
	goods := must(dealer.NaturalDiamond("A-1", "1.01"))
	for _, unacquired := range []*custodyv1.ItemRegister{goods, {Form: custodyv1.Form_FORM_PIECE}} {
		_, err := dealer.Register(unacquired)
		if refused, ok := errors.AsType[*client.Refused](err); !ok || refused.Field != "item_register.acquisition" {
			t.Errorf("a registration without its acquisition ended with %v", err)
		}
	}
	goods.Acquisition = custodyv1.Acquisition_ACQUISITION_PRODUCED
	goods.Description = &custodyv1.Description{Shape: "Round"} // which the dealer rewrites in its own copy
	stone := must(dealer.Register(goods))
	if goods.Description.Shape != "Round" {
		t.Error("the dealer has changed its caller's goods")
	}
	if err := client.CheckEvent(stone, time.Now()); err != nil {
		t.Error(err)
	}
	toSelf := must(dealer.Offer(client.RegisteredRef(stone), client.Sale(dealer.Party())))
	stone.Signatures = toSelf.Signatures
	for reason, event := range map[ledger.Reason]ledger.SignedEvent{ledger.SelfTransfer: toSelf, ledger.BadSignature: stone} {
		if err := client.CheckEvent(event, time.Now()); !errors.Is(err, &client.Refused{Reason: reason}) {
			t.Errorf("expected %s: %v", reason, err)
		}
	}
}

func TestCaratsAreExact(t *testing.T) {
	for text, want := range map[string]uint64{"1.01": 202_000, "0.29": 58_000, "0.000005": 1, "0.000006": 0, "1e3": 0, "1,01": 0, "0": 0, "": 0} {
		if got, err := client.Carats(text); got != want || (err != nil) != (want == 0) {
			t.Errorf("%q: %d, %v", text, got, err)
		}
	}
}

func TestDocAndExampleShowTheFirstProgram(t *testing.T) {
	program := string(must(os.ReadFile("../../scripts/first/go/main.go")))
	doc := regexp.MustCompile(`(?m)^//\t?`).ReplaceAllString(string(must(os.ReadFile("doc.go"))), "")
	_, body, _ := strings.Cut(program, "func main()")
	if !strings.Contains(doc, program) || !strings.HasSuffix(string(must(os.ReadFile("example_test.go"))), body) {
		t.Error("doc.go, example_test.go and scripts/first/go differ")
	}
}
