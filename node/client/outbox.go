package client

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protopath"
	"google.golang.org/protobuf/reflect/protorange"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Outbox records each named step of a program's work exactly once, whatever crashes. It saves a step's signed events
// in a folder before any node sees them, and their proofs once they are final. A program can therefore simply run
// again from its start. Use one folder for each party and ledger. An Outbox is safe for concurrent use.
type Outbox struct {
	dealer  *Dealer
	files   *stepFiles
	options OutboxOptions
}

// OutboxOptions has functions that hear of an [Outbox]'s steps. Each may be nil.
type OutboxOptions struct {
	// OnFinal is told of each step that has become final, before its proofs are saved. After a crash, it may be told twice.
	OnFinal func(name string, events []Recorded)
	// OnRefused is told of each step that an earlier run has left unfinished, and that is now refused.
	OnRefused func(name string, err error)
}

// Recorded is an event of an [Outbox] that is final.
type Recorded struct {
	Event ledger.SignedEvent
	Index uint64 // of its entry
	Proof []byte // as in [Proof.Text]; it was verified when it arrived
}

// OpenOutbox opens or creates the folder of an outbox, and finishes the steps that an earlier run has begun.
// Errors are as for [Dealer.Record].
func (d *Dealer) OpenOutbox(ctx context.Context, folder string, options OutboxOptions) (*Outbox, error) {
	files, unfinished, err := openStepFiles(folder)
	if err != nil {
		return nil, err
	}
	o := &Outbox{dealer: d, files: files, options: options}
	for _, name := range unfinished {
		events, err := o.load(name)
		if err == nil {
			_, err = o.finish(ctx, name, events, nil)
		}
		switch {
		case err != nil && !isRefusal(err):
			return nil, fmt.Errorf("%s: %w", name, err)
		case err != nil && options.OnRefused != nil:
			options.OnRefused(name, err)
		}
	}
	return o, nil
}

// Record records one event under a name, such as "invoice-75", and returns it when it is final. The function sign
// builds the event with the author that it is given.
//
// If the outbox has a step of that name, Record finishes and returns that step instead, so use only the event that
// Record returns. The same name with other values is an error; times, private values and an item's last event are
// not compared. A refused step is removed, which frees its name.
//
// The codes in despite are as for [Dealer.RecordDespite], and errors as for [Dealer.Record]. After any error that
// is no refusal, call Record again.
func (o *Outbox) Record(ctx context.Context, name string, sign func(*Author) (ledger.SignedEvent, error), despite ...summary.Code) (Recorded, error) {
	signOne := func(author *Author, _ int) (ledger.SignedEvent, error) { return sign(author) }
	all, err := o.RecordGroup(ctx, name, []int{0}, signOne, despite...)
	if err != nil {
		return Recorded{}, err
	}
	return all[0], nil
}

// RecordGroup is like [Outbox.Record], for one event for each of the values. The ledger records them together or not
// at all. There may be any number of values up to [ledger.GroupEventsMax], and the events may have up to 1 MiB.
func (o *Outbox) RecordGroup[T any](
	ctx context.Context, name string, values []T, sign func(*Author, T) (ledger.SignedEvent, error), despite ...summary.Code,
) ([]Recorded, error) {
	author := o.dealer.Author
	if len(values) > 1 {
		group, err := NewGroup(author.config.Random, len(values))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		author = author.In(group)
	}
	events := make([]ledger.SignedEvent, len(values))
	for i, value := range values {
		var err error
		if events[i], err = sign(author, value); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	recorded, err := o.record(ctx, name, events, despite)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return recorded, nil
}

func (o *Outbox) record(ctx context.Context, name string, signed []ledger.SignedEvent, despite []summary.Code) ([]Recorded, error) {
	// A later run sends what is saved, so nothing malformed may be saved.
	for position, event := range signed {
		decoded, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, event)
		if rejection != nil {
			return nil, refusalOf(rejection, position)
		}
		if isInGroup := decoded.Group != nil; isInGroup != (len(signed) > 1) {
			return nil, errors.New("sign each event with the author that the outbox passes to your function")
		}
	}
	saved, err := o.load(name)
	if errors.Is(err, fs.ErrNotExist) {
		if len(signed) == 0 {
			return nil, nil
		}
		if err := o.files.saveEvents(name, signed); err != nil {
			return nil, err
		}
		saved, err = o.load(name) // another call may have saved a step of this name first
	}
	if err != nil {
		return nil, err
	}
	if !slices.EqualFunc(saved, signed, saySame) {
		return nil, errors.New("this step was signed with other values; give the new step another name")
	}
	return o.finish(ctx, name, saved, despite)
}

