package enroll

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestShopOpensOnceItsAssociationHasReplacedItsKeys(t *testing.T) {
	g := newGuild(t, honest)
	old, sheet := g.member()
	party, key, recovery := must(ledger.ParsePartyID(sheet.Party)), g.Key(), g.Key()
	laptop := g.computerWithGenesis()
	genesis, _, err := laptop.Genesis()
	noError(t, err)
	association := must(account.AssociationAmong(laptop.MembersOf(genesis), sheet.Association))
	awaited := &AwaitedKey{KeyRequest: KeyRequest{Genesis: genesis, Party: party, Business: "Example Gems", Association: association}}
	path := filepath.Join(t.TempDir(), "new.key")
	noError(t, laptop.CreateKeyFile(path, keyfile.Key{Private: key, Party: party}, testKeyOptions.WorkFactor))
	awaited.KeyFile = must(os.ReadFile(path))
	file := func(isComplete bool) ledger.SignedEvent {
		body := &custodyv1.PartyRecover{Party: party[:], Key: key.Public().Bytes(), RecoveryKey: recovery.Public().Bytes(), Complete: isComplete}
		return must(must(g.clerk.Session()).Sign(body, key, recovery))
	}
	notice := file(false)
	awaited.Notice = notice.ID()
	must(AwaitKey(laptop, awaited))
	if must(AwaitKey(old, awaited)) != nil || must(keyfile.Read(old.KeyPath)).Public == key.Public() {
		t.Fatal("a computer that has the business has lost its key before the new one is in force")
	}

	laptop.Now = time.Now // nodes check logins by the real clock
	laptop.Use(must(account.ChooseProfile(must(laptop.Home()), "")))
	s := must(openShop(laptop))
	defer s.Close()
	wantWait := func(text string) {
		t.Helper()
		if err := s.SyncCopy(t.Context()); fault.CodeOf(err) != business.KeysAwaited || !strings.Contains(err.Error(), text) {
			t.Errorf("the sync says %v, want %q", err, text)
		}
	}
	wantWait("has not seen yet that " + sheet.Association + " has signed")
	due := g.Record(notice)[0].RecordedAt + uint64(rules.NoticePeriod.Milliseconds())
	wantWait(telling.Day(due))
	g.Record(must(must(old.Session()).Sign(&custodyv1.PartyObject{Party: party[:]})))
	wantWait("was ended by an objection")
	g.Record(file(false))
	wantWait("it can sign your second file")
	g.Backend.Advance(rules.NoticePeriod + time.Hour)
	g.Record(file(true))

	noError(t, s.SyncCopy(t.Context()))
	if news := must(s.Conditions()); len(news) != 1 || !strings.Contains(news[0].Text, "Your new key is in force") {
		t.Errorf("the end of the wait: %+v", news)
	}
	if name := must(s.Settings.Letterhead()).Name; name != awaited.Business {
		t.Errorf("the shop is called %q", name)
	}
}
