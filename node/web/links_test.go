package web_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/web"
)

func TestEmptyLinkNamesARecovery(t *testing.T) {
	for _, recovered := range []bool{false, true} {
		pages := web.Handler(web.Config{
			Links: func(context.Context, ledger.ShareLink, uint8) ([]byte, error) {
				return nil, access.ErrNotShared
			},
			Recovered: func() bool { return recovered },
		})
		answer := httptest.NewRecorder()
		pages.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, ledger.ShareLinkPath+"NONSENSE", nil))
		if names := strings.Contains(answer.Body.String(), "restored after a breakdown"); answer.Code != http.StatusNotFound || names != recovered {
			t.Errorf("recovered %v: status %d, names a recovery: %v", recovered, answer.Code, names)
		}
	}
}
