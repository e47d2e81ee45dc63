package mail

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/office/mailbox"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var ctx = context.Background()

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func second[T any](_ T, err error) error { return err }

// market has a seller with an offer to a buyer. All names and prices are made up.
type market struct {
	*apitest.World
	server        *apitest.Server
	seller, buyer *client.Author
	from, to      *Box
	letter        Letter
}

func newMarket(tb testing.TB, edits ...func(*apitest.World, *api.Config)) *market {
	m := &market{World: apitest.New(tb)}
	m.server = m.Serve(0, m.Backend, func(c *api.Config) {
		for _, edit := range edits {
			edit(m.World, c)
		}
	})
	m.seller, m.buyer = m.Dealer(), m.Dealer()
	stone := m.Register(m.seller)
	offer := m.Offer(m.seller, ledger.NewItemID(stone.ID(), 0), stone.ID(), m.buyer.Party())
	m.Record(stone)
	m.Record(offer)
	m.from, m.to = m.box(m.seller, m.KeyOf(m.seller.Party())), m.box(m.buyer, m.KeyOf(m.buyer.Party()))
	m.letter = Letter{To: m.buyer.Party(), ID: IDOf("1"), Trade: offer.ID(), Body: []byte("secret price"),
		Files: []File{file("secret name.pdf", []byte("secret report")), file("empty", nil)}}
	return m
}

func file(name string, data []byte) File {
	return File{name, func() ([]byte, error) { return data, nil }}
}

func (m *market) box(party *client.Author, key sign.PrivateKey) *Box {
	login := m.LoginWith(m.Ledger, party.Party(), key, time.Now().Add(time.Hour))
	c := m.Client(func(c *client.Config) {
		c.Login = func(context.Context) (*tls.Certificate, error) { return login, nil }
	}, m.server)
	return New(Config{Client: c, Party: party.Party(), Key: key.Public().ID(), Dir: m.TB.TempDir(),
		Signer: func() (sign.PrivateKey, error) { return key, nil }})
}

func (m *market) addComputer(party *client.Author) *Box { return m.addKey(party, ledger.ScopesAll) }

func (m *market) addKey(party *client.Author, scopes ledger.Scopes) *Box {
	key := m.Key()
	add := must(party.KeyAdd(key.Public(), scopes))
	check(add.Sign(key))
	m.Record(m.Signed(add.Signed()))
	return m.box(party, key)
}

func (m *market) remove(party *client.Author, computer *Box) {
	m.Record(m.Signed(party.KeyRevoke(computer.config.Key, custodyv1.RevokeReason_REVOKE_REASON_LOST)))
}

func (m *market) sealed(from *Box) []byte {
	var buffer bytes.Buffer
	check(from.Seal(ctx, &buffer, m.letter))
	return buffer.Bytes()
}

func open(b *Box, sealed []byte) (*Message, error) {
	return b.Open(ctx, bytes.NewReader(sealed), int64(len(sealed)))
}

func want(t *testing.T, code fault.Code, err error) {
	t.Helper()
	if fault.CodeOf(err) != code || code == "" && err != nil {
		t.Fatalf("got %q (%v), want %q", fault.CodeOf(err), err, code)
	}
}

func (m *market) wantState(t *testing.T, state State) {
	t.Helper()
	if got, err := m.from.Status(ctx, m.letter); got != state || err != nil {
		t.Fatalf("the message is %s (%v), want %s", got, err, state)
	}
}

func TestMessageArrivesOnceThoughTheDiskIsLost(t *testing.T) {
	m := newMarket(t)
	for i := range 2000 {
		m.letter.Files = append(m.letter.Files, file(fmt.Sprint(i), bytes.Repeat([]byte(fmt.Sprint("secret", i)), 100)))
	}
	for range 2 {
		m.LoseMail(0)
		m.wantState(t, Absent)
		must(m.to.List(ctx))
		must(m.from.Send(ctx, m.letter))
		must(m.from.Send(ctx, m.letter))
		m.wantState(t, Waiting)
	}
	for _, path := range must(filepath.Glob(filepath.Join(m.MailDir(0), "*"))) {
		if bytes.Contains(must(os.ReadFile(path)), []byte("secret")) {
			t.Errorf("%s is readable", path)
		}
	}
	listed := must(m.to.List(ctx))
	got := must(m.to.Fetch(ctx, listed[0]))
	if len(listed) != 1 || got.From != m.seller.Party() || got.ID != m.letter.ID || !bytes.Equal(got.Body, m.letter.Body) {
		t.Fatalf("%d messages, the first is %+v", len(listed), got)
	}
	for i, f := range m.letter.Files {
		if got.Files[i].Name != f.Name || !bytes.Equal(must(got.ReadFile(i)), must(f.Read())) {
			t.Fatal("another file than", f.Name)
		}
	}
	check(m.to.Confirm(ctx, got.From, got.ID))
	if must(m.from.Send(ctx, m.letter)) != Confirmed || len(must(m.to.List(ctx))) != 0 {
		t.Error("a confirmed message is sent again")
	}
	want(t, Gone, second(m.to.Fetch(ctx, listed[0])))
}

