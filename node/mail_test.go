package node

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract/login"
	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/offline"
	"github.com/custodyledger/custodyledger/node/office/mailbox"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestBooksOutlastRestoreAndRejoin(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := serve(t)
	m := c.members[0]
	dealer := c.dealer(m, "dealer")
	dir, party := filepath.Join(m.config.DataDir, datadir.MailFolder), dealer.Party()
	object := func(name string) *custodyv1.PutMailRequest {
		digest := sha256.Sum256([]byte("x"))
		return &custodyv1.PutMailRequest{Name: name, Size: 1, Digest: digest[:], Audience: digest[:16], Data: []byte("x")}
	}
	open := func() *mailbox.Store { return mailbox.New(mailbox.Config{Dir: dir, Limits: mailbox.DefaultLimits()}) }
	expect := func(after string, count int) {
		listed, err := open().List(t.Context(), party, &custodyv1.ListMailRequest{Book: true})
		if must(t, err); len(listed.Objects) != count {
			t.Fatalf("after %s: %d objects, want %d", after, len(listed.Objects), count)
		}
	}
	// The client is given only another association's node, and finds the dealer's own.
	shown, err := login.New(c.id, party, dealer.Key, time.Now().Add(time.Hour), rand.Reader)
	must(t, err)
	cl, err := client.New(client.Config{Genesis: c.genesis, Addresses: []string{c.members[1].running.Addresses().Client},
		Login: func(context.Context) (*tls.Certificate, error) { return &shown, nil }})
	must(t, err)
	defer cl.Close()
	must(t, cl.CallMail(t.Context(), m.id(), func(ctx context.Context, mail custodyv1.MailServiceClient) error {
		_, err := mail.PutMail(ctx, object("backed-up"))
		return err
	}))
	saved := t.TempDir()
	_, err = offline.Backup(t.Context(), m.config, saved, nil)
	must(t, err)

	c.stop(m)
	must(t, errors.Join(os.RemoveAll(dir), os.RemoveAll(filepath.Join(m.config.DataDir, datadir.RequestsFolder))))
	_, err = open().Put(t.Context(), party, party, object("newer"))
	must(t, err)
	must(t, datadir.Retire(m.config.DataDir, "restore"))
	_, _, err = offline.Restore(t.Context(), m.config, offline.RestoreRequest{From: saved, Random: rand.Reader})
	must(t, err)
	expect("restore", 2)

	must(t, os.RemoveAll(filepath.Join(m.config.DataDir, datadir.RequestsFolder)))
	must(t, datadir.Retire(m.config.DataDir, "rejoin"))
	_, err = offline.Rejoin(m.config, false, rand.Reader)
	must(t, err)
	expect("rejoin", 2)

	copied, _ := filepath.Glob(filepath.Join(saved, datadir.MailFolder, "*"))
	must(t, os.Truncate(copied[0], 1))
	if backup.CheckFiles(t.Context(), saved) == nil {
		t.Error("a damaged book in a backup goes unnoticed")
	}
}
