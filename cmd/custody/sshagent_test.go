//go:build unix

package main

import (
	"bytes"
	"encoding/json"
	"html"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/crypto/ssh"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

// agentUser is a computer that has only the public half of a key. A real ssh-agent has the rest.
type agentUser struct {
	*pageDealer
	agent *programtest.SSHAgent
	seed  []byte
}

func newAgentUser(t *testing.T, n *localnet.Net, at int, key sign.PrivateKey) *agentUser {
	u := &agentUser{pageDealer: &pageDealer{t: t, home: t.TempDir()}, agent: programtest.StartSSHAgent(t), seed: key.Seed()}
	u.env = []string{
		"HOME=" + u.home, "CUSTODY_HOME=" + u.home, "CUSTODY_NODE=" + n.Nodes()[at].ClientAddress,
		"CUSTODY_GENESIS=" + n.GenesisPath(), "CUSTODY_KEY=governance.pub", "SSH_AUTH_SOCK=" + u.agent.Socket,
	}
	u.file("governance.pub", string(ssh.MarshalAuthorizedKey(u.agent.Hold(u.seed, false))))
	return u
}

// useSocket replaces SSH_AUTH_SOCK, which is the last variable.
func (u *agentUser) useSocket(path string) { u.env[len(u.env)-1] = "SSH_AUTH_SOCK=" + path }

// agentResult has the fields of the commands' results that these tests need.
type agentResult struct {
	Event, Party string
	PublicKey    string `json:"public_key"`
}

// runs demands that a command succeeds without any passphrase.
func (u *agentUser) runs(line string) (result agentResult) {
	u.t.Helper()
	out, err := u.command(strings.Fields(line + " -o json")...).CombinedOutput()
	if err != nil {
		u.t.Fatalf("custody %s: %v\n%s", line, err, out)
	}
	_ = json.NewDecoder(bytes.NewReader(out[max(0, bytes.IndexByte(out, '{')):])).Decode(&result) // callers check the fields
	return result
}

func (u *agentUser) fails(code, line string) {
	u.t.Helper()
	out, err := u.command(strings.Fields(line + " -o json")...).CombinedOutput()
	if err == nil || !bytes.Contains(out, []byte(`"code": "`+code+`"`)) || !bytes.Contains(out, []byte(`"hint"`)) {
		u.t.Errorf("custody %s: want the code %s and a hint, got %v\n%s", line, code, err, out)
	}
}

func (u *agentUser) has(name string) bool {
	_, err := os.Stat(filepath.Join(u.home, name))
	return err == nil
}

// entriesOf returns the size of the ledger at its leader.
func entriesOf(t *testing.T, n *localnet.Net) (size uint64) {
	for at := range n.Nodes() {
		c := sure(n.NewClient(at))
		size = max(size, sure(c.Status(t.Context())).GetSize())
		c.Close()
	}
	return size
}

func TestSSHAgentSignsAVote(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 2)
	north := newPageDealer(t, n, 0, "North Gems")
	north.registers("D-1", "--carat 1 --nature natural")
	governance := n.Nodes()[0].Governance
	first, second := newAgentUser(t, n, 0, governance), newAgentUser(t, n, 1, n.Nodes()[1].Governance)
	shown := first.runs("key show governance.pub")
	if shown.PublicKey != ledger.KeyText(governance.Public()) || shown.Party != ledger.NewPartyID(governance.Public().ID()).String() {
		t.Errorf("key show: %+v", shown)
	}

	// No way of failing records an event, posts a draft, or leaves a file.
	const propose = "gov rules 6 v9.0.0 --yes --wait final"
	recall := "recall " + north.id("D-1") + " --ground origin --second " + n.Nodes()[1].Association
	before := entriesOf(t, n)
	wantAllFail := func(code string) {
		t.Helper()
		for _, line := range []string{
			"login", propose, "gov recovery-key --sheet new.sheet --yes", recall, recall + " --draft recall.draft",
			"party invite --name South --country BE --out south.txt",
		} {
			first.fails(code, line)
		}
		if entriesOf(t, n) != before || slices.ContainsFunc([]string{"new.sheet", "recall.draft", "south.txt"}, first.has) {
			t.Fatalf("%s: something was recorded or written", code)
		}
	}
	first.agent.Hold(first.seed, true)
	wantAllFail("ssh-agent-refused")
	if logins, _ := os.ReadDir(filepath.Join(first.home, "logins")); len(logins) > 0 {
		t.Errorf("an unsigned login is stored: %v", logins)
	}
	first.agent.Hold(first.seed, false)
	first.runs("login") // from here on, the first signature that a command misses is that of its event
	first.agent.Hold(first.seed, true)
	wantAllFail("ssh-agent-refused")
	first.agent.Hold(first.seed, false)
	sure(0, first.agent.Lock([]byte("made up")))
	wantAllFail("ssh-agent-locked")
	sure(0, first.agent.Unlock([]byte("made up")))
	for socket, code := range map[string]string{
		"": "ssh-agent-absent", first.agent.Socket + ".gone": "ssh-agent-absent", second.agent.Socket: "ssh-agent-lacks-key",
	} {
		first.useSocket(socket)
		wantAllFail(code)
	}
	first.useSocket(first.agent.Socket)
	first.fails("needs-key-file", "unlock")

	// Both associations vote through their agents.
	second.runs("gov approve " + first.runs(propose).Event + " --yes --wait final")
	if got := entriesOf(t, n); got < before+2 {
		t.Errorf("%d entries after two votes, and %d before", got, before)
	}
	first.runs("party invite --name South --country BE --out south.txt")

	// A countersignature that the agent refuses is not passed on as given.
	first.runs(recall + " --draft recall.draft")
	second.file("recall.draft", string(sure(os.ReadFile(filepath.Join(first.home, "recall.draft")))))
	second.agent.Hold(second.seed, true)
	second.fails("ssh-agent-refused", "countersign recall.draft --yes")
	second.agent.Hold(second.seed, false)
	if second.runs("countersign recall.draft --yes").Event == "" {
		t.Error("the recall is not recorded")
	}

	// A dealer's own key is refused, even where the agent has it.
	file := sure(keyfile.Read(sure(account.ChooseProfile(north.home, "")).KeyPath()))
	dealer := newAgentUser(t, n, 0, sure(file.Open([]byte(pagePassphrase))).Private)
	for _, flags := range []string{"", " --party " + file.Party.String()} {
		dealer.fails("not-governance-key", "register --carat 1 --nature natural --acquired produced"+flags)
		dealer.fails("not-governance-key", "login"+flags)
	}
}

