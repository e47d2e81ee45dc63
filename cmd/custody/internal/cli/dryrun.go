package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/ledger"
)

// DryRunFlag adds --dry-run.
func (a *App) DryRunFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&a.DryRun, "dry-run", false, "check and show what would be recorded; nothing is signed or sent")
}

// AcceptFlag adds --accept.
func (a *App) AcceptFlag(cmd *cobra.Command) {
	cmd.Flags().StringSliceVar(&a.accepted, "accept", nil, "in a script: go on despite the warning with this `code`, such as recalled")
}

// CheckUnasked returns an error if a warning stops a command that asks nobody. yes accepts all warnings. A dry run
// signs nothing, and so only lists them.
func (a *App) CheckUnasked(warnings []business.Warning, yes bool) error {
	err := business.Consent{All: yes || a.DryRun, Codes: a.accepted}.Check(warnings)
	if open, ok := errors.AsType[*business.NotAccepted](err); ok && a.Output != "json" {
		for _, w := range open.Warnings[1:] { // the error tells of the first one
			a.Warn(errors.New(w.Message))
		}
	}
	return err
}

// Preview is the output of a dry run.
type Preview struct {
	DryRun bool `json:"dry_run"`
	// Duplicate says that the request was recorded before. The plan is then empty.
	Duplicate bool        `json:"duplicate,omitempty"`
	Plan      previewPlan `json:"plan"`
	lines     []string
}

type previewPlan struct {
	Events   []previewEvent      `json:"events"`
	Warnings []previewWarning    `json:"warnings"`
	Concerns []stock.ItemConcern `json:"concerns"`
}

type previewEvent struct {
	Item     string           `json:"item,omitempty"`
	Question string           `json:"question"`
	Warnings []previewWarning `json:"warnings"`
}

type previewWarning struct {
	business.CodedWarning
	Message string `json:"message"`
}

// NewPreview describes the outcome of a dry run.
func NewPreview(o outbox.Outcome) Preview {
	b := cmp.Or(o.Planned, &planning.Batch{})
	r := Preview{DryRun: true, Duplicate: o.Duplicate}
	r.Plan = previewPlan{[]previewEvent{}, previewWarnings(b.Warnings), append([]stock.ItemConcern{}, b.Concerns...)}
	for _, p := range b.Plans {
		e := previewEvent{Question: p.Question, Warnings: previewWarnings(p.Warnings)}
		if p.Item != (ledger.ItemID{}) {
			e.Item = p.Item.String()
		}
		r.Plan.Events = append(r.Plan.Events, e)
	}
	r.lines = b.Questions()
	return r
}

func previewWarnings(warnings []business.Warning) []previewWarning {
	all := []previewWarning{}
	for _, w := range warnings {
		all = append(all, previewWarning{w.Coded(), warningText(w)})
	}
	return all
}

// Text writes the plan and its warnings.
func (r Preview) Text(w io.Writer) {
	for _, line := range r.lines {
		fmt.Fprintln(w, "Planned:", strings.TrimRight(line, "?.")+".")
	}
	for _, warning := range r.Plan.Warnings {
		if warning.Code != planning.Irreversible {
			fmt.Fprintln(w, "Attention:", warning.Message)
		}
	}
	if r.Duplicate {
		fmt.Fprintln(w, "This was recorded before; nothing would be added.")
	}
	fmt.Fprintln(w, "This was a dry run: nothing was signed.")
}

// dryRunLimits ends the text of every dry run.
const dryRunLimits = "The ledger may still refuse. Only the real run checks in full who may act (members, keys, offers, memos, co-owners),\n" +
	"whether weights, descriptions and documents fit the record, and stock numbers that your book lacks.\n"
