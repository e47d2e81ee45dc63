package admin

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// wantedMembers reads the members to sponsor from a file or, without one, from the arguments.
func wantedMembers(a *cli.App, args []string, table, encoding string) (wanted []office.Member, err error) {
	if table != "" {
		content, err := keyfile.ReadLimited(table, enroll.MemberListBytesMax)
		if err != nil {
			return nil, err
		}
		if wanted, err = office.ReadMembers(content, encoding); err != nil {
			return nil, fmt.Errorf("%s: %w", table, err)
		}
	}
	for _, text := range args {
		party, err := a.Party(text)
		if err != nil {
			return nil, err
		}
		wanted = append(wanted, office.Member{Party: party})
	}
	return wanted, nil
}

func sponsorMany(a *cli.App, wanted []office.Member, yes bool) error {
	s, err := a.Office()
	if err != nil {
		return err
	}
	plan, err := s.PlanTakeover(a.Context(), wanted)
	if err != nil {
		return err
	}
	if len(plan.New) > 0 && !yes {
		writeMembers(a.Err, plan.New)
		if err := a.Confirm(fmt.Sprintf("Sponsor %s in the name of your association?", telling.Count(len(plan.New), "member"))); err != nil {
			return err
		}
	}

	// Each sponsorship is an event of its own, so a repeat goes on where a failure has stopped.
	written, err := recordSponsorships(a, plan.New)
	if err != nil {
		fmt.Fprintf(a.Err, "%d of %d were sponsored. Run the command again for the rest.\n", len(written), len(plan.New))
		return err
	}

	// Members that an interrupted run has sponsored get their names too.
	keepNames(a, s, slices.Concat(plan.New, plan.Already)...)
	return a.Print(takeoverResult{Sponsored: written, Already: len(plan.Already), LeftOut: append([]office.Member{}, plan.LeftOut...)})
}

// recordSponsorships returns the events that were recorded, also after an error.
func recordSponsorships(a *cli.App, members []office.Member) ([]*cli.Written, error) {
	all := []*cli.Written{}
	session, err := a.Session()
	if err != nil {
		return all, err
	}
	for _, m := range members {
		event, err := session.Sign(&custodyv1.PartySponsor{Party: m.Party[:]})
		if err != nil {
			return all, err
		}
		written, err := a.Record(a.Context(), session.Client, event, sponsoredText(m.Party))
		if err != nil {
			return all, fmt.Errorf("party %s: %w", m.Party, err)
		}
		written.Party = m.Party.String()
		all = append(all, written)
	}
	return all, nil
}

type takeoverResult struct {
	Sponsored []*cli.Written  `json:"sponsored"`
	Already   int             `json:"already_sponsored"`
	LeftOut   []office.Member `json:"left_out"`
}

func (r takeoverResult) Text(w io.Writer) {
	fmt.Fprintf(w, "Sponsored now: %d. Sponsored already: %d. Left out: %d.\n", len(r.Sponsored), r.Already, len(r.LeftOut))
	if len(r.LeftOut) > 0 {
		fmt.Fprintln(w, "These are auditors, are suspended or have a successor. Decide on each with 'custody party sponsor PARTY':")
		writeMembers(w, r.LeftOut)
	}
}

func writeMembers(w io.Writer, members []office.Member) {
	for _, m := range members {
		fmt.Fprintf(w, "  %s  %s, %s in %s, of %s\n", m.Party, cmp.Or(m.Name, "no name"), m.Role, m.Country, m.SponsorNames())
	}
}
