package api_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"crypto/tls"
	"math"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func messageTo(to ledger.PartyID, trade ledger.EventID, data []byte) *custodyv1.PutMailRequest {
	digest := sha256.Sum256(data)
	return &custodyv1.PutMailRequest{
		To: to[:], Id: make([]byte, 16), Trade: trade[:], Size: uint64(len(data)), Digest: digest[:],
		Audience: []byte("sixteen bytes..."), Data: data,
	}
}

// invokeRaw is invoke for a connection with a login, which has the ordinary codec.
func invokeRaw(ctx context.Context, conn *grpc.ClientConn, method string, request []byte) error {
	return conn.Invoke(ctx, method, request, new([]byte), grpc.ForceCodecV2(rawCodec{}))
}

func TestMailNeedsAPartysLiveKey(t *testing.T) {
	w := apitest.New(t)
	reader, removed, dealer := w.Key(), w.Key(), w.Dealer()
	add, err := dealer.KeyAdd(removed.Public(), ledger.ScopesAll)
	if err != nil || add.Sign(removed) != nil {
		t.Fatal(err)
	}
	w.Record(w.Signed(add.Signed()))
	w.Record(w.Signed(dealer.KeyRevoke(removed.Public().ID(), custodyv1.RevokeReason_REVOKE_REASON_LOST)))
	server := w.Serve(0, w.Backend, func(c *api.Config) {
		c.OpenReads, c.LocalReads, c.Readers = true, true, oneReader{reader.Public()}
	})
	end := time.Now().Add(time.Hour)
	for want, login := range map[string]*tls.Certificate{
		"READS_CLOSED":  nil,
		"NOT_PERMITTED": w.LoginWith(w.Ledger, ledger.PartyID{}, reader, end),
		"LOGIN_INVALID": w.LoginWith(w.Ledger, dealer.Party(), removed, end),
	} {
		conn := connectAs(t, server, login)
		for _, m := range custodyv1.MailService_ServiceDesc.Methods {
			if got := problemOf(t, invokeRaw(t.Context(), conn, "/custody.v1.MailService/"+m.MethodName, nil)); got.reason != want {
				t.Errorf("%s: %+v, want %s", m.MethodName, got, want)
			}
		}
	}
}

type oneReader struct{ key sign.PublicKey }

func (r oneReader) Reader(id sign.KeyID) (api.Reader, bool) {
	return api.Reader{Public: r.key, Name: "clerk", Staff: true}, id == r.key.ID()
}
func (oneReader) Version() uint64 { return 1 }

func TestBadMailInput(t *testing.T) {
	suitetest.NeedLong(t)
	w := apitest.New(t)
	seller, buyer := w.Dealer(), w.Dealer()
	stone := w.Register(seller)
	offer := w.Offer(seller, ledger.NewItemID(stone.ID(), 0), stone.ID(), buyer.Party())
	w.Record(stone)
	w.Record(offer)
	conn := connectAs(t, w.Serve(0, w.Backend, nil), w.Login(seller.Party()))
	type put = custodyv1.PutMailRequest
	edited := func(edit func(*put)) *put {
		r := messageTo(buyer.Party(), offer.ID(), []byte("data"))
		edit(r)
		return r
	}
	named := func(name string) *put {
		return edited(func(r *put) { r.To, r.Id, r.Trade, r.Name = nil, nil, nil, name })
	}
	sized := func(n int) *put { return messageTo(buyer.Party(), offer.ID(), make([]byte, n)) }
	const invalid = "INVALID_ARGUMENT"
	id, party, registration := make([]byte, 16), make([]byte, 20), stone.ID()
	for i, test := range []struct {
		method  string
		request proto.Message
		want    string
	}{
		{"PutMail", sized(contract.MailChunkBytesMax), ""},
		{"PutMail", sized(contract.MailChunkBytesMax + 1), invalid},
		{"PutMail", sized(0), invalid},
		{"PutMail", edited(func(r *put) { r.Size = math.MaxUint64 }), string(ledger.TooLarge)},
		{"PutMail", edited(func(r *put) { r.Offset = math.MaxUint64 }), invalid},
		{"PutMail", edited(func(r *put) { r.Data = []byte("atad") }), invalid},
		{"PutMail", edited(func(r *put) { r.Audience = nil }), "MISSING_FIELD"},
		{"PutMail", edited(func(r *put) { r.Name = "both" }), invalid},
		{"PutMail", edited(func(r *put) { r.Trade = registration[:] }), "NOT_PERMITTED"},
		{"PutMail", edited(func(r *put) { r.Trade = nil }), "NOT_PERMITTED"},
		{"PutMail", edited(func(r *put) { r.To = party }), "NOT_PERMITTED"},
		{"PutMail", named(strings.Repeat("n", 128)), ""},
		{"PutMail", named(strings.Repeat("n", 129)), invalid},
		{"PutMail", named("a\n"), invalid},
		{"ReadMail", &custodyv1.ReadMailRequest{Handle: "../server.json", Length: 1}, "NOT_FOUND"},
		{"ReadMail", &custodyv1.ReadMailRequest{Length: math.MaxUint32}, invalid},
		{"ConfirmMail", &custodyv1.ConfirmMailRequest{From: party, Id: id, Receipt: make([]byte, 512)}, ""},
		{"ConfirmMail", &custodyv1.ConfirmMailRequest{From: party, Id: id, Receipt: make([]byte, 513)}, invalid},
		{"PublishMailKey", &custodyv1.PublishMailKeyRequest{Computer: id, Certificate: make([]byte, 513)}, invalid},
		{"DeleteBookObjects", &custodyv1.DeleteBookObjectsRequest{Names: make([]string, 1000)}, ""},
		{"DeleteBookObjects", &custodyv1.DeleteBookObjectsRequest{Names: make([]string, 1001)}, invalid},
		{"GetMailSigner", &custodyv1.GetMailSignerRequest{Party: party, KeyId: party}, "NOT_FOUND"},
		{"GetMailKeys", &custodyv1.GetMailKeysRequest{Party: party}, "NOT_PERMITTED"},
		{"GetMailStatus", &custodyv1.GetMailStatusRequest{To: party, Id: id}, ""},
	} {
		method, encoded := "/custody.v1.MailService/"+test.method, marshal(t, test.request)
		if got := problemOf(t, invokeRaw(t.Context(), conn, method, encoded)); got.reason != test.want {
			t.Errorf("%d %s: %+v, want %q", i, test.method, got, test.want)
		}
		for at := range min(len(encoded), 48) {
			flipped := bytes.Clone(encoded[:min(len(encoded), 1024)])
			flipped[at] ^= 0x11
			for _, damaged := range [][]byte{flipped, encoded[:at]} {
				if err := invokeRaw(t.Context(), conn, method, damaged); err != nil {
					answered(t, test.method, err)
				}
			}
		}
	}
	other := connectAs(t, w.Serve(1, w.Backend, nil), w.Login(seller.Party()))
	if _, err := custodyv1.NewMailServiceClient(other).PutMail(t.Context(), sized(1)); problemOf(t, err).reason != "METHOD_CLOSED" {
		t.Errorf("the node of another association: %v", err)
	}
}
