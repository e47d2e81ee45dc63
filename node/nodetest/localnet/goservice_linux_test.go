package localnet_test

import (
	"fmt"
	mathrand "math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	goServiceFile     = "scripts/first/go/service/main.go"
	goServiceLinesMax = 50
)

// TestGoServiceSurvivesCrashes builds a short Go program in an empty folder, and kills it at random moments. The program
// has no code of its own for crashes.
func TestGoServiceSurvivesCrashes(t *testing.T) {
	needOperations(t)
	s := newGoService(t)
	for range serviceBought {
		s.offer("Another Mine")
	}
	s.offer(serviceProducer)
	s.recall()

	// Each kill comes a moment after a step was saved. Both sales and the first acceptance are among those steps.
	random := mathrand.New(mathrand.NewPCG(1, 2))
	killsAt := append(random.Perm(serviceStones)[:12], serviceStones, serviceStones+1, serviceStones+2)
	slices.Sort(killsAt)
	unfinished := 0
	for _, step := range killsAt {
		s.start()
		s.awaitSteps(step + 1)
		pass(s.ctx, time.Duration(random.IntN(5000))*time.Microsecond)
		_ = s.process.Process.Kill() // it may have finished
		<-s.ended
		unfinished += len(s.files(".event")) - len(s.files(".receipt"))
	}
	if t.Logf("%d kills left %d steps without their receipts", len(killsAt), unfinished); unfinished == 0 {
		t.Error("no kill hit between the saving of a step and the saving of its receipt")
	}
	for range 2 { // the second run finds nothing to do
		s.start()
		s.must(s.wait())
	}
	s.checkLog(serviceBought, 1, serviceSold)
}

func newGoService(t *testing.T) service {
	m := emptyMarket(t)
	source := readFile(t, goServiceFile)
	if lines := strings.Count(source, "\n"); lines > goServiceLinesMax {
		t.Errorf("%s has %d lines, at most %d", goServiceFile, lines, goServiceLinesMax)
	}
	var list strings.Builder
	for i := range serviceStones {
		fmt.Fprintf(&list, "A/%d,1.%03d\n", i, i)
	}
	s := service{m.newProgram(nil, "service", m.dealers[0]), t.TempDir()}
	m.must(os.WriteFile(s.folder+"/stock.txt", []byte(list.String()), 0o600))
	m.must(os.WriteFile(s.folder+"/main.go", []byte(source), 0o600))
	// With the clone's sums, the build needs no network.
	m.shell(`clone=$PWD; module=$(go list -m); cp go.sum "$FOLDER"; cd "$FOLDER"
go mod init example.org/service
go mod edit -require "$module@v0.0.0" -replace "$module=$clone"
go build -mod=mod -buildvcs=false -o service`, "FOLDER="+s.folder)
	s.runIn("./service", m.GenesisPath(), m.dir+"/service.key")
	return s
}
