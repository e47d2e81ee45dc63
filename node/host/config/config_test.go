package config

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/node/api/share"
)

const completeYAML = `
data_dir: data
identity_dir: /var/lib/custodyd/identity
genesis: genesis.json
peer_listen: 0.0.0.0:7401
client_listen: 0.0.0.0:7402
http_listen: 127.0.0.1:7403
metrics_listen: 127.0.0.1:7404
client_socket: /run/custodyd/client.sock
readers: people.yaml
local_reads: false
peer_addresses:
  node-b: 192.0.2.7:7401
witnesses:
  - name: w1
    vkey: witness.example.org/w1+00a3b999+BMVt9UU2pqZ+Sl/3LdKwM1MOeNOHFP/kn04L+8vVJWXP
    url: https://witness.example.org/
open_reads: true
reflection: true
log:
  level: debug
  format: json
raft:
  heartbeat_timeout: 750ms
  write_timeout: 6s
  apply_timeout: 30s
limits:
  streams_per_connection: 100
  client_connections: 10
  submissions_in_flight: 64
  connection_age: 30m
  cache_bytes: 1048576
  item_cache_bytes: 2097152
`

func TestConfigTakesEveryKey(t *testing.T) {
	got, err := Parse("/etc/custodyd/custodyd.yaml", []byte(completeYAML))
	if err != nil {
		t.Fatal(err)
	}
	if got.DataDir != "/etc/custodyd/data" || got.IdentityDir != "/var/lib/custodyd/identity" || got.Genesis != "/etc/custodyd/genesis.json" {
		t.Errorf("paths: %q, %q, %q", got.DataDir, got.IdentityDir, got.Genesis)
	}
	if got.PeerAddresses["node-b"] != "192.0.2.7:7401" || !got.OpenReads || !got.Reflection || got.Log != (Log{"debug", "json"}) {
		t.Errorf("got %+v", got)
	}
	if want := []Witness{{"w1", "witness.example.org/w1+00a3b999+BMVt9UU2pqZ+Sl/3LdKwM1MOeNOHFP/kn04L+8vVJWXP", "https://witness.example.org/"}}; !slices.Equal(got.Witnesses, want) {
		t.Errorf("witnesses: %+v", got.Witnesses)
	}
	if got.MetricsListen != "127.0.0.1:7404" || got.ClientSocket != "/run/custodyd/client.sock" || got.Readers != "/etc/custodyd/people.yaml" || got.LocalReads {
		t.Errorf("who reads: %+v", got)
	}
	if got.Raft != (Raft{750 * time.Millisecond, 6 * time.Second, 30 * time.Second}) {
		t.Errorf("raft: %+v", got.Raft)
	}
	if got.Limits != (Limits{100, 10, 64, share.RateDefault, 30 * time.Minute, 1 << 20, 2 << 20, diskReserveBytesDefault}) {
		t.Errorf("limits: %+v", got.Limits)
	}
}

func TestConfigDefaults(t *testing.T) {
	got, err := Parse("c.yaml", []byte("data_dir: a\nidentity_dir: b\ngenesis: c\npeer_listen: :1\nclient_listen: :2\n"))
	if err != nil {
		t.Fatal(err)
	}
	if want := Default(); got.Raft != want.Raft || got.Limits != want.Limits || got.HTTPListen != want.HTTPListen || got.OpenReads {
		t.Errorf("got %+v", got)
	}
	if got.LocalReads || got.Readers != "readers.yaml" || got.ClientSocket != "" {
		t.Errorf("who reads: %+v", got)
	}
}

func TestBackupsGoBesideTheDataUnlessChosen(t *testing.T) {
	const node = "identity_dir: identity\ngenesis: genesis.json\npeer_listen: 127.0.0.1:7401\nclient_listen: 127.0.0.1:7402\n"
	for file, want := range map[string]string{
		"data_dir: data\n":                            "/etc/custodyd/data-backups",
		"data_dir: /srv/ledger/\n":                    "/srv/ledger-backups",
		"data_dir: data\nbackups: {keep: 5}\n":        "/etc/custodyd/data-backups",
		"data_dir: data\nbackups: {dir: /mnt/copy}\n": "/mnt/copy",
		"data_dir: data\nbackups: {dir: \"\"}\n":      "",
	} {
		if c, err := Parse("/etc/custodyd/custodyd.yaml", []byte(node+file)); err != nil || c.Backups.Dir != want {
			t.Errorf("%q: got %q and %v, want %q", file, c.Backups.Dir, err, want)
		}
	}
}

