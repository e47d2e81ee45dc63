package shop

import (
	"context"
	"crypto/rand"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// slowPagesMax is the number of slow pages that are kept. The oldest makes room, and is stopped if it still runs.
const slowPagesMax = 3

// slowPage is a page that only reads, but may take minutes. It is made in the background while its progress is shown.
type slowPage struct {
	ID                   string
	Template, Title, Tab string
	request              string // equal for requests that have the same result
	meter                meter.Meter
	cancel               context.CancelFunc

	done    chan struct{} // closed when the fields below are set
	content any
	err     error
}

type slowPages struct {
	mu  sync.Mutex
	all []*slowPage // guarded by mu; oldest first
}

func (p *slowPage) isDone() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// add keeps p and returns it, unless the same request is running: then it returns that page.
func (ps *slowPages) add(p *slowPage) *slowPage {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if at := slices.IndexFunc(ps.all, func(old *slowPage) bool { return old.request == p.request && !old.isDone() }); at >= 0 {
		return ps.all[at]
	}
	if ps.all = append(ps.all, p); len(ps.all) > slowPagesMax {
		ps.all[0].cancel()
		ps.all = slices.Delete(ps.all, 0, 1)
	}
	return p
}

func (v *visit) slowPage() (*slowPage, error) {
	v.slow.mu.Lock()
	defer v.slow.mu.Unlock()
	if at := slices.IndexFunc(v.slow.all, func(p *slowPage) bool { return p.ID == v.R.PathValue("id") }); at >= 0 {
		return v.slow.all[at], nil
	}
	return nil, site.ErrNoPage
}

// renderSlowly shows the content that read returns: at once if that is quick, else after a page with the progress.
// The request's form must be parsed. read must not use the request.
func (v *visit) renderSlowly(name, title string, read func(context.Context) (any, error)) error {
	ctx, cancel := context.WithCancel(v.Ctx)
	fresh := &slowPage{
		ID: rand.Text(), Template: name, Title: title, Tab: v.R.URL.Path[1:], request: name + "?" + v.R.Form.Encode(),
		cancel: cancel, done: make(chan struct{}),
	}
	p := v.slow.add(fresh)
	if p != fresh {
		cancel()
	} else {
		v.Running.Go(func() {
			defer cancel()
			defer close(p.done)
			p.content, p.err = read(p.meter.Attach(ctx))
		})
	}
	if !v.awaitSlow(p) {
		return v.Redirect("wait/" + p.ID)
	}
	return v.renderDone(p)
}

func (v *visit) awaitSlow(p *slowPage) bool {
	select {
	case <-p.done:
	case <-time.After(site.JobPatience):
	case <-v.R.Context().Done():
	}
	return p.isDone()
}

func (v *visit) renderDone(p *slowPage) error {
	if p.err != nil {
		return p.err
	}
	return v.Render(p.Template, p.Title, p.content)
}

func (v *visit) showSlow() error {
	p, err := v.slowPage()
	if err != nil {
		return err
	}
	if v.Tab = p.Tab; v.awaitSlow(p) {
		return v.renderDone(p)
	}
	v.Follows = "working"
	v.W.WriteHeader(http.StatusAccepted)
	return v.Render("wait", p.Title, map[string]any{"ID": p.ID, "Reading": p.meter.Read()})
}

func (v *visit) stopSlow() error {
	p, err := v.slowPage()
	if err != nil {
		return err
	}
	p.cancel()
	return v.Redirect("")
}
