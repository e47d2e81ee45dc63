package account

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func TestKeyHolderForgets(t *testing.T) {
	private, _ := sign.GenerateKey(rand.Reader)
	other, _ := sign.GenerateKey(rand.Reader)
	for name, end := range map[string]func(*KeyHolder, Agents){
		"lock":             func(_ *KeyHolder, as Agents) { as.Lock() },
		"timeout":          func(h *KeyHolder, _ Agents) { h.until = time.Now().Add(-time.Second) },
		"sleep":            func(h *KeyHolder, _ Agents) { h.checked = h.checked.Add(-time.Hour) },
		"removed key file": func(h *KeyHolder, _ Agents) { os.Remove(h.keyPath) },
	} {
		dir := t.TempDir()
		as, path, h := Agents{filepath.Join(dir, "agents"), "test-"}, filepath.Join(dir, "key"), &KeyHolder{}
		if err := SaveFile(path, nil); err != nil {
			t.Fatal(err)
		}
		if err := h.hold(as, keyfile.Key{Private: private}, path, time.Now().Add(time.Hour)); err != nil {
			t.Fatal(err)
		}
		if _, ok := h.open(other.Public()); ok {
			t.Error("the key was given for another key file")
		}
		if _, ok := h.open(private.Public()); !ok {
			t.Fatal("the key is not held")
		}
		end(h, as)
		if _, ok := h.open(private.Public()); ok || h.key != nil {
			t.Errorf("the key is held after: %s", name)
		}
	}
}