func TestFollowerIgnoresLocalReads(t *testing.T) {
	const common = "data_dir: a\nidentity_dir: b\ngenesis: c\nclient_listen: :2\nlocal_reads: true\n"
	for line, want := range map[string]bool{"peer_listen: :1": true, "follow: a.example.org:7402": false} {
		if got, err := Parse("c.yaml", []byte(common+line)); err != nil || got.LocalReads != want {
			t.Errorf("with %s: local reads %t, %v", line, got.LocalReads, err)
		}
	}
}

func TestConfigReportsEveryProblemWithItsLine(t *testing.T) {
	text := strings.Join([]string{
		"data_dir: data",                  // 1
		"identity_dir: data",              // 2
		"peer_listen: nowhere",            // 3
		"client_listen: 127.0.0.1:7402",   // 4
		"client_listen: 127.0.0.1:7403",   // 5
		"open_read: true",                 // 6
		"reflection: maybe",               // 7
		"log: {level: loud, colour: red}", // 8
		"raft:",                           // 9
		"  heartbeat_timeout: 5",          // 10
		"  write_timeout: forever",        // 11
		"limits: 3",                       // 12
		"peer_addresses:",                 // 13
		"  node-b: 192.0.2.7",             // 14
		"http_listen:",                    // 15
	}, "\n")
	_, err := Parse("c.yaml", []byte(text))
	if err == nil {
		t.Fatal("no problem found")
	}
	for _, want := range []string{
		"c.yaml: genesis: is required",
		"c.yaml:1: data_dir: is the identity_dir",
		"c.yaml:3: peer_listen:",
		"c.yaml:5: client_listen: stands already in line 4",
		"c.yaml:6: open_read: no such key; known here: backups, client_address, client_listen, client_socket, data_dir",
		`c.yaml:7: reflection: expected true or false, found "maybe"`,
		"c.yaml:8: log.level: \"loud\"",
		"c.yaml:8: log.colour: no such key; known here: format, level",
		"c.yaml:10: raft.heartbeat_timeout:",
		"c.yaml:11: raft.write_timeout:",
		"c.yaml:12: limits: expected keys with values",
		"c.yaml:14: peer_addresses.node-b:",
		"c.yaml:15: http_listen: has no value",
	} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("missing %q", want)
		}
	}
	if lines := strings.Count(err.Error(), "\n") + 1; lines != 13 {
		t.Errorf("%d problems, expected 13:\n%v", lines, err)
	}
}

func TestConfigReportsEveryProblemOfWitnesses(t *testing.T) {
	const vkey = "witness.example.org/w1+00a3b999+BMVt9UU2pqZ+Sl/3LdKwM1MOeNOHFP/kn04L+8vVJWXP"
	base := "data_dir: a\nidentity_dir: b\ngenesis: c\npeer_listen: :1\nclient_listen: :2\n" // lines 1 to 5
	for text, want := range map[string]string{
		"witnesses: 3":    "c.yaml:6: witnesses: expected a list",
		"witnesses:\n- 3": "c.yaml:7: witnesses.0: expected keys with values",
		"witnesses:\n- name: w1\n  vkey: " + vkey + "\n  url: https://w.example.org\n  key: 1": "c.yaml:10: witnesses.0.key: no such key; known here: name, url, vkey",
		"witnesses:\n- name: w1\n  vkey: " + vkey + "\n  url: w.example.org":                   "witnesses.0: \"w.example.org\" is not an http or https URL",
		"witnesses:\n- name: w1\n  vkey: w+1+x\n  url: https://w.example.org":                  "vkey",
		"witnesses:\n- name: W 1\n  vkey: " + vkey + "\n  url: https://w.example.org":          "c.yaml:7: witnesses.0.name",
		"witnesses:\n- name: w1\n  vkey: " + vkey + "\n  url: https://w.example.org\n" +
			"- name: w2\n  vkey: " + vkey + "\n  url: https://v.example.org": "c.yaml:10: witnesses.1: stands twice",
	} {
		_, err := Parse("c.yaml", []byte(base+text+"\n"))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, expected %q", text, err, want)
		}
	}
}

