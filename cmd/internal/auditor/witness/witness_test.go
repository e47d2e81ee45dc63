package witness

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/note"
	"pgregory.net/rapid"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditortest"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/evidence"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

const name = "audit.example.org"

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// desk is a witness with its folder, and the second histories that it has reported.
type desk struct {
	*Witness
	t       *testing.T
	folder  string
	refused []SecondHistory
}

// newDesk starts a new witness whose audit has verified a ledger.
func newDesk(t *testing.T, verified auditortest.World) *desk {
	d := &desk{t: t, folder: filepath.Join(t.TempDir(), "witness")}
	d.open()
	d.begin(verified)
	return d
}

func (d *desk) config() Config {
	return Config{Folder: d.folder, Name: name, Now: time.Now, Random: rand.Reader, Refused: func(s SecondHistory) { d.refused = append(d.refused, s) }}
}

// open starts the witness again, as after a crash.
func (d *desk) open() {
	if d.Witness != nil {
		must(0, d.Close())
	}
	w := must(Open(d.config()))
	d.Witness = w
	d.t.Cleanup(func() { w.Close() })
}

// begin is the start of an audit whose state is a whole ledger.
func (d *desk) begin(verified auditortest.World) {
	d.Begin(must(merkle.LoadFrontier(verified.Head.Size, verified)))
	if size, ok := d.Uncompared(); ok {
		d.Compare(must(merkle.RootAt(verified, size)))
	}
	d.Follow(verified.Policy().InForce)
}

// audit is a round of the audit that verifies the rest of a ledger.
func (d *desk) audit(ledger auditortest.World) {
	var block rules.Block
	for _, entry := range ledger.Ledger.Entries[d.tree.Size():] {
		block.Entries = append(block.Entries, rules.Sequenced{Leaf: merkle.LeafHash(entry)})
	}
	d.Verified(block)
	d.Follow(ledger.Policy().InForce)
}

// request is what an honest node of a ledger sends for its whole ledger.
func request(w auditortest.World, old uint64) *checkpoint.AddCheckpoint {
	r := &checkpoint.AddCheckpoint{Old: old, Note: w.Note(w.Policy().InForce.Nodes[0]).Encode()}
	if old > 0 && old < w.Head.Size {
		r.Proof = must(merkle.ConsistencyProof(w, old, w.Head.Size))
	}
	return r
}

func (d *desk) post(body []byte) *httptest.ResponseRecorder {
	answer := httptest.NewRecorder()
	d.ServeHTTP(answer, httptest.NewRequest(http.MethodPost, "/add-checkpoint", bytes.NewReader(body)))
	return answer
}

// ask behaves like a leader, which asks again from the size of a conflict. It returns the last status.
func (d *desk) ask(w auditortest.World) int {
	answer := d.post(request(w, 0).Encode())
	if answer.Code == http.StatusConflict {
		answer = d.post(request(w, must(checkpoint.ParseSize(answer.Body.Bytes()))).Encode())
	}
	if answer.Code == http.StatusOK {
		must(d.Key().ParseCosignatures(w.Note().Checkpoint, answer.Body.Bytes()))
	}
	return answer.Code
}

func (d *desk) want(status int, w auditortest.World) {
	d.t.Helper()
	if got := d.ask(w); got != status {
		d.t.Fatalf("a ledger of %d entries gets status %d, want %d", w.Head.Size, got, status)
	}
}

// files returns the content of the witness's folder.
func (d *desk) files() map[string]string {
	content := map[string]string{}
	for _, entry := range must(os.ReadDir(d.folder)) {
		content[entry.Name()] = string(must(os.ReadFile(filepath.Join(d.folder, entry.Name()))))
	}
	return content
}

