package public

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/web/check"
)

const probeTimeout = 10 * time.Second

// Probe asks a site for the check page of a ledger, as a customer's phone would. It returns when the site's
// certificate expires, or the zero time for plain HTTP.
func Probe(ctx context.Context, site string, id ledger.LedgerID) (expires time.Time, err error) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimRight(site, "/")+ledger.ShareLinkPath+"check.html.sha256", nil)
	if err != nil {
		return expires, err
	}
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return expires, errors.Unwrap(err) // without the URL
	}
	defer response.Body.Close()
	if response.TLS != nil {
		expires = response.TLS.PeerCertificates[0].NotAfter
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, 1<<10))
	want := sha256.Sum256(check.Offline(id))
	switch {
	case err != nil:
	case response.StatusCode != http.StatusOK:
		err = fmt.Errorf("it answers with status %d", response.StatusCode)
	case !strings.HasPrefix(string(body), hex.EncodeToString(want[:])):
		err = errors.New("it serves something other than this ledger's check page in this release")
	}
	return expires, err
}
