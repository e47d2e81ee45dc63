package account

import (
	"crypto/rand"
	"errors"
	"os"
	"runtime"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/settings"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract/login"
)

func TestLogins(t *testing.T) {
	folder, now := t.TempDir(), time.Now()
	id, party := ledger.LedgerID{1}, ledger.PartyID{2}
	key, err := sign.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	made, err := login.New(id, party, key, now.Add(login.Lifetime), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	keyID := key.Public().ID()
	if got, err := LoadLogin(folder, id, party, keyID, now); got != nil || err != nil {
		t.Errorf("before there is one: %v, %v", got, err)
	}
	if err := SaveLogin(folder, id, keyID, made); err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct {
		id    ledger.LedgerID
		party ledger.PartyID
		now   time.Time
		want  bool
	}{
		"the same":            {id, party, now, true},
		"another ledger":      {ledger.LedgerID{9}, party, now, false},
		"another party":       {id, ledger.PartyID{9}, now, false},
		"a day later":         {id, party, now.Add(login.Lifetime), false},
		"minutes before that": {id, party, now.Add(login.Lifetime - time.Minute), false},
	} {
		if got, err := LoadLogin(folder, test.id, test.party, keyID, test.now); err != nil || (got != nil) != test.want {
			t.Errorf("%s: %v, %v", name, got != nil, err)
		}
	}
	if runtime.GOOS == "windows" {
		return
	}
	if err := os.Chmod(loginPath(folder, id, keyID), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := LoadLogin(folder, id, party, keyID, now); !errors.Is(err, ErrForeignFile) {
		t.Errorf("a login that others can read: %v", err)
	}
}

func TestNodes(t *testing.T) {
	folder, id := t.TempDir(), ledger.LedgerID{1}
	if got := LoadNodes(folder, id); got.Answered != "" {
		t.Errorf("%+v", got)
	}
	if err := SaveNodes(folder, id, Nodes{Answered: "192.0.2.1:7402", Known: map[string]string{"node-a": "192.0.2.1:7402"}}); err != nil {
		t.Fatal(err)
	}
	if got := LoadNodes(folder, id); got.Answered != "192.0.2.1:7402" || got.Known["node-a"] != got.Answered {
		t.Errorf("%+v", got)
	}
	if err := os.WriteFile(settings.NodesPath(folder, id), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := LoadNodes(folder, id); got.Answered != "" {
		t.Errorf("a damaged file: %+v", got)
	}
}
