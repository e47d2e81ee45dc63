package ledgertest_test

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// proofVectors is proofs.json; see "Test vectors" in SPEC.md.
type proofVectors struct {
	Genesis string      `json:"genesis"`
	Bundle  []byte      `json:"bundle"`
	Cases   []proofCase `json:"cases"`

	t    *testing.T
	l    *ledgertest.Ledger
	shop *ledgertest.Actor
	item ledger.ItemID
}

type proofCase struct {
	Name       string `json:"name"`
	Accept     bool   `json:"accept"`
	Bundle     []byte `json:"bundle,omitempty"`
	Policy     string `json:"policy,omitempty"`
	Advisories []byte `json:"advisories,omitempty"`
}

func TestProofVectors(t *testing.T) {
	t.Parallel()
	l := ledgertest.New(t, 2, ledgertest.OnVersion4)
	v := &proofVectors{Genesis: string(l.File), t: t, l: l, shop: l.Admit(l.Founders[0], custodyv1.Role_ROLE_RETAILER)}
	goods := ledgertest.Stone()
	v.item = l.Register(v.shop, goods)
	goods.Form = custodyv1.Form_FORM_BULK
	l.Do(v.shop, l.Amendment(v.item, goods))
	l.Admit(l.Founders[0], custodyv1.Role_ROLE_DEALER) // so that a list can be older than the bundle
	v.Bundle = must(l.Bundle(l.Note(), v.item).Encode())
	v.add(proofCase{Name: "an amended item", Accept: true})
	v.links()
	v.entries()
	v.policies()
	v.advisories()
	golden(t, "../testdata/vectors/proofs.json", append(must(json.MarshalIndent(v, "", " ")), '\n'))
}

func (v *proofVectors) add(c proofCase) {
	v.Cases = append(v.Cases, c)
	if err := v.verify(c); (err == nil) != c.Accept {
		v.t.Errorf("%s: got %v, want accepted: %v", c.Name, err, c.Accept)
	}
}

func (v *proofVectors) verify(c proofCase) error {
	trust, err := bundle.TrustGenesis([]byte(v.Genesis))
	if c.Policy != "" {
		trust, err = bundle.TrustPolicyFile([]byte(c.Policy))
	}
	if err != nil {
		return err
	}
	if c.Bundle == nil {
		c.Bundle = v.Bundle
	}
	report, err := bundle.Verify(c.Bundle, trust)
	if err == nil && c.Advisories != nil {
		_, err = advisory.Verify(c.Advisories, report)
	}
	return err
}

// forged returns the bundle of a ledger whose nodes have recorded a last event on the item with these links.
func (v *proofVectors) forged(l *ledgertest.Ledger, signed ledger.SignedEvent, links []uint64, others ...ledger.ItemID) []byte {
	l = l.Fork(v.t)
	entry := ledger.Entry{Kind: ledger.KindEvent, Index: l.Head.Size, RecordedAt: l.Now, Prev: l.Head.LastLeaf, Links: links, Signed: signed}
	l.AddEntry(must(entry.Encode()), l.Now)
	item := l.Items[v.item]
	item.LastIndex = entry.Index
	l.Items[v.item] = item
	return must(l.Bundle(l.Note(), append(others, v.item)...).Encode())
}

// links adds bundles that have every entry, since a part that was sold leads to the skipped ones.
func (v *proofVectors) links() {
	l := v.l.Fork(v.t)
	admitted := l.Parties[v.shop.ID].LastIndex
	l.Do(l.Founders[1], &custodyv1.PartySponsor{Party: v.shop.ID[:]})
	sponsored := l.Parties[v.shop.ID].LastIndex
	buyer := l.Admit(l.Founders[0], custodyv1.Role_ROLE_DEALER)
	part := &custodyv1.Portion{Micrograms: 1000}
	offer := l.Do(v.shop, &custodyv1.Offer{Item: l.Ref(v.item), To: buyer.ID[:], Mode: custodyv1.Mode_MODE_SALE, ExpiresAtMs: l.Now + 1, Part: part})
	sold := ledger.NewItemID(l.Do(buyer, &custodyv1.Accept{Item: l.Ref(v.item), Offer: offer[:], From: v.shop.ID[:], Received: part}), 0)
	accepted := l.Head.Size - 1
	last := l.Sign(v.shop, &custodyv1.BorderCross{Item: l.Ref(v.item), From: "BE", To: "US"})
	v.add(proofCase{Name: "the links that the rules give", Accept: true, Bundle: v.forged(l, last, []uint64{sponsored, accepted}, sold)})
	v.add(proofCase{Name: "an item's link skips an entry", Bundle: v.forged(l, last, []uint64{sponsored, accepted - 1}, sold)})
	v.add(proofCase{Name: "a party's link skips an entry", Bundle: v.forged(l, last, []uint64{admitted, accepted}, sold)})
}

func (v *proofVectors) entries() {
	l := v.l.Fork(v.t)
	a, b := l.Founders[0], l.Founders[1]
	hold := l.Sign(a, &custodyv1.Hold{
		Item: v.item[:], Authority: custodyv1.HoldAuthority_HOLD_AUTHORITY_COURT, OrderSha256: l.Unique(32), Second: b.ID[:],
	}, b.Key)
	l.Want("", l.Append(hold))
	held := l.Head.Size - 1
	v.add(proofCase{Name: "an event in two entries", Bundle: v.forged(l, hold, []uint64{0, 0, held})})
	amendment := l.Sign(v.shop, l.Amendment(v.item, ledgertest.Stone()))
	v.add(proofCase{Name: "held goods are amended", Bundle: v.forged(l, amendment, []uint64{l.Parties[v.shop.ID].LastIndex, held})})

	for _, c := range []struct{ name, signature string }{{"base64 with leftover bits", "AAAAAAB="}, {"no signature", "AAAAAA=="}} {
		proof := v.l.Bundle(v.l.Note(), v.item)
		proof.Note = append(proof.Note, "— witness.example.org "+c.signature+"\n"...)
		v.add(proofCase{Name: "a witness's line has " + c.name, Bundle: must(proof.Encode())})
	}
}

