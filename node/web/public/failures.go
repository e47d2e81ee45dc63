package public

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
)

const responseBytesMax = 1 << 20

// failureRecorder keeps the certificate authority's last error. autocert discards those of renewals and challenges.
type failureRecorder struct {
	next http.RoundTripper
	last atomic.Pointer[error]
}

func (t *failureRecorder) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := t.next.RoundTrip(request)
	var body []byte
	if err == nil {
		body, err = io.ReadAll(io.LimitReader(response.Body, responseBytesMax))
		response.Body.Close()
	}
	if err != nil {
		t.last.Store(&err)
		return nil, err
	}
	if err := failureIn(response.StatusCode, body); err != nil {
		t.last.Store(&err)
	}
	response.Body = io.NopCloser(bytes.NewReader(body))
	return response, nil
}

// failureIn returns the error in a problem document, an order, a challenge or an authorization (RFC 8555).
func failureIn(status int, body []byte) error {
	type problem struct{ Type, Detail string }
	var object struct {
		problem
		Error      *problem
		Challenges []struct{ Error *problem }
	}
	_ = json.Unmarshal(body, &object)                                                    // certificates and a proxy's pages are not JSON
	if status >= http.StatusBadRequest && !strings.HasSuffix(object.Type, ":badNonce") { // which is retried at once
		return fmt.Errorf("status %d %.100s %.500q", status, object.Type, object.Detail)
	}
	found := object.Error
	for _, challenge := range object.Challenges {
		if challenge.Error != nil {
			found = challenge.Error
		}
	}
	if found == nil {
		return nil
	}
	return fmt.Errorf("%.100s %.500q", found.Type, found.Detail)
}

// annotate adds the last failure, if any, to err.
func (t *failureRecorder) annotate(err error) error {
	if last := t.last.Load(); err != nil && last != nil {
		return fmt.Errorf("%w; last error from the certificate authority: %w", err, *last)
	}
	return err
}
