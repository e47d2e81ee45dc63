package bundle_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestVersionVectors is TestVectors for ledgers under rules versions 2 and 3.
func TestVersionVectors(t *testing.T) {
	v := &versions{T: t, files: map[string][]byte{}}
	l := ledgertest.New(t, 3)
	v.files["genesis.json"], v.files["policy-0.txt"] = l.File, policyFile(t, l.Policy().InForce)
	shop := l.Admit(l.Founders[0], custodyv1.Role_ROLE_RETAILER)
	stone := l.Register(shop, ledgertest.Stone())
	v.activations(l.Fork(t), shop, stone)
	l.Activate()
	v.members(l.Fork(t), shop, stone)
	v.recoveries(l.Fork(t), shop, stone)
	v.detour(l.Fork(t))

	l = ledgertest.New(t, 3, ledgertest.OnVersion3)
	v.files["genesis-2.json"], v.files["policy-founded.txt"] = l.File, policyFile(t, l.Policy().InForce)
	v.founding(l.Fork(t))
	v.goods(l.Fork(t))
	checkFolder(t, "testdata/versions", v.files, v.all)
}

// versions collects the vectors and their files.
type versions struct {
	*testing.T
	files map[string][]byte
	all   []vector
}

// add holds a bundle against genesis or policy files.
func (v *versions) add(name string, b *bundle.Bundle, trusted ...string) {
	file, err := b.Encode()
	if err != nil {
		v.Fatal(err)
	}
	stored := name + ".bundle"
	if at := slices.IndexFunc(v.all, func(other vector) bool { return bytes.Equal(v.files[other.Bundle], file) }); at >= 0 {
		stored = v.all[at].Bundle
	}
	v.files[stored] = file
	for _, trust := range trusted {
		if policy, ok := strings.CutSuffix(trust, ".txt"); ok {
			v.all = append(v.all, vector{Name: name + "-by-" + policy, Bundle: stored, Policy: trust})
		} else {
			v.all = append(v.all, vector{Name: name, Bundle: stored, Genesis: trust})
		}
	}
}

// stated returns a bundle of items with the statements of all nodes.
func stated(l *ledgertest.Ledger, items ...ledger.ItemID) *bundle.Bundle {
	note := l.Note()
	b := l.Bundle(note, items...)
	for _, id := range b.Subjects {
		s := bundle.Statement{Payload: l.Items[id].Statement(l.ID, l.Matters[id], false, note.Checkpoint, l.Head.RecordedAt).Payload()}
		for i, node := range l.Policy().InForce.Nodes {
			signature := l.Private(node.Statement)[0].Sign(sign.PAE(sign.StatementPayloadType, s.Payload))
			s.Signatures = append(s.Signatures, bundle.Signature{Node: uint8(i), Bytes: [sign.SignatureSize]byte(signature)})
		}
		b.Statements = append(b.Statements, s)
	}
	return b
}

// lacking returns the bundle of stated without one entry.
func lacking(l *ledgertest.Ledger, index uint64, items ...ledger.ItemID) *bundle.Bundle {
	b := stated(l, items...)
	b.Entries = slices.DeleteFunc(b.Entries, func(e bundle.Entry) bool { return bytes.Equal(e.Bytes, l.Entries[index]) })
	return b
}

// forced returns a bundle that ends in an entry which all nodes signed against the rules.
func (v *versions) forced(l *ledgertest.Ledger, e ledger.Entry, items ...ledger.ItemID) *bundle.Bundle {
	l = l.Fork(v)
	l.Force(e)
	for _, id := range items {
		item := l.Items[id]
		item.LastIndex = l.Head.Size - 1
		l.Items[id] = item
	}
	return l.Bundle(l.Note(), items...)
}

