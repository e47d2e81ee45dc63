package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Receipt is 'custody receipt'.
func Receipt(a *cli.App) *cobra.Command {
	var flags receiptFlags
	var notAfter time.Time
	cmd := &cobra.Command{
		Use:   "receipt EVENT_ID",
		Short: "Say whether an event is recorded and final, and prove it",
		Long: `Say whether an event is recorded and final, and prove it.

Recorded means that most nodes have it. Final means that enough associations have
signed a checkpoint that covers it; --proof keeps that as a C2SP tlog-proof, which
convinces whoever has the ledger's policy and the event, without any node:
'custody verify sale.tlog-proof --event DIR/event.pb'. --save keeps the event for
that, and its parts, so that OpenSSL can check the signatures (ledger/SPEC.md,
section 3).`,
		RunE: cli.On(ledger.ParseEventID, func(cmd *cobra.Command, id ledger.EventID, _ []string) error {
			query := client.ReceiptQuery{Event: id, WaitFinal: a.WaitsFinal(), NotAfter: uint64(max(notAfter.UnixMilli(), 0))}
			c, err := a.Client()
			if err != nil {
				return err
			}
			return showReceipt(cmd.Context(), a, c, query, flags)
		}),
	}
	a.Waits(cmd, "what to wait for: committed, or final (default committed)")
	cmd.Flags().StringVar(&flags.proof, "proof", "", "`file` to write the proof to, such as sale.tlog-proof; the event must be final")
	cmd.Flags().StringVar(&flags.save, "save", "", "`folder` to write the signed event to: event.pb, event.bin, and key.bin and signature.bin of each signer")
	cli.Parsed(cmd, &notAfter, a.Deadline, "not-after", "`time` after which the event may not be recorded, as it says itself, such as 2027-01-31T18:00:00Z")
	return cmd
}

// receiptResult is where an event stands.
type receiptResult struct {
	Event      string `json:"event"`
	Recorded   bool   `json:"recorded"`
	Index      uint64 `json:"index,omitempty"`
	RecordedAt uint64 `json:"recorded_at_ms,omitempty"`
	LeafHash   string `json:"leaf_hash,omitempty"`
	// State is committed or final; with final the proof was verified.
	State string          `json:"state"`
	Final *format.FinalAt `json:"final,omitempty"`
	// AwaitsWitness tells that the associations have signed, but that the node's newest checkpoint lacks a demanded witness.
	AwaitsWitness bool `json:"awaits_witness,omitempty"`
	// Proven tells that the entry was fetched and an inclusion proof to the root
	// below verified; false where the node does not show the event to the caller.
	Proven   bool   `json:"proven"`
	TreeSize uint64 `json:"tree_size"`
	TreeRoot string `json:"tree_root,omitempty"`
	// ProofFile is where the proof was written to.
	ProofFile string `json:"proof_file,omitempty"`
	// Saved are the files of --save.
	Saved      []string          `json:"saved,omitempty"`
	Recoveries anchor.Recoveries `json:"recoveries,omitempty"`
}

func (r *receiptResult) Text(w io.Writer) {
	fmt.Fprintf(w, "Event %s is recorded.\n  entry     %d, %s, %s\n  leaf      %s\n", r.Event, r.Index, telling.Moment(r.RecordedAt), r.State, r.LeafHash)
	if r.Proven {
		fmt.Fprintf(w, "  verified  the entry holds the event and stands under root %s of %d entries\n", r.TreeRoot, r.TreeSize)
	} else {
		fmt.Fprintln(w, "  not verified: the node does not show you this event, so you have only its statement that the leaf belongs to it")
	}
	if r.Final != nil {
		fmt.Fprintf(w, "  final     %s\n", r.Final)
	}
	if r.AwaitsWitness {
		fmt.Fprintln(w, "  no proof just now: the associations have signed, but the node's newest checkpoint lacks a witness that you demand.")
		fmt.Fprintln(w, "  If your witnesses signed an earlier checkpoint with this entry, the entry is final, and a proof that you saved then holds.")
	}
	if r.ProofFile != "" {
		fmt.Fprintf(w, "  proof     %s\n", r.ProofFile)
	}
	for _, file := range r.Saved {
		fmt.Fprintf(w, "  saved     %s\n", file)
	}
	fmt.Fprint(w, r.Recoveries)
}

type receiptFlags struct{ proof, save string }

func showReceipt(ctx context.Context, a *cli.App, c *client.Client, query client.ReceiptQuery, flags receiptFlags) error {
	state, signed, tree, err := receiptOf(ctx, c, query)
	if err != nil {
		return err
	}
	if state.Receipt == nil {
		members, err := c.AskMembers(ctx) // a recovery may have lost it
		return cmp.Or(err, notRecorded(query.Event, state, members.Recoveries))
	}
	r := &receiptResult{
		Event: query.Event.String(), Recorded: true, Index: state.Receipt.Index, RecordedAt: state.Receipt.RecordedAt,
		LeafHash: state.Receipt.Leaf.String(), State: "committed", TreeSize: state.At.Size, Recoveries: c.Members().Recoveries,
		AwaitsWitness: state.AwaitsWitness,
	}
	if signed != nil {
		r.Proven, r.TreeSize, r.TreeRoot = true, tree.Size, tree.Root.String()
	}
	switch {
	case state.Proof != nil:
		r.State, r.Final = "final", format.NewFinalAt(state.Proof.Final)
	case query.WaitFinal:
		a.AfterOutput = a.NotFinal(query.Event)
	}
	if flags.proof != "" {
		if state.Proof == nil {
			hint := "Say --wait final."
			if state.AwaitsWitness {
				hint = "The associations have signed it, but the newest checkpoint lacks a witness that you demand. " +
					"Try again when 'custody witness list' shows that the witness signs. If that lasts, ask your association."
			}
			err := fmt.Errorf("event %s is recorded, but no node proves it final just now, so there is no proof to write", query.Event)
			return &cli.ExitError{Code: cli.ExitRefused, Err: err, Hint: hint}
		}
		if err := keyfile.Write(flags.proof, state.Proof.Text, 0o644); err != nil {
			return fmt.Errorf("--proof %s: %w", flags.proof, err)
		}
		r.ProofFile = flags.proof
	}
	if flags.save != "" {
		if signed == nil {
			return fmt.Errorf("--save %s: the node does not show you this event; ask the owner for a proof file, which 'custody bundle' writes", flags.save)
		}
		if r.Saved, err = saveEvent(flags.save, *signed); err != nil {
			return fmt.Errorf("--save %s: %w", flags.save, err)
		}
	}
	return a.Print(r)
}

