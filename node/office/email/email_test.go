package email

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/office/email/emailtest"
)

const shop = "shop@example.org"

func newSender(server *emailtest.Server, security string) *Sender {
	return New(Config{Server: server.Address, Security: security, From: "ledger@guild-a.example.org", Name: "guild-a.example.org"})
}

func TestTextStaysText(t *testing.T) {
	server := emailtest.Start(t)
	s := newSender(server, None)
	body := "Grüße\n.\nBcc: rival@example.org\n" + strings.Repeat("x", 2000) + "\n"
	if err := s.Send(t.Context(), shop, "Hello\r\nBcc: rival@example.org", body); err != nil {
		t.Fatal(err)
	}
	if got := server.To(shop); len(got) != 1 || len(got[0].To) != 1 || got[0].Header.Get("Bcc") != "" || got[0].Body != body {
		t.Errorf("the server got %q", got)
	}
	for _, to := range []string{"", "shop", shop + "\r\nBcc: rival@example.org", shop + ", rival@example.org", "Shop <" + shop + ">", "a%rival.example.org@example.org"} {
		if err := s.Send(t.Context(), to, "Hello", "text"); !errors.Is(err, ErrAddress) {
			t.Errorf("sending to %q: %v", to, err)
		}
	}
}

func TestNothingIsSentInTheClear(t *testing.T) {
	server := emailtest.Start(t)
	for _, security := range []string{StartTLS, TLS} {
		if s := newSender(server, security); s.Send(t.Context(), shop, "Hello", "text") == nil || s.Problem() == "" {
			t.Errorf("%s accepts a server without TLS", security)
		}
	}
	if s := newSender(server, StartTLS); s.Check(t.Context()) == nil || !strings.Contains(s.Problem(), "offers no encryption") {
		t.Errorf("a check finds %q", s.Problem())
	}
	if got := server.To(shop); len(got) > 0 {
		t.Errorf("the server got %q", got)
	}
}

func TestNotices(t *testing.T) {
	server, dir, now := emailtest.Start(t), t.TempDir(), time.Unix(1e9, 0)
	party, sender := ledger.PartyID{1}, newSender(server, None)
	// Each step opens the file anew, as after a restart.
	open := func() *Notices {
		n, err := OpenNotices(dir, sender, func() time.Time { return now })
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	step := func(what string, later time.Duration, newest uint64, want int) {
		t.Helper()
		now = now.Add(later)
		_ = open().Deliver(t.Context(), func(ledger.PartyID) Waiting { return Waiting{Offer: newest} })
		if got := len(server.To(shop)); got != want {
			t.Fatalf("%s: %d messages, want %d", what, got, want)
		}
	}
	step("without an address", 0, 5, 0)
	if err := open().SetAddress(t.Context(), party, emailtest.Unknown); err == nil || sender.Problem() != "" {
		t.Errorf("a refused address: %v; the server's problem: %q", err, sender.Problem())
	}
	if err := open().SetAddress(t.Context(), party, shop); err != nil {
		t.Fatal(err)
	}
	step("nothing waits", 0, 0, 1)
	step("an offer", 0, 5, 2)
	step("another within the hour", time.Minute, 6, 2)
	step("that one an hour later", time.Hour, 6, 3)
	step("the same offers", 2*time.Hour, 6, 3)
	server.SetDown(true)
	step("the server is down", 0, 7, 3)
	server.SetDown(false)
	step("it is back", time.Hour, 7, 4)
	if err := open().SetAddress(t.Context(), party, ""); err != nil {
		t.Fatal(err)
	}
	step("after the end", time.Hour, 8, 4)
	if content, _ := os.ReadFile(filepath.Join(dir, NoticesFile)); strings.Contains(string(content), shop) {
		t.Errorf("the address is kept: %s", content)
	}

	n := open()
	for i := range changesMax + 1 {
		if err := n.SetAddress(t.Context(), party, fmt.Sprint(i, shop)); errors.Is(err, ErrTooOften) != (i == changesMax) {
			t.Errorf("change %d: %v", i, err)
		}
	}
}

func FuzzCheckAddress(f *testing.F) {
	f.Add(shop)
	f.Add("\"a b\"@example.org")
	f.Fuzz(func(t *testing.T, text string) {
		if CheckAddress(text) == nil && (strings.ContainsAny(text, "\r\n ,<>") || strings.Count(text, "@") != 1) {
			t.Errorf("%q is accepted", text)
		}
	})
}