func TestNodeCannotInventAReceipt(t *testing.T) {
	m := newMarket(t)
	signed := func(by *Box, id ID) []byte {
		me := must(by.identity())
		return must(json.Marshal(receipt{me.Certificate, me.subkey.Sign(by.receiptMessage(m.seller.Party(), m.buyer.Party(), id))}))
	}
	impostor := m.box(m.buyer, m.Key())
	for _, forged := range [][]byte{[]byte("{}"), signed(m.to, IDOf("2")), signed(m.from, m.letter.ID), signed(impostor, m.letter.ID)} {
		check(m.to.settle(ctx, m.seller.Party(), m.letter.ID, forged))
		want(t, Altered, second(m.from.Send(ctx, m.letter)))
	}
}

func TestRefusals(t *testing.T) {
	m := newMarket(t)
	check(m.to.Publish(ctx))
	third := m.Dealer()
	stranger := m.box(third, m.KeyOf(third.Party()))
	want(t, Stranger, second(stranger.Send(ctx, m.letter)))
	sealed := m.sealed(m.from)
	want(t, "", second(open(m.to, sealed)))
	want(t, WrongReceiver, second(open(stranger, sealed)))
	want(t, Altered, second(open(m.to, sealed[:len(sealed)-1])))
	want(t, Altered, second(open(m.to, append(bytes.Clone(sealed), 0))))
	want(t, Altered, second(open(m.to, nil)))
	for at := 0; at < len(sealed); at += 7 {
		flipped := bytes.Clone(sealed)
		flipped[at] ^= 1
		if code := fault.CodeOf(second(open(m.to, flipped))); code != Altered && code != Unreadable {
			t.Fatalf("byte %d changed: %q", at, code)
		}
	}

	to := must(m.from.recipients(ctx, m.letter.To, nil, must(m.to.certificates(ctx, m.letter.To, nil))))
	for _, impostor := range []*Box{stranger, m.box(m.seller, m.Key()), m.box(m.seller, m.RecoveryKey(m.seller.Party()))} {
		var forged bytes.Buffer
		check(seal(&forged, must(impostor.identity()), to, m.from.headerOf(m.letter), nil, nil))
		want(t, Stranger, second(open(m.to, forged.Bytes())))
	}

	laptop := m.addComputer(m.seller)
	sealed = m.sealed(laptop)
	m.remove(m.seller, laptop)
	want(t, Stranger, second(open(m.to, sealed)))

	must(m.from.Send(ctx, m.letter))
	relabeled := must(m.to.List(ctx))[0]
	relabeled.ID = IDOf("2")
	want(t, Altered, second(m.to.Fetch(ctx, relabeled)))
	check(m.to.Discard(ctx, m.seller.Party(), m.letter.ID))
	m.wantState(t, Absent)
}

func TestLimits(t *testing.T) {
	m := newMarket(t, func(w *apitest.World, c *api.Config) {
		limits := mailbox.DefaultLimits()
		limits.SenderBytes = 6 << 10
		c.Mail = w.Mail(0, limits)
	})
	must(m.from.Send(ctx, m.letter))
	m.letter.ID = IDOf("2")
	want(t, Full, second(m.from.Send(ctx, m.letter)))
	m.letter.Body = make([]byte, 1<<20)
	want(t, TooLarge, second(m.from.Send(ctx, m.letter)))
	m.Record(m.Register(m.seller))

	for extra, code := range []fault.Code{"", TooLarge} {
		many := make([]File, FilesMax+extra)
		for i := range many {
			many[i] = file("", nil)
		}
		for _, files := range [][]File{many, {file("", make([]byte, FileBytesMax+extra))}, {file(string(make([]byte, NameBytesMax+extra)), nil)}} {
			m.letter.Files = files
			want(t, code, m.from.Seal(ctx, io.Discard, m.letter))
		}
	}
	if largest := padded(ContentBytesMax + headerBytesMax + tailBytes); largest+largest/1000 > mailbox.DefaultLimits().SenderBytes {
		t.Error("the largest message does not fit a sender's share")
	}
}

func TestFileNeedsNoMailbox(t *testing.T) {
	m := newMarket(t, func(_ *apitest.World, c *api.Config) { c.Mail = nil })
	want(t, NoMailbox, second(m.from.Send(ctx, m.letter)))
	want(t, NoMailbox, second(m.to.Objects(ctx)))
	want(t, NoMailbox, (*Box)(nil).Put(ctx, "name", nil))
	sealed, key := m.sealed(m.from), m.KeyOf(m.buyer.Party())
	want(t, Unreadable, second(open(m.to.With(sign.Delegate(key.Public(), key.Sign)), sealed)))
	want(t, "", second(open(m.to.With(key), sealed)))
}

