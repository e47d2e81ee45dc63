package proof

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// advisoriesTimeout bounds the wait for a quorum, which a bundle without statements does not need.
const advisoriesTimeout = 15 * time.Second

// FetchAdvisories returns the verified lists of a bundle's subjects. They are nil if no quorum signs them;
// readers then say that the goods were not checked. A false answer is an error.
func FetchAdvisories(ctx context.Context, c *client.Client, proved *bundle.Report) (advisory.Lists, error) {
	if len(proved.Items) == 0 {
		return nil, nil
	}
	limited, cancel := WhileSignersRun(ctx, c, advisoriesTimeout)
	defer cancel()
	_, lists, err := c.BundleAdvisories(limited, proved)
	if errors.Is(err, client.ErrTampered) {
		return nil, err
	}
	return lists, ctx.Err()
}

// AdvisoriesPath returns the name of the file of lists that travels beside a bundle.
func AdvisoriesPath(bundlePath string) string {
	if extension := filepath.Ext(bundlePath); extension != advisory.Extension {
		bundlePath = strings.TrimSuffix(bundlePath, extension)
	}
	return bundlePath + advisory.Extension
}

// ReadAdvisories verifies the lists beside a bundle's file. They are nil if there is no such file.
func ReadAdvisories(bundlePath string, proved *bundle.Report) (advisory.Lists, error) {
	path := AdvisoriesPath(bundlePath)
	file, err := keyfile.ReadLimited(path, advisory.BytesMax)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	lists, err := advisory.Verify(file, proved)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return lists, nil
}

// WriteAdvisories writes the lists beside a bundle's file, and returns the path; "" if there are none.
// It replaces the lists of an earlier bundle of that name, and no other file.
func WriteAdvisories(bundlePath string, lists advisory.Lists) (string, error) {
	if len(lists) == 0 {
		return "", nil
	}
	path := AdvisoriesPath(bundlePath)
	if old, err := keyfile.ReadLimited(path, advisory.BytesMax); !errors.Is(err, fs.ErrNotExist) && !bytes.HasPrefix(old, []byte(advisory.Magic)) {
		return "", fmt.Errorf("%s is in the way of the bundle's advisories; choose another name for the bundle", path)
	}
	file, err := lists.Encode()
	if err != nil {
		return "", err
	}
	return path, keyfile.Write(path, file, 0o644)
}
