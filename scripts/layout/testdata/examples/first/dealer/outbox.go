package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// outbox is a folder with up to two files for each step of the work. NAME.event is the signed event, which is on disk
// before any node sees it. NAME.receipt is the verified proof that the event is final.
type outbox struct {
	folder   string
	dealer   *client.Dealer
	refusals int
}

func openOutbox(folder string, dealer *client.Dealer) (*outbox, error) {
	folder, err := filepath.Abs(folder)
	if err != nil {
		return nil, err
	}
	if err := os.Mkdir(folder, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, err
	}
	// An earlier run may have been killed before its last file's name was on disk.
	err = errors.Join(keyfile.SyncDir(filepath.Dir(folder)), keyfile.SyncDir(folder))
	return &outbox{folder: folder, dealer: dealer}, err
}

// record brings one step onto the ledger. It signs only if no earlier run has saved an event under this name.
func (o *outbox) record(ctx context.Context, name string, sign func() (ledger.SignedEvent, error)) (ledger.SignedEvent, error) {
	event, err := o.load(name)
	if errors.Is(err, fs.ErrNotExist) {
		if event, err = sign(); err == nil {
			err = o.save(name, event)
		}
	}
	if err != nil {
		return event, fmt.Errorf("%s: %w", name, err)
	}
	return event, o.send(ctx, name, event)
}

// send sends the same bytes until they are final or refused. The ledger records an event once, however often it arrives.
func (o *outbox) send(ctx context.Context, name string, event ledger.SignedEvent) error {
	if _, err := os.Stat(o.path(name, ".receipt")); err == nil {
		return nil
	}
	var proof *client.Proof
	err := retry(ctx, func() (err error) {
		proof, err = o.dealer.Record(ctx, event) // Record verifies the receipt against the genesis.
		return err
	})
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	fmt.Printf("%s: entry %d is final\n", name, proof.Index)
	return keyfile.Write(o.path(name, ".receipt"), proof.Text, 0o600)
}

// resume sends the saved events that have no receipt yet.
func (o *outbox) resume(ctx context.Context) error {
	files, err := os.ReadDir(o.folder)
	if err != nil {
		return err
	}
	for _, file := range files {
		escaped, isEvent := strings.CutSuffix(file.Name(), ".event")
		if !isEvent {
			continue
		}
		name, err := url.QueryUnescape(escaped)
		if err != nil {
			return err
		}
		event, err := o.load(name)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if err := o.skipRefusal(o.send(ctx, name, event)); err != nil {
			return err
		}
	}
	return nil
}

// skipRefusal reports and counts a refusal, so that one stone does not hold up the others. It returns any other error.
func (o *outbox) skipRefusal(err error) error {
	if !errors.Is(err, client.ErrRefused) {
		return err
	}
	log.Print(err)
	o.refusals++
	return nil
}

// save never replaces a file. After a crash, the file is complete or absent.
func (o *outbox) save(name string, event ledger.SignedEvent) error {
	data, err := proto.Marshal(&custodyv1.SignedEvent{Event: event.Event, Signatures: event.Signatures})
	if err != nil {
		return err
	}
	return keyfile.WriteNew(o.path(name, ".event"), data, 0o600)
}

func (o *outbox) load(name string) (ledger.SignedEvent, error) {
	data, err := os.ReadFile(o.path(name, ".event"))
	if err != nil {
		return ledger.SignedEvent{}, err
	}
	var saved custodyv1.SignedEvent
	err = proto.Unmarshal(data, &saved)
	return ledger.SignedEvent{Event: saved.Event, Signatures: saved.Signatures}, err
}

// path escapes the name, because a stock number may contain a slash.
func (o *outbox) path(name, extension string) string {
	return filepath.Join(o.folder, url.QueryEscape(name)+extension)
}
