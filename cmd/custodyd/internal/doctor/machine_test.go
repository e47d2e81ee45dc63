package doctor

import (
	"net"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

func TestNodeThatServesNoClientsYetHasItsOwnPorts(t *testing.T) {
	peers := httptest.NewTLSServer(nil)
	defer peers.Close()
	e := &examination{timeout: time.Minute}
	e.config.PeerListen, e.config.ClientListen = peers.Listener.Addr().String(), "127.0.0.1:0"
	e.setup.Name, e.setup.TLS = "node-d", peers.TLS.Certificates[0]
	e.checkPorts(t.Context())
	if len(e.findings) != 1 || !strings.Contains(e.findings[0].Text, "node-d runs, but") {
		t.Errorf("%+v", e.findings)
	}
}

func TestNodeWithTakenPortsIsNotToldToStart(t *testing.T) {
	frozen, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer frozen.Close()
	e := &examination{timeout: time.Minute}
	e.config.Follow, e.config.HTTPListen, e.config.ClientListen = "source.example.org:7402", frozen.Addr().String(), "127.0.0.1:0"
	e.checkPorts(t.Context())
	if last := e.findings[len(e.findings)-1]; !strings.Contains(last.Text, "that process hangs") {
		t.Errorf("%+v", e.findings)
	}
}