func (v *versions) activations(l *ledgertest.Ledger, shop *ledgertest.Actor, stone ledger.ItemID) {
	oneVote := l.Vote(ledgertest.Activation(2), l.Founders[0]).Encode()
	v.add("refuse-activation-by-one-vote", v.forced(l, ledger.Entry{Kind: ledger.KindActivation, Resolution: oneVote}), "genesis.json")

	second := l.Head.Size
	l.Activate()
	buyer := l.Admit(l.Founders[1], custodyv1.Role_ROLE_DEALER)
	l.Want("", l.Move(stone, shop, buyer, custodyv1.Mode_MODE_SALE))
	v.add("activation-2", stated(l, stone), "genesis.json", "policy-0.txt")
	v.add("refuse-activation-2-left-out", lacking(l, second, stone), "genesis.json")
	v.witnesses(l, stone)

	downgrade := &custodyv1.Downgrade{Item: l.Ref(stone), Nature: custodyv1.Nature_NATURE_LAB_GROWN}
	v.add("refuse-event-of-version-3-under-2", v.forced(l, ledger.Entry{Signed: l.Sign(buyer, downgrade)}, stone), "genesis.json")
	unproposed := l.Vote(ledgertest.Activation(3)).Encode()
	v.add("refuse-activation-3-without-proposal", v.forced(l, ledger.Entry{Kind: ledger.KindActivation, Resolution: unproposed}), "genesis.json")

	l.ActivateVersion3()
	third := l.Head.Size - 1
	l.Do(buyer, downgrade)
	v.add("activation-3", stated(l, stone), "genesis.json", "policy-0.txt")
	v.add("refuse-activation-3-left-out", lacking(l, third, stone), "genesis.json")
	b := stated(l, stone)
	b.Handovers = append(b.Handovers, b.Handovers[0])
	v.add("refuse-proof-for-an-activation", b, "genesis.json")
}

func (v *versions) witnesses(l *ledgertest.Ledger, stone ledger.ItemID) {
	key, cosign := l.NewWitness()
	demand := "witness outside " + key.String() + "\ngroup both all associations outside\nquorum both\n"
	v.files["policy-witness.txt"] = bytes.Replace(v.files["policy-0.txt"], []byte("quorum associations\n"), []byte(demand), 1)
	b := stated(l, stone)
	v.add("refuse-unwitnessed", b, "policy-witness.txt")
	note := cosign(l.Note())
	b.Note = note.Encode()
	v.add("witnessed", b, "genesis.json", "policy-witness.txt")
	last := len(note.Signatures) - 1
	note.Signatures = append([]checkpoint.Signature{note.Signatures[last]}, note.Signatures[:last]...)
	b.Note = note.Encode()
	v.add("refuse-witness-line-first", b, "genesis.json")
}

func (v *versions) members(l *ledgertest.Ledger, shop *ledgertest.Actor, stone ledger.ItemID) {
	a, b, c := l.Founders[0], l.Founders[1], l.Founders[2]
	first := l.Policy().InForce
	failed := l.Head.Size
	l.Do(c, &custodyv1.MembersPropose{Quorum: 3})
	d, proposal := l.ProposeNewcomer(a, "d")
	l.Carry(proposal, b)
	approval := l.Head.Size - 2
	v.files["policy-of-four.txt"] = policyFile(v, l.Policy().InForce)
	l.Carry(l.Do(a, &custodyv1.MembersPropose{RemoveAssociation: c.Name}), b, d)
	v.files["policy-without-c.txt"] = policyFile(v, l.Policy().InForce)
	l.Want("", l.Move(stone, shop, l.Admit(d, custodyv1.Role_ROLE_DEALER), custodyv1.Mode_MODE_MEMO))

	v.add("members-changed", stated(l, stone), "genesis.json", "policy-0.txt", "policy-of-four.txt", "policy-without-c.txt")
	v.add("refuse-failed-proposal-left-out", lacking(l, failed, stone), "genesis.json")
	v.add("refuse-approval-left-out", lacking(l, approval, stone), "genesis.json")
	v.add("refuse-former-member-acts", v.forced(l, ledger.Entry{Signed: l.Sign(c, &custodyv1.MembersPropose{Quorum: 3})}), "genesis.json")
	old := stated(l, stone)
	old.Note = l.NoteOf(first, l.Head.Size, l.Root()).Encode()
	v.add("refuse-note-with-a-former-member", old, "genesis.json")
}

