package public

import (
	"net/http"
	"strings"
	"sync/atomic"
)

// orderLocations adds the Location header that package acme expects in the answer to a finalization. RFC 8555 does
// not require it, and authorities that issue asynchronously leave it out. One host has one order at a time.
type orderLocations struct {
	next  http.RoundTripper
	order atomic.Pointer[string]
}

func (t *orderLocations) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := t.next.RoundTrip(request)
	if err != nil || request.Method != http.MethodPost || !strings.HasPrefix(response.Header.Get("Content-Type"), "application/json") {
		return response, err
	}
	// An order is the last thing that is created before its finalization.
	if location := response.Header.Get("Location"); response.StatusCode == http.StatusCreated {
		t.order.Store(&location)
	} else if order := t.order.Load(); location == "" && order != nil {
		response.Header.Set("Location", *order)
	}
	return response, nil
}
