package audit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/evidence"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// TwoRecoveries is 'custody two-recoveries'.
func TwoRecoveries(a *cli.App) *cobra.Command {
	var folder, members string
	cmd := &cobra.Command{
		Use:   "two-recoveries FILE FILE",
		Short: "Make evidence against associations that signed two recovery records for one cluster",
		Long: `Make evidence against the associations that signed two different recovery records with
one cluster number. Each file is a signed record, or a bundle that holds one, such as
'custody gov export' writes. No node is asked. 'custody verify' checks the evidence.`,
		RunE: func(_ *cobra.Command, args []string) error {
			trust, err := proof.NewTrust(&a.Account, "")
			if err == nil && members != "" {
				trust, err = cli.ExtendTrust(trust, members)
			}
			if err != nil {
				return err
			}
			e, err := twoRecoveries(trust, args[0], args[1])
			if err != nil {
				return err
			}
			r, err := auditor.JudgeEvidence(e, trust)
			if err != nil {
				return err
			}
			if r.File, err = auditor.KeepEvidence(folder, e); err != nil {
				return err
			}
			return a.Print(r)
		},
	}
	cmd.Flags().StringVar(&folder, "evidence", ".", "`folder` to write the evidence to")
	cmd.Flags().StringVar(&members, "bundle", "", "bundle `file` that shows associations and governance keys added since the founding")
	return cmd
}

func twoRecoveries(trust anchor.Trust, firstPath, secondPath string) (*evidence.Evidence, error) {
	first, firstErr := readRecoveries(firstPath)
	second, secondErr := readRecoveries(secondPath)
	with, err := trust.Evidence()
	if err := cmp.Or(firstErr, secondErr, err); err != nil {
		return nil, err
	}
	for _, cluster := range slices.Sorted(maps.Keys(first)) {
		if other, ok := second[cluster]; ok && other.MotionID() != first[cluster].MotionID() {
			return evidence.TwoRecoveries(with, first[cluster], other)
		}
	}
	return nil, fmt.Errorf("%s and %s do not contradict each other: expected two different recovery records with one cluster number", firstPath, secondPath)
}

// readRecoveries gives the records in a file by cluster number, unverified.
func readRecoveries(path string) (map[uint32]ledger.Resolution, error) {
	file, err := keyfile.ReadLimited(path, bundle.BytesMax)
	if err != nil {
		return nil, err
	}
	b, err := bundle.Parse(file)
	if err != nil {
		r, motion, _ := ledger.ParseResolutionFile(file)
		if motion.GetRecover() == nil {
			return nil, fmt.Errorf("%s: expected a whole recovery record or bundle", path)
		}
		return map[uint32]ledger.Resolution{motion.GetRecover().Cluster: r}, nil
	}
	records := map[uint32]ledger.Resolution{}
	for _, e := range b.Entries {
		if entry, err := ledger.DecodeEntry(e.Bytes); err == nil && entry.Kind == ledger.KindRecovery {
			r, motion, _ := ledger.DecodeResolution(entry.Resolution)
			records[motion.GetRecover().GetCluster()] = r
		}
	}
	return records, nil
}
