package email

import (
	"context"
	"errors"
	"fmt"
	"net/textproto"
	"path/filepath"
	"strings"
	"testing"

	"github.com/emersion/go-smtp"

	"github.com/custodyledger/custodyledger/node/office/email/emailtest"
)

func TestOnlyADeliveryClearsARefusal(t *testing.T) {
	for command, refusal := range map[string]*smtp.SMTPError{
		"DATA": {Code: 554, EnhancedCode: smtp.EnhancedCode{5, 2, 252}, Message: "SendAsDenied"},
		"RCPT": {Code: 550, EnhancedCode: smtp.EnhancedCode{5, 7, 54}, Message: "NonAcceptedDomain"},
	} {
		server := emailtest.Start(t)
		server.SetHook(func(at string) error { return map[string]error{command: refusal}[at] })
		config := newSender(server, None).config
		config.FailurePath = filepath.Join(t.TempDir(), "failure.json")
		if New(config).Send(t.Context(), shop, "Hello", "text") == nil {
			t.Fatal("sent despite a refusal of", command)
		}
		s := New(config) // as after a restart
		if s.Check(t.Context()) != nil || !strings.Contains(s.Problem(), refusal.Message) || strings.Contains(s.Problem(), shop) {
			t.Errorf("%s, after a login: %q", command, s.Problem())
		}
		server.SetHook(nil)
		if s.Send(t.Context(), config.From, "Hello", "text") != nil || (s.Problem() != "") != (command == "RCPT") {
			t.Errorf("%s, after mail within the domain: %q", command, s.Problem())
		}
		if s.Send(t.Context(), shop, "Hello", "text") != nil || New(config).Problem() != "" {
			t.Errorf("%s, after a delivery: %q", command, s.Problem())
		}
	}
}

func TestSlowServerIsNoRefusal(t *testing.T) {
	server := emailtest.Start(t)
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	confirm := make(chan struct{})
	server.SetHook(func(string) error {
		giveUp()
		<-confirm
		return nil
	})
	s := newSender(server, None)
	if err := s.Send(ctx, shop, "Hello", "text"); !errors.Is(err, ErrUnconfirmed) {
		t.Error(err)
	}
	close(confirm)
	for range sendersMax { // waits for the exchange to end
		s.places <- struct{}{}
	}
	if got := len(server.To(shop)); got != 1 || s.Problem() != "" {
		t.Errorf("%d messages, problem %q", got, s.Problem())
	}
}

func TestDisabledPasswordsAreExplained(t *testing.T) {
	for code, want := range map[string]string{"5.7.139": "relay", "5.7.9": "app password", "5.7.8": "smtp.password_file"} {
		err := explain(fmt.Errorf("SMTP AUTH failed: %w", &textproto.Error{Code: 535, Msg: code + " refused"}))
		if !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", code, err)
		}
	}
}
