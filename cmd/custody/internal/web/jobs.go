package web

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/meter"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/node/client"
)

const (
	jobsMax = 32 // that are kept; the oldest that has ended makes room
	// jobPatience is how long the page of a job waits for it before it says that it is working.
	jobPatience = 2 * time.Second
)

type jobs struct {
	mu  sync.Mutex
	all []*job // guarded by mu; oldest first
}

// add keeps a job, unless the same one is running or has worked: a form was sent twice.
func (js *jobs) add(j *job) (added bool, err error) {
	js.mu.Lock()
	defer js.mu.Unlock()
	room := len(js.all) < jobsMax
	js.all = slices.DeleteFunc(js.all, func(old *job) bool {
		p, _ := old.progress()
		drop := p.Ended && !room
		if old.ID == j.ID {
			drop = p.Reopen != ""
		}
		room = room || drop
		return drop
	})
	if slices.ContainsFunc(js.all, func(old *job) bool { return old.ID == j.ID }) {
		return false, nil
	}
	if !room {
		return false, errors.New("too much is waiting for an answer; confirm or cancel some of it on the first page")
	}
	js.all = append(js.all, j)
	return true, nil
}

func (js *jobs) where(wanted func(*job) bool) []*job {
	js.mu.Lock()
	defer js.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(js.all), func(j *job) bool { return !wanted(j) })
}

func (js *jobs) asking() []*job {
	return js.where(func(j *job) bool {
		p, _ := j.progress()
		return p.Prompt != nil
	})
}

// cancelReplaced ends the previews that a person has left by starting the same thing again.
func (js *jobs) cancelReplaced(j *job) {
	for _, old := range js.asking() {
		p, _ := old.progress()
		if old == j || old.form != j.form || p.Prompt == nil || p.Prompt.FromPhone || p.Prompt.Passphrase {
			continue
		}
		same := j.Line == nil && maps.Equal(old.Values, j.Values) || j.Line != nil && old.Line.ID == j.Line.ID
		if same || j.RequestID != "" && old.RequestID == j.RequestID {
			old.cancel()
		}
	}
}

func (js *jobs) working() []*job {
	return js.where(func(j *job) bool {
		p, _ := j.progress()
		return p.Prompt == nil && !p.Ended
	})
}

func (v *visit) job() (*job, error) {
	if found := v.jobs.where(func(j *job) bool { return j.ID == v.r.PathValue("job") }); len(found) > 0 {
		return found[0], nil
	}
	return nil, errNoPage
}

func (v *visit) startJob() error {
	f, upload, err := v.posted()
	if err != nil {
		return err
	}
	id := sha256.Sum256(fmt.Append(nil, v.Base, f.Name, v.r.PostForm.Encode(), sha256.Sum256(upload)))
	ctx, cancel := context.WithCancel(v.ctx)
	j := &job{filled: f, ID: hex.EncodeToString(id[:12]), cancel: cancel, changed: make(chan struct{})}
	added, err := v.jobs.add(j)
	if added {
		if !v.Phone {
			v.jobs.cancelReplaced(j)
		}
		v.running.Go(func() { v.finish(ctx, j, upload, v.Phone) })
	} else {
		cancel()
	}
	if err != nil {
		return err
	}
	return v.redirect("job/" + j.ID)
}

func (s *server) finish(ctx context.Context, j *job, upload []byte, fromPhone bool) {
	defer j.cancel()
	t := &task{job: j, ctx: j.meter.Attach(ctx), server: s, upload: upload}
	err := t.execute(fromPhone)
	if err != nil && !errors.Is(err, errDeclined) {
		t.Problem = s.explain(err)
	}
	if err != nil && !t.Problem.Pending {
		t.Reopen = cmp.Or(t.Reopen, j.Name)
	} else if j.RequestID != "" {
		s.used.Store(j.RequestID, cmp.Or(t.Text, "It is not confirmed yet."))
	}
	if j.plan != nil && errors.Is(err, client.ErrUnreachable) && !t.Problem.Pending {
		t.Problem.Next = "Nothing was recorded. " + t.Problem.Next
	}
	if !errors.Is(err, client.ErrUnreachable) && (s.copy.state().Problem == "" || j.Name == "unlock") {
		s.sync(nodePatience) // so that the next page shows what was done
	}
	s.backUpSoon()
	j.update(func(p *progress) { *p = progress{Ended: true, outcome: t.outcome} })
	_, _ = s.shop.Stock(dealer.Query{Limit: 1}) // reads a large stock into memory while the person reads the result
}

// jobPage is a job as it stands.
type jobPage struct {
	progress
	ID      string
	Form    filled // with the item as it is now
	Reading meter.Reading
}

func (v *visit) showJob() error {
	j, err := v.job()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(v.r.Context(), jobPatience)
	defer cancel()
	p := jobPage{j.await(ctx, func(p progress) bool { return p.Ended || p.Prompt != nil }), j.ID, j.filled, j.meter.Read()}
	if p.Ended && j.Line != nil {
		now, _ := v.shop.Item(j.Line.ID) // one that was declined has left the book
		p.Form.Line = cmp.Or(now, j.Line)
	}
	if p.item != (ledger.ItemID{}) {
		p.Form.Line, _ = v.shop.Item(p.item) // nil until a sync has found it
	}
	if p.Reopen != "" {
		if v.desk == nil { // an association's form keeps the choices that it was given
			p.Form.form = formNamed(p.Reopen)
		}
		p.Form.Problem = p.Problem
	}
	switch {
	case p.Problem.Pending:
		v.Outcome = "Not confirmed yet"
	case p.Problem.Text != "":
		v.Outcome = "Not done"
	case p.Ended && p.Reopen == "":
		v.Outcome = "Done"
	case p.Ended:
	case p.Prompt == nil:
		v.Follows = "working"
	case v.Phone:
		v.Follows = "prepared"
	}
	return v.render("job", p.Form.Title, p)
}

func (v *visit) answerJob() error {
	j, err := v.job()
	switch {
	case err != nil:
		return err
	case v.Phone:
		return errors.New("a phone cannot confirm anything; use the page on the computer")
	case v.r.PostFormValue("cancel") != "":
		j.cancel()
		j.await(v.r.Context(), func(p progress) bool { return p.Prompt == nil })
		return v.redirect("")
	}
	j.answer(v.r.PostForm)
	return v.redirect("job/" + j.ID)
}

func (v *visit) sendPaper() error {
	j, err := v.job()
	if err != nil {
		return err
	}
	if p, _ := j.progress(); p.Paper != nil {
		return v.send("text/html; charset=utf-8", p.Paper)
	}
	return errNoPage
}

func (v *visit) sendBundle() error {
	j, err := v.job()
	if err != nil {
		return err
	}
	p, _ := j.progress()
	name, file := "proof.custody", p.Bundle
	if v.r.URL.Query().Has("advisories") {
		name, file = "proof"+advisory.Extension, p.Advisories
	}
	if file == nil {
		return errNoPage
	}
	return v.download(name, "application/octet-stream", file)
}
