package enroll

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestShopOpensOnceItsAssociationHasReplacedItsKeys(t *testing.T) {
	g := newGuild(t, honest)
	old, sheet := g.member()
	party, key, recovery := must(ledger.ParsePartyID(sheet.Party)), g.Key(), g.Key()
	laptop := g.computerWithGenesis()
	awaited := AwaitedKey{Party: party, Business: "Example Gems", Association: sheet.Association, Path: filepath.Join(t.TempDir(), "new.key")}
	noError(t, laptop.CreateKeyFile(awaited.Path, keyfile.Key{Private: key, Party: party}, testKeyOptions.WorkFactor))
	must(AwaitKey(laptop, awaited))
	if must(AwaitKey(old, awaited)) != nil || must(keyfile.Read(old.KeyPath)).Public == key.Public() {
		t.Fatal("a computer that has the business has lost its key before the new one is in force")
	}

	for _, isComplete := range []bool{false, true} {
		body := &custodyv1.PartyRecover{Party: party[:], Key: key.Public().Bytes(), RecoveryKey: recovery.Public().Bytes(), Complete: isComplete}
		g.Record(must(must(g.clerk.Session()).Sign(body, key, recovery)))
		g.Backend.Advance(rules.NoticePeriod + time.Hour)
	}

	laptop.Now = time.Now // nodes check logins by the real clock
	laptop.Use(must(account.ChooseProfile(must(laptop.Home()), "")))
	s := must(openShop(laptop))
	defer s.Close()
	noError(t, s.SyncCopy(t.Context()))
	if name := must(s.Settings.Letterhead()).Name; name != awaited.Business {
		t.Errorf("the shop is called %q", name)
	}
}
