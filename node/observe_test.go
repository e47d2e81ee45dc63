package node

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/metadata"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
)

func TestTracesFollowAWriteAndNameNobody(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	var traces []byte
	collector := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		mu.Lock()
		defer mu.Unlock()
		traces = append(append(traces, r.URL.Path...), body...)
	}))
	defer collector.Close()
	c := found(t)
	traced := c.members[0]
	traced.config.Tracing.Endpoint = collector.URL
	c.start(c.members...)
	c.awaitReady(c.members...)
	anna := c.dealer(traced, "anna")
	at, _ := c.dealerAt(traced.config.ClientListen, anna, false)
	const traceID = "a caller's trace"
	ctx := metadata.AppendToOutgoingContext(t.Context(), "traceparent", fmt.Sprintf("00-%x-0000000000000001-01", traceID))
	_, _, err := at.AppendFinal(ctx, c.registration(anna))
	must(t, err)
	unknown := client.RegisteredRef(c.registration(anna))
	offer, err := anna.Offer(unknown, client.Sale(ledger.PartyID{1}))
	must(t, err)
	if _, err := at.Append(ctx, offer); err == nil {
		t.Fatal("an offer of nothing is recorded")
	}
	c.stop(traced)
	mu.Lock()
	defer mu.Unlock()
	for text, want := range map[string]bool{
		"/v1/traces": true, traceID: true, "custody.v1.LedgerService/Append": true, "commit and apply": true, "wait until final": true,
		anna.Party().String(): false, unknown.Item.String(): false,
	} {
		if bytes.Contains(traces, []byte(text)) != want {
			t.Errorf("%q is in the traces: %t", text, !want)
		}
	}
}

func TestEveryRefusalToStartNamesACommand(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	// Only on rules version 1 does the genesis name every node that there will ever be.
	c, other := foundOn(t, ledger.RulesVersion1), found(t)
	good := c.members[0].config
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer taken.Close()
	// spoil gives a copy of a folder in which one file has another content.
	spoil := func(dir, file, content string) string {
		spoiled := t.TempDir()
		must(t, os.CopyFS(spoiled, os.DirFS(dir)))
		must(t, os.WriteFile(filepath.Join(spoiled, file), []byte(content), 0o600))
		return spoiled
	}
	for advice, change := range map[string]func(*config.Config){
		"ss -ltnp":                  func(c *config.Config) { c.HTTPListen = taken.Addr().String() },
		"custodyd init genesis":     func(c *config.Config) { c.Genesis += ".gone" },
		"custodyd init fingerprint": func(c *config.Config) { c.Genesis = other.members[0].config.Genesis },
		"mount it":                  func(c *config.Config) { c.DataDir = t.TempDir() },
		"correct data_dir":          func(c *config.Config) { c.DataDir = other.members[1].config.DataDir },
		"custodyd rejoin":           func(c *config.Config) { c.DataDir = spoil(c.DataDir, datadir.ServerFile, "{") },
		"install that release again": func(c *config.Config) {
			c.DataDir = spoil(c.DataDir, datadir.ServerFile, `{"format": "custody-data/v2", "new": 1}`)
		},
		"restore your backup":   func(c *config.Config) { c.IdentityDir = spoil(c.IdentityDir, identity.TLSKeyFile, "") },
		"custodyd follower add": func(c *config.Config) { c.Follow, c.PeerListen = c.ClientListen, "" },
		"custodyd doctor":       func(c *config.Config) { c.PeerAddresses = map[string]string{"nobody": c.PeerListen} },
	} {
		config := good
		change(&config)
		if _, err := Start(config, Options{}); err == nil || !strings.Contains(err.Error(), advice) || !strings.Contains(err.Error(), "`custodyd ") {
			t.Errorf("expected %q: %v", advice, err)
		}
	}
}

func TestRaftMetricsHaveOnlyPrometheusNames(t *testing.T) {
	registry := prometheus.NewRegistry()
	registry.MustRegister(prometheus.NewGauge(prometheus.GaugeOpts{Name: "raft_commitTime"}))
	families, err := snakeCase(registry).Gather()
	if err != nil || len(families) != 1 || families[0].GetName() != "raft_commit_time" {
		t.Errorf("%v, %v", families, err)
	}
}

// Logs go to whoever runs the machine, so at no level do they tell who trades what.
func TestLogsNameNobody(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	file, err := os.Create(filepath.Join(t.TempDir(), "log"))
	must(t, err)
	defer file.Close()
	logger := slog.New(slog.NewTextHandler(file, &slog.HandlerOptions{Level: slog.LevelDebug}))
	c := found(t)
	c.startWith(func(_ *member, options *Options) { options.Logger = logger }, c.members...)
	c.awaitReady(c.members...)
	_, followers := c.leader()
	seller, buyer := c.dealer(followers[0], "seller.example.org"), c.dealer(followers[0], "buyer.example.org")
	at, _ := c.dealerAt(followers[0].config.ClientListen, seller, false)
	registration := c.registration(seller)
	stone := client.RegisteredRef(registration)
	_, err = at.Append(t.Context(), registration)
	must(t, err)
	for _, stands := range []bool{true, false} { // the second offer is a double sale
		offer, err := seller.Offer(stone, client.Sale(buyer.Party()))
		must(t, err)
		if _, _, err := at.AppendFinal(t.Context(), offer); (err == nil) != stands {
			t.Fatalf("an offer that stands (%t): %v", stands, err)
		}
	}
	_, err = at.GetItem(t.Context(), stone.Item, client.Linearizable)
	must(t, err)
	for _, m := range c.members {
		c.stop(m)
	}
	log, err := os.ReadFile(file.Name())
	must(t, err)
	if !bytes.Contains(log, []byte("level=DEBUG")) {
		t.Errorf("the log lacks its lowest level:\n%s", log)
	}
	secrets := []string{seller.Name, buyer.Name}
	for _, id := range []fmt.Stringer{seller.Party(), buyer.Party(), stone.Item} {
		secrets = append(secrets, id.String())
	}
	sellerID, buyerID := seller.Party(), buyer.Party()
	for _, id := range [][]byte{sellerID[:], buyerID[:], stone.Item[:]} {
		secrets = append(secrets, fmt.Sprintf("%x", id[:8]))
	}
	for _, secret := range secrets {
		if bytes.Contains(log, []byte(secret)) {
			t.Errorf("the log has %q", secret)
		}
	}
}
