//go:build unix

package main

import (
	"fmt"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/api"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

func TestAPIDeclarationHasALimitOfItems(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	s, _ := serveAlone(t)
	ask[api.Result](s, "/items", bands("A-1", 1, nil))
	repeated := slices.Repeat([]string{"A-1"}, 2*declaration.ItemsMax)
	if d := ask[api.Declaration](s, "/declarations", object{"items": repeated}); d.Items != 1 {
		t.Errorf("a declaration that repeats one item has %d", d.Items)
	}
	var tooMany []string
	for n := range declaration.ItemsMax + 1 {
		tooMany = append(tooMany, fmt.Sprint("A-", n))
	}
	if p := s.refuses(declaration.TooLarge, s.token, "/declarations", object{"items": tooMany}); p.Field != "items" {
		t.Errorf("the refusal is about %q", p.Field)
	}
}