// TestProtocol has the answers that C2SP tlog-witness demands. No refusal may sign anything or change the memory.
func TestProtocol(t *testing.T) {
	start := auditortest.New(t)
	first := start.Grown(3, time.Minute)
	next := first.Grown(4, time.Minute)
	d := newDesk(t, start)
	d.want(http.StatusOK, first)
	size := first.Head.Size

	edited := func(w auditortest.World, edit func(*checkpoint.AddCheckpoint, *checkpoint.Note)) []byte {
		r := request(w, size)
		signed := must(checkpoint.ParseNote(r.Note))
		edit(r, signed)
		r.Note = signed.Encode()
		return r.Encode()
	}
	stranger := next.NewKey()
	strangerKey := must(checkpoint.NewKey(next.Note().Origin, checkpoint.LogKey, stranger.Public()))
	for what, c := range map[string]struct {
		body   []byte
		status int
	}{
		"nothing":                {nil, http.StatusBadRequest},
		"no old size":            {next.Note().Encode(), http.StatusBadRequest},
		"a leading zero":         {bytes.Replace(request(next, size).Encode(), []byte("old "), []byte("old 0"), 1), http.StatusBadRequest},
		"too many bytes":         {make([]byte, 2*checkpoint.AddCheckpointBytesMax), http.StatusBadRequest},
		"an old size too large":  {request(next, next.Head.Size+1).Encode(), http.StatusBadRequest},
		"a shorter ledger":       {request(start, size).Encode(), http.StatusBadRequest},
		"old size zero":          {request(next, 0).Encode(), http.StatusConflict},
		"another old size":       {request(next, size-1).Encode(), http.StatusConflict},
		"another history":        {request(start.Grown(7, time.Hour), size).Encode(), http.StatusUnprocessableEntity},
		"64 hashes":              {edited(next, func(r *checkpoint.AddCheckpoint, _ *checkpoint.Note) { r.Proof = make([]merkle.Hash, 64) }), http.StatusBadRequest},
		"another origin":         {edited(next, func(_ *checkpoint.AddCheckpoint, n *checkpoint.Note) { n.Origin = "other.example.org" }), http.StatusNotFound},
		"a false signature":      {edited(next, func(_ *checkpoint.AddCheckpoint, n *checkpoint.Note) { n.Size++ }), http.StatusForbidden},
		"only a cosignature":     {edited(next, func(_ *checkpoint.AddCheckpoint, n *checkpoint.Note) { n.Signatures = n.Signatures[1:] }), http.StatusForbidden},
		"a false proof":          {edited(next, func(r *checkpoint.AddCheckpoint, _ *checkpoint.Note) { r.Proof[0][0]++ }), http.StatusUnprocessableEntity},
		"no proof":               {edited(next, func(r *checkpoint.AddCheckpoint, _ *checkpoint.Note) { r.Proof = nil }), http.StatusUnprocessableEntity},
		"a proof of equal sizes": {edited(first, func(r *checkpoint.AddCheckpoint, _ *checkpoint.Note) { r.Proof = make([]merkle.Hash, 1) }), http.StatusUnprocessableEntity},
		"a stranger's signature": {edited(next, func(_ *checkpoint.AddCheckpoint, n *checkpoint.Note) {
			n.Signatures = []checkpoint.Signature{strangerKey.Sign(stranger, n.Checkpoint, 0)}
		}), http.StatusForbidden},
	} {
		before := d.files()
		answer := d.post(c.body)
		if answer.Code != c.status || strings.Contains(answer.Body.String(), name) || !maps.Equal(d.files(), before) {
			t.Errorf("%s: status %d, want %d and no change: %s", what, answer.Code, c.status, answer.Body)
		}
		isSize := answer.Header().Get("Content-Type") == checkpoint.SizeContentType && answer.Body.String() == fmt.Sprintln(size)
		if isSize != (c.status == http.StatusConflict) {
			t.Errorf("%s: %v, %q", what, answer.Header(), answer.Body)
		}
	}
	if len(d.refused) > 0 {
		t.Errorf("requests that anybody could make up accuse a node: %+v", d.refused)
	}

	// Lines of unknown keys are passed over, and a library that is not ours accepts the cosignature.
	answer := d.post(edited(next, func(_ *checkpoint.AddCheckpoint, n *checkpoint.Note) {
		n.Add(strangerKey.Sign(stranger, n.Checkpoint, 0))
	}))
	verifier := must(torchwood.NewCosignatureVerifier(d.Key().String()))
	if _, err := note.Open(append(next.Note().Encode(), answer.Body.Bytes()...), note.VerifierList(verifier)); err != nil {
		t.Errorf("status %d: %v", answer.Code, err)
	}
}

// A new witness takes the protocol's first request, which has the old size zero and no proof, for the verified ledger.
func TestNewestCheckpointIsPublished(t *testing.T) {
	ledger := auditortest.New(t)
	d := newDesk(t, ledger)
	get := func(origin string) *httptest.ResponseRecorder {
		answer := httptest.NewRecorder()
		d.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, fmt.Sprintf("/%x/checkpoint", sha256.Sum256([]byte(origin))), nil))
		return answer
	}
	head := ledger.Note().Checkpoint
	if got := get(head.Origin).Code; got != http.StatusNotFound {
		t.Errorf("before the first cosignature: status %d", got)
	}
	d.want(http.StatusOK, ledger)
	d.open() // it needs no audit to tell what it has signed
	published := must(checkpoint.ParseNote(get(head.Origin).Body.Bytes()))
	if _, err := d.Key().Verify(published); err != nil || published.Checkpoint != head || len(published.Signatures) != 2 {
		t.Errorf("published %+v: %v", published, err)
	}
	if got := get("other.example.org").Code; got != http.StatusNotFound {
		t.Errorf("another log: status %d", got)
	}
}

