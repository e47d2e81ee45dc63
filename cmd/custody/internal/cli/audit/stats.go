package audit

import (
	"bytes"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/volume"
	"github.com/custodyledger/custodyledger/cmd/internal/jsonout"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Stats is 'custody stats'.
func Stats(a *cli.App) *cobra.Command {
	var flags cli.LogFlags
	var reference volume.Reference
	cmd := &cobra.Command{
		Use:   "stats [--reference FILE]",
		Short: "Count what was registered, by material, country and year, against what was mined",
		Long: `Count what was registered, by material, possible mining countries and year, and compare
it with a table of what was mined. More than that is a finding.

A cell of fewer than five parties is left out, and there are no totals, so that none
can be worked out from the others. --reference is a file of comma-separated values:
country, material, year, mined, unit; docs/examples/mined-example.csv is made up.

The whole log is read and audited first: from all nodes, or from --dir, --data or
--tiles as 'custody audit' does.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			counter := volume.NewCounter()
			_, err := cli.Log(cmd.Context(), a, flags, func(applied provenance.Applied, _ rules.View) error {
				counter.Apply(applied)
				return nil
			})
			if err != nil {
				return err
			}
			return a.Print(statsResult{counter.Table(reference)})
		},
	}
	cli.Parsed(cmd, &reference, readReference, "reference", "`file` with what was mined")
	flags.Add(cmd)
	return cmd
}

type statsResult struct{ *volume.Table }

func (r statsResult) MarshalJSON() ([]byte, error) { return jsonout.Line(r.Report()) }

// referenceBytesMax bounds a reference table.
const referenceBytesMax = 16 << 20

func readReference(path string) (volume.Reference, error) {
	b, err := keyfile.ReadText(path, referenceBytesMax)
	if err != nil {
		return nil, err
	}
	return volume.ParseReference(bytes.NewReader(b))
}
