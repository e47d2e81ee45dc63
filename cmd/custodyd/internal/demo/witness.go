package demo

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/demo/story"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/witness"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// The auditor's files, in the demo's folder.
const (
	auditorDir    = "auditor"
	auditorReport = "auditor/report.html"
	auditorState  = "verified.state"
	witnessName   = "audit.example.org"
)

// auditorWitness is the made-up auditor's 'custody-audit watch --witness'.
type auditorWitness struct {
	key     checkpoint.Key
	address string
	process *exec.Cmd // nil until it is started
}

// prepareWitness makes the witness's key, and returns the line that lists the witness in a node's configuration.
// It returns "" if the auditor's program is missing.
func (p *play) prepareWitness() (setting string) {
	if _, err := os.Stat(p.options.CustodyAudit); err != nil {
		return ""
	}
	made := must(witness.Open(witness.Config{Folder: p.path(auditorDir + "/" + auditorState + ".witness"), Name: witnessName, Random: rand.Reader}))
	check(made.Close())
	p.witness = &auditorWitness{key: made.Key(), address: must(localnet.FreeAddress())}
	return fmt.Sprintf("witnesses: [{name: auditor, vkey: %q, url: %q}]\n", p.witness.key, p.witness.url())
}

func (w *auditorWitness) url() string { return "http://" + w.address }

// startWitness starts the auditor, which needs the ledger's genesis.
func (p *play) startWitness() {
	log := must(os.Create(p.path(auditorDir + "/watch.log")))
	defer log.Close()
	process := exec.Command(p.options.CustodyAudit, "watch", "--genesis", p.net.GenesisPath(), "--state", auditorState, "--evidence", evidenceDir,
		"--witness", witnessName, "--witness-listen", p.witness.address)
	process.Env = append(inherited(), p.auditorEnvironment()...)
	process.Dir, process.Stdout, process.Stderr = p.path(auditorDir), log, log
	check(process.Start())
	p.witness.process = process
}

// auditorEnvironment gives custody-audit the auditor's key, and keeps it out of the user's own folder.
func (p *play) auditorEnvironment() []string {
	return []string{p.home(auditorDir), "CUSTODY_AUDIT_KEY=" + p.path(auditorKey), keyfile.PassphraseFileVariable + "=" + p.path(passphraseFile)}
}

// awaitFile waits until the witness has written a file that fits a pattern, and returns the file's path.
func (p *play) awaitFile(ctx context.Context, pattern string) string {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for {
		if found, _ := fs.Glob(os.DirFS(p.dir), pattern); len(found) > 0 {
			return p.path(found[0])
		}
		select {
		case <-ctx.Done():
			failf("the witness has not written %s; see %s/watch.log", pattern, auditorDir)
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// audits runs the program custody-audit in the auditor's folder.
func (p *play) audits(ctx context.Context, status int, arguments ...string) *story.Output {
	return p.runProgram(ctx, p.options.CustodyAudit, auditorDir, p.auditorEnvironment(), status, append(arguments, "--genesis", "../"+genesisPath)...)
}

// secondHistory has the leader ask the witness to cosign another root for the entries of a witnessed receipt.
func (p *play) secondHistory(ctx context.Context, act *story.Act) {
	// 1. A dealer who demands the witness gets a receipt for the ledger's last entry.
	dealer := must(client.New(client.Config{Genesis: p.net.Genesis(), Login: p.net.AuditorLogin, Witnesses: []checkpoint.Key{p.witness.key}}))
	defer dealer.Close()
	last := slices.MaxFunc(slices.Collect(maps.Values(p.acknowledged)), func(a, b ledger.Receipt) int { return cmp.Compare(a.Index, b.Index) })
	receipt := must(dealer.ReceiptState(ctx, client.ReceiptQuery{Event: last.Event, WaitFinal: true}))
	if receipt.Proof == nil {
		failf("entry %d has no receipt with the witness's signature", last.Index)
	}

	// 2. The leader signs a second history with its real key, and sends that to the witness.
	leader := must(p.net.Leader(ctx))
	lie := &checkpoint.Note{Checkpoint: receipt.Proof.Final.Checkpoint}
	lie.Root = merkle.LeafHash([]byte("a made-up second history"))
	lie.Add(p.signAs(leader, lie.Checkpoint)...)
	body := (&checkpoint.AddCheckpoint{Old: lie.Size, Note: lie.Encode()}).Encode()
	request := must(http.NewRequestWithContext(ctx, http.MethodPost, p.witness.url()+"/add-checkpoint", bytes.NewReader(body)))
	answer := must((&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}).Do(request)) // no proxy: the witness is on this machine
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusUnprocessableEntity {
		failf("the witness answers a second history with %s", answer.Status)
	}

	// 3. The witness has kept both checkpoints as evidence.
	file := filepath.Base(p.awaitFile(ctx, auditorDir+"/"+evidenceDir+"/*.json"))
	convicted := p.audits(ctx, 0, "verify", evidenceDir+"/"+file)
	mustSay(convicted, leader.Association)
	act.Sentence = fmt.Sprintf("An auditor has cosigned the ledger's checkpoints from the start, the last one of %s entries. The leader, %s, now signs another history "+
		"of that size. The auditor's witness refuses to cosign it, so no dealer who demands the witness can be shown that history.", story.Count(lie.Size), leader.Member.Node)
	act.Details = []story.Detail{
		story.Text("With two signatures out of three, a dishonest leader and one node that it deceives could make that history final for everybody else. " +
			"The witness's key is " + p.witness.key.String() + "."),
		{Output: convicted},
	}
}

// boardReport has the auditor write its report, which must not call all well after the second history.
func (p *play) boardReport(ctx context.Context, act *story.Act) {
	written := p.audits(ctx, exitTampered, "report", "--state", auditorState, "--auditor", "Example Audit (made up)", "--out", filepath.Base(auditorReport))
	must(os.Stat(p.path(auditorReport)))
	act.Sentence = "The auditor writes a report for the associations' boards. Every entry verifies, and the report leads with the second history that the witness refused."
	act.Details = []story.Detail{{Output: written}}
}
