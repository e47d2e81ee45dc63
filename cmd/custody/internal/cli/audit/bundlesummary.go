package audit

import (
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

func saveSummaries(a *cli.App, c *client.Client, items []ledger.ItemID, out string) error {
	ctx, issuance, err := c.BeginIssuance(a.Context())
	if err != nil {
		return err
	}
	file, report, err := c.SummaryFile(ctx, items...)
	if err != nil {
		return err
	}
	if missing := issuance.MissingWitnesses(); len(missing) > 0 {
		a.Warn(errors.New(proof.NotWitnessedText(missing)))
	}
	r := &summariesWritten{File: out, Bytes: len(file)}
	saved := map[ledger.ItemID]bool{}
	for _, s := range report.Summaries {
		saved[s.Item] = true
		r.Items = append(r.Items, s.Item.String())
		r.Size = min(cmp.Or(r.Size, s.Size), s.Size)
		r.LedgerTime = min(cmp.Or(r.LedgerTime, s.At), s.At)
	}
	var omitted []proof.Omission
	for _, item := range items {
		if !saved[item] {
			refusal := &client.Refused{Reason: client.ReasonNotFound, Message: "the ledger gives you no summary of item " + item.String()}
			omitted = append(omitted, proof.Omission{Item: item, Err: refusal})
		}
	}
	a.Omit(records.NameOmissions(omitted, ledger.ItemID.String))
	if proof.CameWithBundle(out, items) {
		return a.Show(r, keyfile.Write(out, file, 0o644))
	}
	return a.Show(r, cli.WriteNew(out, file))
}

type summariesWritten bundleWritten

func (r *summariesWritten) Text(w io.Writer) {
	fmt.Fprintf(w, "%s has %s of %s. Its reader checks it with 'custody verify'.\n",
		r.File, words.ReaderOf(w).Choose("what the associations signed", "your own summary"), telling.Count(len(r.Items), "item"))
}
