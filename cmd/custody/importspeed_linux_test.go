package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/localnet"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestLargeImport measures; it asserts only that every row is registered once.
func TestLargeImport(t *testing.T) {
	if os.Getenv("CUSTODY_LARGE_STOCK") == "" {
		t.Skip("imports 100,000 stones; run 'make bench-import'")
	}
	for _, count := range []int{25_000, 100_000} {
		t.Run(fmt.Sprint(count), func(t *testing.T) {
			d, _ := importBesideStream(t, count, false)
			d.measureImport(fmt.Sprintf("registered 0, already there %d", count), "list.csv")
			d = &pageDealer{t: t, home: d.home, env: []string{"CUSTODY_HOME=" + t.TempDir()}} // without a book
			sure(0, os.WriteFile(filepath.Join(d.home, "list.xlsx"), madeUpList(count, sheet.Format{Workbook: true}), 0o600))
			for _, name := range []string{"list.csv", "list.xlsx"} {
				d.measureImport(fmt.Sprintf("%d lines, 0 of them bad", count), name, "--check")
			}
		})
	}
	t.Run("jewelry", func(t *testing.T) {
		d := &pageDealer{t: t, home: t.TempDir(), env: []string{"CUSTODY_HOME=" + t.TempDir()}}
		sure(0, os.WriteFile(filepath.Join(d.home, "list.csv"), madeUpRings(20_000), 0o600))
		for range 3 {
			d.measureImport("20000 lines, 0 of them bad", "list.csv", "--check")
		}
	})
	var paces []float64
	for range 3 {
		t.Run("a processor each", func(t *testing.T) {
			_, pace := importBesideStream(t, 100_000, true)
			paces = append(paces, pace)
		})
	}
	slices.Sort(paces)
	t.Logf("with a processor each, the import has %.2f of the nodes' pace", paces)
}

// importBesideStream has two new ledgers take the same rows. apart stands in for a dealer with
// a computer of its own: the nodes share one processor, and the sender has another.
func importBesideStream(t *testing.T, count int, apart bool) (d *pageDealer, pace float64) {
	pin := func(pid int, processor string) {
		sure(exec.Command("taskset", "--all-tasks", "--cpu-list", "--pid", processor, fmt.Sprint(pid)).Output())
	}
	found := func(t *testing.T) *localnet.Net {
		if apart { // children inherit it
			pin(os.Getpid(), "0")
			defer pin(os.Getpid(), "1")
		}
		return pageLedger(t, 3)
	}
	list := madeUpList(count, sheet.Format{})
	var yardstick time.Duration
	t.Run("signed beforehand", func(t *testing.T) { yardstick = streamSigned(t, found(t), list) })
	d = newPageDealer(t, found(t), 0, "North Gems")
	sure(0, os.WriteFile(filepath.Join(d.home, "list.csv"), list, 0o600))
	d.env = append(d.env, "CUSTODY_NODE=") // with one node named, --to-leader has no choice
	d.types("unlock")                      // at a terminal, the agent signs
	took := d.measureImport(fmt.Sprintf("registered %d, already there 0", count), "list.csv", "--to-leader")
	return d, yardstick.Seconds() / took.Seconds()
}

func madeUpRings(count int) []byte {
	list := []byte("SKU,Name,Metal,Gross Wt (g),Dia Wt,Dia Pcs,Stone,Stone Wt,Supplier,Invoice No,Price\n")
	for n := range count {
		list = fmt.Appendf(list, "R-%d,Ruby and diamond ring %[1]d,18K,4.%02d,0.%02d,%d,Ruby,1.%02d,Example Works %d,INV-%d,%d\n",
			n, n%100, 10+n%89, 1+n%30, n%97, n%3, n/50, 300+n)
	}
	return list
}

func madeUpList(count int, format sheet.Format) []byte {
	var columns []sheet.Column
	for header := range strings.SplitSeq("Stock #,Shape,Weight,Color,Clarity,Cut Grade,Lab,Certificate #,Depth %,Table %,Measurements,Total Price,Polish,Fluorescence,Comments", ",") {
		columns = append(columns, sheet.Column{Header: header, Number: true})
	}
	rows := make([][]string, count)
	for i := range rows {
		rows[i] = strings.Split(fmt.Sprintf("NG-%d,BR,1.%02d,%c,VS%d,EX,GIA,%d,61.%d,57,6.%02dx6.%02dx4.01,%d,EX,Faint,box %d",
			i, i%19, 'D'+i%7, 1+i%2, 5_001_000_000+i, i%10, 40+i%43, 40+i%47, 3_000+i%2_999, i/50), ",")
	}
	var file bytes.Buffer
	sure(0, sheet.Write(&file, format, columns, rows))
	return file.Bytes()
}

