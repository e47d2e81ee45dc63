package ledgertest

import (
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Admit has an association admit a new party.
func (l *Ledger) Admit(by *Actor, role custodyv1.Role) *Actor {
	l.t.Helper()
	a := l.NewActor(fmt.Sprintf("dealer-%d.example.org", l.Head.Size))
	l.Do(by, a.Admission(role, "BE"), a.Key, a.Recovery)
	return a
}

// Admission is signed by an association and by both keys of the actor.
func (a *Actor) Admission(role custodyv1.Role, country string) *custodyv1.PartyAdmit {
	return &custodyv1.PartyAdmit{
		Key: a.Key.Public().Bytes(), RecoveryKey: a.Recovery.Public().Bytes(), Scopes: uint32(ledger.ScopesAll), Country: country, Role: role,
	}
}

// Cast admits the parties of a random trade, and gives their admissions.
func (l *Ledger) Cast(seed uint64) (*play.Cast, []ledger.SignedEvent) {
	var keys []sign.PrivateKey
	for _, a := range l.Founders {
		keys = append(keys, a.Key)
	}
	cast, admissions, err := play.NewCast(l.Genesis, keys, seed, l.Now)
	for _, admission := range must(admissions, err) {
		l.Want("", l.Append(admission))
	}
	return cast, admissions
}

// Stone is a polished natural diamond of one carat and unknown origin.
func Stone() *custodyv1.ItemRegister {
	const micrograms = 200_000
	return &custodyv1.ItemRegister{
		Material: custodyv1.Material_MATERIAL_DIAMOND, Form: custodyv1.Form_FORM_SINGLE,
		Nature: custodyv1.Nature_NATURE_NATURAL, Stage: custodyv1.Stage_STAGE_POLISHED,
		Mass:        &custodyv1.Mass{Micrograms: micrograms, Basis: custodyv1.MassBasis_MASS_BASIS_WEIGHED},
		Acquisition: custodyv1.Acquisition_ACQUISITION_STOCK_BEFORE_JOINING,
		Origin:      []*custodyv1.OriginComponent{{Micrograms: micrograms, Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN}},
	}
}

// Register registers goods.
func (l *Ledger) Register(by *Actor, goods *custodyv1.ItemRegister) ledger.ItemID {
	l.t.Helper()
	return ledger.NewItemID(l.Do(by, goods), 0)
}

// Amendment returns the event that restates an item as the goods of a registration.
func (l *Ledger) Amendment(item ledger.ItemID, goods *custodyv1.ItemRegister) *custodyv1.Amend {
	goods = proto.CloneOf(goods)
	goods.Acquisition = 0
	goods.Reference = nil
	goods.EarlierItem = nil
	return &custodyv1.Amend{Item: l.Ref(item), Goods: goods}
}

// Ref names an item as its next event must.
func (l *Ledger) Ref(item ledger.ItemID) *custodyv1.ItemRef {
	last := l.Items[item].Last
	return &custodyv1.ItemRef{Item: item[:], Prev: last[:]}
}

// Move is an offer and its acceptance. A memo is for a day.
func (l *Ledger) Move(item ledger.ItemID, from, to *Actor, mode custodyv1.Mode) *ledger.Rejection {
	offer := &custodyv1.Offer{Item: l.Ref(item), To: to.ID[:], Mode: mode, ExpiresAtMs: l.Now + uint64(time.Hour.Milliseconds())}
	if mode == custodyv1.Mode_MODE_MEMO {
		offer.UntilMs = l.Now + uint64(24*time.Hour.Milliseconds())
	}
	if rejection := l.Try(from, offer); rejection != nil {
		return rejection
	}
	ref := l.Ref(item)
	return l.Try(to, &custodyv1.Accept{Item: ref, Offer: ref.Prev, From: from.ID[:]})
}