func (o *Outbox) load(name string) ([]ledger.SignedEvent, error) {
	events, err := o.files.events(name)
	if err != nil {
		return nil, err
	}
	var first custodyv1.Event
	if err := proto.Unmarshal(events[0].Event, &first); err != nil {
		return nil, err
	}
	author := o.dealer.Author.config
	if !bytes.Equal(first.LedgerId, author.Ledger[:]) || !bytes.Equal(first.Party, author.Party[:]) {
		return nil, fmt.Errorf("%s is the outbox of another party or ledger; use one folder for each", o.files.folder)
	}
	return events, nil
}

// finish sends saved events, unless they have their proofs.
func (o *Outbox) finish(ctx context.Context, name string, events []ledger.SignedEvent, despite []summary.Code) ([]Recorded, error) {
	proofs, err := o.files.proofs(name)
	if err == nil {
		return recordedOf(events, proofs)
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if proofs, err = o.send(ctx, events, despite); err != nil {
		if o.isVoid(ctx, events[0], err) {
			return nil, errors.Join(err, o.files.remove(name))
		}
		return nil, err
	}
	recorded, err := recordedOf(events, proofs)
	if err != nil {
		return nil, err
	}
	if o.options.OnFinal != nil {
		o.options.OnFinal(name, recorded)
	}
	return recorded, o.files.saveProofs(name, proofs)
}

// send returns the verified proofs of one event or one group.
func (o *Outbox) send(ctx context.Context, events []ledger.SignedEvent, despite []summary.Code) (texts [][]byte, err error) {
	if len(events) == 1 {
		proof, err := o.dealer.RecordDespite(ctx, despite, events[0])
		if err != nil {
			return nil, err
		}
		return [][]byte{proof.Text}, nil
	}
	var writes []Write
	for _, event := range events {
		writes = append(writes, Write{Event: event, Despite: despite})
	}
	_, proofs, err := o.dealer.AppendGroupFinal(ctx, writes)
	if err == nil && proofs == nil {
		err = ErrNotFinal
	}
	for _, proof := range proofs {
		texts = append(texts, proof.Text)
	}
	return texts, err
}

// isVoid reports whether an error means that no run may send a step again. A refusal may be one of the login, so the
// ledger must also be known to lack the step.
func (o *Outbox) isVoid(ctx context.Context, first ledger.SignedEvent, err error) bool {
	if refused, _ := errors.AsType[*Refused](err); !isRefusal(err) || refused.EarlierSendUnknown {
		return false
	}
	receipt, _, err := o.dealer.Receipt(ctx, first.ID(), Linearizable)
	return err == nil && receipt == nil
}

// isRefusal tells a refusal from an unknown outcome, which may wrap one.
func isRefusal(err error) bool {
	return errors.Is(err, ErrRefused) && !errors.Is(err, ErrOutcomeUnknown)
}

func recordedOf(events []ledger.SignedEvent, proofs [][]byte) ([]Recorded, error) {
	unreadable := errors.New("the saved receipt cannot be read; delete its file to get it again")
	if len(proofs) != len(events) {
		return nil, unreadable
	}
	recorded := make([]Recorded, len(events))
	for i, text := range proofs {
		proof, err := checkpoint.SplitProof(text)
		if err != nil {
			return nil, unreadable
		}
		recorded[i] = Recorded{Event: events[i], Index: proof.Index, Proof: text}
	}
	return recorded, nil
}

func saySame(a, b ledger.SignedEvent) bool {
	gist := gistOf(a)
	return gist != nil && proto.Equal(gist, gistOf(b))
}

// gistOf returns an event without the values that differ when a program builds it again later, or nil if it is malformed.
func gistOf(signed ledger.SignedEvent) *custodyv1.Event {
	event := &custodyv1.Event{}
	if proto.Unmarshal(signed.Event, event) != nil {
		return nil
	}
	gist := &custodyv1.Event{Body: event.Body}
	_ = protorange.Range(gist.ProtoReflect(), func(path protopath.Values) error { // which returns no error
		if message, ok := path.Index(-1).Value.Interface().(protoreflect.Message); ok {
			for field := range message.Range {
				if name := string(field.Name()); name == "prev" || strings.HasSuffix(name, "_ms") {
					message.Clear(field)
				}
			}
		}
		return nil
	})
	return gist
}