// streamSigned is the yardstick: how long the nodes need for the same rows when the sender has no work left.
func streamSigned(t *testing.T, n *localnet.Net, content []byte) time.Duration {
	answers := dialog.Answers{dialog.KeyNature: "natural", dialog.KeyCurrency: "USD"}
	author := newPageDealer(t, n, 0, "North Gems").author
	var events []ledger.SignedEvent
	for row := range sure(sure(stocklist.Open("list.csv", content, answers)).Read(answers)).Rows() {
		reference := client.StockReference(make([]byte, keyfile.ReferenceSecretBytes), row.Stock)
		row.Register.Reference = reference[:]
		price := sure(author.Private(custodyv1.PrivateField_PRIVATE_FIELD_PRICE, row.Price))
		number := sure(author.Private(custodyv1.PrivateField_PRIVATE_FIELD_STOCK_NUMBER, row.Stock))
		events = append(events, sure(author.Register(row.Register, price, number)))
	}
	c := sure(n.NewClient(0))
	defer c.Close()
	stop := stopwatch(t, "signed beforehand")
	stream := c.Stream(t.Context(), 2_048, func(r client.Result) { sure(0, r.Err) })
	for _, event := range events {
		sure(stream.Send(client.Write{Event: event}))
	}
	sure(0, stream.Close())
	return stop()
}

// stopwatch also logs how long processor 0 was idle. Where only nodes run on it, that bounds
// how long they waited for the sender, however the machine's speed drifts.
func stopwatch(t *testing.T, what string) (stop func() time.Duration) {
	idle := func() float64 {
		_, line, _ := strings.Cut(string(sure(os.ReadFile("/proc/stat"))), "cpu0")
		var busy, idle, disk float64
		sure(fmt.Sscan(line, &busy, &busy, &busy, &idle, &disk))
		return (idle + disk) / 100
	}
	started, before := time.Now(), idle()
	return func() time.Duration {
		took := time.Since(started)
		t.Logf("%s: %.1f s, processor 0 idle for %.1f s", what, took.Seconds(), idle()-before)
		return took
	}
}

// measureImport gives the time from the plan to the end; 0 without a plan.
func (d *pageDealer) measureImport(want string, args ...string) time.Duration {
	out := importOutput{t: d.t}
	cmd := d.command(append([]string{"import", "--nature", "natural", "--currency", "USD", "--passphrase-file", "passphrase"}, args...)...).Cmd
	cmd.Stdout, cmd.Stderr = &out, &out
	started := time.Now()
	sure(0, cmd.Start())
	peak := peakMemory(cmd.Process.Pid)
	if err := cmd.Wait(); err != nil || !strings.Contains(out.text, want) {
		d.t.Fatalf("%v: %v, expected %q in\n%s", args, err, want, out.text)
	}
	busy := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	d.t.Logf("%v %s: %.1f s, %.1f s of processor time, %d MiB", args, want, time.Since(started).Seconds(), busy.Seconds(), peak>>10)
	if out.stop == nil {
		return 0
	}
	return out.stop()
}

// importOutput notes when the plan is printed, after which signing begins.
type importOutput struct {
	text string
	t    *testing.T
	stop func() time.Duration
}

func (o *importOutput) Write(b []byte) (int, error) {
	if o.text += string(b); o.stop == nil && strings.Contains(o.text, ", unchanged ") {
		o.stop = stopwatch(o.t, "  after check and comparison")
	}
	return len(b), nil
}

// peakMemory watches a process until it ends, and gives its highest resident size in KiB. The
// figure of wait4 would include the memory of its parent.
func peakMemory(pid int) (peak int) {
	for range time.Tick(20 * time.Millisecond) {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
		_, figure, _ := strings.Cut(string(status), "VmHWM:")
		if _, err := fmt.Sscan(figure, &peak); err != nil {
			break
		}
	}
	return peak
}
