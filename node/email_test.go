package node

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract/login"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	"github.com/custodyledger/custodyledger/node/office/email/emailtest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The customer belongs to another association, and its dispute is recorded while the members' node is down.
func TestNoticesOfMailAndWarningsOutlastARestart(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	c, server := found(t), emailtest.Start(t)
	home, other := c.members[0], c.members[1]
	home.config.SMTP = config.SMTP{Server: server.Address, Security: "none", From: "ledger@guild-a.example.org"}
	c.start(c.members...)
	c.awaitReady(c.members...)
	callMail := func(dealer trade.Dealer, call func(context.Context, custodyv1.MailServiceClient) error) {
		shown, err := login.New(c.id, dealer.Party(), dealer.Key, time.Now().Add(time.Hour), rand.Reader)
		must(t, err)
		cl, err := client.New(client.Config{Genesis: c.genesis, Addresses: []string{other.running.Addresses().Client},
			Login: func(context.Context) (*tls.Certificate, error) { return &shown, nil }})
		must(t, err)
		defer cl.Close()
		must(t, cl.CallMail(t.Context(), home.id(), call))
	}
	customer, err := trade.NewDealer(c.id, "customer")
	must(t, err)
	admission, legalName, err := customer.Admit(other.governance, "BE", custodyv1.Role_ROLE_DEALER)
	must(t, err)
	c.record(home, c.submission(admission, legalName))
	supplier, owner := c.dealer(home, "supplier"), c.dealer(home, "owner")
	for _, member := range []trade.Dealer{supplier, owner} {
		callMail(member, func(ctx context.Context, mail custodyv1.MailServiceClient) error {
			return second(mail.SetNoticeAddress(ctx, &custodyv1.SetNoticeAddressRequest{Address: member.Name + "@example.org"}))
		})
	}

	offerStone := func(seller trade.Dealer) (ledger.ItemID, ledger.EventID) {
		goods := c.registration(seller)
		c.record(home, c.submission(goods))
		offer, err := seller.Offer(client.RegisteredRef(goods), client.Sale(customer.Party()))
		must(t, err)
		return client.RegisteredItem(goods), c.record(home, c.submission(offer)).Event
	}
	_, sale := offerStone(supplier)
	disputed, _ := offerStone(owner)
	callMail(customer, func(ctx context.Context, mail custodyv1.MailServiceClient) error {
		to, digest := supplier.Party(), sha256.Sum256([]byte("x"))
		return second(mail.PutMail(ctx, &custodyv1.PutMailRequest{
			To: to[:], Id: digest[:16], Trade: sale[:], Size: 1, Digest: digest[:], Audience: digest[:16], Data: []byte("x"),
		}))
	})
	c.stop(home)
	draft, err := customer.Draft(ledger.EventOf(&custodyv1.Dispute{Item: disputed[:], Ground: custodyv1.DisputeGround_DISPUTE_GROUND_TITLE}), nil)
	must(t, err)
	dispute, err := draft.Signed()
	must(t, err)
	c.record(other, c.submission(dispute))
	c.start(home)
	eventually(t, func() error {
		if len(server.To("supplier@example.org")) < 2 || len(server.To("owner@example.org")) < 2 {
			return errors.New("no notice has followed the first message")
		}
		return nil
	})
}
