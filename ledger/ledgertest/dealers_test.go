package ledgertest_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	dealer           = custodyv1.Role_ROLE_DEALER
	sale, memo, back = custodyv1.Mode_MODE_SALE, custodyv1.Mode_MODE_MEMO, custodyv1.Mode_MODE_RETURN
)

func TestDealersOfAFormerMember(t *testing.T) {
	l, a, b, c := activated(t)
	orphan, other := l.Admit(c, dealer), l.Admit(a, dealer)
	own, borrowed, kept := l.Register(orphan, ledgertest.Stone()), l.Register(other, ledgertest.Stone()), l.Register(other, ledgertest.Stone())
	l.Want("", l.Move(kept, other, orphan, memo))
	l.Wait(2 * day)
	reclaim := &custodyv1.Reclaim{Item: l.Ref(kept), From: orphan.ID[:], Association: b.ID[:]}
	l.Want(ledger.CountersignerInvalid, l.Try(other, reclaim, b.Key))
	record := l.Parties[orphan.ID]
	l.Carry(l.Do(a, &propose{RemoveAssociation: c.Name}), b)
	l.Do(other, reclaim, b.Key)
	l.Wait(90 * day)
	l.Want("", l.Move(borrowed, other, orphan, memo))
	l.Want("", l.Move(own, orphan, other, memo))
	l.Now++
	l.Want(ledger.PartySuspended, l.Try(orphan, ledgertest.Stone()))
	l.Want(ledger.PartySuspended, l.Move(kept, other, orphan, sale))
	l.Want("", l.Move(borrowed, orphan, other, back))
	l.Want("", l.Move(own, other, orphan, back))
	if !reflect.DeepEqual(record, l.Parties[orphan.ID]) {
		t.Error("the dealer's record was rewritten")
	}
	l.Do(b, &custodyv1.PartySponsor{Party: orphan.ID[:]})
	l.Want("", l.Move(own, orphan, other, sale))
}

func TestRecoveryThroughTheAssociation(t *testing.T) {
	l, a, b, _ := activated(t)
	shop, keys := l.Admit(a, dealer), l.NewActor("")
	send := func(by, keys *ledgertest.Actor, complete bool) *ledger.Rejection {
		body := &custodyv1.PartyRecover{Party: shop.ID[:], Key: keys.Key.Public().Bytes(), RecoveryKey: keys.Recovery.Public().Bytes(), Complete: complete}
		return l.Try(by, body, keys.Key, keys.Recovery)
	}
	object := &custodyv1.PartyObject{Party: shop.ID[:]}
	l.Want(ledger.NotSponsor, send(b, keys, false))
	l.Want(ledger.NoNotice, send(a, keys, true))
	l.Want("", send(a, keys, false))
	l.Want(ledger.NotConcerned, l.Try(l.Admit(a, dealer), object))
	l.Do(shop, object)
	l.Wait(14 * day)
	l.Want(ledger.NoNotice, send(a, keys, true))
	l.Want("", send(a, keys, false))
	l.Wait(14*day - time.Millisecond)
	l.Want(ledger.NoticeRunning, send(a, keys, true))
	l.Now++
	l.Want(ledger.NoNotice, send(a, l.NewActor(""), true))
	l.Want("", send(a, keys, true))
	l.Want(ledger.KeyRevoked, l.Try(shop, ledgertest.Stone()))
	l.Want(ledger.KeyRevoked, l.Try(shop.With(shop.Recovery), object))
	l.Register(shop.With(keys.Key), ledgertest.Stone())
	l.Want("", send(a, l.NewActor(""), false)) // an open notice is stored too
}

func TestSuccession(t *testing.T) {
	l, a, _, _ := activated(t)
	shop, buyer, keys := l.Admit(a, dealer), l.Admit(a, dealer), l.NewActor("")
	stone := l.Register(shop, ledgertest.Stone())
	body := &custodyv1.PartyRecover{
		Party: shop.ID[:], Key: keys.Key.Public().Bytes(), RecoveryKey: keys.Recovery.Public().Bytes(), Complete: true,
		Succession: &custodyv1.Succession{Successor: buyer.ID[:], Ground: custodyv1.SuccessionGround_SUCCESSION_GROUND_MERGER},
	}
	l.Want(ledger.NoNotice, l.Try(a, body, keys.Key, keys.Recovery, buyer.Key))
	body.Succession.Agreed = true
	l.Want(ledger.WrongSigners, l.Try(a, body, keys.Key, keys.Recovery, buyer.Key))
	l.Do(a, body, keys.Key, keys.Recovery, buyer.Key, shop.Key)
	estate := shop.With(keys.Key)
	l.Want(ledger.TakesNoGoods, l.Try(estate, ledgertest.Stone()))
	l.Want("", l.Move(stone, estate, buyer, sale))
	l.Want(ledger.TakesNoGoods, l.Move(stone, buyer, estate, sale))
}

func TestNewFieldsNeedVersion2(t *testing.T) {
	l, a, _, _ := founded(t)
	shop, reader := l.Admit(a, dealer), l.NewKey()
	serial, graded, stabilised := ledgertest.Stone(), ledgertest.Stone(), ledgertest.Stone()
	serial.OutsideIds = []*custodyv1.OutsideId{{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_SGTIN, Issuer: "09506000134352", Number: "abc-1"}}
	graded.Nature, graded.Description = custodyv1.Nature_NATURE_LAB_GROWN, &custodyv1.Description{Grade: custodyv1.Grade_GRADE_STANDARD}
	graded.Origin[0].Kind = custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN
	stabilised.Material, stabilised.Description = custodyv1.Material_MATERIAL_GEM, &custodyv1.Description{Species: "turquoise"}
	stabilised.Treatments = &custodyv1.Treatments{List: 2010, Codes: []string{"S"}}
	events := []ledger.SignedEvent{
		l.Sign(shop, serial), l.Sign(shop, graded), l.Sign(shop, stabilised),
		l.Sign(shop, &custodyv1.KeyAdd{Key: reader.Public().Bytes(), Scopes: uint32(ledger.ScopeRead)}, reader),
	}
	for _, event := range events {
		_, old := ledger.DecodeEvent(ledger.RulesVersion1, event)
		l.Want(old.Reason, l.Append(event))
	}
	l.Activate()
	for _, event := range events {
		l.Want("", l.Append(event))
	}
	l.Want(ledger.MissingScope, l.Try(shop.With(reader), ledgertest.Stone()))
	l.Want(ledger.TakesNoGoods, l.Try(l.Admit(a, custodyv1.Role_ROLE_AUDITOR), ledgertest.Stone()))
	serial.OutsideIds[0].Kind = custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT
	l.Want(ledger.OutsideIDInvalid, l.Try(shop, serial))
}

func TestFullKeySlotsDoNotBlockTheRecoveryKey(t *testing.T) {
	l := ledgertest.New(t, 3)
	shop := l.Admit(l.Founders[0], custodyv1.Role_ROLE_RETAILER)
	add := func(by *ledgertest.Actor) *ledger.Rejection {
		key := l.NewKey()
		return l.Try(by, &custodyv1.KeyAdd{Key: key.Public().Bytes(), Scopes: uint32(ledger.ScopesAll)}, key)
	}
	for range 62 {
		l.Want("", add(shop))
	}
	l.Want(ledger.TooLarge, add(shop.With(shop.Recovery)))
	l.Activate()
	for range 8 {
		l.Want(ledger.TooLarge, add(shop))
		l.Want("", add(shop.With(shop.Recovery)))
	}
	l.Want(ledger.TooLarge, add(shop.With(shop.Recovery)))
}
