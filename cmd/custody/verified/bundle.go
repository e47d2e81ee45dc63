package verified

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// BundleFlags says where a verified bundle comes from: a file, or a node.
type BundleFlags struct {
	bundle, policy, Offer string
}

// Add adds --bundle and --policy.
func (f *BundleFlags) Add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.bundle, "bundle", "", "bundle `file` to read instead of asking a node")
	cmd.Flags().StringVar(&f.policy, "policy", "", "with --bundle: policy `file` of the ledger; default: the policy of the genesis")
}

// Bundle gives a bundle that verified and its graph, which is about the items named
// or else all of the bundle.
func Bundle(a *cli.App, cmd *cobra.Command, items []string, from BundleFlags) ([]byte, *provenance.Graph, error) {
	if from.bundle == "" {
		return fetchProof(a, cmd, items, from)
	}
	if from.Offer != "" {
		return nil, nil, cli.Usage(cmd, "a --bundle or an --offer: not both")
	}
	about, err := parseItems(a, items)
	if err != nil {
		return nil, nil, err
	}
	file, err := keyfile.ReadLimited(from.bundle, bundle.BytesMax)
	if err != nil {
		return nil, nil, err
	}
	trust, err := NewTrust(a, from.policy)
	if err != nil {
		return nil, nil, err
	}
	proved, err := trust.Verify(file)
	if err != nil {
		return nil, nil, NotProven(from.bundle, err)
	}
	g, err := provenance.OfBundle(proved, about...)
	return file, g, err
}

func parseItems(a *cli.App, items []string) ([]ledger.ItemID, error) {
	var ids []ledger.ItemID
	for _, text := range items {
		id, err := a.Item(text)
		if err != nil {
			return nil, err
		}
		ids = append(ids, id)
	}
	return ids, nil
}

func fetchProof(a *cli.App, cmd *cobra.Command, items []string, from BundleFlags) ([]byte, *provenance.Graph, error) {
	if from.policy != "" {
		return nil, nil, cli.Usage(cmd, "--policy goes with --bundle; what a node gives is held against the genesis")
	}
	ids, err := BundleItems(a, cmd, items, "", from.Offer)
	if err != nil {
		return nil, nil, err
	}
	c, err := a.Client()
	if err != nil {
		return nil, nil, err
	}
	if from.Offer != "" {
		offer, err := ledger.ParseEventID(from.Offer)
		if err != nil {
			return nil, nil, err
		}
		_, proved, err := c.OfferBundle(cmd.Context(), offer)
		if err != nil {
			return nil, nil, err
		}
		for _, i := range proved.Items {
			ids = append(ids, i.ID)
		}
	}
	return upstreamProof(cmd.Context(), c, ids)
}

// ItemGraph makes the graph of an item from a bundle that is fetched or read, and verified.
func ItemGraph(ctx context.Context, a *cli.App, items []string, path string) (*provenance.Graph, error) {
	if path != "" {
		if _, _, err := a.Genesis(); err != nil {
			return nil, err
		}
		b, err := keyfile.ReadLimited(path, bundle.BytesMax)
		if err != nil {
			return nil, err
		}
		trust, err := NewTrust(a, "")
		if err != nil {
			return nil, err
		}
		report, err := trust.Verify(b)
		if err != nil {
			return nil, NotProven(path, err)
		}
		return provenance.OfBundle(report)
	}
	item, err := a.Item(items[0])
	if err != nil {
		return nil, err
	}
	c, err := a.Client()
	if err != nil {
		return nil, err
	}
	_, g, err := upstreamProof(ctx, c, []ledger.ItemID{item})
	return g, err
}

const listBytesMax = 1 << 20

// BundleItems reads which items are meant: arguments, a list, or none with an offer.
func BundleItems(a *cli.App, cmd *cobra.Command, args []string, list, offer string) ([]ledger.ItemID, error) {
	if list != "" {
		b, err := keyfile.ReadLimited(list, listBytesMax)
		if err != nil {
			return nil, fmt.Errorf("list: %w", err)
		}
		lines := bufio.NewScanner(bytes.NewReader(b))
		for lines.Scan() {
			if text := strings.TrimSpace(lines.Text()); text != "" {
				args = append(args, text)
			}
		}
	}
	switch {
	case len(args) > 0 && offer != "":
		return nil, cli.Usage(cmd, "items or a --list of them, or an --offer: not both")
	case len(args) == 0 && offer == "" && list != "":
		return nil, fmt.Errorf("list %s names no item: expected one item id on a line", list)
	case len(args) == 0 && offer == "":
		return nil, cli.Usage(cmd, "name items, a --list of them, or an --offer")
	}
	return parseItems(a, args)
}