func TestFirstRequest(t *testing.T) {
	w := auditortest.New(t)
	d := newDesk(t, w)
	withProof := request(w, 0)
	withProof.Proof = make([]merkle.Hash, 1)
	if got := d.post(withProof.Encode()).Code; got != http.StatusUnprocessableEntity {
		t.Errorf("with a proof: %d", got)
	}
	if got := d.post(request(w, 0).Encode()).Code; got != http.StatusOK {
		t.Errorf("without a proof: %d", got)
	}
}

// TestOneHistory plays any order of requests, rounds of the audit and restarts, over a tree of histories. All that the
// witness cosigns must lie on one history, and must continue what its audit had verified by then.
func TestOneHistory(t *testing.T) {
	root := auditortest.New(t)
	worlds := []auditortest.World{root}
	for i := range 14 { // each has two children, of which one is longer
		worlds = append(worlds, worlds[i/2].Grown(1+i%2*(i%3), time.Duration(i+1)*time.Minute))
	}
	continues := func(later, earlier auditortest.World) bool {
		return later.Head.Size >= earlier.Head.Size && must(merkle.RootAt(later, earlier.Head.Size)) == earlier.Root()
	}
	rapid.Check(t, func(r *rapid.T) {
		d, verified, cosigned := newDesk(t, root), root, root
		for range 25 {
			w := worlds[rapid.IntRange(0, len(worlds)-1).Draw(r, "world")]
			switch action := rapid.SampledFrom([]string{"ask", "ask", "audit", "restart", "audit alone"}).Draw(r, "action"); {
			case action == "ask":
				signed := d.ask(w) == http.StatusOK
				if signed && !continues(w, cosigned) || signed != (continues(w, cosigned) && continues(w, verified)) {
					r.Fatalf("signed is %t for %d entries, after %d cosigned and %d verified", signed, w.Head.Size, cosigned.Head.Size, verified.Head.Size)
				}
				if signed {
					cosigned = w
				}
			case action == "restart":
				d.open()
				d.begin(verified)
			case !continues(w, verified): // the audit would end with a finding
			case w.Head.Size < cosigned.Head.Size && !continues(cosigned, w): // too short to show that it differs; see TestAuditRunsBehind
			case action == "audit":
				verified = w
				d.audit(w)
			default:
				verified = w
				d.open()
				d.begin(w)
			}
		}
	})
}

// The audit may never reach the newest cosigned head of a busy ledger, and must still find that an earlier one was false.
func TestAuditRunsBehind(t *testing.T) {
	start := auditortest.New(t)
	lie := start.Grown(2, time.Hour)
	longerLie := lie.Grown(5, time.Hour)
	truth := start.Grown(3, time.Minute)
	d := newDesk(t, start)
	d.want(http.StatusOK, lie)
	d.want(http.StatusOK, longerLie)
	d.audit(truth)
	d.want(http.StatusServiceUnavailable, longerLie.Grown(1, time.Hour))
	if got := d.Status().Standing; got != Contradicted {
		t.Fatalf("standing %d", got)
	}
}

func TestConsent(t *testing.T) {
	start := auditortest.New(t)
	lost := start.Grown(2, time.Minute)
	recovered := start.Grown(0, time.Hour)
	recovered.RecoverWithout(lost.Ledger)
	for standing, next := range map[Standing]auditortest.World{Contradicted: start.Grown(3, time.Hour), OtherOrigin: recovered} {
		d := newDesk(t, start)
		d.want(http.StatusOK, lost)
		d.audit(next)

		// Neither a restart nor consent to another checkpoint helps.
		d.open()
		if given, _, err := d.GiveUp(next.Root()); given != nil || err != nil {
			t.Fatalf("gave up %v, %v", given, err)
		}
		d.begin(next)
		d.want(http.StatusServiceUnavailable, next)
		if got := d.Status().Standing; got != standing {
			t.Errorf("standing %d, want %d", got, standing)
		}

		d.open()
		_, file, err := d.GiveUp(lost.Root())
		must(0, err)
		kept := must(checkpoint.ParseNote(must(os.ReadFile(file))))
		if _, err := d.Key().Verify(kept); err != nil || kept.Root != lost.Root() {
			t.Errorf("the file has %v, %v", kept, err)
		}
		d.begin(next)
		if d.ask(lost.Grown(5, time.Minute)) == http.StatusOK {
			t.Error("the history that was given up is cosigned again")
		}
		d.want(http.StatusOK, next)
	}
}

