package client_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func registerColor(author *client.Author, color string) (ledger.SignedEvent, error) {
	goods := apitest.Stone()
	goods.Description = &custodyv1.Description{Colour: color}
	return author.Register(goods)
}

func TestOutboxRecordsEachStepOnce(t *testing.T) {
	w, ctx, folder := newRecallWorld(t), t.Context(), t.TempDir()
	var final []string
	options := client.OutboxOptions{OnFinal: func(name string, _ []client.Recorded) { final = append(final, name) }}
	outbox := must(w.seller.OpenOutbox(ctx, folder, options))
	steps := map[string][]string{"none": nil, "a/1 *": {"D"}, "A/1 *": {"E"}, "three": {"F", "G", "H"}}
	first := map[string][]client.Recorded{}
	for name, colors := range steps {
		if first[name] = must(outbox.RecordGroup(ctx, name, colors, registerColor)); len(first[name]) != len(colors) {
			t.Errorf("%s has %d events", name, len(first[name]))
		}
	}
	files := map[string]bool{}
	for _, entry := range must(os.ReadDir(folder)) {
		if name := entry.Name(); !strings.Contains(name, "*") { // which Windows forbids
			files[strings.ToLower(name)] = true
		}
	}
	if len(files) != 6 {
		t.Errorf("without regard to case, the files are %v", files)
	}

	// A crash has lost one receipt, and release 0.9.0 has named another step's files.
	if err := os.Remove(must(filepath.Glob(folder + "/three@*.receipt"))[0]); err != nil {
		t.Fatal(err)
	}
	for _, path := range must(filepath.Glob(folder + "/A*")) {
		if err := os.Rename(path, filepath.Join(folder, "A%2F1+%2A"+filepath.Ext(path))); err != nil {
			t.Fatal(err)
		}
	}
	final, size := nil, must(w.seller.Status(ctx)).Size
	outbox = must(w.seller.OpenOutbox(ctx, folder, options))
	for name, colors := range steps {
		again := must(outbox.RecordGroup(ctx, name, colors, registerColor))
		isSame := func(a, b client.Recorded) bool { return reflect.DeepEqual(a.Event, b.Event) && a.Index == b.Index }
		if !slices.EqualFunc(again, first[name], isSame) {
			t.Errorf("%s has other events after a restart", name)
		}
		for _, step := range again {
			must(w.seller.VerifyProof(step.Proof, step.Event))
		}
	}
	if now := must(w.seller.Status(ctx)).Size; now != size || !slices.Equal(final, []string{"three"}) {
		t.Errorf("the restart added %d entries, and finished %q", now-size, final)
	}

	errorOf := func(_ any, err error) error { return err }
	ignoresGroup := func(_ *client.Author, color string) (ledger.SignedEvent, error) {
		return registerColor(w.seller.Author, color)
	}
	for want, err := range map[string]error{
		"other values":     errorOf(outbox.RecordGroup(ctx, "three", []string{"G", "F", "H"}, registerColor)),
		"another name":     errorOf(outbox.RecordGroup(ctx, "three", nil, registerColor)),
		"a short text":     errorOf(outbox.RecordGroup(ctx, strings.Repeat("x", 300), []string{"D"}, registerColor)),
		"the author that":  errorOf(outbox.RecordGroup(ctx, "new", []string{"D", "E"}, ignoresGroup)),
		"of another party": errorOf(must(w.buyer.OpenOutbox(ctx, folder, options)).RecordGroup(ctx, "a/1 *", []string{"D"}, registerColor)),
	} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("expected an error with %q, got %v", want, err)
		}
	}
}

func TestOutboxFreesTheNameOfARefusedStep(t *testing.T) {
	w, ctx, folder := newRecallWorld(t), t.Context(), t.TempDir()
	stone := w.stone(madeUpProducer)
	w.recall(&custodyv1.Recall{Producer: madeUpProducer})
	outbox := must(w.seller.OpenOutbox(ctx, folder, client.OutboxOptions{}))
	offer := func(author *client.Author) (ledger.SignedEvent, error) {
		return w.Offer(author, stone.Item, stone.Prev, w.buyer.Party()), nil
	}
	_, err := outbox.Record(ctx, "sale", offer)
	if _, isStopped := errors.AsType[*client.Stopped](err); !isStopped || len(must(os.ReadDir(folder))) > 0 {
		t.Errorf("the offer of a recalled stone ended with %v, and left %v", err, must(os.ReadDir(folder)))
	}
	must(outbox.Record(ctx, "sale", offer, summary.Recalled))
}

func FuzzOutboxStep(f *testing.F) {
	f.Add([]byte("\n\x01a\x12\x01b"))
	f.Add([]byte("custody-group/v1\nCgFhEgFi\nCgFhEgFi"))
	f.Fuzz(func(t *testing.T, file []byte) {
		if events, err := client.DecodeStep(file); err == nil && len(events) == 0 {
			t.Error("a step has no events")
		}
	})
}
