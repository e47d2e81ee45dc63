package format

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ReadAt says how an answer stands. It is one node's word, also about what is
// final: 'custody receipt' and bundles prove.
type ReadAt struct {
	Size       uint64 `json:"size"`
	LedgerTime uint64 `json:"ledger_time_ms"`
	FinalSize  uint64 `json:"final_size"`
	// State is final where all that the answer shows lies below FinalSize, else
	// committed.
	State string `json:"state"`
}

// NewReadAt is of an answer that shows nothing later than the entry last.
func NewReadAt(at *custodyv1.ReadAt, last uint64) ReadAt {
	r := ReadAt{Size: at.GetSize(), LedgerTime: at.GetLedgerTimeMs(), FinalSize: at.GetFinalSize(), State: "committed"}
	if last < r.FinalSize {
		r.State = "final"
	}
	return r
}

// Write adds the line of a text that says so.
func (r ReadAt) Write(w io.Writer) {
	state := "committed, not final"
	if r.State == "final" {
		state = fmt.Sprintf("final up to %d entries", r.FinalSize)
	}
	fmt.Fprintf(w, "  as of          %d entries, %s; %s%s\n", r.Size, telling.Moment(r.LedgerTime), state,
		words.ReaderOf(w).Choose(": one node says so", ""))
}

// ProvenAt is an event and the checkpoint under which it is proven. It is the last one that
// names the item, as a node says; that may be a document or a ruling, which nothing has to follow.
type ProvenAt struct {
	Event string `json:"event"`
	*FinalAt
}

// StatedAt is the final checkpoint that an item is shown at, and who states it.
type StatedAt struct {
	By         []string `json:"by"` // associations
	Size       uint64   `json:"size"`
	Root       string   `json:"root"`
	LedgerTime uint64   `json:"ledger_time_ms"`
}

func (s StatedAt) write(w io.Writer) {
	if slices.ContainsFunc(s.By, selfkept.Is) {
		fmt.Fprintf(w, "  as of          %d entries, %s\n", s.Size, telling.Moment(s.LedgerTime))
		return
	}
	fmt.Fprintf(w, "  as of          %d entries, %s; final, stated by %s; verified\n", s.Size, telling.Moment(s.LedgerTime), telling.List(s.By, "and"))
}

// FinalAt is the checkpoint that something is final under.
type FinalAt struct {
	Size      uint64   `json:"size"`
	Root      string   `json:"root"`
	Cosigners []string `json:"cosigners"`
}

// NewFinalAt describes a checkpoint that was verified.
func NewFinalAt(final *checkpoint.Final) *FinalAt {
	f := &FinalAt{Size: final.Size, Root: final.Root.String()}
	for _, cosigned := range final.Cosigned {
		f.Cosigners = append(f.Cosigners, cosigned.Key.Name)
	}
	return f
}

func (f *FinalAt) String() string {
	if slices.ContainsFunc(f.Cosigners, selfkept.Is) {
		return fmt.Sprintf("among the shop's own %d entries", f.Size)
	}
	return fmt.Sprintf("under a checkpoint of %d entries, cosigned by %s", f.Size, strings.Join(f.Cosigners, ", "))
}