func TestKeysComeFromTheAudit(t *testing.T) {
	before := auditortest.New(t)
	after := before.Copy()
	after.Carry(after.ProposeNodeKeys(after.Founders[0]), after.Founders[1])
	d := &desk{t: t, folder: filepath.Join(t.TempDir(), "witness")}
	d.open()
	d.want(http.StatusServiceUnavailable, before)
	d.begin(before)
	d.want(http.StatusForbidden, after)
	d.audit(after)
	d.want(http.StatusOK, after)

	// The keys that were replaced may have been stolen.
	after.Stone()
	r := request(after, after.Head.Size-1)
	r.Note = after.NoteOf(before.Policy().InForce, after.Head.Size, after.Root(), before.Policy().InForce.Nodes[0]).Encode()
	if got := d.post(r.Encode()).Code; got != http.StatusForbidden {
		t.Errorf("a former key: %d", got)
	}
	d.Pause()
	d.want(http.StatusServiceUnavailable, after)
}

func TestOfRacingHistoriesOneWins(t *testing.T) {
	start := auditortest.New(t)
	d := newDesk(t, start)
	d.Witness.config.Refused = nil
	var signed atomic.Int32
	var asking sync.WaitGroup
	var bodies [][]byte
	for i := range 8 {
		bodies = append(bodies, request(start.Grown(1+i%3, time.Duration(i+1)*time.Minute), start.Head.Size).Encode())
	}
	for _, body := range bodies {
		asking.Go(func() {
			if d.post(body).Code == http.StatusOK {
				signed.Add(1)
			}
		})
	}
	asking.Wait()
	if signed.Load() != 1 {
		t.Errorf("%d histories were cosigned", signed.Load())
	}
}

// A second history is reported once, and a node that signs ever more of them cannot fill the disk or the log.
func TestSecondHistoriesAreKept(t *testing.T) {
	start := auditortest.New(t)
	first := start.Grown(1, time.Second)
	d := newDesk(t, start)
	d.want(http.StatusOK, first)
	files := len(d.files())
	for i := range 2 * refusedMax {
		second := start.Grown(1, time.Duration(i+1)*time.Minute)
		d.want(http.StatusUnprocessableEntity, second)
		d.want(http.StatusUnprocessableEntity, second)
	}
	if len(d.refused) != refusedMax || len(d.files()) != files+refusedMax || d.Status().RefusedAt.IsZero() {
		t.Fatalf("%d reports, %d new files", len(d.refused), len(d.files())-files)
	}
	trust := must(evidence.FromGenesis(start.File))
	verdict := must(must(evidence.Heads(trust, d.refused[0].Cosigned, d.refused[0].Offered)).Verify(trust))
	if len(verdict.Convicted) != 1 {
		t.Errorf("%+v", verdict)
	}
	d.want(http.StatusOK, first.Grown(1, time.Minute))
}

func TestNothingIsCosignedThatIsNotSaved(t *testing.T) {
	start := auditortest.New(t)
	next := start.Grown(1, time.Minute)
	d := newDesk(t, start)
	must(0, os.Rename(d.folder, d.folder+".away"))
	d.want(http.StatusInternalServerError, next)
	if d.Status().SaveErr == nil {
		t.Error("the status has no error")
	}
	must(0, os.Rename(d.folder+".away", d.folder))
	d.want(http.StatusOK, next)
	if err := d.Status().SaveErr; err != nil {
		t.Error(err)
	}
}

// A witness that may have lost its memory must not start with the same key.
func TestDamagedFolder(t *testing.T) {
	w := auditortest.New(t)
	rewrite := func(file string, edit func([]byte) []byte) func(*desk, *Config) {
		return func(d *desk, _ *Config) {
			path := filepath.Join(d.folder, file)
			must(0, os.WriteFile(path, edit(must(os.ReadFile(path))), 0o600))
		}
	}
	for what, damage := range map[string]func(*desk, *Config){
		"no memory":       func(d *desk, _ *Config) { must(0, os.Remove(filepath.Join(d.folder, cosignedFile))) },
		"no key":          func(d *desk, _ *Config) { must(0, os.Remove(filepath.Join(d.folder, keyFile))) },
		"another name":    func(_ *desk, c *Config) { c.Name = "other.example.org" },
		"a new folder":    func(d *desk, c *Config) { c.Folder = filepath.Join(filepath.Dir(d.folder), "renamed") },
		"a second run":    func(d *desk, _ *Config) { d.open() },
		"an empty memory": rewrite(cosignedFile, func([]byte) []byte { return nil }),
		"half a key":      rewrite(keyFile, func(b []byte) []byte { return b[:len(b)/2] }),
		"another size": rewrite(cosignedFile, func(b []byte) []byte {
			return bytes.Replace(b, fmt.Appendf(nil, "\n%d\n", w.Head.Size), []byte("\n1\n"), 1)
		}),
	} {
		d := newDesk(t, w)
		d.want(http.StatusOK, w)
		must(0, d.Close())
		config := d.config()
		damage(d, &config)
		if _, err := Open(config); err == nil {
			t.Errorf("%s: the witness starts", what)
		}
	}
}

