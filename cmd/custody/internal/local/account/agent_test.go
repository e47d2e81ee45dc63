package account

import (
	"bytes"
	"context"
	"crypto/rand"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// TestMain is the agent if it is given a file to write its process id to.
func TestMain(m *testing.M) {
	if len(os.Args) == 3 && os.Args[1] == "serve" {
		_ = os.WriteFile(os.Args[2], []byte(strconv.Itoa(os.Getpid())), 0o600)
		_ = ServeAgent(context.Background(), os.Stdin, os.Stdout)
		return
	}
	m.Run()
}

func TestAgentSignsUntilItEnds(t *testing.T) {
	private, _ := sign.GenerateKey(rand.Reader)
	file, path, agents := &keyfile.File{Public: private.Public()}, filepath.Join(t.TempDir(), "key"), AgentsOf(os.Getenv, t.TempDir())
	defer agents.Lock()
	start := func(lifetime time.Duration) {
		if err := agents.Start([]string{os.Args[0], "serve", path}, keyfile.Key{Private: private}, path, time.Now().Add(lifetime)); err != nil {
			t.Fatal(err)
		}
	}
	for how, end := range map[string]func(){
		"locked":               func() { agents.Lock() },
		"out of time":          func() { start(0) },
		"without its key file": func() { os.Remove(path) },
		"killed": func() {
			text, _ := os.ReadFile(path)
			pid, err := strconv.Atoi(string(text))
			if err != nil {
				t.Fatal(err)
			}
			process, _ := os.FindProcess(pid)
			_ = process.Kill()
		},
	} {
		start(time.Hour)
		key, conn := agents.Open(file)
		if conn == nil || !bytes.Equal(key.Private.Sign([]byte(how)), private.Sign([]byte(how))) {
			t.Fatal("the agent does not sign")
		}
		var signers sync.WaitGroup
		for i := range 3 * pipelineMax {
			signers.Go(func() {
				if message := make([]byte, i*100); !bytes.Equal(key.Private.Sign(message), private.Sign(message)) {
					t.Errorf("signer %d did not get its own signature", i)
				}
			})
		}
		signers.Wait()
		end()
		for deadline := time.Now().Add(time.Minute); conn.Alive() && time.Now().Before(deadline); {
			<-time.After(10 * time.Millisecond)
		}
		if _, next := agents.Open(file); next != nil || key.Private.Sign(nil) != nil {
			t.Errorf("%s, it still signs", how)
		}
		conn.Close()
	}
}

func TestSleepIsNoticed(t *testing.T) {
	if slept(time.Second, time.Second) || !slept(10*time.Second, time.Second) || !slept(time.Minute, time.Minute) {
		t.Error("sleep is a wall clock that ran on alone, or a long pause")
	}
}
