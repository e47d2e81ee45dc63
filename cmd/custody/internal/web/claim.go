package web

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"time"

	"github.com/gofrs/flock"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// claimTimeout is how long a double-click waits for a page that is starting or ending.
const claimTimeout = time.Minute

// pageClaim makes a page the one that a double-click leads to. Its address is in a file that only this user can read,
// and counts only while the lock is held: after a crash, the port may be somebody else's.
// A nil claim is that of a page that runs beside the claimed one.
type pageClaim struct {
	lock *flock.Flock
	path string
}

// claimPage returns the claim if it is free. If it is not and reuse is set, it returns the addresses of the page that has it.
func claimPage(ctx context.Context, a *account.Account, reuse bool) (*pageClaim, *site.Addresses, error) {
	folder, err := a.Home()
	if err != nil || os.MkdirAll(folder, 0o700) != nil {
		return nil, nil, nil // a page works without a settings folder
	}
	c := &pageClaim{flock.New(filepath.Join(folder, "page.lock")), filepath.Join(folder, "page.address")}
	ctx, cancel := context.WithTimeout(ctx, claimTimeout)
	defer cancel()
	for tick := time.Tick(100 * time.Millisecond); ; {
		free, err := c.lock.TryLock()
		if free {
			_ = os.Remove(c.path) // left by a crash, if it exists
			return c, nil, nil
		}
		if err != nil || !reuse {
			return nil, nil, nil
		}
		if at, err := c.askRunningPage(ctx); err == nil {
			return nil, at, nil
		}
		select {
		case <-tick:
		case <-ctx.Done():
			return nil, nil, errors.New("the app is running but does not answer; close its window, and try again")
		}
	}
}

func (c *pageClaim) askRunningPage(ctx context.Context) (*site.Addresses, error) {
	stored, err := os.ReadFile(c.path)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, string(stored)+"start/ticket", nil)
	if err != nil {
		return nil, err
	}
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request) // no proxy may see the address
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	path, err := io.ReadAll(io.LimitReader(response.Body, 64))
	if err != nil || response.StatusCode != http.StatusOK {
		return nil, site.ErrNoPage
	}
	ticket := url.URL{Scheme: "http", Host: request.URL.Host, Path: string(path)}
	return &site.Addresses{Computer: string(stored), Ticket: ticket.String(), Reused: true}, nil
}

func (c *pageClaim) publish(address string) {
	if c != nil {
		_ = account.SaveFile(c.path, []byte(address)) // without it, a double-click says that the page does not answer
	}
}

func (c *pageClaim) release() {
	if c != nil {
		_ = errors.Join(os.Remove(c.path), c.lock.Unlock()) // the next claim copes with either
	}
}
