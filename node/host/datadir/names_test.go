package datadir

import (
	"path/filepath"
	"testing"

	"github.com/custodyledger/custodyledger/node/host/config"
)

func TestClientSocketIsInTheDataFolderByDefault(t *testing.T) {
	for configured, want := range map[string]string{"": filepath.Join("data", "client.sock"), "/run/own.sock": "/run/own.sock"} {
		if got := ClientSocket(config.Config{DataDir: "data", ClientSocket: configured}); got != want {
			t.Errorf("with client_socket %q: %s, want %s", configured, got, want)
		}
	}
}