func (v *versions) recoveries(l *ledgertest.Ledger, shop *ledgertest.Actor, stone ledger.ItemID) {
	a, b := l.Founders[0], l.Founders[1]
	old, kept := l.Policy().InForce, l.Note()
	buyer := l.Admit(b, custodyv1.Role_ROLE_DEALER)
	nodes := []ledger.PolicyNode{old.Nodes[0], l.NewNode("node-new", b)}
	record := func(r ledger.Resolution) ledger.Entry {
		return ledger.Entry{Kind: ledger.KindRecovery, Resolution: r.Encode()}
	}
	v.add("refuse-recovery-by-one-vote", v.forced(l, record(l.Vote(l.Recovery(kept, old.Nodes...), a))), "genesis.json")
	v.add("refuse-kept-note-not-final", v.forced(l, record(l.Vote(l.Recovery(l.Note(old.Nodes[0]), old.Nodes...), a, b))), "genesis.json")

	whole := l.Fork(v)
	whole.Want("", whole.Resolve(whole.Vote(whole.Recovery(kept, nodes...), a, b)))
	whole.Want("", whole.Move(stone, shop, buyer, custodyv1.Mode_MODE_SALE))
	v.add("recovery", stated(whole, stone), "genesis.json", "policy-0.txt")
	spoiled := stated(whole, stone)
	spoiled.Handovers[0][0][0] ^= 1
	v.add("refuse-recovery-proof-wrong", spoiled, "genesis.json")
	spoiled = lacking(whole, l.Head.Size, stone)
	spoiled.Handovers = nil
	v.add("refuse-recovery-left-out", spoiled, "genesis.json")

	lost := l.Fork(v)
	lost.Register(shop, ledgertest.Stone())
	l.RecoverWithout(lost)
	v.files["policy-after-loss.txt"] = policyFile(v, l.Policy().InForce)
	v.add("recovery-with-loss", stated(l, stone), "genesis.json", "policy-0.txt", "policy-after-loss.txt")
	spoiled = stated(l, stone)
	spoiled.Note = l.NoteOf(old, l.Head.Size, l.Root(), old.Nodes[:2]...).Encode()
	v.add("refuse-origin-from-before-the-loss", spoiled, "genesis.json")
}

// detour adds a ledger that was recovered to keys which never signed for it, and on to others.
func (v *versions) detour(l *ledgertest.Ledger) {
	a, kept := l.Founders[0], l.Note()
	l.Want("", l.Resolve(l.Vote(l.Recovery(kept, l.NewNode("node-trusted", a)), l.Founders...)))
	v.files["policy-never-used.txt"] = policyFile(v, l.Policy().InForce)
	l.Want("", l.Resolve(l.Vote(l.Recovery(kept, l.NewNode("node-other", a)), a)))
	v.add("two-recoveries", stated(l), "genesis.json")
	v.add("refuse-two-recoveries", stated(l), "policy-never-used.txt")
}

func (v *versions) founding(l *ledgertest.Ledger) {
	stone := l.Register(l.Admit(l.Founders[0], custodyv1.Role_ROLE_RETAILER), ledgertest.Stone())
	v.add("founded-on-3", stated(l, stone), "genesis-2.json", "policy-founded.txt")
	v.add("refuse-founded-on-3-as-another-ledger", stated(l, stone), "genesis.json")
	again := l.Vote(ledgertest.Activation(2), l.Founders...).Encode()
	v.add("refuse-activation-after-founding", v.forced(l, ledger.Entry{Kind: ledger.KindActivation, Resolution: again}), "genesis-2.json")

	failed := l.Head.Size
	l.Do(l.Founders[2], &custodyv1.MembersPropose{Quorum: 3})
	l.Carry(l.ProposeNodeKeys(l.Founders[0]), l.Founders[1])
	v.add("founded-on-3-with-new-keys", stated(l, stone), "genesis-2.json", "policy-founded.txt")
	v.add("refuse-first-proposal-left-out", lacking(l, failed, stone), "genesis-2.json")
}

