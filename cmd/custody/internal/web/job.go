package web

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
)

const (
	// answerPatience ends a job whose question nobody answers: an import keeps others waiting.
	answerPatience = 30 * time.Minute
	outputBytesMax = 1 << 20
)

// runner runs a command line with a job as its terminal, and gives the exit code.
type runner func(context.Context, *job, []string) int

// job is one run of a command. To the command it is the terminal.
type job struct {
	filled
	ID     string
	cancel context.CancelFunc

	mu      sync.Mutex
	current progress      // guarded by mu
	changed chan struct{} // guarded by mu; closed and replaced with every change
}

// progress is how far a job is.
type progress struct {
	Output   string
	Question *question // nil unless it waits for an answer
	Ended    bool
	Exit     int
	Paper    []byte

	menu   question // the last one with choices, which is asked again after a wrong answer
	menuAt int      // where in Output it stood
	folder string   // of the job's files, which is kept out of Output
}

type question struct {
	ID      string // an answer names it, so that a second click cannot answer the next question
	Kind    string // "confirm" what a phone prepared, "yes" or no, "passphrase" or "text"
	Text    string
	Default string
	Choices map[int]string // by the number that answers
	Open    bool           // other answers count too

	answer chan string
}

// run ends with the job. A form from the phone first needs the computer's confirmation.
func (j *job) run(ctx context.Context, run runner, upload []byte, fromPhone bool) (exit int, printed []byte, err error) {
	if fromPhone && j.effect != reads {
		if answer, err := j.ask(ctx, question{Kind: "confirm"}); answer != "yes" {
			return cli.ExitLocal, nil, err
		}
	}
	folder, err := os.MkdirTemp("", "custody-page-")
	if err != nil {
		return cli.ExitLocal, nil, err
	}
	defer os.RemoveAll(folder)
	j.update(func(p *progress) { p.folder = folder + string(filepath.Separator) })
	args, err := j.commandLine(folder, upload)
	if err != nil {
		return cli.ExitLocal, nil, err
	}
	if exit = run(ctx, j, args); exit == 0 && j.paper {
		printed, err = os.ReadFile(filepath.Join(folder, paperFile))
	}
	return exit, printed, err
}

func (j *job) update(change func(*progress)) {
	j.mu.Lock()
	defer j.mu.Unlock()
	change(&j.current)
	close(j.changed)
	j.changed = make(chan struct{})
}

func (j *job) progress() (progress, <-chan struct{}) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.current, j.changed
}

// await gives the progress once it is as wanted, or when ctx ends.
func (j *job) await(ctx context.Context, wanted func(progress) bool) progress {
	for {
		p, changed := j.progress()
		if wanted(p) {
			return p
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return p
		}
	}
}

// Write keeps the end of what the command prints.
func (j *job) Write(b []byte) (int, error) {
	j.update(func(p *progress) {
		p.Output += strings.ReplaceAll(string(b), p.folder, "")
		p.Output = p.Output[max(len(p.Output)-outputBytesMax, 0):]
	})
	return len(b), nil
}

func (j *job) askText(ctx context.Context, text, otherwise string) (string, error) {
	q := question{Kind: "text", Text: text, Default: otherwise, Open: true}
	if short, ok := strings.CutSuffix(text, " (yes or no)"); ok {
		q.Kind, q.Text = "yes", short
	}
	if strings.HasPrefix(text, "Number") {
		j.update(func(p *progress) { q = p.takeMenu() })
		q.Open = strings.Contains(text, "your own answer")
	}
	answer, err := j.ask(ctx, q)
	return cmp.Or(strings.TrimSpace(answer), otherwise), err
}

var menu = regexp.MustCompile(`(?m)^(\S.*)\n((?:  \d+  .*\n)*)\z`)

// takeMenu makes a question of the numbered choices that an import prints before it asks for a number.
func (p *progress) takeMenu() question {
	if match := menu.FindStringSubmatch(p.Output[min(p.menuAt, len(p.Output)):]); match != nil {
		p.Output = strings.TrimSuffix(p.Output, match[0])
		p.menu, p.menuAt = question{Kind: "text", Text: match[1], Choices: map[int]string{}}, len(p.Output)
		for line := range strings.Lines(match[2]) {
			_, choice, _ := strings.Cut(strings.TrimSpace(line), "  ")
			p.menu.Choices[len(p.menu.Choices)+1] = choice
		}
	}
	return p.menu
}

func (j *job) askPassphrase(ctx context.Context) ([]byte, error) {
	answer, err := j.ask(ctx, question{Kind: "passphrase"})
	return []byte(answer), err
}

func (j *job) ask(ctx context.Context, q question) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, answerPatience)
	defer cancel()
	q.ID, q.answer = rand.Text(), make(chan string, 1)
	j.update(func(p *progress) { p.Question = &q })
	select {
	case answer := <-q.answer:
		return answer, nil
	case <-ctx.Done():
		j.update(func(p *progress) { p.Question = nil })
		return "", errors.New("the question was not answered; start again when you are ready")
	}
}

func (j *job) answer(id, text string) {
	j.update(func(p *progress) {
		if p.Question != nil && p.Question.ID == id {
			p.Question.answer <- text
			p.Question = nil
		}
	})
}
