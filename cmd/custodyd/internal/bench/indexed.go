package bench

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

const (
	indexedMetric   = "custody_advisories_indexed_entries"
	indexedInterval = 10 * time.Millisecond
	indexedTimeout  = 30 * time.Minute // an emptied node indexes its whole ledger
)

// awaitIndexes waits until every node has indexed the whole ledger.
func (b *bencher) awaitIndexes(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, indexedTimeout)
	defer cancel()
	size, err := b.size(ctx)
	if err != nil {
		return err
	}
	for _, node := range b.net.Nodes() {
		for {
			count, err := indexed(ctx, node)
			if err != nil {
				return fmt.Errorf("wait for the index of node %s: %w", node.Member.Node, err)
			}
			if count >= size {
				break
			}
			wait(ctx, indexedInterval)
		}
	}
	return nil
}

// indexed returns the number of entries in a node's advisory index.
func indexed(ctx context.Context, node *localnet.Node) (uint64, error) {
	page, err := fetch(ctx, "http://"+node.HTTPAddress+"/metrics")
	if err != nil {
		return 0, err
	}
	for line := range strings.Lines(string(page)) {
		if text, ok := strings.CutPrefix(line, indexedMetric+" "); ok {
			count, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
			return uint64(count), err
		}
	}
	return 0, fmt.Errorf("its metrics lack %s", indexedMetric)
}

// fetch returns the body of a page.
func fetch(ctx context.Context, url string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s", url, response.Status)
	}
	return io.ReadAll(response.Body)
}
