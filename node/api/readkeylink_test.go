package api_test

import (
	"errors"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/api/access"
)

func TestReadKeyMakesNoLinks(t *testing.T) {
	m := newMarket(t, ledgertest.OnVersion3)
	item := m.register("stone", "maker")
	for scopes, want := range map[ledger.Scopes]error{ledger.ScopeRead: access.ErrNotShared, ledger.ScopeRead | ledger.ScopeRegister: nil} {
		key := m.Key()
		add, err := m.parties["maker"].KeyAdd(key.Public(), scopes)
		if err != nil {
			t.Fatal(err)
		}
		if err := add.Sign(key); err != nil {
			t.Fatal(err)
		}
		m.Record(m.Signed(add.Signed()))
		m.Finalize(0, 1)
		token, signErr := (&ledger.ShareLink{Item: item, Expires: uint32(time.Now().Add(time.Hour).Unix())}).Sign(m.Ledger, key)
		link, err := ledger.ParseShareLink(token)
		if err := errors.Join(signErr, err); err != nil {
			t.Fatal(err)
		}
		if _, err := m.server.AnswerLink(t.Context(), link, signed.VersionNewest); !errors.Is(err, want) {
			t.Errorf("a key with the scopes %s: %v, want %v", scopes, err, want)
		}
	}
}