func (v *proofVectors) policies() {
	file := string(must(v.l.Policy().InForce.Checkpoint().Encode()))
	v.add(proofCase{Name: "a policy file", Accept: true, Policy: file})
	witness, cosign := v.l.NewWitness()
	demand := "witness outside " + witness.String() + "\ngroup both all associations outside\nquorum both"
	witnessed := v.l.Bundle(v.l.Note(), v.item)
	witnessed.Note = cosign(v.l.Note()).Encode()
	v.add(proofCase{
		Name:       "a policy file of another quorum demands a witness, who signs only the checkpoint",
		Accept:     true,
		Policy:     strings.NewReplacer("associations 2", "associations 1", "quorum associations", demand).Replace(file),
		Bundle:     must(witnessed.Encode()),
		Advisories: v.list(sign.AdvisoriesPayloadType, []int{0, 1}, func(*advisory.List) {}),
	})
	for _, c := range []struct{ name, file string }{
		{"a key that cannot be read", "log key\n" + file},
		{"wrong key ids", regexp.MustCompile(`\+[0-9a-f]{8}\+`).ReplaceAllString(file, "+00000000+")},
		{"a threshold of 0", strings.Replace(file, "associations 2", "associations 0", 1)},
		{"an unknown line", "trust everybody\n" + file},
		{"no quorum", strings.Replace(file, "quorum associations\n", "", 1)},
	} {
		v.add(proofCase{Name: "a policy file with " + c.name, Policy: c.file})
	}
}

// list returns a file with one list, which the nodes sign after the edit.
func (v *proofVectors) list(payloadType string, nodes []int, edit func(*advisory.List)) []byte {
	l := v.l
	s := advisory.Signed{List: advisory.List{
		Version: 1, Ledger: l.ID, Item: v.item, CutOff: l.Items[v.item].LastIndex, Size: l.Head.Size, Root: l.Root(), At: l.Now,
		Advisories: []advisory.Advisory{{Scope: advisory.Own, Kind: advisory.Recalled, Finding: "theft", Detail: "item"}},
	}}
	edit(&s.List)
	for _, n := range nodes {
		signature := l.Private(l.Policy().InForce.Nodes[n].Statement)[0].Sign(sign.PAE(payloadType, s.Payload()))
		s.Signatures = append(s.Signatures, bundle.Signature{Node: uint8(n), Bytes: [sign.SignatureSize]byte(signature)})
	}
	return must(advisory.Lists{s.Item: s}.Encode())
}

func (v *proofVectors) advisories() {
	type list = advisory.List
	both := []int{0, 1}
	edited := func(edit func(*list)) []byte { return v.list(sign.AdvisoriesPayloadType, both, edit) }
	asIs := func(*list) {}
	good := edited(asIs)
	body := good[len(advisory.Magic)+4:]
	for _, c := range []struct {
		name   string
		accept bool
		file   []byte
	}{
		{"a recall", true, good},
		{"none", true, edited(func(l *list) { l.Advisories = nil })},
		{"newer than the bundle", true, edited(func(l *list) { l.Size++; l.Root[0]++ })},
		{"of another item, which is ignored", true, edited(func(l *list) { l.Item[0]++; l.Ledger[0]++ })},
		{"of another item, cut off at the size", false, edited(func(l *list) { l.Item[0]++; l.CutOff = l.Size })},
		{"of version 0", false, edited(func(l *list) { l.Version = 0 })},
		{"of another ledger", false, edited(func(l *list) { l.Ledger[0]++ })},
		{"of an earlier cut-off", false, edited(func(l *list) { l.CutOff-- })},
		{"older than the bundle", false, edited(func(l *list) { l.Size-- })},
		{"of another root", false, edited(func(l *list) { l.Root[0]++ })},
		{"an unknown scope", false, edited(func(l *list) { l.Advisories[0].Scope = 4 })},
		{"an unknown kind", false, edited(func(l *list) { l.Advisories[0].Kind = 8 })},
		{"a control character", false, edited(func(l *list) { l.Advisories[0].Detail = "a\nb" })},
		{"invalid UTF-8", false, edited(func(l *list) { l.Advisories[0].Detail = "\xff" })},
		{"one twice", false, edited(func(l *list) { l.Advisories = slices.Repeat(l.Advisories, 2) })},
		{"a list twice", false, slices.Concat([]byte(advisory.Magic), []byte{0, 0, 0, 2}, body, body)},
		{"without a quorum", false, v.list(sign.AdvisoriesPayloadType, []int{0}, asIs)},
		{"signed twice by one node", false, v.list(sign.AdvisoriesPayloadType, []int{0, 0}, asIs)},
		{"signed as a statement", false, v.list(sign.StatementPayloadType, both, asIs)},
		{"altered after signing", false, bytes.Replace(good, []byte("theft"), []byte("other"), 1)},
		{"another format", false, bytes.Replace(good, []byte("/v1"), []byte("/v0"), 1)},
		{"cut short", false, good[:len(good)-1]},
		{"a trailing byte", false, slices.Concat(good, []byte{0})},
	} {
		v.add(proofCase{Name: "advisories: " + c.name, Accept: c.accept, Advisories: c.file})
	}
}
