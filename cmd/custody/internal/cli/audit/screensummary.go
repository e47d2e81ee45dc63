package audit

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/screening"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// isSummaryFile goes by a file's name, or else by its first bytes.
func isSummaryFile(path string) bool {
	if hasSummaryName(path) {
		return true
	}
	f, _, err := openRegular(path)
	if err != nil {
		return false
	}
	defer f.Close()
	start := make([]byte, len(signed.Magic))
	_, err = f.ReadAt(start, 0)
	return err == nil && signed.IsFile(start)
}

func hasSummaryName(path string) bool {
	return strings.HasSuffix(strings.ToLower(path), signed.Extension)
}

func (f *screenFlags) screenSummaries(a *cli.App, cmd *cobra.Command, path string, with *screening.Screener) error {
	if f.moves {
		return cli.Usage(cmd, "--moves needs the entries, and %s is a summary: ask the seller's association for a bundle", path)
	}
	file, err := keyfile.ReadLimited(path, signed.FileBytesMax)
	if err != nil {
		return err
	}
	trust, err := genesisTrust(a)
	if err != nil {
		return err
	}
	verified, err := signed.VerifyWith(file, trust.Verify)
	if err != nil {
		return cli.NotProven(path, err)
	}
	screened := screenResult{olderSummary: olderSummaryOf(signed.OldestVersion(verified.Summaries))}
	var names []string
	for _, s := range verified.Summaries {
		report := with.Report(with.Summary(s.Item, s.Body, s.At, f.asOf), nil)
		report.Checked = checkedSignatures
		report.Notices = append(report.Notices, "The summary has no news after "+telling.Moment(s.At)+". For later news, ask for a new file.")
		if s.Portion {
			report.Notices = append(report.Notices, "It covers only an offered part of the item.")
		}
		screened.Items = append(screened.Items, report)
		names = append(names, report.MatchedNames()...)
	}
	screened.matches = with.Lists.CheckAll(names)
	return a.Print(screened)
}

func genesisTrust(a *cli.App) (trust anchor.Trust, _ error) {
	if _, _, err := a.Genesis(); err != nil { // NewTrust's advice is --policy, which names the rules here
		return trust, err
	}
	return proof.NewTrust(&a.Account, "")
}
