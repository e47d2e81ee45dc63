package node

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract/login"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestRevokedKeyIsCutOffEverywhere: when a key is revoked, every node ends what its owner
// watches, and none lists anything for it any more.
func TestRevokedKeyIsCutOffEverywhere(t *testing.T) {
	t.Parallel()
	c := serve(t)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()

	dealer, err := trade.NewDealer(c.id, "dealer.example.org")
	must(t, err)
	admission, opening, err := dealer.Admit(c.members[0].governance, "BE", custodyv1.Role_ROLE_DEALER)
	must(t, err)
	shown, err := login.New(c.id, dealer.Party(), dealer.Key, time.Now().Add(login.Lifetime), rand.Reader)
	must(t, err)
	second, err := trade.NewDealer(c.id, "dealer.example.org") // its key only: the first one of a party cannot revoke itself alone
	must(t, err)

	all := make([]*client.Client, len(c.members))
	for i, m := range c.members {
		all[i], err = client.New(client.Config{
			Genesis: c.genesis, Addresses: []string{m.id() + "=" + m.running.Addresses().Client},
			Login: func(context.Context) (*tls.Certificate, error) { return &shown, nil },
		})
		must(t, err)
		defer all[i].Close()
	}
	_, err = all[0].Append(ctx, admission, opening)
	must(t, err)
	add, err := dealer.KeyAdd(second.Key.Public(), 0x7f)
	must(t, err)
	must(t, add.Sign(second.Key))
	added, err := add.Signed()
	must(t, err)
	receipt, err := all[0].Append(ctx, added)
	must(t, err)

	watching, ended := make(chan int), make(chan error)
	for i, one := range all {
		go func() {
			told := false
			for _, err := range one.WatchMine(ctx, 0) {
				if err != nil {
					ended <- err
					return
				}
				if !told {
					told = true
					watching <- i
				}
			}
			ended <- nil
		}()
	}
	for range all {
		<-watching
	}
	revocation, err := dealer.KeyRevoke(dealer.Key.Public().ID(), custodyv1.RevokeReason_REVOKE_REASON_LOST)
	must(t, err)
	_, err = all[0].Append(ctx, revocation)
	must(t, err)
	began := time.Now()
	for range all {
		if err := <-ended; !errors.Is(err, &client.Refused{Reason: client.ReasonLoginInvalid}) {
			t.Errorf("a watch ended with %v", err)
		}
	}
	t.Logf("all were cut off %v after the receipt", time.Since(began))
	party := dealer.Party()
	for i, one := range all {
		for _, err := range one.ListItems(ctx, client.ItemQuery{Holder: &party}, client.AtLeastSize(receipt.Index+2)) {
			if !errors.Is(err, &client.Refused{Reason: client.ReasonLoginInvalid}) {
				t.Errorf("node %d lists for a revoked key: %v", i, err)
			}
		}
	}
}