// receiptOf asks where an event stands. Where the node shows contents, the entry
// is fetched and proven; the proof of a final event then covers the event itself.
func receiptOf(ctx context.Context, c *client.Client, query client.ReceiptQuery) (state *client.ReceiptState, signed *ledger.SignedEvent, tree client.InclusionProof, err error) {
	receipt, _, err := c.Receipt(ctx, query.Event, client.Linearizable)
	if err != nil {
		return nil, nil, tree, err
	}
	if receipt == nil {
		state, err = c.ReceiptState(ctx, query)
		if err != nil || state.Receipt == nil {
			return state, nil, tree, err
		}
		receipt = state.Receipt
	}
	held, tree, err := c.VerifyReceipt(ctx, *receipt)
	if errors.Is(err, &client.Refused{Reason: client.ReasonNotPermitted}) {
		held, tree, err = verifyOwn(ctx, c, *receipt)
	}
	switch {
	case err == nil:
		query.Signed = &held.Signed
	case !errors.Is(err, &client.Refused{Reason: client.ReasonReadsClosed}) && !errors.Is(err, errNotConcerned):
		return nil, nil, tree, err
	}
	state, err = c.ReceiptState(ctx, query)
	return state, query.Signed, tree, err
}

// errNotConcerned: the entry does not concern the caller.
var errNotConcerned = errors.New("the entry does not concern this party")

// concernedWithin is how long a node has to show an entry that concerns the caller. Of one
// that does not, it says nothing.
const concernedWithin = 3 * time.Second

// verifyOwn is Client.VerifyReceipt for a party, which may not read the log: it gets the
// entry among those that concern it.
func verifyOwn(ctx context.Context, c *client.Client, receipt ledger.Receipt) (client.Entry, client.InclusionProof, error) {
	none := func(err error) (client.Entry, client.InclusionProof, error) {
		return client.Entry{}, client.InclusionProof{}, err
	}
	watching, cancel := context.WithTimeout(ctx, concernedWithin)
	defer cancel()
	for entry, err := range c.WatchMine(watching, receipt.Index) {
		switch {
		case err != nil && watching.Err() != nil && ctx.Err() == nil, err == nil && entry.Index != receipt.Index:
			return none(errNotConcerned)
		case err != nil:
			return none(err)
		case entry.Leaf != receipt.Leaf || entry.Event.ID != receipt.Event || entry.RecordedAt != receipt.RecordedAt:
			return none(&client.Tampered{Node: c.Answered(), Index: receipt.Index, What: "the entry is not the one that the receipt is of"})
		}
		proof, err := c.Inclusion(ctx, receipt.Index, 0, entry.Leaf)
		return entry, proof, err
	}
	return none(errNotConcerned)
}

// saveEvent writes a signed event and its parts into a folder, which it makes.
func saveEvent(dir string, signed ledger.SignedEvent) (files []string, err error) {
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, signed)
	if rejection != nil {
		return nil, rejection
	}
	whole, err := proto.Marshal(&custodyv1.SignedEvent{Event: signed.Event, Signatures: signed.Signatures})
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	write := func(name string, b []byte) {
		if err == nil {
			path := filepath.Join(dir, name)
			err = keyfile.Write(path, b, 0o644)
			files = append(files, path)
		}
	}
	write("event.pb", whole)
	write("event.bin", signed.Event)
	for i, key := range event.Signers {
		number := ""
		if i > 0 {
			number = fmt.Sprintf("-%d", i+1)
		}
		write("key"+number+".bin", key.Bytes()[1:])
		write("signature"+number+".bin", signed.Signatures[i])
	}
	return files, err
}

const retryLater = "Try again in a minute; 'custody status' has the details."

func notRecorded(id ledger.EventID, state *client.ReceiptState, recoveries anchor.Recoveries) error {
	err := fmt.Errorf("event %s is not recorded: none of %d entries up to ledger time %s holds it; it can still be recorded until its own not_after, after that never", id, state.At.Size, telling.Moment(state.At.LedgerTime))
	hint := retryLater
	if state.Status == custodyv1.ReceiptStatus_RECEIPT_STATUS_EXPIRED {
		hint = "Sign it again with this program."
		err = fmt.Errorf("event %s is not recorded and never will be: none of %d entries up to ledger time %s, which is past its not_after, holds it", id, state.At.Size, telling.Moment(state.At.LedgerTime))
	}
	if len(recoveries) > 0 {
		return &cli.ExitError{Code: cli.ExitRefused, Err: err, Hint: recoveries.String() + "If you have a receipt from before, keep it, tell your association, and record the event again."}
	}
	return &cli.ExitError{Code: cli.ExitRefused, Err: err, Hint: hint}
}