func TestConfigLimits(t *testing.T) {
	base, err := Parse("c.yaml", []byte(completeYAML))
	if err != nil {
		t.Fatal(err)
	}
	for name, change := range map[string]func(*Config, int){
		"raft.heartbeat_timeout":        func(c *Config, past int) { c.Raft.HeartbeatTimeout = time.Minute + time.Duration(past) },
		"raft.write_timeout":            func(c *Config, past int) { c.Raft.WriteTimeout = time.Hour + time.Duration(past) },
		"raft.apply_timeout":            func(c *Config, past int) { c.Raft.ApplyTimeout = time.Second - time.Duration(past) },
		"limits.streams_per_connection": func(c *Config, past int) { c.Limits.StreamsPerConnection = 1<<20 + uint32(past) },
		"limits.client_connections":     func(c *Config, past int) { c.Limits.ClientConnections = 1 - past },
		"limits.submissions_in_flight":  func(c *Config, past int) { c.Limits.SubmissionsInFlight = 1<<20 + past },
		"limits.connection_age":         func(c *Config, past int) { c.Limits.ConnectionAge = time.Minute - time.Duration(past) },
		"limits.item_cache_bytes":       func(c *Config, past int) { c.Limits.ItemCacheBytes = 1<<20 - int64(past) },
		"limits.cache_bytes":            func(c *Config, past int) { c.Limits.CacheBytes = 1<<20 - int64(past) },
	} {
		atLimit, past := base, base
		change(&atLimit, 0)
		change(&past, 1)
		if err := atLimit.Validate(); err != nil {
			t.Errorf("%s at its limit: %v", name, err)
		}
		if err := past.Validate(); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s past its limit: %v", name, err)
		}
	}
}

func TestConfigIsNotYAML(t *testing.T) {
	for _, text := range []string{"a: [", "- a\n- b", "just text", "data_dir: a\n---\ndata_dir: b\n", "? {a: b}\n: c\n"} {
		if _, err := Parse("c.yaml", []byte(text)); err == nil {
			t.Errorf("%q is taken", text)
		}
	}
}

func TestExampleConfigurationsAreValid(t *testing.T) {
	examples, err := filepath.Glob("../../../deploy/*.yaml")
	if err != nil || len(examples) < 3 {
		t.Fatalf("%d examples, %v", len(examples), err)
	}
	for _, path := range examples {
		if _, err := Load(path); err != nil {
			t.Error(err)
		}
	}
}

// panickingYAML has a document without a body, whose methods panic in goccy/go-yaml v1.19.2.
const panickingYAML = "%TAG ! a\n---\n!a"

// TestConfigThatTheParserPanicsOn: what is no YAML is a problem of the file, whatever
// the library makes of it.
func TestConfigThatTheParserPanicsOn(t *testing.T) {
	_, err := Parse("c.yaml", []byte(panickingYAML))
	if err == nil || !strings.Contains(err.Error(), "c.yaml: ") {
		t.Error(err)
	}
}

func FuzzParseConfig(f *testing.F) {
	f.Add([]byte(completeYAML))
	f.Add([]byte("raft: *a"))
	f.Add([]byte(panickingYAML))
	f.Fuzz(func(t *testing.T, b []byte) {
		config, err := Parse("c.yaml", b)
		if err != nil {
			return
		}
		if err := config.Validate(); err != nil {
			t.Errorf("accepted, but %v", err)
		}
	})
}

// TestExamplesOfDeploy: the configurations in deploy/ are accepted as they are, and
// tuned.yaml has every key.
func TestExamplesOfDeploy(t *testing.T) {
	examples, err := filepath.Glob(filepath.Join("..", "..", "..", "deploy", "*.yaml"))
	if err != nil || len(examples) == 0 {
		t.Fatal(examples, err)
	}
	for _, path := range examples {
		if _, err := Load(path); err != nil {
			t.Error(err)
		}
	}
	b, err := os.ReadFile(filepath.Join("..", "..", "..", "deploy", "tuned.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	config := Default()
	said := decodeYAML(b, &config).lines
	var demand func(prefix string, of reflect.Type)
	demand = func(prefix string, of reflect.Type) {
		for i := range of.NumField() {
			field := of.Field(i)
			key := field.Tag.Get("yaml")
			switch {
			case key == "", key == "old_metric_names", key == "wait_for_all_peers": // those keys have no effect
			case said[prefix+key] == 0:
				t.Errorf("tuned.yaml does not have %s%s", prefix, key)
			case field.Type.Kind() == reflect.Struct:
				demand(prefix+key+".", field.Type)
			}
		}
	}
	demand("", reflect.TypeFor[Config]())
}

func TestProfilesListenOnLoopbackOnly(t *testing.T) {
	if address := Default().PprofListen; address != "" {
		t.Errorf("profiles are served at %s by default", address)
	}
	for address, valid := range map[string]bool{
		"127.0.0.1:6060": true, "[::1]:0": true,
		":6060": false, "0.0.0.0:6060": false, "[::]:6060": false, "192.0.2.5:6060": false, "localhost:6060": false, "127.0.0.1": false,
	} {
		refused := slices.ContainsFunc(Config{PprofListen: address}.problems(), func(p problem) bool { return p.key == "pprof_listen" })
		if refused == valid {
			t.Errorf("%s: refused is %v", address, refused)
		}
	}
}
