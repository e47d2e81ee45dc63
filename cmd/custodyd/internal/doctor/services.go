package doctor

import (
	"context"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/offline"
)

// certificateMargin is less than ACME leaves when it renews a certificate of 45 days or more.
const certificateMargin = 10 * 24 * time.Hour

// checkSite tests the way from a printed QR code to the node.
func (e *examination) checkSite(ctx context.Context) {
	site := e.config.Public
	if site.URL == "" {
		if e.config.Follow == "" {
			e.add("public", Warning, "public.url is not set, so nothing tests whether printed QR codes lead anywhere; see docs/association/services.md")
		}
		return
	}
	if site.Listen != "" {
		if err := offline.CheckPublicCertificate(e.config); err != nil {
			e.add("public", Problem, "%v", err)
			return
		}
	}
	if !e.running {
		e.add("public", Warning, "%s is tested only while the node runs", site.URL)
		return
	}
	expires, err := offline.ProbeSite(ctx, e.config, ledger.GenesisID(e.setup.GenesisFile))
	switch {
	case err != nil:
		e.add("public", Problem, "printed QR codes do not work: %s: %v; the name must lead to this node on port 443, "+
			"and the node's log says if it has no certificate", site.URL, err)
	case expires.IsZero():
		e.add("public", Warning, "%s serves the check page without HTTPS, but printed QR codes use HTTPS", site.URL)
	case time.Until(expires) < certificateMargin:
		e.add("public", Warning, "the certificate of %s expires on %s; renew it, or read the node's log if it uses ACME", site.URL, expires.Format(time.DateOnly))
	default:
		e.add("public", OK, "%s serves the check page, as seen from this machine; its certificate lasts until %s", site.URL, expires.Format(time.DateOnly))
	}
}

func (e *examination) checkBackups() {
	c := e.config.Backups
	if c.Dir == "" {
		e.add("backups", Warning, "the node makes no backups, because backups.dir is empty; name a folder, unless you run `custodyd backup` regularly")
		return
	}
	newest, found, err := offline.NewestBackup(e.config, c.Dir)
	switch age := time.Since(newest.Made).Round(time.Second); {
	case err != nil:
		e.add("backups", Problem, "%v", err)
	case !found:
		e.add("backups", Warning, "%s has no backup yet; the node makes one when it is ready, and logs why if it cannot", c.Dir)
	case age > 2*c.Every+time.Minute:
		e.add("backups", Problem, "the newest backup, %s, is %v old; start the node, or read in its log why backups fail", newest.Dir, age)
	default:
		e.add("backups", OK, "%s has %d entries, and was verified %v ago", newest.Dir, newest.Size, age)
	}
	if backup.SameDisk(nearestFolder(c.Dir), nearestFolder(e.config.DataDir)) {
		e.add("backups", Warning, "%s is on the ledger's own disk, and would be lost with it; choose another disk, or copy it elsewhere regularly", c.Dir)
	}
}

func (e *examination) checkEmail(ctx context.Context) {
	if c := e.config.SMTP; c.Server == "" {
		return
	} else if err := c.CheckServer(ctx); err != nil {
		e.add("e-mail", Problem, "%v; correct the smtp section", err)
	} else if failure := offline.EmailFailure(e.config); failure != "" {
		e.add("e-mail", Problem, "the login works, but the last message failed: %s; correct that, "+
			"then send one to an outside address with `custody party invite --email`", failure)
	} else {
		e.add("e-mail", OK, "%s accepts the node's connection; nothing was sent", c.Server)
	}
}