func TestMessageIsSealedAgainForANewComputer(t *testing.T) {
	m := newMarket(t)
	must(m.from.Send(ctx, m.letter))
	laptop := m.addComputer(m.buyer)
	want(t, Unreadable, second(laptop.Fetch(ctx, must(laptop.List(ctx))[0])))
	must(m.from.Send(ctx, m.letter))
	want(t, "", second(laptop.Fetch(ctx, must(laptop.List(ctx))[0])))
}

func TestSuspendedPartyKeepsMailAndBook(t *testing.T) {
	m := newMarket(t)
	m.Record(m.Signed(m.Association(0).PartySuspend(m.buyer.Party(), custodyv1.SuspendReason_SUSPEND_REASON_BREACH)))
	check(m.to.Put(ctx, "book", []byte("sales")))
	must(m.to.Get(ctx, must(m.to.Objects(ctx)).Objects[0]))
	must(m.from.Send(ctx, m.letter))
	must(m.to.Fetch(ctx, must(m.to.List(ctx))[0]))
	m.letter.To = m.seller.Party()
	must(m.to.Send(ctx, m.letter))
}

func TestBookSurvivesAStolenLaptop(t *testing.T) {
	m := newMarket(t)
	laptop := m.addComputer(m.buyer)
	check(laptop.Put(ctx, "book/1", []byte("sales")))
	check(laptop.Put(ctx, "book/1", []byte("overwritten")))
	check(laptop.Delete(ctx, Place{Node: m.server.Node}, "book/1"))
	m.remove(m.buyer, laptop)
	if _, err := laptop.Objects(ctx); !errors.Is(err, &client.Refused{Reason: client.ReasonLoginInvalid}) {
		t.Fatal("a removed computer lists the book:", err)
	}

	fresh := m.addComputer(m.buyer)
	old := must(fresh.Objects(ctx)).Deleted[0]
	want(t, Unreadable, second(fresh.Get(ctx, old)))
	got := must(fresh.With(m.RecoveryKey(m.buyer.Party())).Get(ctx, old))
	if string(got.Body) != "sales" || !got.Revoked || old.Audience == must(fresh.Audience(ctx)) {
		t.Errorf("recovered %+v", got)
	}

	check(fresh.Put(ctx, "book/2", []byte("later sales")))
	later := must(fresh.Objects(ctx)).Objects[0]
	thief := laptop.With(must(laptop.config.Signer()))
	_, err := unseal(&remote{ctx: ctx, box: fresh, at: later.at, object: later.object}, later.Size, m.Ledger, m.buyer.Party(), thief.decrypters())
	want(t, Unreadable, err)
	later.Name = "book/3"
	want(t, Altered, second(fresh.Get(ctx, later)))
}

// FuzzEnvelope feeds the parser both raw files and plaintext that anybody can encrypt to the receiver.
func FuzzEnvelope(f *testing.F) {
	key, dir := must(sign.NewPrivateKey(make([]byte, sign.SeedSize))), f.TempDir()
	var id ledger.LedgerID
	var me ledger.PartyID
	check(Certify(dir, id, me, key))
	self := must(readIdentity(filepath.Join(dir, key.Public().ID().String()+identitySuffix)))
	var sealed bytes.Buffer
	check(seal(&sealed, self, recipients{"": self.decrypter.Recipient()}, header{Ledger: id[:], From: me[:], To: me[:]}, []byte("body"), []File{file("a", []byte("b"))}))
	keys := []age.Identity{self.decrypter}
	f.Add(sealed.Bytes())
	f.Add(must(json.Marshal(must(unseal(bytes.NewReader(sealed.Bytes()), int64(sealed.Len()), id, me, keys)).header)))
	f.Fuzz(func(t *testing.T, data []byte) {
		signed := append(append([]byte("bodyb"), data...), self.subkey.Sign(sign.PAE(envelopeType, data))...)
		inputs := [][]byte{data}
		for _, plain := range [][]byte{data, append(signed, 0, 0, byte(len(data)>>8), byte(len(data)))} {
			buffer := bytes.NewBuffer(prefix(make([]byte, saltBytes), id[:], me[:]))
			w := must(age.Encrypt(buffer, self.decrypter.Recipient()))
			must(w.Write(plain))
			check(w.Close())
			inputs = append(inputs, buffer.Bytes())
		}
		for _, input := range inputs {
			e, err := unseal(bytes.NewReader(input), int64(len(input)), id, me, keys)
			if err == nil {
				_, err = e.part(0, e.Body)
			}
			if err != nil && fault.CodeOf(err) == "" {
				t.Fatal("an error without a cause:", err)
			}
		}
	})
}