func (v *versions) goods(l *ledgertest.Ledger) {
	a, b := l.Founders[0], l.Founders[1]
	shop, lab := l.Admit(a, custodyv1.Role_ROLE_RETAILER), l.Admit(b, custodyv1.Role_ROLE_LABORATORY)
	ring := l.Register(shop, &custodyv1.ItemRegister{
		Form: custodyv1.Form_FORM_PIECE, Acquisition: custodyv1.Acquisition_ACQUISITION_STOCK_BEFORE_JOINING,
		Bill: []*custodyv1.BillLine{
			{Material: custodyv1.Material_MATERIAL_METAL, Form: custodyv1.Form_FORM_BULK, Metal: custodyv1.Metal_METAL_GOLD, FinenessPermyriad: 7500},
			{Material: custodyv1.Material_MATERIAL_DIAMOND, Form: custodyv1.Form_FORM_BULK, Stage: custodyv1.Stage_STAGE_POLISHED, NatureUnknown: true},
		},
	})
	refuse := func(name string, by *ledgertest.Actor, body proto.Message) {
		v.add("refuse-"+name, v.forced(l, ledger.Entry{Signed: l.Sign(by, body)}, ring), "genesis-2.json")
	}
	v.add("unweighed-piece", stated(l, ring), "genesis-2.json")

	weigh := func(line uint32, micrograms uint64) *custodyv1.LineDetails {
		return &custodyv1.LineDetails{Line: line, Mass: &custodyv1.Mass{Micrograms: micrograms, Basis: custodyv1.MassBasis_MASS_BASIS_WEIGHED}}
	}
	specified := l.Head.Size
	l.Do(shop, &custodyv1.Specify{Item: l.Ref(ring), Lines: []*custodyv1.LineDetails{weigh(1, 4_000_000), weigh(2, 50_000)}})
	v.add("specified", stated(l, ring), "genesis-2.json")
	v.add("refuse-specify-left-out", lacking(l, specified, ring), "genesis-2.json")
	refuse("specified-twice", shop, &custodyv1.Specify{Item: l.Ref(ring), Lines: []*custodyv1.LineDetails{weigh(1, 3_000_000)}})

	const kind = custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION
	answer := &custodyv1.Attest{
		Item: ring[:], BillLine: 1, Kind: kind, Issuer: "refinery.example.org", DocumentSha256: l.Unique(32),
		Claims:     []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_ORIGIN, Level: custodyv1.Evidence_EVIDENCE_STATED}},
		OriginKind: custodyv1.OriginKind_ORIGIN_KIND_RECYCLED, Refiner: "refinery.example.org", RefinerId: "CID999001",
	}
	filed := l.Do(shop, answer)
	v.add("document-on-a-line", stated(l, ring), "genesis-2.json")
	answer.BillLine = 3
	refuse("document-on-a-missing-line", shop, answer)

	review := &custodyv1.AttestReview{Item: ring[:], Attestation: filed[:], Outcome: custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED}
	refuse("review-without-accreditation", lab, review)
	accredited := l.Head.Size
	l.Do(a, &custodyv1.Accredit{Party: lab.ID[:], Name: "refinery.example.org", Kinds: []*custodyv1.AccreditedKind{{Kind: kind}}, Second: b.ID[:]}, b.Key, lab.Key)
	l.Do(lab, review)
	v.add("accredited-issuer", stated(l, ring), "genesis-2.json")
	v.add("refuse-accreditation-left-out", lacking(l, accredited, ring), "genesis-2.json")
	l.Do(b, &custodyv1.AccreditRevoke{Party: lab.ID[:], ForCause: true})
	refuse("review-after-revocation", lab, review)

	l.Do(shop, &custodyv1.Release{Item: l.Ref(ring), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: "US"})
	l.Do(shop, &custodyv1.Repair{Item: l.Ref(ring)})
	l.Do(a, &custodyv1.Recall{Item: ring[:], Ground: custodyv1.RecallGround_RECALL_GROUND_FORGERY, Second: b.ID[:]}, b.Key)
	v.add("in-repair-and-recalled", stated(l, ring), "genesis-2.json")
}
