package audit

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
)

// Policy is 'custody policy'.
func Policy(a *cli.App) *cobra.Command {
	var from string
	var witnesses []string
	cmd := &cobra.Command{
		Use:   "policy",
		Short: "Print whose signatures make a checkpoint final, as a policy file (C2SP tlog-policy)",
		Long: `Print whose signatures make a checkpoint final, as a policy file (C2SP
tlog-policy). It is all that 'custody verify' needs. The policy is the one of the
genesis, or with --bundle the one in force in a bundle, which is verified first.
An older policy file leads to the later ones.

With --witness the file also demands that outside witness's cosignature, whoever the
members are by then. Former members cannot sign a second history without it.`,
		RunE: func(*cobra.Command, []string) error {
			_, genesis, err := a.Genesis()
			if err != nil {
				return err
			}
			policy := genesis.Policy()
			if from != "" {
				_, report, err := cli.ReadBundle(a, from, "")
				if err != nil {
					return err
				}
				policy = report.Policy
			}
			keys := make([]checkpoint.Key, len(witnesses))
			for i, vkey := range witnesses {
				if keys[i], err = checkpoint.ParseKey(vkey); err != nil {
					return fmt.Errorf("--witness: %w", err)
				}
			}
			text, err := policy.Checkpoint().Demanding(keys...).Encode()
			if err != nil {
				return err
			}
			return a.Print(&policyResult{Policy: withNodeNames(string(text), policy)})
		},
	}
	cmd.Flags().StringVar(&from, "bundle", "", "bundle `file` of the ledger, from which later changes of the policy are taken")
	cmd.Flags().StringArrayVar(&witnesses, "witness", nil, "`vkey` of an outside witness to demand (Ed25519 or ML-DSA-44), may be repeated")
	return cmd
}

// withNodeNames says whose each log key is: all have the name of the ledger.
func withNodeNames(text string, policy ledger.Policy) string {
	for _, node := range policy.Nodes {
		line := "log " + policy.LogKey(node).String()
		text = strings.Replace(text, line, fmt.Sprintf("# node %s of %s\n%s", node.ID, node.Association, line), 1)
	}
	return text
}

type policyResult struct {
	Policy string `json:"policy"`
}

func (r *policyResult) Text(w io.Writer) { io.WriteString(w, r.Policy) }
