package trade

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"time"
)

// A failed command is retried after a wait that doubles.
const retryFirst, retryMax = time.Second, 5 * time.Minute

// undeliveredMax bounds the updates that are kept for the next watch. Beyond it, the watch waits for the command.
const undeliveredMax = 1000

// handoff is an update as the command of --exec gets it.
type handoff struct {
	Key    string          `json:"key"`
	Text   string          `json:"text"`
	Kind   string          `json:"kind"`
	Items  []string        `json:"items"`
	Object json.RawMessage `json:"object"`
}

func newHandoff(update watched, text string, object []byte) handoff {
	d := handoff{Key: update.Key, Text: text, Kind: "other", Items: update.Items, Object: object}
	if update.Inbox != nil {
		d.Kind = string(update.Inbox.Kind)
	}
	return d
}

// deliver runs the command until it succeeds, or has had its attempts and the update is kept.
// It fails only if the watch is stopped.
func (w *watcher) deliver(d handoff) error {
	same := func(kept handoff) bool { return kept.Key == d.Key }
	kept := slices.ContainsFunc(w.undelivered, same)
	for attempt, wait := uint(1), retryFirst; ; attempt, wait = attempt+1, min(2*wait, retryMax) {
		switch err := w.execute(d); {
		case err == nil:
			w.undelivered = slices.DeleteFunc(w.undelivered, same)
			return nil
		case w.stop.Err() != nil:
			return w.stop.Err()
		case attempt == w.attempts && (kept || len(w.undelivered) < undeliveredMax):
			if !kept {
				w.undelivered = append(w.undelivered, d)
			}
			w.app.Warn(fmt.Errorf("the command of --exec failed (%w); try it by itself. Watching goes on, and the next watch delivers this update again", err))
			return nil
		default:
			w.app.Warn(fmt.Errorf("the command of --exec failed (%w); it is run again in %v, and later updates wait", err, wait))
		}
		select {
		case <-time.After(wait):
		case <-w.stop.Done():
			return w.stop.Err()
		}
	}
}

// redeliver delivers what earlier watches have kept.
func (w *watcher) redeliver() error {
	for _, d := range slices.Clone(w.undelivered) {
		if err := w.print(d); err != nil {
			return err
		}
		if err := w.deliver(d); err != nil {
			return err
		}
		w.save()
	}
	return nil
}

func (w *watcher) print(d handoff) error {
	text := d.Text
	if w.app.Output == "json" {
		text = string(d.Object)
	}
	_, err := fmt.Fprintln(w.app.Out, text)
	return err
}

// execute puts nothing into the command line, so that no name can become a command.
func (w *watcher) execute(d handoff) error {
	process := exec.CommandContext(w.stop, "sh", "-c", w.command)
	if runtime.GOOS == "windows" {
		process = exec.CommandContext(w.stop, "powershell", "-NoProfile", "-Command", w.command)
	}
	process.Env = append(os.Environ(), "CUSTODY_TEXT="+d.Text, "CUSTODY_ITEM="+strings.Join(d.Items, " "), "CUSTODY_KIND="+d.Kind)
	process.Stdin, process.Stdout, process.Stderr = strings.NewReader(string(d.Object)+"\n"), w.app.Err, w.app.Err
	return process.Run()
}
