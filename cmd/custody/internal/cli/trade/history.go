package trade

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// History is 'custody history'.
func History(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "history ITEM",
		Short: "Show and verify everything that happened to an item",
		Long: `Show and verify everything that happened to an item, as far as you may see it: all of
it if you own the item or are offered it, all until it left you if you owned it, and
your own entries and the documents that name no supplier if you have or had it on memo.
After a sale to a customer you also see your own reports. Under confidential trade you see
no entry from before the offer to you. The last line says what is missing.`,
		RunE: cli.On(a.Item, func(cmd *cobra.Command, item ledger.ItemID, _ []string) error {
			c, err := a.Client()
			if err != nil {
				return err
			}
			h := &historyResult{Item: item.String(), Entries: []format.Line{}}
			reported, corrected := false, false
			var part client.PartialHistory
			var bodies []any
			for entry, err := range c.History(cmd.Context(), item, client.Linearizable) {
				if shown := (*client.PartialHistory)(nil); errors.As(err, &shown) {
					part = *shown
					break
				}
				if err != nil {
					return err
				}
				_, reported = entry.Event.Body.(*custodyv1.Incident)
				_, corrects := entry.Event.Body.(*custodyv1.Correct)
				_, amends := entry.Event.Body.(*custodyv1.Amend)
				corrected = corrected || corrects || amends
				h.Entries = append(h.Entries, format.NewLine(entry))
				bodies = append(bodies, entry.Event.Body)
			}
			h.end(part, reported)
			now, nowErr := c.GetItem(cmd.Context(), item, client.Linearizable)
			lot := records.LotOf(cmd.Context(), c, now.GetItem())
			if now.GetItem().GetConfidential() || lot != nil && lot.Confidential {
				h.Code = proof.Confidential
				h.Verified = "every signature holds. Other businesses' trade is confidential and left out; for the full history, ask your association"
			}
			if lot != nil && lot.Confidential {
				h.Verified += ". The goods were part of a lot, and the offer is in that lot's history"
			}
			for i, body := range bodies {
				h.Entries[i].Text = format.EventTextOf(body, now.GetItem().GetMatter())
			}
			if corrected {
				if g, _ := records.Entries(cmd.Context(), c, item); g != nil {
					format.AddChanges(h.Entries, g)
				}
			}
			if nowErr != nil {
				a.Warn(fmt.Errorf("a recall could not be checked: %w", nowErr))
			}
			h.Recalled = now.GetItem().GetRecalled()
			a.WarnOfCorrections(item)
			return a.Print(h)
		}),
	}
}

// historyResult is the life of an item, or the part of it that the reader may see. Every
// entry was verified: its signatures hold and, unless Gaps says otherwise, each links to the
// one before, so that nothing between the first and the last is missing.
type historyResult struct {
	Item     string        `json:"item"`
	Entries  []format.Line `json:"entries"`
	Verified string        `json:"verified"`
	// Code is "confidential" if that is why entries are missing.
	Code fault.Code `json:"code,omitempty"`
	// Gaps tells that entries of others may be missing anywhere.
	Gaps bool `json:"gaps,omitempty"`
	// AsOfIndex is the entry by which the item left the reader; later ones are missing.
	AsOfIndex uint64 `json:"as_of_index,omitempty"`
	// Recalled is one node's word that a recall stands. It may be of a part, or later than the reader's sale.
	Recalled bool `json:"recalled,omitempty"`
}

// end says what was verified, and what is missing. reported is whether the last entry is an incident.
func (h *historyResult) end(part client.PartialHistory, reported bool) {
	h.Gaps, h.AsOfIndex = part.Gaps, part.AsOf
	h.Verified = "every signature holds, and each entry links to the one before"
	if part.Gaps {
		h.Verified = "every signature holds. These are your own entries and the item's documents; what others did may be missing, and the owner can show it"
	}
	if part.Gaps && reported {
		h.Verified = "every signature holds. What others did while the item was not yours may be missing"
	} else if part.AsOf != 0 {
		h.Verified += fmt.Sprintf(". The item left you by entry %d; what came later is missing", part.AsOf)
	}
}

func (h *historyResult) Text(w io.Writer) {
	fmt.Fprintf(w, "Item %s\n", h.Item)
	for _, l := range h.Entries {
		fmt.Fprintf(w, "  entry %d  %s\n    %s\n    %s\n", l.Index, telling.Moment(l.RecordedAt), l.Party, l.Text)
		if l.Document != "" {
			fmt.Fprintf(w, "    SHA-256 of the file: %s\n", l.Document)
		}
	}
	noun := "entries"
	if len(h.Entries) == 1 {
		noun = "entry"
	}
	fmt.Fprintf(w, "%d %s: %s.\n", len(h.Entries), noun, h.Verified)
	if h.Recalled {
		fmt.Fprintf(w, "Attention: it is %s%s.\n", telling.Clause(summary.Concern{Code: summary.Recalled}), words.AsOneNodeSays(w))
	}
}
