package proof

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// This file has the signed summaries that travel beside a bundle. A bundle alone lacks what was learned of the goods
// through entries on other goods.

// SummariesPath returns the name of the file of summaries beside a bundle.
func SummariesPath(bundlePath string) string {
	if extension := filepath.Ext(bundlePath); extension != signed.Extension {
		bundlePath = strings.TrimSuffix(bundlePath, extension)
	}
	return bundlePath + signed.Extension
}

// countsFor reports whether a verified summary describes an item of a bundle as the bundle does, and is no older.
// Otherwise a seller could put a summary from before some bad news beside a bundle, or one of a later record.
func countsFor(s *signed.Summary, proved *bundle.Report) bool {
	head := proved.Checkpoint
	at := slices.IndexFunc(proved.Items, func(item bundle.Item) bool { return item.ID == s.Item })
	isOlder := s.Size < head.Size || s.Size == head.Size && s.Root != head.Root
	if at < 0 || isOlder || s.Portion || s.Ledger != proved.Ledger {
		return false
	}
	// The cut-off of a set part is the last entry on its piece, which the part's own entries do not include.
	item := proved.Items[at]
	return s.CutOff == item.LastIndex || item.Set() && item.LastIndex < s.CutOff && s.CutOff < head.Size
}

// FetchSummaries returns the file of summaries for a bundle, and the number of the bundle's items that it lacks.
// The file is nil if no quorum signs a summary that counts. A false answer is an error.
func FetchSummaries(ctx context.Context, c *client.Client, proved *bundle.Report) (file []byte, lacking int, _ error) {
	if len(proved.Items) == 0 {
		return nil, 0, nil
	}
	limited, cancel := WhileSignersRun(ctx, c, advisoriesTimeout)
	defer cancel()
	file, count, err := fetchSummaries(limited, c, proved)
	if errors.Is(err, client.ErrTampered) {
		return nil, 0, err
	}
	if err != nil {
		return nil, len(proved.Items), ctx.Err()
	}
	return file, len(proved.Items) - count, nil
}

func fetchSummaries(ctx context.Context, c *client.Client, proved *bundle.Report) (file []byte, count int, _ error) {
	ctx, issuance, err := c.BeginIssuance(ctx)
	if err != nil {
		return nil, 0, err
	}
	found, err := c.Summaries(ctx, Subjects(proved)...)
	var counted []*signed.Summary
	for _, s := range found {
		if countsFor(s, proved) {
			counted = append(counted, s)
		}
	}
	if err != nil || len(counted) == 0 {
		return nil, 0, err
	}
	file, _, err = issuance.EncodeFile(ctx, counted)
	return file, len(counted), err
}

// ReadSummaries verifies the file beside a bundle, and returns the summaries in it that count for the bundle's items.
// The result is nil if there is no such file, and empty if none of its summaries counts.
func ReadSummaries(bundlePath string, proved *bundle.Report, trust anchor.Trust) (map[ledger.ItemID]*signed.Summary, error) {
	path := SummariesPath(bundlePath)
	file, err := keyfile.ReadLimited(path, signed.FileBytesMax)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	verified, err := signed.VerifyWith(file, trust.Verify)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	counted := map[ledger.ItemID]*signed.Summary{}
	for _, s := range verified.Summaries {
		if countsFor(s, proved) {
			counted[s.Item] = s
		}
	}
	return counted, nil
}

// CheckSummariesPath returns an error if writing the summaries of a bundle would replace a file that has anything but
// summaries of the bundle's own items.
func CheckSummariesPath(bundlePath string, proved *bundle.Report) error {
	path := SummariesPath(bundlePath)
	old, err := itemsOfSummaries(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	items := Subjects(proved)
	if err != nil || slices.ContainsFunc(old, func(item ledger.ItemID) bool { return !slices.Contains(items, item) }) {
		return fmt.Errorf("%s is in the way of the bundle's summaries; choose another name for the bundle", path)
	}
	return nil
}

// CameWithBundle reports whether a file has summaries of all these items, and lies beside a bundle of the same name.
// Nobody asked for such a file by its name, so newer summaries may replace it.
func CameWithBundle(path string, items []ledger.ItemID) bool {
	bundlePath := strings.TrimSuffix(path, signed.Extension) + ".custody"
	_, bundleErr := os.Stat(bundlePath)
	old, err := itemsOfSummaries(path)
	return bundleErr == nil && err == nil && SummariesPath(bundlePath) == path &&
		!slices.ContainsFunc(items, func(item ledger.ItemID) bool { return !slices.Contains(old, item) })
}

// itemsOfSummaries returns the items that a file has summaries of. It verifies no signature.
func itemsOfSummaries(path string) (items []ledger.ItemID, _ error) {
	file, err := keyfile.ReadLimited(path, signed.FileBytesMax)
	if err != nil {
		return nil, err
	}
	_, statements, err := signed.SplitFile(file)
	if err != nil {
		return nil, err
	}
	for _, statement := range statements {
		s, err := signed.Parse(statement.Payload)
		if err != nil {
			return nil, err
		}
		items = append(items, s.Item)
	}
	return items, nil
}
