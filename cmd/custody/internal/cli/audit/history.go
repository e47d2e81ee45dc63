package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const bundleExtension = ".custody"

var errHasHistory = errors.New("this declaration has its history already, in the folder bundles of its " + declaration.ArchiveFile)

// historyWritten says what the history behind a declaration discloses.
type historyWritten struct {
	Folder      string   `json:"folder"`
	Fingerprint string   `json:"fingerprint"`
	Declarant   string   `json:"declarant"`
	Signed      bool     `json:"signed"`
	Items       int      `json:"items_count"`
	Bundles     int      `json:"bundles"`
	Businesses  []string `json:"businesses"` // whose ids it has
}

// saveHistory writes the bundles of a declaration's goods into a new folder, and leaves none if it fails.
func saveHistory(a *cli.App, path, folder string) error {
	p, err := readDeclaration(a, path)
	if err != nil {
		return err
	}
	c, err := a.Client()
	if err := cmp.Or(err, cli.MustBeNew(folder)); err != nil {
		return err
	}
	// The item exists, since its summary is signed. Asking first saves a refusal for each of the others.
	if _, err := c.GetItem(a.Context(), p.Summaries()[0].Item, client.Linearizable); wire.RefusedFor(err, client.ReasonNotFound) {
		return &cli.ExitError{
			Err: errors.New("this key does not read the history of the declared goods at this node"), Code: cli.ExitRefused,
			Hint: "Say --key FILE with a staff key that your node lists in readers.yaml, and --node with that node. A governance key is not enough.",
		}
	}
	if err := os.Mkdir(folder, 0o700); err != nil {
		return err
	}
	r := &historyWritten{Folder: folder, Fingerprint: p.Fingerprint, Declarant: p.Declarant.Party, Signed: p.Signed}
	refused, err := r.fetch(a.Context(), c, p.Summaries())
	omitted := records.NameOmissions(refused, ledger.ItemID.String)
	if err != nil || r.Items == 0 {
		return errors.Join(cmp.Or(err, omitted.Err()), os.RemoveAll(folder))
	}
	a.Omit(omitted)
	return a.Print(r)
}

// readDeclaration verifies the archive of a declaration that has only summaries.
func readDeclaration(a *cli.App, path string) (*declaration.Proof, error) {
	files, err := findDeclaration(path)
	if files == nil || err != nil {
		return nil, cmp.Or(err, fmt.Errorf("%s is no declaration: give its folder or its %s", path, declaration.ArchiveFile))
	}
	trust, err := proof.NewTrust(&a.Account, "")
	if err != nil {
		return nil, err
	}
	p, err := files.verifyProof(a.Context(), trust, nil, trust.Verify)
	if err == nil && p.Bundles() > 0 {
		return nil, errHasHistory
	}
	return p, err
}

func (r *historyWritten) fetch(ctx context.Context, c *client.Client, all []*signed.Summary) ([]proof.Omission, error) {
	// In this order, goods of one lot share bundles.
	slices.SortStableFunc(all, func(a, b *signed.Summary) int { return cmp.Compare(a.CutOff, b.CutOff) })
	ids := make([]ledger.ItemID, len(all))
	for i, s := range all {
		ids[i] = s.Item
	}
	var mu sync.Mutex
	businesses := map[string]bool{}
	_, refused, err := proof.Batches(ctx, c, ids, func(file []byte, proved *bundle.Report, ids []ledger.ItemID) (string, error) {
		lists, err := proof.FetchAdvisories(ctx, c, proved)
		if err != nil {
			return "", err
		}
		mu.Lock()
		defer mu.Unlock()
		r.Bundles++
		r.Items += len(ids)
		for id, party := range proved.Parties {
			if !party.Association {
				businesses[id.String()] = true
			}
		}
		path := filepath.Join(r.Folder, fmt.Sprintf("%05d%s", r.Bundles, bundleExtension))
		if err := cli.WriteNew(path, file); err != nil {
			return "", err
		}
		return proof.WriteAdvisories(path, lists)
	})
	r.Businesses = slices.Sorted(maps.Keys(businesses))
	return refused, err
}

func (r *historyWritten) Text(w io.Writer) {
	fmt.Fprintf(w, "%s: the history of %s, in %s.\n  declaration  %s\n  declarant    %s\n",
		r.Folder, telling.Count(r.Items, "item"), telling.Count(r.Bundles, "bundle"), r.Fingerprint, r.Declarant)
	if !r.Signed {
		fmt.Fprintln(w, "\nATTENTION: the declaration is unsigned. Anybody who has seen a summary of these goods could have made it.")
	}
	fmt.Fprintf(w, `
It discloses the ids of %s: earlier and later owners, holders, those who were offered the goods,
and buyers of other parts of the same lots, with days, weights and the numbers of documents.
It has no price. Hand it only to an authority that may demand it, and never to the declarant.
The authority runs 'custody verify DECLARATION --history %s'.
`, telling.Count(len(r.Businesses), "member"), r.Folder)
}

// checkHistory verifies that a folder has the entries of all declared goods, and returns the names of its bundles.
func checkHistory(folder string, p *declaration.Proof, trust anchor.Trust) (names []string, _ error) {
	if p.Bundles() > 0 {
		return nil, errHasHistory
	}
	entries, err := os.ReadDir(folder)
	if err != nil {
		return nil, fmt.Errorf("history: %w", err)
	}
	unfit := func(err error) error {
		return &cli.ExitError{Err: err, Code: cli.ExitTampered, Hint: "The declaration's proof itself verifies. Show this to the association that gave you the history."}
	}
	history := p.History()
	for _, entry := range entries {
		if filepath.Ext(entry.Name()) != bundleExtension || strings.HasPrefix(entry.Name(), ".") || !entry.Type().IsRegular() {
			continue
		}
		path := filepath.Join(folder, entry.Name())
		file, err := keyfile.ReadLimited(path, bundle.BytesMax)
		if err != nil {
			return nil, err
		}
		proved, err := trust.Verify(file)
		if err == nil {
			_, err = proof.ReadAdvisories(path, proved)
		}
		if err != nil {
			return nil, cli.NotProvenWith(trust, path, err)
		}
		if err := history.Add(proved); err != nil {
			return nil, unfit(fmt.Errorf("%s does not fit the declaration: %w", path, err))
		}
		names = append(names, entry.Name())
	}
	var missing []string
	for _, item := range p.Items {
		if !history.Covers(item) {
			missing = append(missing, item.Label)
		}
	}
	if len(missing) > 0 {
		return nil, unfit(fmt.Errorf("%s lacks the history of %s", folder, words.Some(missing, 10, "and")))
	}
	return names, nil
}
