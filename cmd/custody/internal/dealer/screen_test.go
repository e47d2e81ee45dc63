package dealer

import (
	"bytes"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/sanctions"
	"github.com/custodyledger/custodyledger/ledger/screen"
)

func TestListsRulesAndDecisionsReachAnotherComputer(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	dealer := m.Dealer()
	first, second := m.open(dealer), m.open(dealer)
	merge := func(from, into *Service) {
		var backup bytes.Buffer
		secret := book.Shared("a made-up secret")
		must(0, from.Book.WriteCopy(&backup, secret))
		must(0, into.Book.Restore(&backup, secret))
	}
	lists, _, err := sanctions.Read(sanctions.Source{Files: []sanctions.File{{Name: "made-up.txt", Data: []byte("Quorvane Mining")}}}, m.Now())
	must(first.AddLists(must(lists, err), nil))
	must(0, first.SetRules(Rules{Name: "us-russian-diamonds"}))
	must(first.Decide(MatchDecision{Name: "Quorvane Gems", Finding: Same}))
	if must(second.Screener(ScreenOptions{})).IsSetUp() {
		t.Fatal("an empty book has rules or lists")
	}

	merge(first, second)
	with := must(second.Screener(ScreenOptions{}))
	if got := with.Lists.Check("Quorvane Gems"); len(got) != 1 || got[0].Verdict != screen.Flagged || len(with.Policy.Rules) == 0 {
		t.Errorf("%+v, rules %s", got, with.Policy.Name)
	}

	must(0, second.RemoveList("Made-Up"))
	merge(first, second)
	merge(second, first)
	if left := len(must(first.Lists())) + len(must(second.Lists())); left != 0 {
		t.Errorf("a removed list is in %d books", left)
	}
}