func TestSSHAgentKeyReplacesAKeyFile(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	clerk := newClerk(t, n, 0)
	clerk.types("gov", "recovery-key", "--sheet", "sheet.txt", "--yes", "--wait", "final")

	key := sure(sign.NewPrivateKey(bytes.Repeat([]byte{7}, sign.SeedSize)))
	mover := newAgentUser(t, n, 0, key)
	mover.fails("not-governance-key", "login")
	mover.runs("gov keys --add governance.pub --revoke all --yes --wait final --sheet " + filepath.Join(clerk.home, "sheet.txt"))
	mover.runs("login")

	// Another computer knows only the genesis, which lacks the key.
	if newAgentUser(t, n, 0, key).runs("gov rules 6 v9.0.0 --yes").Event == "" {
		t.Error("the new key has proposed nothing")
	}
}

func TestSSHAgentSignsAnApplication(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	sponsor := newAgentUser(t, n, 0, n.Nodes()[0].Governance)
	applicant := newAgentUser(t, n, 0, sure(sign.NewPrivateKey(bytes.Repeat([]byte{7}, sign.SeedSize))))
	initNode := exec.Command(programtest.Path(t, "custodyd"), "init", "node", "--id", "node-d", "--association", "d.example.org", "--country", "US",
		"--peer-address", sure(localnet.FreeAddress()), "--client-address", sure(localnet.FreeAddress()),
		"--dir", filepath.Join(applicant.home, "identity"), "--governance-key", applicant.runs("key show governance.pub").PublicKey)
	if out, err := initNode.CombinedOutput(); err != nil {
		t.Fatalf("custodyd init node: %v\n%s", err, out)
	}

	apply := "gov apply d.application --identity identity --sheet sheet.txt --sponsor " + n.Nodes()[0].Association
	applicant.agent.Hold(applicant.seed, true)
	applicant.fails("ssh-agent-refused", apply)
	if applicant.has("d.application") || applicant.has("sheet.txt") {
		t.Fatal("an unsigned application has left a file")
	}
	applicant.agent.Hold(applicant.seed, false)
	applicant.runs(apply)
	if sponsor.runs("gov add --yes "+filepath.Join(applicant.home, "d.application")).Event == "" {
		t.Error("the application is not proposed")
	}
}

func TestSSHAgentSignsOnThePage(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedgerOn(t, 1, ledger.RulesVersion4) // so that the page has newer rules to propose
	clerk := newAgentUser(t, n, 0, n.Nodes()[0].Governance)

	// The page opens while the agent is locked, and says so when it needs the key.
	sure(0, clerk.agent.Lock([]byte("made up")))
	clerk.open()
	clerk.awaits("", "SSH agent is locked")
	if _, page := clerk.post("do/unlock", "request-id=1"); !strings.Contains(page, "SSH agent is locked") {
		t.Fatalf("a login with a locked agent:\n%s", page)
	}
	sure(0, clerk.agent.Unlock([]byte("made up")))
	if _, page := clerk.post("do/unlock", "request-id=2"); !strings.Contains(page, ">Done<") {
		t.Fatalf("a login:\n%s", page)
	}
	if _, page := pageGet(clerk.Address + "do/lock"); !strings.Contains(page, "cannot lock") || strings.Contains(page, "Lock the key") {
		t.Error("the page offers to lock a key that it cannot lock")
	}

	before := entriesOf(t, n)
	clerk.agent.Hold(clerk.seed, true)
	job, page := clerk.post("do/rules", "request-id=3")
	_, page = clerk.post(job, "choice=yes&question="+promptID.FindStringSubmatch(page)[1])
	if !strings.Contains(html.UnescapeString(page), "SSH agent refused") || entriesOf(t, n) != before {
		t.Fatalf("a refused confirmation:\n%s", page)
	}
	clerk.agent.Hold(clerk.seed, false)
	clerk.confirms("rules", "request-id=4") // it would stop at a question for the passphrase
	if entriesOf(t, n) == before {
		t.Error("the proposal is not recorded")
	}
}
