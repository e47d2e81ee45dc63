package node

import (
	"errors"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/node/host/backup"
)

func TestLoneNodeAsksForAnotherDisk(t *testing.T) {
	for _, c := range []struct {
		state backup.State
		nodes int
		want  string
	}{
		{backup.State{SharesDisk: true}, 1, "another disk"},
		{backup.State{SharesDisk: true, Problem: errors.New("disk full")}, 1, "disk full"},
		{backup.State{SharesDisk: true, Overdue: true}, 1, ""},
		{backup.State{SharesDisk: true}, 3, ""},
		{backup.State{}, 1, ""},
	} {
		if got := backupProblem(c.state, c.nodes); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%+v with %d nodes: got %q, want %q", c.state, c.nodes, got, c.want)
		}
	}
}