// Strangers who hold many more connections than the witness allows, with requests that never end, keep no node out.
func TestCrowdedPort(t *testing.T) {
	w := auditortest.New(t)
	d := newDesk(t, w)
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	defer d.Serve(listener)()
	var strangers []net.Conn
	for range connectionsMax + 100 {
		conn := must(net.Dial("tcp", listener.Addr().String()))
		defer conn.Close()
		fmt.Fprint(conn, "POST /add-checkpoint HTTP/1.1\r\nHost: witness\r\nContent-Length: 100000\r\n\r\nold 0\n")
		strangers = append(strangers, conn)
	}
	answer := must(http.Post("http://"+listener.Addr().String()+"/add-checkpoint", "", bytes.NewReader(request(w, 0).Encode())))
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		t.Errorf("status %d", answer.StatusCode)
	}
	if _, err := io.Copy(io.Discard, strangers[0]); err != nil && !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("the oldest connection: %v", err)
	}
}

// fakeConn is a connection from an address.
type fakeConn struct {
	net.Conn
	address string
	closed  bool
}

func (c *fakeConn) RemoteAddr() net.Addr {
	return net.TCPAddrFromAddrPort(netip.MustParseAddrPort(c.address))
}

func (c *fakeConn) Close() error {
	c.closed = true
	return nil
}

func TestCrowdClosesTheLargestNetwork(t *testing.T) {
	c := newCrowd(4)
	node := &fakeConn{address: "192.0.2.1:1"}
	c.track(node, http.StateNew)
	var open int
	var strangers []*fakeConn
	for i := range 100 {
		strangers = append(strangers, &fakeConn{address: fmt.Sprintf("[2001:db8::%x]:1", i)})
		c.track(strangers[i], http.StateNew)
	}
	for _, conn := range strangers {
		if !conn.closed {
			open++
		}
		c.track(conn, http.StateClosed)
	}
	if node.closed || open != 3 || c.count != 1 || len(c.byNetwork) != 1 {
		t.Errorf("the node is closed: %t; %d strangers were open; left are %v", node.closed, open, c.byNetwork)
	}
}

// FuzzAddCheckpoint edits a true request. The witness must cosign nothing but the true checkpoint.
func FuzzAddCheckpoint(f *testing.F) {
	f.Add(uint16(0), uint8(0), []byte(nil))
	f.Add(uint16(4), uint8(1), []byte("0"))
	f.Add(uint16(200), uint8(3), []byte("\n\n"))
	f.Fuzz(func(t *testing.T, at uint16, cut uint8, insert []byte) {
		start := auditortest.New(t)
		next := start.Grown(3, time.Minute)
		d := newDesk(t, start)
		body := request(next, start.Head.Size).Encode()
		from := min(int(at), len(body))
		d.post(slices.Concat(body[:from], insert, body[min(from+int(cut), len(body)):]))
		if got := d.Status().Cosigned; got != (checkpoint.Checkpoint{}) && got != next.Note().Checkpoint || len(d.refused) > 0 {
			t.Errorf("cosigned %v, refused %v", got, d.refused)
		}
	})
}

// A restart on the copy would forget a cosignature, and a second witness could lock the copy.
func TestReplacedFolderEndsCosigning(t *testing.T) {
	start := auditortest.New(t)
	d := newDesk(t, start)
	d.want(http.StatusOK, start)
	must(0, os.Rename(d.folder, d.folder+".away"))
	must(0, os.CopyFS(d.folder, os.DirFS(d.folder+".away")))
	before := d.files()
	if d.Status().SaveErr == nil {
		t.Error("the status has no error")
	}
	d.want(http.StatusInternalServerError, start)
	d.want(http.StatusInternalServerError, start.Grown(1, time.Minute))
	if !maps.Equal(d.files(), before) {
		t.Error("the witness has written into the copy")
	}
}
